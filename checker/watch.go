package checker

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/model"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// checkWatch judges every watch stream by what etcd promises of watches: filtered, ordered, unique, reliable, atomic,
// resumable, bookmarkable; and by the key-value history that all clients together saw. It doesn't use the members' files:
// a stream is compared with what other streams, acknowledged writers, and readers saw.
func checkWatch(ctx context.Context, h *history.History, lim Limits) Result {
	f := newFindings(h)
	f.setAsideKnown("watch", lim)
	if len(h.Watches) == 0 {
		return f.done(0, "", "no watch was opened")
	}
	c := chronicleOf(lim, h)
	w := &watchCheck{findings: f, lim: lim, c: c, unrecorded: verdict.UnrecordedCompactions(h), got: make([]source, len(c.all))}
	for i := range h.Ops {
		if op := &h.Ops[i]; op.Request.Kind == history.Compact && op.Result.Outcome != history.Fail {
			w.compacts = append(w.compacts, op)
		}
	}
	for i := range h.Watches {
		w.stream(i)
		if why := verdict.Stopped(ctx); why != "" {
			f.doubt("%s", why)
			break
		}
	}
	w.clashes()
	w.silent()
	if w.idle > 0 {
		f.note("%s of watches as compacted, although bookmarks had been further: etcd does this to watches without new events when a member gets a snapshot", verdict.Count(w.idle, "end"))
	}
	if w.explained > 0 {
		f.note("%s", w.unrecorded.Note(w.explained))
	}
	return f.done(w.events, fmt.Sprintf("%s of %s: ordered, unique, complete, atomic, and as in the store's history", verdict.Count(w.events, "event"), verdict.Count(len(h.Watches), "stream")),
		"no watch delivered an event")
}

type watchCheck struct {
	*findings
	lim        Limits
	c          *chronicle
	got        []source           // by a change's place in the chronicle: the last watch that delivered it
	compacts   []*history.Op      // operations that asked for a compaction
	unrecorded verdict.Unrecorded // what else may have compacted
	events     int
	idle       int // streams that ended as compacted, though only bookmarks show that they were further
	explained  int // streams that only a compaction from outside explains
}

// stream is the state of the walk along one stream.
type stream struct {
	*watchCheck
	w        *history.Watch
	by       source
	rev      int64 // of the last event
	bookmark int64
	created  int64          // the header's revision when the stream was created
	open     bool           // the last response goes on in the next
	at       int            // the response that is judged
	ev       *history.Event // the event that is judged; nil if it is the response itself
}

// stream walks one stream in the order of its responses.
func (w *watchCheck) stream(i int) {
	s := &stream{watchCheck: w, w: &w.h.Watches[i], by: watchSource(i)}
	for s.at = range s.w.Responses {
		switch r := &s.w.Responses[s.at]; {
		case r.Created:
			s.created = max(s.created, r.Header.Revision)
		case len(r.Events) > 0:
			for k := range r.Events {
				s.ev = &r.Events[k]
				s.event(r, k == 0 && !s.open)
			}
			s.ev, s.open = nil, r.Fragment
		case r.Progress:
			s.progress(r.Header.Revision)
		}
	}
	first, last := delivered(s.w)
	s.reliable(first, last)
	s.ev, s.at = nil, len(s.w.Responses)
	s.ended()
	s.reached(last)
}

// progress judges a bookmark: it promises that everything up to its revision was delivered, so it never goes back.
func (s *stream) progress(rev int64) {
	if before := max(s.bookmark, s.rev); rev < before {
		s.bad("bookmark-went-back", nil, "sent a bookmark of revision %d after revision %d", rev, before)
	}
	s.bookmark = max(s.bookmark, rev)
}

// event judges an event. begins means that no earlier response may have events of its revision.
func (s *stream) event(r *history.WatchResponse, begins bool) {
	ev, rev, key := s.ev, s.ev.KV.Mod, s.ev.KV.Key
	x := s.c.find(key, rev)
	if x == nil {
		return // it has no revision
	}
	s.events++
	if !history.InRange(key, s.w.Key, s.w.End) || ev.Delete && s.w.NoDelete || !ev.Delete && s.w.NoPut {
		s.bad("filter", nil, "delivered an event of %q that its filter excludes", key)
	}
	switch start := cmp.Or(s.w.Start, s.created); {
	case rev < s.rev:
		s.bad("unordered", nil, "delivered revision %d after revision %d", rev, s.rev)
	case s.got[x.place] == s.by:
		s.bad("duplicate", nil, "delivered revision %d of %q twice", rev, key)
	case rev == s.rev && begins:
		s.bad("not-atomic", nil, "delivered revision %d in two responses", rev)
	case rev <= s.bookmark:
		s.bad("behind-bookmark", nil, "delivered revision %d after a bookmark of revision %d", rev, s.bookmark)
	case rev < start:
		s.bad("before-start", nil, "was opened from revision %d and delivered revision %d", start, rev)
	}
	if r.Header.Revision > 0 && rev > r.Header.Revision {
		s.bad("from-the-future", nil, "delivered revision %d in a response of revision %d", rev, r.Header.Revision)
	}
	if i, known := s.c.writers.At(rev); known && s.h.Ops[i].Call > r.At {
		s.bad("from-the-future", s.h.Ops[i:i+1], "delivered revision %d at %s, before a client asked for it", rev, s.h.When(r.At))
	}
	s.version(x.before, &ev.KV)
	s.previous(x.before, ev)
	s.rev, s.got[x.place] = max(s.rev, rev), s.by
}

// version: a stream that lost nothing shows every version of a key. was is the key's last known change before the event.
func (s *stream) version(was *change, kv *history.KV) {
	if s.ev.Delete || kv.Version == 0 {
		return
	}
	if (kv.Version == 1) != (kv.Create == kv.Mod) {
		s.bad("wrong-version", nil, "delivered %q at revision %d as version %d, created at %d", kv.Key, kv.Mod, kv.Version, kv.Create)
		return
	}
	if was == nil || s.got[was.place] != s.by || s.w.NoPut || s.w.NoDelete || was.kv != nil && !was.full {
		return
	}
	create, version := kv.Mod, int64(1)
	if was.kv != nil {
		create, version = was.kv.Create, was.kv.Version+1
	}
	if (kv.Create != create || kv.Version != version) && !s.c.twofold(kv.Key, was.rev) {
		s.bad("wrong-version", nil, "delivered %q at revision %d as version %d created at %d, right after revision %d: want version %d created at %d",
			kv.Key, kv.Mod, kv.Version, kv.Create, was.rev, version, create)
	}
}

// previous checks the pair before an event: it must be the same key's, older, and one version lower, and no known change may lie between.
func (s *stream) previous(was *change, ev *history.Event) {
	kv, prev := &ev.KV, ev.Prev
	switch {
	case prev == nil:
		if s.w.PrevKV && (ev.Delete || kv.Version > 1) {
			if gone, _ := s.compacted(kv.Mod, verdict.Forever); !gone {
				s.bad("no-previous", nil, "delivered %q at revision %d without the pair before it, which is not compacted", kv.Key, kv.Mod)
			}
		}
	case prev.Key != kv.Key || prev.Mod >= kv.Mod,
		!ev.Delete && kv.Version > 0 && prev.Version > 0 && (prev.Version != kv.Version-1 || prev.Create != kv.Create):
		s.bad("wrong-previous", nil, "delivered %q at revision %d (version %d) with the pair %q of revision %d (version %d) before it", kv.Key, kv.Mod, kv.Version, prev.Key, prev.Mod, prev.Version)
	case was != nil && was.rev > prev.Mod:
		s.bad("wrong-previous", s.c.op(was), "delivered %q at revision %d with the pair of revision %d before it, yet %s", kv.Key, kv.Mod, prev.Mod, s.c.saw(was))
	}
}

// reliable: nothing that is known to have happened in the span of the stream is missing from it.
func (s *stream) reliable(first, last int64) {
	if first == 0 || last < first {
		return
	}
	for _, key := range model.Within(s.c.keys, s.w.Key, s.w.End) {
		for _, x := range s.c.changes[key][s.c.upTo(key, first-1):s.c.upTo(key, last)] {
			if s.got[x.place] == s.by || x.kv == nil && s.w.NoDelete || x.kv != nil && s.w.NoPut {
				continue
			}
			s.ev, s.at = &history.Event{KV: history.KV{Key: key, Mod: x.rev}}, s.response(x.rev)
			s.bad("unreliable", s.c.op(x), "did not deliver revision %d of %q, though it had delivered everything else up to revision %d; %s", x.rev, key, last, s.c.saw(x))
		}
	}
}

// compacted reports whether the store may have been compacted up to a revision by some moment, and whether only others can have asked for
// that.
func (w *watchCheck) compacted(rev int64, by time.Duration) (may, byOthers bool) {
	for _, op := range w.compacts {
		if op.Request.Revision >= rev && op.Call <= by {
			return true, false
		}
	}
	return w.unrecorded.Reaches(rev), true
}

// ended: a store may end a stream only if it was compacted that far, and the stream was behind.
func (s *stream) ended() {
	if s.w.Compacted == 0 {
		return
	}
	if next := max(s.w.Start, s.rev+1, s.bookmark+1); next > s.w.Compacted {
		if !s.lim.Strict && s.h.Meta.Target == "etcd" && max(s.w.Start, s.rev+1, s.created+1) <= s.w.Compacted {
			s.idle++ // etcd forgets how far a watch without events is
			return
		}
		s.bad("wrongly-compacted", nil, "was ended as compacted up to revision %d, yet revision %d was its next", s.w.Compacted, next)
		return
	}
	switch may, byOthers := s.compacted(s.w.Compacted, s.w.Closed); {
	case !may:
		s.bad("wrongly-compacted", nil, "was ended as compacted up to revision %d, but no compaction that far had been requested", s.w.Compacted)
	case byOthers:
		s.explained++
	}
}

// clashes reports changes that a watch showed differently from other sources.
func (w *watchCheck) clashes() {
	for _, x := range w.c.clashes {
		mine, other := x.b, x.a
		if mine.by >= 0 {
			mine, other = x.a, x.b
		}
		if i, ok := mine.by.watch(); ok {
			s := &stream{watchCheck: w, w: &w.h.Watches[i], ev: &history.Event{KV: history.KV{Key: x.a.key, Mod: x.a.rev}}}
			s.at = s.response(x.a.rev)
			s.bad("contradiction", slices.Concat(w.c.op(mine), w.c.op(other)), "showed %q as %s, but %s", x.a.key, mine, w.c.saw(other))
		}
	}
}
