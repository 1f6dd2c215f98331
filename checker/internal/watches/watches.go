package watches

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// watchCheck judges every watch stream by what etcd promises of watches: filtered, ordered, unique, reliable, atomic,
// resumable, bookmarkable; and by the key-value history that all clients together saw. It doesn't use the members' files:
// a stream is compared with what other streams, acknowledged writers, and readers saw.
type watchCheck struct {
	*check.Findings
	window  *check.Window
	c       *check.Chronicle
	streams map[*check.Watched]*stream
	active  []string // the chronicle's keys with recent changes, sorted; nil = not looked up in this step
	compactions
	events int
	// These count the streams that have delivered a previous key-value, and those that have left one out.
	withPrevious, withoutPrevious int
}

// stream is the state of the walk along one stream.
type stream struct {
	*watchCheck
	w         *history.Watch
	delivered check.Delivery
	rev       int64 // of the last event
	bookmark  int64
	created   int64          // the header's revision when the stream was created
	open      bool           // the last response goes on in the next
	at        int            // the response that is judged
	ev        *history.Event // the event that is judged; nil if it is the response itself

	got                         []*check.Change // that it has delivered, after checked
	checked                     int64           // the revision up to which nothing that is missing goes unnoticed
	owed                        *check.Change   // the first forgotten change that it hasn't come to yet
	lossy                       bool            // something was missing
	finished                    bool
	hadPrevious, lackedPrevious bool  // in an event so far
	acked                       int64 // of a replay: the revision of the last write that had been acknowledged when it was opened
}

// Watches starts the check "watch".
func Watches(w *check.Window) check.Follower {
	all := &watchCheck{Findings: w.Findings("watch"), window: w, c: w.Chronicle(), streams: map[*check.Watched]*stream{}}
	all.History = all.c.History
	return all
}

func (w *watchCheck) Step(ctx context.Context, win *check.Window) {
	if len(w.History.Watches) == 0 {
		return
	}
	w.takeCompactions(ctx, win)
	w.foretold(win.Arrived)
	streams := make(map[*check.Watched]*stream, len(w.c.Watches))
	for _, x := range w.c.Watches {
		s := w.streams[x]
		if s == nil {
			s = &stream{watchCheck: w, w: x.Watch, delivered: check.Delivery{First: x.Start}}
		}
		streams[x] = s
		if s.step(x); ctx.Err() != nil {
			return
		}
	}
	w.streams, w.active = streams, nil
	w.clashes(win.News.Clashes)
	if win.Last {
		w.silent()
	}
}

func (w *watchCheck) Result(context.Context, *check.Window) verdict.Result {
	if len(w.History.Watches) == 0 {
		return w.Done(0, "", "no watch was opened")
	}
	// A race at the creation of a watch can cost it its previous key-values, but hardly does so to all of several watches.
	const several = 3
	for i, c := range w.Filed.Counterexample {
		if c.Kind == broken.NoPrevious && w.withPrevious == 0 && w.withoutPrevious >= several {
			w.Filed.Counterexample[i].Finding.Variant = "no-previous-at-all"
		}
	}
	return w.Done(w.events, fmt.Sprintf("%s of %s: ordered, unique, complete, atomic, and consistent with the store's history",
		verdict.Count(w.events, "event"), verdict.Count(len(w.History.Watches), "stream")),
		"no watch delivered an event")
}

// step walks along the responses that are due. It looks for missing changes as late as it can: just before they are forgotten.
func (s *stream) step(x *check.Watched) {
	win := s.window
	looks := win.Last || win.Past.Forgetting()
	if x.Judged < x.Due || looks {
		for _, change := range s.got {
			change.Got = s.w
		}
	}
	for s.at = x.Judged; s.at < x.Due; s.at++ {
		s.walk(&s.w.Responses[s.at])
	}
	switch {
	case win.Last:
		s.reliable(math.MaxInt64)
	case looks:
		s.reliable(win.Past.Forgets)
	}
	s.followWrites(win.Due)
	if x.Ends(win.Until) && !s.finished {
		s.ev, s.at, s.finished = nil, len(s.w.Responses), true
		s.ended()
		s.reached()
	}
}

// walk judges the next response.
func (s *stream) walk(r *history.WatchResponse) {
	switch s.delivered.Add(r); {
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

// progress judges a bookmark: it promises that everything up to its revision was delivered, so it never goes back.
func (s *stream) progress(rev int64) {
	if before := max(s.bookmark, s.rev); rev < before {
		s.bad(broken.BookmarkWentBack, nil, "sent a progress notification for revision %d after revision %d", rev, before)
	}
	s.bookmark = max(s.bookmark, rev)
}

// event judges an event. begins means that no earlier response may have events of its revision.
func (s *stream) event(r *history.WatchResponse, begins bool) {
	ev, rev, key := s.ev, s.ev.KV.Mod, s.ev.KV.Key
	if rev <= 0 {
		return
	}
	x, was := s.c.Find(key, rev)
	if !s.window.Past.Has(s.watchCheck, rev) || x == nil {
		x, was, s.owed, s.lossy = &check.Change{}, nil, nil, true
	}
	s.events++
	if !s.w.Wants(ev) {
		s.bad(broken.Filter, nil, "delivered an event of %q that its filter excludes", key)
	}
	switch start := cmp.Or(s.w.Start, s.created); {
	case rev < s.rev:
		s.bad(broken.Unordered, nil, "delivered revision %d after revision %d", rev, s.rev)
	case x.Got == s.w:
		s.bad(broken.Duplicate, nil, "delivered revision %d of %q twice", rev, key)
	case rev == s.rev && begins:
		s.bad(broken.NotAtomic, nil, "delivered revision %d in two responses", rev)
	case rev <= s.bookmark:
		s.bad(broken.BehindBookmark, nil, "delivered revision %d after a progress notification for revision %d", rev, s.bookmark)
	case rev < start:
		s.bad(broken.BeforeStart, nil, "was opened from revision %d and delivered revision %d", start, rev)
	}
	if r.Header.Revision > 0 && rev > r.Header.Revision {
		s.bad(broken.FromTheFuture, nil, "delivered revision %d in a response of revision %d", rev, r.Header.Revision)
	}
	if writer := s.c.Writers[rev]; writer != nil && writer.Call > r.At {
		s.tooEarly(writer, r)
	}
	s.version(was, &ev.KV)
	s.previous(was, ev)
	s.rev, x.Got, s.got = max(s.rev, rev), s.w, append(s.got, x)
}

func (s *stream) tooEarly(writer *history.Op, r *history.WatchResponse) {
	s.bad(broken.FromTheFuture, []history.Op{*writer}, "delivered revision %d at %s, before any client had sent that write", s.ev.KV.Mod, s.History.When(r.At))
}

// foretold looks for writes whose events were judged in an earlier step, before the writes were called.
func (w *watchCheck) foretold(arrived []*history.Op) {
	furthest := int64(0)
	for _, s := range w.streams {
		if !s.w.Replays() {
			furthest = max(furthest, s.rev)
		}
	}
	for _, op := range arrived {
		rev := op.Result.Header.Revision
		if rev > furthest || w.c.Writers[rev] != op || !w.window.Past.Has(w, rev) {
			continue
		}
		for _, x := range w.c.Watches {
			s := &stream{watchCheck: w, w: x.Watch}
			if s.at = s.response(rev); s.at >= x.Judged || x.Responses[s.at].At >= op.Call {
				continue
			}
			r := &x.Responses[s.at]
			if i := slices.IndexFunc(r.Events, func(ev history.Event) bool { return ev.KV.Mod == rev }); i >= 0 {
				s.ev = &r.Events[i]
				s.tooEarly(op, r)
			}
		}
	}
}

// had reports whether the stream has delivered a change that its filter doesn't exclude.
func (s *stream) had(x *check.Change) bool {
	return x.Got == s.w || x.Old && !s.lossy && s.owed == nil && s.delivered.First <= x.Rev && x.Rev <= s.checked
}

// version: a stream that lost nothing shows every version of a key. was is the key's last known change before the event.
func (s *stream) version(was *check.Change, kv *history.KV) {
	if s.ev.Delete || kv.Version == 0 {
		return
	}
	if (kv.Version == 1) != (kv.Create == kv.Mod) {
		s.bad(broken.WrongVersion, nil, "delivered %q at revision %d as version %d, created at %d", kv.Key, kv.Mod, kv.Version, kv.Create)
		return
	}
	if was == nil || !s.had(was) || s.w.NoPut || s.w.NoDelete || was.KV != nil && !was.Full {
		return
	}
	create, version := kv.Mod, int64(1)
	if was.KV != nil {
		create, version = was.KV.Create, was.KV.Version+1
	}
	if kv.Create != create || kv.Version != version {
		found := s.finding(broken.WrongVersion).Unless(s.c.Twofold(kv.Key, was.Rev), excuse.PutAndDeleted)
		s.report(found, nil, "delivered %q at revision %d as version %d created at %d, right after revision %d: want version %d created at %d",
			kv.Key, kv.Mod, kv.Version, kv.Create, was.Rev, version, create)
	}
}

// previous checks the pair before an event: it must be the same key's, older, and one version lower, and no known change may lie between.
func (s *stream) previous(was *check.Change, ev *history.Event) {
	kv, prev := &ev.KV, ev.Prev
	if prev != nil && !s.hadPrevious {
		s.hadPrevious = true
		s.withPrevious++
	}
	switch {
	case prev == nil:
		if s.w.PrevKV && (ev.Delete || kv.Version > 1) {
			if !s.lackedPrevious {
				s.lackedPrevious = true
				s.withoutPrevious++
			}
			s.unlessCompacted(kv.Mod, verdict.Forever, broken.NoPrevious,
				fmt.Sprintf("delivered %q at revision %d without its previous key-value, which isn't compacted", kv.Key, kv.Mod))
		}
	case prev.Key != kv.Key || prev.Mod >= kv.Mod,
		!ev.Delete && kv.Version > 0 && prev.Version > 0 && (prev.Version != kv.Version-1 || prev.Create != kv.Create):
		s.bad(broken.WrongPrevious, nil, "delivered %q at revision %d (version %d) with the previous key-value %q from revision %d (version %d)",
			kv.Key, kv.Mod, kv.Version, prev.Key, prev.Mod, prev.Version)
	case was != nil && was.Rev > prev.Mod:
		s.bad(broken.WrongPrevious, s.c.Op(was), "delivered %q at revision %d with a previous key-value from revision %d, yet %s",
			kv.Key, kv.Mod, prev.Mod, s.c.Saw(was))
	}
}

// reliable: nothing that is known to have happened in the span of the stream is missing from it, up to a revision.
func (s *stream) reliable(upTo int64) {
	first, last := s.delivered.First, s.delivered.Last
	if first == 0 {
		return
	}
	from := max(first, s.checked+1)
	if from <= s.c.Floor && (last < first || !s.window.Past.Has(s.watchCheck, from)) {
		s.got, s.lossy = nil, true
		return
	}
	if x := s.owed; x != nil && x.Rev <= last {
		s.owed = nil
		s.missing(x)
	}
	if s.finished || s.window.Last {
		upTo = min(upTo, last)
	}
	if s.active == nil {
		s.active = verdict.SortedKeys(s.c.Active)
	}
	for _, key := range model.Within(s.active, s.w.Key, s.w.End) {
		changes := s.c.Changes[key]
		for _, x := range changes[check.CountUpTo(changes, from-1):check.CountUpTo(changes, max(upTo, from-1))] {
			switch {
			case x.Got == s.w || x.KV == nil && s.w.NoDelete || x.KV != nil && s.w.NoPut:
			case x.Rev <= last:
				s.missing(x)
			case s.owed == nil || x.Rev < s.owed.Rev:
				s.owed = x
			}
		}
	}
	s.checked = max(s.checked, upTo, s.window.Past.Forgets)
	s.got = slices.DeleteFunc(s.got, func(x *check.Change) bool { return x.Rev <= s.checked })
}

func (s *stream) missing(x *check.Change) {
	s.ev, s.at, s.lossy = &history.Event{KV: history.KV{Key: x.Key, Mod: x.Rev}}, s.response(x.Rev), true
	found := s.finding(broken.Unreliable)
	if x.KV == nil && found.Variant == "" {
		found.Variant = verdict.OfDeletion
	}
	s.report(found, s.c.Op(x), "did not deliver revision %d of %q, though it had delivered everything else up to revision %d; %s", x.Rev, x.Key, s.delivered.Last, s.c.Saw(x))
	s.ev = nil
}

// ended: a store may end a stream only if it was compacted that far, and the stream was behind.
func (s *stream) ended() {
	if s.w.Compacted == 0 {
		return
	}
	// A compaction keeps its own revision, so a watch may start there. In a store that started with data, 1 also stands for older revisions.
	atKept := s.w.Start == s.w.Compacted && s.w.Start > 1
	if next := max(s.w.Start, s.rev+1, s.bookmark+1); next > s.w.Compacted || atKept {
		idle := !atKept && max(s.w.Start, s.rev+1, s.created+1) <= s.w.Compacted // only progress notifications show that it was further
		found := s.finding(broken.WronglyCompacted).Unless(idle, excuse.IdleWatch)
		found.At = max(found.At, s.w.Closed)
		s.report(found, nil, "was canceled as compacted up to revision %d, although the next revision to deliver was %d",
			s.w.Compacted, next)
		return
	}
	s.unlessCompacted(s.w.Compacted, s.w.Closed, broken.WronglyCompacted,
		fmt.Sprintf("was canceled as compacted up to revision %d, but no compaction that far had been requested", s.w.Compacted))
}

// clashes reports changes that a watch showed differently from other sources.
func (w *watchCheck) clashes(all []check.Clash) {
	for _, x := range all {
		mine, other := x.B, x.A
		if mine.By.Watch == nil && !other.Answered { // if two operations differ, a watch that agrees with one isn't to blame
			mine, other = x.A, x.B
		}
		if mine.By.Watch != nil {
			s := &stream{watchCheck: w, w: mine.By.Watch, ev: &history.Event{KV: history.KV{Key: x.A.Key, Mod: x.A.Rev}}}
			s.at = s.response(x.A.Rev)
			s.bad(broken.Contradiction, slices.Concat(w.c.Op(mine), w.c.Op(other)), "showed %q as %s, but %s", x.A.Key, mine, w.c.Saw(other))
		}
	}
}
