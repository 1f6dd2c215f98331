package compare_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

func runOfStore(name string) compare.Run {
	return compare.Run{Settings: map[string]string{"target.name": name + ".yaml"}, Document: summary.Document{
		Target: summary.TargetLine{Name: name, Nodes: 3, Writes: "durable"},
		Load:   &summary.LoadLine{Clients: 8, Consistency: "l"},
		Ops:    map[string]summary.OpLine{"read": {OK: 100}, "write": {OK: 100}},
	}}
}

// A series and a two-sided comparison name the same differences between stores.
func TestUnfairComparisons(t *testing.T) {
	for want, change := range map[string]func(*compare.Run){
		"read consistency: linearizable (a, b); possibly stale (c)": func(r *compare.Run) { r.Document.Load.Consistency = "s" },
		"write durability: durable (a, b); lossy (c)":               func(r *compare.Run) { r.Document.Target.Writes = "lossy" },
		"write durability: durable (a, b); fsync off (c)":           func(r *compare.Run) { r.Settings["target.unsafe-no-fsync"] = "true" },
		"client: built-in (a, b); zk.py (c)":                        func(r *compare.Run) { r.Document.Load.Client = "zk.py" },
		"cluster size: 1 (c); 3 (a, b)":                             func(r *compare.Run) { r.Document.Target.Nodes = 1 },
		"background watches: all keys (c); none (a, b)":             func(r *compare.Run) { r.Document.Added = &summary.AddedLine{Watches: 3} },
		"target.tls: not set (a, b); true (c)":                      func(r *compare.Run) { r.Settings["target.tls"] = "true" },
		"operation types: read (c); read+write (a, b)":              func(r *compare.Run) { delete(r.Document.Ops, "write") },
	} {
		want = "unfair comparison: the stores differ in " + want
		runs := []compare.Run{runOfStore("a"), runOfStore("b"), runOfStore("c")}
		change(&runs[2])
		if got := compare.Caveats(runs); !slices.Equal(got, []string{want}) {
			t.Errorf("got %q, want %q", got, want)
		}
		if got := compare.Compare(runs[:1], runs[2:], .05).Warnings; !slices.Contains(got, strings.Replace(want, "a, b", "a", 1)) {
			t.Errorf("two sides: got %q, want %q", got, want)
		}
		if got := compare.Caveats([]compare.Run{runOfStore("c"), runs[2]}); len(got) > 0 {
			t.Errorf("an experiment on one store: %q", got)
		}
	}
}

// What an older run doesn't record is not a difference, and neither is the consistency of reads that were never sent.
func TestFairComparison(t *testing.T) {
	a, b := runOfStore("a"), runOfStore("b")
	delete(a.Document.Ops, "read")
	delete(b.Document.Ops, "read")
	b.Settings, b.Document.Target.Writes, b.Document.Load.Consistency = nil, "", "s"
	if got := compare.Caveats([]compare.Run{a, b}); len(got) > 0 {
		t.Errorf("%q", got)
	}
}
