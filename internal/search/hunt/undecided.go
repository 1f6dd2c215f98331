package hunt

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/search/blame"
	"github.com/whitewater-kv/whitewater/internal/search/gate"
	"github.com/whitewater-kv/whitewater/reports"
)

// Undecided counts the runs that have no verdict for one reason, and describes the first.
type Undecided struct {
	Runs   int    `json:"runs"`
	Exit   int    `json:"exit_code"`
	Reason string `json:"reason"`
	Run    string `json:"run,omitempty"`
	// Idle says that too little happened in these runs. That is to be expected of random scenarios, so it doesn't keep the hunt from passing.
	Idle bool `json:"idle,omitempty"`
	// Unhealed says that a fault couldn't be healed.
	Unhealed bool `json:"unhealed,omitempty"`
	// Untraceable says that the tracer has ended these runs. Whatever the store was doing then is never tested.
	Untraceable bool `json:"untraceable,omitempty"`
	// Faults are those that all of these runs had.
	Faults []string `json:"faults,omitempty"`
}

// recordUndecided counts a run without a verdict under its reason, and keeps the first run for each reason.
func (h *Hunt) recordUndecided(r campaign.Result) error {
	untraceable := h.endedByTracer(r)
	switch exit := r.Exit(); {
	case exit == reports.ExitPass || exit == reports.ExitUnknown:
		h.failures = 0
	case untraceable && h.opts.UntilUntraceable && !h.failed(): // the search ends anyway
	default:
		// A start that fails may be the fault of the change, which a comparison is about to show.
		judging := slices.ContainsFunc(h.state.outcomes(), func(f *Finding) bool {
			return f.kind() == blame.NoStart && !f.Blame.Passes()
		})
		h.failures++
		if h.failures >= mostFailures && !judging || exit == reports.ExitUsage {
			return &campaign.Error{Exit: exit, Err: fmt.Errorf("the hunt's runs can't be executed: %s", r.Reason())}
		}
	}
	name, first := reasonOf(r)
	if name == "" {
		return nil
	}
	for i := 0; r.Summary != nil && i < len(r.Summary.Faults) && !first.Unhealed; i++ {
		if f := &r.Summary.Faults[i]; f.HealFailed() { // that may be the store's fault, so it isn't counted with other reasons
			name, first.Reason, first.Unhealed = "no recovery from "+f.Name, f.Error, true
		}
	}
	u, seen := h.state.Undecided[name]
	faults := faultsOf(r)
	if !seen {
		u = first
		u.Faults = faults
	}
	if !seen || untraceable && !u.Untraceable {
		u.Reason, u.Untraceable = verdict.ClipLine(first.Reason, 300), untraceable
		if r.Summary != nil {
			u.Run = r.Summary.Meta.Run
		}
	}
	u.Runs++
	u.Faults = slices.DeleteFunc(u.Faults, func(name string) bool { return !slices.Contains(faults, name) })
	h.state.Undecided[name] = u
	return nil
}

// Untraceable returns why a hunt with Options.UntilUntraceable has stopped, or "". More traced runs could never make it pass. One that has
// found a bug goes on, because exact replays are then worth more. So does one with an open comparison, which a new hunt would forget.
func (h *Hunt) Untraceable() string {
	if !h.opts.UntilUntraceable || h.failed() || len(h.state.unaccounted()) > 0 {
		return ""
	}
	for _, u := range h.state.Undecided {
		if u.Untraceable {
			return u.Reason
		}
	}
	return ""
}

// endedByTracer reports whether the store has done something in a run that can't be traced.
func (h *Hunt) endedByTracer(r campaign.Result) bool {
	return h.opts.Space.BlackBox && gate.EndedBySimulator(r)
}

// reasonOf names why a run has no verdict; "" = it has one. That too little happened only counts if no other check is undecided.
func reasonOf(r campaign.Result) (name string, u Undecided) {
	exit := r.Exit()
	if exit != reports.ExitPass && exit != reports.ExitUnknown {
		return reports.Word(exit), Undecided{Exit: exit, Reason: r.Reason()}
	}
	for _, idle := range []bool{false, true} {
		for _, c := range r.Summary.Checks {
			if c.Verdict == checker.Unknown && (c.Checker == "activity") == idle {
				return strings.TrimSuffix(c.Checker+"/"+c.Doubt, "/"), Undecided{Exit: reports.ExitUnknown, Reason: c.Checker + ": " + c.Why, Idle: idle}
			}
		}
	}
	if exit == reports.ExitUnknown {
		return "incomplete", Undecided{Exit: exit, Reason: r.Reason(), Idle: true}
	}
	return "", Undecided{}
}

// faultsOf returns the names of the faults of a run's scenario, each once.
func faultsOf(r campaign.Result) (names []string) {
	for _, step := range harness.ExactSchedule(r.Scenario) {
		if step.Storm { // its steps have all kinds of faults
			step.Fault = "storm"
		}
		names = append(names, step.Fault)
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// byChance is the highest probability at which it is no coincidence that all runs with a reason had one fault.
const byChance = .001

// culprits returns the faults that all runs with a reason had, if chance hardly explains that.
func (s *State) culprits(u Undecided) []string {
	return slices.DeleteFunc(slices.Clone(u.Faults), func(name string) bool {
		return math.Pow(float64(s.WithFault[name])/float64(s.Runs), float64(u.Runs-1)) > byChance // the first run only proposes the fault
	})
}

// withoutVerdict lists the reasons for runs without a verdict, the most frequent first.
func (s *State) withoutVerdict() topic {
	t := topic{label: "no verdict", noun: "run"}
	for _, name := range slices.Sorted(maps.Keys(s.Undecided)) {
		u := s.Undecided[name]
		text := name + " in " + verdict.Count(u.Runs, "run")
		if culprits := s.culprits(u); len(culprits) > 0 && !u.Unhealed {
			text += ", all with the fault " + strings.Join(culprits, " and ")
		}
		if u.Run != "" {
			text += ", such as " + u.Run
		}
		check, _, _ := strings.Cut(name, "/")
		t.items = append(t.items, item{name: name, text: text + ": " + strings.TrimPrefix(u.Reason, check+": "), count: u.Runs})
	}
	slices.SortStableFunc(t.items, func(a, b item) int { return b.count - a.count })
	return t
}

// suspicious lists what may be a bug, although no check has failed: a failed heal, a reason that only appears after certain faults, or a
// flood in a log.
func (s *State) suspicious() topic {
	t := topic{label: "worth a look", noun: "lead"}
	for _, reason := range s.withoutVerdict().items {
		if u := s.Undecided[reason.name]; u.Unhealed || len(s.culprits(u)) > 0 {
			t.add(reason.name, reason.text)
		}
	}
	for _, message := range slices.Sorted(maps.Keys(s.Floods)) {
		f := s.Floods[message]
		t.add("repeated error "+strconv.Quote(message),
			fmt.Sprintf("a member kept logging one error in %s, such as %d times in %s: %s", verdict.Count(f.Runs, "run"), f.Lines, f.Run, message))
	}
	return t
}
