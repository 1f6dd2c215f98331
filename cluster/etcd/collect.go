package etcd

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/whitewater-kv/whitewater/cluster/etcd/member"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/stores/members"
)

// collect is collectParts with whole logs.
func (s *system) collect(ctx context.Context) ([]history.Evidence, error) {
	var j history.Journal
	err := s.collectParts(ctx, func(r history.Record) error { j.Add(r); return nil })
	return j.End().Evidence, err
}

// collectParts reads each member's log and files, and asks all members for their hash at one revision. Files that can't be
// read are noted in the evidence, not returned as an error.
func (s *system) collectParts(ctx context.Context, each func(history.Record) error) error {
	var all []history.Evidence
	for _, id := range s.order {
		e, err := s.evidenceOf(ctx, s.nodes[id])
		if err != nil {
			return fmt.Errorf("collect evidence: %w", err)
		}
		all = append(all, e)
	}
	s.hash(ctx, all)
	for _, e := range all {
		if err := s.withFiles(e, each); err != nil {
			return err
		}
	}
	for _, id := range s.order {
		if f := s.fronts[id]; f != nil {
			e := history.Evidence{Node: f.id}
			f.Record(s.epoch, &e)
			f.ReadLog(members.Reading{Name: f.Log, Epoch: s.epoch}, &e)
			if err := each(history.Record{Evidence: &e}); err != nil {
				return err
			}
		}
	}
	return nil
}

// evidenceOf fetches a member's files, and returns what its process, its output, and its messages show.
func (s *system) evidenceOf(ctx context.Context, n *node) (history.Evidence, error) {
	e := history.Evidence{Node: n.id, Member: n.member.Load(), Earlier: n.earlier}
	if err := ctx.Err(); err != nil {
		return e, err
	}
	n.Record(s.epoch, &e)
	if err := n.Machine.Fetch(ctx, n.Name); err != nil {
		return e, err
	}
	epoch, err := n.Machine.Time(ctx, s.epoch)
	if err != nil {
		return e, err
	}
	if err := n.publishLog(); err != nil {
		return e, err
	}
	if s.before != nil {
		if survival, err := s.survival(ctx, n.id); err != nil {
			e.Notes = append(e.Notes, err.Error())
		} else {
			e.Survival = survival
		}
	}
	n.readLog(s.epoch, epoch.Sub(s.epoch), &e)
	e.Leads, e.Sent = s.sinceRestore(e.Leads), s.sent.by(n.id)
	return e, nil
}

// withFiles adds a member's data directory to its evidence, and gives that to each.
func (s *system) withFiles(e history.Evidence, each func(history.Record) error) error {
	files := member.Open(filepath.Join(s.nodes[e.Node].Dir, dataName))
	defer files.Close()
	e.WAL, e.Snaps = files.WAL, files.Snaps
	if files.WAL != nil && (files.Member != e.Member || files.Cluster != s.id) {
		e.Notes = append(e.Notes, fmt.Sprintf("its files belong to member %x in cluster %x", files.Member, files.Cluster))
	}
	return history.InParts(e, files.Length(), files.Entries(), func() []string { return files.Notes }, each)
}

// hashAttempts limits how often the members are asked again because one failed, or a compaction came between their answers.
const hashAttempts = 5

// hash asks every member for the hash of its store. Hashes are comparable only if the members are compacted to the same
// revision, and the store or another client may compact at any time.
func (s *system) hash(ctx context.Context, all []history.Evidence) {
	var notes []string
	for range hashAttempts {
		same := false
		if notes, same = s.hashes(ctx, all); same {
			break
		}
		_ = sleep.For(ctx, askAgain) // members that compact by themselves do it one after the other
	}
	for i, note := range notes {
		if note != "" {
			all[i].Notes = append(all[i].Notes, note)
		}
	}
}

// hashes asks once, for the highest revision that all members have. It returns notes on members without a hash, and
// whether all were compacted to the same revision, and no member that runs has failed to give one.
func (s *system) hashes(ctx context.Context, all []history.Evidence) (notes []string, same bool) {
	var common int64
	statuses := make([]history.Status, len(all))
	for i := range all {
		statuses[i] = s.status(ctx, all[i].Node)
		if statuses[i].Up && (common == 0 || statuses[i].Revision < common) {
			common = statuses[i].Revision
		}
	}
	notes = make([]string, len(all))
	compacted, again := map[int64]bool{}, false
	for i := range all {
		all[i].Hash = nil
		if !statuses[i].Up {
			notes[i] = "no hash: the member does not respond"
			again = again || statuses[i].State == "running"
			continue
		}
		hash, err := admin{s}.HashKV(ctx, all[i].Node, common)
		if errors.Is(err, rpctypes.ErrCompacted) && statuses[i].Revision == common {
			hash, err = admin{s}.HashKV(ctx, all[i].Node, 0) // old releases only hash the compacted revision as the current one
		}
		if err != nil {
			notes[i], again = err.Error(), true
			continue
		}
		all[i].Hash = &hash
		compacted[hash.Compact] = true
	}
	return notes, len(compacted) <= 1 && !again
}
