package memkv

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// client sends requests to one member.
type client struct {
	sim  *sim
	node *node
}

func (s *sim) dial(ctx context.Context, id history.NodeID) (cluster.Client, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	n := s.node(id)
	if n == nil {
		return nil, errors.New("dial " + string(id) + ": no such member")
	}
	if err := s.until(ctx, func() bool { return s.open(history.Clients, id) }); err != nil {
		return nil, errors.New("dial " + string(id) + ": " + err.Error())
	}
	return &client{s, n}, nil
}

func (c *client) Close() error { return nil }

// Do sends the request to the member. The member continues even if the client stops waiting.
func (c *client) Do(ctx context.Context, req history.Request) history.Result {
	s := c.sim
	s.mu.Lock()
	if s.life.Err() != nil || c.node.life.Err() != nil {
		s.mu.Unlock()
		return refuse(errRefused)
	}
	life := c.node.life
	done := make(chan history.Result, 1)
	s.work.Go(func() { done <- s.serve(life, ctx, c.node, req) })
	s.mu.Unlock()
	select {
	case res := <-done:
		return res
	case <-life.Done():
		return history.Result{Error: errLost}
	case <-ctx.Done():
	}
	if errors.Is(ctx.Err(), context.Canceled) {
		return history.Result{Error: errCanceled}
	}
	return history.Result{Error: errTimeout}
}

// serve takes a request to the member, through the cluster, and back. If a part of this fails, the outcome is unknown.
// client ends when the caller stops waiting. The request continues then, unless it waits for a lock or an election. If
// it reaches the member only after that, because the member was paused or cut off, it continues or not at random,
// because the member gets the request and its cancellation together.
func (s *sim) serve(life, client context.Context, n *node, req history.Request) history.Result {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.travel(life, history.Clients, n.id); err != nil || client.Err() != nil && s.rng.IntN(2) == 0 {
		return s.broken(life)
	}
	ctx, cancel := context.WithTimeout(life, s.opts.Timeout)
	defer cancel()
	if s.bug.intercept != nil {
		if res, ok := s.bug.intercept(s, n, req); ok {
			return res
		}
	}
	res, err := s.handle(ctx, life, client, n, req)
	if err != nil {
		return s.broken(life)
	}
	if err := s.travel(ctx, n.id, history.Clients); err != nil {
		return s.broken(life)
	}
	return res
}

func (s *sim) broken(life context.Context) history.Result {
	if life.Err() != nil {
		return history.Result{Error: errLost}
	}
	return history.Result{Error: "timed out at server"}
}

func (s *sim) handle(ctx, life, client context.Context, n *node, req history.Request) (history.Result, error) {
	if reason := form(req); reason != "" {
		return refuse(reason), nil
	}
	switch req.Kind {
	case history.Lock, history.Campaign:
		return s.await(life, client, n, req)
	case history.Unlock, history.Proclaim, history.Resign, history.Leader:
		return s.recipe(ctx, n, req)
	case history.KeepAlive, history.TimeToLive:
		return s.lessor(ctx, n, req)
	case history.Inspect:
		if what, _, _ := strings.Cut(req.Value, " "); slices.Contains(history.AuthLists, what) {
			return s.list(ctx, n, req)
		}
		return s.inspect(n, req), nil
	case history.Grant:
		if req.Lease == 0 {
			req.Lease = s.rng.Int64() + 1
		}
	}
	if !req.ReadOnly() {
		res, err := s.propose(ctx, n, req)
		if s.bug.reply != nil && err == nil {
			s.bug.reply(s, n, req, &res)
		}
		return res, err
	}
	if !req.Local() {
		if err := s.readIndex(ctx, n); err != nil {
			return history.Result{}, err
		}
	}
	return s.look(n, req), nil
}

// inspect answers with what the member knows.
func (s *sim) inspect(n *node, req history.Request) history.Result {
	res := history.Result{Outcome: history.OK, Header: s.header(n)}
	var ids []uint64
	switch req.Value {
	case "leases":
		for id := range s.store.leases {
			ids = append(ids, uint64(id))
		}
	case "members", "addresses":
		for _, other := range s.nodes {
			ids = append(ids, other.member)
		}
	case "alarms": // this store never raises one
	case "defragment", "status", "metrics": // their answers have nothing to list
	case "backup":
		res.Keys = history.Backup{Revision: n.revision}.Keys()
		return res
	case "health", "livez", "readyz":
		res.Keys = []string{history.Healthy}
		return res
	case "database":
		ids = []uint64{uint64(s.hash(n, n.revision).Hash)}
	case "hash":
		if reason := s.store.checkRevision(req.Revision, n.revision, n.compact); reason != "" {
			return refuse(reason)
		}
		res.Keys = s.hash(n, req.Revision).Keys()
		return res
	default:
		return refuse(errUnsupport)
	}
	res.Keys = history.IDs(ids)
	return res
}

// look answers a read from n's own state.
func (s *sim) look(n *node, req history.Request) history.Result {
	if reason := s.barred(n, req); reason != "" {
		return refuse(reason)
	}
	res := history.Result{Outcome: history.OK}
	now := n.revision
	if s.bug.readAt != nil {
		s.bug.readAt(s, n, req, &now)
	}
	if reason := s.answer(n, req, now, &res); reason != "" {
		return refuse(reason)
	}
	res.Header = s.header(n)
	if s.bug.report != nil {
		s.bug.report(s, n, req, &res)
	}
	return res
}

func (s *sim) answer(n *node, req history.Request, now int64, res *history.Result) string {
	if req.Kind != history.Txn {
		if reason := s.store.checkRevision(req.Revision, n.revision, n.compact); reason != "" {
			return reason
		}
		s.read(req, now, n.skips, res)
		return ""
	}
	side := req.Else
	if res.Succeeded = s.store.holds(req.If, now); res.Succeeded {
		side = req.Then
	}
	for _, op := range side {
		var r history.Result
		if reason := s.answer(n, op, now, &r); reason != "" {
			return reason
		}
		res.Responses = append(res.Responses, r)
	}
	return ""
}
