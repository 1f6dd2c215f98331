package scenarios

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/internal/text/units"
)

// complaint is an error in a scenario whose fields are all valid by themselves.
type complaint struct {
	path string // "target.nodes"
	why  string
}

// Validate returns all errors of a scenario, for example after flags have changed it.
func (s *Scenario) Validate(names Names) error {
	var all []error
	for _, c := range s.complaints(names) {
		all = append(all, fmt.Errorf("%s: %s", c.path, c.why))
	}
	for _, list := range []struct {
		path           string
		words, allowed []string
	}{
		{"target.name", []string{s.Target.Name}, names.Targets},
		{"load.workload", s.Load.Workloads, names.Workloads},
		{"faults.random", s.Faults.Random, names.Faults},
		{"faults.beside", s.Faults.Beside, names.Routine},
		{"faults.storm.of", s.Faults.Storm.Of, names.Storm},
		{"faults.at", doing(s.Faults.At), stepNames(names.Faults)},
		{"checks", s.Checks, names.Checks},
	} {
		for _, word := range list.words {
			if len(list.allowed) > 0 && !slices.Contains(list.allowed, word) && !(list.path == "target.name" && IsTargetFile(word)) {
				all = append(all, Unknown(list.path, word, list.allowed))
			}
		}
	}
	return errors.Join(all...)
}

// Names returns those of the random faults, of the faults at fixed times, and of the storm's faults.
func (f *Faults) Names() []string { return slices.Concat(f.Random, doing(f.At), f.Storm.Of) }

func doing(steps []Step) (names []string) {
	for _, s := range steps {
		names = append(names, s.Do)
	}
	return names
}

// heartbeatsPerElection is the minimum that etcd requires.
const heartbeatsPerElection = 5

// Written values are kept in memory until they are checked. By default, etcd accepts requests of up to 1.5 MiB.
const (
	maxKeySize = units.Size(1 << 20)
	maxValSize = units.Size(64 << 20)
)

// complaints checks rules that involve several fields.
func (s *Scenario) complaints(names Names) (all []complaint) {
	say := func(path, format string, args ...any) {
		all = append(all, complaint{path, fmt.Sprintf(format, args...)})
	}
	if n := s.Target.Nodes; n < 1 || n > 9 {
		say("target.nodes", "expected 1 to 9 members, got %d", n)
	}
	if h, e := s.Target.Heartbeat, s.Target.Election; h > 0 && e > 0 && e < heartbeatsPerElection*h {
		say("target.election-timeout", "%v is too short: the server needs at least %d heartbeats of %v", e, heartbeatsPerElection, h)
	}
	if s.Load.Clients.For(s.Target.Nodes) < 1 {
		say("load.clients", "at least one client is needed")
	}
	if clients := s.Load.Clients; clients.Most > 0 && clients.Most < clients.For(s.Target.Nodes) {
		say("load.clients", "%s starts with %d clients, which is above its limit", clients, clients.For(s.Target.Nodes))
	}
	switch l := &s.Load; {
	case l.Duration < 0 || l.Duration == 0 && l.Total == 0:
		say("load.duration", "must be above 0")
	case l.Duration == 0 && len(l.Stages)+len(s.Faults.Random)+len(s.Faults.Script)+len(s.Faults.Beside) > 0:
		say("load.duration", "must be above 0 for faults and stages")
	case l.Total > 0 && l.Total < len(l.Workloads):
		say("load.total", "%d is too few for %d workloads", l.Total, len(l.Workloads))
	}
	if k := &s.Load.Keys; k.Key != "" && k.Prefix != "" {
		say("load.keys.key", "can't be combined with load.keys.prefix")
	} else if k.RangeEnd != "" && (k.Key == "" || k.RangeEnd <= k.Key) {
		say("load.keys.range-end", "needs a load.keys.key that comes before %q", k.RangeEnd)
	}
	var staged time.Duration
	for _, stage := range s.Load.Stages {
		staged += stage.For
	}
	if staged > s.Load.Duration {
		say("load.stages", "the stages last %s, and the load lasts only %s (load.duration)", units.FormatDuration(staged), units.FormatDuration(s.Load.Duration))
	}
	for i, change := range s.Load.Mixes {
		if i > 0 && change.T <= s.Load.Mixes[i-1].T {
			say("load.mixes", "the change at %s must be later than the one before it", units.FormatDuration(change.T))
		}
	}
	if g := s.Load.GiveUp; g > .5 {
		say("load.give-up", "expected at most 0.5, got %v", g)
	}
	if limit := s.Load.MaxRate; limit > 0 && limit < 1 {
		say("load.max-rate", "expected at least 1/s, got %v", limit)
	} else if limit > 0 && len(s.Claims) > 0 && (s.Load.hasRateOfZero() || s.Load.TotalRate() >= limit) {
		say("load.max-rate", "can't be used with claims unless it is above load.rate, because dropped operations would hide latency; lower load.rate instead")
	}
	if s.Load.Timeout <= 0 {
		say("load.timeout", "must be above 0")
	}
	if s.Load.Keys.KeySize > maxKeySize {
		say("load.keys.key-size", "%v is too large: at most %v", s.Load.Keys.KeySize, maxKeySize)
	}
	if s.Load.Keys.ValSize > maxValSize {
		say("load.keys.val-size", "%v is too large: at most %v", s.Load.Keys.ValSize, maxValSize)
	}
	all = slices.Concat(all, s.misfits(), s.requestComplaints(), s.programComplaints(), s.dataComplaints(), s.siteComplaints())
	if _, ok := s.Target.Args[""]; ok {
		say("target.args", "expected NAME: VALUE, and a name is empty")
	}
	if len(s.Load.Workloads) == 0 {
		say("load.workload", "at least one workload is needed")
	}
	if linked := s.linked(names); s.Target.Direct && len(linked) > 0 {
		say("target.direct", "network faults need the proxies that direct turns off: remove %s, or direct", strings.Join(linked, ", "))
	}
	if s.Faults.LastWrite > maxValSize {
		say("faults.last-write", "%v is too large: at most %v", s.Faults.LastWrite, maxValSize)
	}
	if len(s.Faults.Random) > 0 && s.Faults.Interval <= 0 {
		say("faults.interval", "must be above 0 for random faults")
	}
	for _, step := range s.Faults.At {
		s.checkStep(step, say)
	}
	for _, name := range s.Faults.Random {
		entry := s.Faults.Variants[name]
		if words := strings.Split(entry, ":"); len(words) > 1 && targetForm.MatchString(words[1]) {
			s.checkTargetExists("faults.random", entry, Step{Do: name, Target: words[1]}, say)
		}
	}
	s.checkOwnValues(say)
	s.checkRepeat(say)
	s.checkStorm(say)
	s.checkFinding(say)
	s.Load.checkBenchmark(say)
	s.Timing.check(say)
	if s.Checker.Timeout < time.Second {
		say("checker.timeout", "must be at least 1s")
	}
	return all
}

// checkStep says what is wrong with a fault at a fixed time.
func (s *Scenario) checkStep(step Step, say func(path, format string, args ...any)) {
	if step.T+step.For > s.Load.Duration {
		say("faults.at", "%s ends after the load, which lasts %s; it needs a load.duration of %s, or an earlier time",
			step, units.FormatDuration(s.Load.Duration), units.FormatDuration(step.T+step.For))
	}
	if step.For <= 0 {
		say("faults.at", "%s has no duration: add one, such as 4s", step)
	}
	if step.Target != "" && !targetForm.MatchString(step.Target) && faultnames.Roles(step.Target) == nil {
		say("faults.at", "%s: unknown target %q%s; allowed: %s", step, step.Target, spelling.Meant(step.Target, targets), targetDoc)
	}
	s.checkTargetExists("faults.at", step.String(), step, say)
}

// checkTargetExists complains about members, sites, and proxies that the cluster doesn't have. written is the fault as errors quote it.
func (s *Scenario) checkTargetExists(path, written string, step Step, say func(path, format string, args ...any)) {
	for node := range strings.SplitSeq(step.Target, ",") {
		if n, err := strconv.Atoi(strings.TrimLeft(node, "np")); err == nil && n > s.Target.Nodes {
			say(path, "%s: unknown node %s; the cluster has %d members", written, node, s.Target.Nodes)
		}
	}
	if why := s.whyNotAtSite(step); why != "" {
		say(path, "%s: %s", written, why)
	}
	if strings.HasPrefix(step.Target, "p") && !s.Target.Fronted() {
		say(path, "%s: there are no proxies to target; target.front adds them", written)
	}
}

// linked returns the scenario's faults that need links, each once.
func (s *Scenario) linked(names Names) (faults []string) {
	for _, name := range s.Faults.Names() {
		if slices.Contains(names.Linked, name) && !slices.Contains(faults, name) {
			faults = append(faults, name)
		}
	}
	return faults
}

var targets = []string{"leader", "follower", "one", "minority", "majority", "all", "proxy", "proxies"}

var targetDoc = strings.Join(targets, ", ") + ", nodes such as n2, p2, or n1,n3, or site=NAME"

var targetForm = regexp.MustCompile(`^(` + strings.Join(targets, "|") + `|site=.+|n[1-9][0-9]*(,n[1-9][0-9]*)*|p[1-9][0-9]*(,p[1-9][0-9]*)*)$`)
