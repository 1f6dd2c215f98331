package checker

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/records/exchange"
	"github.com/whitewater-kv/whitewater/internal/records/exchange/exchangetest"
)

// word is a keyword where a form has keywords, and a string elsewhere.
type word string

// call is an operation of another tool's client.
type call struct {
	begin, end int    // places among all events
	kind       string // of its end: ok, fail, info
	f          word
	asked      any // nil, word, int, []any
	told       any
}

// sort is a sort of test that other tools run: how calls are drawn, and what its object does with each.
type loadSort struct {
	name string
	draw func(rng *rand.Rand, n int) (f word, asked any)
	// do carries a call out on a state, and gives the next state and the answer.
	do func(state map[string]any, f word, asked any) any
}

func micro(f word, key int, value any) []any { return []any{f, key, value} }

var loadSorts = []loadSort{
	{"register", func(rng *rand.Rand, _ int) (word, any) {
		value := func() any {
			if v := rng.IntN(4); v > 0 {
				return v
			}
			return nil
		}
		switch rng.IntN(4) {
		case 0:
			return "write", value()
		case 1:
			return "cas", []any{value(), value()}
		}
		return "read", nil
	}, func(state map[string]any, f word, asked any) any {
		switch f {
		case "write":
			state["x"] = asked
		case "cas":
			pair := asked.([]any)
			if state["x"] != pair[0] {
				return fail
			}
			state["x"] = pair[1]
		case "read":
			return state["x"]
		}
		return asked
	}},
	{"transactions", func(rng *rand.Rand, n int) (word, any) { return "txn", parts(rng, n, "w") }, transact},
	{"lists", func(rng *rand.Rand, n int) (word, any) { return "txn", parts(rng, n, "append") }, transact},
	{"set", func(rng *rand.Rand, n int) (word, any) {
		if n == 1 || rng.IntN(2) == 0 { // without an addition, nothing shows that it is a set
			return "add", n
		}
		return "read", nil
	}, func(state map[string]any, f word, asked any) any {
		all, _ := state["x"].([]any)
		if f == "add" {
			state["x"] = append(slices.Clone(all), asked)
			return asked
		}
		return append([]any{}, all...)
	}},
	{"counter", func(rng *rand.Rand, n int) (word, any) {
		if n == 1 || rng.IntN(2) == 0 {
			return "add", 1 + rng.IntN(2)
		}
		return "read", nil
	}, func(state map[string]any, f word, asked any) any {
		sum, _ := state["x"].(int)
		if f == "add" {
			state["x"] = sum + asked.(int)
			return asked
		}
		return sum
	}},
}

// fail answers a compare-and-swap that found another value.
const fail = word("fail")

func parts(rng *rand.Rand, n int, write word) (all []any) {
	for i := range 1 + rng.IntN(3) {
		if key := rng.IntN(2); rng.IntN(2) == 0 {
			all = append(all, micro(write, key, 10*n+i))
		} else {
			all = append(all, micro("r", key, nil))
		}
	}
	return all
}

func transact(state map[string]any, _ word, asked any) any {
	var told []any
	for _, part := range asked.([]any) {
		f, key, value := part.([]any)[0].(word), part.([]any)[1].(int), part.([]any)[2]
		switch name := fmt.Sprint(key); f {
		case "w":
			state[name] = value
		case "append":
			list, _ := state[name].([]any)
			state[name] = append(slices.Clone(list), value)
		default:
			value = state[name]
		}
		told = append(told, micro(f, key, value))
	}
	return told
}

// drawn are up to six calls, answered by an object that carries each out at some moment, and some then answered wrongly.
func drawn(rng *rand.Rand, s *loadSort) []call {
	n := 4 + rng.IntN(4)
	calls, order := make([]call, n), make([]int, n)
	moments, events := make([]float64, 3*n), make([]int, 3*n)
	for i := range calls {
		at := 10 * rng.Float64()
		moments[3*i], moments[3*i+1], moments[3*i+2] = at-rng.Float64(), at, at+rng.Float64()
	}
	for i := range events {
		events[i] = i
	}
	byMoment := func(a, b int) int { return cmp.Compare(moments[a], moments[b]) }
	slices.SortFunc(events, byMoment)
	for i := range calls {
		calls[i] = call{begin: slices.Index(events, 3*i), end: slices.Index(events, 3*i+2)}
		calls[i].f, calls[i].asked = s.draw(rng, i+1)
		order[i] = i
	}
	slices.SortFunc(order, func(a, b int) int { return byMoment(3*a+1, 3*b+1) })
	state := map[string]any{}
	for _, i := range order {
		c := &calls[i]
		if c.kind = "ok"; rng.IntN(5) == 0 {
			if c.kind = "info"; rng.IntN(2) == 0 {
				continue // it never happened
			}
		}
		if c.told = s.do(state, c.f, c.asked); c.told == fail {
			c.kind, c.told = "fail", nil
		}
	}
	for range rng.IntN(6) { // one client is told what another one was
		a, b := &calls[rng.IntN(n)], &calls[rng.IntN(n)]
		if a.f == "read" && b.f == "read" && a.kind == "ok" && b.kind == "ok" {
			a.told = b.told
		} else if a.f == "txn" && b.f == "txn" && a.kind == "ok" && b.kind == "ok" {
			exchangeReads(a.told.([]any), b.told.([]any))
		}
	}
	return calls
}

func exchangeReads(a, b []any) {
	for i := range a {
		for j := range b {
			if x, y := a[i].([]any), b[j].([]any); x[0] == word("r") && y[0] == word("r") && x[1] == y[1] {
				x[2], y[2] = y[2], x[2]
			}
		}
	}
}

// explained tries every order of the calls.
func explained(s *loadSort, calls []call, done int, state map[string]any) bool {
	left := false
	for i := range calls {
		left = left || done>>i&1 == 0 && calls[i].kind == "ok"
	}
	if !left {
		return true
	}
	for i := range calls {
		c := &calls[i]
		free := done>>i&1 == 0 && c.kind != "fail"
		for j := range calls {
			free = free && (done>>j&1 == 1 || calls[j].kind != "ok" || calls[j].end > c.begin)
		}
		if !free {
			continue
		}
		next := map[string]any{}
		for k, v := range state {
			next[k] = v
		}
		if told := s.do(next, c.f, c.asked); c.kind == "ok" && fmt.Sprint(told) != fmt.Sprint(c.told) || told == fail {
			continue
		}
		if explained(s, calls, done|1<<i, next) {
			return true
		}
	}
	return false
}

// spell writes a value in EDN or JSON.
func spell(v any, edn bool) string {
	switch v := v.(type) {
	case nil:
		if edn {
			return "nil"
		}
		return "null"
	case word:
		if edn {
			return ":" + string(v)
		}
	case []any:
		var items []string
		for _, item := range v {
			items = append(items, spell(item, edn))
		}
		if edn {
			return "[" + strings.Join(items, " ") + "]"
		}
		return "[" + strings.Join(items, ",") + "]"
	}
	text, err := json.Marshal(v)
	if err != nil {
		panic(err)
	}
	return string(text)
}

// forms write calls as other tools do: a line for each event, between a head and a tail.
var forms = []struct {
	name, head, tail string
	line             func(process, time int, kind string, c *call, value any) string
}{
	{"EDN", "", "", func(p, time int, kind string, c *call, value any) string {
		return fmt.Sprintf("{:type :%s, :f :%s, :value %s, :process %d, :time %d}\n", kind, c.f, spell(value, true), p, time)
	}},
	{"EDN in a vector", "[", "]", func(p, _ int, kind string, c *call, value any) string {
		return fmt.Sprintf("#jepsen.history.Op{:process %d :type :%s :f :%s :value %s}\n", p, kind, c.f, spell(value, true))
	}},
	{"history.txt", "", "", func(p, _ int, kind string, c *call, value any) string {
		return fmt.Sprintf("%d\t:%s\t:%s\t%s\n", p, kind, c.f, spell(value, true))
	}},
	{"Jepsen's log", "INFO  jepsen.core - Running\n", "", func(p, _ int, kind string, c *call, value any) string {
		return fmt.Sprintf("INFO [2026-02-23 10:30:56,288] jepsen worker 0 - jepsen.util %d\t:%s\t:%s\t%s\n", p, kind, c.f, spell(value, true))
	}},
	{"elle-cli's JSON", "[", "{}]", func(p, time int, kind string, c *call, value any) string {
		return fmt.Sprintf("{\"type\":%q,\"f\":%q,\"value\":%s,\"process\":%d,\"time\":%d},\n", kind, c.f, spell(value, false), p, time)
	}},
	{"JSON lines", "", "", func(p, time int, kind string, c *call, value any) string {
		return fmt.Sprintf("{\"process\":\"client %d\",\"type\":%q,\"f\":%q,\"value\":%s,\"time\":%d}\n", p, kind, c.f, spell(value, false), time)
	}},
}

// In every format, small random histories get the verdict that trying every order gives.
func TestFormatsTwin(t *testing.T) {
	tier.Slow(t, "it checks many histories in other tools' formats")
	for _, form := range forms {
		t.Run(form.name, func(t *testing.T) {
			t.Parallel()
			verdicts := map[Verdict]int{}
			n := tier.Rounds(t, 1000, 20_000)
			for seed := range uint64(n) {
				s := &loadSorts[seed%uint64(len(loadSorts))]
				calls := drawn(rand.New(rand.NewPCG(seed, 31)), s)
				lines := make([]string, 3*len(calls))
				for p := range calls {
					c := &calls[p]
					lines[c.begin] = form.line(p, 1000*c.begin, "invoke", c, c.asked)
					told := c.told
					if c.kind != "ok" {
						told = c.asked
					}
					lines[c.end] = form.line(p, 1000*c.end, c.kind, c, told)
				}
				text := strings.TrimSuffix(form.head+strings.Join(lines, ""), ",\n") + strings.TrimPrefix(form.tail, "{}")
				h, _, err := exchangetest.Load([]byte(text), exchange.Options{Initial: "nil"})
				if err != nil {
					t.Fatalf("%s, seed %d: %v\n%s", s.name, seed, err, text)
				}
				verdicts[agree(t, s, seed, calls, h, text)]++
			}
			if verdicts[Pass] < n/5 || verdicts[Fail] < n/10 || verdicts[Unknown] > n/4 {
				t.Errorf("too few of one kind: %v", verdicts)
			}
		})
	}
}

// agree compares the verdict on a history with that of trying every order of its calls.
func agree(t *testing.T, s *loadSort, seed uint64, calls []call, h *history.History, text string) Verdict {
	t.Helper()
	want := Fail
	if explained(s, calls, 0, map[string]any{}) {
		want = Pass
	}
	var names []string
	for _, c := range All {
		if c.Name != "activity" && c.Name != "durable" {
			names = append(names, c.Name)
		}
	}
	results := Judge(context.Background(), h, names, Limits{})
	got := Overall(results)
	answered := slices.ContainsFunc(calls, func(c call) bool { return c.kind == "ok" })
	if got != want && (got != Unknown || answered && want == Fail) || h.Meta.Incomplete != "" {
		for _, r := range results {
			t.Logf("%s: %v: %s", r.Checker, r.Verdict, r.Why)
		}
		t.Fatalf("%s, seed %d: %v, want %v %s\n%s\n%s", s.name, seed, got, want, h.Meta.Incomplete, text, h)
	}
	return got
}

// The reports of etcd's robustness tests are folders of their own form.
func TestRobustnessTwin(t *testing.T) {
	tier.Slow(t, "it checks many histories in other tools' formats")
	s := &loadSort{name: "etcd", draw: func(rng *rand.Rand, n int) (word, any) {
		if rng.IntN(2) == 0 {
			return "write", n
		}
		return "read", nil
	}, do: loadSorts[0].do}
	verdicts := map[Verdict]int{}
	for seed := range uint64(1000) {
		calls := drawn(rand.New(rand.NewPCG(seed, 32)), s)
		report := fstest.MapFS{}
		for p := range calls {
			report[fmt.Sprintf("client-%d/operations.json", p+1)] = &fstest.MapFile{Data: []byte(robustLine(p+1, &calls[p]))}
		}
		h, _, err := exchange.ReadRobustness(fs.FS(report))
		if err != nil {
			t.Fatal(err)
		}
		verdicts[agree(t, s, seed, calls, h, "")]++
	}
	if verdicts[Pass] < 200 || verdicts[Fail] < 50 {
		t.Errorf("too few of one kind: %v", verdicts)
	}
}

func robustLine(client int, c *call) string {
	input, output := `{"Type":"range","Range":{"Start":"k"}}`, `{"Range":{"KVs":null,"Count":0},"Revision":-1}`
	switch {
	case c.f == "write":
		input = fmt.Sprintf(`{"Type":"txn","Txn":{"OperationsOnSuccess":[{"Type":"put-operation","Put":{"Key":"k","Value":{"Value":"%v"}}}]}}`, c.asked)
		output = `{"Txn":{"Results":[{}]},"Revision":-1}`
	case c.told != nil:
		output = fmt.Sprintf(`{"Range":{"KVs":[{"Key":"k","Value":{"Value":"%v"}}],"Count":1},"Revision":-1}`, c.told)
	}
	if c.kind == "info" {
		output = `{"Error":"context deadline exceeded"}`
	}
	return fmt.Sprintf(`{"ClientId":%d,"Call":%d,"Return":%d,"Input":%s,"Output":%s}`, client, 10*c.begin, 10*c.end, input, output)
}
