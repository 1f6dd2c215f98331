package gate

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/records/problems"
	"github.com/whitewater-kv/whitewater/internal/search/bisect"
	"github.com/whitewater-kv/whitewater/internal/search/blame"
	"github.com/whitewater-kv/whitewater/reports"
)

// Trouble is a bad outcome of a run that isn't a violation.
type Trouble struct {
	Kind blame.Kind `json:"kind"`
	Name string     `json:"name"`           // the same in all runs that have it
	Uses int        `json:"uses,omitempty"` // of an excuse in one run, rounded down to a power of ten

	Check  string `json:"-"`
	Reason string `json:"-"` // in this run
}

// missedFaults are the doubts that are about the aim of a fault, and not about the store. A change can cause them by
// rewording a line of its log.
var missedFaults = []string{"fault-never-struck", "fault-never-ran", "fault-without-effect", "fault-without-load"}

// Troubles returns those of a run.
func Troubles(r campaign.Result) (all []Trouble) {
	switch {
	case neverStarted(r):
		name := fmt.Sprintf("A cluster of %s doesn't start", verdict.Count(r.Scenario.Target.Nodes, "member"))
		reason := []string{r.Reason()}
		if r.Summary != nil { // with the member's last lines
			reason = append(reason, r.Summary.Details[:min(3, len(r.Summary.Details))]...)
		}
		return []Trouble{{Kind: blame.NoStart, Name: name, Reason: strings.Join(reason, "\n")}}
	case r.Summary == nil:
		return nil
	case r.Exit() == reports.ExitEnvironment, r.Exit() == reports.ExitUnknown && r.Summary.Meta.Incomplete != "":
		return []Trouble{{Kind: blame.Doubt, Name: "A run doesn't come to its end", Reason: r.Reason()}}
	}
	for _, c := range r.Summary.Checks {
		for _, name := range doubtsOf(r.Summary, c) {
			all = append(all, Trouble{Kind: blame.Doubt, Name: name, Check: c.Checker, Reason: c.Why})
		}
		for _, e := range c.Excused {
			t := Trouble{Kind: blame.Excuse, Name: excuseName(e), Uses: 1, Check: c.Checker, Reason: e.Reason}
			for t.Uses*10 <= e.Findings {
				t.Uses *= 10
			}
			if e.Guess {
				t.Kind = blame.Doubt
			}
			if !slices.ContainsFunc(all, func(other Trouble) bool { return other.Title() == t.Title() }) {
				all = append(all, t)
			}
		}
	}
	return all
}

func neverStarted(r campaign.Result) bool {
	return r.Exit() == reports.ExitEnvironment && (r.Summary == nil || r.Summary.Total == 0)
}

// EndedBySimulator reports whether a run has met a limit of the simulation.
func EndedBySimulator(r campaign.Result) bool {
	return r.Summary != nil && errors.As(r.Summary.Problem, new(problems.SimulatorLimit))
}

func excuseName(e verdict.Excused) string { return "A run needs the excuse " + e.Name }

// doubtsOf names the reasons for which a check has no verdict. Each operation that never succeeds is one of its own, so
// that none hides another.
func doubtsOf(sum *reports.Summary, c verdict.Result) (names []string) {
	if c.Verdict != verdict.Unknown || slices.Contains(missedFaults, c.Doubt) {
		return nil
	}
	if c.Doubt == "too-few-of-a-kind" {
		const fewest = 10
		for op, n := range sum.Document().Ops {
			if n.OK == 0 && n.Fail+n.Info >= fewest {
				names = append(names, "The operation "+op+" never succeeds")
			}
		}
	}
	if names == nil {
		return []string{"A run has no verdict (" + strings.TrimSuffix(c.Checker+"/"+c.Doubt, "/") + ")"}
	}
	return slices.Sorted(slices.Values(names))
}

// Title tells a trouble from all others.
func (t Trouble) Title() string {
	if t.Uses > 1 {
		return fmt.Sprintf("%s at least %d times", t.Name, t.Uses)
	}
	return t.Name
}

// In is the Question about a trouble. For an excuse, a third of the uses is enough on the base.
func (t Trouble) In(r campaign.Result, side blame.Side) bisect.Outcome {
	same := func(other Trouble) bool { return other.Name == t.Name && other.Uses >= t.Uses }
	nearly := func(e verdict.Excused) bool { return excuseName(e) == t.Name && 3*e.Findings >= t.Uses }
	switch {
	case slices.ContainsFunc(Troubles(r), same):
		return bisect.Present
	case r.Summary == nil || r.Exit() == reports.ExitEnvironment || r.Exit() == reports.ExitInternal:
		return bisect.Unknown
	case side == blame.Base && slices.ContainsFunc(r.Summary.Excused, nearly):
		return bisect.Present
	case r.Violated() && t.Kind != blame.NoStart: // that is worse, and may have ended the run
		return bisect.Unknown
	}
	return bisect.Absent
}
