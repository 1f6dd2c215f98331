package load

import (
	"cmp"
	"math"
	"time"
)

// A batch has as many operations as there are clients, but at least minBatch, and lasts at least minBatchTime.
const minBatch, minBatchTime = 32, 150 * time.Millisecond

// sample is an operation that has waited for a client, with the state of its lane.
type sample struct {
	due, sent, returned time.Duration
	served              bool
	clients             int
	usual               time.Duration // see waitTally
	explained           bool          // the lane needs no experiment
}

// batch has the sums of some consecutive samples.
type batch struct {
	start, end             time.Duration
	count, served, clients int
	latency, lag           time.Duration
}

func (b *batch) add(s sample) {
	b.start, b.end = cmp.Or(b.start, s.sent), s.returned
	b.count++
	if s.served {
		b.served++
	}
	b.clients += s.clients
	b.latency += s.returned - s.sent
	b.lag += s.sent - s.due
}

func (b *batch) isComplete(clients int) bool {
	return b.count >= max(minBatch, clients) && b.end-b.start >= minBatchTime
}

// throughput returns the successful operations per second of one lane, by Little's law.
func (b *batch) throughput() float64 {
	return float64(b.served) / float64(b.count) * float64(b.clients) / max(1, b.latency).Seconds()
}

// level is two consecutive batches with the same number of clients.
type level struct{ first, second batch }

func (l *level) add(b batch) { l.first, l.second = l.second, b }

func (l *level) isComplete() bool { return l.first.count > 0 }

func (l *level) throughput() float64 { return (l.first.throughput() + l.second.throughput()) / 2 }

// shortfall returns the share of the planned rate that wasn't sent, which is how fast the lag behind the plan has grown.
func (l *level) shortfall() float64 {
	growth := l.second.lag/time.Duration(l.second.count) - l.first.lag/time.Duration(l.first.count)
	elapsed := (l.second.end - l.first.start) / 2
	return float64(growth) / float64(elapsed)
}

// gains sums up by how much twice the clients have raised the throughput, as logarithms relative to the gain that was needed. Single
// experiments vary a lot, because a garbage collection in the store can take most of one.
type gains struct{ count, sum, squares float64 }

func (g *gains) add(withFewer, withMore, needed float64) {
	const lowest, highest = .75, 2.5 // the truth lies between 1 and 2, so a stall mustn't outweigh several experiments
	gain := lowest
	if withMore > 0 {
		gain = min(max(withMore/withFewer, lowest), highest)
	}
	excess := math.Log(gain / needed)
	g.count++
	g.sum += excess
	g.squares += excess * excess
}

func (g *gains) suffice() bool { return g.sum > 0 }

// areDecisive reports whether the mean is so far from the needed gain that further experiments wouldn't change the answer.
func (g *gains) areDecisive() bool {
	const minCount, standardErrors = 5, 4
	if g.count < minCount {
		return false
	}
	mean := g.sum / g.count
	variance := max(0, g.squares-g.count*mean*mean) / (g.count - 1)
	return math.Abs(mean) > standardErrors*math.Sqrt(variance/g.count)
}
