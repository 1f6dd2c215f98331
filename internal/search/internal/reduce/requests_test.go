package reduce

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// inMemory runs jobs on the in-memory store, in the time of a test.
func inMemory(t *testing.T, root string) campaign.Runner {
	return func(ctx context.Context, job campaign.Job) (*reports.Summary, error) {
		var recorded *harness.Recorded
		var err error
		synctest.Test(t, func(t *testing.T) {
			recorded, err = harness.Run(t.Context(), harness.Config{Scenario: job.Scenario, Driver: memkv.Driver, Store: root})
		})
		if err != nil {
			return nil, err
		}
		return harness.Judge(ctx, recorded, job.Scenario, harness.KeepNever, reports.Options{})
	}
}

// planted returns a scenario with a list of requests for the in-memory store with a bug; "" = without any.
func planted(bug string, requests ...string) *scenarios.Scenario {
	s := scenarios.Default()
	s.Name, s.Seed, s.Target.Name, s.Target.Binary = "planted", 1, memkv.Driver.Name, bug
	s.Load.Requests, s.Load.Warmup = requests, 0
	return s
}

// listOf returns the list of requests that a search makes of a run.
func listOf(l *lab.Lab, root, run string, s *scenarios.Scenario, bug *symptom.Symptom) List {
	r := reducerOf(s, l)
	r.Root, r.Best.Run, r.Best.Symptom = root, run, bug
	r.Run(Requests)
	return *r.List
}

// The store omits the first revision of a watch from the past. The watch's revision changes when earlier writes are left out.
func TestRequestsAreShrunkAndWrittenAsATest(t *testing.T) {
	tier.Slow(t, "it carries out many runs")
	s := planted("watch-resume-gap",
		"p1 n1 put a 1", "p2 n2 [10ms] put b 2", "p1 n1 [20ms] get b", "p2 n2 [30ms] txn if {mod b = 3} then {put c 3; put x 4} else {get b}",
		"p1 n1 [40ms] put x 5", "p3 n3 [50ms] watch key=x start=4 prev-kv")
	root := t.TempDir()
	l := lab.New(func(job campaign.Job) campaign.Result {
		sum, err := inMemory(t, root)(t.Context(), job)
		if err != nil {
			t.Fatalf("%v\n%s", err, job.Scenario.Brief())
		}
		return campaign.Result{Job: job, Summary: sum}
	})
	first := l.Run(campaign.Job{Scenario: s}).Summary
	list := listOf(l, root, first.Meta.Run, s, &first.Symptoms[0])
	want := []string{"p1 n1 put x v1", "p1 n1 put x v2", "p1 n1 watch key=x start=2"}
	if list.Scenario == nil || !slices.Equal(list.Scenario.Load.Requests, want) || list.Scenario.Target.Nodes != 1 {
		t.Fatalf("want %q on one member, got %+v", want, list)
	}
	if test, err := list.Test("A missed event"); err != nil || !strings.Contains(string(test), `put ("x" "v1" create=2 mod=2 version=1 lease=0)`) {
		t.Errorf("the test doesn't expect the event that the store omits: %v\n%s", err, test)
	}
}

func TestListsOnACorrectStore(t *testing.T) {
	run := inMemory(t, t.TempDir())
	// The transfer is one-sided, which would be a violation if the workload bank had sent it.
	s := planted("", "p1 n1 txn then {put bank/0 50; put bank/1 50}", "p1 n2 range bank/ bank0", "p1 n3 put bank/0 10", "p1 n3 put bank/0 50", "p1 n1 range bank/ bank0")
	s.Faults.At = []scenarios.Step{{T: time.Second, For: time.Second, Do: "kill", Target: "n2"}}
	if sum, err := run(t.Context(), campaign.Job{Scenario: s}); err != nil || sum.Exit != reports.ExitPass || len(sum.Faults) != 1 {
		t.Errorf("the list should pass, after its fault: %v, %+v", err, sum.Reason)
	}
	s = planted("", "p1 n1 put x 1", "p1 n1 pause 1m", "p1 n1 get x")
	if sum, err := run(t.Context(), campaign.Job{Scenario: s}); err != nil || sum.Exit != reports.ExitUnknown || !strings.Contains(sum.Meta.Incomplete, "to send 1 of") {
		t.Errorf("a list that wasn't sent to its end must not pass: %v, %+v", err, sum.Reason)
	}
}

// concurrent is a run with two clients. The put of b came before that of a, although it was called later.
const concurrent = `
p1 n1 [1ms 9ms] put a 1 -> ok rev=3
p2 n2 [2ms 5ms] put b 2 -> ok rev=2
p2 n2 [10ms 11ms] grant 5 -> ok lease=77 ttl=5 rev=3
p2 n2 [12ms 13ms] delete b -> ok deleted=1 rev=4
p1 n1 [14ms 15ms] put c 3 lease=77 -> ok rev=5
p2 n2 [16ms 17ms] compact 5 -> ok rev=5
p1 n1 [18ms 19ms] txn if {mod a = 3} then {get c rev=5; get c rev=1005} -> fail future revision
`

func TestRevisionsSurviveTheRemovalOfWrites(t *testing.T) {
	h := &history.History{}
	for line := range strings.Lines(strings.TrimSpace(concurrent)) {
		op, err := history.ParseOp(strings.TrimSpace(line))
		if err != nil {
			t.Fatal(err)
		}
		h.Ops = append(h.Ops, op)
	}
	l := listing{entries: entriesOf(h, accusation{}, 0)}.only(func(e *entry) bool { return e.Request.Kind != history.Put || e.Request.Key != "b" })
	want := []string{ // the delete no longer makes a revision either
		"p1 n1 put a 1", "p1 n2 grant 5 lease=77", "p1 n2 delete b", "p1 n1 put c 3 lease=77", "p1 n2 compact 3",
		"p1 n1 txn if {mod a = 2} then {get c rev=3; get c rev=1003}",
	}
	if got := l.scenario().Load.Requests; !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
	if l.timed = true; l.scenario().Load.Requests[1] != "p2 n2 [10ms] grant 5 lease=77" {
		t.Errorf("with clients and times: got %q", l.scenario().Load.Requests)
	}
}

// If no list shows the bug, the search costs few runs. If only the run with its faults does, there is no test.
func TestListsThatNeedMore(t *testing.T) {
	root := t.TempDir()
	s := planted("", "p1 n1 put x 1", "p2 n2 [100ms] put y 2")
	s.Faults.At = []scenarios.Step{{T: 50 * time.Millisecond, For: time.Second, Do: "kill", Target: "n3"}}
	sum, err := inMemory(t, root)(t.Context(), campaign.Job{Scenario: s})
	if err != nil {
		t.Fatal(err)
	}
	bug, never := &violated("unreliable").Symptoms[0], labOf(func(*scenarios.Scenario) bool { return false })
	if r := listOf(never, root, sum.Meta.Run, s, bug); r.Scenario != nil || never.Runs > 5 {
		t.Errorf("found %+v after %d runs", r.Scenario, never.Runs)
	}
	r := listOf(labOf(func(s *scenarios.Scenario) bool {
		return len(s.Faults.At) > 0 && strings.Contains(strings.Join(s.Load.Requests, ""), "put y")
	}), root, sum.Meta.Run, s, bug)
	if r.Scenario == nil || !slices.Equal(r.Scenario.Load.Requests, []string{"p1 n2 [100ms] put y 2"}) {
		t.Fatalf("got %+v", r)
	}
	if _, whyNot := r.Test(""); whyNot == nil || whyNot.Error() != "the bug needs faults" {
		t.Errorf("got %v", whyNot)
	}
}

// One request shows the bug with the run's own seed, and two show it with every seed.
func TestALongerListThatNeedsNoLuckIsPreferred(t *testing.T) {
	root, s := t.TempDir(), planted("", "p1 n1 put a 1", "p1 n1 put b 2", "p1 n1 put x 3", "p1 n1 put y 4")
	sum, err := inMemory(t, root)(t.Context(), campaign.Job{Scenario: s})
	if err != nil {
		t.Fatal(err)
	}
	r := listOf(labOf(func(tried *scenarios.Scenario) bool {
		text := strings.Join(tried.Load.Requests, "\n")
		return strings.Contains(text, "put x") && (tried.Seed == s.Seed || strings.Contains(text, "put y"))
	}), root, sum.Meta.Run, s, &violated("unreliable").Symptoms[0])
	if want := []string{"p1 n1 put x v1", "p1 n1 put y v2"}; r.Scenario == nil || !slices.Equal(r.Scenario.Load.Requests, want) || r.seeds != listSeeds {
		t.Errorf("got %+v with %d seeds", r.Scenario, r.seeds)
	}
}

// A list that needs its seed would make every later experiment blind, so a scenario that doesn't is kept.
func TestALuckyListDoesNotReplaceAReliableScenario(t *testing.T) {
	root, s := t.TempDir(), planted("", "p1 n1 put a 1", "p2 n2 put b 2")
	sum, err := inMemory(t, root)(t.Context(), campaign.Job{Scenario: s})
	if err != nil {
		t.Fatal(err)
	}
	for _, reliable := range []bool{true, false} {
		l := labOf(func(tried *scenarios.Scenario) bool {
			return tried.Seed == s.Seed || reliable && slices.Equal(tried.Load.Requests, s.Load.Requests)
		})
		if list := listOf(l, root, sum.Meta.Run, s, &violated("unreliable").Symptoms[0]); (list.Scenario == nil) != reliable {
			t.Errorf("reliable: %t; got %+v", reliable, list)
		}
	}
}
