package findmax

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// Bounds of the search: it ends when the highest rate that is met and the lowest that is not are this close, and never
// takes more steps.
const (
	closeEnough = 1.05
	maxSteps    = 16
	maxUnclear  = 8 // it gives up if all rates up to this multiple of the highest one that was met, or down to this fraction of the first, are inconclusive
)

// step is one rate that was tried.
type step struct {
	Rate      float64 `json:"rate"`
	Answered  float64 `json:"answered"` // OK operations per second
	P50       float64 `json:"p50_ms"`
	P99       float64 `json:"p99_ms"`
	Max       float64 `json:"max_ms"`
	Met       bool    `json:"met"`
	Unclear   bool    `json:"inconclusive,omitempty"` // no claim is missed, and one is inconclusive
	Busy      string  `json:"busy,omitempty"`         // why it is inconclusive, if a claim was missed on a busy machine
	Limited   string  `json:"limited,omitempty"`      // why it is inconclusive, if Whitewater was the limit
	Unchecked string  `json:"unchecked,omitempty"`    // why it is inconclusive, if the claims are met but a check has no verdict
	Verdict   string  `json:"verdict"`
	Reason    string  `json:"reason"`
	Report    string  `json:"report"`

	why     string // the reason of its first inconclusive claim
	deadEnd string // what to tell the user, if a claim is inconclusive for a reason that a lower rate can't remove
}

// knee is the latency-versus-rate curve, and where the claims stop being met.
type knee struct {
	Schema string `json:"schema"`
	// The highest rate at which every claim was met, and the lowest at which one was missed: the knee is between them.
	Met      float64 `json:"met"`
	Missed   float64 `json:"missed,omitempty"`
	ExitCode int     `json:"exit_code"`
	Steps    []step  `json:"steps"`
	// Raised are the workloads that all rates are about, if others have kept their own.
	Raised []string `json:"raised_workloads,omitempty"`
}

func (k *knee) add(rate float64, sum *reports.Summary) {
	all, answered := k.measure(sum.Latency)
	st := step{
		Rate: rate, Answered: answered,
		P50: milliseconds(all.Quantile(.5)), P99: milliseconds(all.Quantile(.99)), Max: milliseconds(all.Quantile(1)),
		Met: true, Verdict: sum.Verdict, Reason: sum.Reason, Report: sum.Report,
	}
	missed := false
	for _, c := range sum.Claims {
		st.Met = st.Met && c.Verdict == claims.Met
		missed = missed || c.Verdict == claims.Missed
	}
	coverage := sum.Coverage()
	if gap := slices.IndexFunc(coverage, history.Coverage.Blocks); gap >= 0 && st.Met && !slices.Contains(sum.Allowed, "unknown") {
		st.Met, st.Unchecked = false, coverage[gap].Gap
	}
	if st.Met && sum.Exit == reports.ExitUnknown && len(sum.Checks) > 0 { // for example, no check had anything to check
		st.Met, st.Unchecked = false, sum.Reason
	}
	if missed && sum.Exit == reports.ExitUnknown {
		st.Reason = "a claim was missed, and the run couldn't be checked: " + sum.Reason
	}
	st.Unclear = !st.Met && !missed
	if st.Unclear && slices.ContainsFunc(sum.Claims, func(c claims.Judged) bool { return c.Busy }) {
		st.Busy = sum.Busy()
	}
	if st.Unclear {
		st.Limited = sum.Limited()
		st.why, st.deadEnd = whyInconclusive(sum), deadEnd(sum)
	}
	k.Steps = append(k.Steps, st)
	if st.Met {
		k.Met = max(k.Met, rate)
	} else if st.Busy == "" && (!st.Unclear || st.Limited != "") && (k.Missed == 0 || rate < k.Missed) {
		k.Missed = rate
	}
}

// measure returns the latencies and the throughput of the workloads that the search raises.
func (k *knee) measure(r *latency.Recording) (latencies *latency.Histogram, throughput float64) {
	if len(k.Raised) == 0 || len(r.Workloads) == 0 {
		return r.Paced().Latency(latency.All, latency.All, latency.Due), r.Paced().Rate(latency.All, latency.All)
	}
	latencies = latency.NewHistogram()
	for _, w := range r.Workloads {
		if slices.Contains(k.Raised, w.Name) {
			latencies.Merge(w.Latency(latency.All, latency.All, latency.Due))
			throughput += w.Rate(latency.All, latency.All)
		}
	}
	return latencies, throughput
}

// scope says which workloads the rates are about, if that isn't all of them.
func (k *knee) scope() string {
	if len(k.Raised) == 0 {
		return ""
	}
	return fmt.Sprintf("these rates are those of %s; the other workloads kept their own\n", strings.Join(k.Raised, " and "))
}

// limited says why the lowest rate that wasn't met says nothing about the store, or returns "".
func (k *knee) limited() string {
	for _, s := range k.Steps {
		if s.Rate == k.Missed {
			return s.Limited
		}
	}
	return ""
}

// next is the rate to try after those that were tried.
func (k *knee) next() float64 {
	switch {
	case k.Met == 0:
		return k.ceiling() / 2
	case k.Missed == 0:
		return k.highestRate() * 2
	}
	return (k.Met + k.ceiling()) / 2
}

func (k *knee) last() step { return k.Steps[len(k.Steps)-1] }

func (k *knee) highestRate() (rate float64) {
	for _, s := range k.Steps {
		rate = max(rate, s.Rate)
	}
	return rate
}

// ceiling returns the lowest rate above Met that was tried, or 0. It may have been inconclusive.
func (k *knee) ceiling() (rate float64) {
	for _, s := range k.Steps {
		if s.Rate > k.Met && (rate == 0 || s.Rate < rate) {
			rate = s.Rate
		}
	}
	return rate
}

// unbounded reports whether inconclusive rates have left the maximum without an upper or a lower bound.
func (k *knee) unbounded() bool { return k.ceiling() != k.Missed && (k.Missed == 0 || k.Met == 0) }

// unclear reports that all rates so far were inconclusive, and that going further down is pointless. A busy machine ends the search, too.
func (k *knee) unclear() bool {
	if k.busy() != "" {
		return true
	}
	if len(k.Steps) == 0 || slices.ContainsFunc(k.Steps, func(s step) bool { return !s.Unclear }) {
		return false
	}
	return k.last().deadEnd != "" || k.last().Rate*maxUnclear <= k.Steps[0].Rate
}

// busy says why the last step can't be judged, if the machine was busy.
func (k *knee) busy() string {
	if len(k.Steps) == 0 {
		return ""
	}
	return k.last().Busy
}

func (k *knee) done() bool {
	switch {
	case k.unclear() || len(k.Steps) >= maxSteps:
		return true
	case k.Missed == 0:
		return k.Met > 0 && k.highestRate() >= maxUnclear*k.Met
	case k.Met == 0:
		return k.ceiling() < 1
	}
	return k.ceiling() <= k.Met*closeEnough
}

func (k *knee) table() [][]string {
	rows := [][]string{{"", "rate", "answered", "p50", "p99", "max", ""}}
	for _, s := range k.Steps {
		mark := campaign.Tick(s.Met)
		if s.Unclear {
			mark = "?"
		}
		rows = append(rows, []string{
			mark, fmt.Sprintf("%.0f/s", s.Rate), fmt.Sprintf("%.0f/s", s.Answered),
			fmt.Sprintf("%.2f ms", s.P50), fmt.Sprintf("%.2f ms", s.P99), fmt.Sprintf("%.1f ms", s.Max), s.Reason,
		})
	}
	return rows
}

func (k *knee) text() string {
	unchecked := slices.IndexFunc(k.Steps, func(s step) bool { return s.Unchecked != "" && s.Rate > k.Met })
	switch {
	case k.busy() != "":
		return fmt.Sprintf("\nthe search ended, because the machine was busy: %s\n", k.busy())
	case k.limited() != "" && k.Met == 0:
		return fmt.Sprintf("\nat %.0f/s, %s\n", k.Missed, k.limited())
	case k.limited() != "":
		return fmt.Sprintf("\nthe claims are met at %.0f/s, and the store may do more: at %.0f/s, %s\n", k.Met, k.Missed, k.limited())
	case unchecked >= 0 && (k.unclear() || k.unbounded()):
		return fmt.Sprintf("\nthe claims are met at %.0f/s, but that run couldn't be checked: %s\n", k.Steps[unchecked].Rate, k.Steps[unchecked].Unchecked)
	case k.unclear() && len(k.Steps) == 1:
		return fmt.Sprintf("\n%s\n", k.last().deadEnd)
	case k.unbounded() && k.Met == 0 && k.Missed == 0:
		return fmt.Sprintf("\nthe claims are inconclusive from %.0f/s down to %.0f/s: %s\n", k.Steps[0].Rate, k.last().Rate, k.Steps[0].why)
	case k.unbounded() && k.Met == 0:
		return fmt.Sprintf("\nthe claims are missed at %.0f/s, and inconclusive below that; use a longer --duration\n", k.Missed)
	case k.unbounded():
		return fmt.Sprintf("\nthe claims are met at %.0f/s, and inconclusive above that; use a longer --duration, or an idle machine\n", k.Met)
	case k.ceiling() != k.Missed:
		return fmt.Sprintf("\nthe claims are met up to %.0f/s, inconclusive at %.0f/s, and missed at %.0f/s\n", k.Met, k.ceiling(), k.Missed)
	case k.Met == 0:
		return fmt.Sprintf("\nthe claims weren't met at any rate, down to %.0f/s\n", k.Missed)
	case k.Missed == 0:
		return fmt.Sprintf("\nthe claims are met at %.0f/s and below; no higher rate was tried\n", k.Met)
	}
	return fmt.Sprintf("\nthe claims are met up to %.0f/s, and missed at %.0f/s\n", k.Met, k.Missed)
}

func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }
