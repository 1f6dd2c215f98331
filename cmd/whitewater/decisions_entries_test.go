package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/whitewater-kv/whitewater"
	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/huntspace"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// setting is a store, a cluster size, and a kind of time, for which TestDecisions calls the entry points.
type setting struct {
	store     decidedStore
	nodes     int
	simulated bool
	goTests   string // the path of the program that runs goTestsMain

	t           *testing.T
	dir, target string
}

// The outcomes of an entry point that would launch a cluster: with the fault or workload, or without it and without saying so.
const (
	wouldRun = "accepted"
	dropped  = "dropped without a word"
)

var errWouldLaunch = errors.New("a cluster would be launched")

func (c *setting) name() string {
	if c.simulated {
		return fmt.Sprint(c.nodes, "-simulated")
	}
	return fmt.Sprint(c.nodes, "-real")
}

func (c *setting) prepare(t *testing.T) {
	c.t, c.dir, c.target = t, t.TempDir(), c.store.name
	if c.store.file != "" {
		fileWith(t, c.dir, "offer", operatorOffer)
		c.target = fileWith(t, c.dir, "target.yaml", c.store.file)
	}
}

func (c *setting) fileOf(cell cell) string {
	return filepath.Join(c.dir, cell.kind+"-"+cell.name+".yaml")
}

// decide calls the entry points that need a call for each cell.
func (c *setting) decide(cell cell) {
	text := fmt.Sprintf("version: 1\nname: mine\nseed: 1\ntarget: { name: %s, nodes: %d }\n", c.target, c.nodes)
	flag := "--workload=" + cell.name
	if cell.kind == "fault" {
		text += "faults: { at: [{ t: 1s, for: 1s, do: " + cell.name + " }] }\n"
		flag = "--nemesis=" + strings.Join(slices.Compact([]string{cell.name, "pause"}), ",")
	} else {
		text += "load: { workload: " + cell.name + " }\n"
	}
	file := fileWith(c.t, c.dir, filepath.Base(c.fileOf(cell)), text)
	mode := fmt.Sprint("--simulate=", c.simulated)
	cell.outcomes["run"] = c.call("run", file, mode).about(cell)
	cell.outcomes["matrix"] = c.call("matrix", "run", file, "--axis=load.duration=30s", "--seeds=1", mode).about(cell)
	if !c.simulated {
		cell.outcomes["scenario validate"] = c.call("scenario", "validate", file).about(cell)
	}
	cell.outcomes["run by flag"] = c.call(c.withCluster("run", "calm", "--duration=30s", flag)...).about(cell)
	hunt := c.call(c.withCluster("hunt", "--parallel=1", flag)...)
	if hunt.about(cell) == wouldRun && cell.kind == "fault" {
		hunt.untested = c.untestedInHunt(cell.name, "pause")
	}
	cell.outcomes["hunt"] = hunt.about(cell)
}

// untestedInHunt returns what the result of a hunt with some faults would list as untested. A dry hunt doesn't get that far.
func (c *setting) untestedInHunt(faults ...string) map[string]string {
	r, base := newRunning(), scenarios.Default()
	r.Simulated, base.Target.Name, base.Target.Nodes, base.Faults.Random = c.simulated, c.target, c.nodes, faults
	space, _, err := huntspace.Of(c.t.Context(), r.Runner, base, huntspace.Options{Nodes: true, Faults: true})
	if err != nil {
		return map[string]string{faults[0]: err.Error()}
	}
	return reasonsOf(space.Gaps)
}

func (c *setting) withCluster(args ...string) []string {
	return append(args, "--target="+c.target, fmt.Sprint("--nodes=", c.nodes), fmt.Sprint("--simulate=", c.simulated), "--seed=1")
}

func (c *setting) decideAllFaults(cells []cell) {
	result := c.call(c.withCluster("run", "calm", "--nemesis=all", "--duration=20m")...)
	for _, cell := range cells {
		if cell.kind == "fault" {
			cell.outcomes["run all"] = result.about(cell)
		}
	}
}

// dryResult is what a command has done until its first launch.
type dryResult struct {
	code     int
	said     string
	launches bool
	schedule nemesis.Schedule  // nil for a hunt, whose first run says little
	untested map[string]string // the reasons by fault or workload
}

func (c *setting) call(args ...string) (result dryResult) {
	var said strings.Builder
	var mu sync.Mutex
	a := app{out: &said, err: &said, getenv: func(name string) string {
		return map[string]string{"WHITEWATER_STORE": filepath.Join(c.dir, "runs"), "WHITEWATER_QUIET": "true"}[name]
	}}
	a.carryOut = func(ctx context.Context, r *running, job campaign.Job) (*reports.Summary, error) {
		mu.Lock()
		defer mu.Unlock()
		if _, err := r.Prepare(ctx, job); err != nil {
			return nil, &campaign.Error{Exit: codeOf(err), Err: err}
		}
		result.launches, result.untested = true, reasonsOf(r.untested.all())
		if plan, err := harness.Resolve(job.Scenario, ""); err == nil && args[0] != "hunt" {
			result.schedule = append(nemesis.Schedule{}, plan.Schedule...)
		}
		return nil, &campaign.Error{Exit: reports.ExitEnvironment, Err: errWouldLaunch}
	}
	result.code = execute(args, a)
	result.said = c.tidy(said.String())
	must(os.RemoveAll(filepath.Join(c.dir, "runs")))
	return result
}

// reasonsOf returns the reasons of some gaps by their faults.
func reasonsOf(gaps []history.Coverage) map[string]string {
	reasons := map[string]string{}
	for _, gap := range gaps {
		for name := range strings.SplitSeq(gap.Fault, ", ") {
			reasons[name] = gap.Gap
		}
	}
	return reasons
}

var (
	temporaryPath = regexp.MustCompile(`\S*TestDecisions\S*/|(fault|workload)-[\w-]+\.yaml`)
	// surroundings are the name of a matrix's cell, and the lists of what would be allowed.
	surroundings = regexp.MustCompile(`(matrix : cell|✗)? mine load.duration=30s seed=1( +USAGE +\S+|:)|; (allowed:|it can send) .*`)
)

// tidy returns the first line of a message, without what differs between calls.
func (c *setting) tidy(said string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(said), "\n")
	line = strings.ReplaceAll(strings.TrimPrefix(line, "whitewater: "), c.dir, "TestDecisions")
	line = temporaryPath.ReplaceAllString(strings.Join(strings.Fields(line), " "), "")
	return strings.TrimSpace(surroundings.ReplaceAllString(line, ""))
}

// about returns the outcome for a cell.
func (r dryResult) about(cell cell) string {
	isPlanned := func(step nemesis.Step) bool { return step.Fault == cell.name }
	switch {
	case r.untested[cell.name] != "":
		return "untested: " + r.untested[cell.name]
	case r.launches && cell.kind == "fault" && r.schedule != nil && !slices.ContainsFunc(r.schedule, isPlanned):
		return dropped
	case r.launches, r.code == reports.ExitPass && strings.HasSuffix(r.said, "is valid"), wouldBuild(r.said):
		return wouldRun
	}
	return fmt.Sprintf("exit code %d: %s", r.code, r.said)
}

// wouldBuild reports whether an error is that of a simulation that was accepted, and couldn't be built without Go.
func wouldBuild(said string) bool { return strings.Contains(said, `"go": executable file not found`) }

// decideInGoTest calls whitewater.Test for all cells in one other process, because it fails the test that it is given.
func (c *setting) decideInGoTest(cells []cell) {
	if c.store.name == "etcd" || c.store.name == "etcd-api" || c.store.file == "" && c.simulated { // Go tests don't link etcd, or simulate drivers
		return
	}
	var files []string
	for _, cell := range cells {
		files = append(files, c.fileOf(cell))
	}
	cmd := exec.Command(c.goTests)
	cmd.Env = []string{
		noLaunch + "=1", "XDG_CACHE_HOME=" + c.dir, "TMPDIR=" + c.dir, "RUNS=" + filepath.Join(c.dir, dryRuns),
		"SCENARIOS=" + strings.Join(files, ":"), "TARGET=" + c.target, fmt.Sprint("SIMULATE=", c.simulated),
	}
	said, _ := cmd.CombinedOutput()
	results := strings.Split(string(said), "--- FAIL: ")[1:]
	if len(results) != len(cells) {
		c.t.Fatalf("%d of %d tests have ended with an error:\n%s", len(results), len(cells), said)
	}
	for i, cell := range cells {
		_, message, _ := strings.Cut(results[i], " whitewater: ")
		cell.outcomes["Test"] = "fails: " + c.tidy(message)
		if strings.Contains(message, "Driver has no Launch function") || wouldBuild(message) {
			cell.outcomes["Test"] = wouldRun
		}
	}
}

// goTestsMain is that other process.
func goTestsMain() {
	var tests []testing.InternalTest
	for file := range strings.SplitSeq(os.Getenv("SCENARIOS"), ":") {
		config := whitewater.Config{Scenario: file, Target: os.Getenv("TARGET"), Dir: os.Getenv("RUNS")}
		if config.Target == memkv.Driver.Name {
			config.Driver = memkv.Driver
		}
		if os.Getenv("SIMULATE") == "true" {
			config.Simulate = 1
		}
		tests = append(tests, testing.InternalTest{Name: "TestStore", F: func(t *testing.T) { whitewater.Test(t, config) }})
	}
	testing.Main(regexp.MatchString, tests, nil, nil)
}

// decideInPreview reads the list of target validate. That describes a default hunt, which has three members.
func (c *setting) decideInPreview(cells []cell) {
	if c.store.file == "" || c.nodes != 3 {
		return
	}
	var said strings.Builder
	execute([]string{"target", "validate", c.target}, app{out: &said, err: &said, getenv: func(string) string { return "" }})
	if inRealTime := strings.Contains(said.String(), "deterministic simulation"); inRealTime == c.simulated {
		return
	}
	var listed []string
	for line := range strings.Lines(said.String()) {
		reason, isReason := strings.CutPrefix(line, "      ")
		if !isReason {
			words := strings.Fields(strings.ReplaceAll(line, ",", ""))
			for i := 2; i < len(words) && words[0] == "the"; i++ {
				listed = append(listed, strings.TrimSuffix(words[1], "s")+" "+words[i])
			}
			continue
		}
		for _, cell := range cells {
			if slices.Contains(listed, cell.kind+" "+cell.name) {
				cell.outcomes["target validate"] = "untested: " + strings.TrimSpace(reason)
			}
		}
		listed = nil
	}
}
