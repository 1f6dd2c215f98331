package etcd

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/budget"
)

// Connect connects to an existing cluster. It has no levers, and Close only closes the connections. Members are named
// n1, n2, … in the order of the endpoints. Two endpoints of the same member are an error. A load balancer counts as one node, for which
// any member may answer.
func Connect(ctx context.Context, access Access, spec cluster.Spec) (*cluster.Cluster, error) {
	addrs, secure, err := access.addresses()
	if err != nil {
		return nil, fmt.Errorf("connect: %w", err)
	}
	logClients(spec.ClientLog)
	spec = spec.Complete()
	s := &system{spec: spec, foreign: true, nodes: make(map[history.NodeID]*node), probes: make(map[history.NodeID]*client),
		epoch: time.Now().Add(-spec.Since()), dials: access.dialler(secure)}
	for _, addr := range addrs {
		if err := s.identify(ctx, addr); err != nil {
			return nil, errors.Join(err, s.close())
		}
	}
	if access.Leader {
		if err := s.addLeader(ctx); err != nil {
			return nil, errors.Join(err, s.close())
		}
	}
	c := &cluster.Cluster{Driver: "etcd", Version: s.version, Nodes: s.order, Endpoints: make(map[history.NodeID]string),
		Dial: s.dial, Status: s.status, Watch: s.watch, Close: s.close, Lost: s.lost, Reach: s.admitted(access, secure),
		BulkRate: bulkRate(s.version), Usage: s.reportedUsage,
		Collect: func(context.Context) ([]history.Evidence, error) { return nil, nil }}
	if access.Prefix != "" {
		c.Capacity = (&capacities{system: s, prefix: access.Prefix}).of
	}
	for id, n := range s.nodes {
		if c.Endpoints[id] = n.endpoint; n.balanced && !access.Leader {
			c.Detour = "a load balancer"
		}
	}
	return c, nil
}

// dialler returns a dialler with the settings of the access.
func (a Access) dialler(secure bool) *dialler {
	var certs *certificates
	if secure {
		certs = &certificates{client: cmp.Or(a.TLS, new(tls.Config))}
	}
	d := newDialler(certs)
	if a.Prefix != "" {
		d.proof = appendRange(nil, &history.Request{Kind: history.Get, Key: a.Prefix, Serializable: true, CountOnly: true})
	}
	d.keys = &keyring{name: a.User, password: a.Password}
	return d
}

// admitted returns how client programs reach the members and log in.
func (s *system) admitted(a Access, secure bool) func(history.NodeID) (cluster.Way, error) {
	return func(id history.NodeID) (cluster.Way, error) {
		way, err := s.reach(id)
		if secure {
			way.TLS = new(cluster.TLSFiles(a.Files))
		}
		way.Prefix = a.Prefix
		return way, err
	}
}

// identify adds the member at an endpoint as the next node. Later answers must come from the same member, unless the endpoint is a load balancer.
func (s *system) identify(ctx context.Context, endpoint string) (err error) {
	id := history.NodeID(fmt.Sprintf("n%d", len(s.order)+1))
	probe, err := s.dials.open(addressOf(endpoint), identity{})
	if err != nil {
		return fmt.Errorf("connect to %s: %w", endpoint, err)
	}
	defer func() {
		if err != nil {
			probe.Close()
		}
	}()
	response, err := pb.NewMaintenanceClient(probe.conn).Status(ctx, &pb.StatusRequest{})
	header, version := headerOf(response.GetHeader()), response.GetVersion()
	if err != nil || s.dials.proof != nil {
		var plain error
		if header, _, plain = probe.askIdentity(ctx); plain != nil { // gRPC's error for the same reason is harder to read
			return unreached(endpoint, plain)
		}
	}
	if err != nil && s.dials.proof == nil {
		return unreached(endpoint, err)
	}
	if err != nil {
		s.reserved, version = true, s.dials.release(ctx, endpoint)
	}
	if s.id != 0 && s.id != header.Cluster {
		return fmt.Errorf("connect to %s: it belongs to cluster %x, and the others to %x", endpoint, header.Cluster, s.id)
	}
	n := &node{id: id, endpoint: endpoint, client: addressOf(endpoint), balanced: s.dials.balances(ctx, endpoint, header)}
	if !n.balanced {
		n.member.Store(header.Member)
	}
	if other := s.name(n.member.Load()); other != "" {
		return fmt.Errorf("connect to %s: it is the same member as %s", endpoint, s.nodes[other].endpoint)
	}
	s.id, s.version = header.Cluster, version
	s.nodes[id], s.probes[id] = n, probe
	probe.expect = s.expect(id)
	s.order = append(s.order, id)
	return nil
}

// balancerLooks is how many new connections are tried to find out whether an endpoint is a load balancer. One that chooses among three
// members at random goes unnoticed twice in a million times.
const balancerLooks = 12

// balances reports whether different members of a cluster answer at an endpoint. first is the header of an earlier answer.
func (d *dialler) balances(ctx context.Context, endpoint string, first history.Header) bool {
	for range balancerLooks {
		c, err := d.open(addressOf(endpoint), identity{})
		if err != nil {
			return false
		}
		header, _, err := c.askIdentity(ctx)
		c.Close()
		if err == nil && header.Cluster == first.Cluster && header.Member != first.Member {
			return true
		}
	}
	return false
}

// lost returns why no member accepts a connection, or nil if one does.
func (s *system) lost(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	var wrong []error
	for _, id := range s.order {
		at := s.nodes[id].client
		conn, err := budget.Dial(ctx, at.network, at.addr)
		if err == nil {
			return conn.Close()
		}
		wrong = append(wrong, err)
	}
	return errors.Join(wrong...)
}

// release asks a member for its version over HTTP, which needs no permission; "" = unknown.
func (d *dialler) release(ctx context.Context, endpoint string) string {
	response, err := d.getter(addressOf(endpoint))(ctx, "version")
	if err != nil {
		return ""
	}
	defer response.Body.Close()
	var version struct {
		Server string `json:"etcdserver"`
	}
	if json.NewDecoder(io.LimitReader(response.Body, 4096)).Decode(&version) != nil {
		return ""
	}
	return version.Server
}
