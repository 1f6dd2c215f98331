package powercuts

import (
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
	"github.com/whitewater-kv/whitewater/internal/text/units"
)

// checkOpaque judges a store whose files can't be read, by what its members did when they were started after some power cuts.
func checkOpaque(f *check.Findings, p *powerCuts) verdict.Result {
	if p.h.Meta.Lossy {
		return f.Done(0, "", "the store doesn't promise to keep writes")
	}
	cuts, moments, keys := p.tried(), 0, 0
	for _, e := range p.disks {
		moments += e.Disk.Moments
	}
	if len(cuts) == 0 {
		f.Doubt("no-logged-write", "no write was acknowledged, so no power cut was tried")
	}
	for _, cut := range cuts {
		keys += started(p.disks[0].Disk, cut).Keys
		p.fileStarts(f, cut)
	}
	if len(cuts) > 0 && keys == 0 {
		f.Doubt("no-answer-after-cut", "no key was read after a power cut")
	}
	f.Filed.Extent = fmt.Sprintf("members were started after %s, chosen among %s", verdict.Count(len(cuts), "power cut"), verdict.Count(moments, "moment"))
	return f.Done(len(cuts), "no acknowledged write was lost: "+f.Filed.Extent, "")
}

// fileStarts files the worst that happened after one power cut.
func (p *powerCuts) fileStarts(f *check.Findings, cut history.DiskStart) {
	var ops []history.Op
	if i := slices.IndexFunc(p.h.Ops, func(op history.Op) bool { return op.ID == cut.Op }); i >= 0 {
		ops = p.h.Ops[i : i+1]
	}
	if exited := p.exited(cut); len(exited) > 0 {
		for _, e := range exited {
			p.fileNoStart(f, e, cut, ops, false).Show(p.whenStarted(cut))
		}
		return
	}
	for _, e := range p.disks {
		s := started(e.Disk, cut)
		i := slices.IndexFunc(p.h.Ops, func(op history.Op) bool { return op.ID == s.Lost })
		if s.Kept || s.Error != "" || i < 0 {
			continue
		}
		op, found := p.h.Ops[i], verdict.OfOps(broken.Lost, s.Lost).About(s.Key)
		why := fmt.Sprintf("a power cut at %s loses op %d, which was acknowledged at %s", p.h.When(cut.At), op.ID, p.h.When(op.Return))
		if j := slices.IndexFunc(p.disks, func(e history.Evidence) bool { return e.Disk.Unrecorded != "" }); j >= 0 {
			found = found.Pleading(excuse.UnrecordedFiles, fmt.Sprintf("%s, but not all files of %s were recorded: %s", why, p.disks[j].Node, p.disks[j].Disk.Unrecorded))
		}
		f.Fail(found, why, []history.Op{op}).Show(p.whenStarted(cut))
		return
	}
	if p.refusedWrites(cut) {
		why := fmt.Sprintf("after a power cut at %s, the members start, but none acknowledges a write within %s", p.h.When(cut.At),
			units.FormatDuration(p.h.Meta.RecoveryTime()))
		f.Fail(verdict.OfOps(broken.NoWrites, cut.Op), why, ops).Show(p.whenStarted(cut))
		return
	}
	for _, e := range p.disks {
		if s := started(e.Disk, cut); !s.Kept {
			f.Doubt("no-answer-after-cut", "after a power cut at %s, members didn't respond: %s", p.h.When(cut.At), s.Error)
			return
		}
	}
}

// refusedWrites reports whether all members refused writes after a power cut for as long as they have to recover, and only their files can be the
// reason: they served after another power cut, all of their files were recorded, and time was simulated, so the machine wasn't too busy.
func (p *powerCuts) refusedWrites(cut history.DiskStart) bool {
	return p.h.Meta.Simulated && !slices.ContainsFunc(p.disks, func(e history.Evidence) bool {
		served := slices.ContainsFunc(e.Disk.Starts, func(s history.DiskStart) bool { return s.Kept })
		return !served || e.Disk.Unrecorded != "" || started(e.Disk, cut).Refused < p.h.Meta.RecoveryTime()
	})
}

// whenStarted shows what each member did after a power cut.
func (p *powerCuts) whenStarted(cut history.DiskStart) func() verdict.Table {
	return func() verdict.Table {
		title := "the members after a power cut at %s that leaves only what was synced"
		if started(p.disks[0].Disk, cut).Torn {
			title = "the members after a power cut at %s that leaves a part of what wasn't synced"
		}
		table := verdict.Table{Title: fmt.Sprintf(title, p.h.When(cut.At)), Columns: []string{"member", "when started"}}
		for _, e := range p.disks {
			s := started(e.Disk, cut)
			lacks := fmt.Sprintf("doesn't have %q", s.Key)
			if s.Found {
				lacks = fmt.Sprintf("reads %q as %q", s.Key, s.Value)
			}
			bad, said := p.describe(s, cut, lacks)
			table.Add(bad, string(e.Node), said)
		}
		return table
	}
}
