package checker

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/model/generate"
)

var registerMix = map[history.Kind]int{history.Get: 4, history.Put: 3, history.CAS: 2, history.Delete: 1}

// plainHistory returns a valid history of a store without revisions.
func plainHistory(rng *rand.Rand, o generate.Options) *history.History {
	o.Plain, o.SingleDeletes, o.Mix = true, true, registerMix
	return generate.History(rng, o)
}

// misread makes a random read return what another operation has written to its key.
func misread(rng *rand.Rand, h *history.History) {
	read, write := &h.Ops[rng.IntN(len(h.Ops))], &h.Ops[rng.IntN(len(h.Ops))]
	if read.Request.Kind == history.Get && read.Result.Outcome == history.OK && write.Request.Value != "" {
		read.Result.KVs, read.Result.Count = []history.KV{{Key: read.Request.Key, Value: write.Request.Value}}, 0
	}
}

func linearizableIn(t *testing.T, s *history.Stream, lim Limits) Result {
	t.Helper()
	results, err := JudgeFrom(t.Context(), s, []string{"linearizable"}, lim, nil)
	if err != nil || results[0].Bug != "" {
		t.Fatal(err, results)
	}
	return results[0]
}

func hasDetail(r Result, text string) bool {
	return slices.ContainsFunc(r.Details, func(detail string) bool { return strings.Contains(detail, text) })
}

// A stream without revisions gets Porcupine's verdict, and a counterexample that is about as short as that of the search.
func TestRegistersInPiecesAgreeWithPorcupine(t *testing.T) {
	rounds, violations, searched := tier.Rounds(t, 600, 30_000), 0, 0
	for seed := range uint64(rounds) {
		rng := rand.New(rand.NewPCG(seed, 41))
		h := plainHistory(rng, generate.Options{Ops: 20 + rng.IntN(60), Clients: 1 + rng.IntN(5), Keys: 1 + rng.IntN(2),
			Unknown: 0.2 * float64(rng.IntN(2)), Values: 3 * rng.IntN(2), Final: rng.IntN(2) == 0})
		for range rng.IntN(8) {
			misread(rng, h)
		}
		got := linearizableIn(t, h.Pieces(1+rng.IntN(12)), generous)
		whole := linearizableIn(t, h.Stream(), generous)
		porcupine := linearizableIn(t, h.Stream(), Limits{Porcupine: verdict.PorcupineOnly})
		if got.Verdict != whole.Verdict || got.Verdict != porcupine.Verdict && porcupine.Verdict != Unknown {
			t.Fatalf("seed %d: %v\nwhole: %v\nPorcupine: %v", seed, said(got), said(whole), said(porcupine))
		}
		if got.Verdict == Pass && hasDetail(got, "by search") {
			searched++
		}
		for _, c := range got.Counterexample {
			violations++
			if len(c.Ops) > 12 || !slices.Contains(c.Notes, "confirmed by Porcupine") {
				t.Fatalf("seed %d: %d operations, %q", seed, len(c.Ops), c.Notes)
			}
		}
	}
	if violations == 0 || searched > rounds/20 {
		t.Errorf("%d violations, and %d of %d histories only passed by a search", violations, searched, rounds)
	}
}

// lines builds the text of a history whose operations follow each other.
type lines struct {
	text strings.Builder
	now  int
}

// add appends operations that all overlap.
func (l *lines) add(ops ...string) {
	for i, op := range ops {
		fmt.Fprintf(&l.text, "p%d n1 [%dms %dms] %s\n", l.now+i, l.now, l.now+5, op)
	}
	l.now += 10
}

func (l *lines) writeAndRead(name string, n int) {
	for i := range n {
		l.add(fmt.Sprintf("put x %s%d -> ok", name, i))
		l.add(fmt.Sprintf("get x -> %s%d", name, i))
	}
}

// Violations that aren't plain stale reads are proved from an excerpt, however far apart their operations are.
func TestViolationsFarIntoAKeysHistory(t *testing.T) {
	const many = 6000
	for name, test := range map[string]struct {
		write func(*lines)
		kind  string
	}{
		"stale read": {func(l *lines) { l.add("get x -> a7") }, broken.Stale},
		"two winners": {func(l *lines) {
			l.add("put x base -> ok")
			l.add("cas x base one -> ok", "cas x base two -> ok")
		}, broken.NoOrder},
		"a value comes back after many reads": {func(l *lines) {
			l.add("put x one -> ok", "put x two -> ok")
			for range 2 * many {
				l.add("get x -> one")
			}
			l.add("get x -> two")
		}, broken.NoOrder},
		"a write of unknown outcome takes effect twice": {func(l *lines) {
			l.add("put x late -> unknown")
			l.add("get x -> late")
			l.writeAndRead("b", many)
			l.add("get x -> late")
		}, broken.NoOrder},
		"a swap fails although its value is there": {func(l *lines) {
			l.add("put x base -> ok")
			l.add("cas x base one -> lost")
		}, broken.NoOrder},
	} {
		t.Run(name, func(t *testing.T) {
			var l lines
			l.add("put other 1 -> ok")
			l.writeAndRead("a", many)
			test.write(&l)
			l.writeAndRead("c", 10)
			h := parse(t, l.text.String())
			got := linearizableIn(t, h.Pieces(512), generous)
			if got.Verdict != Fail || len(got.Counterexample) != 1 {
				t.Fatal(said(got))
			}
			c := got.Counterexample[0]
			if c.Kind != test.kind || len(c.Ops) > 5 || c.Of > len(h.Ops) || c.Kind == broken.NoOrder && c.Of > 9000 {
				t.Errorf("%s, with %d of %d operations: %s", c.Kind, len(c.Ops), c.Of, c.Why)
			}
			for _, op := range c.Ops {
				if recorded := h.Ops[op.ID]; op.String() != recorded.String() {
					t.Errorf("the counterexample has %v instead of %v", op, recorded)
				}
			}
		})
	}
}

// A write that overlaps an early read explains it, although it lies before the excerpt of a later suspect.
func TestExcerptInventsNoViolation(t *testing.T) {
	var l lines
	l.add("get x -> v", "put x v -> ok")
	l.writeAndRead("a", 6000)
	l.add("put x v -> ok")
	l.add("put x w -> ok")
	l.add("cas x gone v -> unknown")
	l.writeAndRead("b", 600)
	l.add("put x gone -> ok")
	l.add("get x -> v")
	if got := linearizableIn(t, parse(t, l.text.String()).Pieces(256), generous); got.Verdict != Pass {
		t.Error(said(got))
	}
}

func TestFinalRangeShowsFailedWrite(t *testing.T) {
	var l lines
	l.writeAndRead("a", 20)
	l.add("put y refused -> fail")
	l.add("get x -> a19")
	h := parse(t, l.text.String())
	final := &h.Ops[len(h.Ops)-1]
	final.Stage, final.Request = history.Final, history.Request{Kind: history.Range, Key: "a", End: "z"}
	final.Result.KVs = []history.KV{{Key: "x", Value: "a19"}, {Key: "y", Value: "refused"}}
	if got := linearizableIn(t, h.Pieces(4), generous); got.Verdict != Fail || got.Counterexample[0].Kind != broken.FailedWrite {
		t.Error(said(got))
	}
}

// Keys that an append or a transaction uses are searched, and the others aren't.
func TestOnlyJoinedKeysAreSearched(t *testing.T) {
	var l lines
	l.writeAndRead("a", 20)
	l.add("append list 1 -> ok")
	l.add("get list -> 1")
	got := linearizableIn(t, parse(t, l.text.String()).Pieces(4), generous)
	if got.Verdict != Pass || !hasDetail(got, "1 key found linearizable as registers") || !hasDetail(got, "1 group of keys found linearizable by search") {
		t.Error(said(got))
	}
}

// A response without a previous value only turns out to be wrong when a later one shows that the store reports them.
func TestPreviousValuesThatShowLate(t *testing.T) {
	var l lines
	l.writeAndRead("a", 20)
	l.add("put x last -> ok")
	h := parse(t, l.text.String())
	h.Ops[len(h.Ops)-1].Result.Prev = []history.KV{{Key: "x", Value: "a19"}}
	if got := linearizableIn(t, h.Pieces(2), generous); got.Verdict != Fail {
		t.Error(said(got))
	}
}

// A client program's history needn't fit in memory, unless the program is a suspect.
func TestClientProgramAsAStream(t *testing.T) {
	var l lines
	l.writeAndRead("a", 50)
	h := parse(t, l.text.String())
	h.Meta.Client = "client.py"
	names := []string{"linearizable", "serializable", "client"}
	for _, test := range []struct {
		name        string
		change      func(read *history.Op)
		store, want Verdict
	}{
		{"correct", func(*history.Op) {}, Pass, Pass},
		{"made up", func(read *history.Op) { read.Result.KVs = []history.KV{{Key: "x", Value: "z"}} }, Fail, Unknown},
		{"cached", func(read *history.Op) {
			read.Result.KVs, read.Result.Unasked = []history.KV{{Key: "x", Value: "a1"}}, true
		}, Pass, Fail},
	} {
		changed := *h
		changed.Ops = slices.Clone(h.Ops)
		test.change(&changed.Ops[51])
		got, whole := inPieces(t, &changed, names, generous, 4)
		for i := range got {
			if got[i].Verdict != whole[i].Verdict || got[i].Why != whole[i].Why {
				t.Errorf("%s: %v\nwhole: %v", test.name, said(got[i]), said(whole[i]))
			}
		}
		if got[2].Verdict != test.want || (got[0].Verdict == Fail) != (test.store == Fail) {
			t.Errorf("%s: %v\n%v", test.name, said(got[0]), said(got[2]))
		}
	}
	s := h.Pieces(4)
	s.Ops = 1 << 30 // too many to read them whole
	results, err := JudgeFrom(t.Context(), s, names, generous, nil)
	if err != nil || Overall(results) != Pass {
		t.Error(err, results)
	}
}

// online checks a history as if it were being recorded, a second at a time. It returns when the first finding was reported.
func online(h *history.History) (end Certified, found time.Duration) {
	type event struct {
		at     time.Duration
		record history.Record
	}
	var events []event
	for i := range h.Ops {
		op := &h.Ops[i]
		events = append(events, event{op.Call, history.Record{Call: op}}, event{op.Return, history.Record{Return: op}})
	}
	slices.SortStableFunc(events, func(a, b event) int { return int(a.at - b.at) })
	o := NewOnline(h.Meta, nil)
	for now := time.Second; len(events) > 0; now += time.Second {
		var records []history.Record
		for len(events) > 0 && events[0].at < now {
			records, events = append(records, events[0].record), events[1:]
		}
		if c := o.Add(records, now); c.Findings > 0 && found == 0 {
			found = now
		}
	}
	return o.Finish(), found
}

func TestOnlineWithoutRevisions(t *testing.T) {
	var l lines
	l.writeAndRead("a", 100)
	l.add("get x -> a7")
	l.writeAndRead("b", 1000)
	h := parse(t, l.text.String())
	c, found := online(h)
	want := `key x: no ordering of the operations explains the response to op 200 (get by client 2000 at n1), which saw "a7"`
	if c.Findings != 1 || c.First[0] != want || c.Ops <= 200 || found == 0 || found > 5*time.Second {
		t.Errorf("after %v: %+v", found, c)
	}
	if c, _ := online(parse(t, "p0 n1 [1ms 2ms] append x 1 -> ok")); c.Stopped != onlyRegisters || c.Ops > 0 {
		t.Errorf("appends: %+v", c)
	}
	h.Meta.Lossy = true
	if c, _ := online(h); c.Findings > 0 {
		t.Errorf("a store that may lose writes: %+v", c)
	}
}

// A gap in the revisions may be another client's write, so the values prove nothing from there on.
func TestOnlineStopsAtAnotherClientsWrite(t *testing.T) {
	text := "p0 n1 [1ms 2ms] put x a -> ok rev=2\np0 n1 [3ms 4ms] get x -> theirs create=2 mod=3 version=2 rev=3\n"
	for i := range 40 {
		text += fmt.Sprintf("p0 n1 [%dms %dms] put y v%d -> ok rev=%d\n", 500*(i+1), 500*(i+1)+1, i, i+4)
	}
	if c, found := online(parse(t, text)); found > 0 || c.Findings > 0 || c.Stopped == "" {
		t.Errorf("after %v: %+v", found, c)
	}
}

// What is reported during a run is a violation afterwards, and nearly every violation is reported.
func TestOnlineAgreesWithoutRevisions(t *testing.T) {
	violations, reported := 0, 0
	for seed := range uint64(tier.Rounds(t, 500, 20_000)) {
		rng := rand.New(rand.NewPCG(seed, 42))
		h := plainHistory(rng, generate.Options{Ops: 200, Clients: 1 + rng.IntN(6), Keys: 2, Unknown: 0.05 * float64(rng.IntN(2)), Fail: 0.05})
		for range rng.IntN(6) {
			misread(rng, h)
		}
		c, _ := online(h)
		after := linearizableIn(t, h.Stream(), generous)
		if c.Findings > 0 && after.Verdict != Fail {
			t.Fatalf("seed %d: %+v, but %v", seed, c, said(after))
		}
		if after.Verdict == Fail {
			violations++
			reported += min(c.Findings, 1)
		}
	}
	if violations == 0 || reported < violations*9/10 {
		t.Errorf("%d of %d violations were reported", reported, violations)
	}
}
