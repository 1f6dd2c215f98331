package reduce

import (
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/search/ddmin"
	"github.com/whitewater-kv/whitewater/internal/search/internal/experiment"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// Limits of the search for a list of requests.
const (
	maxListRuns = 80
	// maxListLength is the largest number of requests that are easier to read than the scenario that made them.
	maxListLength = 50
	// maxListMisses ends the search after so many runs in a row without the violation, if the list is still too long to be kept.
	maxListMisses = 12
	// listSeeds is how many other seeds the shortest list is tried with.
	listSeeds = 3
	// maxStepsBack is how many longer lists are tried if the shortest one depends on the seed. Shrinking one of them again gets maxStrictRuns.
	maxStepsBack  = 3
	maxStrictRuns = 60
	// A longer history isn't read, and a longer list wouldn't fit into a scenario file.
	maxHistoryBytes = 128 << 20
	maxListBytes    = 768 << 10
)

// listRequests replaces the load with the shortest list of requests that fails. It begins with what the finding accuses, sent by one client
// and without faults. If that doesn't fail, it takes more of the run, and in the end all of it, with its times and faults. It then removes
// requests, and simplifies those that remain.
func (r *Reducer) listRequests() {
	h, err := readHistory(r.Root, r.Best.Run)
	switch {
	case err != nil:
		r.List = &List{WhyNone: err.Error()}
	case len(h.Ops) == 0:
		r.List = &List{WhyNone: "the run has no requests"}
	default:
		starts := startsOf(r.Best.Build(), h, accusationOf(r.Best.Symptom))
		r.List = (&listSearch{reducer: r, tried: map[string]bool{}}).search(starts)
		r.List.root = r.Root
	}
}

// listSearch is the state of that pass. Its lists only replace the reducer's best case in the end, because a long one is worse than none.
type listSearch struct {
	reducer *Reducer
	tried   map[string]bool // whether it failed, by the text of each scenario that was run
	failed  []listing       // the longest first
	strict  bool            // a listing must fail with every seed
}

func readHistory(root, ref string) (*history.History, error) {
	run, err := store.Open(root, ref)
	if err != nil {
		return nil, err
	}
	if size, err := run.Unpacked(); err == nil && size > maxHistoryBytes {
		return nil, fmt.Errorf("the history of run %s is larger than %d MiB", run.ID(), maxHistoryBytes>>20)
	}
	return run.History()
}

// startsOf returns the listings that the search may begin with, the most promising first.
func startsOf(s *scenarios.Scenario, h *history.History, a accusation) (starts []listing) {
	shift := (max(0, h.Meta.LoadStart-h.Ops[0].Call) + time.Millisecond - 1).Truncate(time.Millisecond)
	origin := h.Meta.LoadStart - shift
	all := listing{base: baseOf(s, shift), probed: probedAt(h)}
	for _, e := range entriesOf(h, a, origin) {
		if e.probe {
			all.probes = append(all.probes, e)
		} else {
			all.entries = append(all.entries, e)
		}
	}
	early, late := all, func(e *entry) bool { return origin+e.At > a.until }
	early.entries, early.probes = slices.DeleteFunc(slices.Clone(all.entries), late), slices.DeleteFunc(slices.Clone(all.probes), late)
	writes := early.only(func(e *entry) bool { return !e.idle() }).edited(func(e *entry) {
		if e.result != nil && e.result.Outcome == history.OK && !e.accused {
			e.Request = decided(e.Request, e.result)
		}
	})
	if len(a.keys) > 0 {
		starts = append(starts, writes.only(func(e *entry) bool { return e.concerns(a.keys) }))
	}
	starts = append(starts, writes, early)
	// Some bugs only show after a time without requests, such as a lease that doesn't expire.
	end := history.Line{Client: -1 << 30, Node: "n1", At: max(0, min(a.until, h.Meta.LoadEnd)-origin)}
	end.Request = history.Request{Kind: history.Pause, Wait: int64(usualLatency)}
	early.timed, early.entries = true, append(slices.Clip(early.entries), &entry{Line: end, revision: 1 << 62})
	all.timed = true
	return append(starts, early, all)
}

func (r *listSearch) search(starts []listing) *List {
	i := slices.IndexFunc(starts, r.fails)
	if i < 0 {
		return &List{WhyNone: "no list of the run's requests reproduced the bug"}
	}
	best := starts[i]
	best = r.prefer(best, best.onPlainTarget())
	best = r.prefer(best, best.undisturbed())
	best = r.prefer(best, best.onOneMember()) // these runs are quicker
	if best = r.removeEntries(best); len(best.entries) > maxListLength {
		return &List{WhyNone: fmt.Sprintf("the shortest list that reproduced the bug has %d requests, and at most %d are kept", len(best.entries), maxListLength)}
	}
	best = r.removeEntries(r.simplify(r.exposeProbes(best)))
	if !best.timed && !needsTiming(&best.base) && !r.failsReliably(best) {
		best = r.backtrackToReliable(best)
	}
	list := &List{Scenario: best.scenario(), calm: !best.timed}
	if best.hidesProbes() {
		list.Remark = best.describeProbes()
	}
	for n := range listSeeds {
		if r.failsWithSeed(best, n+1, true) {
			list.seeds++
		}
	}
	if list.seeds == 0 && (needsTiming(list.Scenario) || r.scenarioRepeats()) {
		return &List{WhyNone: "the request list only reproduced the bug with one seed, so it would be a worse test of a fix than the scenario"}
	}
	c, seen, result := r.reducer.firstFailure([]Case{CaseOf(list.Scenario)}) // its earlier run may have been removed
	if seen == nil {
		return &List{WhyNone: "the shortest list didn't reproduce the bug a second time"}
	}
	r.reducer.adopt(c, seen, result)
	list.Run = result
	return list
}

// scenarioRepeats reports whether one of a few other seeds of the reducer's best case fails.
func (r *listSearch) scenarioRepeats() bool {
	return r.reducer.sampleBest(listSeeds, func(rate experiment.Rate) bool { return rate.Shown > 0 }).Shown > 0
}

// exposeProbes returns a listing that shows all requests that the bug needs, if there is one: without those that faults send by themselves, or
// with the fewest of them among its entries.
func (r *listSearch) exposeProbes(l listing) listing {
	if !l.hidesProbes() {
		return l
	}
	shows := func(l listing) bool { return r.failsWithSeed(l, 0, true) } // the search may have used up its runs
	if without := l.withoutProbes(); shows(without) {
		return without
	}
	if listed := l.withListedProbes(); shows(listed) {
		if listed = r.removeEntries(listed); len(listed.entries) <= maxListLength {
			return listed
		}
	}
	return l
}

// backtrackToReliable is for a list that only shows the bug with some seeds. The search may have left out a request that isn't needed if the timing is
// lucky. So it goes back to a longer list that shows the bug with every seed, if there was one, and goes on from there with all seeds.
func (r *listSearch) backtrackToReliable(lucky listing) listing {
	length, tries := len(lucky.entries), 0
	for _, l := range slices.Backward(r.failed) {
		if l.timed || len(l.entries) <= length || len(l.entries) > maxListLength || tries == maxStepsBack {
			continue
		}
		if length, tries = len(l.entries), tries+1; r.failsReliably(l) {
			r.strict = true
			return r.removeEntries(r.simplify(r.removeEntries(l)))
		}
	}
	return lucky
}

// removeEntries leaves out entries. A watch that the finding accuses stays: the harness's own watches may show the same, but a reader doesn't see those.
func (r *listSearch) removeEntries(l listing) listing {
	optional := slices.DeleteFunc(slices.Clone(l.entries), func(e *entry) bool { return e.accused && e.Watch != nil })
	with := func(some []*entry) listing {
		fewer := l
		fewer.entries = nil
		for _, e := range l.entries {
			if len(some) > 0 && some[0] == e {
				some = some[1:]
			} else if !e.accused || e.Watch == nil {
				continue
			}
			fewer.entries = append(fewer.entries, e)
		}
		return fewer
	}
	left, misses := len(optional), 0
	return with(ddmin.Sweep(optional, func(some []*entry) (shown, more bool) {
		if shown, misses = r.fails(with(some)), misses+1; shown {
			left, misses = len(some), 0
		}
		return shown, left <= maxListLength || misses < maxListMisses && len(r.tried) < maxListRuns && r.reducer.more()
	}))
}

// simplify makes a listing and each of its entries as plain as the bug allows.
func (r *listSearch) simplify(l listing) listing {
	calm := l
	calm.timed = false
	l = r.prefer(l, calm)
	for i := range l.entries {
		for again := true; again; {
			again = slices.ContainsFunc(simplerEntries(l.entries[i]), func(e *entry) bool {
				other := l
				other.entries = slices.Concat(l.entries[:i], []*entry{e}, l.entries[i+1:])
				if e.Asks() == l.entries[i].Asks() || !r.fails(other) {
					return false
				}
				l = other
				return true
			})
		}
	}
	for _, change := range simplifications {
		l = r.prefer(l, change(l))
	}
	for shorter, changed := l.withShorterValues(); changed && r.fails(shorter); shorter, changed = l.withShorterValues() {
		l = shorter
	}
	return l
}

func (r *listSearch) prefer(l, other listing) listing {
	if r.fails(other) {
		return other
	}
	return l
}

// fails reports whether a listing is known to show the bug.
func (r *listSearch) fails(l listing) bool {
	limit := maxListRuns
	if r.strict {
		limit += maxStrictRuns
	}
	shown := r.failsWithSeed(l, 0, len(r.tried) < limit && r.reducer.more()) && (!r.strict || r.failsReliably(l))
	if shown {
		r.failed = append(r.failed, l)
	}
	return shown
}

// failsReliably reports whether a listing shows the bug with all other seeds.
func (r *listSearch) failsReliably(l listing) bool {
	for n := range listSeeds {
		if !r.failsWithSeed(l, n+1, true) {
			return false
		}
	}
	return true
}

// failsWithSeed reports whether a listing shows the bug with the nth seed after its own. Unless it may be run, only earlier results count.
func (r *listSearch) failsWithSeed(l listing, n int, mayRun bool) bool {
	s := campaign.Nth(l.scenario(), n)
	text := string(s.YAML())
	if _, known := r.tried[text]; !known && mayRun && len(l.entries) > 0 && len(text) <= maxListBytes && s.Validate(harness.Names()) == nil {
		r.tried[text] = r.reducer.Match(r.reducer.Lab.Try(campaign.Job{Scenario: s, Fleeting: true})) != nil
	}
	return r.tried[text]
}

// needsTiming reports whether a scenario asks for pauses, late messages, or slow syncs.
func needsTiming(s *scenarios.Scenario) bool {
	t := s.Timing
	t.Calm, t.Trace = false, false
	return t.Asked()
}
