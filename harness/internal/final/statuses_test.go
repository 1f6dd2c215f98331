package final

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// on limits a change of statuses to one member.
func on(node history.NodeID, edit func(*history.Status)) func(*history.Status) {
	return func(s *history.Status) {
		if s.Node == node {
			edit(s)
		}
	}
}

func TestConvergence(t *testing.T) {
	lag := func(s *history.Status) { s.Applied-- }
	mute := func(s *history.Status) { s.Up = false }
	noLeader := func(s *history.Status) { s.Leader = "" }
	busy := func(s *history.Status) { s.Applied = uint64(s.At.Milliseconds()) + uint64(s.Node[1]) }
	for name, c := range map[string]struct {
		edit       func(*history.Status)
		exited     []history.NodeID
		leaderless bool
		prefix     string
		working    string
		seconds    int
	}{
		"healthy":              {working: "[n1 n2 n3]"},
		"lagging follower":     {edit: on("n3", lag), working: "[n1 n2]", seconds: 20},
		"different term":       {edit: on("n2", func(s *history.Status) { s.Term++ }), working: "[n1 n3]", seconds: 20},
		"lagging leader":       {edit: on("n1", lag), working: "[]", seconds: 20},
		"no leader":            {edit: noLeader, working: "[]", seconds: 20},
		"leaderless":           {edit: noLeader, leaderless: true, working: "[n1 n2 n3]"},
		"leaderless, one down": {edit: on("n1", mute), leaderless: true, working: "[n2 n3]", seconds: 20},
		"existing cluster":     {edit: noLeader, prefix: "p/", working: "[n1 n2 n3]"},
		"diverged":             {edit: on("n3", func(s *history.Status) { s.Revision++ }), working: "[n1 n2 n3]"},
		"other writers":        {edit: busy, working: "[n1 n2 n3]", seconds: 5},
		"crash loop":           {exited: []history.NodeID{"n3"}, working: "[n1 n2]"},
		"crashed majority":     {exited: []history.NodeID{"n2", "n3"}, working: "[]"},
		"crash, no election":   {exited: []history.NodeID{"n1"}, working: "[]", seconds: 5},
	} {
		withModel(t, name, func(t *testing.T, m *modelStore) {
			if c.edit != nil {
				m.editStatus = c.edit
			}
			m.exited, m.Cluster.Leaderless, m.Cluster.Prefix = c.exited, c.leaderless, c.prefix
			<-time.After(time.Minute)
			converged, working := m.converge(t.Context())
			expect(t, "converged", converged, c.working == "[n1 n2 n3]")
			expect(t, "working members", fmt.Sprint(working), c.working)
			expect(t, "seconds waited", m.seconds()-60, c.seconds)
			expect(t, "restarts", m.starts, len(c.exited))
		})
	}
}

func TestStatusCoverage(t *testing.T) {
	const uncompared = "optional: the final hashes weren't compared, because the members reported no common applied index"
	typo := func(s *history.Status) { s.Unreadable, s.Problem = []string{"hash"}, "typo" }
	lateHash := func(s *history.Status) {
		s.Hash = "h"
		if s.Node == "n2" && s.At < 3*time.Second {
			s.Hash = ""
		}
	}
	rareTerm := func(s *history.Status) {
		if s.At < time.Second {
			s.Term, s.Unreadable = 0, []string{"term"}
		}
	}
	fromZero := func(s *history.Status) {
		if s.At < time.Second {
			s.Term = 0
		}
	}
	uneven := func(s *history.Status) { s.Hash, s.Applied = "h", uint64(s.Node[1]) }
	for name, c := range map[string]struct {
		edit     func(*history.Status)
		gaps     string
		caughtUp bool
		seconds  int
	}{
		"complete":        {func(s *history.Status) { s.Hash = "h" }, "", true, 1},
		"only a revision": {func(s *history.Status) { s.Applied, s.Revision = 0, 4 }, "", true, 1},
		"no position":     {func(s *history.Status) { s.Applied, s.Hash = 0, "h" }, uncompared, false, 1},
		"uneven":          {uneven, uncompared, false, 11},
		"late hash":       {lateHash, "", true, 3},
		"typo":            {typo, "n1 reported status.hash in 0 of 56 statuses (typo)", true, 11},
		"terms from 0":    {fromZero, "", true, 1},
		"rare term":       {on("n2", rareTerm), "n2 reported status.term in 1 of 6 statuses", true, 1},
	} {
		withModel(t, name, func(t *testing.T, m *modelStore) {
			m.editStatus, m.Cluster.Leaderless = c.edit, true
			m.polling(t.Context(), func() { m.converge(t.Context()) })
			expect(t, "gaps", m.gaps(), c.gaps)
			expect(t, "caught up", m.allCaughtUp(), c.caughtUp)
			expect(t, "seconds", m.seconds(), c.seconds)
		})
	}
}

// An unreadable status only excuses a member that shows signs of life to clients.
func TestUnreadableStatuses(t *testing.T) {
	for name, c := range map[string]struct {
		field                string
		result               history.Result
		leaderReads, excused bool
	}{
		"serves":                {"status", readResult("a", "new"), false, true},
		"serves without leader": {"leader", readResult("a", "new"), false, true},
		"unrelated field":       {"hash", readResult("a", "new"), false, false},
		"another member serves": {"status", history.Result{Outcome: history.OK, By: "n1"}, true, false},
		"refuses as a follower": {"status", notLeader, true, true},
		"should serve":          {"status", notLeader, false, false},
		"knows no leader":       {"leader", notLeader, true, false},
		"unreachable":           {"status", history.Result{Outcome: history.Fail, Error: history.NotConnected}, true, false},
		"hangs":                 {"status", history.Result{Outcome: history.Fail, Error: history.DeadlineExceeded}, true, false},
	} {
		withModel(t, name, func(t *testing.T, m *modelStore) {
			m.editStatus = on("n3", func(s *history.Status) { s.Unreadable = []string{c.field} })
			m.LeaderReads = c.leaderReads
			m.DialMember = responder(func(history.NodeID, history.Request) history.Result { return c.result }).dial
			m.polling(t.Context(), func() { expect(t, "excused", len(m.accountForUnreadable(t.Context())) == 1, c.excused) })
			expect(t, "has a gap", strings.HasPrefix(m.gaps(), "the status of n3 can't be read"), c.excused)
		})
	}
}
