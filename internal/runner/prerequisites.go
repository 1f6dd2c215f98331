package runner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// prerequisite returns why the field with a path has no effect on a scenario, or "" if it has one. Combinations that are
// invalid belong to Scenario.Validate.
type prerequisite func(s *scenarios.Scenario, path string) string

// Ineffective returns the reason for each field that is set and has no effect, by its path.
func Ineffective(s *scenarios.Scenario) map[string]string {
	reasons, values, unset := map[string]string{}, s.Settings(), new(scenarios.Scenario).Settings()
	for _, f := range Flags {
		if f.needs != nil && values[f.Path] != unset[f.Path] {
			reasons[f.Path] = f.needs(s, f.Path)
		}
	}
	return reasons
}

func both(first, second prerequisite) prerequisite {
	return func(s *scenarios.Scenario, path string) string { return cmp.Or(first(s, path), second(s, path)) }
}

// when returns a reason if something holds, and "" otherwise.
func when(holds bool, format string, args ...any) string {
	if !holds {
		return ""
	}
	return fmt.Sprintf(format, args...)
}

func serverSetting(s *scenarios.Scenario, path string) string {
	return cmp.Or(when(traits.Of(s.Target.Name).Has(traits.InProcess), "%s has no such setting", s.Target.Name), notReplaced(s, path))
}

func notReplaced(s *scenarios.Scenario, path string) string {
	name := strings.TrimPrefix(path, "target.")
	_, replaced := s.Target.Args[name]
	return when(replaced, "the server's flag %s of --node-arg or target.args replaces it", name)
}

func watching(s *scenarios.Scenario, _ string) string {
	return when(s.Load.Watchers == scenarios.NoWatchers, "there are no watchers")
}

func changingReleases(s *scenarios.Scenario, _ string) string {
	return when(!usesLever(s, nemesis.Releases), "it needs the upgrade or downgrade fault")
}

func usesLever(s *scenarios.Scenario, lever nemesis.Lever) bool {
	planned := s.Faults.Names()
	return slices.ContainsFunc(nemesis.All, func(f nemesis.Fault) bool { return f.Needs(lever) && slices.Contains(planned, f.Name) })
}

// HasFaults reports whether a scenario has any fault, or routine work.
func HasFaults(s *scenarios.Scenario) bool {
	return len(s.Faults.Names())+len(s.Faults.Script)+len(s.Faults.Beside) > 0
}

func randomFaults(s *scenarios.Scenario, _ string) string {
	return when(len(s.Faults.Random)+len(s.Faults.Script) == 0, "there are no random faults; --nemesis chooses them")
}

func recurringFaults(s *scenarios.Scenario, path string) string {
	return when(len(s.Faults.Beside) == 0, "%s", randomFaults(s, path))
}

func diskFaults(s *scenarios.Scenario, _ string) string {
	waitsForCall := func(step scenarios.Step) bool {
		return strings.HasPrefix(step.On, nemesis.OnCall) || nemesis.Step{On: step.On}.AwaitsSave()
	}
	disks := s.Checker.PowerCuts || len(s.Faults.Script) > 0 ||
		slices.ContainsFunc(s.Faults.At, waitsForCall) || usesLever(s, nemesis.Disks)
	return when(!disks, "it needs --power-cuts, or a disk fault such as power-loss")
}

func earlyCheck(s *scenarios.Scenario, _ string) string {
	return when(s.Abort.On == "", "it needs --stop-on-violation")
}

func anyClaim(s *scenarios.Scenario, _ string) string {
	return when(len(s.Claims) == 0, "there are no claims; --claim adds one")
}

// withoutWorkloads returns why a load has no workloads, or "".
func withoutWorkloads(l *scenarios.Load) string {
	return cmp.Or(when(len(l.Requests) > 0, "the scenario has a list of requests (load.requests)"),
		when(len(l.Program) > 0, "the scenario has a program (load.program)"))
}

func generatedLoad(s *scenarios.Scenario, _ string) string { return withoutWorkloads(&s.Load) }

func timedLoad(s *scenarios.Scenario, _ string) string {
	return when(len(s.Load.Program) > 0, "a program takes as long as its steps do")
}

func extensibleLoad(s *scenarios.Scenario, _ string) string {
	return when(s.Load.Total > 0, "the load ends after its --total of operations")
}

// TakesRate reports whether --rate has an effect on a scenario's load.
func TakesRate(s *scenarios.Scenario) bool { return pacedWorkload(s, "") == "" }

func pacedWorkload(s *scenarios.Scenario, _ string) string {
	paced := func(w workloads.Workload) bool { return !w.Closed }
	return unusedBy(&s.Load, "have no rate, because clients wait for locks or leases", paced)
}

func openLoop(s *scenarios.Scenario, _ string) string {
	return when(s.Load.TotalRate() == 0 && len(s.Load.Stages) == 0, "a closed loop has no arrival schedule; add a --rate above 0")
}

func clientPerWorkload(s *scenarios.Scenario, _ string) string {
	needed := len(s.Load.SharingClients())
	return when(s.Load.Clients.For(s.Target.Nodes) < needed, "each of the %d workloads needs its own client", needed)
}

func clientPerLock(s *scenarios.Scenario, _ string) string {
	for _, name := range s.Load.Workloads {
		w, err := workloads.Find(name)
		if clients, _ := s.Load.ClientsOf(name, s.Target.Nodes); err != nil || !w.Takes("load.locks") || clients >= s.Load.Locks {
			continue
		}
		if len(s.Load.Workloads) > 1 {
			return fmt.Sprintf("a client uses one lock, so it needs at least --clients %s=%d", name, s.Load.Locks)
		}
		return fmt.Sprintf("a client uses one lock, so it needs at least --clients %d", s.Load.Locks)
	}
	return ""
}

func returnedKeys(s *scenarios.Scenario, _ string) string {
	return when(s.Load.CountOnly, "with --count-only, ranges return no keys")
}

func clientPerConnection(s *scenarios.Scenario, _ string) string {
	tooMany := s.Load.Conns > s.Load.TotalClients(s.Target.Nodes)
	return when(tooMany, "a client uses one connection, so it needs at least --clients %d", s.Load.Conns)
}

func workloadSetting(s *scenarios.Scenario, path string) string {
	return unusedBy(&s.Load, "have no such setting", func(w workloads.Workload) bool { return w.Takes(path) })
}

func choiceOfReads(s *scenarios.Scenario, path string) string {
	if s.Load.Consistency == "s" {
		return workloadSetting(s, path)
	}
	if len(s.Load.Workloads) != 1 {
		return ""
	}
	w, _ := workloads.Find(s.Load.Workloads[0]) // the scenario is valid
	return when(w.Traits.OnlySerializable, "the %s workload only sends serializable reads; use the reads workload", w.Name)
}

func wholeSeconds(s *scenarios.Scenario, _ string) string {
	return when(s.Load.TTL%time.Second != 0, "leases last whole seconds")
}

func ownKeys(s *scenarios.Scenario, _ string) string {
	return when(s.Load.Keys.Prefix != "" || s.Load.Keys.Key != "", "the benchmark writes no keys of its own")
}

func severalKeys(s *scenarios.Scenario, _ string) string {
	return when(s.Load.Keys.Key != "", "the benchmark only reads %q", s.Load.Keys.Key)
}

// unusedBy returns why a setting has no effect if none of a load's workloads uses it, and "" otherwise.
func unusedBy(l *scenarios.Load, lack string, uses func(workloads.Workload) bool) string {
	if why := withoutWorkloads(l); why != "" {
		return why
	}
	var users []string
	for _, w := range workloads.All {
		if !uses(w) {
			continue
		}
		users = append(users, w.Name)
		if slices.Contains(l.Workloads, w.Name) {
			return ""
		}
	}
	return fmt.Sprintf("this run's workloads (%s) %s; it is for %s", strings.Join(l.Workloads, ", "), lack, strings.Join(users, ", "))
}
