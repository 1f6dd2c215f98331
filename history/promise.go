package history

import (
	"slices"

	"github.com/whitewater-kv/whitewater/internal/stores/traits"
)

// What a store may promise beyond the rules that hold for every store. A check only applies such a rule if the store has promised it.
const (
	// SurvivesPOSIX says that the store keeps its data on any file system that POSIX allows, and not only on the common ones.
	SurvivesPOSIX = "posix"
	// StableLeader says that the members keep their leader while nothing disturbs them.
	StableLeader = "stable-leader"
	// TimelyChanges says that a healthy cluster carries out a change of its members within a minute.
	TimelyChanges = "timely-changes"
	// Backups says that a backup through etcd's API has etcd's format, and every write that its member had acknowledged.
	Backups = "backups"
	// CleanupWhenFull says that a store which has reached its quota still allows reads, deletions, and compactions.
	CleanupWhenFull = "cleanup-when-full"
	// RollingUpgrades says that two consecutive builds can serve together, and that the newer one reads the older one's data.
	RollingUpgrades = "rolling-upgrades"
	// Rollbacks adds the way back to RollingUpgrades: the older build also reads the newer one's data.
	Rollbacks = "rollbacks"
	// ExactlyOnce says that a write takes effect once at most, however often it is sent with the same client and sequence number.
	ExactlyOnce = "exactly-once"
)

// EtcdPromises lists those that etcd makes.
var EtcdPromises = []string{SurvivesPOSIX, StableLeader, TimelyChanges, Backups, CleanupWhenFull, RollingUpgrades, Rollbacks}

// Promises lists all of them.
var Promises = append(slices.Clip(EtcdPromises), ExactlyOnce)

// SessionGuarantees promises monotonic reads and read-your-writes. It isn't among Promises, because it belongs to one level of a store.
const SessionGuarantees = "session-guarantees"

// Promises reports whether the store has made a promise. Histories of earlier releases and of existing clusters have no list of them, and
// only etcd was held to any there.
func (m *Meta) Promises(promise string) bool {
	if len(m.Promised) == 0 && m.HasTrait(traits.EtcdServer) {
		return slices.Contains(EtcdPromises, promise)
	}
	return slices.Contains(m.Promised, promise)
}
