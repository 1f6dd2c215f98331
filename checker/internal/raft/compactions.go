package raft

import (
	"context"
	"fmt"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
)

// sameCompactions reports members that had applied a compaction, and are compacted less far than another member all the same.
func (f *hashes) sameCompactions(ctx context.Context, w *check.Window, members []memberHash) {
	var furthest memberHash
	differ := false
	for _, m := range members {
		if differ = differ || m.Hash.Compact != members[0].Hash.Compact; m.Hash.Compact > furthest.Hash.Compact {
			furthest = m
		}
	}
	if !differ {
		return
	}
	index, err := compactionEntry(ctx, w.Stream, furthest.Hash.Compact)
	w.Fail(ctx, err)
	for _, m := range members {
		if m.Hash.Compact == furthest.Hash.Compact || index == 0 || lastApplied(w.History, m.Node) < index {
			continue
		}
		why := fmt.Sprintf("%s is compacted up to revision %d and %s up to revision %d, although the former has applied that compaction, entry %d",
			m.Node, m.Hash.Compact, furthest.Node, furthest.Hash.Compact, index)
		found := verdict.OfMember(broken.CompactionSkipped, m.Node, verdict.Forever).Unless(m.Hash.Revision == furthest.Hash.Compact, excuse.CachedHash)
		f.Fail(found, why, nil).Show(check.LazyTable("the members' compactions", []string{"member", "compacted up to"}, func(t *verdict.Table) {
			for _, other := range members {
				t.Add(other == m, string(other.Node), fmt.Sprint(other.Hash.Compact))
			}
		}))
	}
}

// compactionEntry returns the index of the last committed entry that compacts up to a revision; 0 if no log has one.
func compactionEntry(ctx context.Context, s *history.Stream, rev int64) (index uint64, err error) {
	for _, member := range s.Outline.Evidence {
		for entries, err := range s.Entries(ctx, member.WAL) {
			if err != nil {
				return 0, err
			}
			for _, e := range entries {
				if e.Request != nil && e.Request.Kind == history.Compact && e.Request.Revision == rev && e.Index <= member.WAL.Commit {
					index = max(index, e.Index)
				}
			}
		}
	}
	return index, nil
}

// lastApplied returns how far a member had applied its log by its last status before the hashes were read.
func lastApplied(h *history.History, node history.NodeID) (applied uint64) {
	for _, s := range h.Statuses {
		if s.Node == node && (h.Meta.FinalEnd == 0 || s.At <= h.Meta.FinalEnd) {
			applied = s.Applied
		}
	}
	return applied
}
