package harness

import (
	"context"
	"errors"

	"github.com/whitewater-kv/whitewater/harness/internal/footprint"
	"github.com/whitewater-kv/whitewater/harness/internal/judge"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/machine/budget"
	"github.com/whitewater-kv/whitewater/internal/machine/room"
	"github.com/whitewater-kv/whitewater/internal/machine/winddown"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/internal/records/problems"
	"github.com/whitewater-kv/whitewater/internal/reporting/progress"
	"github.com/whitewater-kv/whitewater/store"
)

// Recorded is a run that was carried out, ready to be judged.
type Recorded = judge.Recorded

// Run launches a cluster, carries out the scenario on it and ends the cluster; nothing is left but the run's folder. When
// ctx ends, the load ends, and everything that proves how the run came out is still done. An error means that there is
// no run; what went wrong later is in the Recorded.
func Run(ctx context.Context, cfg Config) (*Recorded, error) {
	if err := cfg.check(); err != nil {
		return nil, err
	}
	plan, warnings, err := cfg.plan()
	if err != nil {
		return nil, err
	}
	if cfg.Progress == nil {
		cfg.Progress = progress.None
	}
	if !cfg.Simulated {
		cfg.Progress = &live.Waits{Display: cfg.Progress}
	}
	resources, adjusted, err := cfg.reserve(ctx, &plan)
	if err != nil {
		return nil, err
	}
	defer resources.Lease.Release()
	warnings = append(warnings, adjusted...)
	cfg.Streamed = cfg.Streamed && !cfg.Scenario.Checker.PowerCuts
	rec := history.NewRecorder(plan.Meta)
	if cfg.Streamed {
		rec = history.NewPassingRecorder(plan.Meta)
	}
	rec.Divide(0, plan.Meta.Generators+1)
	run, err := store.Create(cfg.Store, cfg.Scenario.Name, rec.History().Meta)
	if err != nil {
		return nil, err
	}
	plans.Name(&plan, run.ID())
	if cfg.Simulated {
		plans.Simulate(&plan)
	}
	rec.UpdateMeta(func(m *history.Meta) {
		m.Simulated = cfg.Simulated
		if !cfg.Simulated {
			m.Run = run.ID()
		}
	})
	if cfg.Began != nil {
		cfg.Began(run)
	}
	r := &Recorded{Run: run, Schedule: plan.Schedule, Client: cfg.Client}
	judge.Note(r, warnings...)
	if err := cfg.begin(r); err != nil {
		return nil, err
	}
	err = budget.Process.Observe(cfg.record(ctx, plan, resources, rec, r))
	resources.RecordShortage(rec)
	accountForLogs(run, rec)
	cfg.accountForSimulationOnly(rec)
	rec.End()
	if rest := rec.Drain(); len(rest) > 0 { // of a launch that failed
		err = errors.Join(err, run.Record(rest))
	}
	r.History = rec.History()
	if cfg.Streamed {
		if err := judge.ReadBack(context.WithoutCancel(ctx), r); err != nil {
			return nil, err
		}
	}
	empty := len(r.History.Ops) == 0 && (r.Stream == nil || r.Stream.Ops == 0)
	if early := ctx.Err() != nil && empty; err != nil && !early { // a run that was interrupted before its load isn't a problem of the environment
		r.Environment = problems.Line(err)
	}
	if cfg.Scenario.Checker.PowerCuts && err == nil && !empty {
		cfg.Progress.Event(rec.Now(), "replaying the members' file operations")
		if err := r.PowerCuts(winddown.Context(ctx), cfg.Scenario, cfg.Driver); err != nil {
			r.Environment = problems.Line(err)
		}
	}
	judge.Persist(r)
	return r, nil
}

// plan resolves the scenario, and fits it to the client program. It may replace the Scenario and the Client with changed copies.
func (cfg *Config) plan() (plan Plan, warnings []string, err error) {
	var gaps []*history.Coverage
	if cfg.Client != nil {
		if fitted, left := fit.UsualMix(cfg.Scenario, cfg.Client.Supports); left != nil {
			cfg.Scenario = fitted
			gaps = append(gaps, &fit.LeftOut(left, cfg.Client.BuiltIn != nil).Entries()[0])
		}
	}
	plan, err = Resolve(cfg.Scenario, "")
	if err != nil {
		return plan, nil, err
	}
	plan.Meta.Coverage = gaps
	if cfg.Client != nil && !cfg.Client.Concurrent {
		warnings = append(warnings, plans.Serialize(&plan, cfg.Scenario.Target.Nodes)...)
	}
	if cfg.Client != nil && cfg.Client.BuiltIn != nil {
		cfg.Client = ownBuiltIn(&plan, *cfg.Client)
	}
	if cfg.Schedule != nil {
		plan.Schedule, plan.Meta.Planned = cfg.Schedule, cfg.Schedule.Faults()
	}
	if Unrecordable(cfg.Scenario, plan.Schedule) {
		return plan, nil, ErrOtherFiles
	}
	if cfg.Generators > 1 {
		if err := Divisible(cfg.Scenario, cfg.Generators); err != nil {
			return plan, nil, err
		}
		plans.ChoicesOf(&plan).Generators, plan.Meta.Generators = cfg.Generators, cfg.Generators
	}
	return plan, warnings, nil
}

// begin writes down what is about to happen, and takes the measure of the disk.
func (cfg Config) begin(r *Recorded) error {
	if err := r.Run.Write(ScenarioFile, cfg.Scenario.YAML()); err != nil {
		return err
	}
	if err := r.Run.Write(ScheduleFile, []byte(r.Schedule.String())); err != nil {
		return err
	}
	took, err := room.TimeSyncs(r.Run.Path())
	if err != nil {
		return err
	}
	r.Fidelity.FsyncP50, r.Fidelity.FsyncP99 = footprint.Quantile(took, .5), footprint.Quantile(took, .99)
	return nil
}

// accountForSimulationOnly records a gap for each part of the scenario that only a simulation can carry out.
func (cfg Config) accountForSimulationOnly(rec *history.Recorder) {
	untested := func(name, gap string) {
		rec.AddCoverage(history.Coverage{Name: name, Needed: 1, Optional: true, Gap: gap})
	}
	if cfg.Scenario.Timing.Asked() {
		untested("timing", "the scenario's timing had no effect, because only simulations control timing")
	}
	if len(cfg.Scenario.Target.Variables) > 0 {
		untested("variables", "target.variables had no effect, because only simulations can set them")
	}
	if cfg.Scenario.Checker.Leaks && cfg.Inventory == nil {
		untested("leaks", "checker.leaks had no effect, because only simulations can count the members' resources")
	}
}
