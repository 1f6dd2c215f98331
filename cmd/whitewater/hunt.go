package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/cluster/etcd"
	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/basebuild"
	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/followup"
	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/huntspace"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/campaign/hunt"
	"github.com/whitewater-kv/whitewater/harness/simulation"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/simulation/coverage"
	"github.com/whitewater-kv/whitewater/scenarios"
	acceptance "github.com/whitewater-kv/whitewater/scenarios/accepted"
)

const huntHelp = `Search for bugs by generating short scenarios from a seed and running many of them in parallel. Runs use deterministic
simulation if the server supports it, and real time otherwise. Violations that seem to share a cause are grouped into
one finding, which is shrunk and saved as a scenario file.

Only the runs that belong to findings are kept. runs/findings.html lists the findings of all hunts.

With --base, the hunt tests a code change. It prefers scenarios that cover the changed lines, and repeats each failure
on the older build, the base. If the change caused the failure, the result names the responsible part of the diff. An
inconclusive comparison gets extra time: as much as the budget, and at least 5 minutes. If that isn't enough, the
verdict is UNKNOWN.

Both builds also run the same test programs, which are sequences of requests from one client. If a response differs, the
verdict is CHANGED, which only fails the hunt with --same-answers.

After Ctrl-C, the same command resumes the hunt. See docs/HUNT.md and docs/FINDINGS.md for details.`

func huntCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "hunt",
		Short:   "Search for unknown bugs with randomly generated scenarios",
		Long:    huntHelp,
		Example: "  whitewater hunt --etcd 3.5.12 --budget 8h\n  whitewater hunt --target target.yaml\n  whitewater hunt --target target.yaml --base main\n  whitewater hunt --hosts hosts.yaml",
		Args:    cobra.NoArgs,
	}
	search := addSearching(cmd)
	r := addRunning(cmd)
	r.addSimulate(cmd)
	cmd.Flags().Lookup(simulateFlag).Usage = "use deterministic simulation; default: if the store is suited to it (docs/HUNT.md)"
	withhold(cmd, "a hunt has no claims and measures nothing", "no-claims", "bench", "metrics-file")
	cmd.Flags().Lookup("allow").Usage = "unknown: also exit 0 if too little was tested, or a comparison with the base is undecided"
	spread := addSpreading(cmd)
	budget := durationFlag(cmd, "budget", 30*time.Minute, "time after which no new run starts; 0 = no limit; with --base, the default is 10m")
	baseName := cmd.Flags().String("base", "", "test the change since this Git revision, release, or directory: exit 1 if it introduced a bug, 4 if that is undecided")
	runs := cmd.Flags().Int("runs", 0, "maximum number of scenarios to try; findings are still shrunk; 0 = no limit")
	untilFail := cmd.Flags().Bool("until-fail", false, "stop searching at the first finding, and exit once it is shrunk")
	sameAnswers := cmd.Flags().Bool("same-answers", false, "with --base: exit 6 if a response has changed, unless --accepted lists that change")
	acceptedFiles := cmd.Flags().StringArray("accepted", nil,
		"file with accepted findings, which aren't shrunk and don't fail the hunt; may be repeated; none = don't accept the bugs in docs/FOUND.md")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if *runs < 0 {
			return usagef("--runs %d: must not be negative", *runs)
		}
		entries, err := acceptance.LoadAll(*acceptedFiles)
		if err != nil {
			return usagef("--accepted: %v", err)
		}
		if slices.Contains(*r.out.allow, "claim") {
			return usagef("--allow claim would have no effect: a hunt has no claims")
		}
		allowUnknown := slices.Contains(*r.out.allow, "unknown")
		if spread.parallel < 0 {
			return usagef("--parallel %d: must not be negative", spread.parallel)
		}
		programs, err := search.programShare()
		if err == nil {
			err = r.gateFlags(cmd, budget, programs != "")
		}
		if err != nil {
			return err
		}
		r.UsesWorkers = spread.on()
		base, err := r.huntScenario(search.flags, cmd.Flags().Changed(simulateFlag))
		if err != nil {
			return err
		}
		if *baseName != "" {
			basebuild.UseCheckout(&base.Target)
		}
		machines, err := spread.spec(cmd, base.Target.Name)
		if err != nil {
			return err
		}
		return a.campaign(cmd.Context(), r, func(ctx context.Context, c campaign.Campaign, _ *interrupts) error {
			var change *basebuild.Proposal
			if *baseName != "" {
				if change, err = r.changeSince(ctx, base, *baseName); err != nil {
					return cmp.Or(exit(c.Signal()), err)
				}
				if len(change.Hunks) == 0 {
					_, width := a.layout(r)
					return a.endWith(r, change.Same(ctx, allowUnknown, width), nil)
				}
				defer change.Close()
			}
			space, err := search.space(ctx, a, r, base, programs)
			if err != nil {
				return cmp.Or(exit(c.Signal()), err)
			}
			end, err := a.spread(ctx, r, &c, spread, machines, base)
			if err != nil {
				return cmp.Or(exit(c.Signal()), err)
			}
			defer end()
			if err := huntspace.FitMachines(ctx, r.Runner, space, search.options()); err != nil {
				return err
			}
			opts, err := r.huntOptions(ctx, base, change, *budget)
			if err != nil {
				return cmp.Or(exit(c.Signal()), err)
			}
			opts.Space, opts.Runs, opts.UntilFail, opts.Accepted, opts.AllowUnknown = space, *runs, *untilFail, entries, allowUnknown
			opts.SameAnswers, c.Budget = *sameAnswers, *budget+opts.Overtime
			opts.SideBySide = c.Admits != nil
			return a.conductHunt(ctx, r, c, opts)
		})
	}
	return cmd
}

// conductHunt carries out a hunt, and presents it.
func (a *app) conductHunt(ctx context.Context, r *running, c campaign.Campaign, opts hunt.Options) error {
	display := hunt.Display{Line: a.statusLine(r)}
	opts.Again, opts.Show, opts.Warnings = followup.CallWith(followup.WithoutFlag(a.args, "--seed")), display.Show, r.notes.take()
	opts.Verbose, opts.Width = a.layout(r)
	a.announceUntested(r, opts.Space.Untested)
	opts.Space.Untested = append(opts.Space.Untested, r.untested.take()...)
	h, err := hunt.Open(opts)
	if err != nil {
		return err
	}
	display.Begin(program(), opts.Target, h.Progress())
	*r.quiet = true // its runs show no progress of their own
	o, err := c.Conduct(ctx, h)
	if display.End(); err != nil {
		return err
	}
	defer a.browse(r.out, h.Report())
	return a.endWith(r, o, h)
}

// huntOptions returns those that follow from the store and the budget, which begins now. change may be nil.
func (r *running) huntOptions(ctx context.Context, base *scenarios.Scenario, change *basebuild.Proposal, budget time.Duration) (opts hunt.Options, err error) {
	described, err := r.Store(base.Target.Name)
	if err != nil {
		return opts, err
	}
	opts = hunt.Options{Store: huntStore(r.Root), Target: huntTarget(base), Simulated: r.Simulated, Seed: base.Seed, Spent: r.Spent}
	if r.Simulated {
		opts.Unbuilt = func(s *scenarios.Scenario) []string {
			return r.Simulator.Unbuilt(simulation.Config{Scenario: s, Target: described})
		}
	}
	if opts.Code, err = r.codeOf(ctx, base); err == nil && r.Simulated {
		err = r.addBuilds(ctx, &opts, base, change)
	}
	if change != nil {
		opts.Overtime = hunt.OvertimeAfter(budget)
	}
	opts.Profile, opts.Now, opts.Left = r.profileOf(base), time.Now(), timeLeft(budget+opts.Overtime)
	return opts, err
}

// profileOf returns what the store of a scenario says about its versions.
func (r *running) profileOf(s *scenarios.Scenario) func(version string) profile.Profile {
	described, _ := r.Store(s.Target.Name) // a run reports a store that can't be found
	if d, err := r.Driver(s, described); err == nil && d.Profile != nil {
		return d.Profile
	}
	return func(string) profile.Profile { return profile.Profile{} }
}

// timeLeft returns a function that says how much is left of a budget that begins now, or nil if there is no limit.
func timeLeft(budget time.Duration) func() time.Duration {
	if budget == 0 {
		return nil
	}
	end := time.Now().Add(budget)
	return func() time.Duration { return max(0, time.Until(end)) }
}

// huntScenario returns what all scenarios of a hunt share. If the flags ask for something that only a simulation can do, such as partitions
// of a store without links, and the user hasn't chosen, then the hunt must be simulated.
func (r *running) huntScenario(flags *overrides, chosen bool) (*scenarios.Scenario, error) {
	defer clear(r.untested) // the hunt's space decides what is left out
	base, err := r.scenario(flags, "")
	if err == nil || chosen {
		return base, err
	}
	r.Simulated = true
	if simulated, why := r.scenario(flags, ""); why == nil && !r.Traced(simulated).Any() {
		return simulated, nil
	}
	return nil, err
}

func huntStore(root string) hunt.Store {
	return hunt.Store{Root: root, Program: followup.Invocation(), Option: followup.StoreOption(root)}
}

// huntTarget names the store of a scenario, and its build.
func huntTarget(s *scenarios.Scenario) string {
	switch build := cmp.Or(s.Target.Etcd, s.Target.Binary); {
	case build != "":
		return s.Target.Name + " " + build
	case s.Target.Name == etcd.Driver.Name:
		return s.Target.Name + " " + builds().Etcd
	}
	return s.Target.Name
}

// prepareHunt builds the server. Unless the user has chosen, the hunt is simulated if that is possible.
func (a *app) prepareHunt(ctx context.Context, r *running, base *scenarios.Scenario, chosen bool) error {
	if len(base.Faults.Variants) > 0 {
		return failure.Usagef("--nemesis: a hunt chooses fault targets and variants itself; use --nemesis %s", strings.Join(base.Faults.Random, ","))
	}
	undecided := !r.Simulated && !chosen && *r.metricsAddr == ""
	if undecided && r.Traced(base).Any() {
		why := r.tracedHuntObstacle(ctx, base)
		r.Simulated = why == nil
		if why == nil {
			r.untested.add(everyScenario, "data races and the limit fault: tracing can't produce them; also hunt with --simulate=false")
		} else if ctx.Err() == nil {
			fmt.Fprintf(a.unlessSilent(r), "whitewater: hunting in real time: %v\n", why)
		}
	} else if undecided {
		r.Simulated = true
		why := r.Build(ctx, calm(*base))
		if why == nil || ctx.Err() != nil {
			return why
		}
		r.Simulated = false
		fmt.Fprintf(a.unlessSilent(r), "whitewater: hunting in real time: %s\n", strings.TrimPrefix(shown(why), "whitewater: "))
		if !errors.Is(why, simulation.ErrImpossible) {
			cause, _, _ := strings.Cut(why.Error(), "\n")
			r.untested.add(everyScenario, "simulated time: "+strings.TrimPrefix(cause, "simulate: "))
		}
	}
	return r.Build(ctx, calm(*base))
}

// tracedHuntObstacle returns why a hunt that would need the tracer runs in real time by default, or nil. It may run the store briefly.
func (r *running) tracedHuntObstacle(ctx context.Context, base *scenarios.Scenario) error {
	if huntStore(r.Root).ContinuesInRealTime(huntTarget(base), base.Seed) {
		return errors.New("the stored hunt that this command may resume wasn't simulated; --simulate starts a traced one")
	}
	return r.TracingDrawback(ctx, base)
}

// calm returns a scenario that only needs the programs that all runs of a hunt do.
func calm(base scenarios.Scenario) *scenarios.Scenario {
	base.Faults.Random = nil
	return &base
}

// codeOf returns the code of a scenario's server, or nil if it has no coverage counters.
func (r *running) codeOf(ctx context.Context, base *scenarios.Scenario) (*coverage.Code, error) {
	cfg, err := r.Simulation(calm(*base))
	if err != nil || !r.Simulated {
		return nil, err
	}
	code, err := r.Simulator.Code(ctx, cfg)
	return code, runner.WithCode(ctx, err)
}
