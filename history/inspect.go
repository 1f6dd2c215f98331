package history

import (
	"fmt"
	"slices"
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
		return h, false
	}
	h.Revision = op.Request.Revision
	_, err := fmt.Sscanf(op.Result.Keys[0]+" "+op.Result.Keys[1], "%x compacted=%d", &h.Hash, &h.Compact)
	return h, err == nil
}

// NoSpace is the alarm of a store that has reached its quota, in an answer to Inspect.
const NoSpace = "NOSPACE"

// Probes are what a request of kind Inspect may ask about a member's health. They are the paths of etcd's probes.
var Probes = []string{"health", "livez", "readyz"}

// IsProbe reports whether a request is one of those.
func (r *Request) IsProbe() bool { return r.Kind == Inspect && slices.Contains(Probes, r.Value) }

// The answers to a probe.
const Healthy, Unhealthy = "healthy", "unhealthy"
