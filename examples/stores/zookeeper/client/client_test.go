package main

import (
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/clients/program"
)

func TestOperationsArePipelinedInOneSession(t *testing.T) {
	withMember(t, func(m *member) {
		first := m.startGet("sequential")
		second := m.startGet("sequential")
		m.openSession()
		firstXid := m.expect(opGetData)
		secondXid := m.expect(opGetData)
		m.respond(firstXid, codeOK, "a")
		m.respond(secondXid, codeOK, "b")
		first.expect(found("a"), nil)
		second.expect(found("b"), nil)
	})
}

func TestTimeoutKeepsTheSession(t *testing.T) {
	withMember(t, func(m *member) {
		m.openSession()
		write := m.startPut()
		lateXid := m.expect(opSetData)
		write.expect(program.Result{}, errTimeout)
		m.respond(lateXid, codeOK, "")
		m.serveRead()
	})
}

func TestPingsKeepAnIdleSessionAlive(t *testing.T) {
	withMember(t, func(m *member) {
		m.openSession()
		for start := time.Now(); time.Since(start) < 3*grantedTimeout; {
			m.respond(m.expect(opPing), codeOK, "")
		}
		m.serveRead()
	})
}

func TestSilentSessionIsReplaced(t *testing.T) {
	withMember(t, func(m *member) {
		m.openSession()
		m.serveRead()
		start := time.Now()
		m.openSession()
		if waited := time.Since(start); waited > grantedTimeout {
			m.t.Errorf("reconnected after %v, want at most %v", waited, grantedTimeout)
		}
		m.serveRead()
	})
}

// The write in flight has an unknown outcome, and the next one fails. Neither reaches the new session.
func TestWritesAreNotResentAfterAReconnect(t *testing.T) {
	withMember(t, func(m *member) {
		m.openSession()
		write := m.startPut()
		m.expect(opSetData)
		m.conn.Close()
		write.expect(program.Result{}, errConnectionLost)
		m.startPut().expect(program.Result{}, errNoSession)
		m.openSession()
		m.serveRead()
	})
}

func TestWriteThatFailedDuringTheHandshakeIsNeverSent(t *testing.T) {
	withMember(t, func(m *member) {
		m.startPut().expect(program.Result{}, errNotSent)
		m.openSession()
		m.serveRead()
	})
}

func TestWrongXidEndsTheSession(t *testing.T) {
	withMember(t, func(m *member) {
		m.openSession()
		write := m.startPut()
		m.respond(m.expect(opSetData)+1, codeOK, "")
		write.expect(program.Result{}, errMalformed)
		m.openSession()
		m.serveRead()
	})
}

func TestIdleClientStopsRedialing(t *testing.T) {
	withMember(t, func(m *member) {
		rejected := <-m.backlog
		rejected.Close()
		select {
		case <-m.backlog:
			m.t.Fatal("the client redialed without a request")
		case <-time.After(time.Minute):
		}
		write := m.startPut()
		m.openSession()
		m.respond(m.expect(opSetData), codeOK, "")
		write.expect(program.Result{}, nil)
	})
}
