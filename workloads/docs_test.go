package workloads_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/workloads"
)

const referencePage = "../docs/reference/workloads.md"

// The reference has the current settings of each workload, once: in the workload's own section if that has marks for them, and otherwise in
// the table at the end. Settings have the names that they have in scenario files.
func TestTable(t *testing.T) {
	page, err := os.ReadFile(referencePage)
	if err != nil {
		t.Fatal(err)
	}
	table := "Each is an open loop with the prefix `b/`. Unless its row says otherwise, `keys.key-size` and `keys.val-size` are 8.\n\n" +
		"| workload | what it does | defaults |\n|---|---|---|\n"
	for _, w := range workloads.All {
		if strings.Contains(string(page), "<!-- "+w.Name+" -->") {
			tier.UpToDate(t, referencePage, w.Name, settings(w)+"\n")
		} else {
			table += fmt.Sprintf("| `%s` | %s | %s |\n", w.Name, w.Doc, benchmarkDefaults(t, w))
		}
	}
	tier.UpToDate(t, referencePage, "workloads", table)
}

func settings(w workloads.Workload) string {
	text := "Open loop"
	if w.Closed {
		text = "Closed loop"
	}
	if w.Prefix != "" {
		text += ", prefix `" + w.Prefix + "`"
	}
	if weights := mix(w); weights != "" {
		text += ". Mix: " + weights
	}
	if values := defaults(w.Params); values != "" {
		text += ". Defaults: " + values
	}
	return text + "."
}

// benchmarkDefaults returns the defaults of a workload in the table, without those that the sentence above the table gives.
func benchmarkDefaults(t *testing.T, w workloads.Workload) string {
	if w.Closed || w.Prefix != "b/" {
		t.Errorf("%s isn't an open loop with the prefix b/, so it needs a section of its own", w.Name)
	}
	p := w.Params
	var all []string
	if p.KeySize != 8 {
		all = append(all, fmt.Sprintf("keys.key-size %d", p.KeySize))
	}
	if p.ValSize != 8 {
		all = append(all, fmt.Sprintf("keys.val-size %d", p.ValSize))
	}
	p.KeySize, p.ValSize = 0, 0
	if others := defaults(p); others != "" {
		all = append(all, others)
	}
	text := strings.Join(all, ", ")
	if weights := mix(w); weights != "" {
		text += "; mix: " + weights
	}
	return text
}

func mix(w workloads.Workload) string {
	var all []string
	for name, weight := range w.Params.Mix {
		all = append(all, fmt.Sprintf("%s %d", name, weight))
	}
	slices.Sort(all)
	return strings.Join(all, ", ")
}

func defaults(p workloads.Params) string {
	var all []string
	add := func(name string, value, zero any) {
		if value != zero {
			all = append(all, fmt.Sprintf("%s %v", name, value))
		}
	}
	add("keys.live", p.Keys, 0)
	add("keys.ops-per-key", p.OpsPerKey, 0)
	add("keys.key-size", p.KeySize, 0)
	add("keys.val-size", p.ValSize, 0)
	add("keys.key-space", p.KeySpace, 0)
	add("limit", p.RangeLimit, int64(0))
	add("txn-ops", p.TxnOps, 0)
	add("rw-ratio", p.RWRatio, 0.0)
	add("ttl", p.TTL, int64(0))
	add("hold", p.Hold.String(), "0s")
	return strings.Join(all, ", ")
}
