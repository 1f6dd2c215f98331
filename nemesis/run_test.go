package nemesis_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// stage runs schedules in fake time against a fake cluster and keeps what is recorded.
type stage struct {
	mu     sync.Mutex
	faults map[int]history.Fault
	epoch  time.Time
	probe  func(context.Context, nemesis.Moment, nemesis.Hit)
	insist bool
	ask    nemesis.Ask
	more   func(*nemesis.Deps) // sets others; may be nil
}

func newStage() *stage { return &stage{faults: map[int]history.Fault{}, epoch: time.Now()} }

func (s *stage) now() time.Duration { return time.Since(s.epoch) }

func (s *stage) until(ctx context.Context, at time.Duration) error {
	timer := time.NewTimer(at - s.now())
	defer timer.Stop()
	select {
	case <-timer.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (s *stage) record(f history.Fault) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f.Evidence = slices.Clone(f.Evidence)
	s.faults[f.ID] = f
}

func (s *stage) run(ctx context.Context, c *cluster.Cluster, lines ...string) []history.Fault {
	schedule, err := nemesis.ParseSchedule(strings.Join(lines, "\n"))
	if err != nil {
		panic(err)
	}
	deps := nemesis.Deps{Now: s.now, Until: s.until, Record: s.record, Rand: rng(1), Probe: s.probe, Insist: s.insist, Ask: s.ask}
	if s.more != nil {
		s.more(&deps)
	}
	nemesis.Run(ctx, c, schedule, deps)
	return slices.SortedFunc(maps.Values(s.faults), func(a, b history.Fault) int { return cmp.Compare(a.ID, b.ID) })
}

// line returns a fault as text: its nodes, when it was injected, active, healing, and healed, and what was seen.
func line(f history.Fault) string {
	text := fmt.Sprintf("%s %v [%v %v %v %v] effect=%v", f.Name, f.Nodes, f.Start, f.Active, f.Heal, f.End, f.TookEffect)
	if len(f.Evidence) > 0 {
		text += " " + strings.Join(f.Evidence, "; ")
	}
	if f.Error != "" {
		text += " error: " + f.Error
	}
	return text
}

// Every fault hits its target, proves its effect, and is healed. For some, the exact record is compared too.
func TestEveryFault(t *testing.T) {
	want := map[string]string{
		"kill":        "kill [n1] [1s 1s 4s 4s] effect=true n1 is killed",
		"stop":        "stop [n1] [1s 1s 4s 4s] effect=true n1 is stopped",
		"pause":       "pause [n1] [1s 1s 4s 4s] effect=true n1 is paused",
		"duty":        "duty [n1] [1s 1s 4s 4s] effect=true n1 is paused",
		"partition":   "partition [n1] [1s 1s 4s 4s] effect=true 4 links cut, bytes buffered in 4 of them; n1 to n2 holds 100",
		"clients":     "clients [n1] [1s 1s 4s 4s] effect=true 2 links cut, bytes buffered in 2 of them; clients to n1 holds 100",
		"delay":       "delay [n1] [1s 1s 4s 4s] effect=true a linearizable read at n1 takes 100ms; one round trip takes at least 50ms",
		"grey-leader": "effect=true n1 is paused; 4 links cut, bytes buffered in 4 of them; n1 to n2 holds 100",
		"move-leader": `move-leader [n3] [1s 1s 4s 4s] effect=true n3 reports "n3" as the leader in term 3`,
		"defrag":      "defrag [n1] [1s 1s 4s 4s] effect=true n1 reported completion",
		"compact":     "is compacted up to revision 400",

		"reset":     "reset [n1] [1s 1s 4s 4s] effect=true 14 connections were closed",
		"bandwidth": "bandwidth [n1] [1s 1s 4s 4s] effect=true 100 bytes are buffered in the proxy from n1 to n2",
		"lose":      "messages were lost",

		"hold-connection": "effect=true 100 bytes are buffered in a connection from n1 to n",

		"kill-defrag":  "effect=true n1 is killed",
		"kill-compact": "effect=true n1 is killed",

		"power-loss": "effect=true n1: killed, lost 3 of 3 changes that weren't synced, in 2 files; n2",
		"disk":       "disk [n1] [1s 1s 4s 4s] effect=true n1: 1 syncs were slow",
	}
	for _, fault := range nemesis.All {
		t.Run(fault.Name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f, c := newFake(3)
				got := newStage().run(t.Context(), c, "at 1s for 3s "+fault.Name)
				if len(got) != 1 || !strings.Contains(line(got[0]), want[fault.Name]) || !got[0].TookEffect {
					t.Errorf("got  %s\nwant %s", line(got[0]), want[fault.Name])
				}
				if got[0].LeaderBefore != "n1" || got[0].TermBefore != 2 {
					t.Errorf("before: %s led in term %d; want n1 in 2", got[0].LeaderBefore, got[0].TermBefore)
				}
				if askew := f.rest(); len(askew) != 0 {
					t.Errorf("not healed: %v", askew)
				}
			})
		})
	}
}

// On a cluster without levers, and on one with a single node, each fault gives the reason why it isn't possible.
func TestImpossibleFaults(t *testing.T) {
	for _, fault := range nemesis.All {
		for reason, size := range map[string]int{"Whitewater can't control its": 3, "needs at least": 1} {
			if size == 1 && fault.Least == 1 {
				continue
			}
			synctest.Test(t, func(t *testing.T) {
				c := &cluster.Cluster{Nodes: nodes(size)}
				if got := newStage().run(t.Context(), c, "at 1s for 3s "+fault.Name)[0]; !strings.Contains(got.Error, reason) || got.TookEffect {
					t.Errorf("on %d nodes without levers: %s\nwant an error with %q", size, line(got), reason)
				}
			})
		}
	}
	synctest.Test(t, func(t *testing.T) {
		_, c := newFake(1)
		got := newStage().run(t.Context(), c, "at 1s for 3s partition")
		if want := "partition [] [1s 0s 0s 1s] effect=false error: needs at least 2 nodes; this cluster has 1"; line(got[0]) != want {
			t.Errorf("got  %s\nwant %s", line(got[0]), want)
		}
	})
}

// Targets are chosen when the step starts: the second kill hits the new leader.
func TestLeaderIsFoundWhenTheStepRuns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, c := newFake(3)
		got := newStage().run(t.Context(), c, "at 1s for 3s kill leader", "at 2s for 3s pause leader", "at 6s for 1s kill n1")
		want := []string{"kill n1", "pause n2", "start n1", "resume n2", "kill n1", "start n1"}
		if !slices.Equal(f.moved(), want) {
			t.Errorf("levers: %v\nwant    %v", f.moved(), want)
		}
		if got[1].LeaderBefore != "n2" || got[1].TermBefore != 3 {
			t.Errorf("the second leader: %s in term %d", got[1].LeaderBefore, got[1].TermBefore)
		}
	})
}

// Without a leader, a step waits. If there is still none at the time limit, it reports that and hits no node.
func TestWaitsForALeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, c := newFake(3)
		f.headless = true
		time.AfterFunc(2990*time.Millisecond, func() { f.mu.Lock(); f.headless = false; f.mu.Unlock() })
		got := newStage().run(t.Context(), c, "at 1s for 3s kill leader", "at 5s for 1s pause n2")
		if want := "kill [n1] [3s 3s 5s 5s] effect=true n1 is killed"; line(got[0]) != want {
			t.Errorf("got  %s\nwant %s", line(got[0]), want)
		}
		if want := "pause [n2] [5s 5s 6s 6s] effect=true n2 is paused"; line(got[1]) != want {
			t.Errorf("steps that do not overlap in the plan overlap:\ngot  %s\nwant %s", line(got[1]), want)
		}
	})
	synctest.Test(t, func(t *testing.T) {
		f, c := newFake(3)
		f.headless = true
		got := newStage().run(t.Context(), c, "at 1s for 3s kill leader")
		if want := "kill [] [1s 0s 0s 11s] effect=false error: choose leader: no leader, for 10s"; line(got[0]) != want || len(f.moved()) != 0 {
			t.Errorf("got  %s\nwant %s\n%v", line(got[0]), want, f.moved())
		}
	})
}

// A step that is still waiting for a leader when the run ends never ran, like those after it. It isn't a fault without effect.
func TestRunEndsWhileWaitingForALeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, c := newFake(3)
		f.headless = true
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		if got := newStage().run(ctx, c, "at 1s for 3s kill leader"); len(got) != 0 {
			t.Errorf("recorded: %s", line(got[0]))
		}
	})
}

// If the run ends during a fault, the fault is healed at once, although the run's context has ended, and later steps
// are skipped.
func TestHealsWhenTheRunEnds(t *testing.T) {
	for _, fault := range []string{"kill", "pause", "duty", "partition", "delay", "grey-leader"} {
		synctest.Test(t, func(t *testing.T) {
			f, c := newFake(3)
			ctx, cancel := context.WithTimeout(t.Context(), 2500*time.Millisecond)
			defer cancel()
			got := newStage().run(ctx, c, "at 1s for 30s "+fault, "at 40s for 1s kill")
			if len(got) != 1 || !got[0].TookEffect || got[0].Error != "" || got[0].Heal != 2500*time.Millisecond {
				t.Errorf("%s: %d recorded: %s", fault, len(got), line(got[0]))
			}
			if askew := f.rest(); len(askew) != 0 {
				t.Errorf("%s: not healed: %v", fault, askew)
			}
		})
	}
}

// If the run ends while a fault is being injected, the part that took effect is healed.
func TestHealsHalfInjected(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, c := newFake(3)
		ctx, cancel := context.WithTimeout(t.Context(), 1300*time.Millisecond)
		defer cancel()
		got := newStage().run(ctx, c, "at 1s for 30s grey-leader")
		if askew := f.rest(); len(askew) != 0 || got[0].TookEffect || got[0].Error != "inject: context deadline exceeded" {
			t.Errorf("%s; not healed: %v", line(got[0]), askew)
		}
	})
}

// If levers fail, the fault reports it, and the part that took effect is healed.
func TestFailures(t *testing.T) {
	for _, tt := range []struct{ step, broken, want string }{
		{"kill n2", "kill n2", "kill [n2] [1s 1s 1s 1s] effect=false error: inject: kill n2: stuck"},
		{"pause all", "pause n2", "pause [n1 n2 n3] [1s 1s 1s 1s] effect=false error: inject: pause n2: stuck"},
		{"partition n1", "cut n2-n1", "partition [n1] [1s 1s 1s 1s] effect=false error: inject: cut n2 to n1: stuck"},
		{"delay n1", "delay n2-n1 50ms±25ms", "delay [n1] [1s 1s 1s 1s] effect=false error: inject: delay n2 to n1: stuck"},
		{"kill n2", "start n2", "kill [n2] [1s 1s 2s 2s] effect=true n2 is killed error: heal: start n2: stuck"},
		{"defrag n2", "defragment n2", "defrag [n2] [1s 1s 1s 1s] effect=false error: inject: defragment n2: stuck"},
		{"move-leader n2", "move leader n1-n2", "move-leader [n2] [1s 1s 1s 1s] effect=false error: inject: stuck"},
	} {
		synctest.Test(t, func(t *testing.T) {
			f, c := newFake(3)
			f.broken[tt.broken] = errors.New("stuck")
			got := newStage().run(t.Context(), c, "at 1s for 1s "+tt.step)
			if line(got[0]) != tt.want {
				t.Errorf("got  %s\nwant %s", line(got[0]), tt.want)
			}
			delete(f.broken, tt.broken)
			if askew := f.rest(); len(askew) != 0 && tt.broken != "start n2" {
				t.Errorf("%s: not healed: %v", tt.step, askew)
			}
			if err := nemesis.HealAll(t.Context(), c); err != nil || len(f.rest()) != 0 {
				t.Errorf("%s: after HealAll: %v, %v", tt.step, f.rest(), err)
			}
		})
	}
}

// A cut without any traffic proves nothing. If the probes are the first to send something, that counts.
func TestEffectMustBeSeen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, c := newFake(3)
		f.idle = true
		s := newStage()
		got := s.run(t.Context(), c, "at 1s for 1s partition n1")
		if want := "partition [n1] [1s 1s 2s 2s] effect=false not seen: 4 links cut, no bytes buffered"; line(got[0]) != want {
			t.Errorf("got  %s\nwant %s", line(got[0]), want)
		}
		s.probe = func(_ context.Context, m nemesis.Moment, _ nemesis.Hit) {
			if m == nemesis.BeforeHeal {
				f.mu.Lock()
				defer f.mu.Unlock()
				f.idle = false
			}
		}
		if got := s.run(t.Context(), c, "at 3s for 1s partition n1"); !got[0].TookEffect {
			t.Errorf("with probes: %s", line(got[0]))
		}
	})
}

// Probes run at every moment, in order. AfterHeal also comes after a failed fault, so that probes can release what they
// hold.
func TestProbes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, c := newFake(3)
		f.broken["pause n1"] = errors.New("stuck")
		s := newStage()
		var seen []string
		s.probe = func(ctx context.Context, m nemesis.Moment, hit nemesis.Hit) {
			seen = append(seen, fmt.Sprintf("%v %s %v leader=%s n1=%s", s.now(), m, hit.Nodes, hit.Leader, c.Process.State("n1")))
		}
		s.run(t.Context(), c, "at 1s for 2s kill n1", "at 5s for 2s pause n1")
		want := []string{
			"1s before-inject [n1] leader=n1 n1=running",
			"1s active [n1] leader=n1 n1=killed",
			"3s before-heal [n1] leader=n1 n1=killed",
			"3s after-heal [n1] leader=n1 n1=running",
			"5s before-inject [n1] leader=n2 n1=running",
			"5s after-heal [n1] leader=n2 n1=running",
		}
		if !slices.Equal(seen, want) {
			t.Errorf("got\n%s\nwant\n%s", strings.Join(seen, "\n"), strings.Join(want, "\n"))
		}
	})
}

// grey-leader delays and then cuts links one by one, and pauses the process. It resumes the process before it opens the
// links.
func TestGreyLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, c := newFake(3)
		c.ElectionTimeout = time.Second
		got := newStage().run(t.Context(), c, "at 1s for 3s grey-leader")
		var order []string
		for _, what := range f.moved() {
			order = append(order, strings.Fields(what)[0])
		}
		want := "delay delay delay delay cut cut cut cut pause delay delay delay delay resume mend mend mend mend"
		if strings.Join(order, " ") != want {
			t.Errorf("levers: %v\nwant %s", f.moved(), want)
		}
		if fading := got[0].Active - got[0].Start; fading < 1300*time.Millisecond || fading > 1700*time.Millisecond {
			t.Errorf("it took %v to freeze", fading)
		}
	})
}

// HealAll restores every lever from any state, and names a member that can't be restored.
func TestHealAll(t *testing.T) {
	f, c := newFake(5)
	f.states = map[history.NodeID]string{"n1": "running", "n2": "paused", "n3": "killed", "n4": "stopped", "n5": "exited"}
	_ = c.Network.Cut("n1", "n2")
	_ = c.Network.Delay("n2", "n1", time.Second, 0)
	f.broken["start n5"] = errors.New("port taken")
	if err := nemesis.HealAll(t.Context(), c); err == nil || err.Error() != "start n5: port taken" {
		t.Errorf("%v; want the member that does not start", err)
	}
	if got := f.rest(); !slices.Equal(got, []string{"n5 exited"}) {
		t.Errorf("not at rest: %v", got)
	}
	if err := nemesis.HealAll(t.Context(), &cluster.Cluster{Nodes: nodes(3)}); err != nil {
		t.Errorf("a cluster without levers: %v", err)
	}
}

// A program's own fault needs no more than a name and Inject. What it leaves out never counts as proof, and never panics.
func TestFaultWithZeroFields(t *testing.T) {
	before := nemesis.All
	defer func() { nemesis.All = before }()
	nap := nemesis.Fault{Name: "nap", Inject: func(ctx context.Context, c *cluster.Cluster, hit nemesis.Hit) (nemesis.Heal, error) {
		return nil, c.Process.Pause(ctx, hit.Nodes[0])
	}}
	nemesis.All = append(slices.Clone(before), nap, nemesis.Fault{Name: "empty"})
	if plan := nemesis.Plan(rng(1), nemesis.PlanOptions{Duration: time.Minute, Nodes: 3, Faults: []string{"nap"}}); len(plan) == 0 || plan[0].Target != "one" {
		t.Errorf("random schedule:\n%s", plan)
	}
	synctest.Test(t, func(t *testing.T) {
		_, c := newFake(1)
		got := newStage().run(t.Context(), c, "at 1s for 1s nap", "at 3s for 1s empty")
		if want := "nap [n1] [1s 1s 2s 2s] effect=false not seen: its effect was not checked"; line(got[0]) != want {
			t.Errorf("got  %s\nwant %s", line(got[0]), want)
		}
		if want := "fault has no Inject function"; got[1].Error != want {
			t.Errorf("got  %q\nwant %q", got[1].Error, want)
		}
	})
}
