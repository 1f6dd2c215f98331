package simulation

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/simulation/counting"
	"github.com/whitewater-kv/whitewater/internal/simulation/inside"
	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/internal/text/jsonfile"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// counts reports whether the work of a scenario is counted.
func (s *Simulator) counts(scenario *scenarios.Scenario) bool {
	stated, _ := harness.ParseClaims(scenario.Claims) // Check has reported an error
	return s.Count || slices.ContainsFunc(stated, func(c claims.Claim) bool { return c.Metric.Counted })
}

// planCounting makes the server among some sources one that counts its work.
func (p *prepared) planCounting(cfg Config, sources []named, elsewhere bool) error {
	const what = "counting work"
	server, timing := slices.IndexFunc(sources, func(n named) bool { return n.as == inside.Server }), &cfg.Scenario.Timing
	switch {
	case server < 0:
		return impossible(what, "this store has no separate server binary")
	case len(p.schedule) > 0:
		return impossible(what+" under faults", "remove the scenario's faults")
	case timing.Races || len(timing.Slow)+len(timing.Branch.Slow) > 0 || cfg.Halt != nil:
		return impossible(what+" with races, slow places, or a halt", "the instrumentation changes the server's machine code")
	case elsewhere:
		return impossible(what+" on other machines", "remove the claims about work metrics")
	}
	sources[server].counted, p.orders = true, &counting.Orders{Probe: cfg.probe}
	return nil
}

// cached is toolchain.cached, and rewrites a server that counts its work.
func (s *Simulator) cached(from source, sum string, build func(scratch, out string) error) (program, error) {
	if !from.counted {
		return s.tool.cached(sum, build)
	}
	method, err := s.method()
	if err != nil {
		return program{}, err
	}
	return s.tool.cached(s.tool.sum(sum, method), func(scratch, out string) error {
		if err := build(scratch, out); err != nil {
			return err
		}
		binary, err := os.ReadFile(out)
		if err == nil {
			binary, err = counting.Rewrite(binary)
		}
		if err != nil {
			return fmt.Errorf("instrument the binary to count work: %w", err)
		}
		return os.WriteFile(out, binary, 0o755)
	})
}

// method identifies the source code that decides what is counted.
func (s *Simulator) method() (string, error) {
	sum := sha256.New()
	for _, dir := range []string{"internal/simulation/overlay", "internal/simulation/counting"} {
		err := fs.WalkDir(s.Source, dir, func(name string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() || strings.HasSuffix(name, "_test.go") || strings.Contains(name, "/testdata/") {
				return err
			}
			text, err := fs.ReadFile(s.Source, name)
			sum.Write(text)
			return err
		})
		if err != nil {
			return "", err
		}
	}
	return short([sha256.Size]byte(sum.Sum(nil))), nil
}

// writeWork turns the samples of a run into its files about work. What keeps it from that makes the run's verdict ENVIRONMENT.
func (s *Simulator) writeWork(ctx context.Context, p *prepared, cfg Config, recorded *harness.Recorded) {
	run := recorded.Run
	defer os.Remove(run.File(CountersFile))
	if recorded.Environment != "" || ctx.Err() != nil {
		return
	}
	tally, err := p.count(run)
	if err == nil {
		err = s.probe(ctx, cfg, tally)
	}
	counts := work.Counts{Go: p.tool.version}
	if err == nil {
		counts.Operations, counts.Values = tally.Operations, tally.Values
		counts.Method, err = s.method()
	}
	if err == nil {
		err = errors.Join(jsonfile.Write(run.Write, work.CountsFile, counts), run.Write(work.ProfileFile, tally.Profile().Encode()))
	}
	switch {
	case err == nil:
		for _, text := range tally.Warnings {
			recorded.Warn(text)
		}
	case errors.Is(err, counting.ErrNoOperations) || ctx.Err() != nil:
		recorded.Warn("the work wasn't counted: " + err.Error())
	default:
		recorded.Environment = "count the work: " + err.Error()
	}
}

func (p *prepared) count(run *store.Run) (*counting.Tally, error) {
	server, err := p.programs[inside.Server].counter()
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", p.programs[inside.Server].Title, err)
	}
	h, err := run.History()
	if err != nil {
		return nil, err
	}
	samples, err := os.Open(run.File(CountersFile))
	if err != nil {
		return nil, err
	}
	defer samples.Close()
	return server.Count(samples, h)
}

// probe simulates the same cluster with single operations, to learn what they wait for. That run isn't kept.
func (s *Simulator) probe(ctx context.Context, cfg Config, tally *counting.Tally) error {
	scratch, err := os.MkdirTemp("", "whitewater-probe-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	cfg = Config{Scenario: probeOf(cfg.Scenario, tally.Kinds()), Target: cfg.Target, Store: scratch, probe: true}
	p, err := s.prepare(ctx, cfg)
	if err != nil {
		return err
	}
	run, err := store.Create(scratch, cfg.Scenario.Name, p.meta)
	if err != nil {
		return err
	}
	defer run.Finish()
	if err := errors.Join(s.carryOut(ctx, p, run, cfg), ctx.Err()); err != nil {
		return err
	}
	h, err := run.History()
	if err != nil {
		return err
	}
	samples, err := os.Open(run.File(CountersFile))
	if err != nil {
		return err
	}
	defer samples.Close()
	return tally.Probe(samples, h)
}

// probeOf returns a scenario whose operations are so far apart that each runs alone. It is long enough for each member to get a few of each
// kind in each phase.
func probeOf(s *scenarios.Scenario, kinds int) *scenarios.Scenario {
	const (
		rate      = 7.3 // per second, and out of step with the timers of stores
		tries     = 6   // in each of three phases
		mostKeys  = 20  // because they may all be written beforehand
		mostKinds = 4
	)
	probe := *s
	probe.Timing, probe.Checker.PowerCuts, probe.Checker.Evidence = scenarios.Timing{}, false, false
	probe.Timing.Calm, probe.Abort = true, scenarios.Default().Abort
	if l := &probe.Load; len(l.Requests) == 0 {
		l.Rate, l.Arrival, l.Stages, l.Mixes, l.Total, l.Warmup = rate, "constant", nil, nil, 0, time.Second
		l.Clients, l.Conns = units.Count{N: s.Target.Nodes * len(l.Workloads)}, 0
		l.OwnRates, l.OwnClients = nil, nil
		l.Duration = time.Duration(float64(3*tries*s.Target.Nodes*min(kinds, mostKinds))/rate+1) * time.Second
		l.Keys.KeySpace = min(l.Keys.KeySpace, mostKeys)
	}
	return &probe
}
