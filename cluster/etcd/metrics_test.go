package etcd

import (
	"fmt"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// Prometheus counts all timings up to each bound, since the start. A history has those of each bucket, since the last look.
func TestTimings(t *testing.T) {
	read := func(fast, all int, seconds float64) timings {
		m, err := readMetrics(strings.NewReader(fmt.Sprintf(`# TYPE etcd_disk_wal_fsync_duration_seconds histogram
etcd_disk_wal_fsync_duration_seconds_bucket{le="0.001"} %[1]d
etcd_disk_wal_fsync_duration_seconds_bucket{le="0.002"} %[1]d
etcd_disk_wal_fsync_duration_seconds_bucket{le="0.004"} %[2]d
etcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"} %[2]d
etcd_disk_wal_fsync_duration_seconds_sum %[3]g
etcd_disk_wal_fsync_duration_seconds_count %[2]d
`, fast, all, seconds)))
		if err != nil {
			t.Fatal(err)
		}
		return m.fsync
	}
	if got := fmt.Sprint(read(15, 22, .75).since(read(10, 12, .5))); got != "[5 0 5] 250ms" {
		t.Errorf("got %s", got)
	}
}

// A real member's writes show in what it uses, also with TLS.
func TestUsage(t *testing.T) {
	t.Parallel()
	c, ctx := launch(t, cluster.Spec{Nodes: 1, TLS: true}), bounded(t)
	client := dial(t, c, "n1")
	for ctx.Err() == nil {
		client.Do(ctx, history.Request{Kind: history.Put, Key: "x", Value: "1"})
		if used := c.Usage(ctx, "n1"); used.Memory > 1e6 && len(used.Fsyncs) > 0 && used.FsyncTime > 0 {
			return
		}
	}
	t.Error("no memory, or no sync of the log")
}
