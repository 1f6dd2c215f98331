package runner

import (
	"fmt"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// refusal is the error of a run or a hunt that is rejected because of some gaps.
type refusal struct {
	Gaps capability.Gaps
	hint string
}

// Refuse returns a refusal with its exit code. That is ENVIRONMENT if the same command would work on other machines. hint may be "".
func Refuse(gaps capability.Gaps, hint string) error {
	refusal := &refusal{gaps, hint}
	if len(refusal.definite()) > 0 || len(gaps.From(capability.Place, capability.Machine)) == 0 {
		return failure.Usage(refusal)
	}
	return failure.Environment(refusal)
}

// definite returns the gaps that reject the run on any machine.
func (r *refusal) definite() capability.Gaps {
	return r.Gaps.Where(func(gap capability.Gap) bool {
		return gap.Rejects() && gap.Provider != capability.Place && gap.Provider != capability.Machine
	})
}

// isCircumstantial reports whether the same scenario would run on other machines, or in the other kind of time.
func (r *refusal) isCircumstantial() bool {
	ofScenario := r.definite().From(capability.Store, capability.Settings, capability.Size)
	return len(ofScenario) == 0 && !r.Gaps.Inconclusive() && len(r.Gaps.From(capability.Time, capability.Place, capability.Machine)) > 0
}

func (r *refusal) Error() string {
	text := "none of the scenario's faults is possible:\n   " + strings.Join(fit.Omissions(r.Gaps), "\n   ")
	switch definite, ofMachine := r.definite(), r.Gaps.From(capability.Machine); {
	case len(definite) > 0:
		text = definite[0].Error()
	case len(ofMachine) > 0:
		text = "this machine can't test " + strings.Join(capability.Lines(ofMachine.Entries()), "\n   nor ")
	case len(r.Gaps) == 1 || r.Gaps[0].Rejects():
		text = r.Gaps[0].Error()
	}
	if r.hint != "" {
		text += "\n   " + r.hint
	}
	return text
}

// Is makes the refusal of a fault that can't be simulated a simulation.ErrImpossible.
func (r *refusal) Is(target error) bool {
	return target == simulation.ErrImpossible && len(r.Gaps.From(capability.Time)) > 0
}

// hintFor suggests a similar command that a target file's store doesn't reject, or returns "".
func hintFor(gap capability.Gap, s *scenarios.Scenario, store *target.Store) string {
	switch {
	case gap.Provider != capability.Store || store == nil:
	case gap.Role == capability.Fault && s.Checker.PowerCuts:
		return fmt.Sprintf("to check power cuts without this fault: whitewater run calm --power-cuts --target %s", escape.Shell(s.Target.Name))
	case gap.Role == capability.Workload:
		if mix := fit.OtherMix(s.Load.Workloads, store.Supports); mix != "" {
			return "it can send --mix " + mix
		}
	}
	return ""
}
