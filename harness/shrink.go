package harness

import (
	"context"
	"time"

	"github.com/whitewater-kv/whitewater/internal/ddmin"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// Attempt carries out a schedule once, over a load of the given length, and says whether it still fails.
type Attempt func(ctx context.Context, schedule nemesis.Schedule, duration time.Duration) (fails bool, err error)

// Shrunk is what shrinking a schedule came to.
type Shrunk struct {
	Schedule nemesis.Schedule
	Duration time.Duration // of the load that it takes
	Runs     int           // attempts made
	Whole    bool          // every step that is left was tried without; false: the time was up
}

// Shrink looks for the fewest steps of a schedule with which attempts still fail. An attempt that doesn't fail may have
// been lucky, since a schedule doesn't decide the timing inside the members; so each candidate gets as many tries
// before its steps count as needed. It ends early, with the best so far, when ctx does.
func Shrink(ctx context.Context, schedule nemesis.Schedule, duration time.Duration, tries int, attempt Attempt) (Shrunk, error) {
	search := ddmin.Schedule(schedule, tries)
	err := fewest(ctx, search, func(ctx context.Context, rest []nemesis.Step) (bool, error) {
		return attempt(ctx, rest, ddmin.Length(rest, schedule, duration))
	})
	return Shrunk{Schedule: search.Left, Duration: ddmin.Length(search.Left, schedule, duration), Runs: search.Runs, Whole: search.Done()}, err
}

// ShrinkScript does the same for the lines of a script. Candidates that are not a script aren't tried.
func ShrinkScript(ctx context.Context, lines []string, tries int, attempt func(context.Context, []string) (bool, error)) (left []string, runs int, whole bool, err error) {
	search := ddmin.Script(lines, tries)
	err = fewest(ctx, search, attempt)
	return search.Left, search.Runs, search.Done(), err
}

// fewest makes the attempts of a search until it is done or ctx ends.
func fewest[T any](ctx context.Context, search *ddmin.Search[T], attempt func(context.Context, []T) (bool, error)) error {
	for rest, ok := search.Next(); ok && ctx.Err() == nil; rest, ok = search.Next() {
		fails, err := attempt(ctx, rest)
		if err == nil {
			search.Record(fails)
		} else if ctx.Err() == nil {
			return err
		}
	}
	return nil
}
