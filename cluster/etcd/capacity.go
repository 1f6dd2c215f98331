package etcd

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// capacityTimeout limits one measurement of a member's capacity.
const capacityTimeout = 5 * time.Second

// capacities measures the members of an existing cluster. Their status has the quota only since etcd 3.6, and some releases show it only
// to root, so /metrics supplies what is missing.
type capacities struct {
	system *system
	prefix string   // of keys that the user may read
	first  sync.Map // each node's first metrics; they are too expensive to fetch every time
}

// of implements cluster.Cluster.Capacity.
func (c *capacities) of(ctx context.Context, id history.NodeID) (cluster.Capacity, error) {
	ctx, cancel := context.WithTimeout(ctx, capacityTimeout)
	defer cancel()
	s := c.system
	probe, endpoint := s.probes[id], s.nodes[id].endpoint
	// After a linearizable read, the member has applied every write that any member has answered.
	read := probe.Do(ctx, history.Request{Kind: history.Get, Key: c.prefix, CountOnly: true})
	if read.Outcome != history.OK {
		return cluster.Capacity{}, fmt.Errorf("read from %s: %s", endpoint, read.Error)
	}
	capacity := c.fromMetrics(ctx, id)
	capacity.Revision = read.Header.Revision
	if s.reserved {
		return capacity, nil
	}
	status, err := pb.NewMaintenanceClient(probe.conn).Status(ctx, &pb.StatusRequest{})
	if err != nil {
		return cluster.Capacity{}, fmt.Errorf("ask %s for its status: %w", endpoint, err)
	}
	capacity.DBBytes, capacity.InUseBytes = status.GetDbSize(), status.GetDbSizeInUse()
	capacity.Alarm = slices.ContainsFunc(status.GetErrors(), func(e string) bool { return strings.Contains(e, pb.AlarmType_NOSPACE.String()) })
	if quota := status.GetDbSizeQuota(); quota > 0 {
		capacity.QuotaBytes = quota
	}
	return capacity, nil
}

// fromMetrics returns what a member's metrics say. It fetches them again only if they are the one source of the database's size.
func (c *capacities) fromMetrics(ctx context.Context, id history.NodeID) cluster.Capacity {
	if first, ok := c.first.Load(id); ok && (!c.system.reserved || first.(cluster.Capacity).DBBytes == 0) {
		return first.(cluster.Capacity)
	}
	m, _ := c.system.scrape(ctx, addressOf(c.system.nodes[id].endpoint), capacityTimeout) // what couldn't be read stays unknown
	c.first.LoadOrStore(id, m.capacity)
	return m.capacity
}

// bulkRate implements cluster.Cluster.BulkRate for a release. Before 3.6, reads copy the whole buffer for uncommitted writes, which has
// room for 512 of them at first, and never shrinks. One burst of 10,000 keys makes the reads of 3.4 several times slower until the member
// restarts. Members commit every 100 ms.
func bulkRate(version string) int {
	if strings.HasPrefix(version, "3.4.") || strings.HasPrefix(version, "3.5.") {
		return 3000
	}
	return 0
}
