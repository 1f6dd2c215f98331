package latency

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// Latencies take some kilobytes for each second. So in a load of more than longLoad, or with more than manyOps operations, seconds share them
// in at most mostSteps steps. A load of more than sparseAfter with fewer operations than seconds has no series at all: its times are probably
// of different clocks.
const (
	longLoad    = time.Hour + time.Minute
	manyOps     = 5_000_000
	mostSteps   = 1200
	sparseAfter = 3 * 24 * time.Hour
)

// packAfter is the number of operations after which their latencies are packed.
const packAfter = 1 << 16

// part measures one window of the load.
type part struct {
	whole       *history.Meta
	meta        *history.Meta // of the window's workload, if it has one
	open        bool          // all of its workloads are open loops
	workloads   workloadSet
	paced       workloadSet // those whose lateness is measured
	windowed    bool
	member      history.NodeID // "" = all
	start, end  time.Duration
	first, last int // the seconds of the whole load that it covers; the last one isn't included
	step        int
	sparse      bool
	totalsOnly  bool       // it is sparse, and doesn't measure the pace
	done        *Recording // once it is there, the rest is forgotten

	counts    map[cell]int64
	latencies map[cell]*latencies // by the first second of their step
	fresh     []*latencies        // that have something to pack
	packer    *packer
	crossed   map[int]bool
	ended     []Ended
	answers   map[class]*answers
	mix       [][256]int64 // of what was under way during the load, by workload and kind

	ops, inTime         int64
	lastDue, lastReturn time.Duration // since the start
	slips, queued       *Histogram
	free                map[history.Process]*time.Duration // when each client had its last answer
}

// cell is where an operation belongs.
type cell struct {
	second  int32
	phase   uint16 // one of phaseNames
	class   class
	outcome history.Outcome
}

var phaseNames = [...]string{Quiet, Faulty, Recovery, ""}

func phaseNumber(name string) uint16 { return uint16(slices.Index(phaseNames[:], name)) }

type latencies struct {
	faces   [2]packed
	fresh   [][2]bucket
	clipped int64
}

func newPart(meta *history.Meta, start, end time.Duration, w Window, pack *packer) *part {
	p := &part{
		whole: meta, meta: meta.Only(meta.FindWorkload(w.Workload)), workloads: w.workloads(meta), mix: make([][256]int64, len(meta.Workloads)+1),
		windowed: w.From != 0 || w.To != 0, member: w.Member,
		start: start, end: max(start, end), last: len(meta.Unsent), step: 1, packer: pack,
		counts: map[cell]int64{}, latencies: map[cell]*latencies{}, crossed: map[int]bool{}, answers: map[class]*answers{},
		slips: NewHistogram(), queued: NewHistogram(), free: map[history.Process]*time.Duration{},
	}
	p.open, p.paced = w.paced || !p.meta.HasClosedLoop(), p.workloads
	if isMixed(p.meta) { // a closed loop is never late, and would hide that the others are
		p.paced = w.pacedPart().workloads(meta)
	}
	if p.windowed {
		length := p.end - start
		p.start, p.end = start+min(w.From, length), start+min(w.To, length)
		p.first, p.last = secondsIn(w.From), secondsIn(w.To)
	}
	return p
}

// totalsOf returns a part for a member's or a workload's share of the whole load. It has no series, whose memory would grow with the number of members.
func (p *part) totalsOf(w Window) *part {
	totals := newPart(p.whole, p.start, p.end, w, p.packer)
	totals.sparse, totals.totalsOnly = true, true
	return totals
}

// unsent returns the part's share of counts such as history.Meta.Unsent. The history doesn't say for which member they were meant.
func (p *part) unsent(counts []int64) []int64 {
	if p.member != "" {
		return nil
	}
	return counts[min(len(counts), p.first):min(len(counts), p.last)]
}

// fit chooses how finely the load of a history with this number of operations is divided.
func (p *part) fit(ops int) {
	seconds := secondsIn(p.end - p.start)
	if p.sparse = p.end-p.start > sparseAfter && ops < seconds; p.sparse {
		p.step = seconds
	}
	for p.tooFine(p.end-p.start, int64(ops)) {
		p.step *= 2
	}
}

// tooFine reports whether a load needs a longer step.
func (p *part) tooFine(length time.Duration, ops int64) bool {
	return (length > longLoad || ops > manyOps) && secondsIn(length) > mostSteps*p.step
}

// fitSoFar doubles the step of a load that still goes on, if it has grown too long for it.
func (p *part) fitSoFar(now time.Duration) {
	if !p.tooFine(min(now, p.end)-p.start, p.ops) {
		return
	}
	p.pack()
	p.step *= 2
	for at, from := range p.latencies {
		if int(at.second)%p.step == 0 {
			continue
		}
		delete(p.latencies, at)
		into := p.latenciesOf(at)
		into.clipped += from.clipped
		for _, face := range Faces {
			p.packer.merge(into.faces[face])
			p.packer.merge(from.faces[face])
			into.faces[face] = p.packer.take()
		}
	}
}

// measures reports whether an operation is one of the part's load.
func (p *part) measures(t timing) bool {
	return t.stage == history.Load && (!p.windowed || t.due >= p.start && t.due < p.end)
}

// pace tells apart the two reasons for which an operation is sent after it was due: all clients were busy, and
// its own was the first to be free, or the generator was late (the slip). The first operation of a process
// says nothing, because the one before it may have been a retired process's.
func (p *part) pace(t timing, process history.Process) {
	if p.totalsOnly || !p.paced[t.workload] || !p.measures(t) || p.meta.Untimed {
		return
	}
	if p.meta.MostClients > 0 && p.meta.Waited == 0 && p.meta.LoadEnd > 0 { // a client was always free
		p.slips.Record(t.call - t.due)
		return
	}
	free := p.free[process]
	if free != nil {
		p.queued.Record(*free - t.due)
		p.slips.Record(t.call - max(t.due, *free))
	}
	switch {
	case t.outcome == history.Unknown:
		delete(p.free, process)
	case free == nil:
		p.free[process] = new(t.ret)
	default:
		*free = t.ret
	}
}

// add counts an operation of the load or the warm-up. The phases must reach beyond its return.
func (p *part) add(t timing, phases []history.Phase) {
	measured := p.measures(t)
	switch {
	case p.member != "" && t.node != p.member, p.member == "" && t.earlier, !p.workloads[t.workload]:
	case p.meta.Untimed && measured:
		p.counts[cell{phase: phaseNumber(""), class: t.class, outcome: t.outcome}]++
	case p.meta.Untimed:
	case measured:
		p.addDue(t, phases)
		p.addEnded(t, phases)
	case t.ret >= p.start && (!p.windowed || t.due < p.end && p.start < p.end):
		p.addEnded(t, phases)
	}
}

// due returns when an operation was due. What lies outside the load belongs to its ends.
func (p *part) due(t timing) time.Duration { return max(p.start, min(t.due, p.end-1)) }

// phaseOf returns the phase in which an operation was due, or Faulty if a fault began while it waited.
func (p *part) phaseOf(t timing, phases []history.Phase) string {
	if history.Disturbed(phases, p.due(t), t.ret) {
		return Faulty
	}
	return history.PhaseAt(phases, p.due(t))
}

// addDue counts an operation by when it was due.
func (p *part) addDue(t timing, phases []history.Phase) {
	due, phase := p.due(t), p.phaseOf(t, phases)
	if phase == Faulty && history.PhaseAt(phases, due) != Faulty {
		p.crossed[p.second(due)] = true
	}
	at := cell{second: int32(p.second(due)), phase: phaseNumber(phase), class: t.class, outcome: t.outcome}
	p.counts[at]++
	l := p.latenciesOf(at)
	if len(l.fresh) == 0 {
		p.fresh = append(p.fresh, l)
	}
	fromDue, over := bucketOf(t.ret - t.due)
	fromSend, _ := bucketOf(t.ret - t.call)
	l.fresh = append(l.fresh, [2]bucket{Due: fromDue, Send: fromSend})
	if over {
		l.clipped++
	}
	if t.ret < p.end {
		p.inTime++
	}
	p.lastDue, p.lastReturn = max(p.lastDue, t.due-p.start), max(p.lastReturn, t.ret-p.start)
	if p.ops++; p.ops%packAfter == 0 {
		p.pack()
	}
}

// addEnded counts an operation by when it ended.
func (p *part) addEnded(t timing, phases []history.Phase) {
	if int(t.workload) < len(p.mix) {
		p.mix[t.workload][t.class.kind]++
	}
	if t.ret < p.start || t.ret >= p.end {
		return
	}
	of, second := p.answers[t.class], p.second(t.ret)
	if of == nil {
		of = &answers{}
		p.answers[t.class] = of
	}
	phase := phaseNumber(history.PhaseAt(phases, t.ret))
	of.phases[phase][min(t.outcome, history.Fail)]++
	p.ended = atLeast(p.ended, second+1)
	switch t.outcome {
	case history.OK:
		p.ended[second].OK++
		of.seconds = atLeast(of.seconds, second+1)
		of.seconds[second][phase]++
	case history.Fail:
		p.ended[second].Fail++
	default:
		p.ended[second].Unknown++
	}
}

// second is the second of the load in which a moment of it lies.
func (p *part) second(at time.Duration) int {
	if p.sparse {
		return 0
	}
	return int((at - p.start) / time.Second)
}

// stepOf returns the cell at the beginning of a cell's step.
func (p *part) stepOf(at cell) cell {
	at.second -= int32(int(at.second) % p.step)
	return at
}

func (p *part) latenciesOf(at cell) *latencies {
	at = p.stepOf(at)
	l := p.latencies[at]
	if l == nil {
		l = &latencies{}
		p.latencies[at] = l
	}
	return l
}

// pack packs the fresh latencies. More may follow for any second, because a store can be far behind its load.
func (p *part) pack() {
	for _, l := range p.fresh {
		for _, face := range Faces {
			p.packer.merge(l.faces[face])
			for _, of := range l.fresh {
				p.packer.add(of[face], 1)
			}
			l.faces[face] = p.packer.take()
		}
		if l.faces[Send] == l.faces[Due] { // as in a closed loop; keep them once
			l.faces[Send] = l.faces[Due]
		}
		l.fresh = nil
	}
	p.fresh = p.fresh[:0]
}

// atLeast appends zeros to a list that is shorter than n.
func atLeast[T any](list []T, n int) []T {
	if len(list) >= n {
		return list
	}
	return append(list, make([]T, n-len(list))...)
}
