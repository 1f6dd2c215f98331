package metrics_test

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/dev/example"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/reporting/metrics"
	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// described is what the outputs say about one metric.
type described struct {
	kind, help     string
	labels, places []string
	hasSamples     bool
}

var labelName = regexp.MustCompile(`[{,]([a-z]+)="`)

// The manual has the current table of metrics. It is made from the outputs themselves, for a run that has a sample of every metric.
func TestMetricsAreListed(t *testing.T) {
	live, file := everyMetric(t)
	all := map[string]*described{}
	describe(t, all, "live", live)
	describe(t, all, "file", file)
	table := "| metric | type | labels | where | meaning |\n|---|---|---|---|---|\n"
	for _, name := range slices.Sorted(maps.Keys(all)) {
		m := all[name]
		if !m.hasSamples {
			t.Errorf("the example has no sample of %s, so its labels aren't known", name)
		}
		if m.kind == "counter" {
			name += "_total"
		}
		table += fmt.Sprintf("| `%s` | %s | %s | %s | %s |\n", name, m.kind, strings.Join(m.labels, ", "), strings.Join(m.places, ", "), m.help)
	}
	tier.UpToDate(t, "../../../docs/reference/prometheus.md", "metrics", table)
}

// everyMetric returns what is served during a run with faults and a claim, and the files of that run with and without counted work.
func everyMetric(t *testing.T) (live, file string) {
	h := example.Run(example.Options{Seed: 1, Faults: true})
	claim, err := claims.Parse("read.p99 < 25ms")
	if err != nil {
		t.Fatal(err)
	}
	during := metrics.NewLive()
	during.Add([]history.Record{{Meta: &h.Meta}, {Fault: &h.Faults[0]}, {Status: &h.Statuses[0]}})
	for i := range h.Ops {
		during.Add([]history.Record{{Return: &h.Ops[i]}})
	}
	gap := history.Coverage{Fault: "disk", Name: capability.PossibleEntry, Needed: 1, Optional: true, Gap: "no FUSE"}
	s := summary.Summarise(h, example.Passed(h), summary.Options{Gaps: []history.Coverage{gap}, Claims: []claims.Claim{claim}})
	var served, written bytes.Buffer
	err = errors.Join(during.Write(&served), metrics.Write(&written, s))
	s.Work = &work.Counts{Values: map[string]float64{work.Metrics()[0].Name(): 1}}
	if err := errors.Join(err, metrics.Write(&written, s)); err != nil {
		t.Fatal(err)
	}
	return served.String(), written.String()
}

// describe adds the metrics of an OpenMetrics text to all.
func describe(t *testing.T, all map[string]*described, place, text string) {
	var m *described
	for line := range strings.Lines(text) {
		words := strings.SplitN(strings.TrimSpace(line), " ", 4)
		switch {
		case words[0] != "#":
			m.hasSamples = true
			for _, label := range labelName.FindAllStringSubmatch(line, -1) {
				m.labels = addOnce(m.labels, "`"+label[1]+"`")
			}
		case words[1] == "TYPE":
			if all[words[2]] == nil {
				all[words[2]] = &described{kind: words[3]}
			}
			m = all[words[2]]
			m.places = addOnce(m.places, place)
		case words[1] == "HELP":
			if m.help != "" && m.help != words[3] {
				t.Errorf("%s has two descriptions: %q and %q", words[2], m.help, words[3])
			}
			m.help = words[3]
		}
	}
}

func addOnce(list []string, item string) []string {
	if slices.Contains(list, item) {
		return list
	}
	return append(list, item)
}
