package powercuts

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
)

// fileLosses files what a power cut would have lost, if real members confirmed it for one risk of the same kind.
func fileLosses(f *check.Findings, p *powerCuts, risks []risk) {
	confirmed := map[string]bool{} // by the kinds of risks that were tried
	for _, cut := range p.tried() {
		write := slices.IndexFunc(p.writes, func(w loggedWrite) bool { return w.op.ID == cut.Op })
		if write < 0 {
			continue
		}
		op, r := p.writes[write].op, risk{kind: broken.Lost}
		if i := slices.IndexFunc(risks, func(r risk) bool { return r.write.op == op && r.from <= cut.At && cut.At < r.to }); i >= 0 {
			r = risks[i]
		}
		lost, failed := false, ""
		for _, e := range p.disks {
			s := started(e.Disk, cut)
			lost, failed = lost || s.Error == "" && !s.Kept, max(failed, s.Error)
		}
		exited := p.exited(cut)
		stuck := len(exited) > (p.members-1)/2 // no majority is left
		confirmed[r.kind] = confirmed[r.kind] || lost || stuck
		switch {
		case lost:
			f.Fail(verdict.OfOps(r.kind, op.ID), fmt.Sprintf("a power cut at %s loses op %d, which was acknowledged at %s%s", f.History.When(cut.At), op.ID, f.History.When(op.Return), r.why),
				[]history.Op{*op}, p.times(f.Filed.Spans)...).Show(p.leftAt(cut, p.writes[write]))
		case len(exited) > 0:
			for _, e := range exited {
				p.fileNoStart(f, e, cut, []history.Op{*op}, stuck).Show(p.leftAt(cut, p.writes[write]))
			}
		case failed != "":
			f.Doubt("no-answer-after-cut", "after a power cut at %s, members didn't respond: %s", f.History.When(cut.At), failed)
		}
	}
	for _, kind := range []string{broken.NotDurable, broken.Skipped} {
		of := slices.DeleteFunc(slices.Clone(risks), func(r risk) bool { return r.kind != kind })
		if len(of) == 0 {
			continue
		}
		why := fmt.Sprintf("%s: %d of %s; the longest is op %d at %s%s", kind, len(of), verdict.Count(len(p.writes), "write"),
			of[0].write.op.ID, f.History.When(of[0].from), of[0].why)
		switch lost, tried := confirmed[kind]; {
		case lost:
			f.Note("%s", why)
		case tried:
			f.Doubt("risk-not-confirmed", "%s. Real members that were started after such a power cut had the write, but that may have been luck", why)
		default:
			f.Doubt("risk-not-tried", "%s. No real members were started to confirm that", why)
		}
	}
}

// tried returns the power cuts after which real members were started, with the write that they were asked for.
func (p *powerCuts) tried() (cuts []history.DiskStart) {
	for _, e := range p.disks {
		for _, s := range e.Disk.Starts {
			cuts = distinct.Append(cuts, history.DiskStart{At: s.At, Op: s.Op})
		}
	}
	return cuts
}

// started returns what a member did when all were started after a power cut.
func started(d *history.Disk, cut history.DiskStart) history.DiskStart {
	for _, s := range d.Starts {
		if s.At == cut.At && s.Op == cut.Op {
			return s
		}
	}
	return history.DiskStart{Error: "not started"}
}

// leftAt shows what a power cut would have left of each member, and what happened when it was started from that.
func (p *powerCuts) leftAt(cut history.DiskStart, write loggedWrite) func() verdict.Table {
	return func() verdict.Table {
		table := verdict.Table{Title: fmt.Sprintf("what a power cut at %s would have left (the write is entry %d)", p.h.When(cut.At), write.index),
			Columns: []string{"member", "log up to entry", "database up to", "when started"}}
		for _, e := range p.disks {
			log, database := "none", "none"
			for _, x := range e.Disk.Log {
				if x.At <= cut.At {
					log = fmt.Sprintf("%d, term %d", x.Index, x.Term)
				}
			}
			for _, x := range e.Disk.Databases {
				if x.At <= cut.At {
					database = fmt.Sprintf("entry %d, revision %d", x.Index, x.Revision)
				}
			}
			bad, said := p.describe(started(e.Disk, cut), cut, "lacks the write")
			table.Add(bad, string(e.Node), log, database, said)
		}
		return table
	}
}

// describe says for a table what a member did when it was started after a power cut. lacks is what to say if it answered without the write.
func (p *powerCuts) describe(start, cut history.DiskStart, lacks string) (bad bool, said string) {
	switch {
	case start.Kept:
		return false, "has the write"
	case start.Ended:
		c := crashAt(start)
		return true, "exited with " + c.Quote()
	case start.Error != "" && len(p.exited(cut)) > 0:
		return false, "not asked"
	case start.Error != "":
		return false, verdict.ClipText(start.Error, 200)
	}
	return true, lacks
}

// damaged files disks that couldn't be read. If so many members are concerned that no majority may be left, the check can't pass.
func damaged(f *check.Findings, p *powerCuts) {
	file, members := f.Note, 0
	for _, e := range p.disks {
		if len(e.Disk.Damage) > 0 {
			members++
		}
	}
	if members > (p.members-1)/2 {
		file = func(format string, args ...any) { f.Doubt("unreadable-disks", format, args...) }
	}
	for _, e := range p.disks {
		for _, x := range e.Disk.Damage {
			file("%s at %s: %s", e.Node, f.History.When(x.At), x.Why)
		}
	}
}

// extent says how much was examined.
func (p *powerCuts) extent() string {
	moments, images, took := 0, 0, time.Duration(0)
	for _, e := range p.disks {
		moments, images, took = moments+e.Disk.Moments, images+e.Disk.Images, max(took, e.Disk.Took)
	}
	text := fmt.Sprintf("%s and %s, in %s", verdict.Count(moments, "moment"), verdict.Count(images, "partly written disk"), certificate.Ago(took))
	if starts := len(p.tried()); starts > 0 {
		text += fmt.Sprintf("; real members started after %s", verdict.Count(starts, "power cut"))
	}
	return text
}

// spans joins the times in which a power cut would have lost something.
func (p *powerCuts) spans(risks []risk) (all []verdict.Span) {
	risks = slices.Clone(risks)
	slices.SortFunc(risks, func(a, b risk) int { return cmp.Compare(a.from, b.from) })
	for _, r := range risks {
		to := r.to
		if to == verdict.Forever {
			to = max(p.h.End(), r.from)
		}
		if n := len(all); n > 0 && r.from <= all[n-1].To {
			all[n-1].To = max(all[n-1].To, to)
			continue
		}
		all = append(all, verdict.Span{From: r.from, To: to, What: "a power cut would lose acknowledged writes"})
	}
	return all
}

// times lists them, if there are any.
func (p *powerCuts) times(spans []verdict.Span) []string {
	if len(spans) == 0 {
		return nil
	}
	const most = 5
	var parts []string
	all := time.Duration(0)
	for _, s := range spans {
		all += s.To - s.From
		parts = append(parts, fmt.Sprintf("%s (%s)", p.h.When(s.From), certificate.Ago(s.To-s.From)))
	}
	parts = spelling.FirstFew(parts, most, "%d more")
	return []string{fmt.Sprintf("a power cut loses acknowledged writes at %s; %s in all", strings.Join(parts, ", "), certificate.Ago(all))}
}
