package claims

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"
)

// Recovery is how long something took after a fault.
type Recovery struct {
	Fault     string
	From      time.Duration // when the time began, on the run's clock
	FirstOK   time.Duration // until it was seen to be complete; negative = it never was
	LeaderGap time.Duration
	// Uncertain says that the store is only known to have needed AtLeast: nothing asked it for a while, or the load ended first.
	Uncertain bool
	AtLeast   time.Duration
	OneKind   bool // of a gap: only reads or only writes were sent in it, although the load has both
}

func (r Recovery) lower() float64 {
	if r.Uncertain {
		return float64(r.AtLeast)
	}
	return r.upper()
}

func (r Recovery) upper() float64 {
	if r.FirstOK < 0 {
		return math.Inf(1)
	}
	return float64(r.FirstOK)
}

// faultTiming is a time that is measured after each fault.
type faultTiming struct {
	name, noun, doc string
	byClients       bool          // it is measured by the load's requests
	negligible      time.Duration // see Metric.Negligible
	trials          func(Facts) []Recovery
	// These are the reasons for a verdict. All but the first are formats for the fault's name, and imprecise also for a time.
	none, never, unfinished, imprecise string
}

var faultTimings = []faultTiming{{
	name: "recovery", noun: "recovery time", byClients: true, negligible: 250 * time.Millisecond,
	doc:        "longest time from a fault, or from any moment of its injection, until writes resumed and kept succeeding; outages less than 10 s apart count as one",
	trials:     func(f Facts) []Recovery { return f.Recoveries },
	none:       "there was no fault to recover from",
	never:      "writes did not resume after %s",
	unfinished: "the load ended before writes had resumed after %s",
	imprecise:  "%s: writes only went unserved for %s of that time; use a higher --rate, or a shorter --timeout",
}, {
	name: "failover", noun: "failover time", negligible: 500 * time.Millisecond,
	doc:        "longest time from a fault that took out the leader until a new leader served requests",
	trials:     func(f Facts) []Recovery { return f.Failovers },
	none:       "no failover was observed",
	never:      "no other leader took over after %s",
	unfinished: "no other leader was seen after %s",
	imprecise:  "%s: it may have taken only %s",
}, {
	name: "catchup", noun: "catch-up time", negligible: 500 * time.Millisecond,
	doc:        "longest time from healing a fault until a member had applied what the cluster had committed by then",
	trials:     func(f Facts) []Recovery { return f.CatchUps },
	none:       "no catch-up was observed after a fault",
	never:      "%s: it did not catch up",
	unfinished: "%s: no catch-up was observed",
	imprecise:  "%s: it may have taken only %s",
}}

func faultMetrics() (all []definition) {
	for _, t := range faultTimings {
		for _, m := range []Metric{
			{Name: ".max", Doc: t.doc, Negligible: t.negligible.Seconds()},
			{Name: ".p50", Doc: "median " + t.noun + " over the run's faults; other percentiles work, too", Quantile: .5},
			{Name: ".mean", Doc: "average " + t.noun + " over the run's faults"},
		} {
			m.Name, m.Unit, m.Gap = t.name+m.Name, Duration, t.byClients
			m.Timeless, m.WholeRun = true, true
			all = append(all, definition{m, t.measure})
		}
	}
	return all
}

// measure takes a statistic of the trials twice: by the least and by the most that each may have taken.
func (t faultTiming) measure(j *Judged, f Facts) {
	trials := t.trials(f)
	j.N = int64(len(trials))
	if j.N == 0 && f.Storm {
		j.unknown("%s isn't measured during a storm; use write_gap.max or leader_gap.max", t.name)
		return
	}
	if j.N == 0 {
		j.unknown("%s", t.none)
		return
	}
	lower, _ := t.statistic(j.Metric, trials, Recovery.lower)
	upper, fault := t.statistic(j.Metric, trials, Recovery.upper)
	j.exactly(upper)
	j.Lo, j.Why = lower, fault
	if !math.IsInf(upper, 1) { // a time from polls is always marked
		j.AtMost = !t.byClients && lower < upper || IsLoose(time.Duration(lower), time.Duration(upper))
	}
	j.spread = fmt.Sprintf(t.imprecise, fault, j.Show(lower))
	if math.IsInf(upper, 1) {
		j.Why, j.spread = fmt.Sprintf(t.never, fault), fmt.Sprintf(t.unfinished, fault)
		j.Value, j.AtLeast = lower, !math.IsInf(lower, 1)
	}
}

// statistic returns a metric of the trials, and the fault that decides it. Percentiles go by the nearest rank.
func (t faultTiming) statistic(m Metric, trials []Recovery, bound func(Recovery) float64) (value float64, fault string) {
	sorted := slices.SortedStableFunc(slices.Values(trials), func(a, b Recovery) int { return cmp.Compare(bound(b), bound(a)) })
	rank := int(math.Ceil(cmp.Or(m.Quantile, 1) * float64(len(sorted))))
	trial := sorted[len(sorted)-rank]
	if m.Name != t.name+".mean" {
		return bound(trial), trial.Fault
	}
	for _, r := range trials {
		value += bound(r) / float64(len(trials))
	}
	return value, trial.Fault
}
