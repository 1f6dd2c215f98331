package existing

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/etcd"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/dialer"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
)

const (
	connectTimeout = 5 * time.Second
	// rejectionWait is how long a member gets to reject the client's certificate. If it takes longer, the first request fails instead.
	rejectionWait = 250 * time.Millisecond
)

// members are the endpoints of a running store without etcd's API. They are named n1, n2, … in their order.
type members struct {
	store  *target.Store
	access etcd.Access
	nodes  []history.NodeID
	way    cluster.Way // without an Endpoint
	tls    *tls.Config
}

func membersAt(access etcd.Access, store *target.Store) (*members, error) {
	addresses, secure, err := dialer.ParseEndpoints(access.Endpoints, access.TLS != nil)
	if err != nil {
		return nil, err
	}
	m := &members{store: store, access: access}
	m.way = cluster.Way{Members: map[history.NodeID]string{}, Addresses: map[string]history.NodeID{}, User: access.User, Password: access.Password}
	for i, address := range addresses {
		if socketOf(address) != "" {
			return nil, fmt.Errorf("endpoint %q: a Unix socket needs etcd's API; expected host:port", address)
		}
		if m.way.Addresses[address] != "" {
			return nil, fmt.Errorf("endpoint %q is listed twice", address)
		}
		node := history.NodeID(fmt.Sprintf("n%d", i+1))
		m.nodes = append(m.nodes, node)
		m.way.Members[node], m.way.Addresses[address] = address, node
	}
	if secure {
		m.way.TLS = new(cluster.TLSFiles(access.Files))
		m.tls, err = dialer.LoadTLS(*m.way.TLS)
	}
	return m, err
}

// connect returns a cluster without levers, if all members accept connections. A member counts as up for as long as it does that.
func (m *members) connect(ctx context.Context, since func() time.Duration) (*cluster.Cluster, error) {
	first := m.probe(ctx, rejectionWait)
	for i, err := range first {
		if err != nil {
			return nil, &cluster.EnvironmentError{Doing: "connect to " + m.way.Members[m.nodes[i]], Err: err, Hint: dialer.Hint(err)}
		}
	}
	var latest atomic.Pointer[[]error]
	latest.Store(&first)
	return &cluster.Cluster{
		Nodes: m.nodes, Endpoints: m.way.Members, Addresses: m.way.Addresses, TLS: m.way.TLS, Leaderless: true, Reach: m.reach,
		Lost: func(ctx context.Context) error { // the harness asks once a second
			errs := m.probe(ctx, 0)
			if ctx.Err() == nil {
				latest.Store(&errs)
			}
			if slices.Contains(errs, nil) {
				return nil
			}
			return errors.Join(errs...)
		},
		Status: func(_ context.Context, node history.NodeID) history.Status {
			i := slices.Index(m.nodes, node)
			return history.Status{Node: node, At: since(), Up: i >= 0 && (*latest.Load())[i] == nil}
		},
		// An unknown capacity gets the strictest limit on the volume of writes.
		Capacity: func(context.Context, history.NodeID) (cluster.Capacity, error) { return cluster.Capacity{}, nil },
		Collect:  func(context.Context) ([]history.Evidence, error) { return nil, nil },
	}, nil
}

// probe returns the result of dialer.Dialer.Probe for each member.
func (m *members) probe(ctx context.Context, wait time.Duration) []error {
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	return parallel.Map(m.nodes, func(node history.NodeID) error {
		d := dialer.Dialer{Address: m.way.Members[node], TLS: m.tls, HTTP2: m.store.Described.Is(described.GRPC)}
		return d.Probe(ctx, wait)
	})
}

func (m *members) reach(node history.NodeID) (cluster.Way, error) {
	way := m.way
	way.Endpoint = way.Members[node]
	if way.Endpoint == "" {
		return way, fmt.Errorf("reach %s: no such member", node)
	}
	return way, nil
}
