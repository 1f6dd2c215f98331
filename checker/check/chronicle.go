package check

import (
	"cmp"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// Chronicle is the store's history by key and revision, as clients saw it: in watches, in answers, and by what they wrote. No single source
// is trusted. If sources differ about a change, most of them decide, and the difference is kept as a clash.
//
// It has every change after its floor. Of earlier ones, it has only each key's last.
type Chronicle struct {
	History *history.History     // the outline, with the responses that are remembered
	Keys    []string             // sorted
	Changes map[string][]*Change // by key, in the order of revisions
	Active  map[string]int64     // keys with changes after the floor, and the revision of the first
	wipes   []wipe
	covered []span                // revisions that an unfiltered watch of all keys delivered completely
	Writers map[int64]*history.Op // acknowledged writes by revision; if several have the same, the one that was called first
	unsure  []*history.Op         // transactions of unknown outcome that may have deleted keys
	Watches []*Watched            // by ID: those that are open, or have responses after the floor
	Floor   int64

	byID          map[int]*Watched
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
	Changes []*Change
	Clashes []Clash // in the order of revisions, once they are due
}

// Change is what happened to a key at a revision.
type Change struct {
	Key string
	Rev int64
	Sighting
	// FirstSeen is when a client first saw this. The sighting is the most detailed one, and may be as late as a final read.
	FirstSeen time.Duration

	votes    int32 // how many more sources saw this than something else
	clashed  bool
	Answered bool           // an operation saw the same, and not only watches
	Got      *history.Watch // the watch that is known to have delivered it; only the check of watches uses this

	// A change up to the floor is old. It stands for what is forgotten about its key.
	Old     bool
	twofold bool  // see chronicle.twofold
	leased  bool  // an earlier put was under a lease
	wiped   int64 // the first revision after it that may have deleted the key unseen; 0 = none
}

// Sighting is what one source saw of a change.
type Sighting struct {
	KV     *history.KV // of a put; nil for a deletion
	By     Source
	Full   bool // kv's create revision, version and lease are known
	Hidden bool // kv's value is not known
}

// Source is the operation or watch that saw a change.
type Source struct {
	Watch *history.Watch
	Op    *history.Op   // nil if it is forgotten
	id    int           // the operation's
	at    time.Duration // when the response arrived
}

// spot is a key at a revision.
type spot struct {
	rev int64
	key string
}

// Clash is two sources that saw different changes of a key at a revision. Only the first two are kept.
type Clash struct {
	A, B    *Change
	Twofold bool // one saw a put and the other a deletion, and a transaction may have done both
}

// wipe is a deletion that doesn't show which keys it deleted, or whether it did. Its revision is zero if it may have happened at any time, or never.
type wipe struct {
	key, end string
	rev      int64
}

// span is revisions from first to last, both included.
type span struct{ First, Last int64 }

func newChronicle(s *history.Stream) *Chronicle {
	h := s.Outline
	if !s.InMemory() {
		own := *h
		own.Watches, h = slices.Clone(h.Watches), &own
	}
	return &Chronicle{History: h, Changes: map[string][]*Change{}, Active: map[string]int64{}, Writers: map[int64]*history.Op{},
		byID: map[int]*Watched{}, unopened: unopened(h), collects: !s.InMemory(), mayWipe: map[wipe]bool{}, keepDeleted: 4 * s.PieceSize()}
}

// ChronicleOf returns that of a whole history, which the checks that need one share.
func ChronicleOf(lim verdict.Limits, h *history.History) *Chronicle {
	return verdict.Share(lim, "chronicle", func() (*Chronicle, bool) {
		c := newChronicle(h.Stream())
		c.enter(h.Piece())
		return c, true
	})
}

// enter adds the next piece of the history, and returns what was new in it.
func (c *Chronicle) enter(p *history.Piece) discoveries {
	for _, op := range p.Ops {
		c.operation(op)
	}
	c.open(p.Until)
	for _, d := range p.Responses {
		c.response(d)
	}
	c.cover()
	slices.Sort(c.newKeys)
	c.Keys, c.newKeys = merged(c.Keys, c.newKeys), nil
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
func (c *Chronicle) makeDue(heard []history.Delivery, news *discoveries) {
	for _, d := range heard {
		if w := c.byID[d.Watch.ID]; w != nil {
			w.Due++
		}
	}
	for i, x := range news.Clashes {
		news.Clashes[i].Twofold = (x.A.KV == nil) != (x.B.KV == nil) && c.Twofold(x.A.Key, x.A.Rev)
	}
	slices.SortFunc(news.Clashes, func(a, b Clash) int { return cmp.Or(cmp.Compare(a.A.Rev, b.A.Rev), cmp.Compare(a.A.Key, b.A.Key)) })
}

// operation adds what an answer shows, and what it says was done.
func (c *Chronicle) operation(op *history.Op) {
	if showsNoRevision(op) {
		return
	}
	by, rev := Source{Op: op, id: op.ID, at: op.Return}, op.Result.Header.Revision
	if op.Result.Outcome == history.OK && rev > 0 && op.Request.Kind != history.Get && certificate.Wrote(&op.Request, &op.Result) && c.Writers[rev] == nil {
		c.Writers[rev] = op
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

// showsNoRevision is a quick test for the gets and puts of a store without revisions, which add nothing.
func showsNoRevision(op *history.Op) bool {
	res := &op.Result
	if kind := op.Request.Kind; kind != history.Get && kind != history.Put || res.Outcome != history.OK {
		return false
	}
	return res.Header.Revision == 0 && len(res.Prev) == 0 && (len(res.KVs) == 0 || len(res.KVs) == 1 && res.KVs[0].Mod == 0)
}

func (c *Chronicle) wipe(w wipe) {
	if w.rev == 0 {
		if c.mayWipe[w] {
			return
		}
		c.mayWipe[w] = true
	}
	c.wipes = append(c.wipes, w)
}

// done adds what an acknowledged request wrote.
func (c *Chronicle) done(req *history.Request, res *history.Result, rev int64, by Source) {
	switch {
	case req.Kind == history.Put, req.Kind == history.Append, req.Kind == history.CAS && res.Succeeded:
		kv := &history.KV{Key: req.Key, Value: req.Value, Mod: rev, Lease: req.Lease}
		c.add(req.Key, rev, Sighting{KV: kv, By: by, Hidden: req.Kind == history.Append}) // of an append, the whole value is not known
	case req.Kind != history.Delete || res.Deleted == 0:
	case req.End == "":
		c.add(req.Key, rev, Sighting{By: by})
	case int64(len(res.Prev)) == res.Deleted:
		for j := range res.Prev {
			c.add(res.Prev[j].Key, rev, Sighting{By: by})
		}
	default:
		c.wipe(wipe{req.Key, req.End, rev})
	}
}

// shown adds a pair that a source saw.
func (c *Chronicle) shown(kv *history.KV, by Source, hidden bool) {
	c.add(kv.Key, kv.Mod, Sighting{KV: kv, By: by, Full: kv.Version > 0, Hidden: hidden})
}

// add records what a source saw of a key at a revision. What most sources saw wins, by Boyer and Moore's vote ("MJRTY", 1981).
func (c *Chronicle) add(key string, rev int64, seen Sighting) {
	if rev <= 0 {
		return
	}
	changes := c.Changes[key]
	n := CountUpTo(changes, rev)
	if n == 0 || changes[n-1].Rev != rev {
		// Among forgotten revisions, a change would lack those around it. It only counts if it is the key's last one there.
		if rev > c.Floor || n == CountUpTo(changes, c.Floor) && (n > 0 || rev > c.dropped) {
			c.insert(changes, n, &Change{Key: key, Rev: rev, Sighting: seen, FirstSeen: seen.By.at, votes: 1, Answered: seen.By.Watch == nil})
		}
		return
	}
	x := changes[n-1]
	if x.Agrees(seen) {
		x.FirstSeen = min(x.FirstSeen, seen.By.at)
		x.Answered = x.Answered || seen.By.Watch == nil
		if x.votes++; !seen.Hidden && (x.Hidden || seen.Full && !x.Full) {
			c.replace(x, seen) // it says more
		}
		return
	}
	if !x.clashed {
		x.clashed = true
		kept := *x // which may be replaced
		c.news.Clashes = append(c.news.Clashes, Clash{A: &kept, B: &Change{Key: key, Rev: rev, Sighting: seen, FirstSeen: seen.By.at}})
	}
	if x.votes--; x.votes < 0 {
		x.votes, x.FirstSeen, x.Answered = 1, seen.By.at, seen.By.Watch == nil
		c.replace(x, seen)
	}
}

// insert adds a change at its place among those of its key.
func (c *Chronicle) insert(changes []*Change, at int, x *Change) {
	if len(changes) == 0 {
		c.newKeys = append(c.newKeys, x.Key)
	}
	if at == 0 || changes[at-1].Old {
		c.Active[x.Key] = x.Rev
	}
	c.Changes[x.Key] = slices.Insert(changes, at, x)
	c.news.Changes = append(c.news.Changes, x)
}

func (c *Chronicle) replace(x *Change, seen Sighting) {
	if x.Sighting = seen; x.Old {
		twofold := x.twofold
		x.Old = false
		c.age(x)
		x.twofold = twofold
	}
}

// Agrees reports whether two sightings can be of the same change.
func (a Sighting) Agrees(b Sighting) bool {
	if a.KV == b.KV {
		return true // watches on several members may share their events
	}
	if a.KV == nil || b.KV == nil {
		return false
	}
	if !a.Hidden && !b.Hidden && a.KV.Value != b.KV.Value {
		return false
	}
	if !a.Full || !b.Full {
		return true
	}
	// etcd answers a request for keys alone from its index, which does not know leases.
	return a.KV.Create == b.KV.Create && a.KV.Version == b.KV.Version && (a.KV.Lease == b.KV.Lease || a.Hidden || b.Hidden)
}
