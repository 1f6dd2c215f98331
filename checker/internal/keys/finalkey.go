package keys

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// finalKey is what the check "durable" knows of one key. There can be millions, so it keeps no operations and no large values.
type finalKey struct {
	answers []answer      // what final reads may show; the first is that the key is absent
	reads   []finalRead   // of all answers
	last    lastWrite     // that was acknowledged
	over    time.Duration // when all writes were over
	writes  uint32        // that took effect, or may have
	acked   bool          // there is a last write
	leased  bool          // the end of a lease may have removed it
}

// lastWrite is what has to be known of the operation that wrote a key last, and of its request for that key.
type lastWrite struct {
	id             int
	rev            int64
	call, returned time.Duration
	kind           history.Kind
	text           string // the beginning of its value
}

// answer is something that final reads showed of a key.
type answer struct {
	hash   uint64        // of the value
	text   string        // its beginning, or all of it; see finalReads.abridged
	rev    int64         // of the pair, or of the last delete; 0: not known
	over   time.Duration // when all that can have left it was over; -1: nothing can
	newer  uint32        // acknowledged writes that were sent after over, and so should have replaced it
	absent bool
}

// shownAnswer is an answer with the reads that gave it.
type shownAnswer struct {
	*answer
	reads []finalRead
}

// newFinalKey has room for one value and one read in the same allocation, because the garbage collector visits each one.
func newFinalKey() *finalKey {
	k := &struct {
		finalKey
		answerRoom [2]answer
		readRoom   [1]finalRead
	}{}
	k.answers, k.reads = append(k.answerRoom[:0], answer{absent: true, over: -1}), k.readRoom[:0]
	return &k.finalKey
}

// beginningOf returns a copy of as much of a value as messages need.
func beginningOf(value string) string {
	characters := 0
	for at := range value {
		if characters > verdict.ValueShown {
			return strings.Clone(value[:at])
		}
		characters++
	}
	return strings.Clone(value)
}

// find returns the place of the answer that shows a pair, or -1.
func (k *finalKey) find(hash uint64, rev int64) int {
	return slices.IndexFunc(k.answers, func(a answer) bool { return !a.absent && a.hash == hash && a.rev == rev })
}

// acknowledge notes a write that has taken effect. hash is that of its value.
func (k *finalKey) acknowledge(op *history.Op, req *history.Request, hash uint64) {
	if k.acked && k.last.later(op.Result.Header.Revision, op.Call) {
		return
	}
	k.acked = true
	k.last = lastWrite{id: op.ID, rev: op.Result.Header.Revision, call: op.Call, returned: op.Return, kind: req.Kind}
	if i := slices.IndexFunc(k.answers, func(a answer) bool { return !a.absent && a.hash == hash }); i >= 0 {
		k.last.text = k.answers[i].text
	} else {
		k.last.text = beginningOf(req.Value)
	}
}

// shown returns the answers that final reads gave, and all of those reads.
func (k *finalKey) shown() (shown []*shownAnswer, finals []finalRead) {
	slices.SortStableFunc(k.reads, func(a, b finalRead) int { return cmp.Or(cmp.Compare(a.answer, b.answer), cmp.Compare(a.call, b.call)) })
	for first, i := 0, 0; i < len(k.reads); i++ {
		if i+1 == len(k.reads) || k.reads[i+1].answer != k.reads[i].answer {
			shown = append(shown, &shownAnswer{&k.answers[k.reads[i].answer], k.reads[first : i+1]})
			first = i + 1
		}
	}
	return shown, k.reads
}

func (k *finalKey) followsLastWrite(read finalRead) bool { return read.call > k.last.returned }

// leftBy reports whether a request can have left what was shown. hash is that of its value.
func (a *answer) leftBy(req *history.Request, hash uint64) bool {
	switch {
	case a.absent || req.Kind == history.Delete:
		return a.absent && req.Kind == history.Delete
	case req.Kind == history.Append:
		return strings.HasSuffix(a.text, req.Value)
	}
	return a.hash == hash
}

// later reports whether an acknowledged write came after another one: by revision, or else because it was called later.
func (w *lastWrite) later(rev int64, at time.Duration) bool {
	if w.rev > 0 && rev > 0 {
		return w.rev > rev
	}
	return w.call > at
}

func (a *answer) String() string {
	value := verdict.ClipText(a.text, verdict.ValueShown)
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
	did := "wrote " + verdict.ClipText(w.text, verdict.ValueShown)
	switch w.kind {
	case history.Delete:
		did = "deleted"
	case history.Append:
		did = "wrote …" + verdict.ClipText(w.text, verdict.ValueShown)
	}
	if w.rev > 0 {
		did += fmt.Sprintf(", revision %d", w.rev)
	}
	return did
}
