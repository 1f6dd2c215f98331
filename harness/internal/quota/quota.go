// Package quota fits a run's budget to the capacity of an existing cluster.
package quota

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/internal/reporting/around"
	"github.com/whitewater-kv/whitewater/internal/stores/storebudget"
	"github.com/whitewater-kv/whitewater/internal/text/units"
)

// Quota is what the caller knows about the space in an existing cluster. The zero value will do.
type Quota struct {
	// Bytes is the members' quota. If a member reports a smaller one, that one counts.
	Bytes int64
	// WrittenBytes is what earlier runs of a series wrote. It matters if the members don't report the size of their databases.
	WrittenBytes int64
}

const (
	// usablePercent is the part of the quota up to which a run lets a database grow. The rest is for the cluster's other clients.
	usablePercent = 80
	// blindPercent is the part of the quota that may be written if the size of a database, or the limit of its memory, is unknown.
	blindPercent = 5
	// measureEvery is the time between two measurements of a database.
	measureEvery = 250 * time.Millisecond
	// commitWait is long enough for etcd to commit the last writes to its database, which it does every 100 ms.
	commitWait = 200 * time.Millisecond
	// stopPercent is the part of a memory limit at which the load stops. Our own keys and connections stay below it.
	stopPercent = 90
)

// Guard keeps a load from filling an existing cluster. It measures the members' databases, and sets the budget to the
// room that is left. Measurements alone would come too late: a fast load writes hundreds of megabytes between two of them.
type Guard struct {
	cluster *cluster.Cluster
	given   Quota
	budget  *storebudget.Budget
	writes  forecast
	buffers int64 // the part of an in-memory store's room that is set aside for connections
	fitting int64 // see around.Space.FittingValueBytes

	mu        sync.Mutex
	databases []*database
}

// database is what is known about one member's database.
type database struct {
	node        history.NodeID
	first, last cluster.Capacity
	// answered is the budget's count from just before the last measurement. included is the count up to which that measurement is sure
	// to contain the writes.
	answered, included int64
}

// NewGuard checks that an existing cluster has the capacity for a plan, and sets the budget's limits. If the plan writes, it returns the
// guard of the cluster's space, even with an error. stop ends the load. budget is nil for a launched cluster.
func NewGuard(ctx context.Context, c *cluster.Cluster, plan *plans.Plan, budget *storebudget.Budget, given Quota, stop func()) (*Guard, error) {
	if budget == nil {
		return nil, nil
	}
	readOnly := plan.Meta.ExistingKeys != ""
	g := &Guard{cluster: c, given: given, budget: budget}
	for _, node := range c.Nodes {
		capacity, err := c.Capacity(ctx, node)
		if err != nil && !readOnly { // serializable reads also work with a learner, or without a leader
			return nil, &cluster.EnvironmentError{Doing: "measure the database", Err: err}
		}
		g.databases = append(g.databases, &database{node: node, first: capacity, last: capacity})
	}
	if !readOnly {
		if err := g.limitSpace(plan, stop); err != nil {
			return g, err
		}
	}
	for _, d := range g.databases {
		if err := g.limitConnections(plan, d); err != nil {
			return nil, err
		}
	}
	if readOnly {
		return nil, nil
	}
	return g, nil
}

// limitSpace returns an error unless the plan's known writes fit.
func (g *Guard) limitSpace(plan *plans.Plan, stop func()) error {
	d := g.fullest()
	storage, horizon := storebudget.Opaque, plans.NoTimeLimit
	if d.first.InMemory {
		storage = storebudget.InMemory
	} else if g.cluster.Dial != nil { // the driver has a client for etcd's API
		storage = storebudget.Revisions
	}
	if storage == storebudget.Revisions && d.first.DBBytes > 0 {
		horizon = compactionHorizon
	}
	g.writes = forecastOf(plan, storage, horizon)
	room, needed := g.room(d), g.writes.bytes()
	if d.first.InMemory {
		g.buffers = max(0, room-needed) / 2
	}
	g.budget.LimitSpace(storage, plans.KeySpace(plan.Loads), stop)
	g.update()
	if sign := g.budget.Spending().Full; sign != "" {
		return errors.New("the load wasn't started: " + describeFull(sign))
	}
	reusable := d.last.DBBytes - cmp.Or(d.last.InUseBytes, d.last.DBBytes)
	if room > g.writes.margin() && needed <= room+reusable {
		return nil
	}
	g.budget.Exhaust()
	if room <= 0 && d.last.DBBytes > 0 {
		return fmt.Errorf("the load wasn't started, because the database is nearly full: %s", g.describe(d))
	}
	g.fitting = g.writes.fittingValueBytes(room)
	return fmt.Errorf("the load wasn't started, because it needs up to %s and there is room for %s: %s",
		units.Approximate(needed), units.Approximate(max(0, room)), g.describe(d))
}

// Watch measures the databases until the returned function is called, which also finishes the guard. g may be nil.
func (g *Guard) Watch(ctx context.Context) (finish func() error) {
	if g == nil {
		return func() error { return nil }
	}
	watching, cancel := context.WithCancel(ctx)
	var measuring sync.WaitGroup
	for _, d := range g.databases {
		measuring.Go(func() { sleep.Every(watching.Done(), measureEvery, func() { g.measure(watching, d) }) })
	}
	return func() error {
		cancel()
		measuring.Wait()
		return g.finish(ctx)
	}
}

// measure updates what is known about a database. If the member doesn't answer, its last size stands, and all writes since then count in full.
func (g *Guard) measure(ctx context.Context, d *database) {
	answered := g.budget.Spending().Bytes
	now, err := g.cluster.Capacity(ctx, d.node)
	if err != nil || now.DBBytes == 0 && d.last.DBBytes > 0 {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	// The sizes change only when the member commits. A commit since the last measurement has included all that was answered before it. It has
	// also included writes that cost as much as the database has grown, or those would count twice.
	committed := now.DBBytes != d.last.DBBytes || now.InUseBytes != d.last.InUseBytes
	if committed && !now.InMemory {
		d.included = max(d.answered, min(answered, d.included+now.DBBytes-d.last.DBBytes))
	}
	d.last, d.answered = now, answered
	g.update()
}

// update sets the budget's room by the last measurements, and stops the load at any sign of a full store.
func (g *Guard) update() {
	g.budget.SetRoom(g.limit(g.fullest()))
	for _, d := range g.databases {
		quota, assumed := g.quota(d)
		switch {
		case d.last.Alarm:
			g.budget.StopBecauseFull(history.OutOfSpace)
		case d.evicted():
			g.budget.StopBecauseFull(evicting)
		case d.last.InMemory && !assumed && d.last.DBBytes > max(d.first.DBBytes, quota/100*stopPercent):
			g.budget.StopBecauseFull(nearLimit)
		}
	}
}

func (d *database) evicted() bool { return d.last.Evictions > d.first.Evictions }

// Evicted reports whether a member has dropped keys during the run, which may have been the run's own. g may be nil.
func (g *Guard) Evicted() bool {
	return g != nil && slices.ContainsFunc(g.databases, (*database).evicted)
}

// fullest is the database that leaves the load the least room.
func (g *Guard) fullest() *database {
	return slices.MinFunc(g.databases, func(a, b *database) int { return cmp.Compare(g.limit(a), g.limit(b)) })
}

// limit is the budget's room if only this database counted.
func (g *Guard) limit(d *database) int64 {
	return d.included + g.room(d) - g.writes.margin() - g.buffers
}

// room is by how much a database may grow beyond the writes that it includes.
func (g *Guard) room(d *database) int64 {
	quota, assumed := g.quota(d)
	switch {
	case d.last.DBBytes == 0:
		return quota/100*blindPercent - g.given.WrittenBytes
	case d.first.InMemory && assumed: // a container may have far less memory than its host, and the store can't tell
		return quota / 100 * blindPercent
	case d.first.InMemory:
		return quota/100*usablePercent - d.first.DBBytes
	}
	return quota/100*usablePercent - d.last.DBBytes
}

func (g *Guard) quota(d *database) (bytes int64, assumed bool) {
	reported, given := cmp.Or(d.last.QuotaBytes, d.first.QuotaBytes), g.given.Bytes
	if reported > 0 && given > 0 {
		return min(reported, given), false
	}
	return cmp.Or(reported, given, cluster.DefaultQuotaBytes), reported == 0 && given == 0
}

// describe explains the limit of a database.
func (g *Guard) describe(d *database) string {
	bytes, assumed := g.quota(d)
	endpoint, quota, size := g.cluster.Endpoints[d.node], units.Approximate(bytes), units.Approximate(d.last.DBBytes)
	switch {
	case d.last.DBBytes == 0 && assumed:
		return fmt.Sprintf("%s doesn't report its capacity, so a benchmark writes at most %s", endpoint, units.Approximate(bytes/100*blindPercent))
	case d.last.DBBytes == 0:
		return fmt.Sprintf("%s doesn't report the size of its database, so a benchmark writes at most %d%% of the quota of %s", endpoint, blindPercent, quota)
	case d.first.InMemory && assumed:
		return fmt.Sprintf("%s uses %s of memory and reports no limit, so a benchmark adds at most %s", endpoint, size, units.Approximate(g.room(d)))
	case d.first.InMemory:
		return fmt.Sprintf("%s uses %s of memory, and a benchmark stays below %d%% of its limit of %s", endpoint, size, usablePercent, quota)
	}
	return fmt.Sprintf("the database at %s has %s, and a benchmark stays below %d%% of the quota of %s", endpoint, size, usablePercent, quota)
}

// The signs of a full store that its measurements give.
const (
	evicting  = "the store reached its memory limit, and evicted keys"
	nearLimit = "the load ended early, because the store's memory use came close to its limit"
)

// describeFull explains the first sign of a full store.
func describeFull(sign string) string {
	switch sign {
	case history.OutOfSpace:
		return "the cluster has raised a NOSPACE alarm, and rejects all clients' writes until space is freed and the alarm is disarmed"
	case evicting, nearLimit:
		return sign
	}
	return "the store is full, and rejected a write: " + sign
}

// finish cleans up and measures the databases once more. It returns an error if the load was ended for lack of space.
func (g *Guard) finish(ctx context.Context) error {
	limit := g.describe(g.fullest())
	if g.cluster.CleanUp != nil {
		g.cluster.CleanUp()
	}
	_ = sleep.For(ctx, commitWait)
	parallel.Do(g.databases, func(_ int, d *database) { g.measure(ctx, d) })
	switch spent := g.budget.Spending(); {
	case spent.Full != "":
		return errors.New(describeFull(spent.Full))
	case spent.Exhausted:
		return fmt.Errorf("the load ended early, because further writes might fill the database: %s", limit)
	}
	return nil
}

// Space is what the run has done to the fullest database; nil if there is no guard.
func (g *Guard) Space() *around.Space {
	if g == nil {
		return nil
	}
	d, spent := g.fullest(), g.budget.Spending()
	s := &around.Space{BeforeBytes: d.first.DBBytes, AfterBytes: d.last.DBBytes, WrittenBytes: spent.Bytes, Revision: d.last.Revision,
		Stopped: spent.Exhausted || spent.Full != "", Alarm: spent.Full != "", InMemory: d.first.InMemory, FittingValueBytes: g.fitting}
	s.QuotaBytes, s.QuotaAssumed = g.quota(d)
	return s
}
