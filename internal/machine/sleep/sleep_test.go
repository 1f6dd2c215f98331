package sleep

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestWaitsEndWithTheirContext(t *testing.T) {
	afterCalls := func(calls int) func(context.Context) error {
		return func(ctx context.Context) error {
			return Until(ctx, time.Second, func() bool { calls--; return calls == 0 })
		}
	}
	for name, c := range map[string]struct {
		wait  func(context.Context) error
		takes time.Duration
		err   error
	}{
		"a short time":           {func(ctx context.Context) error { return For(ctx, time.Second) }, time.Second, nil},
		"a long time":            {func(ctx context.Context) error { return For(ctx, time.Hour) }, time.Minute, context.DeadlineExceeded},
		"a condition that holds": {afterCalls(1), 0, nil},
		"one that holds soon":    {afterCalls(3), 2 * time.Second, nil},
		"one that holds late":    {afterCalls(100), time.Minute, context.DeadlineExceeded},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			began := time.Now()
			err := c.wait(ctx)
			if took := time.Since(began); took != c.takes || !errors.Is(err, c.err) {
				t.Errorf("%s: got %v after %v, want %v after %v", name, err, took, c.err, c.takes)
			}
		})
	}
}

func TestEveryKeepsItsPace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second+time.Second/2)
		defer cancel()
		calls := 0
		Every(ctx.Done(), time.Second, func() {
			calls++
			time.Sleep(time.Second / 4)
		})
		if calls != 10 {
			t.Errorf("%d calls in ten seconds", calls)
		}
	})
}
