package dialects

import (
	"context"
	"net"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/dialer"
)

// serveGRPC serves testdata/kv.proto until the listener is closed.
func (m *model) serveGRPC(node history.NodeID, listener net.Listener) {
	member := &mortal{Listener: listener}
	server := grpc.NewServer(grpc.ForceServerCodec(rawCodec{}), grpc.UnknownServiceHandler(func(_ any, stream grpc.ServerStream) error {
		var message []byte
		if err := stream.RecvMsg(&message); err != nil {
			return err
		}
		e := m.serve(node, decodeRequest(message))
		if e.meaning == silence || e.dies {
			member.die()
			return nil
		}
		a := m.word(e)
		if a.fields != nil {
			return stream.SendMsg(encodeReply(a.fields))
		}
		code := codes.Canceled
		for code.String() != a.status {
			code++
		}
		return status.Error(code, a.text)
	}))
	defer server.Stop()
	server.Serve(member)
}

// mortal is a listener whose connections can all end at once.
type mortal struct {
	net.Listener
	conns sync.Map
}

func (l *mortal) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err == nil {
		l.conns.Store(conn, true)
	}
	return conn, err
}

func (l *mortal) die() {
	for conn := range l.conns.Range {
		l.conns.Delete(conn)
		conn.(net.Conn).Close()
	}
}

type rawCodec struct{}

func (rawCodec) Name() string                        { return "proto" }
func (rawCodec) Marshal(message any) ([]byte, error) { return message.([]byte), nil }

func (rawCodec) Unmarshal(data []byte, message any) error {
	*message.(*[]byte) = append([]byte{}, data...)
	return nil
}

func decodeRequest(message []byte) request {
	var fields [5]string
	for len(message) > 0 {
		number, _, tag := protowire.ConsumeTag(message)
		text, length := protowire.ConsumeString(message[tag:])
		fields[number], message = text, message[tag+length:]
	}
	return request{fields[1], fields[2], fields[3], fields[4]}
}

func encodeReply(fields map[string]any) []byte {
	message := []byte{}
	for i, name := range []string{"value", "message", "leader", "status", "found", "swapped", "committed", "code", "index", "term"} {
		number := protowire.Number(i + 1)
		switch content := fields[name].(type) {
		case string:
			message = protowire.AppendString(protowire.AppendTag(message, number, protowire.BytesType), content)
		case bool:
			message = protowire.AppendVarint(protowire.AppendTag(message, number, protowire.VarintType), protowire.EncodeBool(content))
		case int:
			message = protowire.AppendVarint(protowire.AppendTag(message, number, protowire.VarintType), uint64(content))
		}
	}
	return message
}

// realTime runs functions outside of a test's virtual time, which would never pass while gRPC's goroutines wait for the network.
type realTime struct {
	mu   sync.Mutex
	jobs chan func()
	done chan struct{}
}

// newRealTime must be called outside of virtual time. Closing jobs ends it.
func newRealTime() *realTime {
	r := &realTime{jobs: make(chan func()), done: make(chan struct{})}
	go func() {
		for job := range r.jobs {
			job()
			r.done <- struct{}{}
		}
	}()
	return r
}

func (r *realTime) do(job func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.jobs <- job
	<-r.done
}

type dialler = func(endpoint dialer.Dialer) (described.Transport, error)

func (r *realTime) dial(dial dialler) dialler {
	return func(endpoint dialer.Dialer) (_ described.Transport, err error) {
		t := &realTransport{time: r}
		r.do(func() { t.real, err = dial(endpoint) })
		return t, err
	}
}

type realTransport struct {
	time *realTime
	real described.Transport
}

// Exchange waits for a connection. The library's pause before it reconnects is in real time, in which a whole run could pass.
func (t *realTransport) Exchange(_ context.Context, r described.Request) (a described.Answer, err error) {
	t.time.do(func() {
		a, err = t.real.Exchange(context.Background(), r)
		for again := time.Tick(5 * time.Millisecond); err == described.NoConnection; <-again {
			a, err = t.real.Exchange(context.Background(), r)
		}
	})
	return a, err
}

func (t *realTransport) Close() (err error) {
	t.time.do(func() { err = t.real.Close() })
	return err
}
