package summary

import (
	"fmt"

	"github.com/whitewater-kv/whitewater/history"
)

// leadersSeen returns how often a member was seen to have become the leader, or 0 if nothing shows who leads. A leader that is replaced
// before anything is asked of it isn't seen.
func leadersSeen(h *history.History) (n int) {
	if len(h.Meta.Reigns) > 0 {
		return len(h.Meta.Reigns)
	}
	var last history.Status
	clusters := h.Clusters()
	for i := range h.Statuses {
		s := &h.Statuses[i]
		for s.At > clusters[0].Until { // after a restore, terms begin again
			clusters, last = clusters[1:], history.Status{}
		}
		if s.Succeeds(last) {
			last = *s
			n++
		}
	}
	return n
}

// SayLeaders says how many leaders the run saw. It returns "" for a history that doesn't show a cluster.
func (s *Summary) SayLeaders() string {
	switch {
	case s.LeadersSeen > 0:
		return plural(s.LeadersSeen, "leader")
	case len(s.Lanes) > 1 && s.Meta.Origin != "":
		return "no leader seen"
	}
	return ""
}

// stormSteps returns the steps of the run's storm that took effect.
func stormSteps(h *history.History) (steps []history.Fault) {
	for _, f := range h.Faults {
		if f.Storm && f.TookEffect {
			steps = append(steps, f)
		}
	}
	return steps
}

// SayStorm returns the parts of a line about the run's storm, or nil if it had none.
func (s *Summary) SayStorm() (parts []string) {
	for _, f := range s.Faults {
		if f.Does(history.Storms) {
			parts = []string{fmt.Sprintf("from %s to %s", s.Moment(max(f.Start, f.Active)), s.Moment(f.Over())), plural(len(s.Storm), "step") + " took effect"}
		}
	}
	removals, healed := 0, 0
	for _, step := range s.Storm {
		if step.Does(history.Removes) {
			removals++
			if !step.MayRemain() {
				healed++
			}
		}
	}
	if removals > 0 {
		parts = append(parts, fmt.Sprintf("%s of members, %d healed", plural(removals, "removal"), healed))
	}
	return parts
}
