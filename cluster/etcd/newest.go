package etcd

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/etcd/member"
	"github.com/whitewater-kv/whitewater/history"
)

// standing is how far a member is, by its own word.
type standing struct {
	node   history.NodeID
	commit uint64
	leads  uint64 // the term in which it leads; 0 = it doesn't
}

// standingOf asks twice, because one status can show the old leader beside a new term.
func (s *system) standingOf(ctx context.Context, id history.NodeID) standing {
	first, now := s.status(ctx, id), s.status(ctx, id)
	at := standing{node: id, commit: max(first.Index, now.Index)}
	if first.Leader == id && now.Leader == id && first.Term == now.Term {
		at.leads = now.Term
	}
	return at
}

// newest returns cluster.ErrBehind unless the member knows of everything that was ever committed. The other members must be frozen or
// gone. A follower learns of commits late, and a new leader only when it has committed an entry of its own. So the member must have led
// in the term of its last committed entry, and no other member may have seen a later term.
func (s *system) newest(at standing) error {
	n := s.nodes[at.node]
	term := n.files().TermAt(at.commit)
	// A leader without followers soon steps down, but its output still says that it led.
	led := slices.ContainsFunc(s.leadsOf(n), func(l history.Lead) bool { return l.Term == term })
	if term == 0 || at.leads != term && !led {
		return fmt.Errorf("%s wasn't the leader that committed entry %d: %w", at.node, at.commit, cluster.ErrBehind)
	}
	for _, id := range s.others(at.node) {
		if log := s.nodes[id].files().WAL; log != nil && log.Term > term {
			return fmt.Errorf("%s led in term %d, and %s is in term %d: %w", at.node, term, id, log.Term, cluster.ErrBehind)
		}
	}
	return nil
}

// files reads the member's files, without the entries of its log.
func (n *node) files() *member.Files { return member.Outline(filepath.Join(n.Dir, dataName)) }

// log reads the member's write-ahead log; nil = it has none.
func (n *node) log() *history.WAL { return member.Read(filepath.Join(n.Dir, dataName)).WAL }

// leadsOf returns when a member on this machine became the leader of the current cluster.
func (s *system) leadsOf(n *node) []history.Lead {
	var e history.Evidence
	n.readLog(s.epoch, 0, &e)
	return s.sinceRestore(e.Leads)
}

// sinceRestore leaves out the elections of earlier clusters.
func (s *system) sinceRestore(leads []history.Lead) []history.Lead {
	return slices.DeleteFunc(leads, func(l history.Lead) bool { return l.At < s.restored })
}
