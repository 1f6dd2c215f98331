//go:build unix

package target

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
)

// A leader that is cut off accepts a removal, and lists the members without it. That must not count, and the next leader is asked again.
// The member then comes back with a number that none has had.
func TestRemovalAtALeaderThatIsCutOff(t *testing.T) {
	all, rest := []history.NodeID{"n1", "n2", "n3"}, []history.NodeID{"n1", "n2"}
	lists := map[history.NodeID][]history.NodeID{"n1": all, "n2": all, "n3": all}
	leader, term, added := history.NodeID("n1"), uint64(1), 0
	waiting, giveUp := context.WithCancel(t.Context())
	looks := 0
	p := &scripted{answer: func(node history.NodeID, q cluster.Question) (cluster.Reply, error) {
		switch {
		case q.F == cluster.AskRemove && node == "n1":
			lists["n1"] = rest
		case q.F == cluster.AskRemove:
			lists["n1"], lists["n2"] = rest, rest
		case q.F == cluster.AskAdd && !slices.Equal(lists["n2"], rest):
			return cluster.Reply{}, errors.New("it is a member")
		case q.F == cluster.AskAdd:
			lists["n1"], lists["n2"], added = all, all, q.Member.Serial
		case node == "n1" && len(lists["n1"]) == 2:
			if looks++; looks == 3 {
				giveUp()
			}
		}
		return cluster.Reply{SaysLeader: true, Leader: leader, Term: term, Members: lists[node]}, nil
	}}
	c, _ := launch(t, withoutProbes(), cluster.Spec{Nodes: 3, Program: p.program(cluster.AskStatus, cluster.AskRemove, cluster.AskAdd)})
	err := c.Upkeep.Remove(waiting, "n3")
	if _, removed := c.Receipts.Removed("n3"); err == nil || removed || !c.Status(t.Context(), "n3").Up {
		t.Fatalf("a removal that only n1 knows of has counted: %v", err)
	}
	p.mu.Lock()
	leader, term, lists["n1"] = "n2", 2, all
	p.mu.Unlock()
	if err := c.Upkeep.Add(t.Context(), "n3", false); err != nil {
		t.Fatal(err)
	}
	want := []string{"remove-member at n1", "remove-member at n2", "add-member at n2"}
	if got := slices.Compact(p.log); !slices.Equal(got, want) || added != 103 {
		t.Errorf("got %q and the serial %d, want %q and 103", got, added, want)
	}
}

// A store calls its members 0, 1, and 2. If the file misreads their list, the cluster doesn't start, because a member that seems to be
// missing would count as removed.
func TestListOfMembers(t *testing.T) {
	usual := usualPatience
	usualPatience.quiet, usualPatience.again = 0, 0
	defer func() { usualPatience = usual }()
	leads := described.Conditions{{Field: "leads"}}
	for _, c := range []struct {
		report described.Report
		want   string // "" = the cluster starts
	}{
		{described.Report{ID: "{index}", Leader: "leader", Members: "members"}, ""},
		{described.Report{ID: "id", Leads: leads, Members: "members"}, `n2 doesn't list n1 as a member: status.members in the target file finds ["0" "1" "2"]`},
		{described.Report{Leads: leads, Members: "members"}, "n1 doesn't list n3"},
		{described.Report{ID: "{index}", Leads: leads, Members: "peers"}, "n1 doesn't list n2 as a member: status.members in the target file finds []"},
	} {
		s := withoutProbes()
		calls := map[string]*described.Call{described.Status: {Send: "GET /status"}, described.Remove: {Send: "DELETE /{index}"}}
		s.Operator = &described.API{Protocol: described.HTTP, Calls: calls, Report: c.report}
		ctx, cancel := context.WithCancel(t.Context())
		started, err := s.Driver("").Launch(ctx, cluster.Spec{Nodes: 3, Dir: t.TempDir(), Waiting: func(what string) {
			if c.want != "" && strings.Contains(what, c.want) {
				cancel()
			}
		}})
		if err == nil {
			if leader := started.Status(ctx, "n3").Leader; c.want != "" || leader != "n1" {
				t.Errorf("%+v: the cluster has started with the leader %q", c.report, leader)
			}
			err = started.Close()
		}
		if err != nil && (c.want == "" || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%+v: got %v, want %q", c.report, err, c.want)
		}
		cancel()
	}
}

// A follower that only says that it doesn't lead gets a leader, but isn't taken to have named it.
func TestInferredLeader(t *testing.T) {
	s := withoutProbes()
	calls := map[string]*described.Call{described.Status: {Send: "GET /status"}}
	s.Operator = &described.API{Protocol: described.HTTP, Calls: calls, Report: described.Report{Leads: described.Conditions{{Field: "leads"}}}}
	started, err := s.Driver("").Launch(t.Context(), cluster.Spec{Nodes: 3, Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer started.Close()
	leader, follower := started.Status(t.Context(), "n1"), started.Status(t.Context(), "n2")
	if leader.NamedLeader() != "n1" || follower.Leader != "n1" || follower.NamedLeader() != "" {
		t.Errorf("the leader's status is %+v, and a follower's is %+v", leader, follower)
	}
}

func TestASlowRemovalIsAwaited(t *testing.T) {
	p := &scripted{answer: func(history.NodeID, cluster.Question) (cluster.Reply, error) {
		return cluster.Reply{SaysLeader: true, Leader: "n1"}, nil
	}}
	c, _ := launch(t, withoutProbes(), cluster.Spec{Nodes: 1, Program: p.program(cluster.AskStatus, cluster.AskRemove, cluster.AskAdd)})
	o := c.Upkeep.(operator)
	o.probes["n1"].asker = func(ctx context.Context, _ cluster.Question) (cluster.Reply, error) {
		return cluster.Reply{}, sleep.For(ctx, o.removalTimeout()+time.Second)
	}
	synctest.Test(t, func(t *testing.T) {
		var tried attempts
		if err := o.awaitRemoval(t.Context(), "n1", "n1", &tried); err == nil {
			t.Error("the first request didn't time out")
		}
		if err := o.awaitRemoval(t.Context(), "n1", "n1", &tried); err != nil {
			t.Errorf("the second request: %v", err)
		}
	})
}
