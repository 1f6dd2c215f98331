package links

import (
	"bytes"
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/traffic"
)

const (
	chunkBytes    = 32 << 10 // maximum size of a chunk
	queueChunks   = 64       // maximum number of chunks that a stream holds before it stops reading, so that the sender has to wait
	queueMessages = 4096     // the same for a stream of messages, which are short
	// lastWords is how long a side that accepts no more bytes may still send.
	lastWords = time.Second
)

// chunk is a part of a stream, or its end. Edges hold and release whole chunks.
type chunk struct {
	data    []byte
	message *history.Message // that data is, if it is known to be one
	end     error            // io.EOF: the source has finished; other errors: the source is gone
	number  int64            // in the order of arrival at the edge
	due     time.Time
	lifted  <-chan struct{} // see edge.due
	held    bool            // it had to wait at a cut edge, if it is recorded
	sent    time.Duration   // when it arrived, if it is recorded
	caught  *straggler      // holds it, and with it all later ones of its stream; nil = none does
}

// stream carries the bytes of one direction of a connection, in order.
type stream struct {
	conn *conn
	edge *edge
	src  source
	dst  net.Conn
	seen func(*chunk) (drop bool) // is told of messages, and numbers their chunks

	upstream bool // it comes from the side that has connected

	queue   chan chunk
	longer  chan chunk   // takes the place of a queue that was too short for a delay; nil = none has
	queued  atomic.Int64 // chunks in the queue, including the one that is being delivered
	broken  atomic.Bool  // dst accepts no more bytes: further ones are dropped, as by a closed socket
	ended   atomic.Bool  // the end of the source has been delivered
	aborted atomic.Bool  // the source has reset the connection
	backlog backlog
	peer    *stream           // the other direction
	count   func(data []byte) // is told what is about to be delivered; nil = not needed
	trace   func(data []byte) // the same, for the fabric's Tracer
	witness *witness
	caught  *straggler // the last one that has caught a chunk; only the reader uses it
}

func (c *conn) stream(e *edge, src source, dst net.Conn) *stream {
	size := queueChunks
	if _, messages := src.(*answerSource); messages {
		size = queueMessages
	}
	return &stream{conn: c, edge: e, src: src, dst: dst, queue: make(chan chunk, size)}
}

// run returns when the source has ended and its end was delivered, or when the connection has ended.
func (s *stream) run() {
	var wg sync.WaitGroup
	first := s.queue
	wg.Go(func() {
		if s.drain(first); s.longer != nil {
			s.drain(s.longer)
		}
	})
	s.read()
	close(s.queue)
	wg.Wait()
}

func (s *stream) drain(queue <-chan chunk) {
	for c := range queue {
		s.deliver(c)
		s.queued.Add(-1)
	}
}

// lengthen replaces a full queue whose chunks only wait for their delay. Otherwise the next ones would first wait for room, and a busy
// connection would be slower than its delay says. Few streams need that much memory.
func (s *stream) lengthen() {
	if short := s.queue; len(short) == cap(short) && cap(short) < queueMessages && s.edge.onlyDelays() {
		s.longer = make(chan chunk, queueMessages)
		s.queue = s.longer
		close(short)
	}
}

func (s *stream) read() {
	dropped := false
	for {
		c, err := s.src.next(dropped)
		dropped = false
		s.witness.arrived(&c)
		if c.message != nil {
			dropped = s.seen(&c)
		} else {
			c.number = s.edge.arrived.Add(1)
		}
		if dropped {
			s.witness.left(&c, traffic.Lost)
		} else if len(c.data) > 0 {
			s.arrive(c)
		}
		if err != nil {
			if isAbort(err) || s.aborted.Load() {
				s.aborted.Store(true)
				s.discardUnsent()
			}
			s.arrive(chunk{end: err, number: c.number})
			if s.upstream {
				s.conn.hungUp.Store(true)
			}
			return
		}
	}
}

// arrive delivers the chunk at once if possible, and otherwise queues it. Only the reader calls it, so nothing can
// enter an empty queue during the call, and the order is kept.
func (s *stream) arrive(c chunk) {
	c.held = s.witness != nil && s.edge.holds(c.number) != nil
	s.edge.held.Add(int64(len(c.data)))
	s.backlog.add(int64(len(c.data)))
	if s.queued.Load() == 0 && s.edge.clear.Load() {
		s.witness.left(&c, s.pass(c))
		return
	}
	c.data = bytes.Clone(c.data)
	if len(c.data) > 0 && !s.caught.holds() {
		c.caught = s.edge.catch(len(c.data))
		s.caught = c.caught
	}
	c.due, c.lifted = s.edge.due(len(c.data), time.Now())
	s.queued.Add(1)
	s.lengthen()
	select {
	case s.queue <- c:
	case <-s.conn.over:
		s.queued.Add(-1)
		s.edge.held.Add(-int64(len(c.data)))
		s.witness.left(&c, traffic.Lost)
	}
}

// deliver delivers the chunk when it is due and its edge is open.
func (s *stream) deliver(c chunk) {
	if wait := time.Until(c.due); wait > 0 {
		select {
		case <-time.After(wait):
		case <-c.lifted:
		case <-s.conn.over:
		}
	}
	if c.caught != nil {
		c.held = s.witness != nil
		select {
		case <-c.caught.released:
		case <-s.conn.over:
		}
	}
	c.held = c.held || s.witness != nil && s.edge.holds(c.number) != nil
	s.edge.await(c.number, s.conn.over)
	s.witness.left(&c, s.pass(c))
}

// pass writes the chunk to its destination. It returns what became of it.
func (s *stream) pass(c chunk) traffic.Fate {
	n := int64(len(c.data))
	defer s.edge.held.Add(-n)
	select {
	case <-s.conn.over:
		return traffic.Lost
	default:
	}
	if c.end != nil {
		s.finish(c.end)
		return traffic.Passed
	}
	sent := s.backlog.take(n)
	if sent == 0 || s.broken.Load() {
		return traffic.Lost
	}
	c.data = c.data[:sent]
	s.edge.passed.Add(sent) // first, so that whoever sees an answer to these bytes sees them counted
	if s.count != nil {
		s.count(c.data)
	}
	if s.trace != nil {
		s.trace(c.data)
	}
	if _, err := s.dst.Write(c.data); err != nil {
		// Don't close the source here: that would inform the other end at once, even across a cut link. It learns of
		// the end from the other direction, in order.
		s.broken.Store(true)
		if isAbort(err) { // the kernel reports a reset only once, so the other direction will read an orderly end
			s.peer.aborted.Store(true)
		}
		_ = s.dst.SetReadDeadline(time.Now().Add(lastWords))
		if s.peer.ended.Load() { // nothing more will come from there, so only a reset tells a sender that never reads
			s.peer.edge.await(everything, s.conn.over)
			s.conn.kill()
		}
		return traffic.Lost
	}
	switch {
	case sent < n:
		return traffic.Lost
	case c.held:
		return traffic.Held
	}
	return traffic.Passed
}

// finish passes on the end of the source. If the source is gone, or accepts no more bytes either, the connection has
// ended, because nothing can be delivered any more.
func (s *stream) finish(end error) {
	if s.aborted.Load() {
		s.conn.abort()
		return
	}
	half, ok := s.dst.(interface{ CloseWrite() error })
	if !ok || !errors.Is(end, io.EOF) || s.peer.broken.Load() {
		s.conn.kill()
		return
	}
	if half.CloseWrite() != nil {
		s.broken.Store(true)
	}
	if s.ended.Store(true); s.peer.broken.Load() { // it may have broken just now, without seeing this end
		s.conn.kill()
	}
}
