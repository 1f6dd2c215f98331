package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

func checkCommand(a *app) *cobra.Command {
	flags := newOverrides(names())
	cmd := &cobra.Command{
		Use:   "check [RUN|HISTORY]",
		Short: "Check a stored run again, with the same or other checks, limits, and claims",
		Long: "Check a stored run again, write its reports again, and exit with the same codes as run.\n\n" +
			"RUN is a path, an ID, latest, or -1, -2, … for the newest, the one before it, and so on. HISTORY is a history file, also\n" +
			"from another tool: Jepsen's history.edn or history.txt, elle-cli's JSON, Porcupine's logs, or the report folder of etcd's\n" +
			"robustness tests.\n\n" +
			"With --stream the history is read record by record, so memory use doesn't grow with its length. Only the linearizable\n" +
			"check runs then, using the store's revisions, and the reports stay as they are. A history that is too large for\n" +
			"--checker-memory is read in the same way, and the other checks are unknown. Without that flag, a run is read whole if the\n" +
			"machine has enough memory.",
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: completeRuns,
	}
	flags.add(cmd, judgeAgain...)
	root := storeFlag(cmd)
	noClaims := cmd.Flags().Bool("no-claims", false, "ignore the scenario's claims; claims given with --claim still count")
	foreign := addForeignFlags(cmd)
	stream := cmd.Flags().Bool("stream", false, "run only the linearizable check, reading the history as a stream; for histories larger than memory")
	out := addOutputs(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := out.check(); err != nil {
			return err
		}
		how := streaming{asked: *stream, refused: cmd.Flags().Changed("stream") && !*stream, checks: cmd.Flags().Changed("checks"),
			powerCuts: cmd.Flags().Changed("power-cuts"), limited: cmd.Flags().Changed("checker-memory")}
		sum, err := a.check(cmd.Context(), *root, args, flags, *noClaims, *out.allow, foreign, how)
		if err != nil {
			return err
		}
		if sum.Reproduce.Command == "" { // a bare history
			sum.Reproduce.Command = callWith(a.args)
		}
		return finish(sum.Exit, a.present(out, sum))
	}
	return cmd
}

// check judges a stored run, or a history that another tool recorded.
func (a *app) check(ctx context.Context, root string, args []string, flags *overrides, noClaims bool, allow []string,
	foreign *foreignFlags, how streaming) (*reports.Summary, error) {
	if len(args) == 1 {
		h, ok, err := a.foreign(args[0], foreign)
		if err != nil {
			return nil, err
		}
		if ok && how.asked {
			return nil, usagef("%s is another tool's history: check it without --stream", args[0])
		}
		if ok {
			s := scenarios.Default()
			if err := flags.apply(s); err != nil {
				return nil, err
			}
			commands := checkCommands(quoted(args[0]), scenarios.Default(), s)
			commands.Check = append(commands.Check, foreign.given()...)
			return a.checkForeign(ctx, h, s, allow, commands)
		}
	}
	run, err := a.open(root, args)
	if err != nil {
		return nil, err
	}
	s, err := flags.again(run, noClaims)
	if err != nil {
		return nil, err
	}
	if how.asked {
		return a.checkStream(ctx, run, s, allow, how)
	}
	large, size, err := harness.TooLarge(run, s)
	if large && !how.limited && !run.Bare() && harness.Fits(size) { // the run itself judged it whole, with the same limit
		large = false
	}
	if err == nil && large && !how.refused { // reading it reports the error
		fmt.Fprintf(a.err, "whitewater: the history is too large for --checker-memory or the free memory (%.1f MB uncompressed, limit %v): running only the linearizable check, as with --stream\n",
			float64(size)/1e6, s.Checker.Memory)
		return a.checkStream(ctx, run, s, allow, how)
	}
	if how.powerCuts && s.Checker.PowerCuts {
		return a.checkPowerCuts(ctx, run, s, allow)
	}
	return recheck(ctx, run, s, allow)
}

// streaming is what a call says about how to read the history.
type streaming struct {
	asked, refused bool
	checks         bool // which checks it names
	limited        bool // it sets a memory limit of its own
	powerCuts      bool // repeat the members' file operations, which were recorded beside the history
}

// checkStream judges a stored history as a stream. A call that asks for that asks for what a stream can judge, unless it
// names checks itself.
func (a *app) checkStream(ctx context.Context, run *store.Run, s *scenarios.Scenario, allow []string, how streaming) (*reports.Summary, error) {
	if store.Running(run.Path()) {
		return nil, usagef("run %s is still being written", run.ID())
	}
	again := summary.Reproduce{Commands: readMachine(run).commands(run, s)}
	if how.asked && !how.checks {
		s.Checks = []string{"linearizable"}
	}
	if len(s.Checks) > 0 && !slices.Contains(s.Checks, "linearizable") {
		return nil, usagef("--checks %s: a history that is read as a stream allows only linearizable", strings.Join(s.Checks, ","))
	}
	sum, err := harness.JudgeStream(ctx, run, s, reports.Options{Program: program(), Allow: allow, Reproduce: again})
	if errors.Is(err, store.ErrText) {
		return nil, usage(err)
	}
	if err != nil {
		return nil, unreadable(run, err)
	}
	return sum, nil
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
func (a *app) checkForeign(ctx context.Context, h *history.History, s *scenarios.Scenario, allow []string,
	commands summary.Commands) (*reports.Summary, error) {
	stated, err := harness.ParseClaims(s.Claims)
	if err != nil {
		return nil, usage(err)
	}
	if len(s.Checks) == 0 {
		s.Checks = a.foreignChecks(h)
	}
	results := checker.Judge(ctx, h, s.Checks, harness.LimitsOf(s))
	return reports.Summarise(h, results, reports.Options{Program: program(), Expect: s.Expect, Allow: allow, Claims: stated,
		Reproduce: summary.Reproduce{Command: callWith(a.args), Commands: commands}}), nil
}

// judgeAgain are the flags of judging that make sense when the run is over.
var judgeAgain = slices.DeleteFunc(slices.Clone(judgeFlags), func(f override) bool { return f.flag == "seed" || f.flag == "stop-on-missed-claim" })

// again is the scenario of a stored run with this call's flags; the default one for a bare history.
func (o *overrides) again(run *store.Run, noClaims bool) (*scenarios.Scenario, error) {
	s, err := storedScenario(run)
	if err != nil {
		return nil, err
	}
	if noClaims {
		s.Claims = nil
	}
	return s, o.apply(s)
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
		return nil, environment(fmt.Errorf("%w; to check only its history, run: %s check %s", err, invocation(), quoted(run.File(store.HistoryFile))))
	}
	s, err := scenarios.Parse(run.File(harness.ScenarioFile), text, known)
	if err == nil {
		return s, nil
	}
	if damaged := run.Intact(); damaged != nil {
		return nil, environment(damaged)
	}
	wrote := readMachine(run).Build.Whitewater
	if _, unlisted := run.Read(store.ManifestFile); unlisted != nil && (wrote == "" || wrote == builds().Whitewater) {
		return nil, environment(fmt.Errorf("run %s is damaged or was changed: %w", run.ID(), err))
	}
	return nil, usage(err) // another version wrote it
}

// recheck judges a stored run.
func recheck(ctx context.Context, run *store.Run, s *scenarios.Scenario, allow []string) (*reports.Summary, error) {
	r, err := readStored(run)
	if err != nil {
		return nil, err
	}
	return judgeAgainAs(ctx, r, s, allow)
}

// checkPowerCuts judges a stored run after looking again at what power cuts would have left.
func (a *app) checkPowerCuts(ctx context.Context, run *store.Run, s *scenarios.Scenario, allow []string) (*reports.Summary, error) {
	r, err := readStored(run)
	if err != nil {
		return nil, err
	}
	described, err := storeOf(s)
	if err != nil {
		return nil, err
	}
	d, err := driver(s, described)
	if err != nil {
		return nil, err
	}
	if err := a.provide(ctx, s, false); err != nil {
		return nil, err
	}
	if err := r.PowerCuts(ctx, s, d); errors.Is(err, harness.ErrNoFileLog) || errors.Is(err, harness.ErrNoPowerCuts) {
		return nil, usage(err)
	} else if err != nil {
		return nil, environment(err)
	}
	return judgeAgainAs(ctx, r, s, allow)
}

// readStored reads a run that has ended.
func readStored(run *store.Run) (*harness.Recorded, error) {
	if store.Running(run.Path()) {
		return nil, usagef("run %s is still being written", run.ID())
	}
	r, err := harness.Stored(run)
	if err != nil {
		return nil, unreadable(run, err)
	}
	return r, nil
}

func judgeAgainAs(ctx context.Context, r *harness.Recorded, s *scenarios.Scenario, allow []string) (*reports.Summary, error) {
	run := r.Run
	sum, err := harness.Judge(ctx, r, s, harness.KeepAlways, reports.Options{
		Program: program(), Allow: allow, Reproduce: readMachine(run).reproduce(run, s, r.Schedule.String()),
	})
	if err != nil {
		return nil, environment(err)
	}
	return sum, nil
}
