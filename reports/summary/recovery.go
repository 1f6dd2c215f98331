package summary

import (
	"context"
	"errors"
	"slices"
	"sort"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/moments"
	"github.com/whitewater-kv/whitewater/reports/internal/demand"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// faultTally finds out what it took to recover from each fault.
type faultTally struct {
	faults      []*history.Fault // without routine work
	any, writes *moments.Firsts  // that succeeded
	hasWrites   bool
	loadStart   time.Duration
	comebacks   []comeback
	firstWrites map[uint64]time.Duration // when the first write of each term was acknowledged
	absences    []Span                   // the leaderAbsence of each fault
	outcomes    segmentTally

	// These save a search through all faults for each fault.
	all        *moments.Index[history.Fault]
	leaderHits []*history.Fault // that hindered the leader, including the steps of a storm
	threats    []int            // the indexes of the faults that may have struck a serving leader

	// These are known after finish.
	gaps          func(within Span) []demand.Gap // between the successes that served returns
	outages       []demand.Gap
	longestOutage time.Duration
}

// Answers are counted in tenths of a second from the beginning of a fault until usualComeback after its end, and for mostTenths at most.
const (
	tenth         = 100 * time.Millisecond
	usualComeback = 15 * time.Second
	mostTenths    = 6000
)

func newFaultTally(h *history.History) *faultTally {
	t := &faultTally{loadStart: h.Meta.LoadStart, firstWrites: map[uint64]time.Duration{}, all: verdict.IndexFaults(h)}
	var begins []time.Duration
	for i := range h.Faults {
		f := &h.Faults[i]
		if hindersLeader(f) {
			t.leaderHits = append(t.leaderHits, f)
		}
		if !f.Beside && !f.Storm {
			if threatensLeader(f) {
				t.threats = append(t.threats, len(t.faults))
			}
			t.faults, begins = append(t.faults, f), append(begins, t.injection(f)[1:]...)
			absence := leaderAbsence(h, f)
			t.absences, begins = append(t.absences, absence), append(begins, absence.From)
			active := verdict.FaultBegin(*f)
			lead := int((active - f.Start) / tenth)
			begin := active - time.Duration(lead)*tenth
			t.comebacks = append(t.comebacks, comeback{begin: begin, lead: lead, tenths: min(mostTenths, int((max(0, f.End-begin)+usualComeback)/tenth))})
		}
	}
	t.any, t.writes, t.outcomes = moments.NewFirsts(begins), moments.NewFirsts(begins), newSegmentTally(t.faults)
	return t
}

// An injection is divided into steps of this length, or into mostSteps longer ones.
const (
	injectionStep = 25 * time.Millisecond
	mostSteps     = 1000
)

// injection returns moments from a fault's start until it has taken effect, both included. Which of them hurts isn't known: a shutdown
// may stop writes at once or at its end, and a rolling upgrade when it reaches the leader. Time before the load doesn't count,
// because no write is sent then.
func (t *faultTally) injection(f *history.Fault) []time.Duration {
	if f.Does(history.Storms) { // no service is expected before its end
		return []time.Duration{f.Heal, f.Heal}
	}
	start, active := max(f.Start, t.loadStart), max(verdict.FaultBegin(*f), t.loadStart)
	step := max(injectionStep, (active-start)/mostSteps)
	all := []time.Duration{start}
	for at := start; active-at > step; {
		at += step
		all = append(all, at)
	}
	return append(all, active)
}

// add takes an operation of the load.
func (t *faultTally) add(op *history.Op) {
	if len(t.faults) == 0 {
		return
	}
	t.outcomes.add(op)
	write := op.IsWrite()
	t.hasWrites = t.hasWrites || write
	if op.Result.Outcome != history.OK {
		return
	}
	if t.any.Add(op.Call, op.Return); write {
		t.writes.Add(op.Call, op.Return)
		term := op.Result.Header.Term
		if first, seen := t.firstWrites[term]; !seen || op.Return < first {
			t.firstWrites[term] = op.Return
		}
	}
}

// addAnswers takes the next times at which operations succeeded, in order.
func (t *faultTally) addAnswers(answers []time.Duration) {
	for i := range t.comebacks {
		t.comebacks[i].count(answers)
	}
}

var errEnough = errors.New("the rest of the history isn't needed")

// finish finds when the rate was back. Only now is it known what the rate has to reach. Where that took longer than usual, it reads the
// history again.
func (t *faultTally) finish(ctx context.Context, of *Tally) error {
	t.findOutages(of.demand)
	r := of.recording
	quiet := r.Seconds(latency.Quiet, true)
	var slow []*comeback
	for i := range t.comebacks {
		c := &t.comebacks[i]
		c.before = rateBefore(r, quiet, t.faults[i])
		c.lead = max(c.lead, int((t.lastRelapse(i)-c.begin)/tenth))
		all := int((min(of.end, t.next(i)) - c.begin) / tenth) // after that, the rate says nothing about this fault
		if c.before > 0 && !c.search(min(c.tenths, all)) && c.tenths < all {
			*c = comeback{begin: c.begin, lead: c.lead, tenths: all, before: c.before}
			slow = append(slow, c)
		}
	}
	if len(slow) == 0 {
		return nil
	}
	var sorter moments.Sorter
	err := of.stream.Read(ctx, func(p *history.Piece) error {
		for _, op := range p.Ops {
			if of.answered(op) {
				sorter.Add(op.Return)
			}
		}
		answers := sorter.Before(p.Until)
		slow = slices.DeleteFunc(slow, func(c *comeback) bool {
			c.count(answers)
			return p.Until > c.begin && c.search(min(c.tenths, int((p.Until-c.begin)/tenth)))
		})
		if len(slow) == 0 {
			return errEnough
		}
		return nil
	})
	if errors.Is(err, errEnough) {
		return nil
	}
	return err
}

// firstOK is the longest time from a step of a fault's injection to the first acknowledgement of a write that was sent after that step;
// of any operation, where the load has no writes. If there was none, it lasts until the end of the load.
func (t *faultTally) firstOK(f *history.Fault, end time.Duration) (longest Span, acknowledged bool) {
	steps := t.injection(f)
	for i, from := range steps[:len(steps)-1] {
		at, ok := t.served().After(steps[i+1])
		wentOn := i > 0 && steps[len(steps)-1] > end && end-from < leastSilence // until the load ended, in the middle of the injection
		switch {
		case ok:
			longest = longer(longest, Span{from, at})
		case wentOn:
			return longer(longest, Span{from, end}), true
		default:
			return Span{from, max(from, end)}, false
		}
	}
	return longest, true
}

// served has the successes that show that the store works: writes, or any operations if the load has no writes.
func (t *faultTally) served() *moments.Firsts {
	if t.hasWrites {
		return t.writes
	}
	return t.any
}

// supersededAt returns when a later fault first struck a leader that was serving despite the fault at index i; history.Forever if none did.
// Elections from then on belong to the later fault, even if the earlier one is still active.
func (t *faultTally) supersededAt(i int) time.Duration {
	steps := t.injection(t.faults[i])
	resumed, ok := t.served().After(steps[len(steps)-1])
	first := sort.Search(len(t.threats), func(n int) bool { return t.threats[n] > i && t.faults[t.threats[n]].Start >= resumed })
	if !ok || first == len(t.threats) {
		return history.Forever
	}
	return t.faults[t.threats[first]].Start
}

// threatensLeader reports whether a fault hit a known leader, or may have taken its voters away.
func threatensLeader(f *history.Fault) bool {
	threatens := slices.Contains(f.Nodes, f.LeaderBefore) || f.Does(history.Kills, history.Freezes, history.CutsLinks)
	return f.TookEffect && f.LeaderBefore != "" && threatens
}

func longer(a, b Span) Span {
	if b.Length() > a.Length() {
		return b
	}
	return a
}

// comeback looks for the first second-long window after a fault took effect, moved by a tenth, in which as many operations were
// answered as 90 % of the rate before. A tenth counts for one and a half times its share at most: the burst in which a
// backlog is answered does not make up for the silence before it.
type comeback struct {
	begin  time.Duration
	lead   int     // tenths from then until the fault had taken effect, or until its last outage was over
	tenths int     // that are counted
	before float64 // the rate

	counts   []int32 // of answers, in the tenths that weren't searched yet
	searched int
	last     *[10]float64 // what the tenths of the window count for
	window   float64
	low      int  // windows up to the last one with too few answers
	found    bool // the window ends with the last tenth that was searched
}

// count takes the next answers, in order.
func (c *comeback) count(answers []time.Duration) {
	if len(answers) == 0 || answers[len(answers)-1] < c.begin {
		return
	}
	first, _ := slices.BinarySearch(answers, c.begin)
	for answers = answers[first:]; len(answers) > 0; {
		at := int((answers[0] - c.begin) / tenth)
		if at >= c.tenths {
			return
		}
		n := sort.Search(len(answers), func(i int) bool { return int((answers[i]-c.begin)/tenth) > at })
		if at -= c.searched; at >= len(c.counts) {
			c.counts = append(c.counts, make([]int32, at+1-len(c.counts))...)
		}
		if at >= 0 { // unless an operation returned before its call
			c.counts[at] += int32(n)
		}
		answers = answers[n:]
	}
}

// search goes on up to a tenth, and reports whether it has found the window.
func (c *comeback) search(until int) bool {
	if c.last == nil {
		c.last = new([10]float64)
	}
	for ; c.searched < until && !c.found; c.searched++ {
		n := 0.0
		if len(c.counts) > 0 {
			n, c.counts = min(float64(c.counts[0]), 1.5*c.before/10), c.counts[1:]
		}
		oldest := &c.last[c.searched%10]
		c.window, *oldest = c.window+n-*oldest, n
		if first := c.searched - 9; first >= 0 && c.window < .9*c.before {
			c.low = first + 1
		} else {
			c.found = first >= c.lead
		}
	}
	if c.found || len(c.counts) == 0 {
		c.counts = nil
	}
	return c.found
}

// back is the time from a fault's start until the rate was back for good; 0 if it never fell. A window can have enough answers although
// it begins in an outage, so the rate is back no earlier than the end of that outage.
func (c *comeback) back(start time.Duration, gaps []demand.Gap) time.Duration {
	switch {
	case !c.found:
		return Never
	case c.low == 0:
		return 0
	}
	at := c.begin + time.Duration(c.low)*tenth
	windowEnd := at + time.Second
	for _, o := range gaps {
		// An outage that outlasts the window only affects writes, and hasn't kept the rate down.
		if o.Length() >= shortestOutage && o.From <= at && at < o.To && o.To <= windowEnd {
			at = o.To
		}
	}
	return at - start
}

// rateBefore is the rate of answers in the last of the quiet seconds before a fault, five at most; in all of them, where
// none came before it.
func rateBefore(r *latency.Recording, quiet []int, f *history.Fault) float64 {
	if n := sort.Search(len(quiet), func(i int) bool { return r.Start+time.Duration(quiet[i]+1)*time.Second > f.Start }); n > 0 {
		quiet = quiet[max(0, n-5):n]
	}
	var sum int64
	for _, n := range quiet {
		sum += r.Ended[n].OK
	}
	return float64(sum) / float64(max(1, len(quiet)))
}
