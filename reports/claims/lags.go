package claims

import (
	"math"

	"github.com/whitewater-kv/whitewater/reports/latency"
)

// lagMetrics are about what a workload measures beside its operations.
var lagMetrics = []definition{
	{Metric{Name: "watch.lag.p99", Unit: Duration, WholeRun: true, Quantile: .99, Negligible: .001,
		Doc: "time from sending a write until a watcher receives its event"},
		(*Judged).watchLag},
	{Metric{Name: "watch.lag.p50", Unit: Duration, WholeRun: true, Quantile: .5, Doc: "median watch lag; other percentiles work, too"}, (*Judged).watchLag},
	{Metric{Name: "watch.lag.mean", Unit: Duration, WholeRun: true, Doc: "mean watch lag"}, (*Judged).watchLag},
	{Metric{Name: "watch.lag.max", Unit: Duration, WholeRun: true, Quantile: 1, Doc: "maximum watch lag"}, (*Judged).watchLag},
	{Metric{Name: "expiry.lag.max", Unit: Duration, WholeRun: true, Quantile: 1, Timeless: true,
		Doc: "longest time from the end of a lease's granted TTL until a watcher saw its key deleted, in the `lease-expiry` workload"},
		(*Judged).expiryLag},
	{Metric{Name: "expiry.lag.p50", Unit: Duration, WholeRun: true, Quantile: .5, Timeless: true, Doc: "median expiry lag; other percentiles work, too"},
		(*Judged).expiryLag},
	{Metric{Name: "expiry.lag.mean", Unit: Duration, WholeRun: true, Timeless: true, Doc: "mean expiry lag"}, (*Judged).expiryLag},
}

func (j *Judged) watchLag(f Facts) { j.lag(f.WatchLag, "no watched write") }

func (j *Judged) expiryLag(f Facts) { j.lag(f.ExpiryLag, "no lease expired") }

// lag is distribution, but reports leave out a percentile with too few samples unless it is claimed.
func (j *Judged) lag(h *latency.Histogram, nothing string) {
	j.distribution(h, nothing)
	j.unsupported = j.Expr == "" && j.N > 0 && j.Metric.Quantile > 0 && !h.Supports(j.Metric.Quantile)
}

// distribution measures the metric's quantile of some times, or their mean if it has none.
func (j *Judged) distribution(h *latency.Histogram, nothing string) {
	if h == nil || h.Count() == 0 {
		j.unknown("%s", nothing)
		return
	}
	j.N = h.Count()
	if q := j.Metric.Quantile; q > 0 {
		j.exactly(float64(h.Quantile(q)))
		j.AtLeast = !h.Exact(q)
	} else {
		j.exactly(float64(h.Mean()))
		j.AtLeast = h.Unanswered() > 0
	}
	if j.AtLeast {
		j.Hi, j.spread = math.Inf(1), "some were still overdue when the load ended"
	}
}
