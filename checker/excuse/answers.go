package excuse

import (
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// The excuses for answers and watches for which checks plead.
const (
	PutAndDeleted        = "put-and-deleted"
	UnrecordedCompaction = "unrecorded-compaction"
	PossibleCompaction   = "possible-compaction"
	IdleWatch            = "idle-watch"
	OldLogin             = "old-login"
	ShadowedPermission   = "shadowed-permission"
	ClockEndedSession    = "clock-ended-session"
)

const compactionSymptoms = "linearizable: compaction; watch: wrongly-compacted, no-previous"

var ofAnswers = []Excuse{
	{
		Name:     PutAndDeleted,
		Reason:   "etcd lets some transactions put a key and delete it again, and what clients see of that key at that revision depends on how they ask",
		Etcd:     true,
		Symptoms: "watch; revisions: two values; serializable: missing-key, wrong-value",
	},
	{
		Name:     "restarted-member",
		Reason:   "a member that has just restarted may not have applied everything that it had applied before",
		Symptoms: "serializable: went-back",
		Covers: func(h *history.History, f *verdict.Finding) bool {
			return mayHaveRestarted(h, f.Node) && faultOn(h, f, restarts)
		},
	},
	{
		Name:     "proxy-cache",
		Reason:   "etcd's gRPC proxy serves serializable reads from its cache",
		Symptoms: "serializable: went-back",
		Covers:   func(h *history.History, _ *verdict.Finding) bool { return h.Meta.Front == "grpc-proxy" },
	},
	{
		Name:     UnrecordedCompaction,
		Reason:   "a revision was rejected as compacted although no operation had compacted it, but a fault did, or the members' files show such a compaction",
		Symptoms: compactionSymptoms,
	},
	{
		Name:     PossibleCompaction,
		Reason:   "a revision was rejected as compacted although no operation had compacted it, but the members' files weren't read, so the store may have compacted by itself",
		Guess:    true,
		Symptoms: compactionSymptoms,
	},
	{
		Name:     IdleWatch,
		Reason:   "when an etcd member gets a snapshot, it cancels watches without recent events as compacted, despite later progress notifications",
		Guess:    true,
		Etcd:     true,
		Symptoms: "watch: wrongly-compacted",
	},
	{
		Name:     OldLogin,
		Reason:   "etcd only rejects a token that predates a password change if the request names keys",
		Etcd:     true,
		Symptoms: "auth: old-password",
	},
	{
		Name:     ShadowedPermission,
		Reason:   "etcd doesn't always replace a permission if the role has another one with the same first key",
		Etcd:     true,
		Symptoms: "auth",
	},
	{
		Name:     ClockEndedSession,
		Reason:   "a jump of the leader's clock expires all sessions at once, after which etcd lets waiting candidates win (etcd 19597)",
		Guess:    true,
		Etcd:     true,
		Symptoms: "election: won-without-key",
	},
	{
		Name:     "command-may-write",
		Reason:   "a custom fault command may have changed the run's initial data",
		Guess:    true,
		Unknown:  true,
		Symptoms: "survival: data-lost",
		Covers: func(h *history.History, _ *verdict.Finding) bool {
			return slices.ContainsFunc(h.Faults, func(f history.Fault) bool { return f.Does(history.Writes) })
		},
	},
}

// Compacted returns a finding with the pleas that a compaction up to a revision has, if no operation asked for it.
func Compacted(f verdict.Finding, others verdict.Unrecorded, rev int64) verdict.Finding {
	return f.Unless(others.Reaches(rev), UnrecordedCompaction).Unless(others.Unseen(), PossibleCompaction)
}

// mayHaveRestarted reports whether a member may have been restarted: always, unless its evidence says that it wasn't.
func mayHaveRestarted(h *history.History, node history.NodeID) bool {
	for i := range h.Evidence {
		if e := &h.Evidence[i]; e.Node == node {
			return e.Restarts > 0 || len(e.Exits) > 0
		}
	}
	return true
}
