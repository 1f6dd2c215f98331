package checker

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

// verdictsByValues checks a history whole, in pieces, and with Porcupine alone.
func verdictsByValues(t *testing.T, text string) (all []Result) {
	t.Helper()
	h, err := history.ParseHistory(text)
	if err != nil {
		t.Fatal(err)
	}
	for i, s := range []*history.Stream{h.Stream(), h.Pieces(1), h.Stream()} {
		limits := generous
		if i == 2 {
			limits.Porcupine = verdict.PorcupineOnly
		}
		results, err := JudgeFrom(t.Context(), s, []string{"linearizable"}, limits, nil)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, results[0])
	}
	return all
}

// In these histories, each key is linearizable by itself, unless the name says otherwise. Only taking a range as one moment shows the violation.
func TestRangesThatShowAViolation(t *testing.T) {
	for name, text := range map[string]string{
		"it overlaps acknowledged writes": `
			p1 n1 [1ms 9ms] range a z -> ok (y 1) count=1
			p2 n1 [2ms 3ms] put x 1 -> ok
			p2 n1 [4ms 5ms] put y 1 -> ok`,
		"two ranges see unknown writes in opposite orders": `
			p1 n1 [1ms 2ms] put x 1 -> unknown
			p2 n1 [1ms 2ms] put y 1 -> unknown
			p3 n1 [5ms 9ms] range a z -> ok (x 1) count=1
			p4 n1 [5ms 9ms] range a z -> ok (y 1) count=1`,
		"single reads give unknown writes another order": `
			p1 n1 [1ms 2ms] put x 1 -> unknown
			p2 n1 [1ms 2ms] put y 1 -> unknown
			p3 n1 [3ms 9ms] range a z -> ok (y 1) count=1
			p4 n1 [4ms 5ms] get x -> 1
			p4 n1 [6ms 7ms] get y -> absent`,
		"one key is stale": `
			p1 n1 [1ms 2ms] put x 1 -> ok
			p1 n1 [3ms 4ms] put y 1 -> ok
			p1 n1 [5ms 6ms] range a z -> ok (y 1) count=1`,
		"one key is written only later": `
			p1 n1 [1ms 2ms] put x 1 -> ok
			p1 n1 [3ms 4ms] range a z -> ok (x 1) (y 1) count=2
			p1 n1 [5ms 6ms] put y 1 -> ok`,
		"one key is missing from a second range": `
			p1 n1 [1ms 2ms] put y 1 -> ok
			p1 n1 [3ms 4ms] range a z -> ok (y 1) count=1
			p1 n1 [5ms 6ms] put x 1 -> ok
			p1 n1 [7ms 8ms] range a z -> ok (y 1) count=1`,
		"the count is wrong": `
			p1 n1 [1ms 2ms] put x 1 -> ok
			p1 n1 [3ms 4ms] put y 1 -> ok
			p1 n1 [5ms 6ms] range a z -> ok (x 1) (y 1) count=3`,
	} {
		for way, got := range verdictsByValues(t, text) {
			if got.Verdict != Fail {
				t.Errorf("%s, in way %d: %v: %s", name, way, got.Verdict, got.Why)
			}
		}
	}
}

// Reads that agree, after all acknowledged writes, leave the keys apart even though a write is still open.
func TestQuietRangesDontJoinKeys(t *testing.T) {
	got := verdictsByValues(t, `
		p1 n1 [1ms 2ms] put x 1 -> unknown
		p2 n1 [1ms 2ms] put y 1 -> ok
		p3 n1 [5ms 9ms] range a z -> ok (x 1) (y 1) count=2
		p4 n1 [6ms 8ms] range a z -> ok (x 1) (y 1) count=2
		p5 n1 [4ms 6ms] get x -> 1
		p5 n1 [7ms 8ms] get y -> 1`)
	for way, want := range []string{"2 groups of keys found linearizable", "2 keys found linearizable as registers"} {
		if details := strings.Join(got[way].Details, "\n"); got[way].Verdict != Pass || !strings.Contains(details, want) {
			t.Errorf("in way %d: %v: %s", way, got[way].Verdict, details)
		}
	}
}

// A transaction that reads all keys before anything happens changes no verdict, but keeps the checker from taking any range apart.
func TestSeparatedRangesAgreeWithJoinedOnes(t *testing.T) {
	const joining = "p99 n1 [0ms 0ms] txn then {get x; get y} -> ok {ok; ok}\n"
	counts := map[verdict.Verdict]int{}
	for seed := range uint64(tier.Rounds(t, 3000, 200_000)) {
		text := randomRanges(rand.New(rand.NewPCG(seed, 7)))
		want := verdictsByValues(t, joining+text)[0].Verdict
		counts[want]++
		for way, got := range verdictsByValues(t, text) {
			if got.Verdict != want && got.Verdict != Skipped {
				t.Fatalf("in way %d: %v instead of %v: %s\n%s", way, got.Verdict, want, got.Why, text)
			}
		}
	}
	if counts[Pass] < counts[Fail]/10 || counts[Fail] < counts[Pass]/10 {
		t.Errorf("the verdicts are too one-sided: %v", counts)
	}
}

// randomRanges returns a write of each of two keys, and a few reads with random results.
func randomRanges(rng *rand.Rand) string {
	var text strings.Builder
	process := 0
	line := func(earliest int, rest string) {
		call := earliest + rng.IntN(8)
		process++
		fmt.Fprintf(&text, "p%d n1 [%dms %dms] %s\n", process, call, call+rng.IntN(8), rest)
	}
	pick := func(options ...string) string { return options[rng.IntN(len(options))] }
	for _, key := range []string{"x", "y"} {
		line(1, "put "+key+" 1 -> "+pick("ok", "unknown", "unknown"))
	}
	for range 1 + rng.IntN(2) {
		line(4, "range a z -> ok "+pick("", "(x 1) count=1", "(y 1) count=1", "(x 1) (y 1) count=2"))
	}
	for range rng.IntN(4) {
		line(4, "get "+pick("x", "y")+" -> "+pick("1", "absent"))
	}
	return text.String()
}
