package reduce

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/search/internal/reduce/sequential"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// listing is a run with a list of requests that may show the violation.
type listing struct {
	base    scenarios.Scenario
	entries []*entry // in the order of their revisions
	// timed says that the entries keep their clients and times, and the scenario its faults. Otherwise, one client sends them in their order.
	timed  bool
	probed []int64  // revisions that the faults make by themselves
	probes []*entry // the requests that the faults have sent by themselves, and will send again
}

// hidesProbes reports whether a run of the listing sends requests that aren't among its entries.
func (l listing) hidesProbes() bool { return l.timed && len(l.probes) > 0 }

// withoutProbes returns the listing with faults that send no requests of their own.
func (l listing) withoutProbes() listing {
	l.base.Faults.NoProbes, l.base.Faults.LastWrite, l.probed, l.probes = true, 0, nil, nil
	return l
}

// withListedProbes returns the listing with the faults' own requests among its entries, where a reader sees them and they can be left out.
func (l listing) withListedProbes() listing {
	l.entries = slices.SortedStableFunc(slices.Values(slices.Concat(l.entries, l.probes)), inOrder)
	return l.withoutProbes()
}

// describeProbes says what the faults send that the list doesn't show.
func (l listing) describeProbes() string {
	largest := slices.MaxFunc(l.probes, func(a, b *entry) int { return len(a.Request.Value) - len(b.Request.Value) })
	text := "The bug also needs the requests that Whitewater itself sends around faults"
	if size := len(largest.Request.Value); size > 0 {
		text += fmt.Sprintf(", such as a write of %s to the key %s", units.Approximate(int64(size)), largest.Request.Key)
	}
	return text + "."
}

// baseOf returns a scenario without all that only shapes a generated load. Its faults come later by shift, because a list has no warm-up.
func baseOf(s *scenarios.Scenario, shift time.Duration) scenarios.Scenario {
	base, usual, l := *s, scenarios.Default(), s.Load
	base.Load, base.Claims, base.Abort = usual.Load, nil, usual.Abort
	base.Load.Warmup, base.Load.Duration = 0, max(usual.Load.Duration, (shift+l.Duration+s.Faults.Overtime+2*l.Timeout).Round(time.Second))
	base.Load.Timeout, base.Load.Consistency, base.Load.Judge, base.Load.Level = l.Timeout, l.Consistency, l.Judge, l.Level
	base.Load.Fill, base.Load.FillSizes, base.Load.FillVersions = l.Fill, l.FillSizes, l.FillVersions
	base.Load.MaxRate = l.MaxRate
	// Symptoms are told apart by the unusual operations that they need, so the list still says where it came from.
	base.Load.Workloads = l.Workloads
	if unusual := workloads.Unusual(l.Workloads, l.Mix); len(unusual) > 0 {
		base.Load.Mix = map[string]int{}
		for _, name := range unusual {
			base.Load.Mix[name] = l.Mix[name]
		}
	}
	base.Faults.Overtime, base.Faults.At = 0, slices.Clone(s.Faults.At)
	for i := range base.Faults.At {
		base.Faults.At[i].T += shift
	}
	return base
}

// scenario returns the run as a scenario.
func (l listing) scenario() *scenarios.Scenario {
	s := l.base
	if !l.timed {
		s.Faults = scenarios.Default().Faults
	}
	if l.hidesProbes() {
		s.Doc = strings.TrimSpace(cmp.Or(s.Doc, s.Name)) + "\n" + l.describeProbes()
	}
	s.Load.Requests, s.Load.GiveUp = nil, 0
	for _, line := range l.lines() {
		s.Load.Requests = append(s.Load.Requests, line.String())
	}
	return &s
}

// lines returns the entries as they are sent.
func (l listing) lines() []history.Line {
	lines := l.renumbered()
	if !l.timed {
		for i := range lines {
			lines[i].Client, lines[i].At = 1, 0
		}
		return lines
	}
	slices.SortStableFunc(lines, func(a, b history.Line) int { return cmp.Compare(a.At, b.At) })
	type client struct {
		number history.Process
		node   history.NodeID
	}
	numbers := map[client]history.Process{}
	for i := range lines {
		c := client{lines[i].Client, lines[i].Node}
		numbers[c] = cmp.Or(numbers[c], history.Process(len(numbers)+1))
		lines[i].Client, lines[i].At = numbers[c], lines[i].At.Round(time.Microsecond)
	}
	return lines
}

// renumbered returns the entries with the revisions that they mean now that other writes are left out. A revision of the original run becomes
// the one that a correct store has after the last remaining entry up to there. So requests that named the same revision still do.
func (l listing) renumbered() (lines []history.Line) {
	store := sequential.New()
	var after []int64 // the new revision, by entry
	probed := l.probed
	for i, e := range l.entries {
		before := e.revision
		if e.wrote {
			before--
		}
		for ; l.timed && len(probed) > 0 && probed[0] <= before; probed = probed[1:] {
			store.Skip()
		}
		renumber := func(old int64) int64 {
			switch n := sort.Search(i, func(k int) bool { return l.entries[k].revision > old }); {
			case old <= 0:
				return old
			case old > before && e.Watch != nil: // it must still be reached
				return store.Revision() + min(old-before, 2)
			case old > before:
				return store.Revision() + old - before
			case n > 0:
				return after[n-1]
			}
			return 1
		}
		line := e.Line
		if line.Watch != nil {
			line.Watch = line.Watch.Asked()
			line.Watch.Start = renumber(line.Watch.Start)
		} else {
			line.Request = rewritten(line.Request, func(req *history.Request) { renumberRequest(req, renumber) })
		}
		// With the same faults, a request that was lost is probably lost again.
		lost := l.timed && e.result != nil && e.result.Outcome != history.OK && !e.wrote
		if !lost && line.Watch == nil && !line.Request.ReadOnly() && store.Do(&line.Request).Outcome == history.Unknown && e.wrote {
			store.Skip()
		}
		lines, after = append(lines, line), append(after, store.Revision())
	}
	return lines
}

func renumberRequest(req *history.Request, renumber func(int64) int64) {
	req.Revision = renumber(req.Revision)
	for i := range req.If {
		if c := &req.If[i]; c.Target == "mod" || c.Target == "create" {
			c.Number = renumber(c.Number)
		}
	}
	if o := req.Options; o != nil {
		o.MinMod, o.MaxMod, o.MinCreate, o.MaxCreate = renumber(o.MinMod), renumber(o.MaxMod), renumber(o.MinCreate), renumber(o.MaxCreate)
	}
	if req.Leader != nil {
		req.Leader.Rev = renumber(req.Leader.Rev)
	}
}

// rewritten returns a copy of a request, in which edit has changed the request itself and each of its steps.
func rewritten(req history.Request, edit func(*history.Request)) history.Request {
	req.If, req.Then, req.Else = slices.Clone(req.If), slices.Clone(req.Then), slices.Clone(req.Else)
	if req.Options != nil {
		req.Options = new(*req.Options)
	}
	if req.Leader != nil {
		req.Leader = new(*req.Leader)
	}
	edit(&req)
	for _, side := range [][]history.Request{req.Then, req.Else} {
		for i := range side {
			side[i] = rewritten(side[i], edit)
		}
	}
	return req
}

// only returns the listing with those of its entries that are accused, or that keep accepts.
func (l listing) only(keep func(*entry) bool) listing {
	l.entries = slices.DeleteFunc(slices.Clone(l.entries), func(e *entry) bool { return !e.accused && !keep(e) })
	return l
}

// edited returns the listing with a change in a copy of each entry.
func (l listing) edited(edit func(*entry)) listing {
	l.entries = slices.Clone(l.entries)
	for i, e := range l.entries {
		l.entries[i] = new(*e)
		edit(l.entries[i])
	}
	return l
}

// longValue is the size from which a value is tiresome to read.
const longValue = 128

// withShorterValues halves the long values, for a bug that needs a certain size, and reports whether there were any.
func (l listing) withShorterValues() (shorter listing, changed bool) {
	halve := func(value *string) {
		if len(*value) >= longValue {
			*value, changed = strings.ToValidUTF8((*value)[:len(*value)/2], ""), true
		}
	}
	shorter = l.editedRequests(func(req *history.Request) {
		halve(&req.Expect)
		halve(&req.Value)
	})
	return shorter, changed
}
