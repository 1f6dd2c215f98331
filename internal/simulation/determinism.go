package simulation

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/machine/cache"
	"github.com/whitewater-kv/whitewater/internal/simulation/tracer"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/internal/text/jsonfile"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// A traced program can get at sources of randomness that the tracer doesn't know. So before the first run of a build, a short scenario is
// run twice with one seed, and all system calls are compared.

// determinism is the result of that check.
type determinism struct {
	// Inexact says where the runs differ, or why they couldn't be compared; "" = they are the same.
	Inexact string      `json:"inexact,omitempty"`
	Mapped  string      `json:"mapped,omitempty"`  // as in tracer.Report
	Written string      `json:"written,omitempty"` // likewise
	Served  bool        `json:"served"`            // requests have succeeded at the end of the run
	Host    tracer.Host `json:"host"`              // the result holds while this doesn't change
}

// determinismChecks has the results of one Simulator, by store.
type determinismChecks struct {
	mu      sync.Mutex
	results map[string]determinism
}

// DiskObstacle returns why the members of a run can't have simulated disks, or nil. That may take a short run of a traced server. It leaves
// all other errors to Run.
func (s *Simulator) DiskObstacle(ctx context.Context, cfg Config) error {
	if !fit.TracedOf(cfg.Scenario, cfg.Target).Server {
		return nil
	}
	if mapped := s.checkDeterminism(ctx, cfg).Mapped; mapped != "" {
		return &capability.Lack{Reason: "the server makes its mapping of " + mapped + " writable with mprotect, which bypasses the simulated disk"}
	}
	return nil
}

// TracingDrawback returns why many traced runs of a store would be worse than real ones, or nil. It runs the determinism check.
func (s *Simulator) TracingDrawback(ctx context.Context, cfg Config) error {
	if cfg.Target != nil && len(cfg.Target.Secrets) > 0 {
		return errors.New("a simulation would keep the target file's secrets in a temporary file; add --simulate to allow that")
	}
	switch result := s.checkDeterminism(ctx, cfg); {
	case result.Written != "":
		return fmt.Errorf("the store writes to %s, which parallel simulations would share", result.Written)
	case result.Inexact != "":
		return errors.New(result.Inexact)
	case !result.Served:
		return errors.New("the store served no requests at the end of a short traced run")
	}
	return s.DiskObstacle(ctx, cfg)
}

func (s *Simulator) checkDeterminism(ctx context.Context, cfg Config) determinism {
	checks, t := &s.determinism, &cfg.Scenario.Target
	checks.mu.Lock()
	defer checks.mu.Unlock()
	key := fmt.Sprintln(t.Name, t.Binary, t.Client)
	if result, known := checks.results[key]; known {
		return result
	}
	result, err := s.cachedDeterminism(ctx, Config{Scenario: ShortScenario(cfg), Target: cfg.Target.OwnBuild(), Store: cmp.Or(cfg.Store, ".")})
	if err != nil {
		reason, _, _ := strings.Cut(err.Error(), "\n")
		result.Inexact = "the determinism check couldn't run: " + reason
	}
	if checks.results == nil {
		checks.results = map[string]determinism{}
	}
	checks.results[key] = result
	return result
}

// ShortScenario has the store and the requests of a run, a light load, and one restart.
func ShortScenario(cfg Config) *scenarios.Scenario {
	s, from := scenarios.Default(), cfg.Scenario
	s.Seed, s.Target = 1, from.Target
	s.Target.UpgradeFrom, s.Target.Upgrades, s.Target.FileSystem = "", nil, ""
	s.Load.Level, s.Load.Workloads, s.Load.Mix = from.Load.Level, []string{"register"}, map[string]int{"read": 1, "write": 1}
	s.Load.Rate, s.Load.Duration, s.Load.Warmup, s.Load.Clients = 20, 3*time.Second, 0, units.Count{N: s.Target.Nodes}
	s.Faults.Random = nil
	if mayKill(cfg.Target) {
		s.Faults.At = []scenarios.Step{{T: time.Second, Do: "kill", Target: "n1", For: time.Second / 2}}
	}
	return s
}

// mayKill reports whether the members of a store, or of etcd for nil, are killed unless the user says otherwise.
func mayKill(s *target.Store) bool {
	return s == nil || cmp.Or(fit.Impossible(s, "kill", true), fit.Unasked(s, "kill")) == nil
}

// cachedDeterminism only keeps a result that has passed, because the user may remove the cause of any other one.
func (s *Simulator) cachedDeterminism(ctx context.Context, cfg Config) (result determinism, err error) {
	p, err := s.prepare(ctx, cfg)
	if err != nil {
		return result, err
	}
	dir, err := cache.Dir("determinism")
	if err != nil {
		return result, err
	}
	identity, err := json.Marshal(p.record())
	if err != nil {
		return result, err
	}
	path := filepath.Join(dir, p.tool.sum(string(identity)))
	if cache.Use(path) && jsonfile.Read(path, &result) == nil && len(result.Host.Changes(p.tracing.host)) == 0 {
		return result, nil
	}
	s.say("checking that this build runs deterministically")
	scratch, err := cache.Scratch(dir)
	if err != nil {
		return determinism{}, err
	}
	defer os.RemoveAll(scratch)
	result, err = s.runTwice(ctx, p, scratch)
	if err == nil && result.Inexact == "" {
		cache.DropUnused(dir)
		text, _ := json.Marshal(result)
		_ = os.WriteFile(path, text, 0o644) // without it, the next command checks again
	}
	return result, err
}

func (s *Simulator) runTwice(ctx context.Context, p *prepared, scratch string) (result determinism, err error) {
	p.tracing.config.LogCalls = true
	var runs [2]*store.Run
	for i := range runs {
		runs[i], err = store.Create(scratch, fmt.Sprint("run-", i), p.meta)
		if err != nil {
			return result, err
		}
		defer runs[i].Finish()
		// Each run gets another CPU, because later runs do, too. A program may notice that if CPUID can't be trapped.
		f := &follower{processor: nthProcessor(i)}
		err = p.carryOut(ctx, runs[i], f)
		result.Mapped, result.Written = p.tracing.report.Mapped, p.tracing.report.Written
		if err != nil || ctx.Err() != nil || !f.worked {
			return result, cmp.Or(err, ctx.Err(), errors.New("the cluster didn't start"))
		}
	}
	result.Host, result.Served = p.tracing.host, servedAtEnd(runs[0])
	where := tracer.FirstDifferentCall(runs[0].File(callLogsDir), runs[1].File(callLogsDir))
	line, err := FirstDifference(runs[0], runs[1])
	if where == "" && line != nil {
		where = fmt.Sprintf("in line %d of their histories", line.Line)
	}
	if where != "" {
		result.Inexact = "two runs with the same seed first differ " + where + p.tracing.likelyCause()
	}
	return result, err
}

// servedAtEnd reports whether any operation in the last quarter of a run has succeeded.
func servedAtEnd(run *store.Run) bool {
	h, err := run.History()
	return err == nil && slices.ContainsFunc(h.Ops[len(h.Ops)*3/4:], func(op history.Op) bool { return op.Result.Outcome == history.OK })
}

// callLogsDir is the directory of such a run that has the tracers' files.
const callLogsDir = "calls"

func (t *tracing) likelyCause() string {
	switch {
	case t.report.Written != "":
		return "; the store writes to " + t.report.Written + ", which outlives a run"
	case !t.config.TrapsCPUID():
		return "; this machine can't trap CPUID, so the store may use RDRAND"
	}
	return ""
}
