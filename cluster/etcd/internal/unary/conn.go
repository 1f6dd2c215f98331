package unary

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"runtime"
	"sync"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
)

const (
	frameHeader   = 9
	messagePrefix = 5            // gRPC's flag and length before each message
	maxFrame      = 16 << 10     // minimum of the limit that a peer may set, and limit for the peer
	ourWindow     = 1<<31 - 1    // bytes that the peer may send: enough for any answer
	firstWindow   = 1<<16 - 1    // default of HTTP/2
	lastStream    = 1<<31 - 1    // maximum number of a stream
	refill        = 1 << 29      // received bytes after which the connection's window is raised again
	readBuffer    = 4 * maxFrame // enough for any frame
)

// errGone means that the connection accepts no more calls and that the call wasn't sent.
var errGone = errors.New("the connection accepts no more calls")

// conn is one HTTP/2 connection, with one goroutine that reads and one that writes. Calls are added to the writer's
// buffer in the order of their streams.
type conn struct {
	net    net.Conn
	reader *bufio.Reader
	wake   chan struct{} // wakes the writer

	mu      sync.Mutex
	out     []byte
	pongs   []byte // answers to pings that aren't due yet
	writing bool
	streams map[uint32]*Call
	next    uint32        // number of the next stream
	window  int64         // message bytes that the peer still accepts
	limit   uint32        // maximum number of concurrent streams
	room    chan struct{} // closed when window or limit may allow another call; nil = no call waits
	gone    bool          // accepts no more calls
	failed  error

	// Used only by the reader.
	headers    *hpack.Decoder
	fields     answer
	block      []byte // incomplete headers
	unfinished uint32 // stream of the incomplete headers; 0 = none
	ending     bool   // the stream ends with these headers
	received   int64  // message bytes since the window was last raised
}

// answer is the content of an answer's headers.
type answer struct{ status, code, message string }

// greet exchanges settings with the peer. The caller sets a time limit.
func greet(raw net.Conn) (*conn, error) {
	c := &conn{net: raw, reader: bufio.NewReaderSize(raw, readBuffer), wake: make(chan struct{}, 1),
		streams: map[uint32]*Call{}, next: 1, window: firstWindow, limit: lastStream}
	c.headers = hpack.NewDecoder(4096, c.field)
	hello := appendFrame([]byte(http2.ClientPreface), http2.FrameSettings, 0, 0, 12)
	hello = appendSetting(hello, http2.SettingEnablePush, 0)
	hello = appendSetting(hello, http2.SettingInitialWindowSize, ourWindow)
	hello = appendWindowUpdate(hello, ourWindow-firstWindow)
	if _, err := raw.Write(hello); err != nil {
		return nil, err
	}
	head, payload, err := c.frame()
	if err != nil {
		return nil, err
	}
	if head.kind != http2.FrameSettings {
		return nil, fmt.Errorf("expected a SETTINGS frame first, got %v", head.kind)
	}
	return c, c.handle(head, payload)
}

// send adds a call to the writer's buffer as soon as the peer accepts another one.
func (c *conn) send(ctx context.Context, call *Call) error {
	size := int64(len(call.Request) + messagePrefix)
	c.mu.Lock()
	defer c.mu.Unlock()
	for !c.gone && (c.window < size || uint32(len(c.streams)) >= c.limit) {
		if c.room == nil {
			c.room = make(chan struct{})
		}
		room := c.room
		c.mu.Unlock()
		select {
		case <-room:
		case <-ctx.Done():
		}
		c.mu.Lock()
		if ctx.Err() != nil {
			return ended(ctx)
		}
	}
	if c.gone {
		return errGone
	}
	call.stream, call.Sent = c.next, true
	c.streams[c.next] = call
	c.next += 2
	c.gone = c.next >= lastStream
	c.window -= size
	c.out = call.Method.append(c.out, ctx, call.stream, call.Token)
	c.out = appendMessage(c.out, call.stream, call.Request)
	c.flush()
	return nil
}

// flush wakes the writer. The lock must be held.
func (c *conn) flush() {
	if !c.writing && c.failed == nil {
		c.writing = true
		c.wake <- struct{}{}
	}
}

// write writes the buffer. It first lets other goroutines add their calls, to need fewer writes.
func (c *conn) write() {
	var buffer []byte
	for range c.wake {
		runtime.Gosched()
		for c.swap(&buffer) {
			if _, err := c.net.Write(buffer); err != nil {
				c.fail(&Error{codeUnavailable, err.Error()})
			}
		}
	}
}

// swap exchanges the writer's empty buffer for the full one. It returns false if there is nothing to write.
func (c *conn) swap(buffer *[]byte) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	*buffer, c.out = c.out, (*buffer)[:0]
	c.writing = len(*buffer) > 0
	return c.writing
}

// abandon forgets a call that was canceled, and informs the peer.
func (c *conn) abandon(call *Call) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.streams[call.stream] == call {
		delete(c.streams, call.stream)
		c.out = appendFrame(c.out, http2.FrameRSTStream, 0, call.stream, 4)
		c.out = binary.BigEndian.AppendUint32(c.out, uint32(http2.ErrCodeCancel))
		c.more()
		c.flush()
		c.closeIfDrained()
		return
	}
	<-call.done // just answered; empty the channel for the next call
}

// end completes a call. The lock must be held.
func (c *conn) end(call *Call, err error) {
	delete(c.streams, call.stream)
	call.err = err
	call.done <- struct{}{}
	c.more()
	c.closeIfDrained()
}

// closeIfDrained closes a connection that accepts no more calls once its last one has ended, because a server that shuts down waits for
// that. The lock must be held.
func (c *conn) closeIfDrained() {
	if c.gone && len(c.streams) == 0 && c.failed == nil {
		c.net.Close() // the reader notices it, and ends the writer
	}
}

// more wakes the calls that wait for room. The lock must be held.
func (c *conn) more() {
	if c.room != nil {
		close(c.room)
		c.room = nil
	}
}

func (c *conn) isGone() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.gone
}

// fail ends the connection and all of its calls.
func (c *conn) fail(err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.gone = true
	if c.failed != nil {
		return
	}
	c.failed = err
	c.net.Close()
	for _, call := range c.streams {
		c.end(call, err)
	}
	c.more()
	c.out = nil
	close(c.wake)
}
