package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/sites"
	"github.com/whitewater-kv/whitewater/cluster/target"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/reports/terminal"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/serve"
	"github.com/whitewater-kv/whitewater/store"
)

func runCommand(a *app) *cobra.Command {
	flags := newOverrides(names())
	cmd := &cobra.Command{
		Use:   "run [SCENARIO]",
		Short: "Test a cluster under load and faults (default scenario: " + scenarios.DefaultName + ")",
		Long: "Launch a cluster, send it requests at a steady rate, and inject faults. Then heal it, wait until all members have the\n" +
			"same data, check every answer that clients got, and write a report. SCENARIO is a built-in name or a file.\n\n" +
			"Press Ctrl-C once to stop the load early: the cluster is still healed, and the recorded part is checked and reported.\n" +
			"Press it twice to stop at once.",
		Args: func(cmd *cobra.Command, args []string) error {
			_, args = flags.splitFolders(args)
			return cobra.MaximumNArgs(1)(cmd, args)
		},
		ValidArgsFunction: completeScenarios,
	}
	flags.addAll(cmd, runner.ClusterFlags, runner.LoadFlags, runner.FaultFlags, runner.CheckFlags, runner.AbortFlags)
	r := addRunning(cmd)
	r.addHosts(cmd)
	r.addGenerators(cmd)
	r.addSimulate(cmd)
	repeated := addRepeating(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		folders, args := flags.splitFolders(args)
		flags.from = append(flags.from, folders...)
		name := scenarios.DefaultName
		if len(args) > 0 {
			name = args[0]
		}
		s, err := r.scenario(flags, name)
		if err != nil {
			return err
		}
		if !*r.quiet {
			flags.tellLeft(a.err)
		}
		return a.repeat(cmd.Context(), r, repeated, s)
	}
	return cmd
}

// running are the flags of every command that carries out runs.
type running struct {
	root        *string
	keep        *word
	progress    *word
	quiet       *bool
	noClaims    *bool
	metricsAddr *string
	out         *outputs
	live        *serve.LiveMetrics
	place       placement
	generators  *int // nil = the command has no such flag
	sim         simulating
	notes       map[string][]string // for the results of a scenario, by its name; under "" are those for all
	// Set by commands, not by flags:
	driver    *cluster.Driver   // in place of the scenario's
	elsewhere string            // the flags that reach its cluster, if that existed before; nothing secret
	endpoints []string          // of that cluster
	etcdctl   string            // etcdctl with the flags that reach that cluster
	quota     int64             // that cluster's quota in bytes, if the user has given one
	space     *summary.Space    // what all runs so far have done to that cluster's database; nil = nothing
	titles    map[string]string // what jobs test, by their names, if the scenario's target doesn't say that well
	borrowed  func(*loan)       // is given the cluster that a benchmark borrowed; nil = not needed
}

func addRunning(cmd *cobra.Command) *running {
	return &running{
		root:        storeFlag(cmd),
		keep:        wordFlag(cmd, "keep", "", "when to keep the members' data (the history is always kept)", "failed", "never", "always"),
		progress:    wordFlag(cmd, "progress", "", "how progress is shown on stderr", terminal.Modes...),
		quiet:       cmd.Flags().BoolP("quiet", "q", false, "no progress: the same as --progress none"),
		noClaims:    cmd.Flags().Bool("no-claims", false, "ignore the scenario's claims; claims given with --claim still count"),
		metricsAddr: cmd.Flags().String("metrics-addr", "", "serve live OpenMetrics at this address, such as 127.0.0.1:9464"),
		out:         addOutputs(cmd),
		notes:       map[string][]string{},
	}
}

// scenario is the named scenario with the flags applied. Claims of the file are left out before those of flags count.
func (r *running) scenario(flags *overrides, name string) (*scenarios.Scenario, error) {
	if err := r.out.check(); err != nil {
		return nil, err
	}
	flags.simulated = r.sim.on
	s, err := flags.scenario(name, *r.noClaims)
	if err != nil {
		return nil, err
	}
	if err := sound(s); err != nil {
		return s, err
	}
	r.notes[s.Name] = slices.Concat(flags.left, flags.late, flags.ineffective)
	if r.sim.on {
		return s, canSimulate(s)
	}
	return s, errors.Join(checkWorkClaims(s), r.divisible(s))
}

// note adds sentences to the results of all of the command's runs.
func (r *running) note(sentences ...string) {
	for _, sentence := range sentences {
		if !slices.Contains(r.notes[""], sentence) {
			r.notes[""] = append(r.notes[""], sentence)
		}
	}
}

// allNotes returns the notes of all scenarios, each once.
func (r *running) allNotes() (all []string) {
	for _, name := range slices.Sorted(maps.Keys(r.notes)) {
		for _, note := range r.notes[name] {
			if !slices.Contains(all, note) {
				all = append(all, note)
			}
		}
	}
	return all
}

// runnable refuses to begin a run where members could be neither stopped nor frozen.
func runnable() error {
	if runtime.GOOS != "windows" {
		return nil
	}
	return environment(errors.New("runs need Linux, macOS or FreeBSD; on Windows, stored runs can be checked, reported, compared, exported and served"))
}

// one carries out one job and judges it. An error means that there is no run.
func (a *app) one(ctx context.Context, r *running, job campaign.Job, i *interrupts) (*reports.Summary, error) {
	if err := runnable(); err != nil {
		return nil, err
	}
	s := job.Scenario
	described, err := storeOf(s)
	if err != nil {
		return nil, err
	}
	if err := r.spareData(s); err != nil {
		return nil, err
	}
	style := terminal.Detect(a.err, r.out.color.value, a.getenv)
	mode := r.progress.value
	if *r.quiet || r.sim.parallel {
		mode = "none"
	}
	progress, err := terminal.NewProgress(mode, a.err, style)
	if err != nil {
		return nil, usage(err)
	}
	if described != nil {
		if err := harness.FollowLevel(s, described); err != nil {
			return nil, usage(err)
		}
	}
	silent := r.silent()
	if !silent {
		fmt.Fprintf(a.err, "%s · %s · %s · seed %d\n", program(), s.Name, cmp.Or(r.titles[job.Name], r.targetName(s)), s.Seed)
	}
	if r.sim.on {
		return a.simulated(ctx, r, job, described, progress, i)
	}
	d, err := r.target(s, described)
	if err != nil {
		return nil, err
	}
	if err := a.provide(ctx, s, silent); err != nil {
		return nil, err
	}
	client, err := a.clientOf(ctx, s, described, silent)
	if err != nil {
		return nil, err
	}
	r.borrowed = i.borrows
	style.TTY = mode == "tty" || style.TTY && mode != "plain"
	var preparing func(string, int64, int64)
	if !silent {
		preparing = (&terminal.Preparing{W: a.err, Style: style}).Show
	}
	checking := sync.OnceValue(func() *terminal.Checking { // takes over from the load's progress
		progress.Close()
		if silent {
			return terminal.NewChecking(io.Discard, style)
		}
		return terminal.NewChecking(a.err, style)
	})
	began := func(run *store.Run) {
		i.owns(run.Path())
		run.Reading = func(bytes, of int64) { checking().Reading(bytes, of) }
	}
	quota := harness.Quota{Bytes: r.quota}
	if r.space != nil {
		quota.WrittenBytes = r.space.WrittenBytes
	}
	recorded, err := harness.Run(ctx, harness.Config{
		Scenario: s, Driver: d, Client: client, Generators: r.loadGenerators(), Store: *r.root, Schedule: job.Schedule, Progress: progress,
		Began: began, Live: r.records, Streamed: true, Preparing: preparing, Quota: quota,
	})
	defer checking().Close()
	if errors.Is(err, harness.ErrNoPowerCuts) || errors.Is(err, harness.ErrOtherFiles) {
		return nil, usage(err)
	}
	if err != nil {
		return nil, environment(err)
	}
	if recorded.Space != nil {
		r.space = r.space.Then(*recorded.Space)
	}
	recorded.Checking = checking().Show
	return r.conclude(ctx, recorded, s, i)
}

// silent reports whether nothing but the progress that was asked for may be written to stderr.
func (r *running) silent() bool {
	return *r.quiet || r.progress.value == "none" || r.progress.value == "json"
}

// conclude judges what was recorded, also when the load was ended early.
func (r *running) conclude(ctx context.Context, recorded *harness.Recorded, s *scenarios.Scenario, i *interrupts) (*reports.Summary, error) {
	notes := slices.Clone(r.notes[""])
	if s.Name != "" {
		notes = append(notes, r.notes[s.Name]...)
	}
	m, err := writeMachine(recorded.Run, machineRecord{
		Elsewhere: r.elsewhere, Etcdctl: r.etcdctl, placement: r.place.stored(), Generators: r.loadGenerators(), Notes: notes,
	})
	if err != nil && recorded.Environment == "" { // what was recorded can be judged
		recorded.Environment = err.Error()
	}
	sum, err := harness.Judge(context.WithoutCancel(ctx), recorded, s, harness.Keep(r.keep.value), reports.Options{
		Program: program(), Allow: *r.out.allow, Signal: i.signal(), Warnings: notes,
		Reproduce: m.reproduce(recorded.Run, s, recorded.Schedule.String()),
	})
	if err != nil {
		return nil, environment(err)
	}
	return sum, nil
}

// target is the driver of a scenario, with what this call asks of it beyond the scenario.
func (r *running) target(s *scenarios.Scenario, store *target.Store) (cluster.Driver, error) {
	d, err := driver(s, store)
	if r.driver != nil {
		d, err = *r.driver, nil
	}
	if err != nil {
		return d, err
	}
	var where cluster.Spec
	if err := r.place.apply(d.Name, &where); err != nil {
		return d, err
	}
	if n := r.loadGenerators(); where.Kube != nil && n > 1 {
		where.Kube.Generators = n
	}
	launch := sites.Driver(d).Launch
	d.Launch = func(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
		spec.KeepData, spec.Hosts, spec.Kube = r.keep.value != string(harness.KeepNever), where.Hosts, where.Kube
		c, err := launch(ctx, spec)
		if err != nil {
			return nil, err
		}
		if want := s.Target.Version; want != "" && c.Version != want && !strings.HasPrefix(c.Version, want+".") {
			return nil, errors.Join(&cluster.EnvironmentError{
				Doing: "check the members' version", Err: fmt.Errorf("expected %s, got %s", want, c.Version),
				Hint: "choose another --etcd or --binary",
			}, c.Close())
		}
		return c, nil
	}
	return d, nil
}

func (r *running) targetName(s *scenarios.Scenario) string {
	name := s.Target.Name
	if program := cmp.Or(s.Target.Etcd, s.Target.Binary); program != "" {
		name += " " + program
	}
	if r.elsewhere != "" {
		return name + ", existing cluster"
	}
	if r.sim.on {
		return fmt.Sprintf("%s × %d, simulated", name, s.Target.Nodes)
	}
	return fmt.Sprintf("%s × %d", name, s.Target.Nodes)
}
