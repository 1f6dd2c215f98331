package load

import (
	"cmp"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// If all clients are busy, either they are too few or the store is at its capacity. In the first case, the store answers as fast as it
// did at the start. In the second, requests spend most of their time in its queues, and more clients would only make those longer.
const (
	earlyOperations = 8   // of a lane; they show the latency of a store without queues
	congestedFactor = 5   // times that latency
	congestedShare  = .75 // of the operations at the limit of clients must be so slow, or get no answer
	manyClients     = 400 // of a lane
)

// waitTally counts the operations of a lane that had to wait for a client.
type waitTally struct {
	early         []time.Duration // latencies, in ascending order
	waited        int64
	crowded, slow int64 // operations that were sent at the limit of clients, and those of them that were slow
}

// add takes an operation that has returned.
func (w *waitTally) add(t turn, op *history.Op, loadStart time.Duration, clients int) {
	took, answered := op.Return-op.Call, op.Result.Outcome == history.OK
	if t.early && answered {
		w.early = append(w.early, took)
		slices.Sort(w.early)
	}
	if !t.crowded || op.Call < loadStart {
		return
	}
	if t.waited {
		w.waited++
	}
	w.crowded++
	servedAtFirst := len(w.early) > earlyOperations/2 // otherwise, it isn't the load that keeps the store from answering
	if servedAtFirst && (!answered || took >= w.congestedLatency(clients)) {
		w.slow++
	}
}

// congestedLatency returns from which latency on a request has mostly waited in the store. A load that needs many clients begins
// with such a burst that even its early operations wait, so less of an increase has to do.
func (w *waitTally) congestedLatency(clients int) time.Duration {
	if clients >= manyClients {
		return 2 * w.early[0]
	}
	return congestedFactor * w.early[len(w.early)*2/3]
}

// clientUse is how the loads of a process have used their clients; see history.Meta.
type clientUse struct {
	Added             int
	Waited, Congested int64
	Unsent            []int64
	LimitedBy         string
}

// clientUseOf may be called when the workers have ended.
func clientUseOf(groups []*loadWorkers) (use clientUse) {
	for _, group := range groups {
		for _, l := range group.lanes {
			w := &l.waits
			use.Added += l.size - len(l.first)
			use.LimitedBy = cmp.Or(use.LimitedBy, l.limitedBy)
			use.Waited += w.waited
			use.Unsent = addUp(use.Unsent, l.unsent)
			if w.crowded >= earlyOperations && float64(w.slow) >= congestedShare*float64(w.crowded) {
				use.Congested += w.waited
			}
		}
	}
	return use
}

func (u clientUse) addTo(m *history.Meta) {
	m.AddedClients += u.Added
	m.ClientsLimitedBy = cmp.Or(m.ClientsLimitedBy, u.LimitedBy)
	m.Waited += u.Waited
	m.Congested += u.Congested
	m.Unsent = addUp(m.Unsent, u.Unsent)
}

// addUp adds counts to others, second by second.
func addUp(all, more []int64) []int64 {
	if len(more) > len(all) {
		all = append(all, make([]int64, len(more)-len(all))...)
	}
	for second, n := range more {
		all[second] += n
	}
	return all
}
