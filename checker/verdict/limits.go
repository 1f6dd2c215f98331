package verdict

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/units"
)

// Limits bound what a check may spend. Reaching one is Unknown, and is said.
type Limits struct {
	Timeout     time.Duration // per checker
	MemoryBytes uint64        // of the process's heap
	NoEvidence  bool          // judge without the members' files
	Strict      bool          // report a violation where only a guess would excuse it, and a member that is stuck in its join
	Lifetimes   bool          // count leases that end early as violations, even if a fault changed the leader's clock
	Porcupine   string        // its part in the check of linearizability: "also" or "only"; otherwise, it only confirms counterexamples
	BriefPauses bool          // the scenario adds no delays to those that a simulation's seed chooses, which last milliseconds
	shared      *shared       // with the other checkers of one Judge; nil alone
}

// Defaults for Limits that are zero.
const (
	DefaultTimeout     = time.Minute
	DefaultMemoryBytes = 4 << 30
)

// OrDefaults returns the limits with the defaults in place of those that are zero.
func (lim Limits) OrDefaults() Limits {
	if lim.Timeout <= 0 {
		lim.Timeout = DefaultTimeout
	}
	lim.MemoryBytes = cmp.Or(lim.MemoryBytes, DefaultMemoryBytes)
	return lim
}

// ErrMemory is the cause of a context that ended because of the memory limit.
var ErrMemory = errors.New(MemoryLimit)

// The limits, as sentences name them.
const (
	TimeLimit   = "the time limit"
	MemoryLimit = "the memory limit"
)

// Reached reports whether a result says that a limit kept the check from deciding something.
func (r *Result) Reached(limit string) bool {
	says := func(text string) bool { return strings.Contains(text, limit) }
	return says(r.Why) || slices.ContainsFunc(r.Details, says)
}

// WatchTime returns a context that ends after the time limit.
func WatchTime(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, limit, fmt.Errorf("%s of %s was reached", TimeLimit, units.FormatDuration(limit)))
}

// WatchMemory returns a context that ends when the process's heap exceeds the limit, garbage aside. Heap that was in use
// before the check began counts too, because it is the machine's memory that runs out.
func WatchMemory(ctx context.Context, limitBytes uint64) (context.Context, func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		tick := time.NewTicker(50 * time.Millisecond)
		defer tick.Stop()
		for {
			if HeapBytes() > limitBytes {
				// If there is little garbage, the limit is nearly reached. Collecting again and again would only cost time.
				if runtime.GC(); HeapBytes() > limitBytes-limitBytes/8 {
					cancel(memoryReached(limitBytes))
					return
				}
			}
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
			}
		}
	}()
	return ctx, func() { cancel(errors.New("the check is over")); <-done }
}

func memoryReached(limitBytes uint64) error {
	return fmt.Errorf("%w of %v was reached", ErrMemory, units.Size(limitBytes))
}

// opBytes is the least memory that an operation takes while a whole history is read.
const opBytes = 800

// Whole reads all of a stream into memory. The error wraps ErrMemory if the limit doesn't allow that.
func Whole(ctx context.Context, s *history.Stream, lim Limits) (*history.History, error) {
	if s.InMemory() {
		return s.Outline, nil
	}
	if uint64(s.Ops)*opBytes > lim.MemoryBytes {
		return nil, memoryReached(lim.MemoryBytes)
	}
	ctx, stop := WatchMemory(ctx, lim.MemoryBytes)
	defer stop()
	return s.Whole(ctx)
}

// HeapBytes is the memory that objects on the heap take, garbage included.
func HeapBytes() uint64 {
	sample := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}

// Collect makes Go collect garbage when there is this percentage of it, compared with what is in use, unless the user has set an earlier
// collection, or none. Call end to restore the old setting.
func Collect(percent int) (end func()) {
	before := debug.SetGCPercent(percent)
	if before < percent {
		debug.SetGCPercent(before)
	}
	return func() { debug.SetGCPercent(before) }
}

// Stopped returns why ctx ended, as the end of a sentence, or "" if it hasn't ended.
func Stopped(ctx context.Context) string {
	if ctx.Err() == nil {
		return ""
	}
	return context.Cause(ctx).Error()
}

// Sharing returns the same limits for checkers that judge one history together.
func (lim Limits) Sharing() Limits {
	lim.shared = &shared{values: map[string]*once{}}
	return lim
}

// Forget frees the memory of everything shared: it can be made again.
func (lim Limits) Forget() {
	lim.shared.mu.Lock()
	clear(lim.shared.values)
	lim.shared.mu.Unlock()
	runtime.GC()
}

// Rules are what has to be known of a history to compare its answers.
func (lim Limits) Rules(h *history.History) certificate.Rules {
	return Share(lim, "rules", func() (certificate.Rules, bool) { return certificate.RulesOf(h), true })
}
