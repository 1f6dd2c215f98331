package summary

import (
	"fmt"

	"github.com/whitewater-kv/whitewater/internal/reporting/around"
	"github.com/whitewater-kv/whitewater/internal/text/units"
)

// Space is what a benchmark did to the database of an existing cluster, with the advice that follows from that.
type Space around.Space

// Then returns the space of two runs together. s may be nil.
func (s *Space) Then(next Space) *Space {
	if s != nil {
		next.BeforeBytes, next.WrittenBytes = s.BeforeBytes, s.WrittenBytes+next.WrittenBytes
	}
	return &next
}

// Notes are the sentences that the cluster's operator should read. etcdctl is that program with the flags that reach the cluster.
func (s *Space) Notes(etcdctl string) []string {
	return append(s.growth(), s.warnings(etcdctl)...)
}

// growth says by how much the run has left the database larger. s may be nil.
func (s *Space) growth() []string {
	if s == nil || s.InMemory || s.WrittenBytes == 0 || s.AfterBytes <= s.BeforeBytes {
		return nil
	}
	return []string{fmt.Sprintf("the database grew by %s, from %s to %s",
		units.Approximate(s.AfterBytes-s.BeforeBytes), units.Approximate(s.BeforeBytes), units.Approximate(s.AfterBytes))}
}

// warnings says what the operator should do. Reclaiming space disturbs other clients, so it is only worth it for a large part of the room.
func (s *Space) warnings(etcdctl string) []string {
	const largePart = 20
	command, grown := s.reclaim(etcdctl), s.AfterBytes-s.BeforeBytes
	switch {
	case command == "":
		return nil
	case s.Stopped && s.QuotaAssumed:
		return []string{fmt.Sprintf("the cluster doesn't report a quota, so %s is assumed; set the real one with --quota", units.Approximate(s.QuotaBytes))}
	case s.Stopped, s.WrittenBytes == 0, grown < (s.QuotaBytes-s.BeforeBytes)/largePart: // after a stop, the command is the next step
		return nil
	}
	return []string{"removing the keys frees no space; this command does, but it discards old revisions of all keys and briefly blocks each member: " + command}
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
	makeRoom := Step{c.Replay, "tries again; first free some space in the store, or raise its limit"}
	switch {
	case s == nil || !s.Stopped:
		return nil
	case s.Alarm && c.Etcdctl == "":
		return []Step{makeRoom}
	case s.QuotaAssumed && c.Etcdctl == "":
		return []Step{{c.Replay, "tries again; first make the load smaller, or pass the store's capacity as --quota"}}
	case s.Alarm:
		return []Step{{s.reclaim(c.Etcdctl), "frees space and lets the cluster accept writes again" + sideEffects}}
	case s.FittingValueBytes > 0:
		return []Step{{c.changed("--val-size " + units.Size(s.FittingValueBytes).String()), "tries again, with values that are small enough for the load to fit"}}
	case s.WrittenBytes == 0 && s.AfterBytes < s.QuotaBytes/2: // there is little to free
		return []Step{{c.Replay, "tries again; first make the load smaller with --duration, --rate, or --key-space-size"}}
	case s.WrittenBytes == 0 && s.QuotaAssumed, s.AfterBytes == 0 && c.Etcdctl == "":
		return []Step{{c.Replay, "tries again; add --quota with the cluster's real quota"}}
	}
	return []Step{{s.reclaim(c.Etcdctl), "frees space in the database" + sideEffects}, makeRoom}
}
