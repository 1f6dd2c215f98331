package simulation

import (
	"context"
	"encoding/json"
	"errors"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/simulation/counting"
	"github.com/whitewater-kv/whitewater/internal/simulation/inside"
	"github.com/whitewater-kv/whitewater/internal/simulation/simulated"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// prepared is a run with its programs built.
type prepared struct {
	meta     history.Meta
	schedule nemesis.Schedule
	job      []byte
	plan     simulated.Plan
	warnings []string // about slow places that this build lacks
	tool     *toolchain
	version  string             // simulate.version
	programs map[string]program // by their names in the simulation
	here     string             // the folder of the target file; "" = there is none
	folders  map[string]string  // those of other builds, by their links
	orders   *counting.Orders   // nil = work isn't counted
	tracing  *tracing           // nil = no program is traced

	memoryPerOperation int64
	hasSecrets         bool // the job has some, or a Compose file's variables
}

// harnessName is the name of the harness among the programs.
const harnessName = "harness"

func (s *Simulator) prepare(ctx context.Context, cfg Config) (*prepared, error) {
	if s.Source == nil || cfg.Scenario == nil || cfg.Store == "" {
		return nil, errors.New("simulation: Simulator.Source, Config.Scenario, and Config.Store are required")
	}
	if err := Check(cfg.Scenario, cfg.Target); err != nil {
		return nil, err
	}
	if err := cfg.Scenario.Validate(scenarios.Names{}); err != nil {
		return nil, err
	}
	plan, err := harness.Resolve(cfg.Scenario, "")
	if err != nil {
		return nil, err
	}
	p := &prepared{meta: plan.Meta, schedule: plan.Schedule, memoryPerOperation: memoryPerOperation(cfg.Scenario)}
	if cfg.Schedule != nil {
		p.schedule = cfg.Schedule
	}
	if err := p.checkSchedule(cfg.Scenario); err != nil {
		return nil, err
	}
	if cfg.Target != nil {
		cfg.Target = withVersion(cfg.Target, s.version)
		own := cfg.Target.OwnBuild()
		p.here, p.folders, p.version = own.Folder, otherFolders(cfg.Target), own.Simulate.Version
		p.hasSecrets = own.Compose != nil || len(cfg.Target.AllSecrets()) > 0
	}
	if err := fit.ProvideImages(ctx, cfg.Target, s.Building); err != nil {
		return nil, err
	}
	p.tracing, err = s.planTracing(cfg)
	if err != nil {
		return nil, err
	}
	sources, err := sourcesOf(cfg, p.schedule)
	if err != nil {
		return nil, err
	}
	if s.counts(cfg.Scenario) {
		if err := p.planCounting(cfg, sources, s.Workers != nil); err != nil {
			return nil, err
		}
	}
	if p.programs, p.tool, err = s.provideAll(ctx, sources); err != nil {
		return nil, err
	}
	if err := p.setVariables(cfg.Scenario); err != nil {
		return nil, err
	}
	p.plan.Inventories = cfg.Scenario.Checker.Leaks
	p.plan.BusyLoops = cfg.Target == nil // other stores than etcd may poll on purpose
	if err := p.makePlan(&cfg.Scenario.Timing); err != nil {
		return nil, err
	}
	if cfg.Halt != nil {
		p.plan.HaltAt, p.plan.Trace = cfg.Halt.At.UnixNano(), true
	}
	inner := essence(cfg.Scenario)
	renameBuilds(&inner.Target, cfg)
	job := inside.Job{Scenario: string(inner.YAML()), Schedule: p.schedule.String(), Store: simulatedStore(cfg)}
	job.Counted = p.orders != nil && !p.orders.Probe
	if job.Store != nil {
		server := p.programs[inside.Server]
		job.Store.Simulate.Version, job.Store.Goals = server.Version, server.goals
	}
	p.job, err = json.Marshal(job)
	return p, err
}

func (p *prepared) checkSchedule(s *scenarios.Scenario) error {
	for _, step := range p.schedule {
		if err := checkFault(step.Fault); err != nil {
			return err
		}
	}
	switch {
	case !s.Checker.PowerCuts:
	case !traits.Of(s.Target.Name).Has(traits.Processes):
		return harness.ErrNoPowerCuts
	case harness.Unrecordable(s, p.schedule):
		return harness.ErrOtherFiles
	}
	return nil
}

// essence returns a scenario without what has no effect on a run, and without paths. Scenarios that only differ in that give the same history.
// The timing is left out, too, because it goes into the plan, and so are the variables, which are in the server's binary.
func essence(s *scenarios.Scenario) *scenarios.Scenario {
	e := *s
	e.Doc, e.Expect, e.Timing, e.Target.Variables = "", scenarios.Pass, scenarios.Timing{}, nil
	e.Finding = scenarios.Finding{}
	if traits.Of(e.Target.Name).Has(traits.EtcdServer) {
		e.Target.Binary, e.Target.Etcd = path.Join(inside.Programs, inside.Server), ""
	}
	if scenarios.IsTargetFile(e.Target.Name) {
		e.Target.Name, e.Target.Binary = target.SourceFile, ""
	}
	if !e.Abort.Claims {
		e.Claims = nil
	}
	return &e
}

// simulatedStore returns the store of a run with the programs and paths of a simulation, or nil if it has no target file.
func simulatedStore(cfg Config) *target.Store {
	if cfg.Target == nil {
		return nil
	}
	traced := fit.TracedOf(cfg.Scenario, cfg.Target)
	if len(cfg.Target.Builds) == 0 {
		return simulatedBuild(target.Build{Store: cfg.Target, Own: true}, 0, traced)
	}
	builds := slices.Clone(cfg.Target.Builds)
	for i, b := range builds {
		builds[i].Store = simulatedBuild(b, i, traced)
	}
	return target.Across(builds)
}

// simulatedBuild is simulatedStore for one build.
func simulatedBuild(b target.Build, place int, traced fit.Traced) *target.Store {
	s := *b.Store
	if s.Described != nil {
		s.Described = withReachableProto(*s.Described, s.Folder)
	}
	s.Doc, s.Source, s.Folder = "", nil, folderLink(b, place)
	if !traced.Client {
		s.Client = path.Base(s.Simulate.Client)
	}
	s.Simulate = target.Packages{}
	redirectCommands(&s, serverName(b, place), fit.TracesServer(b.Store))
	return &s
}

// withReachableProto returns an API whose .proto file can be read in a simulation. folder is that of its target file.
func withReachableProto(api described.API, folder string) *described.API {
	switch file := strings.TrimPrefix(api.Proto, "{here}/"); {
	case filepath.IsAbs(file):
		api.Proto = hostLink + file
	case file != "" && !filepath.IsLocal(file):
		api.Proto = hostLink + filepath.Join(folder, file)
	}
	return &api
}
