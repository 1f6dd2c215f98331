package fit

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Handshake starts a client program once, and returns an error if it can't send a scenario's requests, open its watches, or
// carry out its faults. store is nil unless a target file describes it.
func Handshake(ctx context.Context, s *scenarios.Scenario, store *target.Store, client *clients.Program) error {
	var probes []history.Kind // around faults; a built-in store has its own client for them
	var storeSecrets secrets.Values
	if store != nil {
		probes, storeSecrets = []history.Kind{history.Get, history.Put}, store.AllSecrets()
	}
	needs, err := needs(s, probes...)
	if err != nil {
		return err
	}
	client.Redactor = secrets.OfRun(storeSecrets)
	err = client.Check(ctx, needs)
	if _, broken := errors.AsType[*cluster.EnvironmentError](err); broken {
		return err
	}
	if store != nil {
		if unfit := unfit(s, store, client); unfit != nil { // another mix wouldn't help then
			return unfit
		}
	}
	if err == nil {
		return nil
	}
	err = fmt.Errorf("client %s can't send workload %s: %w", client.Name, strings.Join(s.Load.Workloads, ", "), err)
	if mix := OtherMix(s.Load.Workloads, client.Supports); mix != "" {
		err = fmt.Errorf("%w; it can send --mix %s", err, mix)
	}
	return err
}
