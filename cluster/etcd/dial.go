package etcd

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"math"
	"net"
	"path/filepath"
	"sync/atomic"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/etcd/internal/unary"
	"github.com/whitewater-kv/whitewater/cluster/etcd/member"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/budget"
	"github.com/whitewater-kv/whitewater/internal/machine/sockets"
)

// dialler opens connections to members. It doesn't use etcd's client, which retries, balances, and resumes
// automatically. Each connection always goes to the same address.
type dialler struct {
	tls     *tls.Config // nil = no TLS; without a ServerName, certificates must name the host that is called
	methods *methods
	keys    *keyring
	proof   []byte // read request whose answer identifies the member; nil = use its status
}

func newDialler(certs *certificates) *dialler {
	d := &dialler{methods: newMethods(certs != nil), keys: new(keyring)}
	if certs != nil {
		d.tls = certs.client
	}
	return d
}

// secure returns the TLS settings for an address.
func (d *dialler) secure(a address) *tls.Config {
	config := d.tls.Clone()
	config.NextProtos = []string{"h2"}
	name := a.addr
	if a.network == "unix" { // etcd's sockets are called host:port, and its client expects a certificate for that host
		name = filepath.Base(name)
	}
	host, _, _ := net.SplitHostPort(name) // "" for other sockets
	config.ServerName = cmp.Or(config.ServerName, host, "localhost")
	return config
}

// identity identifies the expected member; zeros = any.
type identity struct {
	cluster, member uint64
	current         *atomic.Uint64 // the member's ID, if it may change; nil = it doesn't
	statuses        *statusGate    // for the status requests that check it
	proxied         bool           // etcd's gRPC proxy makes some answers itself, without IDs
}

func (s *system) expect(id history.NodeID) identity {
	return identity{cluster: s.id, current: &s.nodes[id].member, statuses: &s.nodes[id].statuses}
}

// open returns a client that connects when it is first used, and again after a connection is lost.
func (d *dialler) open(a address, expect identity) (*client, error) {
	c := &client{fast: unary.New(d.connect(a)), methods: d.methods, get: d.getter(a), addr: a.addr, keys: d.keys, account: d.keys.account(a.addr, ""), proof: d.proof, expect: expect}
	conn, err := d.grpcConn(a, append(c.logIn(), grpc.WithPerRPCCredentials(oneAttempt{}))...)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("dial %s: %w", a.addr, err), c.fast.Close())
	}
	c.conn, c.kv, c.lease = conn, pb.NewKVClient(conn), pb.NewLeaseClient(conn)
	c.lock, c.election = member.NewLockClient(conn), member.NewElectionClient(conn)
	return c, nil
}

// grpcConn returns a connection that is made when it is first used.
func (d *dialler) grpcConn(a address, options ...grpc.DialOption) (*grpc.ClientConn, error) {
	transport := insecure.NewCredentials()
	if d.tls != nil {
		transport = credentials.NewTLS(d.secure(a))
	}
	options = append(options,
		grpc.WithTransportCredentials(transport),
		grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) {
			return budget.Dial(ctx, a.network, a.addr)
		}),
		grpc.WithNoProxy(), grpc.WithDisableRetry(), grpc.WithDisableServiceConfig(), grpc.WithDisableHealthCheck(),
		grpc.WithIdleTimeout(0),
		// Reconnect quickly when a member comes back.
		grpc.WithConnectParams(grpc.ConnectParams{MinConnectTimeout: unary.ConnectTimeout,
			Backoff: backoff.Config{BaseDelay: unary.FirstBackoff, Multiplier: 1.5, Jitter: 0.2, MaxDelay: unary.MaxBackoff}}),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(math.MaxInt32), grpc.MaxCallSendMsgSize(math.MaxInt32)),
	)
	return grpc.NewClient("passthrough:///member", options...)
}

// connect returns how the fast path connects to an address.
func (d *dialler) connect(a address) func(context.Context) (net.Conn, error) {
	var config *tls.Config
	if d.tls != nil {
		config = d.secure(a)
	}
	return func(ctx context.Context) (net.Conn, error) {
		conn, err := budget.Dial(ctx, a.network, a.addr)
		if err != nil {
			return nil, err
		}
		if conn = sockets.Direct(conn); config == nil {
			return conn, nil
		}
		secure := tls.Client(conn, config)
		if err := secure.HandshakeContext(ctx); err != nil {
			conn.Close()
			return nil, fmt.Errorf("TLS handshake: %w", err)
		}
		return secure, nil
	}
}

// dial opens a client of a member, over the clients' link.
func (s *system) dial(ctx context.Context, id history.NodeID) (cluster.Client, error) {
	n, ok := s.nodes[id]
	if !ok {
		return nil, fmt.Errorf("dial %s: no such member", id)
	}
	c, err := s.dials.dial(ctx, id, n.endpoint, s.expect(id))
	if s.foreign && errors.Is(err, errOtherMember) {
		err = fmt.Errorf("%w; %s may be a load balancer that has switched backends: set --endpoints to the members' own addresses", err, n.endpoint)
	}
	return c, err
}

// dial opens a client, and waits until the expected member answers.
func (d *dialler) dial(ctx context.Context, id history.NodeID, endpoint string, expect identity) (cluster.Client, error) {
	c, err := d.open(addressOf(endpoint), expect)
	if err != nil {
		return nil, err
	}
	if err := c.await(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("dial %s: %w", id, err), c.Close())
	}
	return c, nil
}

// reach opens a link of its own to a member, for a client program.
func (s *system) reach(id history.NodeID) (cluster.Way, error) {
	n, ok := s.nodes[id]
	if !ok {
		return cluster.Way{}, fmt.Errorf("reach %s: no such member", id)
	}
	way, to, at := cluster.Way{Endpoint: n.endpoint}, id, n.toClient
	if f := s.fronts[id]; f != nil {
		way.Endpoint, to, at = f.endpoint, f.id, f.listen
	}
	way.User, way.Password = s.dials.keys.name, s.dials.keys.password
	if s.certs != nil {
		way.TLS = clientFiles(s.certs.dir)
	}
	if s.fabric == nil {
		return way, nil
	}
	endpoint, count, err := s.fabric.Tap(history.Clients, to, at.network, at.addr)
	way.Endpoint, way.Traffic, way.Refused = endpoint, count.Traffic, count.Refused
	return way, err
}

// prove checks the identity of the member on the gRPC connection.
func (c *client) prove(ctx context.Context) error {
	return c.expect.statuses.pass(ctx, func() error {
		response, err := pb.NewMaintenanceClient(c.conn).Status(ctx, &pb.StatusRequest{})
		if err != nil {
			return err
		}
		return c.expect.check(headerOf(response.GetHeader()))
	})
}

var errOtherMember = errors.New("not the expected member")

// check compares an answer's header with the expected member. Another program, even another etcd, may use the port by now.
func (want identity) check(h history.Header) error {
	if want.proxied && h.Cluster == 0 && h.Member == 0 {
		return nil
	}
	if want.cluster != 0 && h.Cluster != want.cluster {
		return fmt.Errorf("cluster %x responds instead of %x", h.Cluster, want.cluster)
	}
	if want.current != nil {
		want.member = want.current.Load()
	}
	if want.member != 0 && h.Member != want.member {
		return fmt.Errorf("%w: %x responds instead of %x", errOtherMember, h.Member, want.member)
	}
	return nil
}

// attempt is the context of one operation. It counts how often the operation was sent.
type attempt struct {
	context.Context
	sent atomic.Int32
}

type attemptKey struct{}

func (a *attempt) Value(key any) any {
	if _, ok := key.(attemptKey); ok {
		return a
	}
	return a.Context.Value(key)
}

// oneAttempt makes sure that an operation is sent once. WithDisableRetry isn't enough: gRPC still repeats requests that
// the server refused or may not have seen. Before it writes a request's header, it asks for credentials, and refusing
// them the second time ends the operation. So sent = 0 proves that nothing was sent.
type oneAttempt struct{}

var errSecondAttempt = status.Error(codes.Unavailable, "whitewater: refused once, not sent again")

func (oneAttempt) GetRequestMetadata(ctx context.Context, _ ...string) (map[string]string, error) {
	if a, ok := ctx.Value(attemptKey{}).(*attempt); ok && a.sent.Add(1) > 1 {
		return nil, errSecondAttempt
	}
	return nil, nil
}

func (oneAttempt) RequireTransportSecurity() bool { return false }
