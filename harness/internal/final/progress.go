package final

import (
	"context"
	"hash/crc64"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// progress is how far the final reads have come. The zero value is their beginning.
type progress struct {
	answered atomic.Int64

	listed  sync.Once
	sorted  []string
	digests []atomic.Uint64 // of what a usual read has returned for each of the sorted keys; 0 = none has succeeded
}

// writtenKeys returns the keys that are read one by one, in order. Callers must not modify them.
func (f *reading) writtenKeys() []string {
	f.listed.Do(func() {
		f.sorted = f.Written.All()
		f.digests = make([]atomic.Uint64, len(f.sorted))
	})
	return f.sorted
}

// remember notes the result of a usual read of a key.
func (f *reading) remember(key string, result *history.Result) {
	if i, found := slices.BinarySearch(f.writtenKeys(), key); found && result.Outcome == history.OK {
		f.digests[i].Store(digestOf(result.KVs))
	}
}

// confirms reports whether a usual read of a key has already had the same result. It only saves requests: the checks compare the values.
func (f *reading) confirms(key string, result *history.Result) bool {
	i, found := slices.BinarySearch(f.writtenKeys(), key)
	return found && result.Outcome == history.OK && f.digests[i].Load() == digestOf(result.KVs)
}

func digestOf(kvs []history.KV) uint64 {
	var text []byte
	for _, kv := range kvs {
		text = strconv.AppendInt(append(append(text, kv.Value...), '@'), kv.Mod, 10)
	}
	return crc64.Checksum(text, crc64.MakeTable(crc64.ECMA)) | 1
}

// whileAnswered returns a context that ends after a period in which no final read was answered, so any number of keys can be read. In an
// interrupted run, it ends with the current period.
func (f *reading) whileAnswered(ctx context.Context, period time.Duration) (_ context.Context, stop func()) {
	if f.Choices.Simulated { // reads take hardly any simulated time
		return context.WithTimeout(ctx, period)
	}
	ctx, cancel := context.WithCancel(ctx)
	var watching sync.WaitGroup
	if f.Budget != nil {
		watching.Go(func() {
			defer cancel()
			f.awaitEarlyEnd(ctx)
		})
	}
	watching.Go(func() {
		defer cancel()
		for {
			before := f.answered.Load()
			if f.Until(ctx, f.Rec.Now()+period) != nil || f.answered.Load() == before || f.Interrupted.Load() {
				return
			}
		}
	})
	return ctx, func() {
		cancel()
		watching.Wait()
	}
}

// awaitEarlyEnd returns soon after the run was interrupted, or its store turned out to be full. Paced reads could take minutes, and the
// cleanup waits for them.
func (f *reading) awaitEarlyEnd(ctx context.Context) {
	for f.Until(ctx, f.Rec.Now()+time.Second) == nil {
		if spent := f.Budget.Spending(); f.Interrupted.Load() || spent.Exhausted || spent.Full != "" {
			return
		}
	}
}

// advance counts a final read that has returned, and waits if the history is written more slowly than it grows.
func (f *reading) advance(ctx context.Context, result *history.Result) {
	if result.Outcome == history.OK {
		f.answered.Add(1)
	}
	if !f.Choices.Simulated {
		f.Rec.AwaitRoom(ctx)
	}
}
