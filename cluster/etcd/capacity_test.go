package etcd

import (
	"fmt"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

// A member's size and quota are known from its status, and from its metrics if the user may not ask for the status.
func TestCapacity(t *testing.T) {
	t.Parallel()
	theirs := launch(t, cluster.Spec{Nodes: 1})
	for _, reserved := range []bool{false, true} {
		s := &system{foreign: true, nodes: map[history.NodeID]*node{}, probes: map[history.NodeID]*client{}, dials: Access{Prefix: "b/"}.dialler(false)}
		if err := s.identify(bounded(t), theirs.Endpoints["n1"]); err != nil {
			t.Fatal(err)
		}
		defer s.probes["n1"].Close()
		s.reserved = reserved
		got, err := (&capacities{system: s, prefix: "b/"}).of(bounded(t), "n1")
		if err != nil || got.QuotaBytes != cluster.DefaultQuotaBytes || got.DBBytes == 0 || got.InUseBytes == 0 || got.Revision == 0 || got.Alarm {
			t.Errorf("status only for root: %v; got %+v, %v", reserved, got, err)
		}
	}
}

// A quota that is turned off is unknown, and an unlimited number of files doesn't overflow.
func TestCapacityInMetrics(t *testing.T) {
	m, err := readMetrics(strings.NewReader("etcd_server_quota_backend_bytes -1\nprocess_open_fds 31\nprocess_max_fds 1.8446744073709552e+19\n"))
	if want := (cluster.Capacity{OpenFiles: 31, MaxFiles: 1 << 62}); err != nil || m.capacity != want {
		t.Errorf("got %+v, %v, want %+v", m.capacity, err, want)
	}
}

// Large values are removed in several transactions, and a key of another client among them stays.
func TestRemoveInPages(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it writes many megabytes")
	const keys, foreign = 40, 25
	theirs := launch(t, cluster.Spec{Nodes: 1})
	client := dial(t, theirs, "n1")
	for i := range keys {
		value := "mark" + strings.Repeat("x", 1<<20)
		if i == foreign {
			value = "other"
		}
		if res := client.Do(bounded(t), history.Request{Kind: history.Put, Key: fmt.Sprintf("b/%02d", i), Value: value}); res.Outcome != history.OK {
			t.Fatal(res.Error)
		}
	}
	removed, others, err := Remove(bounded(t), Access{Endpoints: []string{theirs.Endpoints["n1"]}, Prefix: "b/"}, Leftover{Mark: "mark"})
	left := client.Do(bounded(t), history.Request{Kind: history.Range, Key: "b/", End: "b0", KeysOnly: true}).KVs
	if err != nil || removed != keys-1 || others != 1 || len(left) != 1 || left[0].Key != "b/25" {
		t.Errorf("removed %d, others %d, left %v, %v", removed, others, left, err)
	}
}

// Each sequential write needs one fsync, and those from before the first look don't count.
func TestUsageOfAnExistingMember(t *testing.T) {
	t.Parallel()
	theirs := launch(t, cluster.Spec{Nodes: 1})
	s := &system{foreign: true, nodes: map[history.NodeID]*node{}, probes: map[history.NodeID]*client{}, dials: Access{}.dialler(false)}
	if err := s.identify(bounded(t), theirs.Endpoints["n1"]); err != nil {
		t.Fatal(err)
	}
	defer s.probes["n1"].Close()
	const writes = 20
	for _, want := range []int64{0, writes} {
		for range writes {
			if res := s.probes["n1"].Do(bounded(t), history.Request{Kind: history.Put, Key: "k", Value: "v"}); res.Outcome != history.OK {
				t.Fatal(res.Error)
			}
		}
		var fsyncs int64
		// On a busy machine, a look can time out, and the next one makes up for it.
		for ctx, before := bounded(t), s.nodes["n1"].metrics.fsync; s.nodes["n1"].metrics.fsync == before && ctx.Err() == nil; {
			for _, count := range s.reportedUsage(ctx, "n1").Fsyncs {
				fsyncs += count
			}
		}
		if fsyncs < want || fsyncs > want*3/2 {
			t.Errorf("%d fsyncs, want about %d", fsyncs, want)
		}
	}
}
