package summary

import (
	"fmt"

	"github.com/whitewater-kv/whitewater/internal/text/units"
)

// Space is what a benchmark did to the database of an existing cluster. The sizes are those of the member with the least room.
type Space struct {
	// BeforeBytes and AfterBytes are the sizes before the run and after its clean-up; 0 = the member doesn't report them.
	BeforeBytes int64 `json:"before_bytes,omitempty"`
	AfterBytes  int64 `json:"after_bytes,omitempty"`
	// WrittenBytes is an upper estimate of the space that the run's writes take.
	WrittenBytes int64 `json:"written_bytes"`
	QuotaBytes   int64 `json:"quota_bytes"`
	QuotaAssumed bool  `json:"quota_assumed,omitempty"` // the member reports no quota, so etcd's default was used
	Revision     int64 `json:"revision"`                // of the store, after the clean-up
	Stopped      bool  `json:"stopped,omitempty"`       // the load was ended, or not started, for lack of space
	Alarm        bool  `json:"alarm,omitempty"`         // the cluster refuses writes
	// FittingValueBytes is a size of values with which a load that wasn't started would fit; 0 = there is none.
	FittingValueBytes int64 `json:"fitting_value_bytes,omitempty"`
}

// Then returns the space of two runs together. s may be nil.
func (s *Space) Then(next Space) *Space {
	if s != nil {
		next.BeforeBytes, next.WrittenBytes = s.BeforeBytes, s.WrittenBytes+next.WrittenBytes
	}
	return &next
}

// Notes are the sentences that the cluster's operator should read. etcdctl is that program with the flags that reach the cluster.
func (s *Space) Notes(etcdctl string) (notes []string) {
	quota := units.Approximate(s.QuotaBytes)
	if s.QuotaAssumed {
		notes = append(notes, fmt.Sprintf("the cluster doesn't report a quota, so %s is assumed; set the real one with --quota", quota))
	}
	switch {
	case s.WrittenBytes == 0:
		return notes
	case s.AfterBytes == 0:
		notes = append(notes, fmt.Sprintf("the cluster doesn't report the size of its database, which grew by up to %s", units.Approximate(s.WrittenBytes)))
	case s.AfterBytes <= s.BeforeBytes:
		return notes
	default:
		notes = append(notes, fmt.Sprintf("the database grew by %s, from %s to %s, and its quota is %s",
			units.Approximate(s.AfterBytes-s.BeforeBytes), units.Approximate(s.BeforeBytes), units.Approximate(s.AfterBytes), quota))
	}
	if command := s.reclaim(etcdctl); command != "" && !s.Stopped { // otherwise it is the next step
		notes = append(notes, "removing the keys frees no space; this command does, but it discards old revisions of all keys and briefly blocks each member: "+command)
	}
	return notes
}

// reclaim is the command that shrinks the members' databases. It goes on if the store was already compacted further.
func (s *Space) reclaim(etcdctl string) string {
	if etcdctl == "" {
		return ""
	}
	etcdctl += " --command-timeout 5m"
	command := fmt.Sprintf("%s compact --physical %d; %[1]s defrag --cluster", etcdctl, s.Revision)
	if s.Alarm {
		command += " && " + etcdctl + " alarm disarm"
	}
	return command
}

// steps are those that help after a load was stopped for lack of space.
func (s *Space) steps(c Commands) []Step {
	const sideEffects = "; it discards old revisions of all keys and briefly blocks each member"
	switch {
	case s == nil || !s.Stopped:
		return nil
	case s.Alarm:
		return []Step{{s.reclaim(c.Etcdctl), "frees space and lets the cluster accept writes again" + sideEffects}}
	case s.FittingValueBytes > 0:
		return []Step{{c.changed("--val-size " + units.Size(s.FittingValueBytes).String()), "tries again, with values that are small enough for the load to fit"}}
	case s.WrittenBytes == 0 && s.AfterBytes < s.QuotaBytes/2: // there is little to free
		return []Step{{c.Replay, "tries again; first make the load smaller with --duration, --rate, or --key-space-size"}}
	case s.WrittenBytes == 0 && s.QuotaAssumed, s.AfterBytes == 0 && c.Etcdctl == "":
		return []Step{{c.Replay, "tries again; add --quota with the cluster's real quota"}}
	}
	return []Step{{s.reclaim(c.Etcdctl), "frees space in the database" + sideEffects}}
}
