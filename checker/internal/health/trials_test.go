package health

import (
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// trialRun returns a simulated run that has a trial of ten seconds for each letter. n1 wins every election.
//
//	r  a restart of all members, and three elections R  the same with four elections
//	m  the removal of a follower                     M  the same, and the leader steps down within its term
//	D  the same, but a higher term deposes it        L  the removal of the leader, which steps down
//	c  a control trial                               C  the same with an election
func trialRun(letters string) *history.History {
	nodes := []history.NodeID{"n1", "n2", "n3"}
	h := &history.History{Meta: history.Meta{Simulated: true, Nodes: nodes, ElectionTimeout: time.Second}}
	term, now := uint64(1), time.Duration(0)
	report := func(leader history.NodeID) {
		for _, node := range nodes {
			h.Statuses = append(h.Statuses, history.Status{Node: node, At: now, Up: true, State: "running", Leader: leader, Term: term})
		}
		now += 500 * time.Millisecond
	}
	for i, letter := range letters {
		now = time.Duration(i) * 10 * time.Second
		report("n1")
		step := history.Fault{Storm: true, TookEffect: true, Start: now, Active: now, Heal: now, End: now, LeaderBefore: "n1"}
		check := step
		switch letter {
		case 'r', 'R':
			step.Name, step.Nodes, step.Effects = "kill", nodes, []history.Effect{history.Kills}
		case 'm', 'M', 'D':
			step.Name, step.Nodes, step.Effects = "remove", nodes[2:], []history.Effect{history.Removes}
		case 'L':
			step.Name, step.Nodes, step.Effects = "remove", nodes[:1], []history.Effect{history.Removes}
		}
		if step.Name != "" {
			h.Faults = append(h.Faults, step)
		}
		if letter == 'M' || letter == 'L' {
			report("")
		}
		for range map[rune]int{'r': 3, 'R': 4, 'M': 1, 'D': 1, 'L': 1, 'C': 1}[letter] {
			term++
			report("")
		}
		report("n1")
		check.Name, check.Nodes, check.Heal, check.End = "progress", nodes, now, now
		h.Faults = append(h.Faults, check)
	}
	return h
}

func TestElectionsOnlyCountIfTheyRecur(t *testing.T) {
	for _, c := range []struct {
		letters string
		change  func(*history.Meta)
		want    string // a part of the violation, or the name of the gap
	}{
		{letters: "RcRcRcRc", want: "4 terms to elect a lasting leader in 4 of 4 trials with kill, but there was no election in 4 control trials"},
		{letters: "RRRRrrrrccc", want: "in 4 of 8 trials"},
		{letters: "McMcMcMLLLLL", want: "the leader stepped down after it had removed a follower in 4 of 4 trials"},
		{letters: "Rm", want: history.CoversRepetitions},
		{letters: "MMMccc", want: history.CoversRepetitions},
		{letters: "RRRRcc", want: history.CoversControls},
		{letters: "RRRRrrrrrccc"},
		{letters: "RRRrccc"},
		{letters: "RRRRcccC"},
		{letters: "DDDDccc"},
		{letters: "LLLLccc"},
		{letters: "rrrrmmmmccc"},
		{letters: "RRRRccc", change: func(m *history.Meta) { m.Nodes = append(m.Nodes, "n4") }},
		{letters: "RRRRccc", change: func(m *history.Meta) { m.Simulated = false }},
		{letters: "RRRRccc", change: func(m *history.Meta) { m.ElectionTimeout = 0 }},
	} {
		h, lim := trialRun(c.letters), verdict.Limits{BriefPauses: true}
		if c.change != nil {
			c.change(&h.Meta)
		}
		f := check.NewFindings("availability", h, lim)
		judgeTrials(f, lim)
		r, got := f.Done(1, "", ""), ""
		if r.Verdict != verdict.Pass {
			got = r.Why
		}
		for _, entry := range r.Coverage {
			got += entry.Name
		}
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", c.letters, got, c.want)
		}
	}
}
