package scenarios

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// upgradeTime is the part of the load that an added upgrade gets. Each member may take five seconds to shut down.
const upgradeTime = 20 * time.Second

// HasOtherBuilds reports whether members can run another build than the target's own.
func (t *Target) HasOtherBuilds() bool { return t.UpgradeFrom != "" || len(t.Upgrades) > 0 }

// FitUpgrades makes the faults of `at` match Target.Upgrades after the releases have changed. Releases that no step would reach get steps
// after the last upgrade, for which the load becomes longer. It returns the steps that it left out, because they have no release to go to.
func (s *Scenario) FitUpgrades() (left []Step) {
	steps := slices.SortedStableFunc(slices.Values(s.Faults.At), func(a, b Step) int { return cmp.Compare(a.T, b.T) })
	releases := append([]string{s.Target.Etcd}, s.Target.Upgrades...)
	upgrades := 0 // that are still to come
	for _, step := range steps {
		if step.Do == "upgrade" {
			upgrades++
		}
	}
	if upgrades == 0 || slices.Contains(s.Faults.Random, "upgrade") {
		return nil
	}
	s.Faults.At = nil
	var added time.Duration
	at := 0
	for _, planned := range steps {
		step := planned
		step.T += added
		switch {
		case step.Do == "upgrade" && at == len(releases)-1, step.Do == "downgrade" && (at == 0 || !downgradable(releases[at], releases[at-1])):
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

// downgradable reports whether etcd can go from one release to another: one minor version back, and not before 3.5.
func downgradable(from, to string) bool { return Minor(to) == Minor(from)-1 && Minor(to) >= 5 }

// Minor returns the 6 of a version such as 3.6.4; 0 = it isn't known.
func Minor(version string) (minor int) {
	if _, err := fmt.Sscanf(version, "3.%d", &minor); err != nil {
		_, _ = fmt.Sscanf(version, "v3.%d", &minor) // otherwise it stays 0
	}
	return minor
}
