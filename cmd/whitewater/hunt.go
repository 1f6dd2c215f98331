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

	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/basebuild"
	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/followup"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/capability"
	acceptance "github.com/whitewater-kv/whitewater/internal/findings/accepted"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/search/hunt"
	"github.com/whitewater-kv/whitewater/internal/simulation/coverage"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/scenarios"
)

const huntHelp = `Search for bugs by generating short scenarios from a seed and running many of them in parallel. Runs use deterministic
simulation if the server supports it, and real time otherwise. Violations that seem to share a cause are grouped into
one finding, which is shrunk and saved as a scenario file.

Only the runs that belong to findings are kept. runs/findings.html lists the findings of all hunts.

With --base, the hunt tests a code change in any language. It repeats each failure on the older build, the base. An
inconclusive comparison gets extra time: as much as the budget, and at least 5 minutes. If that isn't enough, the
verdict is UNKNOWN. If the store promises rolling-upgrades, some runs start on the base and upgrade it to the change.
If the server is simulated from Go source, the hunt prefers scenarios that cover the changed lines. For such a server,
and for a script, the result names the responsible part of the diff. For any other compiled server, build the base in
its own directory, and give that to --base.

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
	budget := durationFlag(cmd, "budget", 30*time.Minute, "duration of the hunt; 0 = no limit; with --base, the default is 10m")
	baseName := cmd.Flags().String("base", "", "test the change since this Git revision, release, directory, or target file: exit 1 if it introduced a bug, 4 if that is undecided")
	runs := cmd.Flags().Int("runs", 0, "maximum number of scenarios to try; findings are still shrunk; 0 = no limit")
	untilFail := cmd.Flags().Bool("until-fail", false, "stop searching at the first finding, and exit once it is shrunk")
	sameAnswers := cmd.Flags().Bool("same-answers", false, "with --base: exit 6 if a response has changed, unless --accepted lists that change")
	acceptedFiles := cmd.Flags().StringArray("accepted", nil,
		"file with accepted findings, which aren't shrunk and don't fail the hunt; may be repeated; "+
			"known = the built-in list of etcd's bugs, the default for unmodified releases; none = not even that")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if *runs < 0 {
			return usagef("--runs %d: must not be negative", *runs)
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
		call := &huntCall{
			running: r, cmd: cmd, search: search, spread: spread, programs: programs, baseName: *baseName, budget: *budget, accepted: *acceptedFiles,
			options: hunt.Options{Runs: *runs, UntilFail: *untilFail, SameAnswers: *sameAnswers, AllowUnknown: allowUnknown},
		}
		quiet := *r.quiet // a hunt silences its runs
		err = a.hunt(call, cmd.Flags().Changed(simulateFlag))
		if u, ok := errors.AsType[*untraceable](err); ok {
			*r.quiet, r.Simulated = quiet, false
			call.budget, call.options.Seed, call.untraceable = u.left, u.seed, u.reason
			fmt.Fprintf(a.unlessSilent(r), "whitewater: continuing in real time: %s\n", escape.Terminal(u.reason))
			return a.hunt(call, true)
		}
		return err
	}
	return cmd
}

// huntCall is what the command line asks of a hunt.
type huntCall struct {
	*running
	cmd      *cobra.Command
	search   *searching
	spread   *spreading
	programs string
	baseName string
	budget   time.Duration
	accepted []string     // the values of --accepted
	options  hunt.Options // those that flags set directly, and the seed of a traced hunt that was given up

	untraceable string // why the command has given up its traced hunt; "" = it hasn't
}

// hunt prepares a hunt and carries it out. timeGiven says that the runner's kind of time must be used.
func (a *app) hunt(call *huntCall, timeGiven bool) error {
	r := call.running
	base, chosen, err := r.huntScenario(call.cmd.Context(), call.search, timeGiven)
	if err != nil {
		return err
	}
	if len(base.Faults.Variants) > 0 {
		return usagef("--nemesis: a hunt chooses fault targets and variants itself; use --nemesis %s", strings.Join(base.Faults.Random, ","))
	}
	olderBuild := takeOlderBuild(base)
	if call.untraceable != "" {
		r.skip("simulated time", capability.Lack{Reason: call.untraceable})
	}
	if call.baseName != "" {
		basebuild.UseCheckout(&base.Target)
	}
	if call.options.Accepted, err = acceptedInHunt(base, call.accepted); err != nil {
		return usagef("--accepted: %v", err)
	}
	if err := checkFindingsPage(r.Root); err != nil {
		return err
	}
	machines, err := call.spread.spec(call.cmd, base.Target.Name)
	if err != nil {
		return err
	}
	return a.campaign(call.cmd.Context(), r, func(ctx context.Context, c campaign.Campaign, i *interrupts) error {
		i.limit(interruptLimit)
		r.discards = true
		var change *basebuild.Proposal
		if call.baseName == "" {
			err = a.prepareHunt(ctx, r, base, chosen)
		} else {
			change, err = a.prepareGate(ctx, r, base, call.baseName, chosen)
		}
		if err != nil {
			return cmp.Or(exit(c.Signal()), err)
		}
		if change != nil && change.Identical {
			_, width := a.layout(r)
			return a.endWith(r, change.Same(ctx, call.options.AllowUnknown, width), nil)
		}
		defer change.Close()
		end, err := a.spread(ctx, r, &c, call.spread, machines, base)
		if err != nil {
			return cmp.Or(exit(c.Signal()), err)
		}
		defer end()
		opts, upgrades := call.options, call.planUpgrades(base, olderBuild, change)
		opts.Space, err = call.search.space(ctx, a, r, base, call.programs, upgrades.from != "")
		if err == nil && change != nil && change.NotAimed != "" {
			err = r.checkBaseStarts(ctx, c, change.Pair)
		}
		if err == nil {
			err = r.completeOptions(ctx, &opts, base, change, call.budget)
		}
		if err != nil {
			return cmp.Or(exit(c.Signal()), err)
		}
		upgrades.applyTo(&opts)
		c.Budget = call.budget + opts.Overtime
		opts.SideBySide, opts.UntilUntraceable = c.Admits != nil, !chosen
		return a.conductHunt(ctx, call, c, opts)
	})
}

// acceptedInHunt returns the entries for a hunt. It asks for new bugs, so the built-in list applies to an unmodified release of etcd. Any
// other build may have fixed such a bug, or have a new one that looks the same, so only its user can decide.
func acceptedInHunt(base *scenarios.Scenario, files []string) ([]acceptance.Entry, error) {
	files = slices.Concat(base.Accepted, files)
	base.Accepted = nil // the hunt has to see these findings to count them
	if base.Target.Binary == "" && traits.Of(base.Target.Name).Has(traits.EtcdServer) {
		return acceptance.LoadAll(files)
	}
	return acceptance.LoadNamed(files)
}

// conductHunt carries out a hunt, and presents it.
func (a *app) conductHunt(ctx context.Context, call *huntCall, c campaign.Campaign, opts hunt.Options) error {
	r := call.running
	display := hunt.Display{Line: a.statusLine(r)}
	inBudget, enforceBudget, release := withDeadline(ctx, opts.Left)
	defer release()
	opts.Show = func(p hunt.Progress, news []string) {
		enforceBudget() // only now, because a hunt completes one run whatever its budget is
		display.Show(p, news)
	}
	opts.Again, opts.Warnings = followup.CallWith(followup.WithoutFlag(a.args, "--seed")), r.notes.take()
	opts.Verbose, opts.Width = a.layout(r)
	opts.Space.Gaps = append(opts.Space.Gaps, r.untested.take()...)
	h, err := hunt.Open(opts)
	if err != nil {
		return err
	}
	if call.untraceable == "" {
		display.Begin(program(), opts.Target, h.Progress())
	} else { // the traced hunt has named the target and the seed
		display.Line.Begin()
	}
	*r.quiet = true // its runs show no progress of their own
	o, err := c.Conduct(inBudget, h)
	if display.End(); err != nil {
		return err
	}
	if err := leaveTracing(ctx, h, opts, o); err != nil {
		return err
	}
	defer a.browse(r.out, h.Report())
	return a.endWith(r, o, h)
}

// completeOptions adds those that follow from the store and the budget, which begins now. change may be nil.
func (r *running) completeOptions(ctx context.Context, opts *hunt.Options, base *scenarios.Scenario, change *basebuild.Proposal, budget time.Duration) (err error) {
	opts.Store, opts.Target, opts.Simulated, opts.Spent = huntStore(r.Root), huntTarget(base), r.Simulated, r.Spent
	opts.Seed = cmp.Or(opts.Seed, base.Seed)
	if r.Simulated {
		opts.Unbuilt = func(s *scenarios.Scenario) []string {
			cfg, err := r.Simulation(s)
			if err != nil { // the run reports that
				return nil
			}
			return r.Simulator.Unbuilt(cfg)
		}
	}
	if opts.Code, err = r.codeOf(ctx, base); err == nil {
		err = r.addBuilds(ctx, opts, base, change)
	}
	if change != nil {
		opts.Overtime = hunt.OvertimeAfter(budget)
	}
	opts.Profile, opts.Now, opts.Left = r.profileOf(base), time.Now(), timeLeft(budget+opts.Overtime)
	return err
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

func huntStore(root string) hunt.Store {
	return hunt.Store{Root: root, Program: followup.Invocation(), Option: followup.StoreOption(root)}
}

// huntTarget names the store of a scenario, and its build.
func huntTarget(s *scenarios.Scenario) string {
	switch build := cmp.Or(s.Target.Etcd, s.Target.Binary); {
	case build != "":
		return s.Target.Name + " " + build
	case traits.Of(s.Target.Name).Has(traits.EtcdServer):
		return s.Target.Name + " " + builds().Etcd
	}
	return s.Target.Name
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
