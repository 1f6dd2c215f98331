package health

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/moments"
)

// service follows when the cluster, or one member, served no request although clients sent some.
type service struct {
	ofMember bool          // it is about what the clients of one member get
	shortest time.Duration // of the silences that are kept
	returns  moments.Sorter
	last     time.Duration // the last success so far; 0 = there was none
	silences []period      // between two successes
	failures []failure     // a sample, in the order of their calls; only those during the silences and after the last success
}

// failure is a request that any working store would have served.
type failure struct {
	id         int
	node       history.NodeID
	call, over time.Duration
	refused    bool // the client didn't just give up waiting
}

const (
	// sampleEvery is the shortest time between two failures of a member that are kept.
	sampleEvery = 250 * time.Millisecond
	// leastPatience is how long a client must have waited for its timeout to say something about the store.
	leastPatience = time.Second
)

// add takes the next operation in the order of calls.
func (s *service) add(op *history.Op) {
	retried := op.Result.FirstUnknown()
	if retried != nil { // a retry must neither hide the failure of the first attempt, nor make its client look more patient
		s.addFailure(op, retried, retried.Waited)
	}
	switch {
	case op.Request.Local(), op.Result.Aborted: // a member may answer these alone
	case op.Result.Outcome == history.OK, history.Unfamiliar(op.Result.Error): // the store has served it, or may have
		s.returns.Add(op.Return)
	case retried == nil:
		s.addFailures(op)
	}
}

// addFailures adds one for each member that was asked. A client that looks for the leader may have waited for another member than its own.
func (s *service) addFailures(op *history.Op) {
	attempts := []history.Attempt{{Node: op.Answerer(), Error: op.Result.Error}}
	if op.Result.Said != nil {
		attempts = append(attempts, op.Result.Said.Earlier...)
	}
	for i := range attempts {
		s.addFailure(op, &attempts[i], op.Return-op.Call)
	}
}

func (s *service) addFailure(op *history.Op, a *history.Attempt, waited time.Duration) {
	node := a.Node
	if s.ofMember || strings.Contains(string(node), " or ") {
		node = op.Node
	}
	if deservedService(&op.Request, a.Error, waited) && !s.sampled(node, op.Call) {
		s.failures = append(s.failures, failure{op.ID, node, op.Call, max(op.Call, op.Return), a.Error != history.DeadlineExceeded})
	}
}

// deservedService reports whether a request that failed was sent, was waited for, and is of a kind that a store has no reason to refuse.
func deservedService(req *history.Request, reason string, waited time.Duration) bool {
	impatient := (reason == history.DeadlineExceeded || reason == history.Cancelled) && waited < leastPatience*9/10
	reached := !history.NotSent(reason) && reason != history.ConnectionLimit
	return req.Kind.OnKeys() && req.User == "" && req.Lease == 0 && req.Revision == 0 && !impatient && reached
}

// sampled reports whether a recent failure of a member is kept.
func (s *service) sampled(node history.NodeID, call time.Duration) bool {
	for _, x := range slices.Backward(s.failures) {
		if call-x.call >= sampleEvery {
			break
		}
		if x.node == node {
			return true
		}
	}
	return false
}

// reach says that all operations that were called before a moment have been added.
func (s *service) reach(until time.Duration) {
	for _, at := range s.returns.Bounds(until, s.shortest) {
		s.endSilence(at)
	}
	from := 0
	if n := len(s.silences); n > 0 {
		from = s.firstFailure(s.silences[n-1].to)
	}
	s.failures = slices.Delete(s.failures, from, s.firstFailure(s.last))
}

// endSilence ends the time since the last success. A store that has never served may be refusing requests that are wrong.
func (s *service) endSilence(at time.Duration) {
	if s.last > 0 && at-s.last >= s.shortest {
		s.silences = append(s.silences, period{s.last, at})
	}
	s.last = max(s.last, at)
}

// firstFailure returns the place of the first failure that was called at a moment or later.
func (s *service) firstFailure(from time.Duration) int {
	i, _ := slices.BinarySearchFunc(s.failures, from, func(x failure, at time.Duration) int { return cmp.Compare(x.call, at) })
	return i
}

// refused returns the first series of failures at some members that lasts long enough, or nil. It has no pause in which no client was
// waiting, because some stores only elect a leader when they are asked. Only the calls count for its length: a request that was lost in an
// election may wait for long after the store works again.
func (s *service) refused(calm calmPeriod) (series []failure) {
	var waiting time.Duration
	for _, x := range s.failures[s.firstFailure(calm.from):s.firstFailure(calm.to)] {
		if !slices.Contains(calm.members, x.node) || x.over > calm.to && calm.to-x.call < leastPatience {
			continue // what ends the calm may be why it failed
		}
		if len(series) > 0 && x.call-waiting > s.shortest/5 {
			if s.longEnough(series) {
				break
			}
			series = nil
		}
		series, waiting = append(series, x), max(waiting, x.over)
	}
	if !s.longEnough(series) {
		return nil
	}
	return series
}

// endsResolution limits the number of earlierEnds. The time between two of them is at least this fraction of how long the silence has
// outlasted the shortest stall. A silence of a day then has about 500, which together cover 50 times its length.
const endsResolution = 50

// earlierEnds returns, in order, the moments at which a run that ended during a silence would have had a further failure to judge. They
// don't depend on how long the silence goes on.
func (s *service) earlierEnds(silence period) (ends []time.Duration) {
	earliest := silence.from + s.shortest
	var moments []time.Duration
	for _, x := range s.failures[s.firstFailure(silence.from):s.firstFailure(silence.to)] {
		moments = append(moments, min(max(x.over, x.call+1), x.call+leastPatience))
	}
	slices.Sort(moments)
	next := earliest
	for _, at := range slices.Compact(moments) {
		if at >= next && at < silence.to {
			ends = append(ends, at)
			next = at + (at-earliest)/endsResolution
		}
	}
	return ends
}

// fewestFailures is how many requests must have failed. One or two may have been lost.
const fewestFailures = 3

func (s *service) longEnough(series []failure) bool {
	return len(series) >= fewestFailures && series[len(series)-1].call-series[0].call >= s.shortest
}
