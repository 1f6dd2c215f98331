package parallel

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestCallsOverlapAndKeepTheirOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began, lengths := time.Now(), []time.Duration{3 * time.Second, time.Second, 2 * time.Second}
		ended := Map(lengths, func(length time.Duration) time.Duration {
			time.Sleep(length)
			return time.Since(began)
		})
		if !slices.Equal(ended, lengths) {
			t.Errorf("calls that take %v ended after %v", lengths, ended)
		}
	})
}

func TestTryJoinsAllErrors(t *testing.T) {
	same := func(err error) error { return err }
	if err := Try([]error{errors.New("first"), nil, errors.New("last")}, same); err == nil || err.Error() != "first\nlast" {
		t.Errorf("got %v", err)
	}
	if err := Try([]error{nil, nil}, same); err != nil {
		t.Errorf("without errors: %v", err)
	}
}

func TestStopWaitsForAllTasks(t *testing.T) {
	var ended atomic.Int32
	task := func(ctx context.Context) {
		<-ctx.Done()
		ended.Add(1)
	}
	stop := Start(t.Context(), task, task)
	stop()
	if ended.Load() != 2 {
		t.Errorf("%d of 2 tasks have ended", ended.Load())
	}
}
