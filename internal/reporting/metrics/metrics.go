package metrics

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// quantiles are those that latency summaries have.
var quantiles = []float64{.5, .9, .99, .999}

// exposition collects metric families in the order in which they are first begun.
type exposition struct {
	families []*family
	now      *family  // the samples that follow belong to it
	labels   []string // of every sample: pairs of name and value
}

type family struct {
	name, head string
	samples    strings.Builder
}

// family begins a metric, or goes on with it: its samples follow.
func (e *exposition) family(name, kind, unit, help string) {
	if i := slices.IndexFunc(e.families, func(f *family) bool { return f.name == name }); i >= 0 {
		e.now = e.families[i]
		return
	}
	e.now = &family{name: name, head: fmt.Sprintf("# TYPE %s %s\n", name, kind)}
	if unit != "" {
		e.now.head += fmt.Sprintf("# UNIT %s %s\n", name, unit)
	}
	e.now.head += fmt.Sprintf("# HELP %s %s\n", name, help)
	e.families = append(e.families, e.now)
}

// sample writes one sample. labels are pairs of name and value.
func (e *exposition) sample(name string, value float64, labels ...string) {
	var pairs []string
	for pair := range slices.Chunk(slices.Concat(e.labels, labels), 2) {
		pairs = append(pairs, pair[0]+`="`+escape(pair[1])+`"`)
	}
	if len(pairs) > 0 {
		name += "{" + strings.Join(pairs, ",") + "}"
	}
	e.now.samples.WriteString(name + " " + show(value) + "\n")
}

// show writes a number as OpenMetrics does, also "NaN" and "+Inf".
func show(v float64) string { return strconv.FormatFloat(v, 'g', -1, 64) }

var escaper = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`)

// escape makes a label's value of any text, which must be UTF-8.
func escape(text string) string { return escaper.Replace(strings.ToValidUTF8(text, "\uFFFD")) }

func (e *exposition) end(w io.Writer) error {
	var text strings.Builder
	for _, f := range e.families {
		text.WriteString(f.head + f.samples.String())
	}
	text.WriteString("# EOF\n")
	_, err := io.WriteString(w, text.String())
	return err
}

// latencies writes one operation's latency summary, in seconds.
func (e *exposition) latencies(h *latency.Histogram, labels ...string) {
	if h.Count() > 0 {
		e.summary(h, labels...)
	}
}

// summary writes the samples of a histogram for the metric that was begun last, in seconds.
func (e *exposition) summary(h *latency.Histogram, labels ...string) {
	name := e.now.name
	for _, q := range quantiles {
		e.sample(name, h.Quantile(q).Seconds(), append(slices.Clip(labels), "quantile", show(q))...)
	}
	e.sample(name+"_count", float64(h.Count()), labels...)
	e.sample(name+"_sum", h.Mean().Seconds()*float64(h.Count()), labels...)
}

func latencyFamily(e *exposition) {
	e.family("whitewater_op_latency_seconds", "summary", "seconds", "Operation latency, from the planned start (due) and from the actual send time (send). An operation without a response counts with the time that its client waited.")
}

// Write writes a run that has ended.
func Write(w io.Writer, s *summary.Summary) error {
	e := &exposition{}
	e.run(s)
	return e.end(w)
}

// WriteSeries writes several runs: every sample has the label "case", which says which run it is of.
func WriteSeries(w io.Writer, runs ...*summary.Summary) error {
	e, taken := &exposition{}, map[string]int{}
	for _, s := range runs {
		name := s.Meta.Scenario + "." + cmp.Or(s.Variant, fmt.Sprintf("seed=%d", s.Meta.Seed))
		if taken[name]++; taken[name] > 1 {
			name += fmt.Sprintf(" (%d)", taken[name])
		}
		e.labels = []string{"case", name}
		e.run(s)
	}
	return e.end(w)
}

func (e *exposition) run(s *summary.Summary) {
	phases := []string{latency.Quiet, latency.Faulty, latency.Recovery}
	counted := phases
	if s.Latency.Untimed { // without times there are no phases
		counted = []string{latency.All}
	}
	e.family("whitewater_ops", "counter", "", "Number of operations in the load.")
	for _, op := range s.Latency.Ops {
		for _, outcome := range latency.Every {
			for _, phase := range counted {
				n := s.Latency.Count(latency.Filter{Op: op, Phase: phase, Outcomes: []history.Outcome{outcome}})
				e.sample("whitewater_ops_total", float64(n), "op", op, "outcome", summary.OutcomeWord(outcome), "phase", phase)
			}
		}
	}
	e.workloads(s)
	e.figures(summary.FiguresOf(s))
	if s.Work != nil {
		e.work(s.Work)
		e.verdicts(s)
		return
	}
	latencyFamily(e)
	for _, op := range s.Latency.Ops {
		for _, phase := range phases {
			for _, face := range latency.Faces {
				e.latencies(s.Latency.Latency(op, phase, face), "op", op, "phase", phase, "from", face.String())
			}
		}
	}
	e.pace(s)
	e.cluster(s)
	e.verdicts(s)
}

func (e *exposition) workloads(s *summary.Summary) {
	for _, w := range s.Latency.Workloads {
		e.family("whitewater_workload_ops", "counter", "", "Number of operations in each of several workloads.")
		for _, op := range w.Ops {
			for _, outcome := range latency.Every {
				n := w.Count(latency.Filter{Op: op, Outcomes: []history.Outcome{outcome}})
				e.sample("whitewater_workload_ops_total", float64(n), "workload", w.Name, "op", op, "outcome", summary.OutcomeWord(outcome))
			}
		}
	}
}

func (e *exposition) figures(f summary.Figures) {
	e.family("whitewater_metric", "gauge", "", "Every metric, by the name that claims use. With bound=lower, the true value may be higher, and with bound=upper, lower.")
	for _, name := range slices.Sorted(maps.Keys(f.Metrics)) {
		c, _ := claims.ParseName(name) // the names are canonical
		labels := []string{"name", name, "unit", string(c.Unit.Quantity(0).Unit)}
		if slices.Contains(f.LowerBounds, name) {
			labels = append(labels, "bound", "lower")
		} else if slices.Contains(f.UpperBounds, name) {
			labels = append(labels, "bound", "upper")
		}
		e.sample("whitewater_metric", f.Metrics[name], labels...)
	}
}

func (e *exposition) work(counts *work.Counts) {
	e.family("whitewater_work", "gauge", "", "Work per operation, as counted by a simulation. Memory is measured at the end of the load.")
	for _, m := range work.Metrics() {
		if value, known := counts.Value(m); known {
			e.sample("whitewater_work", value, "kind", work.Kinds[m.Kind].Name, "members", cmp.Or(string(m.Role), "all"))
		}
	}
}

func (e *exposition) pace(s *summary.Summary) {
	if s.Timed() {
		e.family("whitewater_throughput", "gauge", "", "Successful responses per second over the whole load.")
		e.sample("whitewater_throughput", s.Throughput())
	}
	e.family("whitewater_offered_rate", "gauge", "", "The planned rate: operations due per second.")
	e.sample("whitewater_offered_rate", s.Latency.Paced().Offered)
	e.family("whitewater_unsent_ops", "gauge", "", "Planned operations that were never sent, because earlier ones were still waiting for a response.")
	e.sample("whitewater_unsent_ops", float64(s.Latency.LeftCount()))
	slipFamily(e, s.Latency.Slips)
}

func slipFamily(e *exposition, slips *latency.Histogram) {
	e.family("whitewater_schedule_slip_seconds", "summary", "seconds", "How late operations were sent, although a client was free.")
	e.summary(slips)
}

func (e *exposition) cluster(s *summary.Summary) {
	e.family("whitewater_fault_duration_seconds", "gauge", "seconds", "How long each fault was active.")
	for _, f := range s.Faults {
		for _, node := range f.Nodes {
			e.sample("whitewater_fault_duration_seconds", (f.End - f.Start).Seconds(), "kind", f.Name, "node", string(node), "id", strconv.Itoa(f.ID))
		}
	}
	e.family("whitewater_fault_recovery_seconds", "gauge", "seconds", "Time from each fault's start until writes resumed and kept succeeding; NaN if the load ended first.")
	for _, f := range s.Faults {
		took := f.Resumed.Seconds()
		if f.Resumed < 0 {
			took = math.NaN()
		}
		e.sample("whitewater_fault_recovery_seconds", took, "kind", f.Name, "id", strconv.Itoa(f.ID))
	}
	e.family("whitewater_leader_changes", "counter", "", "Number of leader changes.")
	e.sample("whitewater_leader_changes_total", float64(max(0, len(s.Leaders)-1)))
}

func (e *exposition) verdicts(s *summary.Summary) {
	e.family("whitewater_check_result", "gauge", "", "1: passed; 0: failed; -1: unknown. Skipped checks are omitted.")
	for _, r := range s.Checks {
		if v, ok := map[checker.Verdict]float64{checker.Pass: 1, checker.Fail: 0, checker.Unknown: -1}[r.Verdict]; ok {
			e.sample("whitewater_check_result", v, "check", r.Checker)
		}
	}
	e.family("whitewater_claim_met", "gauge", "", "1: met; 0: missed; -1: inconclusive.")
	for _, c := range s.Claims {
		v := map[claims.Verdict]float64{claims.Met: 1, claims.Missed: 0, claims.Inconclusive: -1}[c.Verdict]
		e.sample("whitewater_claim_met", v, "claim", c.Expr)
	}
	e.family("whitewater_untested", "gauge", "", "Always 1; the labels name something untested that doesn't affect the verdict.")
	for _, c := range s.Coverage() {
		if c.Short() && c.Optional {
			e.sample("whitewater_untested", 1, "what", c.Subject(), "reason", c.Gap)
		}
	}
	e.family("whitewater_exit_code", "gauge", "", "The run's exit code.")
	e.sample("whitewater_exit_code", float64(s.Exit))
	e.family("whitewater_run_info", "gauge", "", "Always 1; the labels describe the run.")
	e.sample("whitewater_run_info", 1, "run", s.Meta.Run, "scenario", s.Meta.Scenario, "target", s.Meta.Target, "version", s.Meta.Version,
		"seed", strconv.FormatUint(s.Meta.Seed, 10))
	e.family("whitewater_run_duration_seconds", "gauge", "seconds", "Duration of the load.")
	e.sample("whitewater_run_duration_seconds", s.Latency.Length.Round(time.Millisecond).Seconds())
}
