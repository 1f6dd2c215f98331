package clients

import (
	"cmp"
	"context"
	"errors"
	"sync"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// watchers are the processes that carry all watches, one for each member.
type watchers struct {
	mu sync.Mutex
	of map[history.NodeID]*client
}

// Watch implements cluster.Cluster.Watch for plain watches. The program only gets a prefix, and the watch's other filters are applied here.
func (p *Pool) Watch(ctx context.Context, w history.Watch, each func(history.WatchResponse)) error {
	c, err := p.watcher(ctx, w.Node)
	if err == nil {
		err = c.watch(ctx, w, each)
	}
	if ctx.Err() != nil {
		return nil
	}
	return err
}

func (p *Pool) watcher(ctx context.Context, node history.NodeID) (*client, error) {
	p.watchers.mu.Lock()
	defer p.watchers.mu.Unlock()
	if c := p.watchers.of[node]; c != nil {
		return c, nil
	}
	way, err := p.Reach(node)
	if err != nil {
		return nil, err
	}
	c, err := p.openForQuestions(ctx, node, way)
	if err != nil {
		return nil, err
	}
	if p.watchers.of == nil {
		p.watchers.of = map[history.NodeID]*client{}
	}
	p.watchers.of[node] = c
	return c, nil
}

func (c *client) watch(ctx context.Context, w history.Watch, each func(history.WatchResponse)) error {
	q, err := c.invoke(ctx, invocation{Question: cluster.Question{F: cluster.AskWatch}, Prefix: new(prefixOf(w.Key, w.End)), From: w.Start})
	if err != nil {
		return err
	}
	for {
		r, err := q.next(ctx)
		if err != nil || r.Type != "event" {
			if c.forget(q); ctx.Err() != nil {
				// If the program doesn't get this, it only sends events that are ignored.
				_ = c.writeJSON(context.WithoutCancel(ctx), q.proc, map[string]any{"index": q.index, "type": "cancel"})
			}
			return cmp.Or(err, errors.New(cmp.Or(r.Error, "the watch ended")))
		}
		e := history.Event{Delete: r.Value == nil, KV: history.KV{Key: r.Key, Mod: r.Revision}}
		if !e.Delete {
			e.KV.Value = *r.Value
		}
		if w.Wants(&e) {
			each(history.WatchResponse{Events: []history.Event{e}})
		}
	}
}

// prefixOf returns what all keys of a range begin with.
func prefixOf(key, end string) string {
	switch {
	case end == "\x00":
		return ""
	case end == "" || end == history.PrefixEnd(key):
		return key
	}
	n := 0
	for n < min(len(key), len(end)) && key[n] == end[n] {
		n++
	}
	return key[:n]
}
