package main

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/whitewater-kv/whitewater/cluster/clients/program"
)

// current holds the connection to the process's member, or nil. A caller takes it out while it connects.
var current = func() chan *nats.Conn {
	c := make(chan *nats.Conn, 1)
	c <- nil
	return c
}()

// connect returns the connection, and opens a new one if the last has ended. Without reconnects, nats.go never turns to another member, and
// never sends a request late from its buffer.
func connect(ctx context.Context, t program.Target) (conn *nats.Conn, err error) {
	select {
	case conn = <-current:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	defer func() { current <- conn }()
	if conn != nil && !conn.IsClosed() {
		return conn, nil
	}
	timeout := 2 * time.Second
	if deadline, ok := ctx.Deadline(); ok {
		timeout = max(time.Until(deadline), time.Millisecond)
	}
	return nats.Connect(t.Endpoint, nats.NoReconnect(), nats.Timeout(timeout), nats.PingInterval(5*time.Second))
}

// request sends a message once, and waits for the answer. It has certainly failed if there is no connection, or if the member says that it
// has no subscriber to pass it to.
func request(ctx context.Context, t program.Target, message *nats.Msg) (*nats.Msg, error) {
	conn, err := connect(ctx, t)
	if err != nil {
		return nil, program.Failed(err)
	}
	answer, err := conn.RequestMsgWithContext(ctx, message)
	if errors.Is(err, nats.ErrNoResponders) {
		return nil, program.Failed(err)
	}
	return answer, err
}

// exchange is request for an answer in JSON. It returns an error of JetStream as an *apiError.
func exchange(ctx context.Context, t program.Target, message *nats.Msg, answer any) error {
	reply, err := request(ctx, t, message)
	if err != nil {
		return err
	}
	var outcome struct{ Error *apiError }
	if err := json.Unmarshal(reply.Data, &outcome); err != nil {
		return err
	}
	if outcome.Error != nil {
		return outcome.Error
	}
	return json.Unmarshal(reply.Data, answer)
}

// api sends a request to JetStream's API; nil = it has no body.
func api(ctx context.Context, t program.Target, name string, body map[string]any, answer any) (err error) {
	message := nats.NewMsg("$JS.API." + name)
	if body != nil {
		if message.Data, err = json.Marshal(body); err != nil {
			return program.Failed(err)
		}
	}
	return exchange(ctx, t, message, answer)
}

type apiError struct {
	Code        int `json:"err_code"`
	Description string
}

func (e *apiError) Error() string { return e.Description }

// Codes of JetStream's errors.
const (
	badRequest       = 10003
	noMessage        = 10037
	nameInUse        = 10058
	wrongSequence    = 10071
	sequenceInFlight = 10164
)

func hasCode(err error, code int) bool {
	e, ok := errors.AsType[*apiError](err)
	return ok && e.Code == code
}
