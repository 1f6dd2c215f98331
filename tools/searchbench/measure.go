package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/whitewater-kv/whitewater/tools/searchbench/upgrades"
)

// result is the outcome of one hunt. Times are CPU seconds.
type result struct {
	Method     string      `json:"method"` // the program and the limits that it was measured with
	Mistake    string      `json:"mistake"`
	Found      bool        `json:"found"`
	Seconds    float64     `json:"seconds"`
	Runs       int         `json:"runs"`
	Title      string      `json:"title,omitempty"`
	Verdict    string      `json:"verdict,omitempty"`    // only of an upgrade
	Blamed     float64     `json:"blamed,omitempty"`     // when an upgrade's finding had been blamed on the change
	Reproducer *reproducer `json:"reproducer,omitempty"` // nil = the finding wasn't shrunk
	Fix        *fix        `json:"fix,omitempty"`        // nil = it wasn't measured
	Dismissed  []string    `json:"dismissed,omitempty"`  // the titles of findings that weren't due to a real bug
}

// reproducer describes the scenario that shrinking has left.
type reproducer struct {
	Faults        int     `json:"faults"`
	Operations    int     `json:"operations"`
	ShrinkSeconds float64 `json:"shrink_seconds"`
	Seeds         int     `json:"seeds"`
	Failures      int     `json:"failures"`
	RunSeconds    float64 `json:"run_seconds"` // the mean of those seeds
}

// huntState is the part of hunt.json that the benchmark reads.
type huntState struct {
	Schema   string    `json:"schema"` // "" = there is no state yet
	Runs     int       `json:"runs"`
	Seconds  float64   `json:"processor_seconds"`
	Findings []finding `json:"findings"` // without the accepted ones

	// These describe how the last call has ended.
	Interrupted bool   `json:"interrupted"`
	Verdict     string `json:"verdict"`
	Reason      string `json:"reason"`
}

type finding struct {
	Number     int      `json:"number"`
	Title      string   `json:"title"`
	Subject    string   `json:"subject"` // Subject and Key name the symptom
	Key        string   `json:"key"`
	Had        []string `json:"had"` // the circumstances of its run
	FoundIn    int      `json:"found_in"`
	FoundAfter float64  `json:"found_after"`
	Scenario   string   `json:"scenario"`
	Reproducer string   `json:"reproducer"` // "" = the scenario is the regression test
	Faults     []string `json:"faults"`
	Operations int      `json:"operations"`
	Measured   bool     `json:"measured"` // its regression test is complete
	Takes      any      `json:"takes"`
	Accepted   any      `json:"accepted"`
	Blame      struct {
		Verdict string `json:"verdict"`
	} `json:"blame"` // only with --base
}

// firstFinding returns nil if there is none.
func (s huntState) firstFinding() *finding {
	if len(s.Findings) == 0 {
		return nil
	}
	return &s.Findings[0]
}

// cachedMeasurement returns the result that an earlier call has saved, or else measures and saves it.
func (o options) cachedMeasurement(ctx context.Context, mistake string, seed int) (r result, err error) {
	dir := filepath.Join(o.work, fmt.Sprint(mistake, "-", seed))
	path := filepath.Join(dir, "result.json")
	saved, err := os.ReadFile(path)
	if err == nil && json.Unmarshal(saved, &r) == nil && r.Method == o.method {
		return r, nil
	}
	if err := os.RemoveAll(dir); err != nil {
		return r, err
	}
	r, err = o.measure(ctx, dir, mistake, seed)
	if err != nil {
		return r, err
	}
	r.Method = o.method
	data, err := json.Marshal(r)
	if err != nil {
		return r, err
	}
	bug, _ := realBug(mistake)
	if _, group := upgradeChange(mistake); !bug.SetAside && group != setAsideUpgrades {
		fmt.Fprintf(os.Stderr, "seed %d: %s\n", seed, data)
	}
	return r, os.WriteFile(path, data, 0o644)
}

func (o options) measure(ctx context.Context, dir, mistake string, seed int) (r result, err error) {
	if isUpgrade(mistake) {
		return o.measureUpgrade(ctx, dir, mistake, seed)
	}
	shrinks := seed == o.firstSeed && o.shrinkLimit > 0 && o.mode != realTimeMode
	isOver := o.searchIsOver
	if shrinks {
		isOver = o.shrinkingIsOver
	}
	var state huntState
	bug, isReal := realBug(mistake)
	if isReal {
		state, r.Dismissed, err = o.huntRealBug(ctx, dir, bug, seed)
	}
	if f := state.firstFinding(); err == nil && isReal && o.fixLimit > 0 && f != nil && f.FoundAfter <= o.searchLimit.Seconds() {
		r.Fix, err = o.measureFix(ctx, dir, bug, seed)
	}
	if err == nil && (!isReal || !isOver(state)) {
		state, err = o.hunt(ctx, dir, mistake, seed, isOver)
	}
	r.Mistake, r.Seconds, r.Runs = mistake, state.Seconds, state.Runs
	f := state.firstFinding()
	if err != nil || f == nil || f.FoundAfter > o.searchLimit.Seconds() {
		return r, err
	}
	r.Found, r.Seconds, r.Runs, r.Title = true, f.FoundAfter, f.FoundIn, f.Title
	if !shrinks {
		return r, nil
	}
	r.Reproducer = &reproducer{Faults: len(f.Faults), Operations: f.Operations, ShrinkSeconds: state.Seconds - f.FoundAfter}
	return r, o.measureRate(ctx, dir, cmp.Or(f.Reproducer, f.Scenario), r.Reproducer)
}

func (o options) searchIsOver(s huntState) bool {
	return s.firstFinding() != nil || s.Seconds >= o.searchLimit.Seconds()
}

func (o options) shrinkingIsOver(s huntState) bool {
	f := s.firstFinding()
	if f == nil || f.FoundAfter > o.searchLimit.Seconds() {
		return o.searchIsOver(s)
	}
	return f.Takes != nil || s.Seconds-f.FoundAfter >= o.shrinkLimit.Seconds()
}

// clockTolerance keeps the benchmark from interrupting a run that would end within the limit by the hunt's own count.
const clockTolerance = 3 * time.Second

// hunt runs a hunt until it ends by itself or its state is enough, and returns that state. The flags override the usual ones.
func (o options) hunt(ctx context.Context, dir, mistake string, seed int, enough func(huntState) bool, flags ...string) (huntState, error) {
	hunting, interrupt := context.WithCancel(ctx)
	defer interrupt()
	var output bytes.Buffer
	cmd := exec.CommandContext(hunting, o.whitewater, "hunt", "--seed", strconv.Itoa(seed), "--budget", "0", "--store", dir, "--quiet")
	cmd.Args = slices.Concat(cmd.Args, o.targetFlags(dir, mistake), huntFlags[o.mode], flags)
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay, cmd.Stdout, cmd.Stderr = time.Minute, &output, &output
	if err := cmd.Start(); err != nil {
		return huntState{}, err
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	clock := runClock{pid: cmd.Process.Pid}
	var seconds float64 // including the run in progress
	for {
		select {
		case exit := <-ended:
			state := readState(dir)
			if hunting.Err() != nil && state.firstFinding() == nil {
				state.Seconds = max(state.Seconds, seconds)
			}
			hasVerdict := isUpgrade(mistake) && state.Verdict != "" && !state.Interrupted
			if state.firstFinding() == nil && !enough(state) && !hasVerdict {
				return state, errors.Join(ctx.Err(), fmt.Errorf("the hunt ended early (%v): %s", exit, &output))
			}
			return state, ctx.Err()
		case <-time.After(250 * time.Millisecond):
			state := readState(dir)
			state.Seconds += max(0, clock.seconds(state)-clockTolerance.Seconds())
			if enough(state) {
				seconds = max(seconds, state.Seconds)
				interrupt()
			}
		}
	}
}

// targetFlags returns the flags with which the hunt in a directory tests a mistake, and ends at its first finding.
func (o options) targetFlags(dir, mistake string) []string {
	if isUpgrade(mistake) {
		target := filepath.Join(o.upgradeDir(mistake), upgrades.TargetFile)
		return []string{"--target", target, "--base", upgrades.BaseBranch, "--json", filepath.Join(dir, "verdict.json")}
	}
	target, isReal := o.realTargets[mistake]
	if !isReal {
		return []string{"--until-fail", "--target", o.targetFile, "--node-arg", "mistake=" + mistake}
	}
	flags := []string{"--until-fail", "--target", target, "--accepted", "known"} // a build with a reverted fix still has the bugs of its release
	accepted := filepath.Join(dir, acceptedFile)
	if _, err := os.Stat(accepted); err == nil {
		flags = append(flags, "--accepted", accepted)
	}
	return flags
}

// readState returns the state of the hunt in a directory, or the zero value before its first run has ended.
func readState(dir string) (state huntState) {
	paths, _ := fs.Glob(os.DirFS(dir), "hunts/*/hunt.json")
	for _, path := range paths {
		if data, err := os.ReadFile(filepath.Join(dir, path)); err == nil {
			_ = json.Unmarshal(data, &state) // the hunt replaces the file atomically
		}
	}
	// A resumed hunt only marks a finding as accepted when it next saves its state.
	state.Findings = slices.DeleteFunc(state.Findings, func(f finding) bool { return f.Accepted != nil || isDismissed(dir, f) })
	return state
}

// measureRate runs a scenario with fresh seeds, and counts the violations, whatever their symptoms are.
func (o options) measureRate(ctx context.Context, dir, scenario string, r *reproducer) error {
	path := filepath.Join(dir, "reproducer.yaml")
	if err := os.WriteFile(path, []byte(scenario), 0o644); err != nil {
		return err
	}
	for n := range o.rateSeeds {
		failed, cpu, err := o.runScenario(ctx, path, "--seed", freshSeed(n))
		if err != nil {
			return err
		}
		r.Seeds++
		if failed {
			r.Failures++
		}
		r.RunSeconds += cpu.Seconds() / float64(o.rateSeeds)
	}
	return nil
}

// freshSeed returns the nth seed of a series that no hunt has chosen.
func freshSeed(n int) string { return strconv.Itoa(7_000_000_001 + n) }

// rerunTimeout limits the real time of a single run, including its builds.
const rerunTimeout = 5 * time.Minute

// runScenario simulates a scenario file once, and reports whether the run has a violation.
func (o options) runScenario(ctx context.Context, path string, flags ...string) (failed bool, cpu time.Duration, err error) {
	const exitViolation, exitUnknown = 1, 4
	runs, err := os.MkdirTemp(o.work, "reruns")
	if err != nil {
		return false, 0, err
	}
	running, cancel := context.WithTimeout(ctx, rerunTimeout)
	defer cancel()
	cmd := exec.CommandContext(running, o.whitewater, "run", path, "--simulate", "--store", runs, "--keep", "never", "--quiet")
	cmd.Cancel, cmd.WaitDelay = func() error { return cmd.Process.Signal(os.Interrupt) }, time.Minute
	cmd.Args = append(cmd.Args, flags...)
	output, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil || ctx.Err() != nil {
		return false, 0, errors.Join(err, ctx.Err())
	}
	exit := cmd.ProcessState.ExitCode()
	if running.Err() != nil {
		fmt.Fprintf(os.Stderr, "a run took more than %v, and doesn't count as a failure\n", rerunTimeout)
		exit = exitUnknown
	}
	if exit != 0 && exit != exitViolation && exit != exitUnknown {
		return false, 0, fmt.Errorf("run %s: %w: %s", path, err, output)
	}
	return exit == exitViolation, cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), os.RemoveAll(runs)
}
