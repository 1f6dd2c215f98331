package etcd

import (
	"bufio"
	"cmp"
	"context"
	"io"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
)

const (
	// metricsTimeout is short, because the member's status isn't asked for in that time. What is missed counts with the next answer.
	metricsTimeout = 300 * time.Millisecond
	metricsBytes   = 4 << 20
	// timingBuckets holds etcd's longest bucket, of 8 s, and one for all that took longer.
	timingBuckets = 15
)

// metrics is what a process says at /metrics, since it started.
type metrics struct {
	of            machine.Process
	fsync, commit timings
	resident      int64
	started       float64 // in Unix seconds
	cpu           time.Duration
	capacity      cluster.Capacity
}

// timings is a histogram of Prometheus.
type timings struct {
	upTo [timingBuckets]int64 // how many took at most 1 ms, 2 ms, 4 ms, and so on
	sum  time.Duration
}

// usage adds what a member says about its disk to what its machine knows. Where the machine knows nothing, the member's word counts.
func (s *system) usage(ctx context.Context, id history.NodeID) history.Usage {
	used, n := s.group.Usage(ctx, id), s.nodes[id]
	proc, err := n.Process()
	if err != nil || proc.State() != "running" {
		return used
	}
	now, err := s.scrape(ctx, n.toClient, metricsTimeout)
	if err != nil {
		return used
	}
	if now.of = proc; n.metrics.of != proc {
		n.metrics = metrics{}
	}
	return n.addMetrics(used, now)
}

// reportedUsage returns what a member of an existing cluster says that it has used. That includes the work for its other clients.
func (s *system) reportedUsage(ctx context.Context, id history.NodeID) history.Usage {
	n := s.nodes[id]
	if n.balanced { // each request may reach another member
		return history.Usage{}
	}
	now, err := s.scrape(ctx, addressOf(n.endpoint), metricsTimeout)
	if err != nil || now.fsync.sum == 0 { // a proxy has metrics of its own, but no log
		return history.Usage{}
	}
	if n.metrics.fsync.sum == 0 || now.started != n.metrics.started { // the counters include the time before the load
		n.metrics = now
	}
	return n.addMetrics(history.Usage{}, now)
}

// addMetrics adds the difference between a member's metrics and its previous ones to its usage.
func (n *node) addMetrics(used history.Usage, now metrics) history.Usage {
	used.Fsyncs, used.FsyncTime = now.fsync.since(n.metrics.fsync)
	used.Commits, used.CommitTime = now.commit.since(n.metrics.commit)
	if used.Memory == 0 {
		used.Memory, used.CPU = now.resident, max(0, now.cpu-n.metrics.cpu)
	}
	n.metrics = now
	return used
}

// scrape asks a member for its metrics, and bypasses the links for that.
func (s *system) scrape(ctx context.Context, member address, timeout time.Duration) (metrics, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	response, err := s.dials.getter(member)(ctx, "metrics")
	if err != nil {
		return metrics{}, err
	}
	defer response.Body.Close()
	return readMetrics(response.Body)
}

// readMetrics reads the text format of Prometheus. Parsing all of a member's lines each second would disturb the load.
func readMetrics(r io.Reader) (m metrics, err error) {
	const (
		fsync, commit = "etcd_disk_wal_fsync_duration_seconds", "etcd_disk_backend_commit_duration_seconds"
		size, quota   = "etcd_mvcc_db_total_size", "etcd_server_quota_backend_bytes"
	)
	var wanted strings.Builder
	lines := bufio.NewScanner(io.LimitReader(r, metricsBytes))
	for lines.Scan() {
		name := strings.TrimPrefix(lines.Text(), "# TYPE ")
		begins := func(prefix string) bool { return strings.HasPrefix(name, prefix) }
		if slices.ContainsFunc([]string{"process_", fsync, commit, size, quota}, begins) {
			wanted.WriteString(lines.Text() + "\n")
		}
	}
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(strings.NewReader(wanted.String()))
	value := func(name string) (sum float64) {
		for _, metric := range families[name].GetMetric() {
			sum += metric.GetGauge().GetValue() + metric.GetCounter().GetValue() + metric.GetUntyped().GetValue()
		}
		return min(max(sum, 0), 1<<62) // "unlimited" is a larger number than int64 holds
	}
	m.resident, m.cpu = int64(value("process_resident_memory_bytes")), inSeconds(value("process_cpu_seconds_total"))
	m.started = value("process_start_time_seconds")
	m.capacity = cluster.Capacity{
		OpenFiles: int64(value("process_open_fds")), MaxFiles: int64(value("process_max_fds")), QuotaBytes: int64(value(quota)),
		DBBytes: int64(value(size + "_in_bytes")), InUseBytes: int64(value(size + "_in_use_in_bytes")),
	}
	for name, t := range map[string]*timings{fsync: &m.fsync, commit: &m.commit} {
		for _, metric := range families[name].GetMetric() {
			t.sum = inSeconds(metric.GetHistogram().GetSampleSum())
			for _, bucket := range metric.GetHistogram().GetBucket() {
				t.set(bucket.GetUpperBound(), int64(bucket.GetCumulativeCount()))
			}
		}
	}
	return m, cmp.Or(lines.Err(), err)
}

func inSeconds(seconds float64) time.Duration { return time.Duration(seconds * float64(time.Second)) }

// set notes how many timings took at most some seconds.
func (t *timings) set(seconds float64, count int64) {
	if !(seconds > 0) {
		return
	}
	first := min(max(0, math.Round(math.Log2(seconds*1000))), timingBuckets-1)
	for i := int(first); i < timingBuckets; i++ {
		t.upTo[i] = max(t.upTo[i], count)
	}
}

// since returns what was added after an earlier look, as history.Usage has it.
func (t timings) since(earlier timings) (counts []int64, sum time.Duration) {
	var below int64
	all := t.upTo[timingBuckets-1] - earlier.upTo[timingBuckets-1]
	for i := 0; below < all; i++ {
		upTo := t.upTo[i] - earlier.upTo[i]
		counts, below = append(counts, max(0, upTo-below)), upTo
	}
	return counts, max(0, t.sum-earlier.sum)
}
