package registers

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

// follow checks operations in pieces of some size, and calls each after every piece.
func follow(ops []*history.Op, rules certificate.Rules, piece int, each func(*Checker)) *Checker {
	return replay(New(rules), ops, piece, each)
}

func replay(c *Checker, ops []*history.Op, piece int, each func(*Checker)) *Checker {
	for i, op := range ops {
		if i%piece == 0 {
			c.Advance(op.Call)
			each(c)
		}
		c.Add(op)
	}
	c.Advance(history.Forever)
	return c
}

func rulesOf(ops []*history.Op) certificate.Rules {
	rules := certificate.NewRules(false)
	rules.Learn(ops)
	return rules
}

func check(ops []*history.Op, piece int) *Checker {
	return follow(ops, rulesOf(ops), piece, func(*Checker) {})
}

// byPorcupine judges one key with the plainest model of a register, which shares nothing with the checker.
func byPorcupine(ops []*history.Op) bool {
	showsPrev := map[history.Kind]bool{}
	var all []porcupine.Operation
	for _, op := range ops {
		showsPrev[op.Request.Kind] = showsPrev[op.Request.Kind] || len(op.Result.Prev) > 0
		all = append(all, porcupine.Operation{Input: op, Call: int64(op.Call), Return: int64(verdict.Over(op))})
	}
	valueOf := func(kvs []history.KV) string {
		if len(kvs) == 0 {
			return ""
		}
		return kvs[0].Value
	}
	apply := func(state, input, _ any) (bool, any) {
		op, current := input.(*history.Op), state.(string)
		req, res, next := &op.Request, &op.Result, op.Request.Value
		writes := req.Kind != history.Get && (req.Kind != history.CAS || req.Expect == current)
		if !writes {
			next = current
		}
		switch {
		case res.Outcome == history.Unknown:
			return true, next
		case req.Kind == history.CAS && res.Succeeded != writes, res.Deleted == 1 && current == "":
			return false, current
		case writes:
			return !showsPrev[req.Kind] || valueOf(res.Prev) == current, next
		}
		return valueOf(res.KVs) == current || req.Kind == history.CAS && len(res.KVs) == 0, next
	}
	return porcupine.CheckOperations(porcupine.Model{Init: func() any { return "" }, Step: apply}, all)
}

func textOf(ops []*history.Op) string {
	var lines []string
	for _, op := range ops {
		lines = append(lines, op.String())
	}
	return strings.Join(lines, "\n")
}

var shapes = map[string]shape{
	"reads and writes":          {kinds: readsAndWrites},
	"compare-and-swaps":         {kinds: withSwaps},
	"swaps that show the value": {kinds: withSwaps, showsFound: true},
	"deletes":                   {kinds: withDeletes},
	"deletes that are counted":  {kinds: withDeletes, countsDeleted: true},
	"all kinds":                 {kinds: allKinds},
	"previous values":           {kinds: allKinds, showsPrev: true, countsDeleted: true},
	"values that repeat":        {kinds: allKinds, values: 3},
	"repeats with counted keys": {kinds: allKinds, values: 2, countsDeleted: true, showsFound: true},
}

// A pass and a certain failure are always right, wherever the pieces end, and other failures are rare.
func TestAgreesWithPorcupine(t *testing.T) {
	for name, s := range shapes {
		t.Run(name, func(t *testing.T) {
			rounds, invalid, undecided := tier.Rounds(t, 4000, 200_000), 0, 0
			for seed := range uint64(rounds) {
				rng := rand.New(rand.NewPCG(seed, 1))
				s.ops, s.clients, s.keys, s.latency = 3+rng.IntN(22), 1+rng.IntN(6), 1, 1+rng.IntN(12)
				s.unknown, s.wrong = []float64{0, 0.1, 0.3}[rng.IntN(3)], []float64{0, 0.15, 0.4}[rng.IntN(3)]
				ops, piece := s.generate(rng), 1+rng.IntN(30)
				c, valid := check(ops, piece), byPorcupine(ops)
				failures, _ := c.Failures()
				if !valid {
					invalid++
				}
				switch {
				case len(failures) > 0 && !failures[0].Certain:
					undecided++
				case c.Passed("k0") != valid:
					t.Fatalf("seed %d, pieces of %d: passed = %v, but Porcupine says %v:\n%s", seed, piece, c.Passed("k0"), valid, textOf(ops))
				}
			}
			t.Logf("%d histories, %d invalid, %d left to the search", rounds, invalid, undecided)
			if invalid < rounds/10 || invalid > rounds*9/10 || undecided > rounds/50 {
				t.Error("the histories don't test enough")
			}
		})
	}
}

// retained counts the steps and states that a checker holds.
func retained(c *Checker) (n int) {
	for _, at := range c.keys {
		if r := at.active; r != nil {
			n += len(r.queue) + len(r.pending) + len(r.states) + len(r.byValue) + len(r.blind.steps) + len(r.negated.steps)
		}
	}
	return n
}

// A long history of a busy key needs no search, and what is kept depends on the clients and the unknown outcomes alone.
func TestBusyKeysPassInBoundedMemory(t *testing.T) {
	for name, s := range shapes {
		if s.values > 0 {
			continue
		}
		s.clients = 50
		if s.countsDeleted { // such deletes are alike and conditional, so they need many states
			s.clients = 8
		}
		for _, unknown := range []float64{0, 0.002} {
			s.ops, s.keys, s.latency, s.unknown = tier.Rounds(t, 60_000, 2_000_000), 1, 1000, unknown
			ops, most := s.generate(rand.New(rand.NewPCG(1, 2))), 0
			c := follow(ops, rulesOf(ops), 1024, func(c *Checker) { most = max(most, retained(c)) })
			if limit := 10*s.clients + int(3*unknown*float64(s.ops)); !c.Passed("k0") || most > limit {
				t.Errorf("%s, %v unknown: passed = %v, with up to %d things kept; the limit is %d", name, unknown, c.Passed("k0"), most, limit)
			}
		}
	}
}

// Failed compare-and-swaps that only writes of unknown outcome explain leave choices that nothing decides.
func TestManyUnknownOutcomes(t *testing.T) {
	for _, clients := range []int{1, 3, 5} {
		for seed := range uint64(tier.Rounds(t, 1, 3)) {
			s := shapes["compare-and-swaps"]
			s.ops, s.clients, s.keys, s.latency, s.unknown = tier.Rounds(t, 30_000, 200_000), clients, 1, 1000, 0.05
			if c := check(s.generate(rand.New(rand.NewPCG(seed, 2))), 4096); !c.Passed("k0") {
				t.Errorf("%d clients, seed %d: it ended after %d steps; too hard = %v", clients, seed, c.Steps(), c.TooHard())
			}
		}
	}
}

// Using a write early, to explain a failed compare-and-swap, also satisfies its reads. That must not keep the state alive beside one that can
// still do the same in its gap, or a busy key of a real server has thousands of states.
func TestStatesCatchUpInTheirGap(t *testing.T) {
	const v, w value = 4, 5
	write := &step{call: 1, end: 20, writes: v}
	early, late := &step{call: 2, end: 20, sees: v}, &step{call: 11, end: 20, sees: v}
	ofOther, swap := &step{call: 2, end: 20, sees: w}, &step{call: 3, end: 20, sees: v, writes: w}
	for name, test := range map[string]struct {
		done []*step
		want bool
	}{
		"a write and its read":        {[]*step{write, early}, true},
		"a chain of writes":           {[]*step{write, swap, ofOther}, true},
		"a read called after the gap": {[]*step{write, late}, false},
		"a read of another value":     {[]*step{write, ofOther}, false},
		"a read without its write":    {[]*step{early}, false},
	} {
		if got := new(register).dominates(state{gap: 10}, state{gap: 10, done: test.done}); got != test.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestGivesUpOnTooManyStates(t *testing.T) {
	s := shapes["repeats with counted keys"]
	s.ops, s.clients, s.keys, s.latency = 20_000, 50, 1, 1000
	c := check(s.generate(rand.New(rand.NewPCG(1, 5))), 1024)
	if _, failed := c.Failures(); failed > 0 || c.Passed("k0") || !c.TooHard() {
		t.Errorf("%d keys failed, and passed = %v; want neither", failed, c.Passed("k0"))
	}
}

// Writes of unknown outcome pile up if values repeat. A second pass forgets the old ones, and then passes the key.
func TestRetryForgetsOldUnknownWrites(t *testing.T) {
	s := shape{ops: 20_000, clients: 5, keys: 1, latency: 1000, kinds: withSwaps, values: 5, unknown: 0.05}
	ops := s.generate(rand.New(rand.NewPCG(1, 5)))
	first := check(ops, 1024)
	if again := replay(first.Retry(), ops, 1024, func(*Checker) {}); !first.TooHard() || !again.Passed("k0") {
		t.Errorf("too hard at first = %v, passed then = %v, too hard then = %v", first.TooHard(), again.Passed("k0"), again.TooHard())
	}
}

// What a second pass forgets never makes it pass an invalid history, or be certain about a valid one.
func TestRetryAgreesWithPorcupine(t *testing.T) {
	for seed := range uint64(tier.Rounds(t, 1000, 20_000)) {
		rng := rand.New(rand.NewPCG(seed, 7))
		s := shape{ops: 16 + rng.IntN(8), clients: 1 + rng.IntN(4), keys: 1, latency: 5, kinds: withSwaps, values: 5, unknown: 0.6, wrong: 0.15}
		ops := s.generate(rng)
		first := New(rulesOf(ops))
		first.tooHard["k0"] = true
		c, valid := replay(first.Retry(), ops, 1+rng.IntN(30), func(*Checker) {}), byPorcupine(ops)
		if failures, _ := c.Failures(); c.Passed("k0") && !valid || len(failures) > 0 && failures[0].Certain && valid {
			t.Fatalf("seed %d: passed = %v, but Porcupine says %v:\n%s", seed, c.Passed("k0"), valid, textOf(ops))
		}
	}
}

func TestThousandWritersOfOneKey(t *testing.T) {
	s := shape{ops: tier.Rounds(t, 100_000, 1_000_000), clients: 1000, keys: 1, latency: 100_000, kinds: readsAndWrites}
	if !check(s.generate(rand.New(rand.NewPCG(1, 3))), 4096).Passed("k0") {
		t.Error("it didn't pass")
	}
}

func parse(t *testing.T, text string) []*history.Op {
	t.Helper()
	h, err := history.ParseHistory(text)
	if err != nil {
		t.Fatal(err)
	}
	return h.Piece().Ops
}

// A compare-and-swap that writes the value it expects doesn't overwrite it, also in a gap.
func TestSwapOfAValueWithItself(t *testing.T) {
	ops := parse(t, `p0 n1 [1ms 8ms] cas x b b -> ok
p1 n1 [2ms 9ms] put x b -> ok
p2 n1 [2ms 8ms] cas x b c -> ok
p3 n1 [4ms 5ms] put x a -> ok
p4 n1 [9ms 13ms] get x -> a`)
	if !check(ops, len(ops)).Passed("x") {
		t.Error("it didn't pass")
	}
}

func TestSuspect(t *testing.T) {
	ops := parse(t, `p0 n1 [1ms 2ms] put x a -> ok
p0 n1 [3ms 4ms] put x b -> ok
p0 n1 [5ms 6ms] put y c -> ok
p0 n1 [7ms 8ms] get x -> a`)
	for _, piece := range []int{1, 4} {
		c := check(ops, piece)
		failures, total := c.Failures()
		if total != 1 || failures[0].Key != "x" || failures[0].Suspects[0].ID != 3 || !failures[0].Certain || !c.Passed("y") {
			t.Errorf("pieces of %d: %+v", piece, failures)
		}
	}
}

func BenchmarkChecker(b *testing.B) {
	for name, s := range map[string]shape{
		"one key":               {keys: 1, clients: 50, kinds: readsAndWrites},
		"one key, all kinds":    {keys: 1, clients: 50, kinds: allKinds, unknown: 0.001},
		"one key, 1000 clients": {keys: 1, clients: 1000, kinds: readsAndWrites},
		"100 keys":              {keys: 100, clients: 50, kinds: readsAndWrites},
		"10000 keys":            {keys: 10_000, clients: 50, kinds: readsAndWrites},
	} {
		b.Run(name, func(b *testing.B) {
			s.ops, s.latency = 200_000, 100_000
			ops := s.generate(rand.New(rand.NewPCG(1, 4)))
			rules := rulesOf(ops)
			for b.Loop() {
				if _, all := follow(ops, rules, 4096, func(*Checker) {}).PassedKeys(); !all {
					b.Fatal("it didn't pass")
				}
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*s.ops), "ns/operation")
		})
	}
}
