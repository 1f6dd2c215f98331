package calibration

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/reporting/metrics"
	"github.com/whitewater-kv/whitewater/internal/reporting/story"
	"github.com/whitewater-kv/whitewater/internal/stores/leaders"
	"github.com/whitewater-kv/whitewater/reports"
)

// electorate is a model of five members that replace their leader in several ways. It records their statuses, and knows the truth.
type electorate struct {
	rng          *rand.Rand
	terms, names bool // whether a status has a term, and whether a follower names its leader

	members []history.Status // what each believes
	claims  leaders.Claims
	now     time.Duration
	h       history.History

	elected []history.NodeID
	said    map[string]bool // every statement about a leader, as a proof would quote it
}

const (
	modelReigns = 5
	pollRound   = 200 * time.Millisecond
)

func (e *electorate) run() {
	e.h.Meta.Nodes, e.said = []history.NodeID{"n1", "n2", "n3", "n4", "n5"}, map[string]bool{}
	e.members = make([]history.Status, len(e.h.Meta.Nodes))
	leader := e.rng.IntN(len(e.members))
	e.elect(leader, 1, -1)
	for reign := range uint64(modelReigns - 1) {
		old, term := leader, 10*(reign+1)
		leader = (old + 1 + e.rng.IntN(len(e.members)-1)) % len(e.members)
		switch e.rng.IntN(5) {
		case 0: // it is cut off, and goes on claiming to lead
		case 1: // it is cut off, and campaigns in a term that nobody wins
			e.members[old].Leader, e.members[old].Term = "", term+5
		case 2:
			e.members[old].Up, e.members[old].State = false, "paused"
		case 3:
			e.members[old].Up, e.members[old].State = false, "killed"
		case 4: // it steps down, and is elected again
			leader, old = old, -1
		}
		for i := range e.members {
			if i != old {
				e.members[i].Leader, e.members[i].Term = "", term
			}
		}
		e.poll(2)
		e.elect(leader, term, old)
		if old >= 0 && e.members[old].State == "paused" { // it wakes up, and hasn't heard of its successor yet
			e.members[old].Up, e.members[old].State = true, "running"
			e.poll(2)
		}
		if old >= 0 && e.members[old].Term < term {
			e.members[old] = e.members[leader]
			e.poll(2)
		}
	}
	e.h.Meta.LoadEnd = e.now
}

// elect begins a reign that all members but one know of. The leader misses one poll in the middle of it.
func (e *electorate) elect(leader int, term uint64, excluded int) {
	e.elected = append(e.elected, e.h.Meta.Nodes[leader])
	for i := range e.members {
		if i != excluded {
			e.members[i] = history.Status{Up: true, State: "running", Leader: e.h.Meta.Nodes[leader], Term: term}
		}
	}
	e.poll(20)
	e.members[leader].Up = false
	e.poll(1)
	e.members[leader].Up = true
	e.poll(20)
}

func (e *electorate) poll(rounds int) {
	for range rounds {
		for _, i := range e.rng.Perm(len(e.members)) {
			e.now += pollRound / time.Duration(len(e.members))
			e.h.Statuses = append(e.h.Statuses, e.status(i))
		}
	}
}

func (e *electorate) status(member int) history.Status {
	s := e.members[member]
	s.At, s.Node = e.now, e.h.Meta.Nodes[member]
	if !s.Up {
		e.claims.Silent(s.Node, s.State)
		return history.Status{At: s.At, Node: s.Node, State: s.State}
	}
	term := fmt.Sprintf(" in term %d", s.Term)
	if !e.terms {
		s.Term, term = 0, ""
	}
	leads := s.Leader == s.Node
	if e.names || leads {
		e.said[fmt.Sprintf("%s led%s, as %s said at %s", s.Leader, term, s.Node, e.h.When(s.At))] = true
	}
	if !e.names {
		s.Leader, s.Inferred = e.claims.LeaderOf(s.Node, s.Term, leads), !leads
	}
	return s
}

// Everything that counts or names leaders agrees with the model, whatever its statuses leave out.
func TestLeaders(t *testing.T) {
	for seed := range uint64(tier.Rounds(t, 200, 4000)) {
		e := &electorate{rng: rand.New(rand.NewPCG(seed, 3)), terms: seed&1 == 0, names: seed&2 == 0}
		e.run()
		t.Run(fmt.Sprintf("seed=%d,terms=%t,names=%t", seed, e.terms, e.names), func(t *testing.T) {
			e.checkSummary(t)
			e.checkProof(t)
			e.checkStory(t)
			e.checkLive(t)
		})
	}
}

func (e *electorate) expect(t *testing.T, what string, got []history.NodeID) {
	t.Helper()
	if !slices.Equal(got, e.elected) {
		t.Errorf("%s has the leaders %v, want %v", what, got, e.elected)
	}
}

func (e *electorate) checkSummary(t *testing.T) {
	s := reports.Summarise(&e.h, nil, reports.Options{})
	if s.LeadersSeen != modelReigns || s.Elected.LeaderChanges != modelReigns-1 {
		t.Errorf("%d leaders and %d changes, want %d leaders", s.LeadersSeen, s.Elected.LeaderChanges, modelReigns)
	}
	var timeline, perMember []history.NodeID
	for _, l := range s.Leaders {
		timeline = append(timeline, l.Node)
	}
	e.expect(t, "the timeline", timeline)
	for _, m := range s.Cluster {
		perMember = append(perMember, slices.Repeat([]history.NodeID{m.Node}, m.Elected)...)
	}
	if want := slices.Sorted(slices.Values(e.elected)); !slices.Equal(perMember, want) {
		t.Errorf("the table of members has the elections %v, want %v", perMember, want)
	}
	for _, gap := range s.Leaderless {
		if gap.Length() > 4*pollRound { // an election takes two rounds, and it takes up to two more to see its result
			t.Errorf("no leader from %v to %v", gap.From, gap.To)
		}
	}
}

func (e *electorate) checkProof(t *testing.T) {
	var quoted []history.NodeID
	for _, line := range verdict.Meanwhile(&e.h, 0, e.now) {
		quoted = append(quoted, history.NodeID(strings.Fields(line)[0]))
		if !e.said[line] {
			t.Errorf("nobody said this: %s", line)
		}
	}
	e.expect(t, "the proof", quoted)
}

func (e *electorate) checkStory(t *testing.T) {
	var told []history.NodeID
	symptom := story.Symptom{Finding: verdict.Finding{At: e.now}}
	for _, step := range story.NewRun(&e.h, story.Sources{}).Tell(symptom).Steps {
		if step.Kind == story.Election {
			told = append(told, step.Member)
		}
	}
	e.expect(t, "the story", told)
}

func (e *electorate) checkLive(t *testing.T) {
	var reigns live.Reigns
	var announced []history.NodeID
	exporter := metrics.NewLive()
	for _, s := range e.h.Statuses {
		exporter.Add([]history.Record{{Status: &s}})
		_, changed := reigns.Current()
		reigns.SeeStatus(&s)
		if leader, next := reigns.Current(); next != changed {
			announced = append(announced, leader)
		}
	}
	e.expect(t, "the storm", announced)
	var text strings.Builder
	if err := exporter.Write(&text); err != nil {
		t.Fatal(err)
	}
	changes := regexp.MustCompile(`(?m)^whitewater_leader_changes_total.* (\d+)$`).FindStringSubmatch(text.String())
	if changes == nil || changes[1] != fmt.Sprint(modelReigns-1) {
		t.Errorf("the live metrics have %q, want %d changes", changes, modelReigns-1)
	}
}
