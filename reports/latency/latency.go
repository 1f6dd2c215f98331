// Package latency measures a run: how long its operations took, from the moment they were due and from the moment they
// were sent, second by second.
//
// Both readings come from the one recording that is also judged. The reading from due time is the honest one: while a
// server stands still, an open loop keeps falling due, and those operations waited (G. Tene, "How NOT to Measure
// Latency"). The reading from send time is what a closed loop would have shown, kept beside it so that the difference
// can be seen.
//
// An operation that was never answered took at least as long as its client waited, and counts with that time. One that
// was refused has no latency: a member that is down refuses at once, and that must not read as a fast answer.
package latency

import (
	"cmp"
	"iter"
	"slices"
	"sort"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// Face is the moment from which an operation's latency is read.
type Face uint8

// The two readings of one recording.
const (
	Due  Face = iota // from when the pace wanted it sent
	Send             // from when it was sent
)

// String is the face's name in files.
func (f Face) String() string {
	if f == Send {
		return "send"
	}
	return "due"
}

// Faces are both readings, the honest one first.
var Faces = []Face{Due, Send}

// Phases of a run, as history.Phaser names them. All is every one of them.
const (
	Quiet    = "quiet"
	Faulty   = "faulty"
	Recovery = "recovery"
	All      = "all"
)

// Slice is what fell due in one second of the load, of one phase, operation and outcome. The sum of all slices is the
// run, so every total is a sum of slices and agrees with every other. Where a recording's Step is more than a second, the
// first slice of its kind in each step has the latencies of the whole step.
type Slice struct {
	Second  int // since the load's start
	Phase   string
	Op      string
	Outcome history.Outcome
	Full    bool // the whole second belongs to the phase, and so does all that was due in it
	Whole   bool // the whole second belongs to the load
	Count   int64
	Clipped int64 // latencies beyond the histogram's range, recorded at its limit

	faces      [2]packed
	conflicted bool // its operations succeeded without writing; they have slices of their own
}

// Recording is a run's load, measured. Warm-up, final reads and the nemesis's own probes are not in it.
type Recording struct {
	Open    bool          // all of it was an open loop; in a closed one due and send are the same. See Paced
	Start   time.Duration // of the load, since the run's epoch
	Length  time.Duration
	Epoch   time.Time // wall clock at the load's start
	Phases  []history.Phase
	Slices  []Slice // ordered by second, phase, operation and outcome
	Ended   []Ended // by second of return
	Untimed bool    // the history has an order of events and no times: operations are counted, and nothing is measured
	// Sparse says that the load lasted for days and has fewer operations than seconds. It has no series: all is in second 0.
	Sparse  bool
	Step    int // seconds that share their latencies: 1, unless the run is both long and large
	Slips   *Histogram
	Queued  *Histogram // how long operations waited for a free client
	Ops     []string   // the operations seen, in order of frequency
	Offered float64    // operations due per second of the load
	Unsent  []int64    // by second: due, and still waiting for their client when the load ended
	// Withheld says for each second about how many operations were due, and were dropped by Whitewater. A meter leaves it empty.
	Withheld []float64
	Members  []Member // only of a whole load that has ended
	// Workloads are those of a whole load that has ended, if it has several.
	Workloads []Workload

	paced   *Recording   // the open loops of a load that also has closed ones
	totals  []Slice      // the sums over all seconds
	crossed map[int]bool // seconds of one phase in which an operation of another was due: it waited while a fault began
	answers map[class]*answers
	unsent  []unsent // ordered by second
	inTime  int64    // operations of the load that ended before it did
}

// Ended counts the operations that ended in one second of the load, whatever second they were due in. Those that were
// still waiting when the warm-up ended are among them: the store was busy with them.
type Ended struct{ OK, Fail, Unknown int64 }

// answers counts how an operation ended, by when it did.
type answers struct {
	seconds [][len(phaseNames)]int64 // OK ones, by second of the load and phase
	phases  [len(phaseNames)][history.Fail + 1]int64
}

// unsent are operations that were due in a second and still waited for their client when the load ended.
type unsent struct {
	second    int
	phase, op string
	count     int64
	waited    time.Duration // at least
}

// Filter chooses slices. The zero value of a field chooses all; Outcomes nil means OK alone.
type Filter struct {
	Op, Phase string
	Outcomes  []history.Outcome
	FullOnly  bool
}

// Every is all three outcomes.
var Every = []history.Outcome{history.OK, history.Fail, history.Unknown}

// Waited are the outcomes that have a latency: an operation without an answer took at least as long as its client waited.
var Waited = []history.Outcome{history.OK, history.Unknown}

// Match reports whether the filter chooses a slice.
func (f Filter) Match(s *Slice) bool {
	if !selects(f.Op, s.Op, s.conflicted) || f.Phase != "" && f.Phase != All && f.Phase != s.Phase {
		return false
	}
	if all := f.Phase == "" || f.Phase == All; f.FullOnly && !s.Full && !(all && s.Whole) {
		return false
	}
	if f.Outcomes == nil {
		return s.Outcome == history.OK
	}
	return slices.Contains(f.Outcomes, s.Outcome)
}

// Total is the histogram of everything that a filter chooses, read from one face.
func (r *Recording) Total(f Filter, face Face) *Histogram {
	return histogramOf(slices.Collect(r.chosen(f)), face)
}

// chosen are slices that add up to what a filter chooses.
func (r *Recording) chosen(f Filter) iter.Seq[*Slice] {
	all := r.totals
	if f.FullOnly {
		all = r.Slices
	}
	return func(yield func(*Slice) bool) {
		for i := range all {
			if f.Match(&all[i]) && !yield(&all[i]) {
				return
			}
		}
	}
}

// Latency is how long users waited for an operation in a phase, either of which may be All: answered operations, those
// that were given up, and (from due time) those that were never sent. This is the distribution that every report shows
// and every claim is about.
func (r *Recording) Latency(op, phase string, face Face) *Histogram {
	f := Filter{Op: op, Phase: phase, Outcomes: Waited}
	total := r.Total(f, face)
	if face == Due {
		r.EachUnsent(f, func(_ int, waited time.Duration, count int64) { total.RecordUnanswered(waited, count) })
	}
	return total
}

// Rate is the number of OK answers per second of a phase, whenever the operations were due.
func (r *Recording) Rate(op, phase string) float64 {
	span := r.Span(phase).Seconds()
	if span <= 0 {
		return 0
	}
	return float64(r.Ends(op, phase, history.OK)) / span
}

// Ends is how many operations ended in a phase with one of the outcomes, whenever they were due.
func (r *Recording) Ends(op, phase string, outcomes ...history.Outcome) (sum int64) {
	for c, a := range r.answers {
		if !selects(op, c.kind.Label(), c.conflicted) {
			continue
		}
		for of, n := range a.phases {
			if phase == "" || phase == All || phase == phaseNames[of] {
				for _, o := range outcomes {
					sum += n[o]
				}
			}
		}
	}
	return sum
}

// Answered is the number of OK answers that came in a second of the load, whenever the operations were due.
func (r *Recording) Answered(op string, second int) (sum int64) {
	for c, a := range r.answers {
		if selects(op, c.kind.Label(), c.conflicted) && second < len(a.seconds) {
			for _, n := range a.seconds[second] {
				sum += n
			}
		}
	}
	return sum
}

// Count is the number of operations that a filter chooses.
func (r *Recording) Count(f Filter) (n int64) {
	for s := range r.chosen(f) {
		n += s.Count
	}
	return n
}

// Seconds are the seconds of the load of which a phase has at least a part, in order; with full, only those that it
// has wholly: a second in which a fault begins is no full quiet one, nor is one of which operations were still waiting
// when a fault began in the next.
func (r *Recording) Seconds(phase string, full bool) []int {
	var seconds []int
	for second := range r.seconds() {
		from, to := r.span(second)
		if r.full(phase, second) || !full && r.covered(phase, from, to) > 0 {
			seconds = append(seconds, second)
		}
	}
	return seconds
}

func (r *Recording) full(phase string, second int) bool {
	from, to := r.span(second)
	all := phase == "" || phase == All
	return !r.Sparse && to-from == time.Second && (all || r.covered(phase, from, to) == time.Second && !r.crossed[second])
}

// EachUnsent calls each for the operations that a filter chooses and that were never sent: the second in which they were
// due, how long they had waited at least when the load ended, and how many. It minds neither outcomes nor full seconds.
func (r *Recording) EachUnsent(f Filter, each func(second int, waited time.Duration, count int64)) {
	for _, u := range r.unsent {
		if Includes(f.Op, u.op) && (f.Phase == "" || f.Phase == All || f.Phase == u.phase) {
			each(u.second, u.waited, u.count)
		}
	}
}

// Left is how many operations of a kind were due in a second and left unsent. Where the history doesn't say
// which kind they would have been, they are divided by the load's mix.
func (r *Recording) Left(op string, second int) (left float64) {
	first := sort.Search(len(r.unsent), func(i int) bool { return r.unsent[i].second >= second })
	for _, u := range r.unsent[first:] {
		if u.second > second {
			break
		}
		if Includes(op, u.op) {
			left += float64(u.count)
		}
	}
	return left
}

// Kept is the share of what was due in the load that ended before it did.
func (r *Recording) Kept() float64 {
	all := r.Count(Filter{Outcomes: Every})
	if all == 0 {
		return 1 - r.LeftShare()
	}
	return float64(r.inTime) / float64(all) * (1 - r.LeftShare())
}

// LeftCount is how many operations were due in the load and left unsent.
func (r *Recording) LeftCount() (left int64) {
	for _, n := range r.Unsent {
		left += n
	}
	return left
}

// LeftShare is the share of what was due in the load that was left unsent.
func (r *Recording) LeftShare() float64 {
	left := r.LeftCount()
	if left == 0 {
		return 0
	}
	return float64(left) / float64(left+r.Count(Filter{Outcomes: Every}))
}

// Span is how much of the load belongs to a phase.
func (r *Recording) Span(phase string) time.Duration {
	return r.covered(phase, r.Start, r.Start+r.Length)
}

// seconds is the length of the series.
func (r *Recording) seconds() int {
	if r.Sparse {
		return 0
	}
	return secondsIn(r.Length)
}

// secondsIn counts a second that has begun.
func secondsIn(d time.Duration) int { return int(d/time.Second + min(1, d%time.Second)) }

// span is a second's place on the run's clock, cut at the load's end.
func (r *Recording) span(second int) (from, to time.Duration) {
	from = r.Start + time.Duration(second)*time.Second
	return from, min(from+time.Second, r.Start+r.Length)
}

// covered is how much of a span belongs to a phase.
func (r *Recording) covered(phase string, from, to time.Duration) (inside time.Duration) {
	if phase == "" || phase == All {
		return max(0, to-from)
	}
	for _, p := range history.PhasesFrom(r.Phases, from) {
		if p.From >= to {
			break
		}
		if p.Name == phase {
			inside += max(0, min(to, p.To)-max(from, p.From))
		}
	}
	return inside
}

// Buckets calls each for every bucket that any of the slices has filled, in order of value.
func Buckets(of []*Slice, face Face, each func(ns, count int64)) {
	sum := packers.Get().(*packer)
	for _, s := range of {
		sum.merge(s.faces[face])
	}
	all := sum.take()
	packers.Put(sum)
	for bucket, count := range all.all {
		each(bucket.value(), count)
	}
}

func compareSlices(a, b Slice) int {
	return cmp.Or(cmp.Compare(a.Second, b.Second), cmp.Compare(a.Phase, b.Phase), cmp.Compare(a.Op, b.Op),
		cmp.Compare(a.Outcome, b.Outcome), cmp.Compare(a.rank(), b.rank()))
}

// rank orders conflicts after the other successes.
func (s Slice) rank() int {
	if s.conflicted {
		return 1
	}
	return 0
}

// histogramOf returns the durations of some slices, read from one face.
func histogramOf(chosen []*Slice, face Face) *Histogram {
	h := NewHistogram()
	Buckets(chosen, face, func(ns, count int64) { _ = h.all.RecordValues(ns, count) }) // the range is the same
	var answered []*Slice
	unanswered := false
	for _, s := range chosen {
		switch {
		case s.faces[face] == "":
			continue
		case s.Outcome == history.Unknown:
			unanswered = true
		default:
			answered = append(answered, s)
		}
		h.Clipped += s.Clipped
	}
	if unanswered {
		h.answered = histogramOf(answered, face).all
	}
	return h
}
