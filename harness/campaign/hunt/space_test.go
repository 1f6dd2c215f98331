package hunt

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/symptom"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign/study"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func wholeSpace() *Space {
	return &Space{Base: scenarios.Default(), Workloads: Workloads(), Faults: append(Faults(), FaultsWithOtherPrograms()...), Etcd: true, simulated: true, version: "3.7.3"}
}

// Every scenario can be run from its file, and none blames a store for what is unsafe by design.
func TestScenariosAreValid(t *testing.T) {
	sp := wholeSpace()
	sp.PowerCuts = true
	for n := range 400 {
		text := sp.Scenario(7, n).YAML()
		s, err := scenarios.Parse("hunt.yaml", text, harness.Names())
		if err == nil {
			_, err = harness.Resolve(s, "")
		}
		if err != nil || !bytes.Equal(text, sp.Scenario(7, n).YAML()) {
			t.Fatalf("scenario %d is invalid, or differs the second time: %v\n%s", n, err, text)
		}
		if w := work(s.Load, s.Target.Nodes); w > mostWork || s.Checker.PowerCuts && w > mostWorkWithPowerCuts {
			t.Fatalf("scenario %d is too much work (%.0f):\n%s", n, w, text)
		}
		if s.Target.Front == "grpc-proxy" && sp.watches(s.Load) {
			t.Fatalf("scenario %d has watches through the gRPC proxy:\n%s", n, text)
		}
		for _, unsafe := range []string{"lying-syncs", "flipped-bits", "damage", `"exists"`, "lock-set"} {
			if bytes.Contains(text, []byte(unsafe)) {
				t.Fatalf("scenario %d has %s:\n%s", n, unsafe, text)
			}
		}
	}
}

func TestScenariosVary(t *testing.T) {
	sp, seen := wholeSpace(), map[string]bool{}
	note := func(name string, is bool) { seen[name] = seen[name] || is }
	var parts []string
	for n := range 600 {
		s := sp.Scenario(7, n)
		l, steps := s.Load, s.Faults.At
		note("one member", s.Target.Nodes == 1)
		note("five members", s.Target.Nodes == 5)
		note("a patient stop", slices.ContainsFunc(steps, func(s scenarios.Step) bool { return s.Shape == "patient" }))
		note("a lost rename", slices.ContainsFunc(steps, func(s scenarios.Step) bool { return s.Shape == "lost-rename" }))
		note("a long outage", len(steps) == 1 && steps[0].For > 20*time.Second && l.Rate <= 20)
		note("minutes without requests", slices.ContainsFunc(l.Stages, func(s scenarios.Stage) bool { return s.For > time.Minute }))
		note("large values", l.Keys.ValSize == largeValue)
		note("an error of each file operation", len(steps) == 1 && steps[0].Shape == nemesis.EachError)
		note("a crash at each file operation", len(steps) == 1 && steps[0].Shape == nemesis.EachCall)
		note("a store that really fills up", s.Target.Args["quota-backend-bytes"] != "" && steps[0].Shape == "reached")
		note("a crash after a cleanup", s.Target.Args["max-wals"] == "1" && steps[0].T > cleanupEvery && steps[0].T < l.Stages[0].For+l.Stages[2].For)
		note("a search for races among many features", s.Timing.Races && len(l.Workloads) == 4 && has(s, "lose") && has(s, "defrag") && has(s, "stop"))
		note("many requests to a single member", s.Target.Nodes == 1 && l.Clients.N == 12 && l.Rate > 300 && len(l.Mix) > 6 && len(steps) == 1)
		note("TLS", s.Target.TLS)
		note("the gateway", s.Target.Front == "gateway")
		note("the gRPC proxy", s.Target.Front == "grpc-proxy")
		note("lower limits", len(s.Target.Variables) > 0)
		note("the usual limits", len(s.Target.Variables) == 0)
		note("a cluster that shrinks to a minority", len(steps) > 0 && steps[0].Do == "remove" && steps[0].Target == "majority")
		note("no fault", len(steps) == 0)
		note("a time without requests", slices.ContainsFunc(l.Stages, func(s scenarios.Stage) bool { return s.Rate == 0 }))
		note("a time with one operation", len(l.Mix) > 1 && slices.ContainsFunc(l.Mixes, func(c scenarios.MixChange) bool { return len(c.Mix) == 1 }))
		note("an operation that is usually off", l.Mix["outlast"] > 0)
		for i, step := range steps {
			parts = append(parts, step.Do, anyFaultOn+step.On)
			if i > 0 {
				before := steps[i-1]
				note("a fault while a member is removed", before.Do == "remove" && step.T < before.T+before.For)
				note("a fault while the store is full", before.Do == "quota" && step.T < before.T+before.For)
				note("a power loss at the end of a pause", before.Do == "partition" && step.Do == "power-loss" && len(l.Stages) == 7 &&
					l.Stages[1].For+l.Stages[3].For < before.T+before.For && step.T < l.Stages[1].For+l.Stages[3].For+l.Stages[5].For)
				note("a fault during another", step.T < before.T+before.For)
				note("a fault during the election that another has caused", before.Target == "leader" && strings.Contains(step.On, "Vote"))
				note("a fault during a recovery", step.T == before.T+before.For && step.Target == before.Target && strings.HasPrefix(step.Target, "n"))
			}
		}
		for _, name := range l.Workloads {
			parts = append(parts, "workload "+name)
		}
	}
	for name, is := range seen {
		if !is {
			t.Error("no scenario has", name)
		}
	}
	if missing := sp.unreached(parts); len(missing) > 0 {
		t.Error("no scenario has", missing)
	}
}

func TestLivesKeepTheUsersFlags(t *testing.T) {
	sp := wholeSpace()
	sp.Base.Target.Args = map[string]string{"max-wals": "9"}
	s := sp.Scenario(1, 1)
	sp.afterCleanup(diceOf(1, 1), s, time.Second)
	if got := s.Target.Args; got["max-wals"] != "9" || got["max-snapshots"] != "1" || len(sp.Base.Target.Args) != 1 {
		t.Errorf("the scenario has the flags %v, and all others have %v", got, sp.Base.Target.Args)
	}
}

func TestTheOtherReleaseIsANeighbor(t *testing.T) {
	for version, want := range map[string]string{"3.7.4": "3.6.17 downgrade upgrade", "3.5.2": "3.6.17 upgrade", "3.4.25": "3.5.36 upgrade", "": ""} {
		sp := wholeSpace()
		sp.version = version
		s := sp.blank(diceOf(1, 1))
		sp.otherRelease(diceOf(1, 1), s, time.Second)
		got := s.Target.Upgrades
		for _, step := range s.Faults.At {
			if strings.HasSuffix(step.Do, "grade") {
				got = append(got, step.Do)
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%q: got %v, want %s", version, got, want)
		}
	}
}

func TestAHuntGoesPastItsFindings(t *testing.T) {
	needing := func(shrunk bool, needs ...string) *Finding {
		return &Finding{Case: study.Case{Symptom: symptom.Symptom{Shrunk: shrunk, Needs: needs}}}
	}
	whole := wholeSpace()
	rest := whole.past([]*Finding{
		needing(true, "txn-past"), needing(false, "divide"), needing(true, "crash", "outlast"),
	})
	sent := func(sp *Space) map[string]bool {
		all := map[string]bool{}
		for n := range 200 {
			for operation := range sp.Scenario(1, n).Load.Mix {
				all[operation] = true
			}
		}
		return all
	}
	if left := sent(rest); left["txn-past"] || !left["divide"] || !left["outlast"] || !sent(whole)["txn-past"] {
		t.Error(left)
	}
}

func TestFaultsWithOtherPrograms(t *testing.T) {
	whole, without, only := wholeSpace(), wholeSpace(), wholeSpace()
	without.Faults, only.Faults = Faults(), FaultsWithOtherPrograms()
	if whole.names() != without.names() {
		t.Errorf("a stored hunt can't be continued in %s", whole.names())
	}
	drawn := 0
	for n := range 20 {
		drawn += min(1, len(only.Scenario(1, n).Faults.At))
	}
	if drawn < 15 {
		t.Errorf("only %d of 20 scenarios have one of the faults that were asked for", drawn)
	}
}

func TestFaultsStrikeAtEveryStepOfAnElection(t *testing.T) {
	sp := wholeSpace()
	missing := sp.events(3).election
	for n := range 10 {
		s := sp.Scenario(1, n)
		s.Target.Nodes, s.Faults.At = 3, nil
		sp.duringElection(diceOf(1, n), s, time.Second)
		for _, step := range s.Faults.At {
			missing = slices.DeleteFunc(missing, func(event string) bool { return event == step.On })
		}
	}
	if len(missing) > 0 {
		t.Errorf("no fault waits for %q", missing)
	}
}

func TestNoSweepWithoutPowerLosses(t *testing.T) {
	sp := wholeSpace()
	sp.Faults = slices.DeleteFunc(sp.Faults, func(f nemesis.Fault) bool { return f.Name == "power-loss" })
	s := sp.Scenario(1, 1)
	sweep(eachError, 1)(sp, diceOf(1, 1), s, time.Second)
	if slices.ContainsFunc(harness.ExactSchedule(s), nemesis.Step.Sweeps) {
		t.Errorf("the scenario has the faults %v", s.Faults.At)
	}
}
