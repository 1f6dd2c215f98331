// Package whitewater tests a Raft key-value store in an ordinary Go test:
//
//	func TestStore(t *testing.T) {
//		whitewater.Test(t, whitewater.Config{Target: "target.yaml", Build: "."})
//	}
//
// docs/STORES.md explains target files. Package harness runs scenarios without the testing package.
package whitewater

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/target"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/reports/terminal"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Config says what Test runs. The zero value tests the store that target.yaml describes, under the default load and faults.
type Config struct {
	// Target is the file that describes the store; "" = target.yaml.
	Target string
	// Build is the Go package of the members' program, such as "./cmd/server". It is built, and replaces the first word of the target
	// file's command. "" = the command is used as it is.
	Build string
	// Env has environment variables of the members, in addition to the target file's.
	Env map[string]string
	// Driver launches the store in place of a target file.
	Driver cluster.Driver
	// Scenario is the name of a built-in scenario, or a file; "" = register-chaos.
	Scenario string
	// Change changes the scenario before it runs; nil = it runs as it is.
	Change func(*scenarios.Scenario)
	// Dir is the folder that keeps all runs. "" = a temporary one, which is removed if the test passes.
	Dir string
	// Simulate is the number of runs in simulated time, each with the next seed; 0 = one run in real time. The target file's simulate names
	// the Go packages of the server and the client; Build replaces that of the server. docs/SIMULATION.md explains it.
	Simulate int
}

const (
	// short is the length of the load with -short.
	short = 5 * time.Second
	// afterwards is kept free before the deadline of -timeout, to heal the cluster, read it, and check the run.
	afterwards = 30 * time.Second
)

// Test launches the store, runs the scenario on it, and fails the test if the store breaks a promise, or if the run proves nothing. The
// error has the findings and the path of the report; progress is in the test's log. With -short, the load lasts 5 s, and it always ends
// early enough for -timeout. The summary has all results.
func Test(t *testing.T, c Config) *reports.Summary {
	t.Helper()
	if c.Simulate != 0 {
		return c.simulate(t)
	}
	r, err := c.prepare(t)
	if err != nil {
		t.Fatalf("whitewater: %v", err)
	}
	if r.Progress, err = terminal.NewProgress("plain", t.Output(), terminal.Style{}); err != nil {
		t.Fatalf("whitewater: %v", err)
	}
	t.Logf("scenario %s, seed %d, load of %v; runs are stored in %s", r.Scenario.Name, r.Scenario.Seed, r.Scenario.Load.Duration, r.Store)
	recorded, err := harness.Run(t.Context(), r)
	if err != nil {
		t.Fatalf("whitewater: %v", err)
	}
	sum, err := harness.Judge(context.WithoutCancel(t.Context()), recorded, r.Scenario, harness.KeepFailed, reports.Options{Program: "whitewater",
		Reproduce: reproduce(t.Name())})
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
	once := "go test -run '" + strings.ReplaceAll(strings.Join(parts, "/"), "'", `'\''`) + "'"
	return summary.Reproduce{
		Command:  once,
		Commands: summary.Commands{Replay: once, Several: once + " -count 5", UntilFail: once + " -count 10 -failfast"},
	}
}

// prepare returns the run to carry out.
func (c Config) prepare(t *testing.T) (r harness.Config, err error) {
	t.Helper()
	s, err := scenarios.Find(cmp.Or(c.Scenario, scenarios.DefaultName), harness.Names())
	if err != nil {
		return r, err
	}
	r = harness.Config{Scenario: s, Driver: c.Driver}
	if r.Store, err = c.folder(t); err != nil {
		return r, err
	}
	if c.Driver.Launch == nil {
		return r, c.load(t, &r)
	}
	if c.Change != nil {
		c.Change(s)
	}
	if s.Target.Client != "" {
		program := harness.ShellClient(s.Target.Client)
		if err := program.Check(t.Context(), nil); err != nil {
			return r, fmt.Errorf("client %s: %w", program.Name, err)
		}
		r.Client = &program
	}
	s.Target.Name = c.Driver.Name
	return r, settle(t, s)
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

// retarget makes a scenario one for the target file's store, and returns that.
func (c Config) retarget(t *testing.T, s *scenarios.Scenario) (*target.Store, error) {
	t.Helper()
	file := cmp.Or(c.Target, "target.yaml")
	store, err := scenarios.LoadTarget(file, harness.Names())
	if err != nil {
		return nil, err
	}
	if store.API != "" { // its client would bring all of etcd into every test that imports this package
		return nil, errors.New("a target file with api isn't possible in a Go test, only with `whitewater run --target`")
	}
	if c.Simulate != 0 {
		harness.Separate(s, store)
	}
	left, err := harness.Retarget(s, file, store)
	if err != nil {
		return nil, err
	}
	for _, line := range left {
		t.Log(line)
	}
	if c.Change != nil {
		c.Change(s)
	}
	if s.Target.Net && c.Simulate == 0 {
		return nil, errors.New("target.net isn't possible in a Go test, only with `whitewater run --net`")
	}
	if err := harness.FollowLevel(s, store); err != nil {
		return nil, err
	}
	if store.Env = maps.Clone(store.Env); store.Env == nil {
		store.Env = map[string]string{}
	}
	maps.Copy(store.Env, c.Env)
	return store, nil
}

// load makes the run one of the target file's store.
func (c Config) load(t *testing.T, r *harness.Config) error {
	t.Helper()
	store, err := c.retarget(t, r.Scenario)
	if err == nil {
		err = settle(t, r.Scenario)
	}
	if err != nil {
		return err
	}
	if c.Build != "" {
		if store.Command[0], err = build(t, c.Build); err != nil {
			return err
		}
	}
	if err := harness.Provide(t.Context(), store); err != nil {
		return err
	}
	r.Driver = store.Driver(r.Scenario.Load.Level)
	client, err := harness.ClientOf(r.Scenario, store)
	if err != nil {
		return err
	}
	needs, err := harness.Needs(r.Scenario, history.Get, history.Put) // the faults' probes need these
	if err != nil {
		return err
	}
	if err := client.Check(t.Context(), needs); err != nil {
		return fmt.Errorf("client %s: %w", client.Name, err)
	}
	r.Client = &client
	return harness.Unfit(r.Scenario, store, &client)
}

// build builds a program and returns its path.
func build(t *testing.T, pkg string) (string, error) {
	path := filepath.Join(t.TempDir(), "member")
	if said, err := exec.CommandContext(t.Context(), "go", "build", "-o", path, pkg).CombinedOutput(); err != nil {
		return "", fmt.Errorf("go build %s: %w\n%s", pkg, err, said)
	}
	return path, nil
}

// settle fits the load into the test's time, chooses a seed, and checks the scenario.
func settle(t *testing.T, s *scenarios.Scenario) error {
	t.Helper()
	length := s.Load.Duration
	if testing.Short() {
		length = min(length, short)
	}
	if deadline, ok := t.Deadline(); ok {
		length = min(length, time.Until(deadline)-afterwards-s.Load.Warmup)
	}
	if length < time.Second {
		return fmt.Errorf("too little time is left for a run, which needs at least %v: use a longer -timeout", afterwards+s.Load.Warmup+time.Second)
	}
	if length < s.Load.Duration {
		s.Load.Duration = length
		s.Faults.At = slices.DeleteFunc(slices.Clone(s.Faults.At), func(at scenarios.Step) bool { return at.T+at.For > length })
	}
	harness.DrawSeed(s)
	return s.Validate(harness.Names())
}
