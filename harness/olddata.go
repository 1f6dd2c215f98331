package harness

import (
	"context"
	"errors"

	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/harness/internal/plans"
	"github.com/whitewater-kv/whitewater/internal/stores/keyprefix"
	"github.com/whitewater-kv/whitewater/internal/stores/trial"
)

// tryBesideData runs the trial in the run's view. If a store that should be empty has data, the view gets a key prefix first.
func tryBesideData(ctx context.Context, run *live.Run, store trial.Store) (trial.Outcome, error) {
	store.Running = run.Cluster.Prefix != ""
	if run.View.Prefix != "" {
		return tryWithPrefix(ctx, run, store)
	}
	fresh := store
	if !run.Choices.Simulated { // a simulated store can't outlive its run
		fresh.LoadKeys = plans.FirstKeys(&run.Plan)
	}
	tried, err := trial.Run(ctx, fresh)
	if !errors.Is(err, trial.ErrUsed) {
		return tried, err
	}
	run.View.Prefix = keyprefix.New()
	tried, err = tryWithPrefix(ctx, run, store)
	tried.Notes = append(tried.Notes, "the store already had data, so this run's keys start with "+run.View.Prefix)
	return tried, err
}

func tryWithPrefix(ctx context.Context, run *live.Run, store trial.Store) (trial.Outcome, error) {
	if store.BuiltIn != nil {
		store.BuiltIn.ShareStore()
	}
	store.Dial, store.DialLoad = run.View.Dial(store.Dial), run.View.Dial(store.DialLoad)
	return trial.Run(ctx, store)
}
