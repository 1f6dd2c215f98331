package etcd

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"os"
	"strings"
	"sync/atomic"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/cluster/etcd/member"
	"github.com/whitewater-kv/whitewater/history"
)

// ClientProgram is a client program that is built into this binary.
type ClientProgram struct {
	Name, Doc string
	supports  []history.Kind
	tellsPrev bool // its writes tell what they replaced
	// open opens a client of one member. args are the words after the name.
	open func(t clients.Target, args []string) (cluster.Client, error)
}

// simple are the requests of clients that can't renew leases, or wait.
var simple = []history.Kind{history.Get, history.Put, history.CAS, history.Delete, history.Range}

// ClientPrograms lists the clients that can send a run's load instead of Whitewater's own.
var ClientPrograms = []ClientProgram{
	{Name: "clientv3", Doc: "etcd's Go client, with its default retry policy", tellsPrev: true, open: openClientV3,
		supports: append([]history.Kind{history.Txn, history.Append, history.Inspect, history.Compact, history.Grant, history.Revoke, history.KeepAlive, history.TimeToLive,
			history.Lock, history.Unlock, history.Campaign, history.Proclaim, history.Resign, history.Leader}, simple...)},
	{Name: "clientv3-leasing", Doc: "etcd's Go client with its cache, which serves reads while it holds a key's lease", tellsPrev: true, open: openLeasing,
		supports: append([]history.Kind{history.Txn}, simple...)},
	{Name: "gateway", Doc: "etcd's JSON gateway, over HTTP or HTTPS", tellsPrev: true, open: openGateway,
		supports: append([]history.Kind{history.Txn, history.Append, history.Compact, history.Grant, history.Revoke, history.TimeToLive,
			history.Lock, history.Unlock, history.Campaign, history.Proclaim, history.Resign, history.Leader}, simple...)},
	{Name: "etcdctl", Doc: "etcdctl, started for each request; add a version to choose a release (etcdctl 3.5.2)", open: openEtcdctl, supports: simple},
}

// clientEnv marks a process that should run as one of ClientPrograms; its value is the program's name and arguments.
const clientEnv = "WHITEWATER_CLIENT"

// FindClient returns the built-in client program that a text names, possibly with arguments.
func FindClient(text string) (clients.Program, bool) {
	words := strings.Fields(text)
	for _, p := range ClientPrograms {
		if len(words) > 0 && words[0] == p.Name {
			self, err := os.Executable()
			return clients.Program{Name: text, Path: self, Env: []string{clientEnv + "=" + text}}, err == nil
		}
	}
	return clients.Program{}, false
}

// MaybeClient runs a client program if this process was started as one, and reports whether it did. Call it first in main, and in
// TestMain if tests use these clients.
func MaybeClient() (ran bool, err error) {
	words := strings.Fields(os.Getenv(clientEnv))
	for _, p := range ClientPrograms {
		if len(words) == 0 || words[0] != p.Name {
			continue
		}
		os.Unsetenv(clientEnv)
		return true, clients.Serve(os.Stdin, os.Stdout, p.supports, p.tellsPrev, func(t clients.Target) (cluster.Client, error) {
			return p.open(t, words[1:])
		})
	}
	return false, nil
}

// otherClient sends requests with other code than Whitewater's, which may repeat them.
type otherClient struct {
	client // without its connections
	close  func() error
}

func (c *otherClient) Do(ctx context.Context, r history.Request) history.Result {
	var attempts atomic.Int32
	result, header, err := c.send(context.WithValue(ctx, attemptsKey{}, &attempts), r)
	result.Header = headerOf(header)
	var refused *net.OpError
	c.judge(&r, &result, err, !errors.As(err, &refused) || refused.Op != "dial")
	// etcd's client repeats these after an unknown outcome. "Lease not found" or "lease already exists" may then be its first attempt's doing.
	repeated := attempts.Load() > 1 && (r.Kind == history.Grant || r.Kind == history.Revoke)
	if repeated && result.Outcome == history.Fail {
		result.Outcome, result.Error = history.Unknown, "repeated: "+result.Error
	}
	return result
}

// attemptsKey is the context key of the counter of an operation's attempts.
type attemptsKey struct{}

// countAttempt must come after the client's own interceptor, which repeats requests.
func countAttempt(ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker, options ...grpc.CallOption) error {
	if attempts, ok := ctx.Value(attemptsKey{}).(*atomic.Int32); ok {
		attempts.Add(1)
	}
	return invoke(ctx, method, request, reply, conn, options...)
}

func (c *otherClient) Close() error { return c.close() }

// loadTLS reads the files that another process was given. It returns nil if there are none.
func loadTLS(files *cluster.TLSFiles) (*tls.Config, error) {
	if files == nil {
		return nil, nil
	}
	return Files(*files).Load()
}

func newClientV3(t clients.Target) (*clientv3.Client, error) {
	config, err := loadTLS(t.TLS)
	if err != nil {
		return nil, err
	}
	return clientv3.New(clientv3.Config{Endpoints: []string{t.URL}, TLS: config, Username: t.User, Password: t.Password,
		DialOptions: []grpc.DialOption{grpc.WithChainUnaryInterceptor(countAttempt)}})
}

func openClientV3(t clients.Target, _ []string) (cluster.Client, error) {
	c, err := newClientV3(t)
	if err != nil {
		return nil, err
	}
	conn := c.ActiveConnection()
	return &otherClient{close: c.Close, client: client{conn: conn, kv: clientv3.RetryKVClient(c), lease: clientv3.RetryLeaseClient(c),
		lock: member.NewLockClient(conn), election: member.NewElectionClient(conn)}}, nil
}

func openGateway(t clients.Target, _ []string) (cluster.Client, error) {
	config, err := loadTLS(t.TLS)
	if err != nil {
		return nil, err
	}
	conn := newGateway(t.URL, config)
	conn.user, conn.password = t.User, t.Password
	return &otherClient{close: conn.close, client: client{kv: pb.NewKVClient(conn), lease: pb.NewLeaseClient(conn),
		lock: member.NewLockClient(conn), election: member.NewElectionClient(conn)}}, nil
}
