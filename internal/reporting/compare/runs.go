package compare

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
	"github.com/whitewater-kv/whitewater/internal/text/plaintext"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// Run is one run of a set.
type Run struct {
	Document summary.Document
	// Latencies are the run's histograms by tag, as latency.ReadLog has them; nil if its folder has no log.
	Latencies map[string]*latency.Histogram
	// Settings are the fields of its scenario, by their paths; nil = they aren't known.
	Settings map[string]string
	Profile  *work.Profile // of the work that it has counted; nil = there is none
	Dir      string        // "" = it isn't known
	// SelectedBy has the paths of the settings by which the user has chosen the run. The sides of a comparison may differ in those.
	SelectedBy []string

	coarse    bool // the profile is from a baseline
	undelayed bool // its figures are read without the delay that the machine may have caused
}

// Files are what Load reads of a run's folder.
var Files = []string{"verdict.json", summary.FiguresFile, "latency.hlog", work.ProfileFile}

// Load reads a run by way of its folder's reader: verdict.json, and the other Files if they are there.
func Load(read func(name string) ([]byte, error)) (Run, error) {
	data, err := read("verdict.json")
	if err != nil {
		return Run{}, fmt.Errorf("read verdict.json: %w", err)
	}
	run := Run{}
	if err := decode(data, &run.Document, &run.Document); err != nil {
		return Run{}, err
	}
	err = readOptional(read, summary.FiguresFile, func(data []byte) error { return json.Unmarshal(data, &run.Document.Figures) })
	if err != nil {
		return Run{}, err
	}
	if run.Document.Work != nil {
		err = readOptional(read, work.ProfileFile, func(data []byte) (err error) {
			run.Profile, err = work.Decode(data)
			return err
		})
	} else {
		err = readOptional(read, "latency.hlog", func(data []byte) (err error) {
			run.Latencies, err = latency.ReadLog(bytes.NewReader(data))
			return err
		})
	}
	return run, err
}

// readOptional parses a file of a run, if it has that.
func readOptional(read func(name string) ([]byte, error), name string, parse func([]byte) error) error {
	data, err := read(name)
	if err == nil && data != nil {
		err = parse(data)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("read %s: %w", name, err)
	}
	return nil
}

// decode reads a verdict into a value that is d, or contains it.
func decode(data []byte, into any, d *summary.Document) error {
	if err := json.Unmarshal(data, into); err != nil {
		return fmt.Errorf("decode verdict.json: %w", err)
	}
	if d.Schema != summary.VerdictSchema {
		return fmt.Errorf("decode verdict.json: expected schema %q, got %q", summary.VerdictSchema, d.Schema)
	}
	return nil
}

// baselineLine is a run in a baseline.
type baselineLine struct {
	summary.Document
	Settings map[string]string `json:"settings,omitempty"`
	Profile  []byte            `json:"profile,omitempty"` // a coarse one, in the format of pprof
}

// WriteBaseline writes runs as a baseline, for a CI job to compare with: a verdict a line.
func WriteBaseline(w io.Writer, runs []Run) error {
	lines := json.NewEncoder(w)
	for _, r := range runs {
		line := baselineLine{Document: r.Document, Settings: r.Settings}
		if r.Profile != nil {
			line.Profile = r.Profile.Coarse().Encode()
		}
		if err := lines.Encode(line); err != nil {
			return fmt.Errorf("write baseline: %w", err)
		}
	}
	return nil
}

// baselineBytes bounds a baseline: three thousand runs.
const baselineBytes = 64 << 20

// ReadBaseline reads what WriteBaseline wrote.
func ReadBaseline(r io.Reader) (runs []Run, err error) {
	data, err := io.ReadAll(io.LimitReader(plaintext.NewReader(r), baselineBytes+1))
	if err != nil {
		return nil, fmt.Errorf("read baseline: %w", err)
	}
	if len(data) > baselineBytes {
		return nil, fmt.Errorf("larger than %d MiB, so not a baseline from --write-baseline", baselineBytes>>20)
	}
	if err := plaintext.Check(data); err != nil {
		return nil, fmt.Errorf("decode baseline: %w", err)
	}
	if len(bytes.TrimSpace(data)) == 0 {
		return nil, errors.New("the baseline is empty")
	}
	lines := json.NewDecoder(bytes.NewReader(data))
	for {
		var raw json.RawMessage
		if err := lines.Decode(&raw); errors.Is(err, io.EOF) {
			return runs, nil
		} else if err != nil {
			return nil, fmt.Errorf("decode baseline, run %d: %w", len(runs)+1, err)
		}
		var line baselineLine
		if err := decode(raw, &line, &line.Document); err != nil {
			return nil, fmt.Errorf("baseline, run %d: %w", len(runs)+1, err)
		}
		run := Run{Document: line.Document, Settings: line.Settings, coarse: line.Profile != nil}
		if line.Profile != nil {
			if run.Profile, err = work.Decode(line.Profile); err != nil {
				return nil, fmt.Errorf("baseline, run %d: profile: %w", len(runs)+1, err)
			}
		}
		runs = append(runs, run)
	}
}

func lowerBound(set summary.LatencySet, figure string) bool {
	return slices.Contains(strings.Fields(set.AtLeast), figure)
}

func millis(v float64) time.Duration { return time.Duration(v * float64(time.Millisecond)) }

// warnings say what makes two sets hard to compare.
func warnings(base, other []Run) (all []string) {
	for _, w := range []struct {
		what string
		of   func(summary.Document) string
	}{
		{"scenario", func(d summary.Document) string { return d.Scenario }},
		{"cluster size", func(d summary.Document) string { return fmt.Sprint(d.Target.Nodes) }},
		{"loop", func(d summary.Document) string { return d.Loop }},
		{"phase", phases},
	} {
		a, b := valuesIn(base, w.of), valuesIn(other, w.of)
		if !slices.Equal(a, b) || len(a) > 1 {
			all = append(all, fmt.Sprintf("the runs differ in %s: %s vs. %s", w.what, list(a), list(b)))
		}
	}
	return append(all, otherSettings(base, other)...)
}

// timeWarnings say what makes the rates and latencies of two sets hard to compare.
func timeWarnings(base, other []Run) (all []string) {
	host := func(d summary.Document) string { return d.Env["host"] }
	if machines := otherMachines(base, other); machines != "" {
		all = append(all, machines)
	} else if a, b := valuesIn(base, host), valuesIn(other, host); !slices.Equal(a, b) && !slices.Contains(slices.Concat(a, b), "") {
		all = append(all, fmt.Sprintf("the runs used different machines of the same type: %s vs. %s", list(a), list(b)))
	}
	all = append(all, RunWarnings(slices.Concat(base, other))...)
	if shared := sharedRun(base, other); shared != "" {
		all = append(all, fmt.Sprintf("run %s is on both sides", shared))
	}
	all = append(all, lowerBounds(append(slices.Clone(base), other...))...)
	if slices.ContainsFunc(base, hadOwnQueues) != slices.ContainsFunc(other, hadOwnQueues) {
		all = append(all, "one side was measured by an older release, whose open loop could report latencies that were too high; measure it again")
	}
	if apart(base, other) {
		all = append(all, "one side ran entirely before the other, so a change in the machine's speed would look like a difference; interleave the runs")
	}
	return all
}

// RunWarnings says what is wrong with single runs, in one line for each kind of problem.
func RunWarnings(runs []Run) (all []string) {
	type problem struct {
		one, several string // how it is said
		run, why     string // of the first run that has it
		count        int
	}
	interrupted := problem{one: "%s did not finish: %s", several: "%d of %d runs did not finish"}
	limited := problem{one: "%s doesn't describe the store alone: %s", several: "%d of %d runs don't describe the store alone"}
	untrusted := problem{one: "the latencies of %s cannot be trusted: %s", several: "the latencies of %d of %d runs cannot be trusted"}
	busy := problem{one: "%s was measured on a busy machine: %s", several: "%d of %d runs were measured on a busy machine"}
	for _, r := range runs {
		note := func(p *problem, why string) {
			if p.count == 0 {
				p.run, p.why = r.Document.Run, why
			}
			p.count++
		}
		if summary.Interrupted(r.Document.ExitCode) {
			note(&interrupted, r.Document.Reason)
		}
		switch f := r.Document.Fidelity; {
		case f.Limited != "":
			note(&limited, f.Limited)
		case f.Untrusted != "":
			note(&untrusted, f.Untrusted)
		case f.Busy != "":
			note(&busy, f.Busy)
		}
	}
	for _, p := range []problem{interrupted, limited, untrusted, busy} {
		if p.count == 1 {
			all = append(all, fmt.Sprintf(p.one, p.run, p.why))
		} else if p.count > 1 {
			all = append(all, fmt.Sprintf(p.several+", such as %s: %s", p.count, len(runs), p.run, p.why))
		}
	}
	return all
}

// hasFewerMetrics reports whether a run is from release 0.4.0 or earlier.
func hasFewerMetrics(r Run) bool { return r.Document.Metrics == nil }

// hadOwnQueues reports whether each client of an open loop owned every n-th operation; see history.Meta.MostClients.
func hadOwnQueues(r Run) bool {
	return r.Document.Loop == "open" && (r.Document.Load == nil || r.Document.Load.MostClients == 0)
}

// lowerBounds say which figures are not what they seem: lower bounds, or of another program that left out what was never
// answered.
func lowerBounds(runs []Run) (all []string) {
	atLeast, old := map[string]int{}, 0
	for _, r := range runs {
		counted := len(r.Document.Latency) == 0
		for op, set := range r.Document.Latency {
			counted = counted || set.Count > 0
			for _, figure := range []string{"p50", "p99"} {
				if lowerBound(set, figure) {
					atLeast[op+"."+figure]++
				}
			}
		}
		if unanswered := r.Document.Ops; !counted && slices.ContainsFunc(slices.Collect(maps.Values(unanswered)), func(o summary.OpLine) bool { return o.Info > 0 }) {
			old++
		}
	}
	for _, name := range slices.Sorted(maps.Keys(atLeast)) {
		all = append(all, fmt.Sprintf("%s is a lower bound in %d of %d runs: it includes operations that got no response", name, atLeast[name], len(runs)))
	}
	if old > 0 && old < len(runs) {
		all = append(all, fmt.Sprintf("%d of %d runs were measured by an older version, which omitted operations without a response: whitewater report recomputes them", old, len(runs)))
	}
	return all
}

func phases(d summary.Document) string {
	return strings.Join(distinct.Sorted(slices.Collect(maps.Values(d.Latency)), func(set summary.LatencySet) string { return set.Phase }), "+")
}

func valuesIn(runs []Run, of func(summary.Document) string) []string {
	return distinct.Sorted(runs, func(r Run) string { return of(r.Document) })
}

// apart reports whether the sides do not overlap in time. A run's name begins with the time of its start.
func apart(base, other []Run) bool {
	names := func(runs []Run) []string { return valuesIn(runs, func(d summary.Document) string { return d.Run }) }
	a, b := names(base), names(other)
	if len(a) < 2 || len(b) < 2 {
		return false
	}
	return a[len(a)-1] < b[0] || b[len(b)-1] < a[0]
}
