// Package sleep waits for some time, or for a condition, but never longer than a context lasts.
package sleep

import (
	"context"
	"time"
)

// For waits for some time. If ctx ends first, it returns ctx's error at once.
func For(ctx context.Context, length time.Duration) error {
	timer := time.NewTimer(length)
	defer timer.Stop()
	select {
	case <-timer.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Until calls done until it reports true, with a pause between the calls. If ctx ends first, it returns ctx's error.
func Until(ctx context.Context, pause time.Duration, done func() bool) error {
	for !done() {
		if err := For(ctx, pause); err != nil {
			return err
		}
	}
	return nil
}

// Every calls do at an interval, until done is closed. Like a time.Ticker, it skips the calls for which it is too late.
func Every(done <-chan struct{}, interval time.Duration, do func()) {
	tick := time.NewTicker(interval)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			do()
		case <-done:
			return
		}
	}
}
