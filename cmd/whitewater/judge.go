package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/followup"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/reporting/terminal"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

func checkCommand(a *app) *cobra.Command {
	flags := newOverrides(names())
	cmd := &cobra.Command{
		Use:   "check [RUN|HISTORY...]",
		Short: "Check stored runs or history files, optionally with different checks, limits, or claims",
		Long: "Recheck a stored run, and exit with the same codes as run. With the run's own settings, its reports are regenerated.\n" +
			"With other checks, limits, claims, or --allow, the result is only printed and exported.\n\n" +
			"RUN is a path, an ID, latest, or -1, -2, … for the newest, the one before it, and so on. HISTORY is a history file,\n" +
			"which may come from another tool: Jepsen's history.edn or history.txt, elle-cli's JSON, Porcupine's logs, or the report\n" +
			"directory of etcd's robustness tests.\n\n" +
			"With several arguments, check lists their verdicts, writes one file for each of --junit, --json, and --markdown, and\n" +
			"exits with the worst code. --verbose also prints each result.\n\n" +
			"A history is read as a stream, so it may be larger than memory, with the exceptions in docs/CHECKING.md.",
		Args:              cobra.ArbitraryArgs,
		ValidArgsFunction: completeRuns,
	}
	flags.addAll(cmd, without(runner.CheckFlags, "seed", "stop-on-missed-claim"))
	root := storeFlag(cmd)
	noClaims := cmd.Flags().Bool("no-claims", false, "ignore the scenario's claims; claims given with --claim still count")
	foreign := addForeignFlags(cmd)
	stream := cmd.Flags().Bool("stream", false, "quick check: don't regenerate the reports, and run only the linearizable check unless --checks is set")
	out := addOutputs(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := out.check(); err != nil {
			return err
		}
		how := checking{allow: *out.allow, noClaims: *noClaims, unsaved: *stream, powerCuts: cmd.Flags().Changed("power-cuts")}
		how.onlyLinearizable = *stream && !cmd.Flags().Changed("checks")
		if len(args) > 1 {
			if err := checkSettings(flags); err != nil {
				return err
			}
			return a.checkSeveral(out, args, func(alone *app, arg string) (*reports.Summary, error) {
				return alone.check(cmd.Context(), *root, []string{arg}, flags, foreign, how)
			})
		}
		sum, err := a.check(cmd.Context(), *root, args, flags, foreign, how)
		if err != nil {
			return err
		}
		return finish(sum.Exit, a.present(out, sum))
	}
	return cmd
}

// checking is what a call says about how to check, beside the scenario.
type checking struct {
	allow            []string
	noClaims         bool
	onlyLinearizable bool
	unsaved          bool // leave the stored verdict and reports as they are
	powerCuts        bool // repeat the members' file operations, which were recorded beside the history
}

// check judges a stored run, or a history that another tool recorded.
func (a *app) check(ctx context.Context, root string, args []string, flags *overrides, foreign *foreignFlags, how checking) (*reports.Summary, error) {
	defer func() { foreign.close() }() // the import sets it
	h, err := a.foreign(args, foreign)
	if err != nil {
		return nil, err
	}
	if h != nil && how.powerCuts {
		return nil, usagef("--power-cuts needs a run that has recorded its members' file operations, and %s is only a history", args[0])
	}
	if h != nil {
		s := scenarios.Default()
		if err := flags.apply(s, false); err != nil {
			return nil, err
		}
		how.choose(s)
		commands := followup.CheckCommands(escape.Shell(args[0]), scenarios.Default(), s)
		commands.Check = append(commands.Check, foreign.given()...)
		return a.checkForeign(ctx, h, s, how.allow, commands)
	}
	run, err := a.open(root, args)
	if err != nil {
		return nil, err
	}
	s, err := storedScenario(run)
	if err != nil {
		return nil, err
	}
	own := s.YAML()
	if err := flags.apply(s, how.noClaims); err != nil {
		return nil, err
	}
	how.choose(s)
	hasOtherSettings := !bytes.Equal(own, s.YAML()) || len(how.allow) > 0
	how.unsaved = how.unsaved || hasOtherSettings || how.powerCuts // other power cuts may miss what the run's own have found
	sum, err := a.recheck(ctx, run, s, how)
	if err == nil && sum.Reproduce.Command == "" { // a bare history
		sum.Reproduce.Command = followup.CallWith(a.args)
	}
	return sum, err
}

// checkSettings rejects flags that are wrong for any history.
func checkSettings(flags *overrides) error {
	s := scenarios.Default()
	if err := flags.apply(s, false); err != nil {
		return err
	}
	_, err := harness.ParseClaims(s.Claims)
	return usage(err)
}

// choose sets a scenario's checks.
func (c checking) choose(s *scenarios.Scenario) {
	if c.onlyLinearizable {
		s.Checks = []string{"linearizable"}
	}
}

// unreadable is the error of a history that cannot be read: a file that was named is a wrong argument; a run
// that is damaged is the machine's doing.
func unreadable(run *store.Run, err error) error {
	if _, machine := errors.AsType[*fs.PathError](err); run.Bare() && !machine {
		return usage(err)
	}
	return environment(err)
}

// checkForeign judges a history that has no run.
func (a *app) checkForeign(ctx context.Context, h *history.Stream, s *scenarios.Scenario, allow []string,
	commands summary.Commands) (*reports.Summary, error) {
	stated, err := harness.ParseClaims(s.Claims)
	if err != nil {
		return nil, usage(err)
	}
	chosen := s.Checks
	if len(s.Checks) == 0 {
		if s.Checks, err = a.foreignChecks(ctx, h); err != nil {
			return nil, environment(err)
		}
	}
	limits, end := fit.Checks(h, harness.LimitsOf(s))
	defer end()
	tally := summary.NewTally(h, stated)
	results, err := checker.JudgeFrom(ctx, h, s.Checks, limits, tally.Add)
	if err == nil {
		err = tally.Finish(ctx)
	}
	if err != nil {
		return nil, environment(err)
	}
	opts := reports.Options{Program: program(), Expect: s.Expect, Allow: allow, Chosen: chosen, NeedsChosen: true,
		Reproduce: summary.Reproduce{Command: followup.CallWith(a.args), Commands: commands}}
	return tally.Summarise(results, runner.Accepting(s, opts)), nil
}

// storedScenario is the scenario that a run was carried out by; the default one for a bare history. Words that are no
// longer known must not keep an old run from being judged: names are not checked.
func storedScenario(run *store.Run) (*scenarios.Scenario, error) {
	if run.Bare() {
		s := scenarios.Default()
		s.Name = "history"
		return s, nil
	}
	return scenarioOf(run, scenarios.Names{})
}

// scenarioOf reads the scenario in a run's folder. If it is missing or damaged, that isn't a mistake of the call.
func scenarioOf(run *store.Run, known scenarios.Names) (*scenarios.Scenario, error) {
	text, err := run.Read(harness.ScenarioFile)
	if err != nil { // by any other scenario it would be judged as what it is not
		return nil, environment(fmt.Errorf("%w; to check only its history, run: %s check %s", err, followup.Invocation(), escape.Shell(run.File(store.HistoryFile))))
	}
	s, err := scenarios.Parse(run.File(harness.ScenarioFile), text, known)
	if err == nil {
		return s, nil
	}
	if damaged := run.Intact(); damaged != nil {
		return nil, environment(damaged)
	}
	wrote := followup.Read(run).Build.Whitewater
	if _, unlisted := run.Read(store.ManifestFile); unlisted != nil && (wrote == "" || wrote == builds().Whitewater) {
		return nil, environment(fmt.Errorf("run %s is damaged or was changed: %w", run.ID(), err))
	}
	return nil, usage(err) // another version wrote it
}

// recheck judges a stored run that has ended.
func (a *app) recheck(ctx context.Context, run *store.Run, s *scenarios.Scenario, how checking) (*reports.Summary, error) {
	if store.Running(run.Path()) {
		return nil, usagef("run %s is still being written", run.ID())
	}
	progress := terminal.NewChecking(a.err, terminal.Detect(a.err, "never", a.getenv))
	defer progress.Close()
	run.Reading = progress.Reading
	r, err := harness.Open(ctx, run)
	if err != nil {
		return nil, unreadable(run, err)
	}
	if how.powerCuts && s.Checker.PowerCuts {
		if err := a.repeatPowerCuts(ctx, r, s); err != nil {
			return nil, err
		}
	}
	r.Checking = progress.Show
	m := followup.Read(run)
	opts := reports.Options{
		Program: program(), Allow: how.allow, Warnings: m.Notes, Notes: m.Remarks, Gaps: m.Gaps,
		Reproduce: m.Reproduce(run, s, r.Schedule.String()),
	}
	opts = runner.Accepting(s, opts)
	var sum *reports.Summary
	if how.unsaved {
		sum, err = r.Summarise(ctx, s, opts)
	} else {
		sum, err = harness.Judge(ctx, r, s, harness.KeepAlways, opts)
	}
	if err != nil {
		return nil, unreadable(run, err)
	}
	return sum, nil
}

// repeatPowerCuts looks again at what power cuts would have left of a stored run.
func (a *app) repeatPowerCuts(ctx context.Context, r *harness.Recorded, s *scenarios.Scenario) error {
	launcher := newRunner()
	launcher.Root, launcher.Simulator.Building = r.Run.Path(), a.building
	ready, err := launcher.Prepare(ctx, campaign.Job{Scenario: s})
	if err != nil {
		return err
	}
	r.Client = ready.Client
	if err := r.PowerCuts(ctx, s, ready.Driver); errors.Is(err, harness.ErrNoFileLog) || errors.Is(err, harness.ErrNoPowerCuts) {
		return usage(err)
	} else if err != nil {
		return environment(err)
	}
	return nil
}
