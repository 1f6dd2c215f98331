package final

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/plans"
)

const (
	finalReaders = 16 // for each member
	finalRepeats = 8  // of final reads that fail in a row, for each reader
	// existingPageBytes limits a range read on an existing cluster, whose members hold the whole answer in memory.
	existingPageBytes = 16 << 20
)

// reader sends final reads.
type reader struct {
	*live.Sender
	run     *reading
	repeats int
}

func (f *reading) reader(node history.NodeID, client cluster.Client) *reader {
	return &reader{Sender: f.Sender(node, client), run: f}
}

// finalReads reads every key that a client ever wrote, and the whole store, through some members. It returns the revision of
// each member of the cluster, or 0 if it isn't known, and whether all that were asked serve. If a rotation follows, it leaves the
// single keys to that.
func (f *reading) finalReads(ctx context.Context, through []history.NodeID, rotates bool) (revisions []int64, served bool) {
	ctx, cancel := f.whileAnswered(ctx, f.AfterLoad(live.ReadAllTimeout)+f.RecoveryTime()-history.TimeToRecover+f.timeToCatchUp())
	defer cancel()
	keys := f.writtenKeys()
	if f.Written.TooMany.Load() {
		f.Log.Info("final reads: too many keys to read one by one; using only range reads")
	}
	var failed atomic.Bool
	revisions = make([]int64, len(f.Cluster.Nodes))
	waiting := make([]cluster.Client, len(f.Cluster.Nodes))
	parallel.Do(f.Cluster.Nodes, func(i int, node history.NodeID) {
		if !slices.Contains(through, node) {
			return
		}
		switch client, err := f.dialFinal(ctx, node, keys); {
		case errors.Is(err, errUnserved):
			failed.Store(true)
		case err != nil:
			f.Log.Warn("final reads", "node", node, "err", err)
		case f.Cluster.StaleReads:
			waiting[i] = client
		default:
			defer client.Close()
			if !rotates {
				f.finalReadsAt(ctx, node, client, keys)
			}
			revisions[i] = f.finalRanges(ctx, node, client)
		}
	})
	if f.Cluster.StaleReads {
		f.staleFinalReads(ctx, waiting, keys, revisions)
	}
	return revisions, !failed.Load()
}

// dialFinal returns a client of a member that serves reads.
func (f *reading) dialFinal(ctx context.Context, node history.NodeID, keys []string) (cluster.Client, error) {
	if len(keys) == 0 {
		return f.Cluster.Dial(ctx, node)
	}
	return f.awaitService(ctx, node, keys[0])
}

func (f *reading) finalReadsAt(ctx context.Context, node history.NodeID, client cluster.Client, keys []string) {
	readers, end := f.readersAt(ctx, node, client, len(keys))
	defer end()
	parallel.Do(readers, func(i int, w *reader) {
		for k := i; k < len(keys) && ctx.Err() == nil; k += len(readers) {
			op := w.finalRead(ctx, history.Request{Kind: history.Get, Key: keys[k]})
			f.remember(keys[k], &op.Result)
		}
	})
}

// keysPerProgram is how many final reads make another process of a client program worth starting.
const keysPerProgram = 256

// readersAt returns the readers that read some keys through a member, and a function that ends them. They share its client, unless that
// is the client program of a store: its traffic only shows which member has answered if it has one request at a time.
func (f *reading) readersAt(ctx context.Context, node history.NodeID, client cluster.Client, keys int) (readers []*reader, end func()) {
	apart, count := f.Plan.DialProbe != nil && len(f.Cluster.Nodes) > 1, finalReaders
	if apart {
		count = min(finalReaders, 1+keys/keysPerProgram)
	}
	var further []cluster.Client
	for i := range count {
		w := f.reader(node, client)
		if apart && i > 0 {
			if own, err := f.Cluster.Dial(ctx, node); err == nil { // otherwise, it shares the first one
				w.Client, further = own, append(further, own)
			}
		}
		readers = append(readers, w)
	}
	return readers, func() {
		for _, client := range further {
			client.Close()
		}
	}
}

// readersPerClient returns how many readers may share a client of a target file's store; see readersAt.
func (f *reading) readersPerClient() int {
	if !f.Client.Concurrent || f.Client.BuiltIn == nil {
		return 1
	}
	return finalReaders
}

// finalRead sends a read until it is answered, because an election may come between. Each attempt is an operation of its own. A reader has
// finalRepeats further attempts until one succeeds, so a member that is down costs little time.
func (w *reader) finalRead(ctx context.Context, req history.Request) history.Op {
	for attempt := 0; ; attempt++ {
		w.run.Pace(ctx)
		limited, cancel := context.WithTimeout(ctx, timeoutOf(w.run.Run, attempt))
		w.Do(limited, history.Final, w.run.Rec.Now(), &req)
		cancel()
		op := w.Last
		w.run.advance(ctx, &op.Result)
		if op.Result.Outcome == history.OK && w.run.PresentKey == "" { // otherwise, each absent key would use up all attempts
			w.repeats = 0
		}
		if op.Result.Outcome == history.OK || w.repeats == finalRepeats || w.run.Until(ctx, op.Call+w.run.Tempo()) != nil {
			return op
		}
		w.repeats++
		w.run.UnmeasuredRetries.Add(1)
	}
}

// timeoutOf returns the time limit for an attempt at a final read, counted from 0. It doubles twice, in case the member is merely slow.
func timeoutOf(run *live.Run, attempt int) time.Duration {
	return run.Patience(history.Final) << min(attempt, 2)
}

// finalRanges reads the whole store page by page, as it is: nobody writes any more. Of a store that is not ours it reads
// what is ours.
func (f *reading) finalRanges(ctx context.Context, node history.NodeID, client cluster.Client) (revision int64) {
	w := f.reader(node, client)
	if f.Plan.NoRanges {
		return 0
	}
	req := history.Request{Kind: history.Range, Key: "\x00", End: "\x00", Limit: live.RangePage, Serializable: f.Cluster.StaleReads}
	if prefix := f.Cluster.Prefix; prefix != "" {
		if f.View.Prefix == "" { // otherwise, the clients only see the run's own keys
			req.Key, req.End = prefix, history.PrefixEnd(prefix)
		}
		req.Limit = min(live.RangePage, 1+existingPageBytes/max(1, plans.LargestPair(f.Plan.Loads)))
	}
	for ctx.Err() == nil {
		op := w.finalRead(ctx, req)
		if op.Result.Outcome != history.OK {
			return revision
		}
		f.Rec.AwaitRoom(ctx)
		revision = max(revision, op.Result.Header.Revision)
		if !op.Result.More || len(op.Result.KVs) == 0 {
			return revision
		}
		req.Key = op.Result.KVs[len(op.Result.KVs)-1].Key + "\x00"
	}
	return revision
}
