// Package quota keeps a load from filling an existing cluster.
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
	"github.com/whitewater-kv/whitewater/harness/internal/plans"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/summary"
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
	// blindPercent is the part of the quota that may be written to a database of unknown size.
	blindPercent = 5
	// measureEvery is the time between two measurements of a database.
	measureEvery = 250 * time.Millisecond
	// commitWait is long enough for etcd to commit the last writes to its database, which it does every 100 ms.
	commitWait = 200 * time.Millisecond
	// rewrittenValues is how many values one commit may copy to new pages. A leaf of etcd's database holds up to four values of any size, and
	// both the load's last commit and the clean-up rewrite one.
	rewrittenValues = 8
)

// Guard keeps a load from filling an existing cluster. It measures the members' databases, and sets the workers' allowance to the
// room that is left. Measurements alone would come too late: a fast load writes hundreds of megabytes between two of them.
type Guard struct {
	cluster   *cluster.Cluster
	given     Quota
	allowance *Allowance
	margin    int64 // see rewrittenValues
	fitting   int64 // see summary.Space.FittingValueBytes

	mu        sync.Mutex
	databases []*database
}

// database is what is known about one member's database.
type database struct {
	node        history.NodeID
	first, last cluster.Capacity
	// answered is the allowance's count from just before the last measurement. included is the count up to which that measurement is sure
	// to contain the writes.
	answered, included int64
}

// NewGuard checks that an existing cluster has the capacity for a plan. If the plan writes, it returns the guard of the cluster's space, even
// with an error. stop ends the load.
func NewGuard(ctx context.Context, c *cluster.Cluster, plan *plans.Plan, given Quota, stop func()) (*Guard, error) {
	if c.Capacity == nil {
		return nil, nil
	}
	readOnly := plan.Meta.ExistingKeys != ""
	g := &Guard{cluster: c, given: given, allowance: NewAllowance(plan.Loads, stop), margin: rewrittenValues * plans.LargestPair(plan.Loads)}
	for _, node := range c.Nodes {
		capacity, err := c.Capacity(ctx, node)
		if err != nil && !readOnly { // serializable reads also work with a learner, or without a leader
			return nil, &cluster.EnvironmentError{Doing: "measure the database", Err: err}
		}
		if err := connectionsFor(plan, c.Endpoints[node], capacity); err != nil {
			return nil, err
		}
		g.databases = append(g.databases, &database{node: node, first: capacity, last: capacity})
	}
	if readOnly {
		return nil, nil
	}
	g.update()
	return g, g.roomFor(plan)
}

// Allowance returns what the workers must ask before they write; nil if there is no guard.
func (g *Guard) Allowance() *Allowance {
	if g == nil {
		return nil
	}
	return g.allowance
}

// roomFor returns an error if it is already clear that the plan's writes don't fit.
func (g *Guard) roomFor(plan *plans.Plan) error {
	if g.allowance.alarm.Load() {
		return errors.New("the load wasn't started: " + alarmRaised)
	}
	d := g.fullest()
	room := g.room(d)
	reusable := d.last.DBBytes - cmp.Or(d.last.InUseBytes, d.last.DBBytes)
	writes := forecastOf(plan)
	needed := writes.leastBytes() + g.margin
	if room > g.margin && needed <= room+reusable {
		return nil
	}
	g.allowance.exhausted.Store(true)
	if room <= 0 {
		return fmt.Errorf("the load wasn't started, because the database is nearly full: %s", g.describe(d))
	}
	g.fitting = writes.fittingValueBytes(room)
	return fmt.Errorf("the load wasn't started, because it needs at least %s and there is room for %s: %s",
		units.Approximate(needed), units.Approximate(room), g.describe(d))
}

// Watch measures the databases until the returned function is called, which also finishes the guard. g may be nil.
func (g *Guard) Watch(ctx context.Context) (finish func() error) {
	if g == nil {
		return func() error { return nil }
	}
	watching, cancel := context.WithCancel(ctx)
	var measuring sync.WaitGroup
	for _, d := range g.databases {
		measuring.Go(func() {
			tick := time.NewTicker(measureEvery)
			defer tick.Stop()
			for {
				select {
				case <-tick.C:
					g.measure(watching, d)
				case <-watching.Done():
					return
				}
			}
		})
	}
	return func() error {
		cancel()
		measuring.Wait()
		return g.finish(ctx)
	}
}

// measure updates what is known about a database. If the member doesn't answer, its last size stands, and all writes since then count in full.
func (g *Guard) measure(ctx context.Context, d *database) {
	answered := g.allowance.answered.Load()
	now, err := g.cluster.Capacity(ctx, d.node)
	if err != nil || now.DBBytes == 0 && d.last.DBBytes > 0 {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	// The sizes change only when the member commits. A commit since the last measurement has included all that was answered before it.
	if now.DBBytes != d.last.DBBytes || now.InUseBytes != d.last.InUseBytes {
		d.included = d.answered
	}
	d.last, d.answered = now, answered
	g.update()
}

// update sets the allowance by the last measurements.
func (g *Guard) update() {
	g.allowance.Set(g.limit(g.fullest()))
	if slices.ContainsFunc(g.databases, func(d *database) bool { return d.last.Alarm }) {
		g.allowance.raiseAlarm()
	}
}

// fullest is the database that leaves the load the least room.
func (g *Guard) fullest() *database {
	return slices.MinFunc(g.databases, func(a, b *database) int { return cmp.Compare(g.limit(a), g.limit(b)) })
}

// limit is the allowance's limit if only this database counted.
func (g *Guard) limit(d *database) int64 { return d.included + g.room(d) - g.margin }

// room is by how much a database may grow beyond its last measurement.
func (g *Guard) room(d *database) int64 {
	quota, _ := g.quota(d)
	if d.last.DBBytes == 0 {
		return quota/100*blindPercent - g.given.WrittenBytes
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
	bytes, _ := g.quota(d)
	endpoint, quota := g.cluster.Endpoints[d.node], units.Approximate(bytes)
	if d.last.DBBytes == 0 {
		return fmt.Sprintf("%s doesn't report the size of its database, so a benchmark writes at most %d%% of the quota of %s", endpoint, blindPercent, quota)
	}
	return fmt.Sprintf("the database at %s has %s, and a benchmark stays below %d%% of the quota of %s",
		endpoint, units.Approximate(d.last.DBBytes), usablePercent, quota)
}

const alarmRaised = "the cluster has raised a NOSPACE alarm, and rejects all clients' writes until space is freed and the alarm is disarmed"

// finish cleans up and measures the databases once more. It returns an error if the load was ended for lack of space.
func (g *Guard) finish(ctx context.Context) error {
	if g.cluster.CleanUp != nil {
		g.cluster.CleanUp()
	}
	_ = sleep.For(ctx, commitWait)
	var measuring sync.WaitGroup
	for _, d := range g.databases {
		measuring.Go(func() { g.measure(ctx, d) })
	}
	measuring.Wait()
	switch {
	case g.allowance.alarm.Load():
		return errors.New(alarmRaised)
	case g.allowance.exhausted.Load():
		return fmt.Errorf("the load ended early, because further writes might fill the database: %s", g.describe(g.fullest()))
	}
	return nil
}

// Space is what the run has done to the fullest database; nil if there is no guard.
func (g *Guard) Space() *summary.Space {
	if g == nil {
		return nil
	}
	d, spent := g.fullest(), g.allowance.Spending()
	s := &summary.Space{BeforeBytes: d.first.DBBytes, AfterBytes: d.last.DBBytes, WrittenBytes: spent.Answered, Revision: d.last.Revision,
		Stopped: spent.Exhausted || spent.Alarm, Alarm: spent.Alarm, FittingValueBytes: g.fitting}
	s.QuotaBytes, s.QuotaAssumed = g.quota(d)
	return s
}
