package load

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// If all clients are busy, either they are too few or the store is at its capacity. In the first case, the store answers as fast as it
// did at the start. In the second, requests spend most of their time in its queues, and more clients would only make those longer. The
// first requests may be slow, too, so a governor's experiment is better evidence.
const (
	earlyOperations = 8   // of a lane; they show the latency of a store without queues
	congestedFactor = 5   // times that latency
	congestedShare  = .75 // of the operations at the limit of clients must be so slow, or get no answer
	manyClients     = 400 // of a lane
	// stalledClients is how many clients must get no response at all for that to be a stall. Fewer may all have drawn slow requests.
	stalledClients = 16
	// heldUp is how late an operation must be, although a client was free, to show that this process didn't run.
	heldUp = 100 * time.Millisecond
)

// waitTally counts the operations of a lane that had to wait for a client.
type waitTally struct {
	exhausted   bool // operations have had to wait since exhaustedAt
	exhaustedAt time.Duration
	episode     int // how many have returned since then
	lastReturn  time.Duration

	early               []time.Duration // latencies, in ascending order
	usual               time.Duration   // the latency without queues; 0 = not known
	waited, overdue     int64           // see turn
	crowded, slow       int64           // operations that were sent at the limit of clients, and those of them that were slow
	backlogged, stalled time.Duration   // for how long operations waited, and for how much of that the member was silent
}

// exhaust notes that there is no free worker, and that none could be added at once.
func (w *waitTally) exhaust(now time.Duration) {
	if !w.exhausted {
		w.exhausted, w.exhaustedAt, w.episode = true, now, 0
	}
}

// count takes an operation of the measured load, whether or not it was sent.
func (w *waitTally) count(t turn) {
	if t.waited {
		w.waited++
	}
	if t.overdue {
		w.overdue++
	}
}

// add takes an operation that has returned.
func (w *waitTally) add(t turn, op *history.Op, loadStart time.Duration, clients int, capped bool) {
	took, answered := op.Return-op.Call, op.Result.Outcome == history.OK
	if t.early && answered {
		w.early = append(w.early, took)
		slices.Sort(w.early)
		w.usual = w.early[len(w.early)*2/3]
	}
	servedAtFirst := len(w.early) > earlyOperations/2 // otherwise, it isn't the load that keeps the store from answering
	if w.exhausted {
		w.episode++
		gap := max(0, op.Return-max(w.lastReturn, w.exhaustedAt))
		silent := (capped || clients >= stalledClients) && op.Return-w.lastReturn >= took/2
		w.backlogged += gap
		if silent && servedAtFirst && took >= 2*w.usual {
			w.stalled += gap
		}
	}
	w.lastReturn = max(w.lastReturn, op.Return)
	if !t.crowded || op.Call < loadStart {
		return
	}
	w.count(t)
	w.crowded++
	if servedAtFirst && (!answered || took >= w.congestedLatency(clients)) {
		w.slow++
	}
}

// addUnqueued takes the latency of an operation that had hardly any others beside it. The early ones may have met a cold store, so this
// moves the estimate in small steps, until two thirds of such latencies are below it.
func (w *waitTally) addUnqueued(took time.Duration) {
	if took > w.usual {
		w.usual += w.usual / 32
	} else {
		w.usual -= w.usual / 64
	}
}

// isCongested reports whether the member was mostly silent or slow while operations waited. If the lane was capped far below the clients
// that the user allows, slow responses only count after stalls: a member that has merely become slower might have served more clients.
func (w *waitTally) isCongested(capped bool) bool {
	const minStalled = 1.0 / 3
	stalled, slow := float64(w.stalled)/float64(max(1, w.backlogged)), 0.0
	if w.crowded >= earlyOperations && (!capped || stalled >= minStalled) {
		slow = float64(w.slow) / float64(w.crowded)
	}
	return stalled+(1-stalled)*slow >= congestedShare
}

// congestedLatency returns from which latency on a request has mostly waited in the store. A load that needs many clients begins
// with such a burst that even its early operations wait, so less of an increase has to do.
func (w *waitTally) congestedLatency(clients int) time.Duration {
	if clients >= manyClients {
		return 2 * w.early[0]
	}
	return congestedFactor * w.usual
}
