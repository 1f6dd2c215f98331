package linearizable

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/registers"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// excerpt keeps the last operations on a register before some time, in bounded memory. It only leaves out or weakens operations in ways that
// keep a linearizable history linearizable. So if the excerpt has a violation, the history has one, too:
//
//   - A read can always be left out.
//   - What is called after an acknowledged write has returned can't see anything from before that write. Earlier writes that overlap it
//     still happen, but their responses no longer count.
//   - A write that returns after the excerpt's end has an unknown outcome.
type excerpt struct {
	key   string
	until time.Duration
	kept  []excerpted // in the order of their calls
	limit int         // the length at which the older half is dropped
	run   int         // how many of the last operations are reads of the same value

	// A write of unknown outcome can explain any later read of its value, unless the first such read is kept, too.
	suspected string      // the value that the likeliest suspect has seen
	awaited   bool        // only writes of unknown outcome have written it, and nothing has seen it
	sighting  *history.Op // that read; nil = there is none, or an acknowledged write may explain it
}

// excerpted is an operation as it was recorded, and how it is weakened.
type excerpted struct {
	*history.Op
	muted bool // only its write counts, and its read if it is the sighting
}

const (
	// excerptLength is how many operations an excerpt reaches back at least, apart from runs of equal reads.
	excerptLength = 1 << 12
	// runEnds is how many reads are kept at each end of such a run.
	runEnds = 128
)

func newExcerpt(f registers.Failure) *excerpt {
	e := &excerpt{key: f.Key, until: f.Until, limit: 2 * excerptLength}
	e.suspected, e.awaited = e.seenBy(f.Suspects[0])
	return e
}

// seenBy returns the value that an operation has certainly seen, if there is one.
func (e *excerpt) seenBy(op *history.Op) (value string, ok bool) {
	if op.Request.Kind == history.CAS && op.Result.Succeeded {
		return op.Request.Expect, true
	}
	for _, kv := range slices.Concat(op.Result.KVs, op.Result.Prev) {
		if kv.Key == e.key {
			return kv.Value, true
		}
	}
	return "", false
}

// add takes the next operation on the key.
func (e *excerpt) add(op *history.Op) {
	if op.Call >= e.until {
		return
	}
	e.thinRun(op)
	e.kept = append(e.kept, excerpted{Op: op})
	if op.Result.Outcome == history.OK {
		e.watchSuspected(op)
	}
	if len(e.kept) >= e.limit {
		e.dropOlderHalf()
		e.limit = 2 * max(len(e.kept), excerptLength)
	}
}

// watchSuspected looks for the sighting among the acknowledged operations.
func (e *excerpt) watchSuspected(op *history.Op) {
	mayExplain := e.awaited || e.sighting != nil && op.Call <= e.sighting.Return
	if !mayExplain {
		return
	}
	seen, ok := e.seenBy(op)
	switch {
	case wrote(op) && e.writeOf(op).Value == e.suspected:
		e.awaited, e.sighting = false, nil
	case e.awaited && ok && seen == e.suspected:
		e.awaited, e.sighting = false, op
	}
}

// thinRun drops the middle of a long run of equal reads, before the next operation is added.
func (e *excerpt) thinRun(next *history.Op) {
	n := len(e.kept)
	if n == 0 || !isSameRead(e.kept[n-1].Op, next) {
		e.run = 1
		return
	}
	e.run++
	if e.run > 3*runEnds {
		e.kept = slices.Delete(e.kept, n-2*runEnds, n-runEnds)
		e.run -= runEnds
	}
}

func isSameRead(a, b *history.Op) bool {
	return a.Request.Kind == history.Get && b.Request.Kind == history.Get && slices.Equal(a.Result.KVs, b.Result.KVs)
}

// dropOlderHalf moves the excerpt's beginning to the last acknowledged write in its older half.
func (e *excerpt) dropOlderHalf() {
	older := e.kept[:len(e.kept)-excerptLength]
	var anchor *history.Op
	for _, x := range older {
		if x.Result.Outcome == history.OK && wrote(x.Op) && x.Return < e.kept[len(older)].Call {
			anchor = x.Op
		}
	}
	if anchor == nil {
		return
	}
	rest := e.kept[:0]
	for _, x := range e.kept {
		switch {
		case x.Call > anchor.Return:
		case wrote(x.Op) && verdict.Over(x.Op) >= anchor.Call:
			x.muted = x.Result.Outcome == history.OK || e.writeOf(x.Op).Value == e.suspected
		case x.Op == e.sighting:
			x.muted = true
		default:
			continue
		}
		rest = append(rest, x)
	}
	clear(e.kept[len(rest):])
	e.kept, e.run = rest, 0
}

// wrote reports whether an operation on a register has written it, or may have.
func wrote(op *history.Op) bool {
	lost := op.Request.Kind == history.CAS && op.Result.Outcome == history.OK && !op.Result.Succeeded
	return !op.Request.ReadOnly() && !lost
}

// writeOf returns what an operation asks to write to the key, without any condition or response.
func (e *excerpt) writeOf(op *history.Op) history.Request {
	write := history.Request{Kind: history.Put, Key: e.key, Options: &history.Options{NoPrev: true}}
	for req := range model.Requests(&op.Request) {
		if req.Key == e.key {
			write.Value = req.Value
		}
	}
	if op.Request.Kind == history.Delete {
		write.Kind = history.Delete
	}
	return write
}

// weakened returns the operations as they are searched.
func (e *excerpt) weakened() (ops []history.Op) {
	for _, x := range e.kept {
		op, late := *x.Op, x.Return >= e.until
		if x.muted && x.Op == e.sighting {
			read := op
			read.Request = history.Request{Kind: history.Get, Key: e.key}
			read.Result = history.Result{Outcome: history.OK, KVs: []history.KV{{Key: e.key, Value: e.suspected}}}
			ops = append(ops, read)
		}
		switch {
		case !x.muted && (!late || op.Result.Outcome == history.Unknown):
		case !wrote(x.Op):
			continue
		case late:
			op.Request, op.Result = e.writeOf(x.Op), history.Result{}
		default:
			op.Request, op.Result = e.writeOf(x.Op), history.Result{Outcome: op.Result.Outcome}
		}
		ops = append(ops, op)
	}
	return ops
}

// restore gives some of the weakened operations their recorded form again.
func (e *excerpt) restore(ops []history.Op) {
	recorded := map[int]*history.Op{}
	for _, x := range e.kept {
		recorded[x.ID] = x.Op
	}
	for i := range ops {
		ops[i] = *recorded[ops[i].ID]
	}
}
