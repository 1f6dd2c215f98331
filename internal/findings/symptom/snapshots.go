package symptom

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// These are the circumstances of a member that got a snapshot and lost power. Each one includes those before it.
const (
	snapshotAndCut       = "snapshot and power failure on one member"
	cutAfterSnapshot     = "power failure after a snapshot"
	cutJustAfterSnapshot = "power failure just after a snapshot"
)

// cutsAndSnapshots are too long for a title, which has both of their parts.
var cutsAndSnapshots = []string{snapshotAndCut, cutAfterSnapshot, cutJustAfterSnapshot}

// justAfter is the time that ext4 takes to save a name, with some more for the member to get as far as its snapshot's rename.
const justAfter = 10 * time.Second

// closestCut returns the most exact of those circumstances that a member with snapshots had, if any.
func closestCut(e *history.Evidence, faults []*history.Fault) (closest []string) {
	own := slices.DeleteFunc(slices.Clone(faults), func(f *history.Fault) bool { return !slices.Contains(f.Nodes, e.Node) })
	for _, f := range own {
		if !slices.Contains(WordsFor(f), PowerFailure) {
			continue
		}
		if closest == nil {
			closest = []string{snapshotAndCut}
		}
		for _, at := range e.ReceivedAt {
			if at > max(f.Active, f.Heal) { // a sweep strikes until it is healed
				continue
			}
			if undisturbed(own, at, f.Active) <= justAfter {
				return []string{cutJustAfterSnapshot}
			}
			closest = []string{cutAfterSnapshot}
		}
	}
	return closest
}

// undisturbed returns how much of a time had no fault. A member that is down or stalled only applies its snapshot afterwards.
func undisturbed(faults []*history.Fault, from, to time.Duration) time.Duration {
	length := to - from
	for _, f := range faults {
		length -= max(0, min(to, f.End)-max(from, f.Active))
	}
	return length
}
