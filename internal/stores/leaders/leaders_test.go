package leaders_test

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/leaders"
)

// store has three members, which answer as a test says.
type store struct {
	mu      sync.Mutex
	answers [3]history.Result
}

var (
	ok       = history.Result{Outcome: history.OK}
	refusal  = history.Result{Outcome: history.Fail, Error: "not leader"}
	doubt    = history.Result{Error: "not leader"}
	noAnswer = history.Result{Error: "deadline exceeded"}

	read, write = history.Request{Kind: history.Get}, history.Request{Kind: history.Put}
)

func redirect(to string) history.Result {
	return history.Result{Outcome: history.Fail, Error: "try " + to}
}

func (s *store) answer(answers ...history.Result) {
	s.mu.Lock()
	defer s.mu.Unlock()
	copy(s.answers[:], answers)
}

func (s *store) dial(_ context.Context, node history.NodeID) (cluster.Client, error) {
	return member{s, int(node[1] - '1')}, nil
}

type member struct {
	*store
	place int
}

func (m member) Do(ctx context.Context, _ history.Request) history.Result {
	time.Sleep(time.Millisecond)
	m.mu.Lock()
	result := m.answers[m.place]
	m.mu.Unlock()
	if result.Error == noAnswer.Error {
		<-ctx.Done()
	}
	return result
}

func (member) Close() error { return nil }

func finder(r leaders.Route) *leaders.Finder {
	r.Nodes, r.Addresses = []history.NodeID{"n1", "n2", "n3"}, map[string]history.NodeID{"127.0.0.1:3": "n3"}
	r.Leader, r.Writes, r.OneWriter = "n1", true, true
	return leaders.NewFinder(r)
}

// course sends a request through a new client of a member, and returns the members that it went to, and its outcome.
func course(t *testing.T, dial leaders.Dial, own history.NodeID, r history.Request) string {
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	defer cancel()
	client, _ := dial(ctx, own)
	op, text := history.Op{Node: own, Result: client.Do(ctx, r)}, ""
	if op.Result.Said != nil {
		for _, attempt := range op.Result.Said.Earlier {
			text += string(attempt.Node) + " "
		}
	}
	return fmt.Sprint(text, op.Answerer(), " ", op.Result.Outcome)
}

func TestWritesOnlyMoveOnAfterARefusal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, f := &store{}, finder(leaders.Route{})
		toThird := redirect("localhost:3")
		for _, step := range []struct {
			what    string
			request history.Request
			answers []history.Result
			want    string
		}{
			{"a redirect", write, []history.Result{toThird, ok, ok}, "n1 n3 ok; leader n3"},
			{"the known leader", write, []history.Result{ok, ok, ok}, "n3 ok; leader n3"},
			{"a read", read, []history.Result{ok, ok, ok}, "n1 ok; leader n3"},
			{"no answer", write, []history.Result{ok, ok, noAnswer}, "n3 unknown; leader n3"},
			{"all refuse", write, []history.Result{toThird, toThird, refusal}, "n2 n1 n3 fail; leader "},
		} {
			s.answer(step.answers...)
			if got := course(t, f.Follow(s.dial), "n1", step.request) + "; leader " + string(f.Leader()); got != step.want {
				t.Errorf("%s: got %q, want %q", step.what, got, step.want)
			}
		}
	})
}

func TestSearchMeetsASecondLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, f := &store{}, finder(leaders.Route{Reads: true})
		s.answer(ok, refusal, refusal)
		before := course(t, f.Search(s.dial), "n2", read)
		s.answer(ok, ok, refusal)
		if after := course(t, f.Search(s.dial), "n2", read); before != "n2 n1 ok" || after != "n2 ok" {
			t.Errorf("got %q, and then %q", before, after)
		}
	})
}

func TestSearchAvoidsALeaderThatWasCutOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, f := &store{}, finder(leaders.Route{})
		s.answer(noAnswer, redirect("n1"), ok)
		first := course(t, f.Search(s.dial), "n2", write)
		if second := course(t, f.Search(s.dial), "n2", write); first != "n2 n1 unknown" || second != "n2 n3 ok" {
			t.Errorf("got %q, and then %q", first, second)
		}
	})
}

func TestLeaderIsFoundWithoutClearRefusals(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, f := &store{}, finder(leaders.Route{Reads: true, Doubtful: true})
		s.answer(doubt, doubt, ok)
		got := course(t, f.Search(s.dial), "n1", read) + "; " + course(t, f.Search(s.dial), "n1", write)
		s.answer(ok, doubt, doubt)
		for range 3 {
			got += "; " + course(t, f.Follow(s.dial), "n2", write)
		}
		if want := "n1 n2 n3 ok; n3 ok; n3 unknown; n2 unknown; n1 ok"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

// One request waits at the old leader for five seconds. The others must not follow it, except those of that member's own clients.
func TestNewLeaderIsFoundBeforeAnyRequestTimesOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, f, began := &store{}, finder(leaders.Route{}), time.Now()
		s.answer(noAnswer, redirect("n1"), redirect("n1"))
		var clients sync.WaitGroup
		defer clients.Wait()
		clients.Go(func() { course(t, f.Follow(s.dial), "n2", write) })
		time.AfterFunc(400*time.Millisecond, func() { s.answer(noAnswer, redirect("n3"), ok) })
		time.Sleep(150 * time.Millisecond)
		course(t, f.Follow(s.dial), "n2", write)
		if took := time.Since(began); f.Leader() != "n3" || took > 500*time.Millisecond {
			t.Errorf("the leader is %q after %v", f.Leader(), took)
		}
		if got := course(t, f.Follow(s.dial), "n1", write); got != "n1 unknown" {
			t.Errorf("a client of the old leader: got %q", got)
		}
	})
}

func TestEagerClientsStartNoProgramDuringAFailover(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, f := &store{}, finder(leaders.Route{})
		slowDial := func(ctx context.Context, node history.NodeID) (cluster.Client, error) {
			<-time.After(2 * time.Second)
			return s.dial(ctx, node)
		}
		client, _ := f.Eagerly(f.Follow)(slowDial)(t.Context(), "n1")
		s.answer(refusal, refusal, ok)
		began := time.Now()
		if result := client.Do(t.Context(), write); result.By != "n3" || time.Since(began) > time.Second {
			t.Errorf("got %+v after %v", result, time.Since(began))
		}
	})
}
