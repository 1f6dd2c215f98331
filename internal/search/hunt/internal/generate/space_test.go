package generate

import (
	"bytes"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/stores/etcdprofile"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

func wholeSpace() *Space {
	return &Space{Base: scenarios.Default(), Workloads: Workloads(), Faults: append(Faults(), FaultsWithOtherPrograms()...), Profile: etcdprofile.Of, Cancels: true, Edges: true, simulated: true, version: "3.7.3"}
}

// drafts returns scenarios from ordinary draws, from every seed, and from mutators, each with the name of its source.
func drafts(sp *Space, rounds int, each func(source string, s *draft)) {
	seeds := builtInTemplates("seeds")
	for n := range rounds {
		rng := newRandom(7, "hunt", n)
		finished := func(source string, s *draft) {
			if s != nil {
				sp.finish(s)
				each(source, s)
			}
		}
		for _, seed := range seeds {
			finished(seed.name, sp.grow(rng, seed))
			finished("ordinary", sp.randomDraft(rng))
			finished("mutant", sp.mutant(rng, seeds))
		}
	}
}

// Every scenario can be run from its file, and none blames a store for what is unsafe by design.
func TestScenariosAreValid(t *testing.T) {
	tier.Slow(t, "it draws many scenarios")
	sp := wholeSpace()
	sp.PowerCuts = true
	drafts(sp, 10, func(source string, s *draft) {
		text := s.YAML()
		parsed, err := scenarios.Parse("hunt.yaml", text, harness.Names())
		if err == nil {
			_, err = harness.Resolve(parsed, "")
		}
		if err != nil && source == "mutant" && strings.Contains(err.Error(), "unknown node") { // the scheduler doesn't take those
			return
		}
		if s.Faults.HasStorm() && (err == nil || source == "mutant") { // a hunt neither repeats nor varies those
			return
		}
		if err != nil || !bytes.Equal(text, sp.finish(draftOf(&s.Scenario)).YAML()) {
			t.Fatalf("a scenario from %s is invalid, or changes if it is repeated: %v\n%s", source, err, text)
		}
		if w := s.work(); w > maxWork || s.Checker.PowerCuts && w > maxWorkWithPowerCuts {
			t.Fatalf("a scenario from %s is too much work (%.0f):\n%s", source, w, text)
		}
		if s.Target.Front == "grpc-proxy" && sp.runs(s.Load, hasWatches) {
			t.Fatalf("a scenario from %s has watches through the gRPC proxy:\n%s", source, text)
		}
		for _, unsafe := range []string{"lying-syncs", "flipped-bits", "damage", `"exists"`, "lock-set", "hunt:"} {
			if bytes.Contains(text, []byte(unsafe)) {
				t.Fatalf("a scenario from %s has %s:\n%s", source, unsafe, text)
			}
		}
	})
}

func TestScenariosVary(t *testing.T) {
	tier.Slow(t, "it draws many scenarios")
	sp, seen := wholeSpace(), map[string]bool{}
	note := func(name string, is bool) { seen[name] = seen[name] || is }
	var parts []string
	drafts(sp, 30, func(_ string, s *draft) {
		l, steps := s.Load, s.Faults.At
		has := func(fault string) bool { return has(&s.Scenario, fault) }
		note("one member", s.Target.Nodes == 1)
		note("five members", s.Target.Nodes == 5)
		note("a patient stop", slices.ContainsFunc(steps, func(s scenarios.Step) bool { return s.Shape == "patient" }))
		note("a lost rename", slices.ContainsFunc(steps, func(s scenarios.Step) bool { return s.Shape == "lost-rename" }))
		note("a power loss at the log", slices.ContainsFunc(steps, func(s scenarios.Step) bool { return s.On == "file:.wal" }))
		note("a long outage", len(steps) == 1 && steps[0].For > 20*time.Second && l.Rate <= 20)
		note("minutes without requests", slices.ContainsFunc(l.Stages, func(s scenarios.Stage) bool { return s.For > 5*time.Minute }))
		note("large values", l.Keys.ValSize == 900<<10 && len(s.Target.Variables) == 0)
		note("an error of each file operation", len(steps) == 1 && steps[0].Shape == nemesis.EachError)
		note("a crash at each file operation", len(steps) == 1 && steps[0].Shape == nemesis.EachCall)
		note("a store that really fills up", s.Target.Args["quota-backend-bytes"] != "" && steps[0].Shape == "reached")
		note("a crash after a cleanup", s.Target.Args["max-wals"] == "1" && steps[0].T >= l.Stages[0].For+30*time.Second && steps[0].T < l.Stages[0].For+l.Stages[2].For)
		note("a search for races among many features", s.Timing.Races && len(l.Workloads) == 4 && has("lose") && has("defrag") && has("stop"))
		note("many requests to a single member", s.Target.Nodes == 1 && l.Clients.N == 12 && l.Rate > 300 && len(l.Mix) > 6 && len(steps) == 1)
		note("TLS", s.Target.TLS)
		note("the gateway", s.Target.Front == "gateway")
		note("the gRPC proxy", s.Target.Front == "grpc-proxy")
		note("lower limits", len(s.Target.Variables) > 0)
		note("the usual limits", len(s.Target.Variables) == 0)
		note("a cluster that shrinks to a minority", len(steps) > 0 && steps[0].Do == "remove" && steps[0].Target == "majority" && steps[0].Shape == nemesis.Fumbled)
		note("no fault", len(steps) == 0)
		note("a time with one operation", len(l.Mix) > 1 && slices.ContainsFunc(l.Mixes, func(c scenarios.MixChange) bool { return len(c.Mix) == 1 }))
		note("an operation that is usually off", l.Mix["outlast"] > 0)
		note("a sweep after another seed's faults", len(steps) > 1 && steps[len(steps)-1].Shape == nemesis.EachError)
		for i := 1; i < len(steps); i++ {
			before, step := steps[i-1], steps[i]
			note("a fault while a member is removed", before.Do == "remove" && step.T < before.T+before.For)
			note("a fault while the store is full", before.Do == "quota" && step.T < before.T+before.For)
			note("a power loss at the end of a pause", before.Do == "partition" && step.Do == "power-loss" && len(l.Stages) == 7 &&
				l.Stages[1].For+l.Stages[3].For < before.T+before.For && step.T < l.Stages[1].For+l.Stages[3].For+l.Stages[5].For)
			note("a fault during the election that another has caused", before.Target == "leader" && strings.Contains(step.On, "Vote"))
			note("a fault during a recovery", step.T == before.T+before.For && step.Target == before.Target && strings.HasPrefix(step.Target, "n"))
		}
		for _, f := range s.features() {
			parts = append(parts, f.Name)
		}
	})
	for name, is := range seen {
		if !is {
			t.Error("no scenario has", name)
		}
	}
	if missing := sp.unreached(parts); len(missing) > 0 {
		t.Error("no scenario has", missing)
	}
}

func TestScenariosKeepWhatTheUserHasGiven(t *testing.T) {
	sp := wholeSpace()
	given := &sp.Base.Target
	given.Args, given.Election, given.SnapshotCount, given.FileSystem, sp.Nodes = map[string]string{"max-wals": "9"}, 2*time.Second, 77, "xfs", 3
	drafts(sp, 3, func(source string, s *draft) {
		if to := s.Target; to.Args["max-wals"] != "9" || to.Election != 2*time.Second || to.Heartbeat != 0 || to.SnapshotCount != 77 || to.FileSystem != "xfs" ||
			to.Nodes != 3 || len(given.Args) != 1 || bytes.Contains(s.YAML(), []byte(nemesis.LostRename)) {
			t.Fatalf("from %s:\n%s", source, s.Brief())
		}
	})
}

func TestDefaultSettings(t *testing.T) {
	sp, sources := wholeSpace(), map[string]bool{}
	sp.DefaultSettings, sp.Base.Target.Args = true, map[string]string{"max-txn-ops": "200"}
	drafts(sp, 3, func(source string, s *draft) {
		got, want := s.Target, sp.Base.Target
		want.Nodes, want.FileSystem, want.Upgrades = got.Nodes, got.FileSystem, got.Upgrades
		if len(got.Upgrades) == 0 { // the driver would lower this limit
			want.Args = map[string]string{"max-txn-ops": "200", "compaction-batch-limit": "1000"}
		}
		if sources[source] = true; !reflect.DeepEqual(got, want) {
			t.Fatalf("from %s:\n%s", source, s.Brief())
		}
		if source != "idle-snapshot" {
			return
		}
		away, cut, stages := s.steps[0], s.steps[1], s.Load.Stages
		quietFrom := stages[0].For + stages[2].For
		if missed := float64(stages[2].Rate) * stages[2].For.Seconds() * 2 / 3; missed < 5_500 || quietFrom > away.At+away.For || cut.At > quietFrom+stages[4].For {
			t.Errorf("the member misses %.0f writes, or there are requests while it catches up:\n%s", missed, s.Brief())
		}
	})
	if !sources["idle-snapshot"] || !sources["downgrade"] || sources["after-cleanup"] || sources["fill-up"] {
		t.Error("the sources are", sources)
	}
}

// With other requests, the store would stay full, or refuse values as too large.
func TestSeedsWithLargeValuesNeedTheirOwnRequests(t *testing.T) {
	sp, quiet := wholeSpace(), false
	sp.Workloads = sp.Workloads[1:]
	drafts(sp, 1, func(source string, s *draft) {
		if quiet = quiet || source == "quiet-power-loss"; s.Load.Keys.ValSize >= largeValue || slices.Contains(s.Load.Workloads, "register") {
			t.Errorf("from %s:\n%s", source, s.Brief())
		}
	})
	if !quiet {
		t.Error("a seed with small values is left out, too")
	}
}

func TestFileSystems(t *testing.T) {
	tier.Slow(t, "it draws many scenarios")
	other, diskless := wholeSpace(), wholeSpace()
	other.Profile, diskless.Faults = nil, Faults()[:1]
	for sp, want := range map[*Space]string{wholeSpace(): "ext4 posix xfs", other: "ext4 xfs", diskless: ""} {
		var drawn []string
		drafts(sp, 2, func(source string, s *draft) {
			if drawn = union(drawn, []string{s.Target.FileSystem}); bytes.Contains(s.YAML(), []byte(nemesis.LostRename)) && s.Target.FileSystem != "posix" {
				t.Fatalf("a rename is lost on a common file system, in a scenario from %s:\n%s", source, s.Brief())
			}
		})
		if got := strings.Join(drawn, " "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestTheOtherReleaseIsANeighbor(t *testing.T) {
	for version, want := range map[string]string{"3.7.4": "downgrade 3.6.17", "3.6.1": "downgrade 3.5.36, upgrade 3.7.5", "3.5.2": "upgrade 3.6.17", "": ""} {
		sp := wholeSpace()
		sp.version = version
		var got []string
		drafts(sp, 1, func(source string, s *draft) {
			if len(s.Target.Upgrades) > 0 {
				got = append(got, source+" "+s.Target.Upgrades[0])
			}
		})
		if strings.Join(got, ", ") != want {
			t.Errorf("%q: got %v, want %s", version, got, want)
		}
	}
}

// Stored hunts are continued by these names.
func TestTheNamesOfASpaceStay(t *testing.T) {
	const want = "0 [] register kill stop crash-loop pause duty partition clients delay grey-leader reset bandwidth slow-readers lose packets move-leader " +
		"defrag compact kill-defrag kill-compact replace remove lost-quorum quota power-loss disk clock date limit"
	sp := wholeSpace()
	if sp.Workloads = sp.Workloads[:1]; sp.Name() != want {
		t.Errorf("got %s", sp.Name())
	}
	if sp.DefaultSettings, sp.Base.Target.FileSystem = true, "ext4"; sp.Name() != want+" on ext4 with default settings" {
		t.Errorf("got %s", sp.Name())
	}
}

func TestEveryScenarioStatesTheUsersRateLimit(t *testing.T) {
	sp := wholeSpace()
	sp.Base.Load.MaxRate = 12
	drafts(sp, 1, func(source string, s *draft) {
		if !bytes.Contains(s.YAML(), []byte("max-rate: 12/s")) || s.Load.Adaptive || sp.portable(s).Load.MaxRate != 0 {
			t.Fatalf("from %s:\n%s", source, s.Brief())
		}
	})
}

// One list entry is enough for a workload, even if it has no mix.
func TestAnAddedWorkloadIsDrawn(t *testing.T) {
	builtIn := workloads.All
	t.Cleanup(func() { workloads.All = builtIn })
	added := workloads.Workload{Name: "touch", Prefix: "touch/", New: workloads.Puts.New}
	workloads.All = append(slices.Clone(builtIn), added)
	all, alone := wholeSpace(), wholeSpace()
	alone.Workloads = alone.Workloads[len(alone.Workloads)-1:]
	for _, sp := range []*Space{all, alone} {
		drawn := 0
		drafts(sp, tier.Rounds(t, 10, 100), func(source string, s *draft) {
			if !slices.Contains(s.Load.Workloads, added.Name) {
				return
			}
			drawn++
			s.Faults = scenarios.Default().Faults // other tests cover those
			parsed, err := scenarios.Parse("hunt.yaml", s.YAML(), harness.Names())
			if err == nil {
				_, err = harness.Resolve(parsed, "")
			}
			if err != nil {
				t.Fatalf("a scenario from %s is invalid: %v\n%s", source, err, s.YAML())
			}
		})
		if drawn == 0 {
			t.Errorf("it is never drawn from %d workloads", len(sp.Workloads))
		}
	}
}
