package keys

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/broken"
	"github.com/whitewater-kv/whitewater/checker/internal/doubt"
	"github.com/whitewater-kv/whitewater/checker/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/model"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// durable judges that what was acknowledged is still there at the end: every final read of a key, through every member, shows the last
// acknowledged write or a later one. The check "watch" covers writes that were overwritten since: it compares each member's replay of all
// changes with them.
//
// It looks at the final reads first. Then each write only has to be compared with what they showed of its key.
type durable struct {
	*check.Findings
	rules certificate.Rules
	keys  map[string]*finalKey // nil before the first step
	lists []*history.Op        // final reads that show all keys of a range
	wiped model.Keys           // ranges that were deleted without a list of the keys in them
	acked int

	mayHideLosses bool // the final reads of some key don't account for all of its acknowledged writes

	crowded      int // the number of keys at which those that are gone are judged and forgotten
	named, reads int // keys that were judged, and their final reads
	unread       map[history.NodeID]int
}

// Durable starts the check "durable".
func Durable(w *check.Window) check.Follower {
	return &durable{Findings: w.Findings("durable"), rules: w.Rules, wiped: model.NewKeys(), unread: map[history.NodeID]int{}}
}

func (d *durable) Step(ctx context.Context, w *check.Window) {
	if d.keys == nil {
		finals, err := w.Stream.Finals(ctx)
		w.Fail(ctx, err)
		d.keys = map[string]*finalKey{}
		for _, op := range finals {
			d.read(op)
		}
	}
	for _, op := range w.Due {
		if op.Request.Kind != history.Get {
			d.write(op)
		}
		if d.isCurrentRead(op) {
			d.Filed.CurrentReads = true
		}
	}
	if len(d.keys) > d.crowded+w.Stream.PieceSize() && !w.Last {
		d.judgeKeys(func(name string, k *finalKey) bool { return k.over < w.Until && d.gone(name, k) })
		d.crowded = 2 * len(d.keys)
	}
}

// isCurrentRead reports whether an operation is a successful read of the load that must return the latest write.
func (d *durable) isCurrentRead(op *history.Op) bool {
	req := &op.Request
	if op.Stage != history.Load || op.Result.Outcome != history.OK {
		return false
	}
	mayBeStale := req.Revision != 0 || req.Local() && d.History.Meta.Judge != "linearizable"
	return certificate.OnKeys(req.Kind) && req.ReadOnly() && !mayBeStale
}

// gone reports whether no final read shows a key, and none has to.
func (d *durable) gone(name string, k *finalKey) bool {
	return len(k.answers) == 1 && k.last != nil && (k.leased || k.last.kind == history.Delete || d.wiped.Has(name))
}

func (d *durable) Result(context.Context, *check.Window) verdict.Result {
	d.judgeKeys(func(string, *finalKey) bool { return true })
	for _, node := range slices.Sorted(maps.Keys(d.unread)) { // it may have lost anything
		d.Need(doubt.MissingFinalReads, history.Coverage{Name: "final-reads", Node: node, Needed: d.named, Got: d.named - d.unread[node],
			Gap: fmt.Sprintf("%d of %d keys were not read at the end through %s", d.unread[node], d.named, node)})
	}
	if len(d.unread) == 0 && d.acked > 0 {
		d.Need(doubt.MissingFinalReads, history.Coverage{Name: "final-reads", Needed: d.named, Got: d.named})
	}
	res := d.Done(d.acked, fmt.Sprintf("%s accounted for: %s", verdict.Count(d.acked, "acknowledged write"), verdict.Count(d.reads, "final read")), "no write was acknowledged")
	res.Keys = d.named
	res.LostWritesExact = d.acked > 0 && !d.mayHideLosses
	return res
}

// judgeKeys judges some of the keys, and forgets them.
func (d *durable) judgeKeys(which func(string, *finalKey) bool) {
	var names []string
	for name, k := range d.keys {
		if which(name, k) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	d.absences(names)
	for _, name := range names {
		if k := d.keys[name]; k.last != nil {
			d.reads += d.judge(name, k)
		}
		delete(d.keys, name)
	}
	d.named += len(names)
}

// finalKey is what is known of one key.
type finalKey struct {
	answers []answer      // what final reads may show; the first is that the key is absent
	last    *lastWrite    // that was acknowledged
	over    time.Duration // when all writes were over
	writes  int           // that took effect, or may have
	leased  bool          // the end of a lease may have removed it
}

// lastWrite is what has to be known of the operation that wrote a key last, and of its request for that key.
type lastWrite struct {
	id             int
	rev            int64
	call, returned time.Duration
	kind           history.Kind
	value          string
}

// answer is something that final reads showed of a key.
type answer struct {
	absent bool
	value  string
	rev    int64         // of the pair, or of the last delete; 0: not known
	over   time.Duration // when all that can have left it was over; -1: nothing can
	reads  []*history.Op
	newer  int // acknowledged writes that were sent after over, and so should have replaced it
}

func (d *durable) at(name string) *finalKey {
	k := d.keys[name]
	if k == nil {
		k = &finalKey{answers: []answer{{absent: true, over: -1}}}
		d.keys[name] = k
	}
	return k
}

// read records what an operation read at the end.
func (d *durable) read(op *history.Op) {
	req := &op.Request
	if op.Stage != history.Final || op.Result.Outcome != history.OK || req.Revision != 0 || req.KeysOnly || req.CountOnly || req.Options != nil {
		return
	}
	for _, kv := range op.Result.KVs {
		k := d.at(kv.Key)
		i := slices.IndexFunc(k.answers, func(a answer) bool { return !a.absent && a.value == kv.Value && a.rev == kv.Mod })
		if i < 0 {
			i = len(k.answers)
			k.answers = append(k.answers, answer{value: kv.Value, rev: kv.Mod, over: -1})
		}
		k.answers[i].reads = append(k.answers[i].reads, op)
	}
	if req.Kind == history.Get || req.Kind == history.Range && !op.Result.More {
		d.lists = append(d.lists, op)
	}
}

// write records what an operation wrote, or may have written. Without its answer, nothing is known of what a nested transaction did.
func (d *durable) write(op *history.Op) {
	known := op.Result.Outcome == history.OK
	for i, sub := range model.Side(&op.Request, op.Result.Succeeded) {
		known = known && (sub.Kind != history.Txn || i < len(op.Result.Responses))
	}
	if known {
		for req, res := range model.Done(&op.Request, &op.Result) {
			d.wrote(op, req, res)
		}
	} else if op.Result.Outcome != history.Fail {
		for req := range model.Requests(&op.Request) {
			d.wrote(op, req, nil)
		}
	}
}

// wrote records a request that was carried out, or may have been if there is no answer.
func (d *durable) wrote(op *history.Op, req *history.Request, res *history.Result) {
	switch {
	case req.Kind == history.Txn || !certificate.OnKeys(req.Kind) || req.ReadOnly() || d.rules.Exempt(req.Key):
		return
	case req.Kind == history.CAS && res != nil && !res.Succeeded:
		return
	case req.End != "":
		if res == nil || int(res.Deleted) != len(res.Prev) {
			d.wiped.Ranges[[2]string{req.Key, req.End}] = true
			return
		}
		for _, kv := range res.Prev {
			d.wrote(op, &history.Request{Kind: history.Delete, Key: kv.Key}, res)
		}
		return
	}
	k, over := d.at(req.Key), verdict.Over(op)
	if res == nil {
		over = verdict.Forever
	} else if d.acked++; k.last == nil || !k.last.later(op.Result.Header.Revision, op.Call) {
		k.last = &lastWrite{id: op.ID, rev: op.Result.Header.Revision, call: op.Call, returned: op.Return, kind: req.Kind, value: req.Value}
	}
	k.writes++
	k.over, k.leased = max(k.over, over), k.leased || req.MayLease()
	for i := range k.answers {
		a := &k.answers[i]
		if !a.leftBy(req) {
			if res != nil && op.Call > a.over {
				a.newer++
			}
			continue
		}
		a.newer = 0
		if a.over = max(a.over, over); a.absent {
			a.rev = max(a.rev, op.Result.Header.Revision)
		}
	}
}

// leftBy reports whether a request can have left what was shown.
func (a *answer) leftBy(req *history.Request) bool {
	switch {
	case a.absent || req.Kind == history.Delete:
		return a.absent && req.Kind == history.Delete
	case req.Kind == history.Append:
		return strings.HasSuffix(a.value, req.Value)
	}
	return a.value == req.Value
}

// later reports whether an acknowledged write came after another one: by revision, or else because it was called later.
func (w *lastWrite) later(rev int64, at time.Duration) bool {
	if w.rev > 0 && rev > 0 {
		return w.rev > rev
	}
	return w.call > at
}

// absences records the keys that final reads didn't show.
func (d *durable) absences(names []string) {
	for _, op := range d.lists {
		from, _ := slices.BinarySearch(names, op.Request.Key)
		for _, name := range names[from:] {
			if !op.Request.Covers(name) {
				break
			}
			k := d.keys[name]
			if !slices.ContainsFunc(k.answers[1:], func(a answer) bool { return slices.Contains(a.reads, op) }) {
				k.answers[0].reads = append(k.answers[0].reads, op)
			}
		}
	}
}

// judge judges the final reads of one key, and returns how many there were.
func (d *durable) judge(name string, k *finalKey) (reads int) {
	var shown []*answer
	var finals []*history.Op
	for i := range k.answers {
		if a := &k.answers[i]; len(a.reads) > 0 {
			shown, finals = append(shown, a), append(finals, a.reads...)
		}
	}
	readEverywhere := true
	for _, node := range d.History.Meta.Nodes {
		if !slices.ContainsFunc(finals, func(op *history.Op) bool { return op.Node == node }) {
			d.unread[node]++
			readEverywhere = false
		}
	}
	if len(d.History.Meta.Nodes) == 0 && len(finals) == 0 {
		d.unread["any member"]++
	}
	removed := k.leased || d.wiped.Has(name) // perhaps, without a trace
	if readEverywhere {
		d.Filed.LostWrites += k.lostWrites(shown, removed)
	}
	if !readEverywhere || removed || !k.showsOnlyWrite(shown) {
		d.mayHideLosses = true
	}
	for _, a := range shown {
		i := slices.IndexFunc(a.reads, func(op *history.Op) bool { return op.Call > k.last.returned })
		switch {
		case a.absent && (removed || a.over == verdict.Forever):
		case a.hiddenBehind(shown, finals) != nil && (!a.absent && a.over < 0 || i >= 0 && k.last.later(a.rev, a.over)):
			d.differ(name, a.hiddenBehind(shown, finals), a, finals)
			return len(finals)
		case !a.absent && a.over < 0:
			d.Fail(verdict.OfOps(broken.FinalNeverWritten, a.reads[0].ID).About(name), fmt.Sprintf("key %s: at the end op %d found %s at %s, which was never written", name, a.reads[0].ID, a, a.reads[0].Answerer()), copied(finals))
			return len(finals)
		case i >= 0 && k.last.later(a.rev, a.over):
			d.Fail(verdict.OfOps(broken.Lost, a.reads[i].ID, k.last.id).About(name), fmt.Sprintf("key %s: at the end op %d found %s at %s, but op %d had been acknowledged (%s)", name, a.reads[i].ID, a, a.reads[i].Answerer(),
				k.last.id, k.last), append(copied(finals), check.Forgotten(k.last.id)))
			return len(finals)
		}
	}
	written := slices.ContainsFunc(finals, func(op *history.Op) bool { return op.Call <= k.over })
	if len(shown) > 1 && !removed && !written {
		d.differ(name, shown[0], shown[1], finals)
	}
	return len(finals)
}

// lostWrites returns how many acknowledged writes are newer than everything that any member showed after them.
func (k *finalKey) lostWrites(shown []*answer, removed bool) int {
	var counts []int
	for _, a := range shown {
		neverWritten := !a.absent && a.over < 0
		readAfterwards := slices.ContainsFunc(a.reads, func(op *history.Op) bool { return op.Call > k.last.returned })
		if neverWritten || a.absent && removed || !readAfterwards {
			return 0
		}
		counts = append(counts, a.newer)
	}
	if len(counts) == 0 {
		return 0
	}
	return slices.Min(counts)
}

// showsOnlyWrite reports whether the key was written once, and its final reads agree on whether that write survived.
func (k *finalKey) showsOnlyWrite(shown []*answer) bool {
	if k.writes != 1 || k.last.kind == history.Delete || len(shown) != 1 {
		return false
	}
	a := shown[0]
	neverWritten := !a.absent && a.over < 0
	return !neverWritten && slices.ContainsFunc(a.reads, func(op *history.Op) bool { return op.Call > k.last.returned })
}

func (d *durable) differ(name string, a, b *answer, finals []*history.Op) {
	d.Fail(verdict.OfOps(broken.FinalMembersDiffer, a.reads[0].ID, b.reads[0].ID).About(name), fmt.Sprintf("key %s: at the end %s returned %s to op %d and %s returned %s to op %d",
		name,
		a.reads[0].Answerer(), a, a.reads[0].ID, b.reads[0].Answerer(), b, b.reads[0].ID), copied(finals))
}

// hiddenBehind returns the answer of the usual reads, if only reads of a member's own state gave this one. The store hasn't lost anything
// then, but that member has other data.
func (a *answer) hiddenBehind(shown []*answer, finals []*history.Op) *answer {
	usual := func(a *answer) bool {
		return slices.ContainsFunc(a.reads, func(op *history.Op) bool { return !ofOwnState(op, finals) })
	}
	if i := slices.IndexFunc(shown, usual); i >= 0 && !usual(a) {
		return shown[i]
	}
	return nil
}

// ofOwnState reports whether one of a key's final reads asked for a member's own state. If a store only has stale reads, all are
// serializable, and the usual one is the first through each member.
func ofOwnState(read *history.Op, finals []*history.Op) bool {
	return read.Request.Serializable && slices.ContainsFunc(finals, func(other *history.Op) bool {
		return !other.Request.Serializable || other.Node == read.Node && other.Call < read.Call
	})
}

func (a *answer) String() string {
	value := verdict.ClipText(a.value, verdict.ValueShown)
	switch {
	case a.absent:
		return "absent"
	case a.rev > 0:
		return fmt.Sprintf("%s (revision %d)", value, a.rev)
	}
	return value
}

// String says what the write did.
func (w *lastWrite) String() string {
	did := "wrote " + verdict.ClipText(w.value, verdict.ValueShown)
	switch w.kind {
	case history.Delete:
		did = "deleted"
	case history.Append:
		did = "wrote …" + verdict.ClipText(w.value, verdict.ValueShown)
	}
	if w.rev > 0 {
		did += fmt.Sprintf(", revision %d", w.rev)
	}
	return did
}

func copied(ops []*history.Op) (all []history.Op) {
	for _, op := range ops {
		all = append(all, *op)
	}
	return all
}
