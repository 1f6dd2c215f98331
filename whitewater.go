package whitewater

import (
	"bytes"
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
	"github.com/whitewater-kv/whitewater/internal/reporting/terminal"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Config says what Test runs. The zero value tests the store that target.yaml describes, under the default load and faults.
type Config struct {
	// Target is the file that describes the store; "" = target.yaml.
	Target string
	// Build is the Go package of the members' program: a directory such as "../cmd/server", or an import path. It is built in its own
	// module, with that module's dependencies, and replaces the first word of the target file's command. "" = the target file decides.
	Build string
	// Env has environment variables of the members, in addition to the target file's.
	Env map[string]string
	// Driver launches the store in place of a target file, as memkv.Driver does.
	Driver cluster.Driver
	// Scenario is the name of a built-in scenario, or a file. "" = that of `whitewater run`: register-chaos, which has random faults,
	// with a storm and the store's lists unless Change changes the load or the faults. "calm" has no faults. The file of a finding, or a
	// directory of such files, is run as a regression test, which decides itself how many seeds it needs, and whether they are simulated
	// (docs/FINDINGS.md).
	Scenario string
	// Change changes the scenario before it runs; nil = it runs as it is. It may be called more than once.
	Change func(*scenarios.Scenario)
	// Accepted are files of accepted findings, which don't fail the test (docs/FINDINGS.md); "known" stands for the built-in list of
	// etcd's bugs.
	Accepted []string
	// Dir is the folder that keeps all runs. "" = a temporary one, which is removed if the test passes.
	Dir string
	// Simulate is the number of runs in simulated time, each with the next seed; 0 = one run in real time. The target file's simulate names
	// the Go packages of the server and the client; Build replaces that of the server. docs/SIMULATION.md explains it. Custom faults
	// and workloads can't be simulated.
	Simulate int
}

const (
	defaultTarget = "target.yaml"
	// short is the length of the load with -short.
	short = 5 * time.Second
	// afterwards is kept free before the deadline of -timeout, to heal the cluster, read it, and check the run.
	afterwards = 30 * time.Second
	// defaultRunTime is enough for a default run with its storm, which can't be shortened much.
	defaultRunTime = 2 * time.Minute
)

// Test launches the store, runs the scenario on it, and fails the test if the store breaks a promise, or if the run proves nothing. The
// error has the findings and the path of the report; progress is in the test's log. With -short, the load lasts 5 s, or as long as
// its first fault needs. It always ends early enough for -timeout. go test never reuses its result. The summary has all results.
func Test(t *testing.T, c Config) *reports.Summary {
	t.Helper()
	gocommand.AvoidTestCache()
	if runner.IsFindingDirectory(c.Scenario) {
		return c.testDirectory(t)
	}
	if finding := c.finding(); finding != nil {
		return c.testFinding(t, finding)
	}
	if c.Simulate != 0 {
		return c.simulate(t)
	}
	sum, err := c.run(t)
	if err != nil {
		t.Fatalf("whitewater: %v", err)
	}
	return report(t, sum)
}

// report fails the test unless the run has passed.
func report(t *testing.T, sum *reports.Summary) *reports.Summary {
	t.Helper()
	if sum.Exit == reports.ExitPass {
		t.Logf("%s: %s", sum.Verdict, sum.Reason)
		return sum
	}
	var text bytes.Buffer
	if err := terminal.WriteResult(&text, sum, terminal.Style{}); err != nil {
		t.Fatalf("whitewater: %v", err)
	}
	t.Errorf("%s\n%s", sum.Verdict, &text)
	return sum
}

// reproduce has the commands that run a test again.
func reproduce(test string) summary.Reproduce {
	parts := strings.Split(test, "/") // -run has a pattern for each level of subtests
	for i, part := range parts {
		parts[i] = "^" + regexp.QuoteMeta(part) + "$"
	}
	once := "go test -run " + escape.Shell(strings.Join(parts, "/"))
	return summary.Reproduce{
		Command:  once,
		Commands: summary.Commands{Replay: once, Several: once + " -count 5", UntilFail: once + " -count 10 -failfast"},
	}
}

// run carries out one run in real time.
func (c Config) run(t *testing.T) (*reports.Summary, error) {
	t.Helper()
	r, checked, err := c.check(t)
	if err != nil {
		return nil, err
	}
	if err := fitTime(t, checked); err != nil {
		return nil, err
	}
	s := checked.Scenario
	t.Logf("scenario %s, seed %d, load of %v; runs are stored in %s", s.Name, s.Seed, s.Load.Duration, r.Root)
	logNotes(t, checked)
	ready, err := r.Prepare(t.Context(), campaign.Job{Scenario: s})
	if err != nil {
		return nil, err
	}
	w := c.reporting(t, checked, reproduce(t.Name()))
	if w.Progress, err = terminal.NewProgress("plain", t.Output(), terminal.Style{}); err != nil {
		return nil, err
	}
	return ready.Run(t.Context(), w)
}

func logNotes(t *testing.T, checked *runner.Checked) {
	t.Helper()
	for _, note := range checked.Notes() {
		t.Log(note)
	}
	for _, gap := range capability.Lines(checked.Gaps()) {
		t.Log("untested: " + gap)
	}
}

func (c Config) reporting(t *testing.T, checked *runner.Checked, again summary.Reproduce) runner.Watching {
	return runner.Watching{Recorded: func(r *harness.Recorded, undrawn []history.Coverage) reports.Options {
		if changesServer := c.Build != "" || len(c.Env) > 0; changesServer && !simulation.Simulated(r.Run) {
			if err := r.Run.Write(runner.GoTestFile, []byte(again.Command+"\n")); err != nil {
				t.Errorf("whitewater: %v", err)
			}
		}
		return reports.Options{Program: "whitewater", Warnings: checked.Notes(), Gaps: slices.Concat(checked.Gaps(), undrawn), Reproduce: again}
	}}
}

// check returns the test's runner, and its scenario with a seed.
func (c Config) check(t *testing.T) (r *runner.Runner, checked *runner.Checked, err error) {
	r = &runner.Runner{Keep: harness.KeepFailed, Generators: 1, Simulated: c.Simulate != 0}
	r.Simulator.Source, r.Simulator.Building = Source(), func(step string) { t.Log(step) }
	if r.Root, err = c.folder(t); err != nil {
		return nil, nil, err
	}
	req := runner.Request{Name: cmp.Or(c.Scenario, scenarios.DefaultName), Adapt: func(s *scenarios.Scenario) {
		s.Accepted = append(s.Accepted, c.Accepted...)
		if c.Change != nil {
			c.Change(s)
		}
		if c.Driver.Launch != nil {
			s.Target.Name = c.Driver.Name
		}
		harness.DrawSeed(s)
	}}
	req.Default = c.isDefaultRun(t)
	if c.Driver.Launch != nil {
		r.Drivers = []cluster.Driver{c.Driver}
	} else {
		req.Changes = []runner.Change{{Path: "target.name", Value: cmp.Or(c.Target, defaultTarget)}}
		r.AmendOthers = c.addEnv
		if r.Amend, err = c.amendment(t, r); err != nil {
			return nil, nil, err
		}
	}
	checked, err = r.Check(t.Context(), req)
	return r, checked, err
}

// isDefaultRun reports whether the test gets what the program adds to a run without a scenario: a storm, a crash of all members, and lists.
func (c Config) isDefaultRun(t *testing.T) bool {
	if c.Scenario != "" || c.Driver.Launch != nil || testing.Short() {
		return false
	}
	if deadline, ok := t.Deadline(); ok && time.Until(deadline) < defaultRunTime {
		t.Logf("the storm, the crash of all members, and lists are left out, because they need %v before the -timeout", defaultRunTime)
		return false
	}
	return true
}

// fitTime fits the load into the test's time.
func fitTime(t *testing.T, checked *runner.Checked) error {
	if testing.Short() {
		checked.Shorten(short)
	}
	deadline, ok := t.Deadline()
	if !ok {
		return nil
	}
	around := afterwards + checked.Scenario.Load.Warmup
	left := time.Until(deadline) - around
	checked.Shorten(max(left, time.Second))
	if length := checked.Scenario.Load.Duration; length > left {
		return fmt.Errorf("too little time is left for a run, which needs at least %v: use a longer -timeout", around+length)
	}
	faults := &checked.Scenario.Faults
	faults.Overtime = min(faults.Overtime, (left - checked.Scenario.Load.Duration).Truncate(time.Second))
	return nil
}

// folder returns the folder for all runs.
func (c Config) folder(t *testing.T) (string, error) {
	if c.Dir != "" {
		return c.Dir, nil
	}
	dir, err := os.MkdirTemp("", "whitewater-")
	if err != nil {
		return "", err
	}
	t.Cleanup(func() {
		if t.Failed() {
			os.Remove(dir) // only if it's empty: there was no run
			return
		}
		os.RemoveAll(dir)
	})
	return dir, nil
}

// Source returns the part of Whitewater's source code that simulations compile again, for simulation.Simulator. It is part of the program,
// so it is always the right version.
func Source() fs.FS { return source }
