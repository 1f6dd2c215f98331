package summary

import (
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
)

// leadersSeen returns how often a member was seen to have become the leader, and how often it had also been the previous one.
func leadersSeen(h *history.History) (seen, reelections int) {
	leaders := successiveLeaders(h)
	return len(leaders), len(leaders) - len(slices.Compact(leaders))
}

// successiveLeaders returns the members that were seen to become the leader, in order. A leader that is replaced before anything is asked
// of it isn't seen.
func successiveLeaders(h *history.History) (leaders []history.NodeID) {
	for _, reign := range h.Meta.Reigns {
		if reign != nil {
			leaders = append(leaders, reign.Node)
		}
	}
	if len(leaders) > 0 {
		return leaders
	}
	for _, c := range h.Clusters() { // after a restore, terms begin again
		var succession history.Succession
		for i := range c.Statuses {
			if s := &c.Statuses[i]; succession.See(s) {
				leaders = append(leaders, s.Node)
			}
		}
	}
	return leaders
}

// unseenLeaders returns how many leaders the polls may have missed: one for each term that they skipped, unless the members' logs show
// that nobody won it.
func (s *Summary) unseenLeaders(h *history.History) (most int) {
	won := map[uint64]bool{}
	for _, c := range h.Clusters() {
		for _, e := range c.Evidence {
			for _, lead := range e.Leads {
				won[lead.Term] = true
			}
		}
	}
	for i := 1; i < len(s.Leaders); i++ {
		before, after := s.Leaders[i-1].Term, s.Leaders[i].Term
		if before == 0 || after <= before {
			continue
		}
		skipped := min(after-before-1, mostTerms)
		if len(won) == 0 {
			most += int(skipped)
			continue
		}
		for term := before + 1; term <= before+skipped; term++ {
			if won[term] {
				most++
			}
		}
	}
	return most
}

// SayLeaders says how many leaders the run saw. It returns "" for a history that doesn't show a cluster.
func (s *Summary) SayLeaders() string {
	switch {
	case s.reelections > 0 && len(s.Meta.Nodes) > 1:
		return spelling.Count(s.LeadersSeen-s.reelections, "leader") + ", " + spelling.Count(s.reelections, "re-election")
	case s.LeadersSeen > 0:
		return spelling.Count(s.LeadersSeen-s.reelections, "leader")
	case len(s.Lanes) > 1 && s.Meta.Origin == "started": // nobody may have asked a running store
		return "no leader seen"
	}
	return ""
}

// stormSteps returns the steps of the run's storm that took effect.
func stormSteps(h *history.History) (steps []history.Fault) {
	for _, f := range h.Faults {
		if f.Storm && f.TookEffect && f.Purpose == "" {
			steps = append(steps, f)
		}
	}
	return steps
}

// SayStorm returns the parts of a line about the run's storm, or nil if it had none.
func (s *Summary) SayStorm() (parts []string) {
	for _, f := range s.Faults {
		if f.Does(history.Storms) {
			parts = []string{fmt.Sprintf("from %s to %s", s.Moment(max(f.Start, f.Active)), s.Moment(f.Over()))}
		}
	}
	if parts == nil {
		return nil
	}
	var faults, checkpoints, progressChecks, removals, healed, abandoned int
	for _, step := range s.Storm {
		if faultnames.IsCheckpoint(step.Name) {
			checkpoints++
		}
		if faultnames.IsProgress(step.Name) && len(step.Nodes) > 0 {
			progressChecks++
		}
		if !faultnames.IsProbe(step.Name) {
			faults++
		}
		if !step.Does(history.Removes) {
			continue
		}
		removals++
		if len(step.Abandoned) > 0 {
			abandoned++
		} else if !step.MayRemain() {
			healed++
		}
	}
	parts = append(parts, spelling.Count(faults, "step")+" took effect")
	if removals > 0 {
		parts = append(parts, fmt.Sprintf("%s of members, %d healed", spelling.Count(removals, "removal"), healed))
	}
	if abandoned > 0 {
		parts = append(parts, fmt.Sprintf("%d never carried out", abandoned))
	}
	if progressChecks > 0 {
		parts = append(parts, spelling.Count(progressChecks, "progress check"))
	}
	if checkpoints > 0 {
		parts = append(parts, spelling.Count(checkpoints, "checkpoint"))
	}
	return parts
}
