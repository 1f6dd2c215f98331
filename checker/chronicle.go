package checker

import (
	"cmp"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/model"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// chronicle is the store's history by key and revision, as clients saw it: in watches, in answers, and by what they wrote. No single source
// is trusted. If sources differ about a change, most of them decide, and the difference is kept as a clash.
//
// It has every change after its floor. Of earlier ones, it has only each key's last.
type chronicle struct {
	h       *history.History     // the outline, with the responses that are remembered
	keys    []string             // sorted
	changes map[string][]*change // by key, in the order of revisions
	active  map[string]int64     // keys with changes after the floor, and the revision of the first
	wipes   []wipe
	covered []span                // revisions that an unfiltered watch of all keys delivered completely
	writers map[int64]*history.Op // acknowledged writes by revision; if several have the same, the one that was called first
	unsure  []*history.Op         // transactions of unknown outcome that may have deleted keys
	watches []*watched            // by ID: those that are open, or have responses after the floor
	floor   int64

	byID          map[int]*watched
	unopened      []*history.Watch
	collects      bool // the outline has no responses of its own
	coveredBefore []span
	mayWipe       map[wipe]bool // those without a revision
	deleted       []spot        // keys that were deleted up to the floor, the first one first
	keepDeleted   int
	dropped       int64 // keys that were deleted up to this revision may be gone altogether
	newKeys       []string
	news          discoveries
}

// discoveries is what some records have added to a chronicle.
type discoveries struct {
	changes []*change
	clashes []clash // in the order of revisions, once they are due
}

func (d *discoveries) add(more discoveries) {
	d.changes, d.clashes = append(d.changes, more.changes...), append(d.clashes, more.clashes...)
}

// change is what happened to a key at a revision.
type change struct {
	key string
	rev int64
	sighting
	votes    int32 // how many more sources saw this than something else
	clashed  bool
	answered bool    // an operation saw the same, and not only watches
	got      *stream // that has delivered it; only the check of watches uses this

	// A change up to the floor is old. It stands for what is forgotten about its key.
	old     bool
	twofold bool  // see chronicle.twofold
	leased  bool  // an earlier put was under a lease
	wiped   int64 // the first revision after it that may have deleted the key unseen; 0 = none
}

// sighting is what one source saw of a change.
type sighting struct {
	kv     *history.KV // of a put; nil for a deletion
	by     source
	full   bool // kv's create revision, version and lease are known
	hidden bool // kv's value is not known
}

// source is the operation or watch that saw a change.
type source struct {
	watch *history.Watch
	op    *history.Op // nil if it is forgotten
	id    int         // the operation's
}

// spot is a key at a revision.
type spot struct {
	rev int64
	key string
}

// clash is two sources that saw different changes of a key at a revision. Only the first two are kept.
type clash struct{ a, b *change }

// wipe is a deletion that doesn't show which keys it deleted, or whether it did. Its revision is zero if it may have happened at any time, or never.
type wipe struct {
	key, end string
	rev      int64
}

// span is revisions from first to last, both included.
type span struct{ first, last int64 }

func newChronicle(s *history.Stream) *chronicle {
	h := s.Outline
	if !s.InMemory() {
		own := *h
		own.Watches, h = slices.Clone(h.Watches), &own
	}
	return &chronicle{h: h, changes: map[string][]*change{}, active: map[string]int64{}, writers: map[int64]*history.Op{},
		byID: map[int]*watched{}, unopened: unopened(h), collects: !s.InMemory(), mayWipe: map[wipe]bool{}, keepDeleted: 4 * s.PieceSize()}
}

// chronicleOf returns that of a whole history, which the checks that need one share.
func chronicleOf(lim Limits, h *history.History) *chronicle {
	return verdict.Share(lim, "chronicle", func() (*chronicle, bool) {
		c := newChronicle(h.Stream())
		c.enter(h.Piece())
		return c, true
	})
}

// enter adds the next piece of the history, and returns what was new in it.
func (c *chronicle) enter(p *history.Piece) discoveries {
	for _, op := range p.Ops {
		c.operation(op)
	}
	c.open(p.Until)
	for _, d := range p.Responses {
		c.response(d)
	}
	c.cover()
	slices.Sort(c.newKeys)
	c.keys, c.newKeys = merged(c.keys, c.newKeys), nil
	news := c.news
	c.news = discoveries{}
	return news
}

// merged returns a sorted list with those of another one.
func merged(list, more []string) []string {
	old := len(list)
	list = append(list, more...)
	for n := len(more); n > 0; n-- {
		at, _ := slices.BinarySearch(list[:old], more[n-1])
		copy(list[at+n:], list[at:old])
		list[at+n-1], old = more[n-1], at
	}
	return list
}

// makeDue prepares what is judged in the next step.
func (c *chronicle) makeDue(heard []history.Delivery, news *discoveries) {
	for _, d := range heard {
		if w := c.byID[d.Watch.ID]; w != nil {
			w.due++
		}
	}
	news.clashes = slices.DeleteFunc(news.clashes, func(x clash) bool { return (x.a.kv == nil) != (x.b.kv == nil) && c.twofold(x.a.key, x.a.rev) })
	slices.SortFunc(news.clashes, func(a, b clash) int { return cmp.Or(cmp.Compare(a.a.rev, b.a.rev), cmp.Compare(a.a.key, b.a.key)) })
}

// operation adds what an answer shows, and what it says was done.
func (c *chronicle) operation(op *history.Op) {
	by, rev := source{op: op, id: op.ID}, op.Result.Header.Revision
	if op.Result.Outcome == history.OK && rev > 0 && op.Request.Kind != history.Get && certificate.Wrote(&op.Request, &op.Result) && c.writers[rev] == nil {
		c.writers[rev] = op
	}
	for req, res := range model.Answers(&op.Request, &op.Result) {
		for _, kvs := range [2][]history.KV{res.KVs, res.Prev} {
			for j := range kvs {
				c.shown(&kvs[j], by, req.KeysOnly)
			}
		}
		if op.Result.Outcome == history.OK {
			c.done(req, res, rev, by)
		}
	}
	if op.Result.Outcome != history.Unknown {
		return
	}
	deletes := false
	verdict.EachDelete(&op.Request, func(key, end string) {
		deletes = true
		c.wipe(wipe{key: key, end: end})
	})
	if op.Request.Kind == history.Txn && deletes {
		c.unsure = append(c.unsure, op)
	}
}

func (c *chronicle) wipe(w wipe) {
	if w.rev == 0 {
		if c.mayWipe[w] {
			return
		}
		c.mayWipe[w] = true
	}
	c.wipes = append(c.wipes, w)
}

// done adds what an acknowledged request wrote.
func (c *chronicle) done(req *history.Request, res *history.Result, rev int64, by source) {
	switch {
	case req.Kind == history.Put, req.Kind == history.Append, req.Kind == history.CAS && res.Succeeded:
		kv := &history.KV{Key: req.Key, Value: req.Value, Mod: rev, Lease: req.Lease}
		c.add(req.Key, rev, sighting{kv: kv, by: by, hidden: req.Kind == history.Append}) // of an append, the whole value is not known
	case req.Kind != history.Delete || res.Deleted == 0:
	case req.End == "":
		c.add(req.Key, rev, sighting{by: by})
	case int64(len(res.Prev)) == res.Deleted:
		for j := range res.Prev {
			c.add(res.Prev[j].Key, rev, sighting{by: by})
		}
	default:
		c.wipe(wipe{req.Key, req.End, rev})
	}
}

// shown adds a pair that a source saw.
func (c *chronicle) shown(kv *history.KV, by source, hidden bool) {
	c.add(kv.Key, kv.Mod, sighting{kv: kv, by: by, full: kv.Version > 0, hidden: hidden})
}

// add records what a source saw of a key at a revision. What most sources saw wins, by Boyer and Moore's vote ("MJRTY", 1981).
func (c *chronicle) add(key string, rev int64, seen sighting) {
	if rev <= 0 {
		return
	}
	changes := c.changes[key]
	n := countUpTo(changes, rev)
	if n == 0 || changes[n-1].rev != rev {
		// Among forgotten revisions, a change would lack those around it. It only counts if it is the key's last one there.
		if rev > c.floor || n == countUpTo(changes, c.floor) && (n > 0 || rev > c.dropped) {
			c.insert(changes, n, &change{key: key, rev: rev, sighting: seen, votes: 1, answered: seen.by.watch == nil})
		}
		return
	}
	x := changes[n-1]
	if x.agrees(seen) {
		x.answered = x.answered || seen.by.watch == nil
		if x.votes++; !seen.hidden && (x.hidden || seen.full && !x.full) {
			c.replace(x, seen) // it says more
		}
		return
	}
	if !x.clashed {
		x.clashed = true
		kept := *x // which may be replaced
		c.news.clashes = append(c.news.clashes, clash{&kept, &change{key: key, rev: rev, sighting: seen}})
	}
	if x.votes--; x.votes < 0 {
		x.votes, x.answered = 1, seen.by.watch == nil
		c.replace(x, seen)
	}
}

// insert adds a change at its place among those of its key.
func (c *chronicle) insert(changes []*change, at int, x *change) {
	if len(changes) == 0 {
		c.newKeys = append(c.newKeys, x.key)
	}
	if at == 0 || changes[at-1].old {
		c.active[x.key] = x.rev
	}
	c.changes[x.key] = slices.Insert(changes, at, x)
	c.news.changes = append(c.news.changes, x)
}

func (c *chronicle) replace(x *change, seen sighting) {
	if x.sighting = seen; x.old {
		twofold := x.twofold
		x.old = false
		c.age(x)
		x.twofold = twofold
	}
}

// agrees reports whether two sightings can be of the same change.
func (a sighting) agrees(b sighting) bool {
	if a.kv == b.kv {
		return true // watches on several members may share their events
	}
	if a.kv == nil || b.kv == nil {
		return false
	}
	if !a.hidden && !b.hidden && a.kv.Value != b.kv.Value {
		return false
	}
	if !a.full || !b.full {
		return true
	}
	// etcd answers a request for keys alone from its index, which does not know leases.
	return a.kv.Create == b.kv.Create && a.kv.Version == b.kv.Version && (a.kv.Lease == b.kv.Lease || a.hidden || b.hidden)
}
