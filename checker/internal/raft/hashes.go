package raft

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// hashes compares the members' hashes of their stores. Hashes of one revision are comparable if the members had
// compacted up to the same revision, because a hash covers what compaction left.
type hashes struct {
	*check.Findings
	asked []memberHash // by clients; any revision may be asked for again
	// refused is the first request that the store refused because it takes its data for corrupt; nil = there was none.
	refused *history.Op
	// differs is the first revision that the members' watches delivered differently, and excerpt what the history shows of it.
	differs int64
	excerpt *history.History // nil until they are needed
}

type memberHash struct {
	Node history.NodeID
	Hash history.HashKV
}

// Hashes starts the check "hashes".
func Hashes(w *check.Window) check.Follower { return &hashes{Findings: w.Findings("hashes")} }

func (f *hashes) Step(_ context.Context, w *check.Window) {
	for _, op := range w.Due {
		if hash, ok := op.Hash(); ok {
			f.asked = append(f.asked, memberHash{op.Answerer(), hash})
		}
		if f.refused == nil && op.Result.Error == history.Corrupt {
			f.refused = op
		}
	}
}

func (f *hashes) Result(ctx context.Context, w *check.Window) verdict.Result {
	if w.Limits.NoEvidence {
		return f.Done(0, "", "the members' hashes are not used")
	}
	if n := sameStatusHashes(f.Findings); n > 0 { // only the members of target files have hashes there, and no others
		return f.Done(n, fmt.Sprintf("members had the same hash after the same entry, in %s", verdict.Count(n, "comparison")), "")
	}
	var members []memberHash
	for _, e := range w.History.Evidence {
		if e.Hash == nil {
			f.Note("%s: no hash", e.Node)
			continue
		}
		members = append(members, memberHash{e.Node, *e.Hash})
	}
	f.sameCompactions(ctx, w, members)
	during := f.sameHashes(ctx, w, f.asked, false)
	compared := f.sameHashes(ctx, w, members, len(members) > 1)
	f.judgeAlarm()
	switch {
	case compared == 0:
		return f.Done(during, fmt.Sprintf("%d hashes that clients asked for are equal", during), "fewer than two members returned a hash")
	case during > 0:
		f.Note("%d hashes that clients asked for were compared", during)
	}
	return f.Done(compared, fmt.Sprintf("all %d members have the same hash", compared), "")
}

// judgeAlarm reports that the store has raised its alarm for corruption, unless the hashes have already shown why. Either its members disagreed
// for a while, or it has stopped accepting writes for no reason. The alarm is right after a fault has damaged files, and it may have come
// with the data that the run started from.
func (f *hashes) judgeAlarm() {
	h, op := f.History, f.refused
	if op == nil || f.Failures > 0 || h.Meta.Data != "" {
		return
	}
	damaged := slices.ContainsFunc(h.Faults, func(fault history.Fault) bool {
		return fault.Start <= op.Return && slices.ContainsFunc(fault.Nodes, fault.MayDamage)
	})
	if !damaged {
		why := fmt.Sprintf("op %d was told that the store is corrupt, although no fault had damaged any files", op.ID)
		f.Fail(verdict.OfOps(broken.CorruptionAlarm, op.ID), why, []history.Op{*op})
	}
}

// sameHashes reports a violation for each revision at which members have different hashes, and returns how many hashes could be compared. With
// all, it is a doubt if one can't.
func (f *hashes) sameHashes(ctx context.Context, w *check.Window, hashes []memberHash, all bool) (compared int) {
	slices.SortStableFunc(hashes, func(a, b memberHash) int {
		return cmp.Or(cmp.Compare(a.Hash.Revision, b.Hash.Revision), cmp.Compare(a.Hash.Compact, b.Hash.Compact), cmp.Compare(a.Node, b.Node))
	})
	for from, to := 0, 0; from < len(hashes); from = to {
		first := hashes[from]
		for to < len(hashes) && hashes[to].Hash.Revision == first.Hash.Revision && hashes[to].Hash.Compact == first.Hash.Compact {
			to++
		}
		switch same := hashes[from:to]; {
		case len(same) == 1 && all:
			f.Doubt("hashes-not-comparable", "can't compare the hash of %s: no other member has a hash at revision %d, compacted at %d", first.Node, first.Hash.Revision, first.Hash.Compact)
		case len(same) > 1:
			compared += len(same)
			if slices.ContainsFunc(same, func(e memberHash) bool { return e.Hash.Hash != first.Hash.Hash }) {
				f.differentHashes(ctx, w, same)
			}
		}
	}
	return compared
}

// differentHashes reports a violation with the first revision that the members' watches delivered differently.
func (f *hashes) differentHashes(ctx context.Context, w *check.Window, members []memberHash) {
	members = slices.Compact(members) // asked twice
	table := verdict.Table{Title: "the members' hashes", Columns: []string{"member", "hash"}}
	var words []string
	for _, e := range members {
		hash := fmt.Sprintf("%08x", e.Hash.Hash)
		table.Add(false, string(e.Node), hash)
		words = append(words, string(e.Node)+" "+hash)
	}
	f.explainDamage(members)
	if f.excerpt == nil {
		w.Fail(ctx, f.locate(ctx, w.Stream))
	}
	why := fmt.Sprintf("members have different hashes at revision %d (compacted at %d): %s",
		members[0].Hash.Revision, members[0].Hash.Compact, strings.Join(words, ", "))
	f.Fail(verdict.Of(broken.HashMismatch), why, f.excerpt.Ops).Show(func() verdict.Table { return table }, check.Deliveries(f.excerpt, "", f.differs))
}

// locate finds where the members' histories differ. After an error, the excerpt is empty.
func (f *hashes) locate(ctx context.Context, s *history.Stream) (err error) {
	f.excerpt = &history.History{}
	if f.differs, err = firstDifference(ctx, s); err != nil {
		return err
	}
	excerpt, err := excerptAt(ctx, s, f.differs)
	if err == nil {
		f.excerpt = excerpt
	}
	return err
}

// explainDamage says which members have another hash than most, because a fault damaged their data and they didn't notice.
func (f *hashes) explainDamage(members []memberHash) {
	count := map[uint32]int{}
	for _, e := range members {
		count[e.Hash.Hash]++
	}
	for _, e := range members {
		if 2*count[e.Hash.Hash] > len(members) {
			continue
		}
		for _, fault := range f.History.Faults {
			if !fault.TookEffect || !fault.Does(history.BreaksDisk) || !fault.MayDamage(e.Node) {
				continue
			}
			text := fmt.Sprintf("%s's data was damaged at %s, and %s did not notice", e.Node, f.History.When(fault.Active), e.Node)
			for _, line := range fault.Evidence {
				if what, found := strings.CutPrefix(line, string(e.Node)+"'s files were damaged: "); found {
					text += ": " + what
				}
			}
			f.Findings.Filed.Explained = append(f.Findings.Filed.Explained, text)
		}
	}
}
