package final

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
)

// readOwnStates reads every key from each member's own state. Many stores pass all other reads on to the leader, which hides a follower with
// wrong data.
func (f *reading) readOwnStates(ctx context.Context) {
	if f.DialLocal == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, f.AfterLoad(live.ReadAllTimeout)+f.recoveryTime())
	defer cancel()
	var pending sync.WaitGroup
	for _, node := range f.Cluster.Nodes {
		pending.Go(func() {
			if err := f.readOwnState(ctx, node); err != nil {
				f.Log.Warn("read a member's own state", "node", node, "err", err)
			}
		})
	}
	pending.Wait()
}

func (f *reading) readOwnState(ctx context.Context, node history.NodeID) error {
	own, err := f.DialLocal(ctx, node)
	if err != nil {
		return err
	}
	defer own.Close()
	usual, err := f.Cluster.Dial(ctx, node)
	if err != nil {
		return err
	}
	defer usual.Close()
	patient := &catchingUp{Client: own, usual: usual, run: f.Run, until: f.Rec.Now() + f.recoveryTime()}
	w := f.Sender(node, patient)
	for _, key := range f.Written.All() {
		if described.IsList(key) && f.Client.BuiltIn != nil { // a target file's local-read is for values
			continue
		}
		w.Do(ctx, history.Final, f.Rec.Now(), &history.Request{Kind: history.Get, Key: key, Serializable: true})
		if w.Last.Result.Outcome != history.OK {
			break // the member has had all of its time
		}
	}
	return nil
}

// catchingUp reads a member's own state. A member that is merely behind isn't wrong, so a read is repeated while it differs from a usual
// one, until the member has had its time to recover.
type catchingUp struct {
	cluster.Client
	usual cluster.Client
	run   *live.Run
	until time.Duration
}

func (c *catchingUp) Do(ctx context.Context, r history.Request) history.Result {
	for {
		want, got := c.read(ctx, c.usual, history.Request{Kind: history.Get, Key: r.Key}), c.read(ctx, c.Client, r)
		answered := want.Outcome == history.OK && got.Outcome == history.OK
		if answered && slices.EqualFunc(want.KVs, got.KVs, alike) {
			got.KVs = want.KVs // if only one of the two reads shows revisions, they mustn't look different
			return got
		}
		late := c.run.Rec.Now() >= c.until
		switch {
		case late && want.Outcome != history.OK:
			return want // without a working cluster, the member can't catch up
		case late:
			return got
		case c.run.Until(ctx, c.run.Rec.Now()+live.StatusEvery) != nil:
			return history.Result{Error: history.Cancelled}
		}
	}
}

// alike reports whether two pairs agree in all that both of them show.
func alike(a, b history.KV) bool {
	return a.Value == b.Value && (a.Mod == b.Mod || a.Mod == 0 || b.Mod == 0)
}

func (c *catchingUp) read(ctx context.Context, from cluster.Client, r history.Request) history.Result {
	ctx, cancel := context.WithTimeout(ctx, c.run.Patience(history.Final))
	defer cancel()
	return from.Do(ctx, r)
}
