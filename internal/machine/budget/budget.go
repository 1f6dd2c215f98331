// Package budget keeps the runs of this process within its limits on open files and processes.
//
// A run reserves what it expects to use before it launches its cluster, and extends that lease for each client that it adds. Connections
// that are idle or abandoned aren't budgeted: they are closed when descriptors become scarce. If the system refuses a resource even so,
// every lease learns of the shortage, so that no run blames its store.
//
// Without a lease, the package asks the system nothing. Simulations take none, so they don't depend on the limits.
package budget

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// Amount is a quantity of each resource. Processes include threads where the system counts those; see Tasks.
type Amount struct{ Files, Processes int }

// Plus returns the sum of two amounts.
func (a Amount) Plus(b Amount) Amount { return Amount{a.Files + b.Files, a.Processes + b.Processes} }

// Times returns a multiple of an amount.
func (a Amount) Times(n int) Amount { return Amount{a.Files * n, a.Processes * n} }

// Budget divides limits among leases. Its methods are safe for concurrent use.
type Budget struct {
	read  func() Limits
	dials atomic.Int64

	mu         sync.Mutex
	limits     Limits // as they were before the current leases
	leased     Amount
	leases     map[*Lease]struct{}
	waiting    int // calls of Reserve
	reclaimers map[Reclaimer]struct{}
}

// Process is the budget of this process. It is global because the limits are.
var Process = New(ReadLimits)

// New returns a budget for the limits that read returns.
func New(read func() Limits) *Budget {
	return &Budget{read: read, leases: map[*Lease]struct{}{}, reclaimers: map[Reclaimer]struct{}{}}
}

// Limits returns the limits that all leases share.
func (b *Budget) Limits() Limits {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.leases) == 0 { // otherwise, what the leases use would count twice
		b.limits = b.read()
	}
	return b.limits
}

// retryEvery is how often Reserve checks whether other runs have ended.
const retryEvery = 50 * time.Millisecond

// Reserve waits until an amount fits beside the other leases. The first lease is always granted, so callers check Limits first.
func (b *Budget) Reserve(ctx context.Context, need Amount) (*Lease, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.waiting++
	defer func() { b.waiting-- }()
	for len(b.leases) > 0 && b.limits.Exceeded(b.leased.Plus(need)) != nil {
		b.mu.Unlock()
		err := sleep.For(ctx, retryEvery)
		b.mu.Lock()
		if err != nil {
			return nil, fmt.Errorf("wait for other runs to finish: %w", err)
		}
	}
	l := &Lease{budget: b, held: need}
	b.leases[l], b.leased = struct{}{}, b.leased.Plus(need)
	return l, nil
}

// HasRoom reports whether another run as large as any current one would fit, and leave as much again for the clients that runs add.
func (b *Budget) HasRoom() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	for l := range b.leases {
		if b.limits.Exceeded(b.leased.Plus(l.held.Times(2))) != nil {
			return false
		}
	}
	return b.waiting == 0
}

// Lease is one run's part of a budget. A nil lease has no limit, and never sees a shortage.
type Lease struct {
	budget   *Budget
	held     Amount // guarded by the budget's mutex
	shortage atomic.Pointer[firstShortage]
}

// Extend adds an amount to the lease, or returns the limit that this would exceed.
func (l *Lease) Extend(more Amount) *LimitError {
	if l == nil || more == (Amount{}) {
		return nil
	}
	b := l.budget
	b.mu.Lock()
	defer b.mu.Unlock()
	if err := b.limits.Exceeded(b.leased.Plus(more)); err != nil {
		return err
	}
	l.held, b.leased = l.held.Plus(more), b.leased.Plus(more)
	return nil
}

// Release ends the lease.
func (l *Lease) Release() {
	if l == nil {
		return
	}
	b := l.budget
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.leases, l)
	l.held, b.leased = Amount{}, b.leased.Plus(l.held.Times(-1))
}
