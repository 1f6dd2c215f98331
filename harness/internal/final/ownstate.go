package final

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
)

// readOwnStates reads every key from each member's own state. Many stores pass all other reads on to the leader, which hides a follower with
// wrong data.
func (f *reading) readOwnStates(ctx context.Context) {
	if f.DialLocal == nil {
		return
	}
	all := f.writtenKeys()
	keys := slices.DeleteFunc(slices.Clone(all), func(key string) bool { return described.IsList(key) && f.Client.SeparatesLists() })
	unread := history.Coverage{Check: "durable", Name: "replica-keys", Needed: max(1, len(all)), Got: len(keys), Optional: true}
	switch {
	case len(keys) < len(all):
		unread.Gap = "the replicas' lists weren't read, because local-read only reads values"
	case f.Written.TooMany.Load():
		unread.Gap = "the replicas weren't read, because the load wrote too many keys to read them one by one"
	}
	if unread.Gap != "" {
		f.Rec.AddCoverage(unread)
	}
	if len(keys) == 0 {
		return
	}
	ctx, cancel := f.whileAnswered(ctx, f.AfterLoad(replicaTimeout))
	defer cancel()
	replicas := parallel.Map(f.Cluster.Nodes, func(node history.NodeID) *replicaReader {
		r := &replicaReader{reading: f, node: node}
		if err := r.readAll(ctx, keys); err != nil {
			r.problem = err.Error()
		}
		return r
	})
	for _, r := range replicas {
		f.Rec.AddCoverage(history.Coverage{Check: "durable", Name: "replica-keys", Node: r.node, Needed: len(keys), Got: r.read,
			Optional: f.Cluster.Lossy && f.Plan.Meta.Judge != "linearizable",
			Gap:      fmt.Sprintf("only %d of %d keys were read from the replica of %s (%s)", r.read, len(keys), r.node, cmp.Or(r.problem, "interrupted"))})
	}
}

// replicaTimeout ends the reads of replicas if none of them succeeds.
const replicaTimeout = 30 * time.Minute

// replicaReader reads one member's own state.
type replicaReader struct {
	*reading
	node  history.NodeID
	until time.Duration // when its time to recover is over

	mu       sync.Mutex
	read     int
	lastRead time.Duration // when a read has last succeeded
	problem  string        // of the first one that failed
}

func (r *replicaReader) readAll(ctx context.Context, keys []string) error {
	own, err := r.DialLocal(ctx, r.node)
	if err != nil {
		return err
	}
	defer own.Close()
	usual, err := r.Cluster.Dial(ctx, r.node)
	if err != nil {
		return err
	}
	defer usual.Close()
	patient := &catchingUp{Client: own, usual: usual, run: r.Run, confirms: r.confirms, until: r.Rec.Now() + r.RecoveryTime()}
	r.until, r.lastRead = patient.until, patient.until // one key may take that long
	readers := r.readersPerClient()
	if r.Client.Concurrent && r.StartsPrograms() { // a local read only goes to one member, so readers can share a process
		readers = min(finalReaders, 1+len(keys)/keysPerProgram)
	}
	var pending sync.WaitGroup
	for i := range readers {
		w := r.Sender(r.node, patient)
		pending.Go(func() {
			for k := i; k < len(keys) && ctx.Err() == nil && !r.stalled(); k += readers {
				req := history.Request{Kind: history.Get, Key: keys[k], Serializable: true}
				w.Invoke(history.Final, r.Rec.Now(), &req)
				result := patient.Do(ctx, req)
				w.Complete(&req, &result)
				r.advance(ctx, &w.Last.Result)
				r.count(&w.Last)
			}
		})
	}
	pending.Wait()
	return ctx.Err()
}

func (r *replicaReader) count(op *history.Op) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if op.Result.Outcome != history.OK && op.Result.Error != absentOrFailed {
		r.problem = cmp.Or(r.problem, fmt.Sprintf("%s: %s", op.Request.Key, problemOf(&op.Result)))
		return
	}
	r.read++
	r.lastRead = max(r.lastRead, op.Return)
}

// stalled reports whether the member has answered no read for as long as it had to recover, or gets no more time.
func (r *replicaReader) stalled() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.Rec.Now() > r.lastRead+r.RecoveryTime() || r.Interrupted.Load() && r.Rec.Now() > r.until
}

// absentOrFailed is the error of a key that neither kind of read finds, in a store whose absent keys look like errors. The usual final
// reads show whether it should exist.
const absentOrFailed = "the key is absent, or both reads failed"

// catchingUp reads a member's own state. A member that is merely behind isn't wrong, so a read is repeated while it differs from a usual
// one, until the member has had its time to recover.
type catchingUp struct {
	cluster.Client
	usual cluster.Client
	run   *live.Run
	until time.Duration
	// confirms reports whether an earlier usual read agrees with a result; nil = none is known.
	confirms func(key string, result *history.Result) bool
}

func (c *catchingUp) Do(ctx context.Context, r history.Request) history.Result {
	for attempt := 0; ; attempt++ {
		got := c.read(ctx, c.Client, r, attempt)
		if c.confirms != nil && c.confirms(r.Key, &got) {
			return got
		}
		want := c.read(ctx, c.usual, history.Request{Kind: history.Get, Key: r.Key}, attempt)
		answered := want.Outcome == history.OK && got.Outcome == history.OK
		if answered && slices.EqualFunc(want.KVs, got.KVs, alike) {
			got.KVs = want.KVs // if only one of the two reads shows revisions, they mustn't look different
			return got
		}
		late := c.run.Rec.Now() >= c.until && (answered || attempt >= finalRepeats || c.run.Interrupted.Load())
		switch {
		case late && want.Outcome != history.OK && got.Outcome != history.OK && c.servesPresentKey(ctx):
			return history.Result{Outcome: history.Fail, Error: absentOrFailed}
		case late && want.Outcome != history.OK:
			return want // without a working cluster, the member can't catch up
		case late:
			return got
		case c.run.Until(ctx, c.run.Rec.Now()+live.StatusEvery) != nil:
			return history.Result{Error: history.Cancelled}
		}
	}
}

// servesPresentKey tells an absent key from a member that fails, in a store that gives the same response for both.
func (c *catchingUp) servesPresentKey(ctx context.Context) bool {
	read := history.Request{Kind: history.Get, Key: c.run.PresentKey, Serializable: true}
	return read.Key != "" && c.read(ctx, c.Client, read, 0).Outcome == history.OK
}

// alike reports whether two pairs agree in all that both of them show.
func alike(a, b history.KV) bool {
	return a.Value == b.Value && (a.Mod == b.Mod || a.Mod == 0 || b.Mod == 0)
}

func (c *catchingUp) read(ctx context.Context, from cluster.Client, r history.Request, attempt int) history.Result {
	return c.run.Ask(ctx, from, r, timeoutOf(c.run, attempt))
}
