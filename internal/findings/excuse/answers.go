package excuse

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// The excuses for answers and watches for which checks plead.
const (
	PutAndDeleted        = "put-and-deleted"
	unrecordedCompaction = "unrecorded-compaction"
	possibleCompaction   = "possible-compaction"
	IdleWatch            = "idle-watch"
	OldLogin             = "old-login"
	ShadowedPermission   = "shadowed-permission"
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
			e := evidenceOf(h, f.Node)
			return (e == nil || wasRestarted(e)) && faultOn(h, f, MayRestart)
		},
		Proves: func(h *history.History, f *verdict.Finding) bool {
			killed := func(fault *history.Fault) bool { return fault.TookEffect && fault.Does(history.Kills) }
			return evidenceOf(h, f.Node) != nil || faultOn(h, f, killed)
		},
	},
	{
		Name:     "proxy-cache",
		Reason:   "etcd's gRPC proxy serves serializable reads from its cache",
		Symptoms: "serializable: went-back",
		Covers:   func(h *history.History, _ *verdict.Finding) bool { return h.Meta.Front == "grpc-proxy" },
	},
	{
		Name:     unrecordedCompaction,
		Reason:   "a revision was rejected as compacted although no operation had compacted it, but a fault did, or the members' files show such a compaction",
		Symptoms: compactionSymptoms,
	},
	{
		Name:     possibleCompaction,
		Reason:   "a revision was rejected as compacted although no operation had compacted it, but the members' files weren't read, so the store may have compacted by itself",
		Guess:    true,
		Symptoms: compactionSymptoms,
	},
	{
		Name:     IdleWatch,
		Reason:   "when an etcd member gets a snapshot, it cancels watches without recent events as compacted, despite later progress notifications",
		Etcd:     true,
		Symptoms: "watch: wrongly-compacted",
		Proves:   gotSnapshot,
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
		Name:     "command-may-write",
		Reason:   "a custom fault command may have changed the run's initial data",
		Guess:    true,
		Symptoms: "survival: data-lost",
		Covers: func(h *history.History, _ *verdict.Finding) bool {
			return slices.ContainsFunc(h.Faults, func(f history.Fault) bool { return f.Does(history.Writes) })
		},
	},
}

// Compacted returns a finding with the pleas that a compaction up to a revision has, if no operation asked for it.
func Compacted(f verdict.Finding, others verdict.Unrecorded, rev int64) verdict.Finding {
	return f.Unless(others.Reaches(rev), unrecordedCompaction).Unless(others.Unseen(), possibleCompaction)
}

// MayRestart reports whether a fault may end a member's process and start another one.
func MayRestart(f *history.Fault) bool {
	return f.MayDo(history.Kills, history.Replaces, history.ResetsTerms) || f.EndsProcesses()
}

func wasRestarted(e *history.Evidence) bool { return e.Restarts > 0 || len(e.Exits) > 0 }

// appliesSnapshotWithin is how long an undisturbed member may take from logging a snapshot to applying it.
const appliesSnapshotWithin = 2 * time.Second

// gotSnapshot reports whether the member's log shows that it got a snapshot while the watch of a finding was open.
func gotSnapshot(h *history.History, f *verdict.Finding) bool {
	e := evidenceOf(h, f.Node)
	return e != nil && slices.ContainsFunc(e.ReceivedAt, func(at time.Duration) bool {
		return at <= f.At && (at >= f.From-appliesSnapshotWithin || verdict.FaultOn(h, f.Node, f.From, f.From))
	})
}
