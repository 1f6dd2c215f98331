package history

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/internal/text/padding"
)

var storedPadding = &Padding{Swap: padding.Swap, Inspect: padding.Inspect, Value: padding.Value}

// randomText is mostly a plain or padded string, and sometimes one that the fast path must leave alone.
func randomText(rng *rand.Rand) string {
	name := fmt.Sprint("v", rng.IntN(3))
	odd := []string{"", `a"b`, `a\`, "é…", "\xff", "a\nb", name + "-" + strings.Repeat("~", 20), name + "-" + strings.Repeat("~", 15),
		"0f8fad5b-d9cb-469f-a165-70867728950e", padding.Value([]byte(`"`+name), 40), padding.Value([]byte("a-"+name), 3000)}
	switch rng.IntN(8) {
	case 0:
		return odd[rng.IntN(len(odd))]
	case 1, 2, 3:
		return padding.Value([]byte(name), 17+rng.IntN(4))
	}
	return name
}

func randomGetOrPut(rng *rand.Rand) *Op {
	number := func() int64 { return rng.Int64() >> (3 + rng.IntN(61)) }
	op := &Op{ID: int(number()), Process: Process(rng.IntN(99)), Node: NodeID(randomText(rng)), Stage: Stage(rng.IntN(4)),
		Workload: WorkloadNumber(rng.IntN(3)),
		Call:     time.Duration(number()), Return: time.Duration(number())}
	op.Due = op.Call - time.Duration(rng.IntN(2))
	op.Request, op.Result.Outcome = Request{Key: randomText(rng)}, OK
	switch rng.IntN(4) {
	case 0:
		op.Request.Kind, op.Request.Value = Put, randomText(rng)
	case 1:
		op.Request.Serializable, op.Request.Step = rng.IntN(2) == 0, rng.IntN(2) == 0
	default:
		op.Result.KVs = []KV{{Key: op.Request.Key, Value: randomText(rng)}}
	}
	if rng.IntN(3) == 0 {
		op.Result.Header = Header{Cluster: rng.Uint64(), Member: rng.Uint64(), Revision: number(), Term: rng.Uint64N(2)}
		for i := range op.Result.KVs {
			kv := &op.Result.KVs[i]
			kv.Create, kv.Mod, kv.Version = 1, rng.Int64N(3), rng.Int64N(2)
		}
	}
	if rng.IntN(2) == 0 {
		op.Result.Said = &Said{Answer: randomText(rng)}
	}
	if rng.IntN(8) == 0 {
		op.Result.By = "n2"
	}
	return op
}

// Whatever line the fast path accepts, also a damaged one, the general parser reads as the same operation.
func TestQuickParserAgreesWithScanner(t *testing.T) {
	const lines = 4000
	for seed := range uint64(8) {
		rng := rand.New(rand.NewPCG(seed, 0))
		q := &quickParser{pairs: recentPairs{room: 50 << (3 * (seed / 2))}}
		if seed%2 == 0 {
			q.padding = storedPadding
		}
		var got, want []*Op
		for range lines {
			line := bytes.TrimSpace(AppendRecord(nil, Record{Return: randomGetOrPut(rng)}))
			if rng.IntN(4) > 0 {
				padding.Swap(line)
			}
			const damage = "\"\\-~09 ,:{}.e/\x00\xff"
			switch at := rng.IntN(len(line)); rng.IntN(10) {
			case 0:
				line[at] = damage[rng.IntN(len(damage))]
			case 1:
				line = slices.Delete(line, at, at+1)
			case 2:
				line = line[:at]
			}
			op := q.parse(line)
			if op == nil {
				continue
			}
			r, _, err := parseLine(bytes.Clone(line), 1, true, &parser{padding: q.padding})
			if err != nil {
				t.Fatalf("seed %d: the fast path accepts %s, but: %v", seed, line, err)
			}
			got, want = append(got, op), append(want, r.Return)
		}
		for i := range got { // afterwards, because later lines must not change what they share with earlier ones
			if !reflect.DeepEqual(got[i], want[i]) {
				t.Fatalf("seed %d: got %#v, want %#v", seed, got[i], want[i])
			}
		}
		if len(got) < lines/4 {
			t.Errorf("seed %d: only %d of %d lines took the fast path", seed, len(got), lines)
		}
	}
}

func TestRecentPairsStayWithinTheirRoom(t *testing.T) {
	const room = 1 << 16
	c, value := recentPairs{room: room}, strings.Repeat("v", 1000)
	for i := range 100_000 {
		key := fmt.Sprint(i % 50_000)
		pair, known := c.find([]byte(key))
		if !known {
			c.setKey(pair, key)
		}
		c.setValue(pair, value, -1)
	}
	keys, values := 0, 0
	for _, pair := range c.slots {
		keys, values = keys+len(pair.key), values+len(pair.value)
	}
	if len(c.slots) > mostRecentPairs || values > room || keys+values+c.room != room {
		t.Errorf("%d slots have %d bytes of keys and %d of values, and room for %d more", len(c.slots), keys, values, c.room)
	}
}

func TestSortByCallIsStable(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 0))
	for _, spread := range []int{1, 10, 10_000} {
		var ops []calledOp
		for i := range 1000 {
			call := time.Duration(i/4 + rng.IntN(spread))
			ops = append(ops, calledOp{call, &Op{ID: rng.IntN(3), Call: call}})
		}
		want := slices.Clone(ops)
		slices.SortStableFunc(want, func(a, b calledOp) int { return compareOps(a.op, b.op) })
		sortByCall(ops)
		if !slices.Equal(ops, want) {
			t.Errorf("calls that are up to %d ns out of order aren't sorted", spread)
		}
	}
}

func BenchmarkQuickParser(b *testing.B) {
	op := &Op{ID: 123456, Node: "n1", Request: Request{Key: "b/000123"}, Due: 12e9, Call: 12e9 + 1, Return: 13e9}
	op.Result = Result{Outcome: OK, KVs: []KV{{Key: op.Request.Key, Value: padding.Value([]byte("v1"), 256)}}, Said: &Said{Answer: "OK …"}}
	line := bytes.TrimSpace(AppendRecord(nil, Record{Return: op}))
	padding.Swap(line)
	q := &quickParser{padding: storedPadding, pairs: recentPairs{room: recentPairBytes}}
	for b.Loop() {
		if q.parse(line) == nil {
			b.Fatal("the line didn't take the fast path")
		}
	}
}
