package hunt

import (
	"errors"
	"fmt"
	"testing"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/records/problems"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// A gap in the coverage record can make a run UNKNOWN although every check has passed.
func TestUndecidedRunsWithoutAnUnknownCheck(t *testing.T) {
	for exit, want := range map[int]string{reports.ExitPass: "", reports.ExitUnknown: "incomplete"} {
		if got, _ := reasonOf(campaign.Result{Summary: &reports.Summary{Exit: exit}}); got != want {
			t.Errorf("exit code %d: got %q, want %q", exit, got, want)
		}
	}
}

func TestAStormCountsAsAFault(t *testing.T) {
	for _, withFault := range []counts{nil, {"storm": 1}} {
		h := &Hunt{state: &State{Runs: 1, Passed: 1, WithFault: withFault}}
		h.opts.Space = &Space{Base: scenarios.Default(), Faults: []nemesis.Fault{{Name: "kill"}}}
		if gaps := gapsOf(h.coverage()); (len(gaps) > 0) != (withFault == nil) {
			t.Errorf("after the faults %v, the gaps are %v", withFault, gaps)
		}
	}
}

func TestRepeatedStallsBehindAClientKeepAHuntFromPassing(t *testing.T) {
	for runs, blocks := range map[int]bool{2: false, 3: true} {
		h := &Hunt{state: &State{Runs: 30, Passed: 27, Undecided: map[string]Undecided{"availability/client-or-proxy": {Runs: runs}}}}
		h.opts.Space = &Space{Base: scenarios.Default()}
		h.opts.Space.Base.Faults.Random = nil
		if gaps := h.blockingGaps(); (len(gaps) > 0) != blocks {
			t.Errorf("after %d stalls, the gaps are %v", runs, gaps)
		}
	}
}

// A few runs without a verdict are normal, unless the tracer has ended them: it would do so whenever the store takes that path.
func TestAnUntraceableRunKeepsAHuntFromPassing(t *testing.T) {
	for problem, blocks := range map[error]bool{
		fmt.Errorf("simulate n1: %w", problems.SimulatorLimit("it made a system call that isn't simulated: tee")): true,
		errors.New("launch n1: timeout"):                               false,
		errors.New("simulate n1: only the wording is that of a limit"): false,
	} {
		reason := problem.Error()
		h := &Hunt{state: &State{Runs: 10, Passed: 9, Undecided: map[string]Undecided{}}}
		h.opts.Space = &Space{Base: &scenarios.Scenario{}, BlackBox: true}
		r := campaign.Result{Summary: &reports.Summary{Exit: reports.ExitEnvironment, Reason: reason, Problem: problem}}
		r.Scenario = scenarios.Default()
		if err := h.recordUndecided(r); err != nil {
			t.Fatal(err)
		}
		if gaps := h.blockingGaps(); (len(gaps) > 0) != blocks {
			t.Errorf("after %q, the blocking gaps are %v", reason, gaps)
		}
	}
}
