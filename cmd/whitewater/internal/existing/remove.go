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
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/cluster/etcd"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/fit/storeclient"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
	"github.com/whitewater-kv/whitewater/internal/stores/storebudget"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

const (
	deleters      = 16 // deletes in flight, if the client can send several at a time
	deleteTimeout = 10 * time.Second
	deleteRounds  = 5           // how often each member is asked to delete a key
	deletePause   = time.Second // between two rounds, for an election
)

// keysStay is followed by the run's key prefix.
const keysStay = "the client has no delete, so this run's keys stay in the store; they start with "

var errNoDelete = errors.New("the client has no delete")

// settleTargetFile removes the keys of a killed run with the requests of its target file, and says what it did.
func settleTargetFile(ctx context.Context, run *store.Run, d Debt, access etcd.Access) (string, error) {
	file, err := scenarios.LoadTarget(d.Target, harness.Names())
	if err != nil {
		return "", err
	}
	WithoutLaunch(file)
	if err := secrets.Values(file.Secrets).Check(); err != nil {
		return "", err
	}
	all, err := membersAt(access, file)
	if err != nil {
		return "", err
	}
	removed, err := all.removeKeys(ctx, run.Path(), run.Own, d, nil)
	if errors.Is(err, errNoDelete) {
		return keysStay + d.KeyPrefix, nil
	}
	return fmt.Sprintf("removed from %s: keys %d", strings.Join(d.Endpoints, ","), removed), err
}

// removeKeys deletes the keys in the journal of the run in dir, and returns their number. Late writes may bring the doubtful ones back.
func (m *members) removeKeys(ctx context.Context, dir string, own func(kind, what string) error, d Debt, doubtful map[string]bool) (int, error) {
	keys, err := readJournal(dir, d.KeyPrefix)
	if err != nil || len(keys) == 0 {
		return 0, err
	}
	program, err := m.deletingClient(ctx, d)
	if err != nil {
		return 0, err
	}
	began := time.Now()
	pool := &clients.Pool{Program: program, Reach: m.reach, Dir: filepath.Join(dir, "cleanup"), Timeout: deleteTimeout, Own: own,
		Now: func() time.Duration { return time.Since(began) }}
	defer os.Remove(pool.Dir) // only if no client program has logged anything
	r := remover{nodes: m.nodes, program: program}
	for _, node := range m.nodes {
		client, err := pool.Dial(ctx, node)
		if err != nil {
			return 0, err
		}
		defer client.Close()
		r.members = append(r.members, client)
	}
	if err := r.inParallel(keys, func(part []string) error { return r.deleteKeys(ctx, part) }); err != nil {
		return len(keys), err
	}
	if err := r.removeLateWrites(ctx, slices.Sorted(maps.Keys(doubtful))); err != nil {
		return len(keys), err
	}
	return len(keys), confirmDeleted(ctx, r.members, keys[0], keys[len(keys)/2], keys[len(keys)-1])
}

// remover has a client of each member.
type remover struct {
	nodes   []history.NodeID
	members []cluster.Client
	program clients.Program
}

// inParallel divides keys among as many calls of do as the client allows, and returns the first error.
func (r remover) inParallel(keys []string, do func(part []string) error) error {
	share := len(keys)
	if r.program.Concurrent {
		share = (len(keys) + deleters - 1) / deleters
	}
	return cmp.Or(parallel.Map(slices.Collect(slices.Chunk(keys, share)), do)...)
}

// confirmDeleted reads a sample of the keys, because the response to a wrong delete request can look like success.
func confirmDeleted(ctx context.Context, members []cluster.Client, sample ...string) error {
	for round := 1; ; round++ {
		sample = slices.DeleteFunc(sample, func(key string) bool { return !isPresent(ctx, members, key) })
		if len(sample) == 0 {
			return nil
		}
		if round == deleteRounds || sleep.For(ctx, deletePause) != nil { // the first reads may be stale
			return fmt.Errorf("%s still has a value after its delete; check the target file's delete", sample[0])
		}
	}
}

// isPresent reports whether some member serves a read of a key, and all that do find it. A single one may be lagging behind.
func isPresent(ctx context.Context, members []cluster.Client, key string) bool {
	found := false
	for _, member := range members {
		result := send(ctx, member, history.Get, key)
		if result.Outcome == history.OK && len(result.KVs) == 0 {
			return false
		}
		found = found || len(result.KVs) > 0
	}
	return found
}

// deletingClient returns the client that wrote a run's keys, at the store's strictest level.
func (m *members) deletingClient(ctx context.Context, d Debt) (clients.Program, error) {
	file := *m.store
	if err := harness.Provide(ctx, &file); err != nil {
		return clients.Program{}, err
	}
	if _, err := os.Stat(d.ClientDir); err == nil && d.Client != "" { // the command may have relative paths
		d.Client = "cd " + escape.Shell(d.ClientDir) + " && " + d.Client
	}
	program, err := storeclient.Of(&scenarios.Scenario{Target: scenarios.Target{Client: d.Client}}, &file)
	if err != nil {
		return program, err
	}
	if err := program.Check(ctx, nil); err != nil {
		return program, err
	}
	if !slices.Contains(program.Supports, described.Delete) {
		return program, errNoDelete
	}
	if program.BuiltIn == nil {
		return program, nil
	}
	program.BuiltIn.ShareStore()
	program.BuiltIn.UsePlainKeys() // as in the run
	if budget := storebudget.From(ctx); budget != nil {
		program.BuiltIn.Pool, program.BuiltIn.Budget = &budget.Connections, budget
	}
	if way, err := m.reach(m.nodes[0]); err == nil && file.Described.Is(described.Redis) {
		ctx, cancel := context.WithTimeout(ctx, connectTimeout)
		defer cancel()
		_, _ = program.BuiltIn.FindShards(ctx, m.nodes[0], way) // without the slots, each member is tried in turn
	}
	return program, nil
}

// deleteKeys deletes keys one by one. It stays with a member for as long as that one serves.
func (r remover) deleteKeys(ctx context.Context, keys []string) error {
	members, current, failures := r.members, 0, 0
	for len(keys) > 0 {
		if owner := r.program.BuiltIn.Owner(keys[0]); owner != "" && failures == 0 {
			current = slices.Index(r.nodes, owner)
		}
		result := send(ctx, members[current], history.Delete, keys[0])
		allAsked := (failures+1)%len(members) == 0
		if result.Outcome == history.OK || allAsked && isAbsent(ctx, members, keys[0]) {
			keys, failures = keys[1:], 0
			continue
		}
		current, failures = (current+1)%len(members), failures+1
		if failures == deleteRounds*len(members) || ctx.Err() != nil {
			return fmt.Errorf("delete %s: %s", keys[0], result.Error)
		}
		if allAsked {
			_ = sleep.For(ctx, deletePause) // the next attempt notices if ctx has ended
		}
	}
	return nil
}

// isAbsent reports whether some member serves a read of a key, and none finds it. The journal also lists keys that were never written or
// are already deleted, and some stores answer a delete of those with an error.
func isAbsent(ctx context.Context, members []cluster.Client, key string) bool {
	served := false
	for _, member := range members {
		result := send(ctx, member, history.Get, key)
		if len(result.KVs) > 0 || result.Error == history.DeadlineExceeded {
			return false
		}
		served = served || result.Outcome == history.OK
	}
	return served
}

func send(ctx context.Context, member cluster.Client, kind history.Kind, key string) history.Result {
	return storebudget.From(ctx).Send(ctx, member, history.Request{Kind: kind, Key: key}, deleteTimeout)
}
