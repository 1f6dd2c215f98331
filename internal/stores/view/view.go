// Package view shows a store that already has data as if it had been empty.
//
// Workloads and checkers assume that they own all keys, and that revisions begin at 1. A view puts the load's keys below a prefix, counts
// revisions from the start of the run, and leaves out everything else. So the load can't change the data, and no history contains it.
package view

import (
	"context"
	"errors"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// View translates between a history and a store. The zero value changes nothing.
type View struct {
	Prefix string   // of the load's keys in the store
	Offset int64    // the store's revision, less that of the history
	Leases []string // that aren't shown

	track func(cluster.Client) cluster.Client // see cluster.Data
}

// Of returns the view that hides the data; d may be nil.
func Of(d *cluster.Data) View {
	if d == nil {
		return View{}
	}
	return View{Prefix: d.Prefix, Offset: d.Revision - 1, Leases: d.Leases, track: d.Track}
}

// Apply changes a cluster so that all of its functions show the view.
func (v View) Apply(c *cluster.Cluster) {
	if v.Prefix == "" && v.Offset == 0 {
		return
	}
	c.Dial, c.DialProxy = v.Dial(c.Dial), v.Dial(c.DialProxy)
	status := c.Status
	c.Status = func(ctx context.Context, node history.NodeID) history.Status {
		s := status(ctx, node)
		s.Revision = v.shown(s.Revision)
		return s
	}
	if c.Watch != nil {
		c.Watch = v.watch(c.Watch)
	}
	if c.Admin != nil {
		c.Admin = admin{c.Admin, v}
	}
	if parts := c.CollectParts; parts != nil {
		c.CollectParts = func(ctx context.Context, each func(history.Record) error) error {
			return parts(ctx, func(r history.Record) error {
				return each(history.Record{Evidence: v.evidence(r.Evidence), Log: v.evidence(r.Log)})
			})
		}
	}
	if collect := c.Collect; collect != nil {
		c.Collect = func(ctx context.Context) ([]history.Evidence, error) {
			all, err := collect(ctx)
			for i := range all {
				all[i] = *v.evidence(&all[i])
			}
			return all, err
		}
	}
}

type dialler = func(context.Context, history.NodeID) (cluster.Client, error)

// Dial returns a function that opens clients of the view; dial may be nil.
func (v View) Dial(dial dialler) dialler {
	if dial == nil || v.Prefix == "" && v.Offset == 0 {
		return dial
	}
	return func(ctx context.Context, node history.NodeID) (cluster.Client, error) {
		c, err := dial(ctx, node)
		if err != nil {
			return nil, err
		}
		if v.track != nil {
			c = v.track(c)
		}
		return v.client(c), nil
	}
}

type client struct {
	cluster.Client
	view    View
	toStore direction
}

func (v View) client(c cluster.Client) *client { return &client{c, v, v.toStore()} }

func (c *client) Do(ctx context.Context, r history.Request) (result history.Result) {
	stored := r
	c.toStore.translate(&stored)
	result = c.Client.Do(ctx, stored)
	c.view.result(&r, &result)
	return result
}

type watcher = func(context.Context, history.Watch, func(history.WatchResponse)) error

func (v View) watch(watch watcher) watcher {
	return func(ctx context.Context, w history.Watch, each func(history.WatchResponse)) error {
		w.Key, w.End = v.storedSpan(w.Key, w.End)
		w.Start = v.stored(w.Start)
		err := watch(ctx, w, func(r history.WatchResponse) {
			r.Header.Revision = v.shown(r.Header.Revision)
			for i := range r.Events {
				e := &r.Events[i]
				if v.pair(&e.KV); e.Prev != nil {
					v.pair(e.Prev)
				}
			}
			each(r)
		})
		if gone, ok := errors.AsType[*cluster.Compacted](err); ok {
			return &cluster.Compacted{Revision: v.shown(gone.Revision)}
		}
		return err
	}
}

type admin struct {
	cluster.Admin
	view View
}

func (a admin) Compact(ctx context.Context, node history.NodeID, revision int64) error {
	return a.Admin.Compact(ctx, node, a.view.stored(revision))
}

func (a admin) HashKV(ctx context.Context, node history.NodeID, revision int64) (history.HashKV, error) {
	hash, err := a.Admin.HashKV(ctx, node, a.view.stored(revision))
	return a.view.hash(hash), err
}
