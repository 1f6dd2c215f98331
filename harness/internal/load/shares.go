package load

import (
	"context"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/connpool"
)

// If each request needs a connection, a governor allows only so many. Reads and writes each have a share of those, so that the kind which is
// stuck can't take them all. A worker whose kind has used up its share is parked until one is free, and another worker takes its place.

// share is the state of one kind of request in a lane.
type share struct {
	used     bool // the load has that kind
	inFlight int
	parked   []chan int // in order; each gets inFlight when its worker may send
	unsent   []int64    // by second, of the operations that were still parked when the load ended
}

// shareOf returns the share of a request's kind, and that of the other kind.
func (l *lane) shareOf(req *history.Request) (own, other *share) {
	if req.ReadOnly() {
		return &l.reads, &l.writes
	}
	return &l.writes, &l.reads
}

// hasRoom reports whether a kind may send another request. Parking is pointless if no other worker could use the rest. The caller holds mu.
func (l *lane) hasRoom(own, other *share) bool {
	allowed := l.allowed()
	shared := other.used && allowed < l.group.load.MostClients && l.place(allowed) < l.group.load.MostClients
	return !shared || own.inFlight < connpool.Share(allowed)
}

// admit waits until a request's kind has room for it. The caller must release it afterwards, whether or not it is sent.
func (l *lane) admit(ctx context.Context, w *worker, req *history.Request, t *turn) {
	l.mu.Lock()
	own, other := l.shareOf(req)
	own.used = true
	if len(own.parked) == 0 && l.hasRoom(own, other) {
		own.inFlight++
		l.mu.Unlock()
		return
	}
	admitted := make(chan int, 1)
	own.parked = append(own.parked, admitted)
	l.noteCap()
	l.waits.exhaust(l.group.Rec.Now())
	l.keepSpare(ctx)
	l.mu.Unlock()
	t.waited, t.crowded, t.clients = true, true, <-admitted // the requests in flight end at the latest when ctx does
	w.Renew()                                               // otherwise, its wait would look like a delay of the load generator
}

// release passes the room of a request that has ended on to parked workers.
func (l *lane) release(req *history.Request) {
	l.mu.Lock()
	defer l.mu.Unlock()
	own, other := l.shareOf(req)
	own.inFlight--
	for len(own.parked) > 0 && l.hasRoom(own, other) {
		own.inFlight++
		own.parked[0] <- own.inFlight
		own.parked = own.parked[1:]
	}
}

// parked returns how many workers are parked. The caller holds mu.
func (l *lane) parked() int { return len(l.reads.parked) + len(l.writes.parked) }
