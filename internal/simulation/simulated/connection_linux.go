//go:build !whitewater_portable

package simulated

import (
	"errors"
	"io"
	"net"
	"slices"
	"sync"

	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
)

// duplex is the stand-in of a process's connection.
type duplex interface {
	io.ReadWriteCloser
	CloseWrite() error
	SetLinger(seconds int) error
}

// connection carries bytes between a process and the stand-in of one of its sockets.
type connection struct {
	process *Process
	id      int64
	standIn duplex

	// Guarded by conductor.mu:
	room, work sync.Cond // for the goroutine that reads the stand-in, and for the one that writes to it
	arrival    instant   // of the last frame for the process
	inFlight   int       // bytes for the process without an Ack
	queued     []byte    // from the process
	ended      bool      // the process sends no more
	closed     bool      // and reads no more
	silence    *silence  // nil = the other end hasn't lost its power
}

// serveConnection carries out a frame about a connection.
func (p *Process) serveConnection(f wire.Frame, data []byte) {
	c := p.sockets[f.ID]
	if c == nil || c.silence != nil && c.serveSilent(f, data) {
		return
	}
	switch f.Kind {
	case wire.Data:
		c.queued = append(c.queued, data...)
		c.work.Signal()
	case wire.Ack:
		c.inFlight -= int(f.A)
		c.room.Signal()
	case wire.End:
		c.ended = true
		c.work.Signal()
	case wire.Close, wire.Reset:
		c.close(f.Kind == wire.Reset)
	}
}

// carry begins to copy in both directions. That ends when the process closes the connection, or ends itself.
func (p *Process) carry(id int64, standIn duplex) *connection {
	c := &connection{process: p, id: id, standIn: standIn}
	c.room.L, c.work.L = &p.conductor.mu, &p.conductor.mu
	p.sockets[id] = c
	go c.copyToProcess()
	go c.copyFromProcess()
	return c
}

// post sends a frame to the process. It may be late, but doesn't overtake others of the connection.
func (c *connection) post(f wire.Frame, data []byte) {
	conductor := c.process.conductor
	f.ID, c.arrival = c.id, max(c.arrival, now()+conductor.choices.delay())
	c.process.post(c.arrival, f, data)
}

func (c *connection) copyToProcess() {
	buffer := make([]byte, 32<<10)
	for more := true; more; {
		n, err := c.standIn.Read(buffer)
		more = c.arrive(buffer[:n], err)
	}
}

// arrive passes on the result of a read, and waits until there is room for more. It reports whether there may be more.
func (c *connection) arrive(data []byte, err error) bool {
	c.room.L.Lock()
	defer c.room.L.Unlock()
	switch {
	case c.closed, c.silence != nil:
	case errors.Is(err, io.EOF):
		c.post(wire.Frame{Kind: wire.End}, nil)
	case err != nil:
		c.post(wire.Frame{Kind: wire.Reset}, nil)
	default:
		c.post(wire.Frame{Kind: wire.Data}, slices.Clone(data))
		for c.inFlight += len(data); c.inFlight >= wire.WindowBytes && !c.closed; {
			c.room.Wait()
		}
	}
	return err == nil && !c.closed
}

func (c *connection) copyFromProcess() {
	defer c.standIn.Close()
	c.work.L.Lock()
	defer c.work.L.Unlock()
	var data []byte
	for unacked, shut := 0, false; ; {
		switch {
		case len(c.queued) > 0:
			data, c.queued = c.queued, data[:0]
			c.work.L.Unlock()
			_, err := c.standIn.Write(data)
			c.work.L.Lock()
			if unacked += len(data); err != nil && c.silence == nil {
				c.post(wire.Frame{Kind: wire.Reset}, nil)
			} else if unacked >= wire.AckBytes {
				c.post(wire.Frame{Kind: wire.Ack, A: int64(unacked)}, nil)
				unacked = 0
			}
		case c.closed:
			return
		case c.ended && !shut:
			shut = true
			_ = c.standIn.CloseWrite() // if the other side has gone, reading shows that
		default:
			c.work.Wait()
		}
	}
}

// unread reports whether data for the process hasn't been delivered.
func (c *connection) unread() bool {
	return slices.ContainsFunc(c.process.pending, func(m message) bool { return m.frame.ID == c.id && m.frame.Kind == wire.Data })
}

// close ends the connection after what the process has sent.
func (c *connection) close(reset bool) {
	if reset {
		_ = c.standIn.SetLinger(0) // it is still open
	}
	c.closed = true
	delete(c.process.sockets, c.id)
	c.room.Signal()
	c.work.Signal()
}

// streams are the standard input and output of a process.
type streams struct{ stdin, stdout net.Conn }

func (s streams) Read(to []byte) (int, error)    { return s.stdin.Read(to) }
func (s streams) Write(data []byte) (int, error) { return s.stdout.Write(data) }
func (s streams) CloseWrite() error              { return s.stdout.Close() }
func (s streams) Close() error                   { return errors.Join(s.stdin.Close(), s.stdout.Close()) }
func (streams) SetLinger(int) error              { return nil }
