package powercuts

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// Check judges the disks that power cuts would have left. At every moment from its acknowledgement on, a write must be
// certain to survive on a majority of the members, and no member's database may claim to contain a change that it doesn't have.
//
// It is a violation only if real members that were started from such disks had lost a write, or didn't start.
func Check(ctx context.Context, h *history.History, lim verdict.Limits) verdict.Result {
	f := check.NewFindings("power-cuts", h, lim)
	p := newPowerCuts(h, lim)
	if len(p.disks) == 0 {
		return f.Done(0, "", "the members' file operations were not recorded")
	}
	if p.disks[0].Disk.Opaque {
		return checkOpaque(f, p)
	}
	if len(p.writes) == 0 {
		f.Doubt("no-logged-write", "no acknowledged write was found in the members' logs")
	}
	risks := p.risks()
	f.Filed.Spans = p.spans(risks)
	fileLosses(f, p, risks)
	damaged(f, p)
	if why := verdict.Stopped(ctx); why != "" {
		f.Doubt("limit", "%s", why)
	}
	f.Filed.Extent = strings.Join(append([]string{p.extent()}, p.times(f.Filed.Spans)...), "; ")
	return f.Done(len(p.writes), fmt.Sprintf("no power cut at any moment loses one of %s: %s", verdict.Count(len(p.writes), "write"), f.Filed.Extent), "")
}

// powerCuts is what is known of the members' disks.
type powerCuts struct {
	h       *history.History
	disks   []history.Evidence
	members int
	writes  []loggedWrite   // by entry
	falls   []time.Duration // when a member's log became shorter
}

// loggedWrite is an acknowledged write, with its entry in the log.
type loggedWrite struct {
	op          *history.Op
	index, term uint64
}

func newPowerCuts(h *history.History, lim verdict.Limits) *powerCuts {
	p := &powerCuts{h: h}
	ends := verdict.Forever // what was done later isn't known
	for _, e := range h.Evidence {
		if e.Disk == nil {
			continue
		}
		p.disks = append(p.disks, e)
		if e.Disk.Ends > 0 {
			ends = min(ends, e.Disk.Ends)
		}
		for i, x := range e.Disk.Log {
			if i > 0 && x.Index < e.Disk.Log[i-1].Index {
				p.falls = append(p.falls, x.At)
			}
		}
	}
	p.members = max(len(h.Meta.Nodes), len(p.disks))
	if len(p.disks) == 0 {
		return p
	}
	slices.Sort(p.falls)
	by := check.PuttersOf(lim, h)
	eachCommitted(h, func(entry history.Entry) {
		for _, i := range by.WritersOf(entry) {
			if op := &h.Ops[i]; op.Result.Outcome == history.OK && op.Return <= ends && lastingPut(op).Key != "" {
				p.writes = append(p.writes, loggedWrite{op, entry.Index, entry.Term})
			}
		}
	})
	slices.SortFunc(p.writes, func(a, b loggedWrite) int { return cmp.Compare(a.index, b.index) })
	return p
}

// lastingPut returns a pair that an operation has put and can't have deleted again, so that a member can be asked for it; its key is "" if there is
// none.
func lastingPut(op *history.Op) (lasting verdict.Pair) {
	verdict.EachDone(&op.Request, &op.Result, func(p verdict.Pair) {
		deleted := false
		verdict.EachDelete(&op.Request, func(key, end string) { deleted = deleted || history.InRange(p.Key, key, end) })
		if !deleted {
			lasting = p
		}
	})
	return lasting
}

// risk is a time in which a power cut would lose an acknowledged write.
type risk struct {
	kind     string
	write    loggedWrite
	from, to time.Duration // verdict.Forever = until the end
	why      string        // the end of a sentence
}

// risks returns all of them, the longest times first.
func (p *powerCuts) risks() (all []risk) {
	for _, w := range p.writes {
		for _, from := range append([]time.Duration{w.op.Return}, p.falls...) {
			if from < w.op.Return {
				continue
			}
			if to := p.durable(w, from); to > from {
				all = append(all, risk{broken.NotDurable, w, from, to, ", and was not durable on a majority for " + howLong(from, to)})
				break
			}
		}
	}
	for _, e := range p.disks {
		all = append(all, p.skipped(e.Node, e.Disk.Databases)...)
	}
	slices.SortStableFunc(all, func(a, b risk) int { return cmp.Compare(b.to-b.from, a.to-a.from) })
	return all
}

// durable returns the first moment from this one on at which a write is certain to survive on a majority.
func (p *powerCuts) durable(w loggedWrite, from time.Duration) time.Duration {
	have := slices.Repeat([]time.Duration{verdict.Forever}, p.members)
	for i, e := range p.disks {
		log := e.Disk.Log
		next := sort.Search(len(log), func(j int) bool { return log[j].At > from })
		for _, x := range log[max(0, next-1):] {
			// The last entry tells whether a log contains a committed one: all logs that end later, in its term or a newer one, do.
			if x.Index >= w.index && x.Term >= w.term {
				have[i] = max(from, x.At)
				break
			}
		}
	}
	slices.Sort(have)
	return have[p.members/2]
}

// skipped finds databases that claim to contain an entry without having its change. A member doesn't apply such an entry again.
func (p *powerCuts) skipped(node history.NodeID, databases []history.SavedDatabase) (all []risk) {
	next := 0
	for i, x := range databases {
		for next < len(p.writes) && p.writes[next].index <= x.Index {
			next++
		}
		to := verdict.Forever
		if i+1 < len(databases) {
			to = databases[i+1].At
		}
		if next == 0 {
			continue
		}
		w := p.writes[next-1]
		if from := max(x.At, w.op.Return); w.op.Result.Header.Revision > x.Revision && from < to {
			why := fmt.Sprintf("; for %s, the database of %s claimed to contain it, but didn't", howLong(from, to), node)
			all = append(all, risk{broken.Skipped, w, from, to, why})
		}
	}
	return all
}

func howLong(from, to time.Duration) string {
	if to == verdict.Forever {
		return "the rest of the run"
	}
	return "the next " + certificate.Ago(to-from)
}

// PowerCut is a moment at which to cut the power of all members, and an acknowledged write that they must have afterwards. What
// real members do then is recorded as history.DiskStart.
type PowerCut struct {
	At         time.Duration
	Op         *history.Op
	Key, Value string // of an append, only the end of the value
}

// powerCutTries is the number of risks to try of each kind. One is enough to confirm the others.
const powerCutTries = 2

// Cuts returns the power cuts that are worth trying with real members: those that may lose a write, or, if there are none, the one that
// comes closest: at the write that was acknowledged soonest after it was durable. It adds those after which a member may not start.
func Cuts(h *history.History) (all []PowerCut) {
	p := newPowerCuts(h, verdict.Limits{})
	risks, tried := p.risks(), map[string]int{}
	if len(risks) == 0 && len(p.writes) > 0 {
		closest := slices.MinFunc(p.writes, func(a, b loggedWrite) int {
			return cmp.Compare(a.op.Return-p.durable(a, 0), b.op.Return-p.durable(b, 0))
		})
		risks = []risk{{write: closest, from: closest.op.Return}}
	}
	for _, r := range append(risks, p.firstDamage()...) {
		if tried[r.kind]++; tried[r.kind] <= powerCutTries {
			put := lastingPut(r.write.op)
			all = append(all, PowerCut{r.from, r.write.op, put.Key, put.Value})
		}
	}
	return all
}

// firstDamage returns the first moment at which each member's disk is damaged, with the last write that was acknowledged by then.
func (p *powerCuts) firstDamage() (all []risk) {
	for _, e := range p.disks {
		if len(e.Disk.Damage) == 0 {
			continue
		}
		at := e.Disk.Damage[0].At
		for _, w := range slices.Backward(p.writes) {
			if w.op.Return <= at {
				all = append(all, risk{kind: broken.NoStart, write: w, from: at})
				break
			}
		}
	}
	return all
}

// eachCommitted calls each for every committed entry of the members' logs, once.
func eachCommitted(h *history.History, each func(history.Entry)) {
	seen := map[uint64]bool{}
	for _, e := range h.Evidence {
		if e.WAL == nil {
			continue
		}
		for _, entry := range e.WAL.Entries {
			if entry.Index <= e.WAL.Commit && !seen[entry.Index] {
				seen[entry.Index] = true
				each(entry)
			}
		}
	}
}
