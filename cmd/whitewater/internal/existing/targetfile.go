package existing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/etcd"
	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/followup"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/keyprefix"
	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// WithoutLaunch reduces a target file to what a running store may get: no operator's request, and no lists, which can't be deleted.
func WithoutLaunch(s *target.Store) {
	s.Nodes, s.Simulate.Server, s.Operator = 0, "", nil
	s.Env, s.Secrets = nil, nil
	if s.Described == nil {
		return
	}
	api := *s.Described
	api.Calls = maps.Clone(api.Calls)
	maps.DeleteFunc(api.Calls, func(name string, _ *described.Call) bool {
		return name == described.Append || name == described.ReadList || described.IsOperatorCall(name)
	})
	// Launched stores don't get the default, because it would add deletes to their workloads, and many that imitate Redis have no DEL.
	if call := api.DefaultDelete(); call != nil && api.Calls[described.Delete] == nil {
		api.Calls[described.Delete], api.AssumesDelete = call, true
	}
	s.Described, s.Secrets = &api, secrets.In(api.Templates()...)
	api.Secrets = s.RequestSecrets()
}

// useTargetFile sets the driver for a store that a built-in client or a client program talks to.
func (e *Cluster) useTargetFile(s *scenarios.Scenario, store *target.Store, access etcd.Access) error {
	if err := cmp.Or(e.checkTargetFile(s, store), removable(s, 1, journalable())); err != nil {
		return err
	}
	if store.Described != nil && store.Described.NeedsInit() {
		return failure.Usagef("the target file's requests have {init.…}, but init requests aren't sent to an existing cluster; use {env.NAME} or {login.PATH} instead")
	}
	all, err := membersAt(access, store)
	if err != nil {
		return failure.Usagef("--endpoints: %w", err)
	}
	debt := Debt{Target: followup.Absolute(s.Target.Name), Client: s.Target.Client, ClientDir: followup.Absolute(".")}
	e.Driver = driverOf(store, s.Load.Level, func(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
		return e.borrowStore(ctx, all, debt, spec.Complete())
	})
	e.keepSecret(access)
	return nil
}

// journalable returns the workloads whose keys can be removed with a journal.
func journalable() []string {
	names := confined()
	for _, w := range workloads.All {
		if w.Traits.SingleKeys {
			names = append(names, w.Name)
		}
	}
	return names
}

// checkTargetFile refuses what isn't allowed, or is only possible with etcd's API.
func (e *Cluster) checkTargetFile(s *scenarios.Scenario, store *target.Store) error {
	builtIn := store.Described != nil && s.Target.Client == ""
	needsLeases := func(name string) bool {
		w, err := workloads.Find(name)
		return err == nil && slices.Contains(w.Sends(s.Load.Mix), history.Grant)
	}
	switch {
	case store.Described.Is(described.Maelstrom):
		return failure.Usagef("api: maelstrom %s", Running)
	case OnlyReads(s):
		return failure.Usagef("--endpoints: reading existing keys needs etcd's API; with %s, use --allow-writes in place of --prefix or a key", s.Target.Name)
	case !e.AllowWrites:
		return failure.Usagef("--endpoints needs --allow-writes, because a benchmark with a target file writes keys that start with %s", keyprefix.Stem)
	case s.Load.TargetLeader:
		return failure.Usagef("--target-leader needs etcd's API on a running store; name only the leader in --endpoints instead")
	case slices.ContainsFunc(s.Load.Workloads, needsLeases):
		return failure.Usagef("--endpoints: scenario %s needs leases, and those of a client program could not be removed afterwards", s.Name)
	case e.User != "" && builtIn && !store.Described.Is(described.Redis):
		return failure.Usagef("--user would have no effect with api: %s; put the credentials into the requests of %s, as {env.NAME}",
			store.Described.Protocol, s.Target.Name)
	}
	return nil
}

// driverOf returns a driver that connects to a store, and holds it to the guarantees of its target file.
func driverOf(store *target.Store, level string, connect func(context.Context, cluster.Spec) (*cluster.Cluster, error)) cluster.Driver {
	claimed, _ := store.Level(level) // the runner has checked the name
	launch := func(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
		if err := os.WriteFile(filepath.Join(spec.Dir, target.SourceFile), store.Source, 0o644); err != nil {
			return nil, err
		}
		c, err := connect(ctx, spec)
		if err != nil {
			return nil, err
		}
		c.Driver, c.ElectionTimeout, c.RecoveryTimeout = store.Name, store.Election, store.Recovery
		store.ApplyLevel(c, claimed)
		return c, nil
	}
	return cluster.Driver{Name: store.Name, Secrets: store.AllSecrets(), Profile: store.Driver(level).Profile, Launch: launch}
}

// borrowStore is borrow for a store without etcd's API. The run gets a key prefix of its own, and a journal of the keys that it writes.
func (e *Cluster) borrowStore(ctx context.Context, all *members, debt Debt, spec cluster.Spec) (*cluster.Cluster, error) {
	if err := secrets.Values(all.store.Secrets).Check(); err != nil {
		return nil, &cluster.EnvironmentError{Doing: "connect to " + all.store.Name, Err: err}
	}
	c, err := all.connect(ctx, spec.Since)
	if err != nil {
		return nil, err
	}
	keys, err := createJournal(spec.Dir)
	if err != nil {
		return nil, err
	}
	debt.KeyPrefix = keyprefix.New()
	c.Data, c.Close = &cluster.Data{Prefix: debt.KeyPrefix, Revision: 1, Track: keys.track}, keys.file.Close
	deletes := slices.Contains(spec.Program.Supports, described.Delete)
	if all.store.Described.Is(described.Redis) {
		lacksDelete, err := e.inspectRedis(ctx, all, c)
		if err != nil {
			return nil, errors.Join(err, c.Close())
		}
		if lacksDelete && debt.Client == "" {
			deletes = false
		}
	}
	if !deletes {
		c.Data.Notes = []string{keysStay + debt.KeyPrefix}
		fmt.Fprintf(e.Log, "whitewater: warning: %s%s; to have them removed, add a delete to the target file or the client program\n", keysStay, debt.KeyPrefix)
	}
	l := &Loan{access: all.access, run: spec.Dir, own: spec.Own, err: e.Log}
	l.access.Prefix = debt.KeyPrefix
	l.remove = func(ctx context.Context) error {
		if err := keys.seal(ctx); err != nil || !deletes {
			return err
		}
		if !keys.sent.Load() { // the login may have failed, and more attempts could lock the account
			return nil
		}
		_, err := all.removeKeys(ctx, spec.Dir, spec.Own, debt, keys.doubtful)
		if !keys.dirty.Load() { // whatever made the store reject every write, such as a wrong token, also stops the deletes
			return nil
		}
		return err
	}
	if err := e.begin(ctx, l, c, debt); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}
