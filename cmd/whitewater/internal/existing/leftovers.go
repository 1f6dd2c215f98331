package existing

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/etcd"
	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/followup"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/storebudget"
	"github.com/whitewater-kv/whitewater/store"
)

// The kinds of store.Thing by which a run notes the cluster that it borrowed, and that nothing of it is left there.
const (
	borrowedKind = "borrowed cluster"
	returnedKind = "returned cluster"
)

// Debt is what a run writes down before it writes to an existing cluster: all that it takes to remove the
// run's keys later, but for the password.
type Debt struct {
	Endpoints    []string   `json:"endpoints"`
	Files        etcd.Files `json:"files"`
	User         string     `json:"user,omitempty"`
	PasswordFile string     `json:"password_file,omitempty"`
	Cluster      uint64     `json:"cluster"`
	Rate         float64    `json:"rate,omitempty"` // the pace of the run's budget

	// These are only set for a store without etcd's API.
	Target    string `json:"target,omitempty"`     // the path of its target file
	Client    string `json:"client,omitempty"`     // the value of --client
	ClientDir string `json:"client_dir,omitempty"` // where that command ran
	KeyPrefix string `json:"key_prefix,omitempty"`
}

// markOf begins every value that a run writes: its ID's last part.
func markOf(run string) string { return run[strings.LastIndexByte(run, '-')+1:] }

// Loan is a borrowed cluster while a benchmark uses it.
type Loan struct {
	access etcd.Access
	remove func(context.Context) error // removes what the run wrote
	budget *storebudget.Budget
	run    string // its folder
	noted  string // the debt, as it was written down
	own    func(kind, what string) error
	err    io.Writer // stderr

	unanswered atomic.Int64 // grants of leases

	mu     sync.Mutex
	leases []int64
}

// tenant is a client that remembers the leases that it asked for.
type tenant struct {
	cluster.Client
	loan *Loan
}

// maxUnansweredGrants limits the leases that may exist although their grant got no answer. Clients ask again after each timeout, so
// without a limit they would pile up leases on a cluster that is already too slow.
const maxUnansweredGrants = 1000

// Do chooses the ID of a new lease itself, so that the lease can be revoked even if the answer is lost.
func (t *tenant) Do(ctx context.Context, r history.Request) history.Result {
	if r.Kind != history.Grant {
		return t.Client.Do(ctx, r)
	}
	l := t.loan
	if l.unanswered.Load() >= maxUnansweredGrants {
		return history.Result{Outcome: history.Fail, Error: history.Unsent + "too many lease grants got no response"}
	}
	r.Lease = cmp.Or(r.Lease, newLeaseID())
	result := t.Client.Do(ctx, r)
	if result.Outcome == history.Unknown {
		l.unanswered.Add(1)
	}
	if result.Outcome != history.Fail {
		l.mu.Lock()
		l.leases = append(l.leases, r.Lease)
		l.mu.Unlock()
	}
	return result
}

func (l *Loan) requestedLeases() []int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.leases)
}

// newLeaseID returns a positive ID. It doesn't depend on the run's seed, because it must differ from the leases of all other runs.
func newLeaseID() int64 {
	var random [8]byte
	rand.Read(random[:])
	return int64(binary.BigEndian.Uint64(random[:])>>1) | 1
}

// note writes down what it takes to remove the run's keys, before there are any.
func (l *Loan) note(e *Cluster, d Debt) error {
	endpoints := slices.Clone(l.access.Endpoints)
	for i, endpoint := range endpoints {
		if path := socketOf(endpoint); path != "" {
			endpoints[i] = strings.TrimSuffix(endpoint, path) + followup.Absolute(path)
		}
	}
	d.Endpoints, d.Files = endpoints, l.access.Files
	d.User, d.PasswordFile = l.access.User, followup.Absolute(e.PasswordFile)
	data, err := json.Marshal(d)
	if err != nil {
		return err
	}
	l.noted = string(data)
	return l.own(borrowedKind, l.noted)
}

// Repay removes what the run wrote, and notes that nothing is left. If it cannot, it says where the keys are.
func (l *Loan) Repay(ctx context.Context) error {
	if err := l.remove(storebudget.With(ctx, l.budget)); err != nil {
		state := "are still"
		if errors.Is(err, storebudget.ErrLateWrites) {
			state = "may reappear"
		}
		fmt.Fprintf(l.err, "whitewater: the benchmark's keys (they start with %s) %s on %s; once the error is fixed, remove them with\n   %s cleanup%s\n",
			l.access.Prefix, state, strings.Join(l.access.Endpoints, ","), followup.Invocation(), followup.StoreOption(filepath.Dir(filepath.Dir(l.run))))
		return fmt.Errorf("remove the benchmark's keys: %w", err)
	}
	return l.own(returnedKind, l.noted)
}

// debts are the borrowed clusters on which the run in a folder may have left something.
func debts(path string) ([]string, error) { return Unsettled(path, borrowedKind, returnedKind) }

// Unsettled are a run's notes of one kind without a later note that settles them.
func Unsettled(path, open, settled string) (all []string, err error) {
	things, err := store.Owned(path)
	for _, t := range things {
		switch t.Kind {
		case open:
			all = append(all, t.What)
		case settled:
			all = slices.DeleteFunc(all, func(what string) bool { return what == t.What })
		}
	}
	return all, err
}

// SettleDebts removes what a killed run left on existing clusters, and says what it removed. The flags are
// those of bench; a password is in none of the run's files.
func (e *Cluster) SettleDebts(ctx context.Context, path string) (said []string, err error) {
	noted, err := debts(path)
	if err != nil || len(noted) == 0 {
		return nil, err
	}
	run, err := store.Open("", path)
	if err != nil {
		return nil, err
	}
	for _, what := range noted {
		var d Debt
		if err := json.Unmarshal([]byte(what), &d); err != nil {
			return said, fmt.Errorf("read %s: %w", run.File(store.OwnedFile), err)
		}
		line, err := e.settle(ctx, run, d)
		if err != nil {
			return said, fmt.Errorf("remove the keys of run %s from %s: %w", run.ID(), strings.Join(d.Endpoints, ","), err)
		}
		said = append(said, line)
		if err := run.Own(returnedKind, what); err != nil {
			return said, err
		}
	}
	return said, nil
}

// settle removes what a run left on one cluster, and says what that was.
func (e *Cluster) settle(ctx context.Context, run *store.Run, d Debt) (string, error) {
	access, err := e.AccessTo(d)
	if err != nil {
		return "", err
	}
	budget := storebudget.New(d.Rate)
	defer budget.Connections.Close()
	ctx = storebudget.With(ctx, budget)
	if d.Target != "" {
		return settleTargetFile(ctx, run, d, access)
	}
	leases, err := grantedLeases(run)
	if err != nil {
		return "", err
	}
	removed, others, err := etcd.Remove(ctx, access, etcd.Leftover{Cluster: d.Cluster, Mark: markOf(run.ID()), Leases: leases})
	line := fmt.Sprintf("removed from %s: keys %d, leases %d", strings.Join(d.Endpoints, ","), removed, len(leases))
	if others > 0 {
		line += fmt.Sprintf("; keys that start with %s and are not the run's: %d, left alone", Prefix, others)
	}
	return line, err
}

// AccessTo is how to reach a cluster that a run noted. Flags of this call come before what was noted.
func (e *Cluster) AccessTo(d Debt) (etcd.Access, error) {
	again := *e
	again.Endpoints = d.Endpoints
	again.Files = cmp.Or(e.Files, d.Files)
	again.User = cmp.Or(e.User, d.User)
	again.PasswordFile = cmp.Or(e.PasswordFile, d.PasswordFile)
	if d.User == "" && e.User == "" {
		again.Password, again.PasswordFile = "", "" // the variable may be meant for another cluster
	}
	return again.access()
}

// grantedLeases are those that a run was granted, as far as it lived to write them down. Any other ends by itself.
func grantedLeases(run *store.Run) (leases []int64, err error) {
	_, err = run.Records(func(r history.Record) error {
		if r.Return != nil && r.Return.Request.Kind == history.Grant && r.Return.Result.Outcome == history.OK {
			leases = append(leases, r.Return.Result.Lease)
		}
		return nil
	})
	return leases, err
}

// leftBy names the stored run that wrote keys with such a value, and says if it is still running; "" = none wrote them.
func leftBy(root, value string) (run string, running bool) {
	entries, err := store.List(root)
	if err != nil {
		return "", false
	}
	for _, e := range entries {
		if owes, err := debts(e.Path); err == nil && len(owes) > 0 && strings.HasPrefix(value, markOf(e.ID)) {
			return e.ID, store.Running(e.Path)
		}
	}
	return "", false
}
