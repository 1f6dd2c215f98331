// Package faults has package nemesis carry out the schedule of a run, and sends the requests that make the faults' effects visible: probes
// for single faults, and witnesses for storms.
package faults

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// Injector carries out the schedule of a run.
type Injector struct {
	run       *live.Run
	exact     bool       // the load is sent as it is written, so it is never held back
	probes    *probes    // nil until they are needed
	witnesses *witnesses // nil = there is no storm, or it has none
	storm     stormCoverage
	bursts    bursts
	progress  progressChecks
	cutShort  bool        // a checkpoint or a progress check has ended the load
	unaimed   atomic.Bool // the gap of a fault that couldn't be aimed has been recorded

	witnessSenders map[history.NodeID][]*live.Sender // nil = the witnesses connect during the load
}

// Prepare returns the injector of a run. exact forbids it to hold back the load. The load would slow down the start of client programs, so
// those for faults are started now.
func Prepare(ctx context.Context, run *live.Run, exact bool) *Injector {
	defer run.Waits.For("the probes to connect")()
	in := &Injector{run: run, exact: exact, bursts: bursts{run: run}}
	if run.StartsPrograms() && run.Stormy && !run.Choices.NoProbes {
		in.witnessSenders = connectWitnesses(ctx, run)
	}
	if run.Plan.DialProbe == nil || !probed(run.Plan.Schedule) {
		return in
	}
	in.probes = newProbes(ctx, run, exact)
	spare, _ := run.DialEach(ctx, run.Dialler(nil), run.Cluster.Nodes) // without one, the fault tries again
	for _, client := range spare {
		if client != nil {
			client.Close()
		}
	}
	return in
}

// Run carries out the schedule, and then ends the load's overtime. ctx ends when the load has.
func (in *Injector) Run(ctx context.Context) {
	in.inject(ctx)
	if in.run.Overtime != nil && !in.run.Stormy {
		in.endOvertime(ctx)
	}
}

// inject carries out the schedule. Its times count from the beginning of the measured part.
func (in *Injector) inject(ctx context.Context) {
	run := in.run
	if len(run.Plan.Schedule) == 0 {
		return
	}
	if in.probes == nil && probed(run.Plan.Schedule) {
		in.probes = newProbes(ctx, run, in.exact)
	}
	defer in.probes.close()
	afterStorm, end := in.joinStorm(ctx)
	defer end()
	var ended atomic.Int64
	nemesis.Run(ctx, run.Cluster, run.Plan.Schedule, nemesis.Deps{
		Now:   run.Rec.Now,
		Until: run.Until,
		Start: run.LoadStart,
		Record: func(f history.Fault) {
			in.verifyFromOutside(&f)
			run.Rec.AddFault(f)
			run.Limiter.SeeFault(&f)
			in.accountForStorm(&f)
			in.accountForAim(&f)
			if f.End > 0 && !f.Beside && !f.Storm {
				ended.Add(1)
			}
		},
		Rand:    run.Plan.Seed.Stream("nemesis targets"),
		Probe:   in.probes.hook,
		Script:  run.Plan.Script,
		Ask:     in.probes.ask,
		Execute: executor(run),
		Insist:  run.Plan.Overtime > 0,
		Leader:  run.Reigns.Current,
		Startup: run.Startup,
		Drain:   run.Drains.Drain,

		Service:    in.service(),
		AfterStorm: afterStorm,
		Checkpoint: in.checkpoint,
		Progress:   in.checkProgress,
		Burst:      in.burst(),
	})
	// Faults never begin if earlier ones took too long. Of random ones, nine in ten test as much.
	planned := run.Plan.Schedule.Faults()
	if late := planned - int(ended.Load()); run.Plan.Random && late > 0 && late*10 <= planned {
		run.Log.Info("no time was left for the last faults", "faults", late)
		run.Rec.UpdateMeta(func(m *history.Meta) { m.Planned -= late })
	}
}

// burst returns what sends the bursts of a storm, or nil if the run may send nothing but its load.
func (in *Injector) burst() nemesis.Burst {
	if in.run.Choices.NoProbes {
		return nil
	}
	return in.bursts.send
}

const (
	// servedAgain is how many operations must succeed after the last fault.
	servedAgain = 15
	// lastWait is how long the load waits for that, in multiples of history.Tempo. If the election timeout isn't known, it may be long.
	lastWait, lastWaitIfUnknown = 8, 30
	// scarceWaits is how many times as long it waits if the store serves, but too few operations of some kind have succeeded.
	scarceWaits  = 4
	overtimeLook = 50 * time.Millisecond
)

// endOvertime is called after the last fault. It ends the load as soon as its planned time is up and enough operations have succeeded.
func (in *Injector) endOvertime(ctx context.Context) {
	run := in.run
	o, patience := run.Overtime, lastWait*run.Tempo()
	if run.Cluster.ElectionTimeout == 0 {
		patience = max(patience, lastWaitIfUnknown*time.Second)
	}
	if run.Stormy {
		patience = run.StormOvertime()
	}
	before, _ := o.Progress()
	calm := run.Rec.Now()
	from := max(run.Rec.Now(), run.End)
	latest := min(from+patience, run.LoadEnd())
	for next := run.End; run.Until(ctx, next) == nil && run.Rec.Now() < latest; next = run.Rec.Now() + overtimeLook {
		if served, enough := o.Progress(); served >= before+servedAgain && in.witnesses.ackedSince(calm) {
			if enough {
				break
			}
			latest = min(from+scarceWaits*patience, run.LoadEnd())
		}
	}
	if ctx.Err() == nil {
		o.EndAt(min(run.Rec.Now(), run.LoadEnd()))
	}
}

// Forming returns cluster.Spec.Forming for the faults that strike before the load, or nil if there are none.
func Forming(p *plans.Plan, rec *history.Recorder) func(context.Context, *cluster.Cluster) {
	if !p.Schedule.HitsFormation() {
		return nil
	}
	until := func(ctx context.Context, at time.Duration) error {
		_ = sleep.For(ctx, at-rec.Now())
		return ctx.Err()
	}
	return func(ctx context.Context, c *cluster.Cluster) {
		nemesis.RunForming(ctx, c, p.Schedule, nemesis.Deps{
			Now: rec.Now, Until: until, Start: rec.Now(), Record: rec.AddFault, Rand: p.Seed.Stream("forming targets"), Insist: true,
		})
	}
}
