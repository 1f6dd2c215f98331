package checker

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/model/generate"
)

// Forgetting raises no false alarm, and leaves nothing undecided.
func TestValidHistoriesInPieces(t *testing.T) {
	for seed := range uint64(tier.Rounds(t, 150, 5000)) {
		rng := rand.New(rand.NewPCG(seed, 31))
		if sameInPieces(t, generate.History(rng, anyOptions(rng)), nil, generous, 1+rng.IntN(12)); t.Failed() {
			t.Fatalf("seed %d", seed)
		}
	}
}

// Forgetting hides no mistake from the checks that are meant to find it. What else a mistake upsets may differ.
func TestMutationsInPieces(t *testing.T) {
	tier.Slow(t, "it judges every mutation in many pieces")
	for i, m := range generate.Mutations() {
		for seed := range uint64(tier.Rounds(t, 2, 50)) {
			rng := rand.New(rand.NewPCG(seed, uint64(i)))
			h := generate.History(rng, m.Base)
			if !m.Apply(h, rng) {
				continue
			}
			n := 1 + rng.IntN(12)
			got, want := inPieces(t, h, nil, generous, n)
			for i, r := range got {
				if missed := slices.Contains(m.Caught, r.Checker) && r.Verdict != want[i].Verdict; missed || r.Bug != "" || Overall(got) != Overall(want) {
					t.Fatalf("%s, seed %d: %s in pieces of %d: %v %s\nwhole: %v", m.Name, seed, r.Checker, n, said(r), r.Bug, said(want[i]))
				}
			}
		}
	}
}

// A watch may look back at a transaction that put a key and deleted it, long after that was forgotten.
func TestLateLookAtPutAndDelete(t *testing.T) {
	h := parse(t, "meta target=etcd\np0 n1 [1ms 2ms] put x 1 -> ok rev=2")
	both := history.Request{Kind: history.Txn, Then: []history.Request{{Kind: history.Put, Key: "x", Value: "1"}, {Kind: history.Delete, Key: "x", End: "\x00"}}}
	h.Ops[0].Request, h.Ops[0].Result.Succeeded, h.Ops[0].Result.Responses = both, true, []history.Result{{}, {Deleted: 1}}
	for i := range 100 {
		op := history.Op{ID: i + 1, Node: "n1", Call: time.Duration(i+1) * time.Second, Request: history.Request{Kind: history.Put, Key: "x", Value: fmt.Sprint("v", i)}}
		op.Due, op.Return, op.Result = op.Call, op.Call+1, history.Result{Outcome: history.OK, Header: history.Header{Revision: int64(i + 3)}}
		h.Ops = append(h.Ops, op)
	}
	events := []history.Event{{KV: history.KV{Key: "x", Value: "1", Create: 2, Mod: 2, Version: 1}}, {Delete: true, KV: history.KV{Key: "x", Mod: 2}}}
	h.Watches = []history.Watch{{Node: "n1", End: "\x00", Start: 1, Resumes: -1, Opened: time.Hour, Closed: 2 * time.Hour,
		Responses: []history.WatchResponse{{At: time.Hour, Events: events}}}}
	got, _ := inPieces(t, h, []string{"revisions", "watch"}, Limits{}, 1)
	if Overall(got) != Pass {
		t.Errorf("%v\n%v", said(got[0]), said(got[1]))
	}
}

// A wrong answer that comes long after a change is no fault of the watch that delivered the change.
func TestLateWrongAnswerSparesWatch(t *testing.T) {
	text := "p0 n1 [1ms 2ms] put x 1 -> ok rev=2\n"
	for i := range 20 {
		text += fmt.Sprintf("p0 n1 [%ds %d.5s] get y -> nil rev=2\n", i+1, i+1)
	}
	h := parse(t, text+"p0 n1 [30s 31s] get x -> 2 create=2 mod=2 version=1 rev=2")
	events := []history.Event{{KV: history.KV{Key: "x", Value: "1", Create: 2, Mod: 2, Version: 1}}}
	h.Watches = []history.Watch{{Node: "n1", End: "\x00", Start: 1, Resumes: -1, Closed: time.Minute,
		Responses: []history.WatchResponse{{At: 3 * time.Millisecond, Events: events}}}}
	if got, _ := inPieces(t, h, []string{"revisions", "watch"}, Limits{}, 1); got[0].Verdict != Fail || got[1].Verdict != Pass {
		t.Errorf("%v\n%v", said(got[0]), said(got[1]))
	}
}

// sameInPieces checks that a history gets the same verdicts and kinds of finding when it is read in pieces of about n records.
func sameInPieces(t *testing.T, h *history.History, names []string, lim Limits, n int) {
	t.Helper()
	got, whole := inPieces(t, h, names, lim, n)
	for i, want := range whole {
		if got[i].Verdict != want.Verdict || got[i].Bug != "" || !slices.Equal(kindsOf(got[i]), kindsOf(want)) {
			t.Errorf("%s in pieces of %d: %v %s\nwhole: %v", want.Checker, n, said(got[i]), got[i].Bug, said(want))
		}
	}
}

// inPieces judges a history in pieces, and whole.
func inPieces(t *testing.T, h *history.History, names []string, lim Limits, n int) (got, whole []Result) {
	t.Helper()
	s := h.Pieces(n)
	read, err := s.Whole(t.Context()) // its operations are numbered by their calls
	if err != nil {
		t.Fatal(err)
	}
	if got, err = JudgeFrom(t.Context(), s, names, lim, nil); err != nil {
		t.Fatal(err)
	}
	for _, r := range got {
		for _, c := range r.Counterexample {
			if slices.ContainsFunc(c.Ops, func(op history.Op) bool { return op.Call < 0 }) {
				t.Errorf("%s in pieces of %d: an operation of %s wasn't read again", r.Checker, n, c.Name)
			}
		}
	}
	return got, Judge(t.Context(), read, names, lim)
}

func kindsOf(r Result) (kinds []string) {
	for _, c := range r.Counterexample {
		kinds = append(kinds, c.Kind)
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}

// What a check finds while it lacks a revision may be wrong, and may not be all. etcd 3.5.7 has two bugs that show this: a progress
// notification overtakes events, and a watch goes back after a snapshot.
func TestAWatchThatIsFarBehind(t *testing.T) {
	for name, c := range map[string]struct {
		first int // the revision with which the watch goes on
		kinds []string
	}{
		"it goes on where it was": {first: 10},
		"it goes back":            {first: 3, kinds: []string{"unordered"}},
	} {
		t.Run(name, func(t *testing.T) {
			var text strings.Builder
			text.WriteString("meta target=etcd version=3.5.7\nwatch 0 n1 [1ms 300s] load key=x start=1\n")
			deliver := func(second, rev int) {
				fmt.Fprintf(&text, "response 0 [%ds] rev=%d put (x v%d create=2 mod=%d version=%d)\n", second, min(second, 99), rev, rev, rev-1)
			}
			for rev := 2; rev < 100; rev++ {
				fmt.Fprintf(&text, "p0 n2 [%[1]ds %[1]ds] put x v%[1]d -> ok rev=%[1]d\n", rev)
				if rev < 10 {
					deliver(rev, rev)
				}
			}
			text.WriteString("response 0 [50s] rev=50 progress\n")
			for rev := c.first; rev < 100; rev++ {
				deliver(100+rev, rev)
			}
			got, whole := inPieces(t, parse(t, text.String()), []string{"watch"}, Limits{}, 1)
			if got[0].Verdict != whole[0].Verdict || got[0].Why != whole[0].Why {
				t.Errorf("in pieces: %v\nwhole: %v", said(got[0]), said(whole[0]))
			}
			for _, kind := range c.kinds {
				if !slices.Contains(kindsOf(got[0]), kind) {
					t.Errorf("no %s: %v", kind, said(got[0]))
				}
			}
			others := slices.DeleteFunc(kindsOf(got[0]), func(kind string) bool { return kind == "behind-bookmark" })
			if (len(others) == 0) != (c.kinds == nil) {
				t.Errorf("wrong verdict: %v", said(got[0]))
			}
		})
	}
}
