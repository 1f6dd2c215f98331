package powercuts

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"sort"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// FileStep is a file operation that matters to a power cut: a sync, or a change of a file's name or size.
type FileStep struct {
	At   time.Duration
	Node history.NodeID
	Sync bool
	What string // "rename log.tmp"
}

// Moment is when the power of all members fails. If it is torn, a random part of what wasn't synced survives, and otherwise none of it.
type Moment struct {
	At   time.Duration
	Torn bool
	Last *history.Op // the last write that was acknowledged by then
}

// Sample chooses moments for a store whose files can't be read, so that only starting it shows what it has. The steps are in order of time.
//
// Starting is too slow for every moment, so the suspicious ones come first: the acknowledgments of writes during which no majority synced
// anything, and then each kind of step, the rarest first. Random moments fill the rest. No two are equal.
func Sample(h *history.History, steps []FileStep, most int, rng *rand.Rand) (chosen []Moment) {
	writes := acknowledged(h)
	if len(writes) == 0 {
		return nil
	}
	add := func(at time.Duration, torn bool) {
		done := sort.Search(len(writes), func(i int) bool { return writes[i].Return > at })
		if done > 0 && len(chosen) < most && !slices.ContainsFunc(chosen, func(m Moment) bool { return m.At == at }) {
			chosen = append(chosen, Moment{at, torn, writes[done-1]})
		}
	}
	if early := unsynced(h, writes, steps); len(early) > 0 {
		add(early[0].Return, false)
		add(early[rng.IntN(len(early))].Return, false)
	}
	add(writes[len(writes)-1].Return, false)
	steps = steps[sort.Search(len(steps), func(i int) bool { return steps[i].At >= writes[0].Return }):]
	for _, alike := range byKind(steps) {
		if len(chosen) >= most*3/4 {
			break
		}
		step := alike[rng.IntN(len(alike))]
		add(step.before(), true)
		// A write that comes after a step may depend on it, as one to a file that has just got its name.
		if i := slices.IndexFunc(writes, func(w *history.Op) bool { return w.Call > step.At }); i >= 0 && !step.Sync {
			add(writes[i].Return, false)
		}
	}
	for n, i := range rng.Perm(len(writes)) {
		if add(writes[i].Return, false); n < len(steps) {
			add(steps[rng.IntN(len(steps))].before(), true)
		}
	}
	return chosen
}

// before returns the moment at which most can go wrong with a step: just before a sync, or just after anything else.
func (s FileStep) before() time.Duration {
	if s.Sync {
		return s.At - 1
	}
	return s.At
}

// acknowledged returns the acknowledged writes that the record of file operations covers, in the order of their returns.
func acknowledged(h *history.History) (writes []*history.Op) {
	ends := verdict.Forever
	for _, e := range h.Evidence {
		if e.Disk != nil && e.Disk.Ends > 0 {
			ends = min(ends, e.Disk.Ends)
		}
	}
	for i := range h.Ops {
		if op := &h.Ops[i]; op.Result.Outcome == history.OK && op.Return <= ends && lastingPut(op).Key != "" {
			writes = append(writes, op)
		}
	}
	slices.SortStableFunc(writes, func(a, b *history.Op) int { return cmp.Compare(a.Return, b.Return) })
	return writes
}

// unsynced returns the writes between whose call and return no majority synced anything.
func unsynced(h *history.History, writes []*history.Op, steps []FileStep) []*history.Op {
	syncs := map[history.NodeID][]time.Duration{}
	for _, s := range steps {
		if s.Sync {
			syncs[s.Node] = append(syncs[s.Node], s.At)
		}
	}
	return slices.DeleteFunc(slices.Clone(writes), func(w *history.Op) bool {
		members := 0
		for _, times := range syncs {
			if i, _ := slices.BinarySearch(times, w.Call); i < len(times) && times[i] <= w.Return {
				members++
			}
		}
		return members > len(h.Meta.Nodes)/2
	})
}

// counter matches what differs between the names of files of one kind.
var counter = regexp.MustCompile(`[0-9a-f]*[0-9][0-9a-f]*`)

// byKind groups steps that do the same to files with similar names, the smallest group first.
func byKind(steps []FileStep) (groups [][]FileStep) {
	kinds := map[string][]FileStep{}
	for _, s := range steps {
		kind := counter.ReplaceAllString(s.What, "0")
		kinds[kind] = append(kinds[kind], s)
	}
	for _, kind := range slices.Sorted(maps.Keys(kinds)) {
		groups = append(groups, kinds[kind])
	}
	slices.SortStableFunc(groups, func(a, b []FileStep) int { return len(a) - len(b) })
	return groups
}
