package etcd

import (
	"context"
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/members"
)

// The proxies that belong to every etcd program.
const (
	gRPCProxy  = "grpc-proxy" // understands requests: it caches reads, and merges watches and lease renewals
	tcpGateway = "gateway"    // passes on bytes
)

// fronts lists the proxies that can stand between clients and members.
var fronts = []string{gRPCProxy, tcpGateway}

// front is the proxy in front of one member. It knows no other member, so an answer still comes from the member that the client
// chose. It reaches the member over the clients' link, and clients reach it over a link of its own.
type front struct {
	members.Member
	id       history.NodeID
	listen   address
	endpoint string // address for clients: a link, or the proxy itself
}

// startFronts starts a proxy for each member and waits until all of them answer.
func (s *system) startFronts(ctx context.Context, b *binary) error {
	s.fronts = make(map[history.NodeID]*front)
	for _, id := range s.order {
		f, err := s.newFront(ctx, id, b)
		if err != nil {
			return members.Environment("launch "+string(history.ProxyOf(id)), err)
		}
		s.fronts[id] = f
		if err := f.Start(); err != nil {
			return err
		}
	}
	return s.await(ctx, func() string { return s.unproxied(ctx) })
}

func (s *system) newFront(ctx context.Context, id history.NodeID, b *binary) (*front, error) {
	f := &front{id: history.ProxyOf(id)}
	f.Command = machine.Command{Name: string(f.id), Path: b.path, Env: s.environ(b, nil), Log: "proxy.log"}
	if err := s.group.Attach(&f.Member); err != nil {
		return nil, err
	}
	port, err := f.Reserve(ctx, "")
	if err != nil {
		return nil, err
	}
	f.listen, f.endpoint = address{port.Network, port.Addr}, port.Addr
	f.Args = s.frontArgs(port.Addr, s.nodes[id].endpoint)
	if s.fabric != nil {
		if f.endpoint, err = s.fabric.Listen(history.Clients, f.id, port.Network, port.Addr); err != nil {
			return nil, err
		}
	}
	return f, f.WriteFile(ctx, "args", f.Script())
}

// frontArgs are the arguments of a proxy that listens at one address and knows the other.
func (s *system) frontArgs(listen, member string) []string {
	args := []string{s.spec.Front, "start", "--listen-addr=" + listen, "--endpoints=" + member}
	if s.spec.Front == tcpGateway {
		return append(args, "--retry-delay=100ms") // by default, a member that was down once isn't used for a minute
	}
	args = append(args, "--advertise-client-url="+listen) // the proxy checks its own health there
	if s.spec.TLS {
		args[3] = "--endpoints=https://" + member
		args = append(args, "--cacert=../tls/ca.pem", "--cert=../tls/proxy.pem", "--key=../tls/proxy-key.pem",
			"--trusted-ca-file=../tls/ca.pem", "--cert-file=../tls/proxy.pem", "--key-file=../tls/proxy-key.pem")
	}
	return args
}

// unproxied returns which proxy doesn't pass on requests yet, or "".
func (s *system) unproxied(ctx context.Context) string {
	for _, id := range s.order {
		trying, cancel := context.WithTimeout(ctx, time.Second)
		c, err := s.dialProxy(trying, id)
		cancel()
		if err != nil {
			return fmt.Sprintf("%s: %v", s.fronts[id].id, err)
		}
		c.Close()
	}
	return ""
}

// dialProxy opens a client that reaches a member through its proxy.
func (s *system) dialProxy(ctx context.Context, id history.NodeID) (cluster.Client, error) {
	f, ok := s.fronts[id]
	if !ok {
		return nil, fmt.Errorf("dial %s: it has no proxy", id)
	}
	return s.dials.dial(ctx, id, f.endpoint, s.expectProxied(id))
}

// expectProxied identifies the member behind a proxy.
func (s *system) expectProxied(id history.NodeID) identity {
	expect := s.expect(id)
	expect.proxied = s.spec.Front == gRPCProxy
	return expect
}

// show adds the proxies to the description of the cluster.
func (s *system) show(c *cluster.Cluster) {
	c.DialProxy = s.dialProxy
	for _, id := range s.order {
		c.Proxies = append(c.Proxies, s.fronts[id].id)
		c.Endpoints[id] = s.fronts[id].endpoint
	}
}
