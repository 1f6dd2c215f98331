package storebudget_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/storebudget"
)

// throttling is a store that serves 100 requests in each second.
type throttling struct {
	served    map[int64]int
	throttled int
}

func (s *throttling) Do(context.Context, history.Request) history.Result {
	if s.served[time.Now().Unix()] == 100 {
		s.throttled++
		return history.Result{Error: "429 slow down"}
	}
	s.served[time.Now().Unix()]++
	return history.Result{Outcome: history.OK}
}

func (*throttling) Close() error { return nil }

func TestRequestsArePacedAndSlowDownWhenThrottled(t *testing.T) {
	for rate, maxThrottled := range map[float64]int{40: 0, 200: 4, 0: 2} {
		synctest.Test(t, func(t *testing.T) {
			budget, store, began := storebudget.New(rate), &throttling{served: map[int64]int{}}, time.Now()
			for range 2000 {
				if result := budget.Send(t.Context(), store, history.Request{Kind: history.Get}, time.Second); result.Outcome != history.OK {
					t.Fatalf("at %v/s: %+v", rate, result)
				}
			}
			if took := time.Since(began); store.throttled > maxThrottled || took > 50*time.Second {
				t.Errorf("at %v/s, %d requests were throttled in %v", rate, store.throttled, took)
			}
		})
	}
}

var put = &history.Request{Kind: history.Put, Key: "k", Value: strings.Repeat("x", 935)}

func TestOverwritesAreOnlyFreeInMemory(t *testing.T) {
	for storage, want := range map[storebudget.Storage]int{storebudget.Opaque: 10, storebudget.Revisions: 4, storebudget.InMemory: 100} {
		budget, stopped, admitted := storebudget.New(0), false, 0
		budget.LimitSpace(storage, 1, func() { stopped = true })
		budget.SetRoom(10_000)
		for admitted < 100 && budget.Admit(put) {
			admitted++
		}
		if admitted != want || stopped != (want < 100) {
			t.Errorf("storage %d: %d writes were admitted, want %d; stopped: %t", storage, admitted, want, stopped)
		}
	}
}

func TestAFullStoreOnlyGetsDeletes(t *testing.T) {
	for response, full := range map[string]bool{"no space": true, "OOM command not allowed": true, "507 full": true, "500 no leader": false} {
		budget := storebudget.New(0)
		budget.LimitSpace(storebudget.Opaque, 1, func() {})
		budget.SetRoom(10_000)
		budget.Returned(put, &history.Result{Error: response})
		writes, deletes := budget.Admit(put), budget.Admit(&history.Request{Kind: history.Delete, Key: "k"})
		if writes == full || !deletes {
			t.Errorf("after %q: writes %t, deletes %t", response, writes, deletes)
		}
	}
}

func TestAwaitLateWrites(t *testing.T) {
	for name, c := range map[string]struct {
		response      string
		stall         time.Duration
		finds, sweeps int
		want          error
	}{
		"rejected":            {response: "403 forbidden"},
		"timed out":           {response: history.DeadlineExceeded, sweeps: 1},
		"keys keep appearing": {response: history.DeadlineExceeded, finds: 3, sweeps: 4},
		"a long stall":        {response: history.Cancelled, stall: 15 * time.Second, sweeps: 1},
		"an endless stall":    {response: history.DeadlineExceeded, stall: time.Hour, sweeps: 1, want: storebudget.ErrLateWrites},
	} {
		synctest.Test(t, func(t *testing.T) {
			budget, began, sweeps := storebudget.New(0), time.Now(), 0
			budget.Returned(put, &history.Result{Error: c.response})
			stalled := func() bool { return time.Since(began) < c.stall }
			err := budget.AwaitLateWrites(t.Context(), stalled, func() (bool, error) {
				sweeps++
				return sweeps <= c.finds, nil
			})
			if !errors.Is(err, c.want) || sweeps != c.sweeps || err == nil && stalled() {
				t.Errorf("%s: %v after %d sweeps and %v", name, err, sweeps, time.Since(began))
			}
		})
	}
}
