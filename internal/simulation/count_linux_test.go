//go:build !whitewater_portable

package simulation

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// checkout is the repository without the runs that the README's first command stores in it.
type checkout struct{ fs.FS }

func (c checkout) ReadDir(name string) ([]fs.DirEntry, error) {
	entries, err := fs.ReadDir(c.FS, name)
	return slices.DeleteFunc(entries, func(entry fs.DirEntry) bool { return name == "." && entry.Name() == "runs" }), err
}

// A server that counts still works, and a known amount of further work shows in each metric, at the function that does it.
func TestCountsKnownWork(t *testing.T) {
	tier.Slow(t, "it builds a simulation")
	simulator := &Simulator{Source: checkout{os.DirFS("../..")}, Count: true}
	plain, extra := countPuts(t, simulator, ""), countPuts(t, simulator, "yes")
	if again := countPuts(t, simulator, ""); !maps.Equal(plain.Work.Values, again.Work.Values) {
		t.Errorf("a seed has two results:\n%v\n%v", plain.Work.Values, again.Work.Values)
	}
	const puts = 100
	for _, c := range []struct {
		kind      work.Kind
		function  string // "" = the difference between the totals
		low, high float64
	}{
		{work.Instructions, "main.loop", 300_000, 500_000},
		{work.Instructions, "main.copyAll", 256 << 10 / 32, 256 << 10 / 6},
		{work.Instructions, "main.tricks", 0, 0}, // start-up doesn't count
		{work.Allocated, "main.keep", 32 << 10 * .95, 32 << 10 * 1.05},
		{work.Allocations, "", 93, 109},
		{work.Memory, "", puts * 32 << 10, 2 * puts * 32 << 10}, // with those of the warm-up
		{work.Memory, "main.keep", puts * 32 << 10 * .8, 2 * puts * 32 << 10},
		{work.Syncs, "main.syncTwice", 1.95, 2.05},
		{work.Written, "main.syncTwice", 975, 1025},
		{work.Messages, "main.ask", .95, 1.05},
		{work.Sent, "", 1.9, 2.1},
		{work.SystemCalls, "main.syncTwice", 2.2, 3.8},
		{work.SyncWaits, "", 2, 2},
		{work.RoundTrips, "", 1, 1},
		{work.RoundTrips, "main.ask", .9, 1.3},
	} {
		before, _ := plain.Work.Value(work.Metric{Kind: c.kind})
		after, _ := extra.Work.Value(work.Metric{Kind: c.kind})
		got := after - before
		if c.function != "" {
			got = amountIn(extra.Profile.Tree(c.kind), c.function)
		}
		if got < c.low || got > c.high {
			t.Errorf("%s in %q: got %.2f, want %g to %g", work.Kinds[c.kind].Name, c.function, got, c.low, c.high)
		}
	}
	for name, want := range map[string]float64{"work.syncs": 1, "work.written": 100, "work.sync_waits": 1, "work.round_trips": 1} {
		if got := plain.Work.Values[name]; got < want*.98 || got > want*1.02 {
			t.Errorf("%s: got %g, want %g", name, got, want)
		}
	}
}

func countPuts(t *testing.T, simulator *Simulator, extra string) *reports.Summary {
	t.Helper()
	s, err := scenarios.Parse("s.yaml", []byte("version: 1\nseed: 1\ntarget: {name: counted.yaml, nodes: 1}\ntiming: {calm: true}\n"+
		"load: {workload: puts, rate: 100/s, arrival: constant, duration: 1s, warmup: 500ms, keys: {key-space: 10}}"), scenarios.Names{})
	if err != nil {
		t.Fatal(err)
	}
	path, here := filepath.Join(t.TempDir(), "counted.yaml"), must(filepath.Abs("."))
	text := fmt.Sprintf("version: 1\nname: counted\nnodes: 1\ncommand: ['{here}/store', '{address}', '{data}']\nenv: {EXTRA: %q}\n"+
		"simulate: {server: ./testdata/counted, client: ../../examples/stores/starter/client}", extra)
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	store := must(scenarios.LoadTarget(path, scenarios.Names{}))
	store.Folder = here
	recorded, err := simulator.Run(t.Context(), Config{Scenario: s, Target: store, Store: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	sum := must(harness.Judge(t.Context(), recorded, s, harness.KeepNever, reports.Options{}))
	if sum.Exit != reports.ExitPass || sum.Work == nil || sum.Profile == nil {
		t.Fatalf("%s: %s; %q", sum.Verdict, sum.Reason, sum.Warnings)
	}
	return sum
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// amountIn returns the work of all calls of a function.
func amountIn(call *work.Call, function string) (sum float64) {
	if call.Function == function {
		return call.Amount
	}
	for _, callee := range call.Callees {
		sum += amountIn(callee, function)
	}
	return sum
}

// What can't be counted is refused before anything is built.
func TestCountingIsRefused(t *testing.T) {
	for text, want := range map[string]string{
		"faults: {random: [kill]}": "counting work under faults",
		"timing: {races: true}":    "with races, slow places, or a halt",
		"target: {name: memkv}":    "no separate server binary",
	} {
		s := must(scenarios.Parse("s.yaml", []byte("version: 1\nseed: 1\nclaims: [work.syncs < 3]\n"+text), scenarios.Names{}))
		err := (&Simulator{Source: checkout{os.DirFS("../..")}}).Build(t.Context(), Config{Scenario: s, Store: t.TempDir()})
		if !errors.Is(err, ErrImpossible) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v", text, err)
		}
	}
}
