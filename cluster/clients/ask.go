package clients

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// ForDriver returns the program for cluster.Spec. CloseIdle ends the processes that the driver opens.
func (p *Pool) ForDriver() *cluster.Program {
	open := func(ctx context.Context, node history.NodeID, way cluster.Way) (cluster.Asker, error) {
		c, err := p.openForQuestions(ctx, node, way)
		if err != nil {
			return nil, err
		}
		return c.ask, nil
	}
	dial := func(ctx context.Context, node history.NodeID, way cluster.Way) (cluster.Client, error) {
		c, err := p.newClient(node, way, p.Program.Best)
		if err != nil {
			return nil, err
		}
		c.target.TimeoutMS = LeastFinalTimeout.Milliseconds()
		return c, c.open(ctx)
	}
	return &cluster.Program{Supports: p.Program.Supports, Open: open, Dial: dial}
}

// openForQuestions starts a process that gets no operations, and that lasts until CloseIdle.
func (p *Pool) openForQuestions(ctx context.Context, node history.NodeID, way cluster.Way) (*client, error) {
	c, err := p.newClient(node, way, p.Program.Best)
	if err != nil {
		return nil, err
	}
	c.questions = map[int]*question{}
	if err := c.open(ctx); err != nil {
		return nil, err
	}
	p.idle.mu.Lock()
	defer p.idle.mu.Unlock()
	p.idle.asked = append(p.idle.asked, c)
	return c, nil
}

// invocation is the line of a request that isn't an operation.
type invocation struct {
	Index int    `json:"index"`
	Type  string `json:"type"`
	cluster.Question
	TimeoutMS int64   `json:"timeout_ms,omitempty"`
	Prefix    *string `json:"prefix,omitempty"`
	From      int64   `json:"from,omitempty"`
}

// reply is a line that answers an invocation, or an event of a watch.
type reply struct {
	Index *int   `json:"index"`
	Type  string `json:"type"`
	Error string `json:"error"`
	cluster.Reply
	Leader json.RawMessage `json:"leader"`
	Key    string          `json:"key"`
	Value  *string         `json:"value"`
}

// question is an invocation whose caller waits for replies.
type question struct {
	index   int
	proc    *process
	replies chan reply    // closed when the process has ended
	done    chan struct{} // closed when the caller has stopped waiting
}

var errEnded = errors.New("the client program exited")

// ask implements cluster.Asker.
func (c *client) ask(ctx context.Context, what cluster.Question) (cluster.Reply, error) {
	line := invocation{Question: what}
	if deadline, ok := ctx.Deadline(); ok {
		line.TimeoutMS = max(1, time.Until(deadline).Milliseconds())
	}
	q, err := c.invoke(ctx, line)
	if err != nil {
		return cluster.Reply{}, err
	}
	defer c.forget(q)
	r, err := q.next(ctx)
	if err == nil && r.Type != "ok" {
		err = errors.New(cmp.Or(r.Error, "the answer is "+r.Type))
	}
	return r.Reply, err
}

// invoke writes a request. Unless that fails, the caller must forget the question.
func (c *client) invoke(ctx context.Context, line invocation) (*question, error) {
	c.mu.Lock()
	q := &question{index: c.next, proc: c.proc, replies: make(chan reply), done: make(chan struct{})}
	if q.proc == nil {
		c.mu.Unlock()
		return nil, errors.New("the client program is not running")
	}
	c.next++
	c.questions[q.index] = q
	c.mu.Unlock()
	line.Index, line.Type = q.index, "invoke"
	if err := c.writeJSON(ctx, q.proc, line); err != nil {
		c.forget(q)
		return nil, fmt.Errorf("the client program isn't reading its input: %w", err)
	}
	return q, nil
}

func (c *client) writeJSON(ctx context.Context, proc *process, line any) error {
	text, err := json.Marshal(line)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, endTimeout)
	defer cancel()
	_, err = c.write(ctx, proc, append(text, '\n'))
	return err
}

func (q *question) next(ctx context.Context) (reply, error) {
	select {
	case r, ok := <-q.replies:
		if !ok {
			return r, errEnded
		}
		return r, nil
	case <-ctx.Done():
		return reply{}, fmt.Errorf("no answer: %w", ctx.Err())
	}
}

func (c *client) forget(q *question) {
	close(q.done)
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.questions, q.index)
}

// reply passes a line of the program on to its question. A late one is expected, because members that are paused don't answer.
func (c *client) reply(line []byte) {
	r, err := decodeReply(line)
	if err != nil {
		c.pool.fault(c.name, history.ClientMisbehaved, fmt.Sprintf("malformed response: %v: %s", err, shorten(c.pool.redact(string(line)))))
		return
	}
	r.Error = c.pool.redact(r.Error)
	c.mu.Lock()
	q, next := c.questions[*r.Index], c.next
	c.mu.Unlock()
	switch {
	case q != nil:
		select {
		case q.replies <- r:
		case <-q.done:
		}
	case *r.Index >= next:
		c.pool.fault(c.name, history.ClientMixedUp, "answered a request that it never got")
	}
}

func decodeReply(line []byte) (r reply, err error) {
	if err := json.Unmarshal(line, &r); err != nil {
		return r, err
	}
	switch {
	case r.Index == nil:
		return r, errors.New(`an answer without "index"`)
	case r.Type != "ok" && r.Type != "fail" && r.Type != "info" && r.Type != "event":
		return r, fmt.Errorf("unknown response type %q; allowed: ok, fail, info, event", r.Type)
	case r.Type == "event" && (r.Key == "" || r.Revision <= 0):
		return r, errors.New(`an event needs "key" and "rev"`)
	}
	if r.SaysLeader = r.Leader != nil; r.SaysLeader && json.Unmarshal(r.Leader, &r.Reply.Leader) != nil {
		return r, errors.New(`"leader" must be the name of a member, or null`)
	}
	return r, nil
}
