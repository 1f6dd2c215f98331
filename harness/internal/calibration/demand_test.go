package calibration

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Whatever the load is, each figure's true value lies within the bounds that are printed, and no claim gets the wrong verdict. The limits
// of the claims are half and twice the truth.
func TestEveryFigure(t *testing.T) {
	var all score
	for _, load := range []string{openLoad, closedLoad, lightLoad, mixedLoad, withheldLoad, importedLoad} {
		t.Run(load, func(t *testing.T) {
			var own score
			for number := range tier.Rounds(t, 30, 300) {
				own.add(t, drawWorld(uint64(number+1), load))
			}
			t.Log(own)
			all = score{all.figures + own.figures, all.claims + own.claims, all.unknown + own.unknown}
			if own.unknown > own.claims/2 {
				t.Error("most claims should be decided")
			}
		})
	}
	t.Log("all loads:", all)
}

type score struct{ figures, claims, unknown int }

func (s score) String() string {
	return fmt.Sprintf("%d figures; %d of %d claims are inconclusive (%.1f %%)", s.figures, s.unknown, s.claims, 100*float64(s.unknown)/float64(s.claims))
}

// add measures a world, and fails the test for each wrong figure and verdict.
func (s *score) add(t *testing.T, w world) {
	scenario := w.scenario(t)
	h, sent := w.run(t, scenario)
	truths := w.truths(sent, latency.Measure(h))
	scenario.Claims = nil
	for _, name := range slices.Sorted(maps.Keys(truths)) {
		scenario.Claims = append(scenario.Claims, truths[name].claims(name)...)
	}
	if w.load == importedLoad {
		scenario.Load.Rate = 0
	}
	sum := summarize(t, scenario, h, summary.Fidelity{})
	wrong := slices.Concat(s.wrongFigures(t, sum, truths), s.wrongVerdicts(sum, truths), w.wrongRows(t, sum, sent))
	if wrong != nil {
		t.Errorf("%+v\n%s", w, strings.Join(wrong[:min(len(wrong), 6)], "\n"))
	}
}

// trueFigure is what a figure should be, in seconds, operations per second, or as a share.
type trueFigure struct {
	unit  claims.Unit
	value float64
	// worst is what an application would see that doesn't wait for the store, and for which a failed request takes forever. A claim must
	// hold for both to be met.
	worst  float64
	room   float64 // how far an unmarked figure may be off
	stated bool    // claims are made about it
}

// claims returns claims whose limits are half and twice the figure, and twice its worst value.
func (f trueFigure) claims(name string) (all []scenarios.Claim) {
	if !f.stated || f.value == 0 {
		return nil
	}
	limits := []float64{f.value / 2, f.value * 2}
	if f.worst > f.value && !math.IsInf(f.worst, 1) {
		limits = append(limits, f.worst*2)
	}
	for _, limit := range limits {
		switch {
		case f.unit == claims.Duration:
			all = append(all, scenarios.Claim{Expr: fmt.Sprintf("%s < %.6fs", name, limit)})
		case f.unit == claims.Rate:
			all = append(all, scenarios.Claim{Expr: fmt.Sprintf("%s > %.4f/s", name, limit)})
		case limit < 1:
			all = append(all, scenarios.Claim{Expr: fmt.Sprintf("%s < %.4f%%", name, 100*limit)})
		}
	}
	return all
}

// truths returns the true figures by their names.
func (w world) truths(sent []sentRequest, r *latency.Recording) map[string]trueFigure {
	truths := map[string]trueFigure{}
	steady := w.asPlanned(false, r.Start)
	switch w.load {
	case closedLoad, importedLoad:
		w.addOperations(truths, "", sent, steady, r)
	case mixedLoad:
		planned := w.asPlanned(true, r.Start)
		w.addOperations(truths, "workload=puts", planned, planned, r)
		w.addOperations(truths, "workload=reads", slices.DeleteFunc(slices.Clone(sent), func(r sentRequest) bool { return r.write }), steady, r)
	default:
		planned := w.asPlanned(true, r.Start)
		w.addOperations(truths, "", planned, planned, r)
	}
	addTime := func(name string, spans []span) {
		longest, joined := 0.0, 0.0
		var current span
		for i, s := range spans {
			// Nobody can tell two outages apart if no request arrived between them.
			if i == 0 || slices.ContainsFunc(sent, func(r sentRequest) bool { return r.from >= current.to && r.from < s.from }) {
				current.from = s.from
			}
			current.to = s.to
			longest, joined = max(longest, s.length().Seconds()), max(joined, current.length().Seconds())
		}
		truths[name] = trueFigure{claims.Duration, longest, joined, max(.1, tolerance*longest) + 3*w.median.Seconds(), true}
	}
	addTime("unavailable.max", w.outages(-1))
	addTime("write_gap.max", w.outages(-1))
	if w.load == importedLoad {
		return truths
	}
	for member := range w.members {
		addTime(fmt.Sprintf("unavailable.max{member=n%d}", member+1), w.outages(member))
	}
	var elections []span
	for _, k := range w.kills {
		if k.election != (span{}) {
			elections = append(elections, k.election)
		}
	}
	addTime("leader_gap.max", elections)
	if len(w.kills) > 0 {
		addTime("recovery.max", elections)
	}
	if w.members > 1 && len(elections) > 0 {
		addTime("failover.max", elections)
	}
	return truths
}

// addOperations adds the figures of the operations: of all, of each phase, and of each member.
func (w world) addOperations(truths map[string]trueFigure, workload string, own, steady []sentRequest, r *latency.Recording) {
	add := func(scope string, length time.Duration, includes func(sentRequest) bool) {
		excludes := func(r sentRequest) bool { return !includes(r) }
		a, b := slices.DeleteFunc(slices.Clone(own), excludes), slices.DeleteFunc(slices.Clone(steady), excludes)
		suffix := ""
		if selector := strings.Trim(scope+","+workload, ","); selector != "" {
			suffix = "{" + selector + "}"
		}
		worst := statistics(b, true)
		for name, value := range statistics(a, false) {
			f := trueFigure{claims.Duration, value, worst[name], tolerance * value, scope == "" && name != "max"}
			if name == "error_rate" {
				f.unit, f.room = claims.Share, .001+2/float64(len(a))
			}
			truths["all."+name+suffix] = f
		}
		if length > 0 {
			answers := slices.DeleteFunc(a, func(s sentRequest) bool { return s.outcome != history.OK || s.to >= r.Start+r.Length })
			rate := float64(len(answers)) / length.Seconds()
			truths["all.rate"+suffix] = trueFigure{claims.Rate, rate, rate, tolerance * rate, scope == ""}
		}
	}
	add("", r.Length, func(sentRequest) bool { return true })
	if workload != "" || w.load == importedLoad {
		return
	}
	for member := range w.members {
		add(fmt.Sprintf("member=n%d", member+1), r.Length, func(s sentRequest) bool { return s.member == member })
	}
	for _, phase := range []string{latency.Quiet, latency.Faulty} {
		add(phase, 0, func(s sentRequest) bool {
			return history.PhaseOf(r.Phases, &history.Op{Due: s.from, Return: s.to}) == phase
		})
	}
}

// statistics returns the figures of some requests. One without a response counts with the time that its client waited, and one that was
// refused has no latency. With strict, both take forever.
func statistics(requests []sentRequest, strict bool) map[string]float64 {
	var latencies []float64
	errors, sum := 0.0, 0.0
	for _, r := range requests {
		took := r.length().Seconds()
		if r.outcome != history.OK {
			errors++
		}
		if r.outcome != history.OK && strict {
			took = math.Inf(1)
		}
		if r.outcome != history.Fail || strict {
			latencies, sum = append(latencies, took), sum+took
		}
	}
	if len(latencies) == 0 {
		return nil
	}
	slices.Sort(latencies)
	n := float64(len(latencies))
	figures := map[string]float64{"error_rate": errors / float64(len(requests)), "mean": sum / n}
	for _, q := range quantiles {
		figures[q.name] = latencies[int(math.Ceil(q.q*n-1e-6))-1]
	}
	return figures
}

func (s *score) wrongFigures(t *testing.T, sum *reports.Summary, truths map[string]trueFigure) (wrong []string) {
	d := sum.Document()
	for _, name := range slices.Sorted(maps.Keys(truths)) {
		got, measured := d.Measure(name)
		if !measured {
			continue
		}
		s.figures++
		if want := truths[name]; !encloses(got.String(), got.Value, want.value, want.room) {
			wrong = append(wrong, fmt.Sprintf("%s is %s, and the truth is %.4g", name, got, want.value))
		}
	}
	return wrong
}

// encloses reports whether the truth lies within a figure as it is printed.
func encloses(printed string, value, truth, room float64) bool {
	return (strings.Contains(printed, "≥") || truth <= value+room) && (strings.Contains(printed, "≤") || truth >= value-room)
}

func (s *score) wrongVerdicts(sum *reports.Summary, truths map[string]trueFigure) (wrong []string) {
	for _, c := range sum.Claims {
		want, scale := truths[c.Name()], 1.0
		if c.Unit == claims.Duration {
			scale = float64(time.Second)
		}
		holds, holdsAtWorst := c.Holds(scale*want.value), c.Holds(scale*want.worst)
		// Rejections alone can miss a limit on the latency, and outages that look like one a limit on their length.
		rightlyMissed := !holds || !holdsAtWorst && (c.Metric.Gap || strings.Contains(c.Why, "were rejected"))
		if c.Verdict == claims.Met && !(holds && holdsAtWorst) || c.Verdict == claims.Missed && !rightlyMissed {
			wrong = append(wrong, fmt.Sprintf("%s is %s at %s, and the truth is %.4g, or %.4g at worst: %s",
				c.Expr, c.Verdict, c.ShowValue(), want.value, want.worst, c.Why))
		}
		if limit := c.Limit / scale; limit > want.value && limit < 1.99*want.worst { // it is close to the truth, or between its two readings
			continue
		}
		s.claims++
		if c.Verdict == claims.Inconclusive {
			s.unknown++
		}
	}
	return wrong
}

// wrongRows holds the planned rate and each fault's row to the truth, as verdict.json and the terminal have them.
func (w world) wrongRows(t *testing.T, sum *reports.Summary, sent []sentRequest) (wrong []string) {
	paced := w.load == openLoad || w.load == lightLoad || w.load == withheldLoad
	if want := fmt.Sprintf("planned rate %d/s", w.rate); paced && !strings.Contains(briefResult(t, sum), want) {
		wrong = append(wrong, "the result doesn't say "+want)
	}
	if w.load != withheldLoad && slices.ContainsFunc(sum.Faults, func(f summary.Fault) bool { return f.HeldBack }) {
		wrong = append(wrong, "requests were withheld despite a claim")
	}
	if paced {
		sent = w.asPlanned(true, sum.Latency.Start)
	}
	var verdict struct{ Faults []map[string]any }
	if err := json.Unmarshal([]byte(file(t, sum, "json")), &verdict); err != nil || len(verdict.Faults) != len(w.kills) {
		t.Fatalf("%+v: %d faults in verdict.json: %v", w, len(verdict.Faults), err)
	}
	for i, row := range verdict.Faults {
		start := sum.Latency.Start
		during := span{start + seconds(row["start"].(float64)), start + seconds(row["end"].(float64))}
		truth := statistics(slices.DeleteFunc(slices.Clone(sent), func(r sentRequest) bool { return r.from < during.from || r.from >= during.to }), false)
		down := w.outages(w.kills[i].member)
		down = slices.DeleteFunc(down, func(s span) bool { return s.from != w.kills[i].from })
		for field, want := range map[string]float64{
			"error_rate": truth["error_rate"], "p90_s": truth["p90"], "max_s": truth["max"], "worst_member_unavailable_s": down[0].length().Seconds(),
		} {
			marks := ""
			if strings.Contains(fmt.Sprint(row["lower_bounds"]), field) {
				marks += "≥"
			}
			if strings.Contains(fmt.Sprint(row["upper_bounds"]), field) {
				marks += "≤"
			}
			room := map[string]float64{"error_rate": .01, "worst_member_unavailable_s": .2}[field] + tolerance*want
			if got, shown := row[field].(float64); shown && truth != nil && !encloses(marks, got, want, room) {
				wrong = append(wrong, fmt.Sprintf("fault %d: %s is %s%.4g, and the truth is %.4g", i, field, marks, got, want))
			}
		}
	}
	return wrong
}
