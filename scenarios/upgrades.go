package scenarios

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/internal/stores/traits"
)

// upgradeTime is the part of the load that an added upgrade gets. Each member may take five seconds to shut down.
const upgradeTime = 20 * time.Second

// HasOtherBuilds reports whether members can run another build than the target's own.
func (t *Target) HasOtherBuilds() bool { return t.UpgradeFrom != "" || len(t.Upgrades) > 0 }

// OtherBuilds returns a new list with UpgradeFrom, if that is set, and Upgrades.
func (t *Target) OtherBuilds() []string {
	if t.UpgradeFrom == "" {
		return slices.Clone(t.Upgrades)
	}
	return append([]string{t.UpgradeFrom}, t.Upgrades...)
}

// RenameOtherBuilds replaces the names that OtherBuilds returns.
func (t *Target) RenameOtherBuilds(names []string) {
	if t.UpgradeFrom != "" && len(names) > 0 {
		t.UpgradeFrom, names = names[0], names[1:]
	}
	if len(names) > 0 {
		t.Upgrades = names
	}
}

var versionStart = regexp.MustCompile(`^v?\d+\.\d+`)

// checkReleases reports the versions among a target's other builds that etcd doesn't have. In a checkout, a version may also be a Git tag.
func (p *parser) checkReleases(t *Target, names Names) {
	if names.Release == nil || t.Binary != "" || !traits.Of(t.Name).Has(traits.EtcdServer) {
		return
	}
	for _, field := range []string{"upgrade-from", "upgrades"} {
		n := p.nodes["target."+field]
		if n == nil {
			continue
		}
		for _, item := range itemsOf(n) {
			item = resolve(item)
			if err := names.Release(item.Value); err != nil && versionStart.MatchString(item.Value) {
				p.problem(item, fmt.Sprintf("%s: %v", field, err))
			}
		}
	}
}

// AddUpgrades adds a rolling upgrade to each build after the first one, at even intervals before the first fault that has a time. If the load
// may become longer, it makes room for them.
func (s *Scenario) AddUpgrades(mayExtend bool) {
	s.Faults.At = slices.Clone(s.Faults.At)
	builds := time.Duration(len(s.Target.OtherBuilds()) + 1)
	if mayExtend {
		s.postpone(builds*upgradeTime - s.timeBeforeSteps())
	}
	interval := (s.timeBeforeSteps() / builds).Truncate(time.Millisecond)
	for at := interval; at < builds*interval; at += interval {
		s.Faults.At = append(s.Faults.At, Step{T: at, Do: "upgrade", For: min(time.Second, interval/2)})
	}
}

// timeBeforeSteps returns how long the load lasts before its storm, or the first fault that has a time.
func (s *Scenario) timeBeforeSteps() time.Duration {
	first := s.Load.Duration
	if len(s.Faults.Storm.Of) > 0 {
		first = min(first, s.Faults.Storm.T)
	}
	for _, step := range s.Faults.At {
		if step.T > 0 { // one at the very start may be meant for the forming cluster
			first = min(first, step.T)
		}
	}
	return first
}

// postpone makes the beginning of the load longer, if the time is positive.
func (s *Scenario) postpone(by time.Duration) {
	if by <= 0 {
		return
	}
	s.Load.Duration += by
	for i, step := range s.Faults.At {
		if step.T > 0 {
			s.Faults.At[i].T += by
		}
	}
	if len(s.Faults.Storm.Of) > 0 {
		s.Faults.Storm.T += by
	}
	if len(s.Load.Stages) > 0 && s.Load.Stages[0].For > 0 {
		s.Load.Stages = slices.Clone(s.Load.Stages)
		s.Load.Stages[0].For += by
	}
}

// FitUpgrades makes the faults of `at` match the target's builds after the releases have changed. Releases that no step would reach get steps
// after the last upgrade, for which the load becomes longer. It returns the steps that it left out, because they have no release to go to.
func (s *Scenario) FitUpgrades() (left []Step) {
	steps := slices.SortedStableFunc(slices.Values(s.Faults.At), func(a, b Step) int { return cmp.Compare(a.T, b.T) })
	releases := append([]string{s.Target.Etcd}, s.Target.Upgrades...)
	if s.Target.UpgradeFrom != "" {
		releases = slices.Insert(releases, 0, s.Target.UpgradeFrom)
	}
	upgrades := 0 // that are still to come
	for _, step := range steps {
		if step.Do == "upgrade" {
			upgrades++
		}
	}
	isPartial := func(step Step) bool { // the user has then chosen the build of each member
		return (step.Do == "upgrade" || step.Do == "downgrade") && step.Target != "" && step.Target != "all"
	}
	if upgrades == 0 || slices.ContainsFunc(steps, isPartial) || slices.Contains(s.Faults.Random, "upgrade") {
		return nil
	}
	s.Faults.At = nil
	var added time.Duration
	at := 0
	for _, planned := range steps {
		step := planned
		step.T += added
		switch {
		case step.Do == "upgrade" && at == len(releases)-1, step.Do == "downgrade" && (at == 0 || !s.Target.downgradable(releases[at], releases[at-1])):
			left = append(left, planned)
			continue
		case step.Do == "downgrade":
			at--
		case step.Do == "upgrade":
			at++
			for upgrades--; upgrades == 0 && at < len(releases)-1; at++ {
				s.Faults.At = append(s.Faults.At, step)
				step.T += upgradeTime
				added += upgradeTime
			}
		}
		s.Faults.At = append(s.Faults.At, step)
	}
	s.Load.Duration += added
	return left
}

// downgradable reports whether members may go back from one build to another. Between its minor versions, etcd only goes one back, and not
// before 3.5.
func (t *Target) downgradable(from, to string) bool {
	if IsTargetFile(t.Name) || Minor(from) == 0 || Minor(to) == 0 {
		return true
	}
	return to == t.UpgradeFrom && Minor(to) == Minor(from) || Minor(to) == Minor(from)-1 && Minor(to) >= 5
}

// Minor returns the 6 of a version such as 3.6.4; 0 = it isn't known.
func Minor(version string) (minor int) {
	if _, err := fmt.Sscanf(version, "3.%d", &minor); err != nil {
		_, _ = fmt.Sscanf(version, "v3.%d", &minor) // otherwise it stays 0
	}
	return minor
}
