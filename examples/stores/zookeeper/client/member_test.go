package main

import (
	"context"
	"errors"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/clients/program"
)

const (
	codeOK         = 0
	codeBadVersion = -103

	grantedTimeout = 4 * time.Second // less than the client asks for
)

// member lets a test play the server's side of the protocol.
type member struct {
	t       *testing.T
	backlog chan net.Conn
	conn    net.Conn
}

// withMember runs a test in fake time, with a new shared client that connects to the member.
func withMember(t *testing.T, test func(*member)) {
	synctest.Test(t, func(t *testing.T) {
		m := &member{t: t, backlog: make(chan net.Conn)}
		shared.client = newClient()
		shared.client.needed <- struct{}{} // lets a test open the session before its first operation
		go shared.client.run(t.Context(), m.connect)
		test(m)
	})
}

func (m *member) connect(ctx context.Context) (net.Conn, error) {
	clientEnd, serverEnd := net.Pipe()
	select {
	case m.backlog <- serverEnd:
		deadline, _ := ctx.Deadline()
		return clientEnd, clientEnd.SetDeadline(deadline)
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// openSession accepts the next connection, and answers its handshake.
func (m *member) openSession() {
	m.t.Helper()
	m.conn = <-m.backlog
	_, err := readFrame(m.conn)
	m.check(err)
	m.check(writeFrame(m.conn, record{}.int(0).int(int32(grantedTimeout.Milliseconds()))))
}

// expect reads the next request, which must have the given type.
func (m *member) expect(op int32) (xid int32) {
	m.t.Helper()
	frame, err := readFrame(m.conn)
	m.check(err)
	if got := frame.intAt(4); got != op {
		m.t.Fatalf("got a request of type %d, want %d", got, op)
	}
	return frame.intAt(0)
}

func (m *member) respond(xid, code int32, data string) {
	m.t.Helper()
	stat := make([]byte, 68)
	m.check(writeFrame(m.conn, append(record{}.int(xid).long(0).int(code).text(data), stat...)))
}

// serveRead checks that the session works, and that the client has no other request to send.
func (m *member) serveRead() {
	m.t.Helper()
	read := m.startGet("sequential")
	m.respond(m.expect(opGetData), codeOK, "current")
	read.expect(found("current"), nil)
}

func (m *member) check(err error) {
	m.t.Helper()
	if err != nil {
		m.t.Fatal(err)
	}
}

func (m *member) startGet(level string) *operation {
	return m.start(func(ctx context.Context) (program.Result, error) {
		return get(ctx, program.Target{Level: level}, "k")
	})
}

func (m *member) startPut() *operation {
	return m.start(func(ctx context.Context) (program.Result, error) {
		return put(ctx, program.Target{}, "k", "v")
	})
}

// start runs an operation with a timeout of one second, and returns once it is blocked or done.
func (m *member) start(operate func(context.Context) (program.Result, error)) *operation {
	o := &operation{t: m.t, done: make(chan struct{})}
	go func() {
		defer close(o.done)
		ctx, cancel := context.WithTimeout(m.t.Context(), time.Second)
		defer cancel()
		o.result, o.err = operate(ctx)
	}()
	synctest.Wait()
	return o
}

type operation struct {
	t      *testing.T
	done   chan struct{}
	result program.Result
	err    error
}

func (o *operation) expect(result program.Result, err error) {
	o.t.Helper()
	<-o.done
	if o.result != result || !errors.Is(o.err, err) {
		o.t.Errorf("got %+v, %v; want %+v, %v", o.result, o.err, result, err)
	}
}

func found(value string) program.Result {
	return program.Result{Found: true, Value: value}
}
