package nemesis_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// If levers report success without doing anything, each fault must notice it: it fails or reports that its effect
// wasn't seen. defrag is an exception, because only the member's answer shows its effect. For some faults, the message
// is compared too.
func TestDeadLevers(t *testing.T) {
	words := map[string]string{
		"kill":         "not seen: n1 is running",
		"stop":         "not seen: n1 is running",
		"pause":        "not seen: n1 is running",
		"duty":         "not seen: n1 is running",
		"kill-defrag":  "not seen: n1 is running",
		"kill-compact": "not seen: n1 is running",
		"partition":    "not seen: n1 to n2 is not cut",
		"clients":      "not seen: clients to n1 is not cut",
		"delay":        "not seen: a linearizable read at n1 takes 0s; one round trip takes at least 50ms",
		"grey-leader":  "not seen: n1 is running; n1 to n2 is not cut",
		"reset":        "not seen: 0 connections were closed",
		"bandwidth":    "not seen: no bytes are buffered in the proxies",
		"upgrade":      "not seen: n1 runs 1.50.0, not 1.51.0",
		"downgrade":    "not seen: n1 runs 1.50.0, not 1.49.0",
		"replace":      "not seen: n3 had the member ID 7, and now has 7",
		"slow-readers": "not seen: no bytes are buffered in the proxies",
		"lose":         "not seen: 0 messages were lost",
		"move-leader":  `not seen: n3 reports "n1" as the leader in term 2`,
		"compact":      "error: inject: n1 is compacted to revision 50, expected 400",
		"limit":        "not seen: n1 has 40 of 1024 open files",
		"clock":        "not seen: n1's clock ran as usual",
		"date":         "error: inject: change the clock of n1: its date is 0s ahead, not 24h0m0s",
	}
	for _, fault := range nemesis.All {
		if fault.Name == "defrag" {
			continue
		}
		synctest.Test(t, func(t *testing.T) {
			f, c := newFake(3)
			f.dead, f.compact = true, 50 // an earlier compaction's
			step := nemesis.Step{At: time.Second, For: 3 * time.Second, Fault: fault.Name}
			if step.Does(history.Compacts) {
				step.Target = "n1" // by default it is any member
			}
			got := newStage().run(t.Context(), c, step.String())[0]
			text := line(got)
			noticed := got.Error != "" || strings.Contains(text, "not seen: ")
			if got.TookEffect || !noticed || !strings.Contains(text, words[fault.Name]) {
				t.Errorf("got  %s\nwant an error or \"not seen: \", with %q", text, words[fault.Name])
			}
		})
	}
}

// A fault that can't have an effect is refused with the reason. Otherwise, the cluster would seem to have survived it.
func TestNoEffectByNature(t *testing.T) {
	for _, tt := range []struct {
		nodes      int
		step, want string
	}{
		{3, "move-leader leader", "inject: n1 is already the leader"},
		{3, "move-leader n1", "inject: n1 is already the leader"},
		{3, "partition all majority-minority", "inject: majority-minority of n1, n2, n3 cuts no link in a cluster of 3 nodes"},
		{2, "partition bridge", "inject: bridge of n2 cuts no link in a cluster of 2 nodes"},
		{2, "partition majorities-ring", "inject: majorities-ring of n1, n2 cuts no link in a cluster of 2 nodes"},
		{2, "partition majority-minority", "choose minority: a cluster of 2 has no minority; at least 3 nodes are needed"},
		{1, "kill minority", "choose minority: a cluster of 1 has no minority; at least 3 nodes are needed"},
		{1, "kill follower", "choose follower: not enough running nodes for target follower: need 1, have 0"},
		{2, "grey-leader", "needs at least 3 nodes; this cluster has 2"},
		{1, "partition all", "needs at least 2 nodes; this cluster has 1"},
	} {
		synctest.Test(t, func(t *testing.T) {
			f, c := newFake(tt.nodes)
			got := newStage().run(t.Context(), c, "at 1s for 1s "+tt.step)
			if got[0].Error != tt.want || got[0].TookEffect || len(f.rest()) != 0 {
				t.Errorf("%s of %d: %s\nwant %s", tt.step, tt.nodes, line(got[0]), tt.want)
			}
		})
	}
}

// Random schedules work at every cluster size: every fault finds its targets, takes effect, and is healed.
func TestPlansCanBeCarriedOut(t *testing.T) {
	tier.Slow(t, "it carries out minutes of each fault on clusters of nine sizes")
	for n := 1; n <= 9; n++ {
		for _, fault := range nemesis.All {
			if n < fault.Least {
				continue
			}
			seed := uint64(n)
			s := nemesis.Plan(rng(seed), nemesis.PlanOptions{Duration: 3 * time.Minute, Nodes: n, Faults: []string{fault.Name}})
			if len(s) < 6 {
				t.Fatalf("%s on %d nodes: only %d steps", fault.Name, n, len(s))
			}
			synctest.Test(t, func(t *testing.T) {
				f, c := newFake(n)
				for _, got := range newStage().run(t.Context(), c, s.String()) {
					if !got.TookEffect || got.Error != "" {
						t.Errorf("%d nodes, %s: %s", n, got.Step, line(got))
					}
				}
				if askew := f.rest(); len(askew) != 0 {
					t.Errorf("%s on %d nodes: not healed: %v", fault.Name, n, askew)
				}
			})
		}
	}
}

// Plan returns for all options, because faults have a minimum length.
func TestPlanEnds(t *testing.T) {
	for _, o := range []nemesis.PlanOptions{
		{Interval: time.Nanosecond},
		{Interval: time.Nanosecond, HoldMax: time.Nanosecond},
		{Interval: time.Millisecond, GapMin: time.Nanosecond, GapMax: time.Nanosecond},
		{HoldMin: time.Second, HoldMax: time.Millisecond, GapMin: time.Second, GapMax: time.Millisecond},
		{Quiet: time.Hour},
	} {
		o.Duration, o.Nodes = time.Second, 3
		s := nemesis.Plan(rng(1), o)
		if err := s.Check(); err != nil || len(s) > 1000 {
			t.Errorf("%+v: %d steps, %v", o, len(s), err)
		}
	}
}

// If a lever never returns, healing ends at its time limit, and all other faults are healed.
func TestStuckLever(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, c := newFake(3)
		release := make(chan struct{})
		defer close(release)
		c.Process = stuckProcess{c.Process, release}
		got := newStage().run(t.Context(), c, "at 1s for 1s duty n1", "at 1s for 1s partition n2")
		if want := "duty [n1] [1s 1s 2s 32s] effect=false not seen: n1 is running error: heal: n1: the fault did not stop in time: context deadline exceeded"; line(got[0]) != want {
			t.Errorf("got  %s\nwant %s", line(got[0]), want)
		}
		if want := "partition [n2] [1s 1s 2s 2s] effect=true"; !strings.HasPrefix(line(got[1]), want) {
			t.Errorf("got  %s\nwant %s", line(got[1]), want)
		}
	})
}

// stuckProcess ignores a canceled context when it is asked to pause.
type stuckProcess struct {
	cluster.Process
	release chan struct{}
}

func (p stuckProcess) Pause(context.Context, history.NodeID) error {
	<-p.release
	return errors.New("late")
}

// A crash loop kills its target many times, and leaves it running.
func TestCrashLoop(t *testing.T) {
	for _, shape := range []string{"plain", "overloaded"} {
		synctest.Test(t, func(t *testing.T) {
			f, c := newFake(3)
			got := newStage().run(t.Context(), c, "at 1s for 10s crash-loop n2 "+shape)
			crashes := 0
			for _, move := range f.moved() {
				if move == "kill n2" {
					crashes++
				}
			}
			if !got[0].TookEffect || crashes < 20 || len(f.rest()) != 0 {
				t.Errorf("%s: %d crashes in 10 s; not healed: %v", line(got[0]), crashes, f.rest())
			}
		})
	}
}

// All random choices come from the seed: however long the steps take, the same plan hits as many nodes, with the same
// shapes and seeds. (After all members were killed, the cluster decides which one leads.)
func TestRunIsPure(t *testing.T) {
	s := nemesis.Plan(rng(3), nemesis.PlanOptions{Duration: 2 * time.Minute, Nodes: 5, Faults: nemesis.Names()})
	hits := func(slow time.Duration) (hits string) {
		synctest.Test(t, func(t *testing.T) {
			_, c := newFake(5)
			stage := newStage()
			stage.probe = func(ctx context.Context, m nemesis.Moment, hit nemesis.Hit) {
				time.Sleep(slow)
				if m == nemesis.BeforeInject {
					hits += fmt.Sprintln(len(hit.Nodes), len(hit.Others), hit.Shape, hit.Seed)
				}
			}
			stage.run(t.Context(), c, s.String())
		})
		return hits
	}
	if once, again := hits(0), hits(300*time.Millisecond); once != again {
		t.Errorf("two runs of one plan:\n%s\n%s", once, again)
	}
}

// The declared effects are recorded with a fault, and agree with those that a history's reader assumes for old runs, so
// stored runs keep their verdicts.
func TestDeclaredEffects(t *testing.T) {
	for _, fault := range nemesis.All {
		for _, shape := range append([]string{""}, fault.Shapes...) {
			declared := history.Fault{Name: "one of today", Effects: fault.Effects(shape)}
			if declared.MayDo("anything") {
				t.Errorf("%s %s declares %q, and not every one of them is listed in history.Effects", fault.Name, shape, declared.Effects)
			}
			named := history.Fault{Name: fault.Name, Shape: shape}
			for _, e := range history.Effects {
				if known := !named.MayDo("anything"); known && named.Does(e.Effect) != declared.Does(e.Effect) {
					t.Errorf("%s %s: that it %s is %v by its name and %v by its own word", fault.Name, shape, e.Effect, named.Does(e.Effect), declared.Does(e.Effect))
				}
			}
		}
	}
	synctest.Test(t, func(t *testing.T) {
		_, c := newFake(5)
		got := newStage().run(t.Context(), c, "at 1s for 3s partition minority majority-minority")
		if want := []history.Effect{history.CutsLinks, history.Splits}; !slices.Equal(got[0].Effects, want) {
			t.Errorf("recorded %q, want %q", got[0].Effects, want)
		}
	})
}

// On a store whose members don't say which one leads, faults of the leader hit any member. One whose members reach each other
// directly can't be partitioned, and the reason is given.
func TestLimitedCluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, c := newFake(3)
		f.headless, c.Leaderless, c.Unlinked = true, true, "peers connect directly"
		got := newStage().run(t.Context(), c, "at 1s for 1s kill leader", "at 3s for 1s pause follower", "at 5s for 1s partition n1", "at 7s for 1s clients n1")
		for i, want := range []string{"one", "one", "n1", "n1"} {
			if took := i != 2; got[i].Target != want || got[i].TookEffect != took {
				t.Errorf("%s of %q; want %q", line(got[i]), got[i].Target, want)
			}
		}
		if want := "not possible on this cluster: peers connect directly"; got[2].Error != want {
			t.Errorf("got  %q\nwant %q", got[2].Error, want)
		}
	})
}
