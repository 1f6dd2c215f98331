package excuse

import (
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// The excuses for Raft's rules for which checks plead.
const (
	ProposedAgain  = "proposed-again"
	RejoinedMember = "rejoined-member"
	CachedHash     = "cached-hash"
)

var ofRaft = []Excuse{
	{
		Name:     ProposedAgain,
		Reason:   "these releases propose a request again if they have rejected it because permissions changed (etcd 10468); other checks notice if both take effect",
		Guess:    true,
		Etcd:     true,
		Releases: []string{"3.4.0–3.4.3"},
		Symptoms: "raft: twice-in-log",
	},
	{
		Name:     RejoinedMember,
		Reason:   "a member that was removed and added again between two votes is a new member, and may vote again",
		Symptoms: "leader-terms: two votes",
	},
	{
		Name:     CachedHash,
		Reason:   "for the revision of its last compaction, etcd may return the hash that it saved before that compaction",
		Etcd:     true,
		Symptoms: "hashes: compaction-skipped",
	},
	{
		Name:     "damaged-raft-state",
		Reason:   "a fault had damaged the member's files, so it may have forgotten its votes, a compaction, or the list of members",
		Symptoms: "leader-terms: two votes, term went back, too few votes, committed too early; hashes: compaction-skipped",
		Covers: func(h *history.History, f *verdict.Finding) bool {
			return slices.ContainsFunc(h.Faults, func(fault history.Fault) bool { return fault.MayDamage(f.Node) && fault.Start <= f.At })
		},
		// Raft relies on stable storage, so it promises nothing about a vote or a term across damage to the files that hold them.
		Proves: func(h *history.History, f *verdict.Finding) bool {
			forgot := f.Kind == broken.TwoVotes || f.Kind == broken.ReportedTermWentBack
			return forgot && faultOn(h, f, didDamage)
		},
	},
}
