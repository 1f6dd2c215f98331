package memkv

import (
	"context"
	"errors"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// batch is the maximum number of revisions in one response.
const batch = 16

// stream is an open watch.
type stream struct {
	history.Watch
	node *node
	next int64 // next revision to deliver
	kept []history.WatchResponse
}

// watch delivers the changes that the member has applied, until ctx ends or the member's process ends.
func (s *sim) watch(ctx context.Context, w history.Watch, each func(history.WatchResponse)) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	n := s.node(w.Node)
	if n == nil {
		return errors.New("watch " + string(w.Node) + ": no such member")
	}
	life, cancel := context.WithCancel(n.life)
	defer cancel()
	defer context.AfterFunc(ctx, cancel)()
	err := s.stream(life, &stream{Watch: w, node: n}, each)
	var gone *cluster.Compacted
	switch {
	case errors.As(err, &gone):
		return gone
	case ctx.Err() != nil:
		return nil
	case life.Err() == nil:
		return err
	}
	return errors.New(errLost)
}

func (s *sim) stream(ctx context.Context, w *stream, each func(history.WatchResponse)) error {
	if err := s.travel(ctx, history.Clients, w.node.id); err != nil {
		return err
	}
	if reason := s.barred(w.node, history.Request{Kind: history.Range, Key: w.Key, End: w.End, User: w.User}); reason != "" {
		return errors.New(reason)
	}
	w.next = w.Start
	if w.next == 0 {
		if s.reachable(w.node) { // otherwise, a watch from now on could deliver older changes on a member that lags behind
			s.catchUp(w.node, len(s.log))
		}
		w.next = w.node.revision + 1
	}
	if s.bug.open != nil {
		s.bug.open(s, w)
	}
	if err := s.send(ctx, w, each, history.WatchResponse{Created: true, Header: s.header(w.node)}); err != nil {
		return err
	}
	for {
		if w.next < w.node.compact {
			return &cluster.Compacted{Revision: w.node.compact}
		}
		if w.next > w.node.revision {
			if err := s.idle(ctx, w, each); err != nil {
				return err
			}
			continue
		}
		for _, response := range s.collect(w) {
			if err := s.send(ctx, w, each, response); err != nil {
				return err
			}
		}
	}
}

// idle waits for a change and sends bookmarks in the meantime.
func (s *sim) idle(ctx context.Context, w *stream, each func(history.WatchResponse)) error {
	limit, cancel := ctx, context.CancelFunc(func() {})
	if w.Progress {
		limit, cancel = context.WithTimeout(ctx, s.opts.Progress)
	}
	err := s.until(limit, func() bool {
		return s.open(w.node.id, history.Clients) && (w.next <= w.node.revision || w.next < w.node.compact)
	})
	cancel()
	if err == nil || ctx.Err() != nil {
		return ctx.Err()
	}
	if w.next <= w.node.revision {
		return nil
	}
	return s.send(ctx, w, each, history.WatchResponse{Progress: true, Header: s.header(w.node)})
}

// collect returns the changes to deliver, in one response per batch or in fragments. The changes of a revision are
// split only if fragments were requested.
func (s *sim) collect(w *stream) []history.WatchResponse {
	upto := min(w.node.revision, w.next+batch-1)
	response := history.WatchResponse{Header: s.header(w.node)}
	for revision := w.next; revision <= upto; revision++ {
		for _, e := range s.store.changes[revision] {
			if !w.Wants(&e) && (s.bug.match == nil || !s.bug.match(s, w, e)) {
				continue
			}
			// Like etcd, return no previous pair for a key that was deleted and created in the same revision.
			made := !e.Delete && e.KV.Create == revision
			if prev, ok := s.store.at(e.KV.Key, revision-1); ok && !made && w.PrevKV && revision-1 >= w.node.compact {
				e.Prev = &prev
			}
			response.Events = append(response.Events, e)
		}
	}
	w.next = upto + 1
	all := s.fragments(w, response)
	if s.bug.deliver != nil {
		all = s.bug.deliver(s, w, all)
	}
	return all
}

func (s *sim) fragments(w *stream, response history.WatchResponse) (out []history.WatchResponse) {
	for w.Fragment && len(response.Events) > s.opts.Fragment {
		part := response
		part.Fragment = true
		part.Events, response.Events = part.Events[:s.opts.Fragment], part.Events[s.opts.Fragment:]
		out = append(out, part)
	}
	if len(response.Events) > 0 {
		out = append(out, response)
	}
	return out
}

// send delivers one response. It releases the lock for that time.
func (s *sim) send(ctx context.Context, w *stream, each func(history.WatchResponse), r history.WatchResponse) error {
	if err := s.travel(ctx, w.node.id, history.Clients); err != nil {
		return err
	}
	s.mu.Unlock()
	defer s.mu.Lock()
	each(r)
	return nil
}
