package existing

import (
	"context"
	"errors"
	"hash/maphash"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/storebudget"
)

// journalFile lists the keys that a run may have written to a running store, one on each line.
const journalFile = "written-keys.txt"

// journal records each key before its first write, because few stores can list their keys. The history wouldn't do: it lacks the trial,
// and the last second before a kill -9.
type journal struct {
	file    *os.File
	pending atomic.Int64 // writes that haven't returned
	sent    atomic.Bool  // some write has left its client
	dirty   atomic.Bool  // some write may have taken effect

	mu       sync.Mutex
	known    map[keyHash]struct{} // nil once it is sealed
	doubtful map[string]bool      // keys with a write that may take effect after it has returned
	refusal  error                // why no more writes are allowed
}

// keyHash takes a quarter of the memory of a key with its prefix. A collision would leave a key in the store, so it has 128 bits.
type keyHash [2]uint64

var keySeeds = [2]maphash.Seed{maphash.MakeSeed(), maphash.MakeSeed()}

func hashOf(key string) keyHash {
	return keyHash{maphash.String(keySeeds[0], key), maphash.String(keySeeds[1], key)}
}

func createJournal(dir string) (*journal, error) {
	file, err := os.Create(filepath.Join(dir, journalFile))
	return &journal{file: file, known: map[keyHash]struct{}{}, doubtful: map[string]bool{}}, err
}

// readJournal returns the recorded keys that begin with a prefix.
func readJournal(dir, prefix string) (keys []string, err error) {
	text, err := os.ReadFile(filepath.Join(dir, journalFile))
	for line := range strings.Lines(string(text)) {
		key, complete := strings.CutSuffix(line, "\n")
		if complete && strings.HasPrefix(key, prefix) {
			keys = append(keys, key)
		}
	}
	return keys, err
}

// track implements cluster.Data.Track.
func (j *journal) track(c cluster.Client) cluster.Client { return &journaled{c, j} }

type journaled struct {
	cluster.Client
	journal *journal
}

// Do implements cluster.Client.
func (c *journaled) Do(ctx context.Context, r history.Request) history.Result {
	if r.ReadOnly() || r.Kind == history.Delete {
		return c.Client.Do(ctx, r)
	}
	return c.write(ctx, r)
}

// write only sends a request if its keys are on record.
func (c *journaled) write(ctx context.Context, r history.Request) history.Result {
	c.journal.pending.Add(1)
	defer c.journal.pending.Add(-1)
	if err := c.journal.record(&r); err != nil {
		return history.Result{Outcome: history.Fail, Error: history.Unsent + err.Error()}
	}
	result := c.Client.Do(ctx, r)
	if !history.NotSent(result.Error) {
		c.journal.sent.Store(true)
	}
	if !described.Rejected(result) {
		c.journal.dirty.Store(true)
	}
	if storebudget.MayTakeEffectLater(&r, &result) {
		c.journal.mu.Lock()
		defer c.journal.mu.Unlock()
		verdict.EachPut(&r, func(put verdict.Pair) { c.journal.doubtful[put.Key] = true })
	}
	return result
}

func (j *journal) record(r *history.Request) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	verdict.EachPut(r, func(put verdict.Pair) {
		hash := hashOf(put.Key)
		if _, known := j.known[hash]; j.refusal == nil && !known {
			j.known[hash] = struct{}{}
			_, j.refusal = j.file.WriteString(put.Key + "\n")
		}
	})
	return j.refusal
}

// seal refuses further writes, and waits for those in flight. After a second Ctrl-C, the load may still be running.
func (j *journal) seal(ctx context.Context) error {
	j.mu.Lock()
	j.refusal, j.known = errors.New("the cleanup has started"), nil
	j.mu.Unlock()
	return sleep.Until(ctx, 10*time.Millisecond, func() bool { return j.pending.Load() == 0 })
}
