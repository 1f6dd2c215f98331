package load

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/stores/leaders"
)

// reconnectWait is how long a request waits if no member accepts a connection.
const reconnectWait = 20 * time.Millisecond

// failover is a client with a connection to every member, like etcd's client with several endpoints. A request goes to another member
// only if it never left for want of a connection, so it is still sent once. A member that is paused or cut off keeps its share.
type failover struct {
	gates   *live.Gates
	nodes   []history.NodeID // the client's own member comes first
	clients []cluster.Client
	detours atomic.Uint32 // spreads the requests over the other members
}

// withFailover returns a dialler whose clients avoid members that are down.
func (k *Workloads) withFailover(dial clients.Dialler) clients.Dialler {
	return func(ctx context.Context, own history.NodeID) (cluster.Client, error) {
		at := slices.Index(k.Cluster.Nodes, own)
		f := &failover{gates: &k.Gates, nodes: slices.Concat(k.Cluster.Nodes[at:], k.Cluster.Nodes[:at])}
		for _, node := range f.nodes {
			client, err := dial(ctx, node)
			if err != nil {
				return nil, errors.Join(err, f.Close())
			}
			f.clients = append(f.clients, client)
		}
		return f, nil
	}
}

// Do implements cluster.Client. While all members are down, it waits for one.
func (f *failover) Do(ctx context.Context, req history.Request) history.Result {
	var refused refusals
	for {
		own := f.clients[0].Do(ctx, req)
		if !unconnected(&own) {
			return leaders.WithAttempts(own, refused)
		}
		refused.add(cmp.Or(own.By, f.nodes[0]), own.Error)
		if result, sent := f.elsewhere(ctx, req, &refused); sent {
			return leaders.WithAttempts(result, refused)
		}
		if sleep.For(ctx, reconnectWait) != nil {
			return leaders.WithAttempts(own, refused[1:]) // the result itself stands for the first
		}
	}
}

// elsewhere sends a request to the first of the other members that accepts a connection.
func (f *failover) elsewhere(ctx context.Context, req history.Request, refused *refusals) (result history.Result, sent bool) {
	others, first := uint32(len(f.nodes)-1), f.detours.Add(1)
	for n := range others {
		i := 1 + (first+n)%others
		if _, shut := f.gates.Since(f.nodes[i]); shut {
			continue
		}
		result = f.clients[i].Do(ctx, req)
		result.By = cmp.Or(result.By, f.nodes[i])
		if !unconnected(&result) {
			return result, true
		}
		refused.add(result.By, result.Error)
	}
	return result, false
}

// refusals has one attempt for each member that refused a request's connection, however often the client tried again.
type refusals []history.Attempt

func (r *refusals) add(node history.NodeID, reason string) {
	if !slices.ContainsFunc(*r, func(a history.Attempt) bool { return a.Node == node }) {
		*r = append(*r, history.Attempt{Node: node, Error: reason})
	}
}

func unconnected(result *history.Result) bool {
	return result.Outcome == history.Fail && history.NoConnection(result.Error)
}

// Close implements cluster.Client.
func (f *failover) Close() (err error) {
	for _, client := range f.clients {
		err = errors.Join(err, client.Close())
	}
	return err
}
