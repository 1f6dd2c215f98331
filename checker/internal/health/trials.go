package health

import (
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
)

// Raft promises no bound on the number of elections, so a single trial proves nothing. Needless elections only count if they follow most
// repetitions of one action, and if the leader stays in control trials, which have the same slow links and bursts, but no action.
const (
	// fewestRepetitions is how many trials of one action must have needless elections. They must also be at least half of all.
	fewestRepetitions = 4
	fewestControls    = 3
	// needlessTerms is how many terms in a row must begin in a connected majority before it makes progress. Without pre-vote, about
	// one trial in eight may need that many; see trial.mostCanWin.
	needlessTerms = 4
)

// trial has the steps of a storm that one progress check has ended.
type trial struct {
	period
	check *history.Fault
	// background describes the slow links and the bursts, and action all other steps.
	background, action string
	actions            []*history.Fault
}

// judgeTrials reports an action that keeps causing needless elections. If there is too little evidence, the coverage record says so.
func judgeTrials(f *check.Findings, lim verdict.Limits) {
	h := f.History
	if !electionsAreReliable(&h.Meta, lim) {
		return
	}
	all, judged := trialsIn(h), map[[2]string]bool{}
	for _, t := range all {
		kind := [2]string{t.background, t.action}
		if variant, what := t.needlessElections(h); variant != "" && !judged[kind] {
			judged[kind] = true
			judgeRepetitions(f, t, all, variant, what)
		}
	}
}

// judgeRepetitions judges the first trial of its kind that had needless elections.
func judgeRepetitions(f *check.Findings, first trial, all []trial, variant, what string) {
	h, last := f.History, first
	var repetitions, affected, controls, calmControls int
	for _, t := range all {
		switch {
		case t.background != first.background:
		case t.action == "":
			controls++
			calmControls += count(t.newTerms(h, t.period) == 0)
		case t.action == first.action && !t.removesLeader():
			repetitions++
			if same, _ := t.needlessElections(h); same == variant {
				affected, last = affected+1, t
			}
		}
	}
	entry := history.Coverage{Check: availabilityCheck, At: first.check.Start, Optional: true}
	switch {
	case affected < fewestRepetitions && repetitions < fewestRepetitions:
		entry.Name, entry.Needed, entry.Got = history.CoversRepetitions, fewestRepetitions, affected
		entry.Gap = what + ", which may be chance unless it recurs in repeated trials"
		f.Need("", entry)
	case affected < fewestRepetitions, 2*affected < repetitions, calmControls < controls: // chance, or not the action's doing
	case controls < fewestControls:
		entry.Name, entry.Needed, entry.Got = history.CoversControls, fewestControls, controls
		entry.Gap = what + " in repeated trials, but too few control trials show whether their action is the cause"
		f.Need("", entry)
	default:
		found := verdict.OfMember(broken.NeedlessElections, "", last.to).Since(first.from)
		found.Variant = variant
		why := fmt.Sprintf("%s in %d of %d trials with %s, but there was no election in %d control trials", what, affected, repetitions, first.action, controls)
		f.Fail(found, why, nil).During(h, last.from, last.to)
	}
}

func count(happened bool) int {
	if happened {
		return 1
	}
	return 0
}

// trialsIn returns the trials in which a quorum had to make progress.
func trialsIn(h *history.History) (all []trial) {
	var steps []*history.Fault
	for i := range h.Faults {
		if f := &h.Faults[i]; f.Storm && f.Purpose == "" && f.TookEffect {
			steps = append(steps, f)
		}
	}
	previousEnd := h.Meta.LoadStart
	for _, c := range steps {
		if requiresProgress(c) {
			t := trial{period: period{c.Start, c.Heal}, check: c}
			for _, step := range steps {
				if previousEnd <= step.Start && step.Start < c.Heal && step != c {
					t.add(step)
				}
			}
			all = append(all, t)
		}
		if faultnames.EndsEpisode(c.Name) {
			previousEnd = c.End
		}
	}
	return all
}

func (t *trial) add(step *history.Fault) {
	t.from = min(t.from, step.Start)
	name := strings.TrimSpace(strings.Join([]string{step.Name, step.Target, step.Shape}, " "))
	if faultnames.IsProbe(step.Name) || step.Does(history.Slows) && step.Heal >= t.to {
		t.background += name + "\n"
		return
	}
	t.action = strings.TrimPrefix(t.action+" and "+name, " and ")
	t.actions = append(t.actions, step)
}

// needlessElections returns the variant of a finding about the trial, and describes what has happened. Both are "" if all went well.
func (t trial) needlessElections(h *history.History) (variant, what string) {
	if t.action == "" {
		return "", ""
	}
	if t.leaderResigned(h) {
		return "after the removal of a follower", "the leader stepped down after it had removed a follower"
	}
	calm := t.period
	for _, step := range t.actions {
		calm.from = max(calm.from, step.Active)
		if step.Heal < t.to { // it didn't stay
			calm.from = max(calm.from, step.End)
		}
	}
	if t.mostCanWin(h) && t.newTerms(h, calm) >= needlessTerms {
		return "with repeated split votes", fmt.Sprintf("a connected majority needed at least %d terms to elect a lasting leader", needlessTerms)
	}
	return "", ""
}

// mostCanWin reports whether at least half of the quorum can win an election, however the members' logs differ. Otherwise, a correct store
// without pre-vote often needs many terms: if three members need each other's votes, only the one with the longest log can win.
func (t trial) mostCanWin(h *history.History) bool {
	voters, majority := len(t.check.Nodes), len(h.Meta.Nodes)/2+1
	return 2*(voters-majority+1) >= voters
}

// leaderResigned reports whether the only action is the removal of a follower, after which the leader gave up its role within its term.
// A higher term wouldn't prove that, because without pre-vote, a removed member may force an election.
func (t trial) leaderResigned(h *history.History) bool {
	if len(t.actions) != 1 || !t.actions[0].Does(history.Removes) || t.removesLeader() {
		return false
	}
	var term uint64 // in which it has led
	for _, s := range h.StatusesBetween(t.actions[0].Start-h.Meta.ElectionTimeout, t.to) {
		switch {
		case s.Node != t.actions[0].LeaderBefore || !s.Up:
		case s.Leader == s.Node:
			term = s.Term
		case s.Term == term && term > 0:
			return true
		}
	}
	return false
}

func (t trial) removesLeader() bool {
	return slices.ContainsFunc(t.actions, func(f *history.Fault) bool {
		return f.Does(history.Removes) && slices.Contains(f.Nodes, f.LeaderBefore)
	})
}

// newTerms counts how often the highest term of the quorum rose in a period. A member that comes back with a much higher term counts once.
func (t trial) newTerms(h *history.History, p period) (rises int) {
	var highest uint64
	for _, s := range h.StatusesBetween(p.from-h.Meta.ElectionTimeout, p.to) {
		if s.Term > highest && slices.Contains(t.check.Nodes, s.Node) {
			rises += count(highest > 0 && s.At >= p.from)
			highest = s.Term
		}
	}
	return rises
}
