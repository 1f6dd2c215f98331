package history

import (
	"fmt"
	"slices"
	"strings"
)

// IDs returns the text form of IDs for an answer to Inspect.
func IDs(ids []uint64) (keys []string) {
	for _, id := range ids {
		keys = append(keys, fmt.Sprintf("%x", id))
	}
	slices.Sort(keys)
	return keys
}

// Keys returns the text form of a hash for an answer to Inspect.
func (h HashKV) Keys() []string {
	return []string{fmt.Sprintf("%08x", h.Hash), fmt.Sprintf("compacted=%d", h.Compact)}
}

// Hash returns the hash that an operation was answered, or false if it didn't ask for one.
func (op *Op) Hash() (h HashKV, ok bool) {
	if op.Request.Kind != Inspect || op.Request.Value != "hash" || op.Result.Outcome != OK || len(op.Result.Keys) != 2 {
		return HashKV{}, false
	}
	scanned := HashKV{Revision: op.Request.Revision} // it escapes, so scanning into h would allocate for every operation
	_, err := fmt.Sscanf(op.Result.Keys[0]+" "+op.Result.Keys[1], "%x compacted=%d", &scanned.Hash, &scanned.Compact)
	return scanned, err == nil
}

// Backup is what a client has found in a snapshot that it has downloaded from a member.
type Backup struct {
	Revision int64  // of its newest change
	Damage   string // why it can't be restored; "" = it can
}

const backupRevision, backupDamage = "revision=%d", "damage="

// Keys returns the text form of a backup for an answer to Inspect.
func (b Backup) Keys() []string {
	if b.Damage != "" {
		return []string{backupDamage + b.Damage}
	}
	return []string{fmt.Sprintf(backupRevision, b.Revision)}
}

// Backup returns the backup that an operation has examined, or false if there is none.
func (op *Op) Backup() (b Backup, ok bool) {
	if op.Request.Kind != Inspect || op.Request.Value != "backup" || op.Result.Outcome != OK || len(op.Result.Keys) != 1 {
		return b, false
	}
	if damage, damaged := strings.CutPrefix(op.Result.Keys[0], backupDamage); damaged {
		return Backup{Damage: damage}, true
	}
	_, err := fmt.Sscanf(op.Result.Keys[0], backupRevision, &b.Revision)
	return b, err == nil
}

// NoSpace is the alarm of a store that has reached its quota, in an answer to Inspect.
const NoSpace = "NOSPACE"

// Probes are what a request of kind Inspect may ask about a member's health. They are the paths of etcd's probes.
var Probes = []string{"health", "livez", "readyz"}

// IsProbe reports whether a request is one of those.
func (r *Request) IsProbe() bool { return r.Kind == Inspect && slices.Contains(Probes, r.Value) }

// The answers to a probe.
const Healthy, Unhealthy = "healthy", "unhealthy"
