package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/existing"
	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/followup"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/reporting/serve"
	"github.com/whitewater-kv/whitewater/internal/reporting/terminal"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

func runCommand(a *app) *cobra.Command {
	flags := newOverrides(names())
	cmd := &cobra.Command{
		Use:   "run [SCENARIO]",
		Short: "Test a cluster under load and faults (default scenario: " + scenarios.DefaultName + ")",
		Long: "Launch a cluster, send it requests at a steady rate, and inject faults. Then heal it, wait until all members have the\n" +
			"same data, check every response, and write a report. SCENARIO is a built-in name or a file. With a target file, the\n" +
			"default scenario also includes a crash of all members and a fault storm (docs/STORMS.md).\n\n" +
			"SCENARIO can also be a finding's file, or a directory of such files. Each is a regression test: it is run with as many\n" +
			"seeds as it takes to tell whether its bug is fixed (docs/FINDINGS.md#regression-tests).\n\n" +
			"Press Ctrl-C once to stop the load early: the cluster is still healed, and the recorded part is checked and reported.\n" +
			"Press it twice to stop at once.",
		Example: "  whitewater run --junit junit.xml\n" +
			"  whitewater run calm --rate 200/s --duration 12s --timeout 1s --fault partition:leader@3s+5s\n" +
			"  whitewater run --target target.yaml",
		Args: func(cmd *cobra.Command, args []string) error {
			_, args = flags.splitFolders(args)
			return cobra.MaximumNArgs(1)(cmd, args)
		},
		ValidArgsFunction: completeScenarios,
	}
	flags.addAll(cmd, runner.ClusterFlags, runner.LoadFlags, runner.FaultFlags, runner.CheckFlags, runner.AbortFlags)
	r := addRunning(cmd)
	r.addMachines(cmd)
	r.addSimulate(cmd)
	r.addParallel(cmd)
	repeated := addRepeating(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		folders, args := flags.splitFolders(args)
		for _, folder := range folders {
			must(cmd.Flags().Set("from", folder))
		}
		name := scenarios.DefaultName
		if len(args) > 0 {
			name = args[0]
		}
		flags.unnamed = len(args) == 0
		a.showBuilds(r) // checking a scenario may already build the tracer
		findings, err := r.findingFiles(name)
		if err != nil {
			return err
		}
		if len(findings) > 0 {
			return a.runFindings(cmd.Context(), r, repeated, flags, findings)
		}
		checked, err := r.check(flags, name)
		if err != nil {
			return err
		}
		if left := checked.Omissions(); !*r.quiet && len(left) > 0 {
			fmt.Fprintln(a.err, strings.Join(left, "\n"))
		}
		a.announceUntested(r, checked.Untested)
		return a.repeat(cmd.Context(), r, repeated, checked.Scenario)
	}
	return cmd
}

// running are the flags of every command that carries out runs.
type running struct {
	*runner.Runner
	keep        *word
	progress    *word
	quiet       *bool
	noClaims    *bool
	metricsAddr *string
	maxParallel int // of simulations; 0 = one per CPU
	out         *outputs
	live        *serve.LiveMetrics
	place       followup.Placement
	machines    *cluster.Spec                // that it stands for; nil = not looked up yet
	notes       byScenario[string]           // warnings for the results
	untested    byScenario[history.Coverage] // what the store or this machine doesn't allow
	// Set by commands, not by flags:
	parallel bool              // several runs go on at once
	discards bool              // a canceled run is ended at once and removed, instead of being judged
	halt     *halting          // of a replay; nil = it doesn't stop
	existing *existing.Cluster // the zero value unless the cluster is already running
	remarks  []string          // see followup.Record
	space    *summary.Space    // what all runs so far have done to that cluster's database; nil = nothing
	titles   map[string]string // what jobs test, by their names, if the scenario's target doesn't say that well

	experiment atomic.Pointer[string] // see followup.Record
}

func newRunning() *running {
	r := &running{Runner: newRunner(), existing: &existing.Cluster{}, notes: byScenario[string]{}, untested: byScenario[history.Coverage]{}}
	r.Site = r.site
	return r
}

func addRunning(cmd *cobra.Command) *running {
	r := newRunning()
	cmd.Flags().StringVar(&r.Root, "store", followup.DefaultStore, "directory in which runs are stored")
	r.keep = wordFlag(cmd, "keep", "", "when to keep the members' data (the history is always kept)", "failed", "never", "always")
	r.progress = wordFlag(cmd, "progress", "", "how progress is shown on stderr", terminal.Modes...)
	r.quiet = cmd.Flags().BoolP("quiet", "q", false, "don't show progress; the same as --progress none")
	r.noClaims = cmd.Flags().Bool("no-claims", false, "ignore the scenario's claims; claims given with --claim still count")
	r.metricsAddr = cmd.Flags().String("metrics-addr", "", "serve live OpenMetrics at this address, such as 127.0.0.1:9464")
	r.out = addOutputs(cmd)
	return r
}

// check returns the named scenario with the flags applied, and keeps its notes for the results.
func (r *running) check(flags *overrides, name string) (*runner.Checked, error) {
	if err := r.out.check(); err != nil {
		return nil, err
	}
	checked, err := r.Check(r.out.cmd.Context(), flags.request(name, *r.noClaims))
	if err == nil {
		r.notes[checked.Scenario.Name] = checked.Notes()
		r.untested[checked.Scenario.Name] = checked.Gaps()
	}
	return checked, err
}

func (r *running) scenario(flags *overrides, name string) (*scenarios.Scenario, error) {
	checked, err := r.check(flags, name)
	if err != nil {
		return nil, err
	}
	return checked.Scenario, nil
}

// note adds sentences to the results of all of the command's runs.
func (r *running) note(sentences ...string) { r.notes.add(everyScenario, sentences...) }

// skip records that none of the command's runs tests something.
func (r *running) skip(subject string, why capability.Lack) {
	r.untested.add(everyScenario, capability.Gaps{{Role: capability.Option, Subject: subject, Lack: why}}.Entries()...)
}

// one carries out one job, and shows its progress. An error means that there is no run.
func (a *app) one(ctx context.Context, r *running, job campaign.Job, i *interrupts) (*reports.Summary, error) {
	s, style, mode := job.Scenario, terminal.Detect(a.err, r.out.color.value, a.getenv), r.progress.value
	if *r.quiet || r.parallel || r.halt != nil { // the progress would draw over the stacks
		mode = "none"
	}
	progress, err := terminal.NewProgress(mode, a.err, style)
	if err != nil {
		return nil, usage(err)
	}
	stderr := a.unlessSilent(r)
	fmt.Fprintf(stderr, "%s · %s · %s · seed %d\n", program(), s.Name, cmp.Or(r.titles[job.Name], r.targetName(s)), s.Seed)
	ready, err := r.Prepare(ctx, job)
	if err != nil {
		return nil, err
	}
	if r.Simulated { // its checks take no time worth showing
		stderr = io.Discard
	}
	style.TTY = mode == "tty" || style.TTY && mode != "plain"
	checking := sync.OnceValue(func() *terminal.Checking { // takes over from the load's progress
		progress.Close()
		return terminal.NewChecking(stderr, style)
	})
	defer func() { checking().Close() }()

	var w runner.Watching
	var begun *store.Run
	w.Progress, w.Streamed = progress, true
	if r.live != nil {
		w.Live = r.live.Update
	}
	w.Preparing = (&terminal.Preparing{W: stderr, Style: style}).Show
	w.Began = func(run *store.Run) {
		begun = run
		i.owns(run.Path())
		run.Reading = func(bytes, of int64) { checking().Reading(bytes, of) }
	}
	w.Recorded = func(recorded *harness.Recorded, undrawn []history.Coverage) reports.Options {
		recorded.Checking = checking().Show
		return r.conclude(recorded, job, undrawn, i.signal())
	}
	if w.Quota.Bytes = int64(min(r.existing.Quota, math.MaxInt64)); r.space != nil {
		w.Quota.WrittenBytes = r.space.WrittenBytes
	}
	if r.halt != nil {
		w.Halt = a.halt(r.halt, func() *store.Run { return begun })
	}
	if r.discards {
		return runOrDiscard(ctx, ready, w)
	}
	return ready.Run(ctx, w)
}

// conclude stores what the command knows about a run, and returns the options of its reports.
func (r *running) conclude(recorded *harness.Recorded, job campaign.Job, undrawn []history.Coverage, signal int) reports.Options {
	s := job.Scenario
	if recorded.Space != nil {
		r.space = r.space.Then(summary.Space(*recorded.Space))
	}
	notes, untested := r.notes.of(s.Name), slices.Concat(distinct.Append(r.untested.of(s.Name), r.untested.of(job.Name)...), undrawn)
	r.experiment.CompareAndSwap(nil, new(recorded.Run.ID()))
	m, err := followup.Write(recorded.Run, followup.Record{
		Build: builds(), Elsewhere: r.existing.Flags, Etcdctl: r.existing.Etcdctl, Placement: r.place, Generators: r.Generators,
		Notes: notes, Remarks: r.remarks, Gaps: untested, TracedServer: r.Simulated && r.Traced(s).Server, Experiment: *r.experiment.Load(),
	})
	if err != nil && recorded.Environment == "" { // what was recorded can be judged
		recorded.Environment = err.Error()
	}
	return reports.Options{
		Program: program(), Allow: *r.out.allow, Signal: signal, Warnings: notes, Notes: r.remarks, Gaps: untested,
		Reproduce: m.Reproduce(recorded.Run, s, recorded.Schedule.String()),
	}
}

// announceUntested says what this machine can't test before the work begins, so that the user can stop and fix that.
func (a *app) announceUntested(r *running, gaps capability.Gaps) {
	for _, gap := range capability.Lines(gaps.From(capability.Machine).Entries()) {
		fmt.Fprintln(a.unlessSilent(r), "this machine can't test", escape.Terminal(gap))
	}
}

// unlessSilent returns stderr, or a writer that discards everything.
func (a *app) unlessSilent(r *running) io.Writer {
	if r.silent() {
		return io.Discard
	}
	return a.err
}

// silent reports whether nothing but the progress that was asked for may be written to stderr.
func (r *running) silent() bool {
	return *r.quiet || r.progress.value == "none" || r.progress.value == "json"
}

func (r *running) targetName(s *scenarios.Scenario) string {
	name := s.Target.Name
	if program := cmp.Or(s.Target.Etcd, s.Target.Binary); program != "" {
		name += " " + program
	}
	if r.existing.Flags != "" {
		return name + ", existing cluster"
	}
	if r.Simulated {
		return fmt.Sprintf("%s × %d, simulated", name, s.Target.Nodes)
	}
	return fmt.Sprintf("%s × %d", name, s.Target.Nodes)
}
