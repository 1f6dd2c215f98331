package etcd

import (
	"bufio"
	"context"
	"io"
	"math"
	"strconv"
	"strings"
	"time"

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
	now, err := s.scrape(ctx, n)
	if err != nil {
		return used
	}
	if now.of = proc; n.metrics.of != proc {
		n.metrics = metrics{}
	}
	used.Fsyncs, used.FsyncTime = now.fsync.since(n.metrics.fsync)
	used.Commits, used.CommitTime = now.commit.since(n.metrics.commit)
	if used.Memory == 0 {
		used.Memory, used.CPU = now.resident, max(0, now.cpu-n.metrics.cpu)
	}
	n.metrics = now
	return used
}

// scrape asks a member for its metrics, and bypasses the links for that.
func (s *system) scrape(ctx context.Context, n *node) (metrics, error) {
	ctx, cancel := context.WithTimeout(ctx, metricsTimeout)
	defer cancel()
	response, err := s.dials.getter(n.toClient)(ctx, "metrics")
	if err != nil {
		return metrics{}, err
	}
	defer response.Body.Close()
	return readMetrics(response.Body)
}

// readMetrics reads the text format of Prometheus.
func readMetrics(r io.Reader) (m metrics, err error) {
	gauges := map[string]*int64{
		"process_resident_memory_bytes":           &m.resident,
		"process_open_fds":                        &m.capacity.OpenFiles,
		"process_max_fds":                         &m.capacity.MaxFiles,
		"etcd_mvcc_db_total_size_in_bytes":        &m.capacity.DBBytes,
		"etcd_mvcc_db_total_size_in_use_in_bytes": &m.capacity.InUseBytes,
		"etcd_server_quota_backend_bytes":         &m.capacity.QuotaBytes,
	}
	lines := bufio.NewScanner(io.LimitReader(r, metricsBytes))
	for lines.Scan() {
		name, text, _ := strings.Cut(lines.Text(), " ")
		value, err := strconv.ParseFloat(text, 64)
		if err != nil {
			continue
		}
		if part, ok := strings.CutPrefix(name, "etcd_disk_wal_fsync_duration_seconds_"); ok {
			m.fsync.set(part, value)
		} else if part, ok := strings.CutPrefix(name, "etcd_disk_backend_commit_duration_seconds_"); ok {
			m.commit.set(part, value)
		} else if gauge := gauges[name]; gauge != nil && value > 0 {
			*gauge = int64(min(value, 1<<62)) // "unlimited" is a larger number than int64 holds
		} else if name == "process_cpu_seconds_total" {
			m.cpu = time.Duration(value * float64(time.Second))
		}
	}
	return m, lines.Err()
}

// set takes the line "sum", or one such as `bucket{le="0.002"}`.
func (t *timings) set(part string, value float64) {
	if part == "sum" {
		t.sum = time.Duration(value * float64(time.Second))
	}
	seconds, err := strconv.ParseFloat(strings.TrimSuffix(strings.TrimPrefix(part, `bucket{le="`), `"}`), 64)
	if err != nil || !(seconds > 0) {
		return
	}
	first := min(max(0, math.Round(math.Log2(seconds*1000))), timingBuckets-1)
	for i := int(first); i < timingBuckets; i++ {
		t.upTo[i] = max(t.upTo[i], int64(value))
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
