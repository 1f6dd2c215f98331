package linearizable

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/linearizable/component"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// Source gives a history's records to each, one after another, as often as it is asked. torn says that its end is missing.
type Source func(each func(history.Record) error) (torn bool, err error)

// Streamed is what judging a history as a stream came to.
type Streamed struct {
	Results []verdict.Result
	// History is what was kept: everything but operations, watches and the members' files.
	History *history.History
	Ops     int // in the history
}

// streamGarbage is how much garbage may lie about, as a percentage of what a stream keeps. There is little of that, so collecting is cheap.
const streamGarbage = 50

// JudgeStream judges "linearizable" by the store's revisions, in one pass over the history, in memory that does not grow
// with it. Where an answer is wrong, a second pass collects the operations that show it, two searches confirm what values
// show, and "revisions" has a verdict as well. An error is the source's.
//
// The pass takes time in proportion to the history, and is not bounded; the limit of time is the search's.
func JudgeStream(ctx context.Context, source Source, lim verdict.Limits) (*Streamed, error) {
	if lim.Timeout <= 0 {
		lim.Timeout = verdict.DefaultTimeout
	}
	if lim.MemoryBytes == 0 {
		lim.MemoryBytes = verdict.DefaultMemoryBytes
	}
	ctx, stop := verdict.WatchMemory(ctx, lim.MemoryBytes)
	defer stop()
	defer verdict.Collect(streamGarbage)()
	began := time.Now()
	p := &pass{ctx: ctx, kept: &history.History{}}
	results, err := p.judge(source, lim)
	if why := verdict.Stopped(ctx); why != "" {
		results, err = []verdict.Result{{Checker: "linearizable", Why: why, Ops: p.ops}}, nil
	}
	if err != nil {
		return nil, err
	}
	results[0].Took = time.Since(began)
	kept := *p.kept
	kept.Evidence = nil
	return &Streamed{Results: results, History: &kept, Ops: p.ops}, nil
}

// pass is one reading of a history.
type pass struct {
	ctx       context.Context
	feed      *certificate.Feed // made when it is known how reads are judged
	kept      *history.History  // of the members' files, what says how far they were compacted
	ops       int
	answered  bool          // some operation was
	last      time.Duration // when the last operation returned
	records   int
	peak      uint64 // heap
	compacted compacting
	logs      bool                     // some member's log was recorded
	around    func(time.Duration) bool // keeps what members said at such a time; nil = nothing
	each      func(*history.Op)
}

func (p *pass) judge(source Source, lim verdict.Limits) ([]verdict.Result, error) {
	torn, err := source(p.add)
	if err != nil {
		return nil, err
	}
	meta := &p.kept.Meta
	meta.Interrupted = meta.Cut() || torn
	if meta.LoadEnd == 0 && meta.LoadStart > 0 { // it was cut off: its last answer is the end
		meta.LoadEnd = p.last
	}
	if p.feed == nil {
		return []verdict.Result{{Checker: "linearizable", Verdict: verdict.Skipped, Why: "there is no operation"}}, nil
	}
	out := p.feed.Finish()
	results := []verdict.Result{{Checker: "linearizable", Ops: out.Ops, Details: p.details(&out)}}
	r := &results[0]
	switch {
	case out.Total > 0:
		if results, err = p.refuted(source, &out, r, lim); err != nil {
			return nil, err
		}
	case out.Undecided != "":
		r.Why = "undecided: " + out.Undecided
	case out.Ops == 0:
		r.Verdict, r.Why = verdict.Skipped, "no operation read or wrote a key"
	case !p.answered:
		r.Why = verdict.Unanswered(p.ops, "operation")
	default:
		r.Verdict = verdict.Pass
		r.Why = fmt.Sprintf("%s: the revisions give one order, from 1 to %d", verdict.Count(out.Ops, "operation"), out.Revision)
	}
	p.compactions(&results[0])
	if p.logs && !lim.NoEvidence && verdict.Failed(results) {
		err = excuse(p.ctx, source, results)
	}
	return results, err
}

// add takes the next record.
func (p *pass) add(r history.Record) error {
	if p.records++; p.records%8192 == 1 {
		p.peak = max(p.peak, verdict.HeapBytes())
		if p.ctx.Err() != nil {
			return context.Cause(p.ctx)
		}
	}
	switch {
	case r.Meta != nil:
		p.kept.Meta = *r.Meta
	case r.Fault != nil:
		if i := slices.IndexFunc(p.kept.Faults, func(f history.Fault) bool { return f.ID == r.Fault.ID }); i >= 0 {
			p.kept.Faults[i] = *r.Fault // what became of it
		} else {
			p.kept.Faults = append(p.kept.Faults, *r.Fault)
		}
	case r.Status != nil:
		if p.around != nil && p.around(r.Status.At) {
			p.kept.Statuses = append(p.kept.Statuses, *r.Status)
		}
	case r.Evidence != nil:
		p.kept.Evidence = append(p.kept.Evidence, history.Evidence{Node: r.Evidence.Node, Hash: r.Evidence.Hash, WAL: &history.WAL{}})
		p.log(r.Evidence.WAL)
	case r.Log != nil:
		p.log(r.Log.WAL)
	default:
		if r.Return != nil {
			p.ops++
			p.answered = p.answered || r.Return.Result.Outcome == history.OK
			p.last = max(p.last, r.Return.Return)
		}
		if p.feed == nil {
			p.feed = certificate.NewFeed(p.kept.Meta.Judge == "linearizable")
			p.feed.Each(func(op *history.Op) {
				p.compacted.see(op)
				if p.each != nil {
					p.each(op)
				}
			})
		}
		p.feed.Add(r)
	}
	return nil
}

// log keeps the compactions in the log of the last member.
func (p *pass) log(wal *history.WAL) {
	if n := len(p.kept.Evidence); wal != nil && n > 0 {
		p.logs = true
		for _, e := range wal.Entries {
			if e.Request != nil && e.Request.Kind == history.Compact {
				p.kept.Evidence[n-1].WAL.Entries = append(p.kept.Evidence[n-1].WAL.Entries, e)
			}
		}
	}
}

// compactions puts what is wrong with compactions into a result.
func (p *pass) compactions(r *verdict.Result) {
	h := *p.kept
	for _, op := range p.compacted.asked {
		h.Ops = append(h.Ops, *op)
	}
	found := p.compacted.end(&h, p.ops)
	if note := p.compacted.note(); note != "" {
		r.Details = append(r.Details, note)
	}
	if len(found) > 0 && r.Verdict != verdict.Fail {
		r.Verdict, r.Why = verdict.Fail, verdict.FirstOf(found[0].Why, len(found))
	}
	r.Counterexample = append(r.Counterexample, found[:min(max(0, verdict.Examples-len(r.Counterexample)), len(found))]...)
}

// details says how the pass went.
func (p *pass) details(out *certificate.Outcome) []string {
	lines := []string{fmt.Sprintf("as a stream: revision 1 to %d; the heap had %d MiB", out.Revision, max(p.peak, verdict.HeapBytes())>>20)}
	if out.Attributed > 0 {
		lines = append(lines, fmt.Sprintf("%s of unknown outcome are seen to have happened", verdict.Count(out.Attributed, "operation")))
	}
	if out.Foreign > 0 {
		lines = append(lines, fmt.Sprintf("%s made by the store itself (ends of leases, lock keys) or by other clients", verdict.Count(out.Foreign, "revision")))
	}
	if out.NotPast > 0 {
		lines = append(lines, fmt.Sprintf("%s of past revisions, further back than the stream remembers, were not compared", verdict.Count(out.NotPast, "read")))
	}
	return lines
}

// refuted makes the results of a stream in which answers are wrong. It reads the history once more for the operations that can show it.
// What values show is a violation of linearizability, with a counterexample; everything is a violation of "revisions".
func (p *pass) refuted(source Source, out *certificate.Outcome, result *verdict.Result, lim verdict.Limits) ([]verdict.Result, error) {
	ctx, cancel := verdict.WatchTime(p.ctx, lim.Timeout)
	defer cancel()
	all, list := suspicions{}, []*component.Suspicion{}
	revisions := verdict.Result{Checker: "revisions", Verdict: verdict.Fail, Ops: out.Ops, Why: verdict.FirstOf(out.Findings[0].String(), out.Total)}
	for i, f := range out.Findings[:min(len(out.Findings), verdict.Lines)] {
		if i < verdict.Examples {
			revisions.Counterexample = append(revisions.Counterexample, counterexample(&f, out.Ops))
		}
		if i > 0 {
			revisions.Details = append(revisions.Details, f.String())
		}
		if f.Kind == certificate.Answer || f.Kind == certificate.Early {
			keys := append(slices.Clone(f.Keys), shownKeys(f.Op)...)
			for _, key := range keys[:min(len(keys), triedKeys)] {
				list = append(list, all.add(f.Op, key, p.feed.Rules()))
			}
		}
	}
	second := &pass{ctx: ctx, kept: &history.History{}, each: all.see, around: func(at time.Duration) bool {
		return slices.ContainsFunc(list, func(s *component.Suspicion) bool { return s.Near(at) })
	}}
	if _, err := source(second.add); err != nil && ctx.Err() == nil {
		return nil, err
	}
	second.feed.Finish()
	p.kept.Statuses = second.kept.Statuses
	explained := map[string]bool{}
	for _, s := range list {
		if explained[s.Key] || len(result.Counterexample) >= verdict.Examples || ctx.Err() != nil {
			continue
		}
		if c, err := stale(ctx, p.kept, s); err != nil {
			result.Bug = err.Error()
		} else if c != nil {
			c.Of, explained[s.Key] = out.Ops, true
			result.Counterexample = append(result.Counterexample, *c)
		}
	}
	switch why := verdict.Stopped(ctx); {
	case len(result.Counterexample) > 0:
		result.Verdict, result.Why = verdict.Fail, verdict.FirstOf(result.Counterexample[0].Why, out.Total)
	case why != "":
		result.Why = "undecided: " + why
	default:
		result.Why = fmt.Sprintf("undecided: the revisions contradict %s, but the values don't show a violation", verdict.Count(out.Total, "answer"))
	}
	return []verdict.Result{*result, revisions}, nil
}

// counterexample is a finding with its operations.
func counterexample(f *certificate.Finding, of int) verdict.Counterexample {
	c := verdict.Counterexample{Name: "store", Kind: string(f.Kind), Why: f.String(), Ops: verdict.InOrder(f.Ops()), Of: of}
	keys := f.Keys
	if f.Op != nil {
		keys = append(slices.Clone(keys), shownKeys(f.Op)...)
	}
	if len(keys) > 0 {
		c.Name = keys[0]
	}
	return c
}

// excuse takes back violations that may be another client's doing, as Judge does. It reads the history twice more: the members'
// logs come last in it, and only what they and the operations have in common is kept.
func excuse(ctx context.Context, source Source, results []verdict.Result) error {
	s := verdict.NewOtherClients()
	for _, take := range []func(history.Record){
		func(r history.Record) {
			if e := cmp.Or(r.Evidence, r.Log); e != nil {
				for _, log := range e.Logs() {
					s.Log(log)
				}
			}
		},
		func(r history.Record) {
			switch {
			case r.Call != nil:
				s.Asked(&r.Call.Request)
			case r.Return != nil:
				s.Asked(&r.Return.Request)
			}
		},
	} {
		if _, err := source(func(r history.Record) error { take(r); return ctx.Err() }); err != nil {
			return err
		}
	}
	last := &results[len(results)-1]
	found := last.Verdict == verdict.Fail
	s.Excuse(results)
	if found && last.Verdict == verdict.Unknown { // all that contradicts the order is in the result of "revisions"
		results[0].Verdict, results[0].Why, results[0].Counterexample = verdict.Unknown, last.Why, nil
	}
	return nil
}
