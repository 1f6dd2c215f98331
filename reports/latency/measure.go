package latency

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/whitewater-kv/whitewater/history"
)

// names are the operations' names in reports, files and claims.
var names = map[history.Kind]string{
	history.Get: "read", history.Put: "write", history.CAS: "cas", history.Delete: "delete", history.Range: "range",
	history.Txn: "txn", history.Compact: "compact", history.Grant: "grant", history.Revoke: "revoke",
	history.KeepAlive: "keepalive", history.TimeToLive: "ttl", history.Lock: "lock", history.Unlock: "unlock",
	history.Campaign: "campaign", history.Proclaim: "proclaim", history.Resign: "resign", history.Leader: "leader",
	history.Append: "append", history.Pause: "pause", history.Apply: "apply", history.Auth: "auth", history.Inspect: "inspect",
}

// OpName is a kind's name in reports: a Get is a read, a Put is a write.
func OpName(k history.Kind) string { return names[k] }

// OpNames are all of them, sorted.
func OpNames() []string { return slices.Sorted(maps.Values(names)) }

// Measure reads the latencies of a history's load. Of a history without times it counts the operations, no more.
func Measure(h *history.History) *Recording { return measure(h, history.Phases(h)) }

// MeasurePart measures the load between two times, counted from its start, as if it had lasted only then. What was due earlier
// counts like the warm-up.
func MeasurePart(h *history.History, from, to time.Duration) *Recording {
	part := history.History{Meta: h.Meta}
	start, end := h.Start()+from, min(h.Start()+to, h.End())
	if start >= end {
		return measure(&part, nil)
	}
	part.Meta.LoadStart, part.Meta.LoadEnd, part.Meta.Unsent = start, end, nil
	for second, n := range h.Meta.Unsent {
		if at := time.Duration(second) * time.Second; at >= from && at < to {
			part.Meta.Unsent = append(part.Meta.Unsent, n)
		}
	}
	for _, op := range h.Ops {
		switch {
		case op.Stage != history.Load && op.Stage != history.Warmup || op.Due >= end:
			continue
		case op.Due < start:
			op.Stage = history.Warmup
		}
		part.Ops = append(part.Ops, op)
	}
	return measure(&part, history.Phases(h))
}

func measure(h *history.History, phases []history.Phase) *Recording {
	load, ended := make([]*history.Op, 0, len(h.Ops)), make([]*history.Op, 0, len(h.Ops))
	for i := range h.Ops {
		op := &h.Ops[i]
		if op.Stage == history.Load {
			load = append(load, op)
		}
		if op.Stage == history.Load || op.Stage == history.Warmup && op.Return >= h.Start() {
			ended = append(ended, op)
		}
	}
	if h.Meta.Untimed {
		return countOnly(load)
	}
	r := &Recording{Open: h.Meta.Open, Phases: phases}
	r.Start = h.Start()
	r.Length = max(0, h.End()-r.Start)
	r.Epoch = h.Meta.Epoch.Add(r.Start)
	r.Slices = r.cut(load)
	r.Ended, r.answers = r.countEnded(ended)
	r.Slips, r.Queued = waits(load)
	r.Ops = byFrequency(r.Slices)
	due := int64(len(load))
	for _, op := range load {
		if op.Return < r.Start+r.Length {
			r.inTime++
		}
	}
	for _, n := range h.Meta.Unsent[:min(r.seconds(), len(h.Meta.Unsent))] {
		r.Unsent = append(r.Unsent, n)
		due += n
	}
	r.divideUnsent(ended)
	if r.Length > 0 {
		r.Offered = float64(due) / r.planned(load, h.Meta.Rate).Seconds()
	}
	return r
}

// planned is the part of the load in which operations fell due. That is all of it, unless an open loop with a fixed number of operations
// lasted longer because it waited for the last answers.
func (r *Recording) planned(load []*history.Op, rate float64) time.Duration {
	if !r.Open || rate <= 0 || r.LeftCount() > 0 {
		return r.Length
	}
	var due, answered time.Duration // the last ones, since the start
	for _, op := range load {
		due, answered = max(due, op.Due-r.Start), max(answered, op.Return-r.Start)
	}
	due += time.Duration(float64(time.Second) / rate)
	const slack = 100 * time.Millisecond
	if due > 0 && due < r.Length-slack && answered <= r.Length && answered > r.Length-slack {
		return due
	}
	return r.Length
}

// countOnly has a slice for each operation and outcome, without a latency.
func countOnly(load []*history.Op) *Recording {
	r := &Recording{Untimed: true, Slips: NewHistogram(), Queued: NewHistogram()}
	counts := map[cell]int64{}
	for _, op := range load {
		counts[cell{op: OpName(op.Request.Kind), outcome: op.Result.Outcome}]++
	}
	for at, n := range counts {
		r.Slices = append(r.Slices, Slice{Op: at.op, Outcome: at.outcome, Count: n})
	}
	slices.SortFunc(r.Slices, compareSlices)
	r.Ops = byFrequency(r.Slices)
	return r
}

// divideUnsent says which operations those that were never sent would have been: they are divided by the mix of those
// that were. What does not divide goes to the most frequent.
func (r *Recording) divideUnsent(ended []*history.Op) {
	if r.LeftShare() == 0 || len(ended) == 0 {
		return
	}
	mix := map[string]int64{}
	for _, op := range ended {
		mix[OpName(op.Request.Kind)]++
	}
	ops := slices.SortedFunc(maps.Keys(mix), func(a, b string) int { return cmp.Or(cmp.Compare(mix[b], mix[a]), cmp.Compare(a, b)) })
	end := r.Start + r.Length
	for second, n := range r.Unsent {
		from, to := r.span(second)
		phase := history.PhaseOf(r.Phases, &history.Op{Due: from, Return: end})
		rest := n
		for i := len(ops) - 1; i >= 0; i-- {
			part := n * mix[ops[i]] / int64(len(ended))
			if i == 0 {
				part = rest
			}
			if rest -= part; part > 0 {
				r.unsent = append(r.unsent, unsent{second: second, phase: phase, op: ops[i], count: part, waited: end - to})
			}
		}
	}
	for _, op := range ops {
		if !slices.Contains(r.Ops, op) {
			r.Ops = append(r.Ops, op)
		}
	}
}

// cell is where an operation belongs.
type cell struct {
	second  int
	phase   string
	op      string
	outcome history.Outcome
}

// cut sorts operations into slices. Each second is recorded densely, then kept packed: recording into a packed
// histogram costs thirty times as much.
func (r *Recording) cut(load []*history.Op) []Slice {
	cells := map[cell][]*history.Op{}
	r.crossed = map[int]bool{}
	for _, op := range load {
		inside := history.Op{Due: max(r.Start, min(op.Due, r.Start+r.Length-1)), Return: op.Return} // what lies outside belongs to the ends
		at := cell{second: r.second(inside.Due), phase: history.PhaseOf(r.Phases, &inside), op: OpName(op.Request.Kind), outcome: op.Result.Outcome}
		cells[at] = append(cells[at], op)
		if at.phase != history.PhaseAt(r.Phases, inside.Due) {
			r.crossed[at.second] = true
		}
	}
	pack := newPacker()
	out := make([]Slice, 0, len(cells))
	for at, ops := range cells {
		_, to := r.span(at.second)
		s := Slice{
			Second: at.second, Phase: at.phase, Op: at.op, Outcome: at.outcome, Count: int64(len(ops)),
			Full: r.full(at.phase, at.second), Whole: r.full(All, at.second),
		}
		for _, op := range ops {
			if at.outcome == history.OK && op.Return <= to+Grace {
				s.Held++
			}
		}
		s.faces, s.Clipped = pack.pack(ops)
		out = append(out, s)
	}
	slices.SortFunc(out, compareSlices)
	return out
}

// second is the second of the load in which a moment of it lies.
func (r *Recording) second(at time.Duration) int { return int((at - r.Start) / time.Second) }

// packer turns operations into packed histograms by way of two dense ones that it uses again and again. They reach only
// as far as usual latencies do, because sweeping them is most of the work.
type packer [2]*hdrhistogram.Histogram

const usual = int64(5 * time.Minute)

func newPacker() packer {
	return packer{hdrhistogram.New(lowest, usual, digits), hdrhistogram.New(lowest, usual, digits)}
}

// fewOps is the number of operations up to which it costs less to record them one by one than to sweep a dense
// histogram.
const fewOps = 40

func (p packer) pack(ops []*history.Op) (faces [2]*hdrhistogram.PackedHistogram, clipped int64) {
	for _, face := range Faces {
		faces[face] = hdrhistogram.NewPacked(lowest, highest, digits)
		if len(ops) > fewOps {
			p[face].Reset()
		}
		for _, op := range ops {
			from := op.Due
			if face == Send {
				from = op.Call
			}
			ns, over := inRange(op.Return - from)
			if over && face == Due {
				clipped++
			}
			if len(ops) <= fewOps || ns > usual {
				_ = faces[face].RecordValue(ns) // in range
			} else {
				_ = p[face].RecordValue(ns)
			}
		}
		if len(ops) > fewOps {
			faces[face].MergeFrom(p[face])
		}
	}
	return faces, clipped
}

// countEnded counts operations by when they ended.
func (r *Recording) countEnded(ops []*history.Op) ([]Ended, map[string]answers) {
	ended, byOp := make([]Ended, r.seconds()), map[string]answers{}
	for _, op := range ops {
		if op.Return < r.Start || op.Return >= r.Start+r.Length {
			continue
		}
		second, name, phase := r.second(op.Return), OpName(op.Request.Kind), history.PhaseAt(r.Phases, op.Return)
		if _, ok := byOp[name]; !ok {
			byOp[name] = answers{make([]int64, len(ended)), map[string]map[history.Outcome]int64{}}
		}
		of := byOp[name]
		if of.phases[phase] == nil {
			of.phases[phase] = map[history.Outcome]int64{}
		}
		of.phases[phase][op.Result.Outcome]++
		switch op.Result.Outcome {
		case history.OK:
			ended[second].OK++
			of.seconds[second]++
		case history.Fail:
			ended[second].Fail++
		default:
			ended[second].Unknown++
		}
	}
	return ended, byOp
}

// waits tells apart the two reasons for which an operation is sent after it was due: its client was still busy with
// the one before (the cluster's doing), or the generator was late (ours: the slip). The first operation of a process
// says nothing, because the one before it may have been a retired process's.
func waits(load []*history.Op) (slips, queued *Histogram) {
	slips, queued = NewHistogram(), NewHistogram()
	free := map[history.Process]time.Duration{}
	for _, op := range load {
		if before, ok := free[op.Process]; ok {
			queued.Record(before - op.Due)
			slips.Record(op.Call - max(op.Due, before))
		}
		free[op.Process] = op.Return
	}
	return slips, queued
}

func byFrequency(all []Slice) []string {
	count := map[string]int64{}
	for _, s := range all {
		count[s.Op] += s.Count
	}
	ops := slices.Collect(maps.Keys(count))
	slices.SortFunc(ops, func(a, b string) int {
		return cmp.Or(cmp.Compare(count[b], count[a]), cmp.Compare(a, b))
	})
	return ops
}
