package objects

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// SetPrefixes begin the keys of sets.
var SetPrefixes = []string{"set/", "lockset/", "locketcdset/"}

// Sets judges sets that are only added to: what was added, or was once seen, is in every later read; nothing is in a
// set twice; and everything in it was added. It follows Jepsen's set-full, element by element.
//
// A set is either a list under one key (set/all…, lockset/…/list, locketcdset/…/list) or one key for each element
// (set/e/…). A serializable read may miss what was added, unless such reads are judged as linearizable.
func Sets(ctx context.Context, h *history.History, lim verdict.Limits) verdict.Result {
	f := check.NewFindings("set", h, lim)
	if rules := lim.Rules(h); !rules.Names(SetPrefixes...) {
		return f.Done(0, "", "no set operations")
	}
	s := &sets{Findings: f, byName: map[string]*set{}}
	for i := range h.Ops {
		s.added(i)
	}
	s.eachAnswer(ctx, s.show)
	s.sort()
	s.eachAnswer(ctx, s.miss)
	s.conclude()
	if s.reads == 0 && len(s.elements) > 0 {
		f.Doubt("never-read", "no read of the set got a response: %s added", verdict.Count(len(s.elements), "element"))
	}
	if ctx.Err() != nil {
		f.Doubt("limit", "%s", verdict.Stopped(ctx))
	}
	return f.Done(s.reads+len(s.elements), fmt.Sprintf("%s, %s: nothing lost, stale, duplicated, or unexpected", verdict.Count(len(s.elements), "element"), verdict.Count(s.reads, "read")),
		"no set operations")
}

type sets struct {
	*check.Findings
	byName   map[string]*set
	elements []*element // of all sets
	answers  int        // how many were looked at
	reads    int
}

// set is a list, by its key, or all elements with keys of their own.
type set struct {
	byName map[string]*element
	sorted []*element
}

// element is the course of one element. Operations are places in the history; -1 is none.
type element struct {
	set, name string
	add       int           // the operation that added it, or tried to
	acked     bool          // some addition was acknowledged
	tried     bool          // some addition may have happened
	known     time.Duration // from here on it has to be in every read
	knownBy   int
	shown     int // the read that was called last and showed it
	missing   int // the read that was called last, after it was known, and did not show it
	answer    int // the last answer that showed it, by its number
}

const elementPrefix = "set/e/"

func isList(key string) bool {
	return key == "set/all" || strings.HasPrefix(key, "set/all/") ||
		(strings.HasPrefix(key, "lockset/") || strings.HasPrefix(key, "locketcdset/")) && strings.HasSuffix(key, "/list")
}

// element returns an element of a set.
func (s *sets) element(name, x string) *element {
	in := s.byName[name]
	if in == nil {
		in = &set{byName: map[string]*element{}}
		s.byName[name] = in
	}
	e := in.byName[x]
	if e == nil {
		e = &element{set: name, name: x, add: -1, known: verdict.Forever, knownBy: -1, shown: -1, missing: -1}
		in.byName[x], in.sorted, s.elements = e, append(in.sorted, e), append(s.elements, e)
	}
	return e
}

func (s *sets) sort() {
	for _, in := range s.byName {
		slices.SortFunc(in.sorted, func(a, b *element) int { return strings.Compare(a.name, b.name) })
	}
}

// adds is the element that a put adds; nil if it adds none.
func (s *sets) adds(p verdict.Pair) *element {
	if strings.HasPrefix(p.Key, elementPrefix) {
		return s.element(elementPrefix, p.Key)
	}
	list := strings.TrimSuffix(p.Value, " ") // an element that is appended ends with a space
	if x := list[strings.LastIndexByte(list, ' ')+1:]; isList(p.Key) && x != "" {
		return s.element(p.Key, x)
	}
	return nil
}

// added notes which elements an operation adds, and from when on they are known to be there.
func (s *sets) added(i int) {
	op := &s.History.Ops[i]
	if r := &op.Request; r.Kind == history.Delete && (strings.HasPrefix(r.Key, elementPrefix) || r.Key < elementPrefix && r.Covers(elementPrefix)) {
		s.Doubt("set-deletion", "op %d deletes elements of a set, which this check does not support", op.ID)
	}
	verdict.EachPut(&op.Request, func(p verdict.Pair) {
		if e := s.adds(p); e != nil && (e.add < 0 || op.Result.Outcome == history.Unknown) {
			e.add, e.tried = i, e.tried || op.Result.Outcome == history.Unknown
		}
	})
	if op.Result.Outcome != history.OK {
		return
	}
	verdict.EachDone(&op.Request, &op.Result, func(p verdict.Pair) {
		if e := s.adds(p); e != nil {
			e.tried, e.acked, e.add = true, true, i
			e.there(i, op.Return)
		}
	})
}

// there notes that an element is in its set from a moment on.
func (e *element) there(by int, from time.Duration) {
	if from < e.known {
		e.known, e.knownBy = from, by
	}
}

// setRead is what a read shows of a set.
type setRead struct {
	op       int // its place in the history
	number   int
	set      string
	elements []string
	about    *history.Request // the range of elements that it is about
	newest   bool             // it has to show all of them that are there
}

// wholeList is the range of all elements of a list.
var wholeList = &history.Request{Kind: history.Range, End: "\x00"}

// eachAnswer calls do for every answer about a set, in the order of the reads' calls.
func (s *sets) eachAnswer(ctx context.Context, do func(setRead)) {
	for i := range s.History.Ops {
		op := &s.History.Ops[i]
		if op.Result.Outcome != history.OK || ctx.Err() != nil {
			continue
		}
		verdict.EachAnswer(&op.Request, &op.Result, func(r *history.Request, res *history.Result) {
			newest := r.Revision == 0 && (!r.Serializable || s.History.Meta.Judge == "linearizable")
			found := func(set string, elements []string, about *history.Request, newest bool) {
				s.answers++
				do(setRead{op: i, number: s.answers, set: set, elements: elements, about: about, newest: newest})
			}
			var keys []string
			for j := range res.KVs {
				kv := &res.KVs[j]
				if strings.HasPrefix(kv.Key, elementPrefix) {
					keys = append(keys, kv.Key)
				} else if isList(kv.Key) && !r.KeysOnly {
					found(kv.Key, strings.Fields(kv.Value), wholeList, newest)
				}
			}
			if r.End == "" && isList(r.Key) && len(res.KVs) == 0 {
				found(r.Key, nil, wholeList, newest)
			}
			found(elementPrefix, keys, r, newest && !r.Partial() && !res.More && !r.CountOnly)
		})
	}
}

// show notes what an answer shows. It is known from then on.
func (s *sets) show(a setRead) {
	op := &s.History.Ops[a.op]
	for _, x := range a.elements {
		e := s.element(a.set, x)
		if e.answer == a.number {
			s.Fail(verdict.OfOps(broken.Duplicated, op.ID), fmt.Sprintf("op %d saw %s twice in %s", op.ID, x, a.set), s.ops(a.op))
		}
		if !e.tried {
			e.tried = true
			s.Fail(verdict.OfOps(broken.Unexpected, op.ID), fmt.Sprintf("op %d saw %s in %s, but no addition of it succeeded", op.ID, x, a.set), s.ops(e.add, a.op))
		}
		e.answer, e.shown = a.number, a.op
		e.there(a.op, op.Return)
	}
}

// miss notes which elements an answer should show and doesn't.
func (s *sets) miss(a setRead) {
	in := s.byName[a.set]
	if in == nil {
		return
	}
	for _, x := range a.elements {
		in.byName[x].answer = a.number
	}
	from := sort.Search(len(in.sorted), func(i int) bool { return in.sorted[i].name >= a.about.Key })
	if from < len(in.sorted) && a.about.Covers(in.sorted[from].name) {
		s.reads++
	}
	for _, e := range in.sorted[from:] {
		if !a.newest || !a.about.Covers(e.name) {
			return
		}
		if e.answer != a.number && s.History.Ops[a.op].Call > e.known {
			e.missing = a.op
		}
	}
}

// conclude reports what was lost (known, and not shown again after it went missing) and what was stale (missing for a
// while), and counts what was never read.
func (s *sets) conclude() {
	slices.SortFunc(s.elements, func(a, b *element) int {
		return cmp.Or(cmp.Compare(a.known, b.known), cmp.Compare(a.set, b.set), cmp.Compare(a.name, b.name))
	})
	neverRead := 0
	for _, e := range s.elements {
		if e.missing < 0 {
			if e.acked && e.shown < 0 {
				neverRead++
			}
			continue
		}
		lacking := &s.History.Ops[e.missing]
		kind, since, ops := broken.Stale, "later reads saw it", []int{e.add, e.knownBy, e.missing, e.shown}
		if e.shown < e.missing {
			kind, since, ops = broken.Lost, "no later read saw it", append(ops, s.overwrittenBy(e))
		}
		s.Fail(verdict.OfOps(kind, lacking.ID, s.History.Ops[e.knownBy].ID).About(e.name), fmt.Sprintf("op %d, called at %s, did not see %s, which was in %s by %s (op %d), and %s",
			lacking.ID, s.History.When(lacking.Call), e.name, e.set, s.History.When(e.known), s.History.Ops[e.knownBy].ID, since), s.ops(ops...))
	}
	if neverRead > 0 {
		s.Note("%d elements were added, but no later read could have seen them", neverRead)
	}
}

// overwrittenBy is the last write before an element went missing that put its list without it; -1: there is none.
func (s *sets) overwrittenBy(e *element) (by int) {
	by = -1
	if s.Enough(verdict.Of(broken.Lost)) {
		return by // it wouldn't be shown
	}
	for i := range e.missing {
		op := &s.History.Ops[i]
		if op.Result.Outcome == history.OK && op.Return > e.known && op.Request.Kind != history.Append {
			verdict.EachDone(&op.Request, &op.Result, func(p verdict.Pair) {
				if p.Key == e.set && !slices.Contains(strings.Fields(p.Value), e.name) {
					by = i
				}
			})
		}
	}
	return by
}

// ops are operations by their places, each once.
func (s *sets) ops(places ...int) (ops []history.Op) {
	slices.Sort(places)
	for _, i := range slices.Compact(places) {
		if i >= 0 {
			ops = append(ops, s.History.Ops[i])
		}
	}
	return ops
}
