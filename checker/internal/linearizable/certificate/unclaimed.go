package certificate

import (
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// unclaimed carries out a revision that no answer has, but of which a change was seen. The store itself, another client, or an operation
// of unknown outcome made it. It returns false if the order can't go on, or not yet: a watch may still show the revision, or the rest of it.
func (o *Order) unclaimed(rev int64) bool {
	f := o.fact(rev)
	switch {
	case !o.ending && f == nil && len(o.waiting) > o.mayWait():
		o.giveUpAtGap(fmt.Sprintf(", and %d operations wait for it", len(o.waiting)))
		return false
	case !o.ending && (f == nil || !f.complete && o.watchers > 0 && len(o.waiting) < patience):
		return false
	case f == nil:
		o.giveUpAtGap("")
		return false
	case f.differ:
		return o.doubtful(rev, "responses and watch events disagree about it")
	}
	delete(o.facts, rev)
	if own(o.store, f.changes, o.rules) {
		o.foreign(rev, f.changes)
		return true
	}
	return o.byClient(rev, f)
}

// mayWait is how many operations may wait for a revision of which nothing is known. If it is the first one, and no operation can have made
// it, the store wasn't empty. Waiting for long would then only fill the memory.
func (o *Order) mayWait() int {
	switch {
	case o.store.Revision > 1 || len(o.maybes.by) > 0:
		return waitingLimit
	case o.watchers > 0 || len(o.rules.prefixes) > 0:
		return patience
	}
	return leastBatch
}

// own reports whether a store makes such changes by itself: the end of one lease, or keys that are not the clients'.
func own(v model.View, changes []model.Change, rules Rules) bool {
	var lease int64
	for i := range changes {
		ch := &changes[i]
		if rules.Exempt(ch.KV.Key) || rules.Outside(ch.KV.Key) {
			continue
		}
		kv, ok := v.Get(ch.KV.Key)
		if !ch.Deleted || !ok || kv.Lease == 0 || lease != 0 && kv.Lease != lease {
			return false
		}
		lease = kv.Lease
	}
	return len(changes) > 0
}

// doubtful ends the order at a revision that can't be explained.
func (o *Order) doubtful(rev int64, why string) bool {
	o.giveUp(fmt.Sprintf("revision %d: %s", rev, why))
	return false
}

// byClient places the operation of unknown outcome whose effect is what was seen. Several may fit, and each only once: if all
// that fit here are placed, they move to where they fit as well. If the revision was seen only in part, and those that fit would have
// done different things, it stays open which of them it was.
func (o *Order) byClient(rev int64, f *fact) bool {
	suspects := o.maybes.suspects(f)
	changes, options, one := o.options(suspects, rev, f)
	if !one {
		return o.doubtful(rev, "several operations may have made it")
	}
	by := o.maybes.take(options)
	if by == nil {
		return o.unasked(rev, f, suspects)
	}
	o.attributed(rev, by, changes)
	return true
}

// maxOptions bounds the operations that are considered for one revision.
const maxOptions = 64

// options returns the operations that may have made a revision, and the changes that they would have made. one is false if these differ.
func (o *Order) options(suspects []*candidate, rev int64, f *fact) (changes []model.Change, options []*candidate, one bool) {
	for _, c := range suspects {
		if c.settled || len(suspects) > 1 && c.floor.rev >= rev { // it was called too late for this one
			continue
		}
		_, would := model.Eval(o.store, rev-1, &c.op.Request)
		if !explains(would, f) {
			continue
		}
		if len(options) == maxOptions {
			o.maybes.partial = true
			break
		}
		if len(options) > 0 && !slices.Equal(changes, would) {
			return nil, nil, false
		}
		changes, options = would, append(options, c)
	}
	return changes, options, true
}

// explains reports whether the changes are those that were seen.
func explains(changes []model.Change, f *fact) bool {
	if len(changes) < len(f.changes) || f.complete && len(changes) != len(f.changes) && !f.shows(changes) {
		return false
	}
	for i := range f.changes {
		seen := &f.changes[i]
		at := slices.IndexFunc(changes, func(ch model.Change) bool { return ch.KV.Key == seen.KV.Key && ch.Deleted == seen.Deleted })
		if at < 0 || !seen.Deleted && !asShown(seen.KV, changes[at].KV) {
			return false
		}
	}
	return len(changes) > 0
}

// shows reports whether something was seen of every key that was changed. A transaction may put a key and delete it: then watches that begin
// at a compacted revision show only the last change.
func (f *fact) shows(changes []model.Change) bool {
	keys := map[string]bool{}
	for i := range f.changes {
		keys[f.changes[i].KV.Key] = true
	}
	return !slices.ContainsFunc(changes, func(ch model.Change) bool { return !keys[ch.KV.Key] })
}

// asShown reports whether a pair is what was seen, as far as that is known: a version without its creation, or neither.
func asShown(seen, kv history.KV) bool {
	if seen.Create == 0 {
		kv.Create = 0
	}
	return kv == seen || seen.Version == 0 && kv.Value == seen.Value
}

// unasked records a revision that no operation can have made. If one asked for it, the finding says why it can't be that one.
func (o *Order) unasked(rev int64, f *fact, suspects []*candidate) bool {
	if !f.complete || o.maybes.partial {
		return o.doubtful(rev, "no operation explains its observed changes")
	}
	ch := &f.changes[0]
	what := fmt.Sprintf("revision %d put %s at %s", rev, model.Quote(ch.KV.Value), ch.KV.Key)
	if ch.Deleted {
		what = fmt.Sprintf("revision %d deleted %s", rev, ch.KV.Key)
	}
	found := Finding{Kind: Unasked, Rev: rev, Keys: []string{ch.KV.Key}, Changes: f.changes,
		Why: what + ", and no operation of unknown outcome can have done that"}
	for _, c := range suspects {
		if _, changes := model.Eval(o.store, rev-1, &c.op.Request); !ch.Deleted || len(changes) > 0 {
			found.Kind, found.Op, found.Changes = Effect, c.op, nil
			found.Why = fmt.Sprintf("cannot have had the effect that was seen: %s (%s)", what, c.instead(changes))
			break
		}
	}
	o.find(found)
	o.foreign(rev, f.changes)
	return true
}

// instead says what an operation would have done where something else was seen.
func (c *candidate) instead(changes []model.Change) string {
	switch {
	case c.settled || c.held != nil:
		return "it had already happened"
	case len(changes) == 0:
		return "it would have changed nothing"
	case changes[0].Deleted:
		return fmt.Sprintf("it would have made %d changes, deleting %s", len(changes), changes[0].KV.Key)
	}
	return fmt.Sprintf("it would have made %d changes, %+v", len(changes), changes[0].KV)
}
