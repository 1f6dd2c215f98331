package registers

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// Checker checks all keys of a history. It is for one goroutine.
type Checker struct {
	translator
	keys   map[string]slot
	behind []*register // those with steps that haven't been replayed
	spare  []*register

	ranges      *certificate.Ranges
	ranged      bool            // a range was taken as a read of each key
	unconfirmed bool            // one of those wasn't final, so a later operation may overlap it
	sorted      []string        // the keys, from then on
	added       bool            // some of them aren't in their places yet
	foreign     map[string]bool // keys that a range has shown, and that no request had named

	steps           int
	failures        []Failure
	failed, skipped int             // keys
	tooHard         map[string]bool // the keys that have needed too many states
	forgetful       map[string]bool // the keys that were too hard for an earlier checker
	tangled         bool            // a request has covered a range of keys, which ends the check

	lastReturn time.Duration // of all operations so far
	lastBatch  time.Duration // when the last transaction of puts returned
	overlapped bool          // another operation may have overlapped such a transaction
}

// slot is what is kept of a key. Most keys have no operation in flight, and need nothing but their value.
type slot struct {
	value  value // unknown = the key was given up
	active *register
}

// unknown is the value of a key that has failed, was too hard, or has operations which registers don't have.
const unknown = none

// Failure is a key for which no linearization was found.
type Failure struct {
	Key      string
	Suspects []*history.Op // their responses couldn't be explained; the likeliest comes first
	Until    time.Duration // no operation that was called from then on is involved
	Certain  bool          // no linearization exists
}

// maxFailures limits the failures that are described. The others are only counted.
const maxFailures = 64

// New returns a checker for a store that starts empty. The rules must have learned from each operation before it is added.
func New(rules certificate.Rules) *Checker {
	return &Checker{translator: newTranslator(rules), keys: map[string]slot{}, tooHard: map[string]bool{}, lastReturn: beginning, lastBatch: beginning,
		ranges: certificate.NewRanges(), foreign: map[string]bool{}}
}

// Retry returns a checker for another pass over the same history. For the keys that were too hard, it assumes that all but the latest
// writes of unknown outcome will never take effect. That can only rule out linearizations, so a key that passes is linearizable.
func (c *Checker) Retry() *Checker {
	again := New(c.rules)
	again.forgetful = c.tooHard
	return again
}

// Add takes the next operation, in the order of calls. It keeps the operation until that has been replayed.
func (c *Checker) Add(op *history.Op) {
	if c.tangled {
		return
	}
	separable := c.ranges.Add(op)
	if c.unconfirmed && c.ranges.AnyRetracted() {
		c.tangle()
		return
	}
	if !c.rules.Judged(op) {
		certificate.Named(&op.Request, c.claim)
		return
	}
	c.overlapped = c.overlapped || op.Call <= c.lastBatch
	req := &op.Request
	switch {
	case isSingle(req):
		c.enqueue(req.Key, c.stepOf(op, req, &op.Result))
	case req.Kind == history.Range && op.Stage == history.Final && isPlain(req):
		c.addRange(op)
	case separable:
		c.unconfirmed = true
		c.addRange(op)
	case isBatch(op) && op.Call > c.lastBatch:
		c.addBatch(op)
	default:
		c.skip(req)
	}
	c.lastReturn = max(c.lastReturn, verdict.Over(op))
}

// claim notes a key that only an operation without a step names, such as a failed put. A range must not show a value for it.
func (c *Checker) claim(key string) {
	switch _, known := c.keys[key]; {
	case known, c.rules.Exempt(key):
	case c.foreign[key]:
		c.skipKey(key)
	default:
		c.keys[strings.Clone(key)] = slot{value: absent}
		c.list(key)
	}
}

// list notes a key that a request has named for the first time. An earlier range that didn't show the key needs no step for it,
// because the key was absent when that range was called.
func (c *Checker) list(key string) {
	if c.ranged {
		c.sorted, c.added = append(c.sorted, strings.Clone(key)), true
	}
}

// addBatch adds a transaction of puts, such as a benchmark's preload. Its keys are only independent if they agree on the moment at which it
// takes effect. Any moment will do unless other operations overlap it, so its call is taken.
func (c *Checker) addBatch(op *history.Op) {
	c.overlapped = c.overlapped || op.Call <= c.lastReturn
	c.lastBatch = op.Return
	for i := range op.Request.Then {
		put := &op.Request.Then[i]
		s := c.stepOf(op, put, model.Answer(&op.Result, i))
		s.end = s.call
		c.enqueue(put.Key, s)
	}
}

// addRange adds a range read that says the same as a single read of each key that it covers.
func (c *Checker) addRange(op *history.Op) {
	if !c.ranged {
		c.sorted = slices.Sorted(maps.Keys(c.keys))
	} else if c.added {
		slices.Sort(c.sorted)
	}
	c.ranged, c.added = true, false
	for _, kv := range op.Result.KVs {
		if _, known := c.keys[kv.Key]; !known {
			c.foreign[strings.Clone(kv.Key)] = true
		}
	}
	shown, covered := op.Result.KVs, model.Within(c.sorted, op.Request.Key, op.Request.End)
	if !certificate.IsWellFormedRange(op) {
		for _, key := range covered {
			c.skipKey(key)
		}
		return
	}
	cutOff := op.Result.More || op.Request.Limit > 0 && int64(len(shown)) == op.Request.Limit
	for _, key := range covered {
		for len(shown) > 0 && shown[0].Key < key { // another client's
			shown = shown[1:]
		}
		if len(shown) == 0 && cutOff {
			return
		}
		read := step{id: op.ID, op: op, call: op.Call, end: op.Return, sees: absent}
		if len(shown) > 0 && shown[0].Key == key {
			read.sees = c.valueOf(shown[0].Value)
		}
		c.enqueue(key, read)
	}
}

// skip gives up the keys of a request that isn't one of a register.
func (c *Checker) skip(req *history.Request) {
	certificate.Named(req, c.skipKey)
	hasRange := func(compare history.Compare) bool { return compare.End != "" }
	for sub := range model.Requests(req) {
		if sub.End != "" || slices.ContainsFunc(sub.If, hasRange) {
			c.tangle()
		}
	}
}

func (c *Checker) tangle() { c.tangled, c.keys, c.behind = true, nil, nil }

func (c *Checker) skipKey(key string) {
	at, known := c.keys[key]
	if known && at.value == unknown {
		return
	}
	if at.active != nil {
		at.active.queue = nil
	}
	c.keys[strings.Clone(key)] = slot{value: unknown}
	c.skipped++
}

func (c *Checker) enqueue(key string, s step) {
	at, known := c.keys[key]
	switch {
	case !known && c.rules.Exempt(key):
		return
	case !known && c.foreign[key]:
		c.skipKey(key)
		return
	case !known:
		at.value = absent
		c.list(key)
	case at.value == unknown:
		return
	}
	c.steps++
	if known && at.active == nil && s.isRead() && s.accepts(at.value) {
		return
	}
	if at.active == nil {
		at.active = c.activate(strings.Clone(key), at.value)
		c.keys[at.active.key] = at
	}
	if len(at.active.queue) == 0 {
		c.behind = append(c.behind, at.active)
	}
	at.active.enqueue(new(s))
}

func (c *Checker) activate(key string, current value) *register {
	r := &register{}
	if last := len(c.spare) - 1; last >= 0 {
		r, c.spare = c.spare[last], c.spare[:last]
	}
	r.reset(key, current)
	r.forgetful = c.forgetful[key]
	return r
}

// Advance replays as much as it can. All operations that were called before until must have been added. After the last operation, that
// is history.Forever.
func (c *Checker) Advance(until time.Duration) {
	c.behind = slices.DeleteFunc(c.behind, func(r *register) bool {
		if len(r.queue) == 0 { // its key was skipped
			return true
		}
		suspects := r.advance(until)
		switch {
		case r.credit < 0:
			c.skipKey(r.key)
			c.tooHard[r.key] = true
		case suspects != nil:
			c.fail(r, suspects, until)
			return true
		case r.isIdle():
			c.keys[r.key] = slot{value: r.states[0].value}
			c.spare = append(c.spare, r)
		}
		return len(r.queue) == 0
	})
}

func (c *Checker) fail(r *register, suspects []*history.Op, until time.Duration) {
	c.keys[r.key] = slot{value: unknown}
	c.failed++
	if len(c.failures) < maxFailures {
		certain := !r.incomplete && !c.overlapped && !c.ranged
		c.failures = append(c.failures, Failure{Key: r.key, Suspects: suspects, Until: until, Certain: certain})
	}
}

// Failures describes the first keys that have failed, and returns the number of all.
func (c *Checker) Failures() (first []Failure, total int) { return c.failures, c.failed }

// Passed reports whether a key's operations are linearizable, as far as they have been replayed.
func (c *Checker) Passed(key string) bool {
	at, known := c.keys[key]
	return !c.tangled && (!known || at.value != unknown)
}

// PassedKeys returns the number of keys that have passed, and whether all have.
func (c *Checker) PassedKeys() (n int, all bool) {
	if c.tangled {
		return 0, false
	}
	return len(c.keys) - c.failed - c.skipped, c.failed+c.skipped == 0
}

// TooHard reports whether a key was given up because it needed too many states.
func (c *Checker) TooHard() bool { return len(c.tooHard) > 0 }

// Steps returns how many reads and writes of single keys the checker has accepted.
func (c *Checker) Steps() int { return c.steps }
