package workloads_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/workloads"
)

// golden compares a text with a file in testdata.
func golden(t *testing.T, file, got string) {
	t.Helper()
	if tier.Updating() {
		if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	old, now := strings.Split(string(want), "\n"), strings.Split(got, "\n")
	for i, line := range now {
		if i >= len(old) || old[i] != line {
			t.Fatalf("%s is not up to date (WHITEWATER_UPDATE=1 go test ./workloads): line %d should be\n%s", file, i+1, line)
		}
	}
	if len(old) > len(now) {
		t.Fatalf("%s is not up to date (WHITEWATER_UPDATE=1 go test ./workloads): it should end at line %d", file, len(now))
	}
}

// The first requests of three workers of each workload, with their answers, as an example of what it does.
func TestGolden(t *testing.T) {
	var b strings.Builder
	for _, w := range workloads.All {
		fmt.Fprintf(&b, "# %s: %s\n", w.Name, w.Doc)
		for _, op := range inTurn(t, w, workloads.Params{Workers: 3, Keys: 2, KeySpace: 3}, 10).ops[:10] {
			op.Node, op.Call, op.Return = "n1", 0, 0
			op.Result.Header = history.Header{Revision: op.Result.Header.Revision}
			fmt.Fprintln(&b, op)
		}
		fmt.Fprintln(&b)
	}
	golden(t, "testdata/golden.txt", b.String())
}

// every calls f for a request and all nested ones.
func every(req history.Request, visit func(history.Request)) {
	visit(req)
	for _, side := range [][]history.Request{req.Then, req.Else} {
		for _, op := range side {
			every(op, visit)
		}
	}
}

// While members are killed, every workload follows the rules: it uses its prefix and unique values, sends only valid
// requests, and most of them succeed.
func TestPromises(t *testing.T) {
	requests := 150 // of each worker
	if !tier.SlowRuns(t) {
		requests = 40
	}
	for _, w := range workloads.All {
		if w.Name == workloads.Edges.Name { // it follows none of them
			continue
		}
		t.Run(w.Name, func(t *testing.T) {
			t.Parallel()
			r := together(t, w, workloads.Params{Workers: 12}, requests, killN1)
			written, count := map[[2]string]bool{}, map[history.Outcome]int{}
			for _, op := range r.ops {
				count[op.Result.Outcome]++
				if op.Result.Outcome == history.Fail {
					allowed(t, op)
				}
				every(op.Request, func(req history.Request) {
					if req.Key != "" && !strings.HasPrefix(req.Key, w.Prefix) {
						t.Errorf("key %q does not begin with %q", req.Key, w.Prefix)
					}
					id := [2]string{req.Key, req.Value}
					if req.Value != "" && req.Kind != history.Inspect && written[id] && req.Kind != history.Auth && w.Name != "bank" && !strings.HasPrefix(req.Key, "bank/") {
						t.Errorf("value %q is written twice: %v", req.Value, op)
					}
					written[id] = true
				})
			}
			if count[history.OK] < len(r.ops)/3 || len(r.ops) < 100 {
				t.Errorf("of %d operations: %v", len(r.ops), count)
			}
			t.Logf("%d operations: %v", len(r.ops), count)
		})
	}
}

// allowed lists the refusals that are part of the test. All others mean that a request is invalid.
func allowed(t *testing.T, op history.Op) {
	t.Helper()
	switch op.Result.Error {
	case "not sent: no connection", "compacted", "future revision", "lease not found", "lease exists", "key not found", "not elected":
	case "permission denied", "not sent: login refused":
		if op.Request.User == "" {
			t.Errorf("refused to the superuser: %v", op)
		}
	default:
		t.Errorf("rejected: %v", op)
	}
}

// The requests follow the mix, within statistical limits.
func TestMix(t *testing.T) {
	r := together(t, workloads.Register, workloads.Params{Workers: 4, Keys: 2,
		Mix: map[string]int{"read": 50, "write": 30, "cas": 10, "delete": 10}}, 1000, nil)
	count := map[history.Kind]int{}
	for _, op := range r.ops {
		count[op.Request.Kind]++
	}
	// Without a known value, a compare-and-swap becomes a read.
	for kind, want := range map[history.Kind][2]int{
		history.Get: {1900, 2500}, history.Put: {1050, 1350}, history.CAS: {200, 450}, history.Delete: {300, 500},
	} {
		if n := count[kind]; n < want[0] || n > want[1] {
			t.Errorf("%d of kind %d, want %d to %d of %d", n, kind, want[0], want[1], len(r.ops))
		}
	}
}

// No key has more operations than the limit.
func TestOpsPerKey(t *testing.T) {
	r := together(t, workloads.Register, workloads.Params{Workers: 5, Keys: 3, OpsPerKey: 40}, 300, nil)
	count := map[string]int{}
	for _, op := range r.ops {
		count[op.Request.Key]++
	}
	if len(count) < 1500/40 {
		t.Errorf("%d keys for 1500 operations of at most 40 each", len(count))
	}
	for key, n := range count {
		if n > 40 {
			t.Errorf("%d operations on %s", n, key)
		}
	}
}

// Missing settings get the workload's defaults, and a mix may only have the workload's operations.
func TestDefaults(t *testing.T) {
	p := workloads.Register.Defaults(workloads.Params{OpsPerKey: 7})
	if p.OpsPerKey != 7 || p.Keys != 10 || p.Mix["read"] != 50 || p.Workers != 1 {
		t.Errorf("defaults: %+v", p)
	}
	p.Mix["read"] = 0
	if workloads.Register.Params.Mix["read"] != 50 {
		t.Error("a changed mix changed the catalogue")
	}
	for mix, want := range map[string]string{
		"read":  "",
		"reads": `mix: unknown operation "reads" of workload register; allowed: cas, read, write`,
	} {
		got := ""
		if err := workloads.Register.CheckMix(map[string]int{mix: 1}); err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("mix of %s: %q, want %q", mix, got, want)
		}
	}
	if _, err := workloads.Find("regster"); err == nil {
		t.Error("found a workload that is not there")
	}
	for _, w := range workloads.All {
		if got, err := workloads.Find(w.Name); err != nil || got.Doc != w.Doc {
			t.Errorf("find %s: %v", w.Name, err)
		}
	}
}

// The mixture has requests of each of its workloads.
func TestMixed(t *testing.T) {
	r := together(t, workloads.Mixed, workloads.Params{Workers: 30}, 100, nil)
	count := map[string]int{}
	for _, op := range r.ops {
		every(op.Request, func(req history.Request) {
			for _, w := range workloads.All {
				if w.Prefix != "" && strings.HasPrefix(req.Key, w.Prefix) {
					count[w.Name]++
				}
			}
		})
	}
	for name := range workloads.Mixed.Params.Mix {
		if count[name] < 20 {
			t.Errorf("%d requests of %s", count[name], name)
		}
	}
}

// A store that only has stale reads would get a false violation for any other read.
func TestPlainWorkloadsOnlyReadAsTheyAreTold(t *testing.T) {
	for _, w := range []workloads.Workload{workloads.Register, workloads.KV} {
		p := w.Defaults(workloads.Params{Serializable: true})
		var shared any
		if w.Share != nil {
			shared = w.Share(p)
		}
		next := w.New(p, 0, shared, rand.New(rand.NewPCG(1, 2)))
		for range 500 {
			if req, _ := next(history.Op{}); (req.Kind == history.Get || req.Kind == history.Range) && !req.Serializable {
				t.Fatalf("%s sends %s", w.Name, req)
			}
		}
	}
}
