package claims

import (
	"slices"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// Metric is something that runs measure. Claims, comparisons, series, and exports all take their metrics from one table.
type Metric struct {
	Name      string // "p99", "sustained", "recovery.max"
	Doc       string
	Unit      Unit
	PerOp     bool    // an operation's name stands before it
	Gap       bool    // a time without answers
	Quantile  float64 // of the percentiles
	OfMembers bool    // it is about what the members use
	Counted   bool    // it is work that only a simulation counts
	Timeless  bool    // timeouts decide it, and not the speed of the code, so a simulation can judge it
	Higher    bool    // more is better
	WholeRun  bool    // it has no phases
	OfChecks  bool    // checks decide it, so it doesn't matter when the load was sent
	// Negligible is set for the metrics that decide a comparison beside rates and latencies. Values below it count as equal.
	Negligible float64
	// Label describes a metric of the members in a few words. The HTML report shows Chinese in place of its name, if asked.
	Label, Chinese string
}

// Metrics are all of them. A p50 stands for any percentile.
var Metrics = func() (all []Metric) {
	for _, row := range table {
		all = append(all, row.Metric)
	}
	return all
}()

// definition is a metric, and how it is measured.
type definition struct {
	Metric
	measure measure
}

// measure finds the value of a claim's metric, and the range that it lies in.
type measure func(*Judged, Facts)

var table = slices.Concat(operationMetrics, faultMetrics(), runMetrics, lagMetrics, workMetrics(), []definition{
	{Metric{Name: "checks", Unit: Truth, OfChecks: true, Timeless: true, Doc: "every check passes; checks.NAME: the named check passes"},
		func(j *Judged, f Facts) { j.checks(f.Checks) }},
})

var operationMetrics = []definition{
	{Metric{Name: "sustained", Unit: Rate, PerOp: true, Higher: true,
		Doc: "the rate that the store kept up with, whatever the latency: no growing backlog, no outage, and at most 0.1 % errors"},
		(*Judged).sustained},
	{Metric{Name: "rate", Unit: Rate, PerOp: true, Higher: true,
		Doc: "throughput: successful operations per second"},
		(*Judged).rate},
	{Metric{Name: "p50", Unit: Duration, PerOp: true, Quantile: .5,
		Doc: "median latency from the planned start; an operation without a response counts with the time that its client waited; also p90, p99, p99.9, p99.99"},
		(*Judged).percentile},
	{Metric{Name: "mean", Unit: Duration, PerOp: true,
		Doc: "mean latency from the planned start, including operations without a response"},
		(*Judged).mean},
	{Metric{Name: "max", Unit: Duration, PerOp: true,
		Doc: "maximum latency from the planned start, including operations without a response"},
		observedLatency((*latency.Histogram).Max)},
	{Metric{Name: "stddev", Unit: Duration, PerOp: true,
		Doc: "standard deviation of the latency from the planned start, as observed in this run"},
		observedLatency((*latency.Histogram).StdDev)},
	{Metric{Name: "error_rate", Unit: Share, PerOp: true, Timeless: true, Negligible: errorShare,
		Doc: "fraction of operations that were rejected or got no response"},
		(*Judged).errorRate},
	{Metric{Name: "availability", Unit: Share, PerOp: true, Timeless: true, Higher: true,
		Doc: "fraction of operations that succeeded before their timeout: 100 % minus error_rate"},
		(*Judged).availability},
	{Metric{Name: "unknown_rate", Unit: Share, PerOp: true, Timeless: true,
		Doc: "fraction of operations with an unknown outcome"},
		func(j *Judged, f Facts) { j.share(f, false, history.Unknown) }},
	{Metric{Name: "fail_rate", Unit: Share, PerOp: true, Timeless: true,
		Doc: "fraction of operations that were rejected; they have no latency"},
		func(j *Judged, f Facts) { j.share(f, false, history.Fail) }},
}

var runMetrics = []definition{
	{Metric{Name: "leader_gap.max", Unit: Duration, Timeless: true,
		Doc: "longest time without a leader that a majority agrees on; the unit can also be elections (election timeouts)"},
		(*Judged).leaderGap},
	{Metric{Name: "leader_changes", Unit: Number, WholeRun: true, Timeless: true,
		Doc: "number of leader changes, including a leader's own re-election or restart"},
		(*Judged).leaderChanges},
	{Metric{Name: "unavailable.max", Unit: Duration, Gap: true, Timeless: true,
		Doc: "longest time without a successful operation, in the cluster or on one member"},
		func(j *Judged, f Facts) { j.gap(f, "no operation was sent") }},
	{Metric{Name: "write_gap.max", Unit: Duration, Gap: true, Timeless: true,
		Doc: "longest time in which no write was acknowledged"},
		func(j *Judged, f Facts) { j.gap(f, "no write was sent") }},
	{Metric{Name: "lost_writes", Unit: Number, OfChecks: true, WholeRun: true, Timeless: true,
		Doc: "number of acknowledged writes that the final reads prove lost, even if the store's guarantees allow that"},
		(*Judged).lostWrites},
	{Metric{Name: "slip.p99", Unit: Duration, WholeRun: true, Quantile: .99,
		Doc: "how late the load generator sent operations although a client was free"},
		func(j *Judged, f Facts) { j.distribution(f.Recording.Slips, "no operation was sent") }},
	{Metric{Name: "members.memory.max", Unit: Bytes, OfMembers: true, Label: "most memory", Chinese: "最大内存",
		Doc: "peak resident memory of any member, including mapped files such as etcd's database"},
		peak(func(u Used) int64 { return u.Memory })},
	{Metric{Name: "members.heap.max", Unit: Bytes, OfMembers: true, Label: "without mapped files", Chinese: "不含映射文件",
		Doc: "peak resident memory of any member, excluding mapped files, sampled once a second"},
		peak(func(u Used) int64 { return u.Heap })},
	{Metric{Name: "members.cpu_per_op", Unit: Duration, OfMembers: true, Label: "CPU time per operation", Chinese: "每次操作的处理器时间",
		Doc: "CPU time of all members per completed operation"},
		quotient(func(u Used) int64 { return int64(u.CPU) }, nil)},
	{Metric{Name: "members.written_per_op", Unit: Bytes, OfMembers: true, Label: "written per operation", Chinese: "每次操作写入量",
		Doc: "bytes that all members wrote to their disks per completed operation"},
		quotient(func(u Used) int64 { return u.Written }, nil)},
	{Metric{Name: "members.database", Unit: Bytes, OfMembers: true, Label: "database", Chinese: "数据库",
		Doc: "size of the largest member's database at the end of the load, if the members report it"},
		(*Judged).database},
	{Metric{Name: "members.fsync.mean", Unit: Duration, OfMembers: true, Label: "fsync, average", Chinese: "fsync 平均",
		Doc: "mean fsync duration of etcd's WAL, from its /metrics"},
		quotient(func(u Used) int64 { return int64(u.FsyncTime) }, func(u Used) int64 { return Sum(u.Fsyncs) })},
	{Metric{Name: "members.fsync.p99", Unit: Duration, OfMembers: true, Quantile: .99, Label: "fsync, p99", Chinese: "fsync p99",
		Doc: "p99 fsync duration of etcd's WAL, on the slowest member"},
		bucket(func(u Used) []int64 { return u.Fsyncs })},
	{Metric{Name: "members.commit.mean", Unit: Duration, OfMembers: true, Label: "commit, average", Chinese: "提交平均",
		Doc: "mean commit duration of etcd's database, from its /metrics"},
		quotient(func(u Used) int64 { return int64(u.CommitTime) }, func(u Used) int64 { return Sum(u.Commits) })},
	{Metric{Name: "members.commit.p99", Unit: Duration, OfMembers: true, Quantile: .99, Label: "commit, p99", Chinese: "提交 p99",
		Doc: "p99 commit duration of etcd's database, on the slowest member"},
		bucket(func(u Used) []int64 { return u.Commits })},
}

// measurer returns the function that measures a metric. All percentiles share the row of the p50.
func (m Metric) measurer() measure {
	if m.Counted {
		return (*Judged).counted
	}
	for _, row := range table {
		if row.Name == m.Name || row.isMedian() && m.Quantile > 0 && row.family() == m.family() {
			return row.measure
		}
	}
	return func(j *Judged, _ Facts) { j.unmeasured() }
}

func (m Metric) isMedian() bool { return m.Quantile == .5 }

// family is the part of a percentile's name before its digits: "p", "recovery.p".
func (m Metric) family() string { return strings.TrimRight(m.Name, "0123456789.") }

// find returns the metric with a name. Any percentile of at least 1 and less than 100 can stand for a p50.
func find(name string) (Metric, bool) {
	family := Metric{Name: name}.family()
	for i := range Metrics {
		if !strings.HasPrefix(Metrics[i].Name, family) {
			continue
		}
		m := Metrics[i]
		if m.Name == name {
			return m, true
		}
		if !m.isMedian() || m.family() != family {
			continue
		}
		if percent, err := strconv.ParseFloat(name[len(m.family()):], 64); err == nil && percent >= 1 && percent < 100 {
			m.Name, m.Quantile = m.family()+strconv.FormatFloat(percent, 'f', -1, 64), percent/100
			return m, true
		}
	}
	return Metric{}, false
}
