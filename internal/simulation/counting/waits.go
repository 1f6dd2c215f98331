package counting

import (
	"io"
	"maps"
	"math"
	"slices"
	"sort"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
	"github.com/whitewater-kv/whitewater/internal/simulation/work"
)

// lone is an operation of a probe that had the cluster to itself, within one phase. Its times are those of samples.
type lone struct {
	from, to time.Duration
	kind     history.Kind
	member   string
}

// Probe adds what operations wait for, from the samples and the history of a run that has probed that. Kinds of operations are weighted as
// in the run that was counted.
func (t *Tally) Probe(samples io.Reader, h *history.History) error {
	ops, roles := loneOps(h), rolesIn(h)
	measured := false
	for _, role := range work.Roles {
		members := slices.DeleteFunc(slices.Sorted(maps.Keys(roles)), func(member string) bool { return role != work.All && roles[member] != role })
		messages, syncs, ok := t.waitsAt(members, ops)
		if ok {
			measured = true
			t.Values[work.Metric{Kind: work.RoundTrips, Role: role}.Name()] = (messages + 1) / 2 // the answer to the client isn't held back
			t.Values[work.Metric{Kind: work.SyncWaits, Role: role}.Name()] = syncs
		}
	}
	if !measured {
		t.Warnings = append(t.Warnings, "round trips and syncs that operations wait for weren't measured, because too few operations ran without concurrent ones")
		return nil
	}
	return t.profileWaits(samples, ops, roles)
}

func loneOps(h *history.History) (all []lone) {
	var busyUntil time.Duration
	for i := range h.Ops {
		op := &h.Ops[i]
		l := lone{sinceStart(h, op.Call), sinceStart(h, op.Return), op.Request.Kind, string(op.Node)}
		alone := op.Call >= busyUntil && (i+1 == len(h.Ops) || h.Ops[i+1].Call >= op.Return)
		if alone && op.Stage == history.Load && op.Result.Outcome == history.OK && l.from/time.Second == l.to/time.Second {
			all = append(all, l)
		}
		busyUntil = max(busyUntil, op.Return)
	}
	return all
}

// waitsAt returns how many messages and syncs an operation at some members waits for on average, and whether that is known for most of the load.
func (t *Tally) waitsAt(members []string, ops []lone) (messages, syncs float64, ok bool) {
	weight := 0.0
	for _, kind := range slices.Sorted(maps.Keys(t.mix)) {
		for _, member := range members {
			var took [phases][]time.Duration
			for _, op := range ops {
				if op.kind == kind && op.member == member {
					took[phaseAt(op.from)] = append(took[phaseAt(op.from)], op.to-op.from)
				}
			}
			if slices.ContainsFunc(took[:], func(all []time.Duration) bool { return len(all) == 0 }) {
				continue
			}
			// The fastest operation counts, because others may also have waited for work in the background. This misses a wait that a
			// heartbeat in flight sometimes cuts short.
			delays := func(phase int) float64 {
				return max(0, math.Round(float64(slices.Min(took[phase])-slices.Min(took[usual]))/float64(Delay)))
			}
			messages, syncs, weight = messages+t.mix[kind]*delays(lateMessages), syncs+t.mix[kind]*delays(slowSyncs), weight+t.mix[kind]
		}
	}
	return messages / weight, syncs / weight, weight > float64(len(members))/2
}

// syncing is on the stack of a goroutine that waits for a sync to take longer.
const syncing = "syscall.simCountSync"

// profileWaits adds the stacks at which goroutines waited during operations. Those that also wait between operations are only idle.
func (t *Tally) profileWaits(samples io.Reader, ops []lone, roles map[string]work.Role) error {
	type goroutine struct {
		member  string
		address int64
	}
	type place struct{ member, stack string }
	type waited struct{ during, between time.Duration }
	since, places := map[goroutine]time.Duration{}, map[place]*waited{}
	var inOrder []place
	var count [phases]float64
	for _, op := range ops {
		count[phaseAt(op.from)]++
	}
	err := readSamples(samples, func(s *sample) {
		g := goroutine{s.member, s.amount}
		if s.meter == parked {
			since[g] = s.at
		}
		from, known := since[g]
		if _, member := roles[s.member]; !member || s.meter != resumed || !known || s.at-from < Delay/2 {
			return
		}
		next := sort.Search(len(ops), func(i int) bool { return ops[i].to >= s.at })
		during := next < len(ops) && ops[next].from <= from+time.Millisecond // a sample has the start of its turn
		if stack := t.of(s); t.calls(stack, syncing) > 0 {
			if during {
				t.profile.At(t.shown(stack), roles[s.member])[work.SyncWaits] += 1 / count[slowSyncs]
			}
			return
		}
		p := place{s.member, string(s.stack)}
		if places[p] == nil {
			places[p], inOrder = &waited{}, append(inOrder, p)
		}
		switch {
		case during && phaseAt(from) == lateMessages:
			places[p].during += s.at - from
		case !during && next > 0 && next < len(ops):
			places[p].between += s.at - from
		}
	})
	for _, p := range inOrder {
		stack := t.of(&sample{stack: []byte(p.stack)})
		own := slices.ContainsFunc(stack, func(frame int32) bool { return wire.Own(t.profile.Frames[frame].Function) })
		if w := places[p]; own && w.during > w.between && !t.has(stack, theSimulator) {
			t.profile.At(t.shown(stack), roles[p.member])[work.RoundTrips] += float64(w.during) / float64(2*Delay) / count[lateMessages]
		}
	}
	return err
}
