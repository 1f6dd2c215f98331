package etcd

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/authpb"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

// Errors in an access are found before connecting, and never contain a password.
func TestAccessCheck(t *testing.T) {
	config := new(tls.Config)
	for _, test := range []struct {
		access Access
		want   string // of the addresses, or the error
	}{
		{Access{Endpoints: []string{"a:1"}}, "[a:1] in the clear"},
		{Access{Endpoints: []string{"a:1", "http://b:2/"}}, "[a:1 b:2] in the clear"},
		{Access{Endpoints: []string{"https://a:1", "https://[::1]:2"}}, "[a:1 [::1]:2] over TLS"},
		{Access{Endpoints: []string{"a:1"}, TLS: config}, "[a:1] over TLS"},
		{Access{}, "no endpoints"},
		{Access{Endpoints: []string{""}}, `endpoint "": expected host:port, http://host:port, or https://host:port; a socket is unix://path or unixs://path`},
		{Access{Endpoints: []string{"a"}}, `endpoint "a": expected host:port, http://host:port, or https://host:port; a socket is unix://path or unixs://path`},
		{Access{Endpoints: []string{"a:x"}}, `endpoint "a:x": expected host:port, http://host:port, or https://host:port; a socket is unix://path or unixs://path`},
		{Access{Endpoints: []string{"a:65536"}}, `endpoint "a:65536": expected host:port, http://host:port, or https://host:port; a socket is unix://path or unixs://path`},
		{Access{Endpoints: []string{":2379"}}, `endpoint ":2379": expected host:port, http://host:port, or https://host:port; a socket is unix://path or unixs://path`},
		{Access{Endpoints: []string{"https://a:1/v3"}}, `endpoint "https://a:1/v3": expected host:port, http://host:port, or https://host:port; a socket is unix://path or unixs://path`},
		{Access{Endpoints: []string{"unix://a:1"}}, "[unix://a:1] in the clear"},
		{Access{Endpoints: []string{"unixs:///run/etcd.sock", "unixs:etcd.sock"}}, "[unix:///run/etcd.sock unix://etcd.sock] over TLS"},
		{Access{Endpoints: []string{"unix://"}}, `endpoint "unix://": expected the path of a socket after the scheme`},
		{Access{Endpoints: []string{"https://root:secret@a:1"}}, `endpoint "a:1": a user is not allowed here; use --user`},
		{Access{Endpoints: []string{"root:secret@a:1"}}, `endpoint "a:1": a user is not allowed here; use --user`},
		{Access{Endpoints: []string{"http://a:1"}, TLS: config}, `endpoint "http://a:1" has no TLS, but certificates are given`},
		{Access{Endpoints: []string{"a:1", "https://b:1"}}, `endpoints "a:1" and "https://b:1": either all use TLS or none`},
		{Access{Endpoints: []string{"a:1"}, Password: "secret"}, "password without a user"},
	} {
		addrs, secure, err := test.access.addresses()
		got := fmt.Sprint(addrs, map[bool]string{false: " in the clear", true: " over TLS"}[secure])
		if wrong := test.access.Check(); wrong != nil {
			got = wrong.Error()
		} else if err != nil {
			t.Errorf("%q: checked, and yet %v", test.access.Endpoints, err)
		}
		if got != test.want {
			t.Errorf("%q: %s, want %s", test.access.Endpoints, got, test.want)
		}
	}
}

func TestFilesLoad(t *testing.T) {
	dir := t.TempDir()
	if _, err := issue(dir, []history.NodeID{"n1"}); err != nil {
		t.Fatal(err)
	}
	in := func(name string) string { return filepath.Join(dir, name) }
	if err := os.WriteFile(in("empty"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		files Files
		want  string
	}{
		{Files{}, "<nil>"},
		{Files{CA: in("ca.pem")}, "0 certificates"},
		{Files{CA: in("ca.pem"), Cert: in("client.pem"), Key: in("client-key.pem")}, "1 certificates"},
		{Files{SkipVerify: true}, "0 certificates"},
		{Files{CA: in("nothing")}, "CA certificate: open"},
		{Files{CA: in("empty")}, "has no certificate in PEM"},
		{Files{Cert: in("client.pem")}, "a client certificate needs a key"},
		{Files{Key: in("client-key.pem")}, "a client certificate needs a key"},
		{Files{Cert: in("client.pem"), Key: in("member-key.pem")}, "client certificate: tls: private key does not match"},
		{Files{Cert: in("empty"), Key: in("client-key.pem")}, "client certificate: tls: failed to find any PEM data"},
	} {
		config, err := test.files.Load()
		got := "<nil>"
		switch {
		case err != nil:
			got = err.Error()
		case config != nil:
			got = fmt.Sprintf("%d certificates", len(config.Certificates))
		}
		if !strings.Contains(got, test.want) {
			t.Errorf("%+v: %s, want %s", test.files, got, test.want)
		}
	}
}

// guarded launches a one-member cluster with authentication: root may do everything, and reader may read keys that
// begin with b/. With TLS, the certificates are in the folder.
func guarded(t *testing.T, spec cluster.Spec) (c *cluster.Cluster, admin pb.AuthClient, dir string) {
	t.Helper()
	spec.Nodes, spec.Dir, spec.Args = 1, t.TempDir(), append(spec.Args, "--bcrypt-cost=4") // passwords of ours need no guarding
	c = launch(t, spec)
	dir = filepath.Join(spec.Dir, "nodes", "tls")
	transport := insecure.NewCredentials()
	if spec.TLS {
		certs, err := load(dir)
		if err != nil {
			t.Fatal(err)
		}
		transport = credentials.NewTLS(certs.client)
	}
	conn, err := grpc.NewClient("passthrough:///"+c.Endpoints["n1"], grpc.WithTransportCredentials(transport))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	admin = pb.NewAuthClient(conn)
	ctx := bounded(t)
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(admin.UserAdd(ctx, &pb.AuthUserAddRequest{Name: "root", Password: "sesame"}))
	must(admin.UserGrantRole(ctx, &pb.AuthUserGrantRoleRequest{User: "root", Role: "root"}))
	must(admin.UserAdd(ctx, &pb.AuthUserAddRequest{Name: "reader", Password: "letters"}))
	must(admin.RoleAdd(ctx, &pb.AuthRoleAddRequest{Name: "reading"}))
	must(admin.RoleGrantPermission(ctx, &pb.AuthRoleGrantPermissionRequest{Name: "reading",
		Perm: &authpb.Permission{PermType: authpb.READ, Key: []byte("b/"), RangeEnd: []byte("b0")}}))
	must(admin.UserGrantRole(ctx, &pb.AuthUserGrantRoleRequest{User: "reader", Role: "reading"}))
	must(admin.AuthEnable(ctx, &pb.AuthEnableRequest{}))
	return c, admin, dir
}

// A failed login names the member, the reason, and what to do.
func TestConnectRefused(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it launches several clusters")
	c, _, dir := guarded(t, cluster.Spec{TLS: true})
	open, _, _ := guarded(t, cluster.Spec{})
	plain := launch(t, cluster.Spec{Nodes: 1})
	at, ours := c.Endpoints["n1"], files(dir)
	other, othersCA := impostor(t, net.IPv4(127, 0, 0, 2), time.Now().Add(validity))
	old, oldCA := impostor(t, net.IPv4(127, 0, 0, 1), time.Now().Add(-time.Hour))
	for _, test := range []struct {
		name, endpoint string
		files          Files
		user           string
		want           string
	}{
		{"a stranger's certificate", at, Files{Cert: ours.Cert, Key: ours.Key}, "",
			"connect to " + at + ": TLS handshake: tls: failed to verify certificate: x509: certificate signed by unknown authority (--cacert"},
		{"another name", other, Files{CA: othersCA}, "", "x509: certificate is valid for 127.0.0.2, not 127.0.0.1 (use a host name"},
		{"expired", old, Files{CA: oldCA}, "", "x509: certificate has expired or is not yet valid"},
		{"no certificate of ours", at, Files{CA: ours.CA}, "", "remote error: tls: certificate required (--cert and --key"},
		{"TLS is spoken", "http://" + at, Files{}, "", "if the member uses TLS, write https://; a store without etcd's API also needs --target FILE"},
		{"TLS is not spoken", "https://" + plain.Endpoints["n1"], Files{}, "", "if the member does not use TLS, write http://"},
		{"nobody", open.Endpoints["n1"], Files{}, "", "etcdserver: user name is empty (the cluster requires a login: --user)"},
		{"a wrong password", at, ours, "root:sesam", "authenticate root: etcdserver: authentication failed, invalid user ID or password (check --user"},
		{"an unknown user", at, ours, "toor:sesame", "authenticate toor: etcdserver: authentication failed, invalid user ID or password (check --user"},
		{"no authentication", plain.Endpoints["n1"], Files{}, "root:sesame", "authenticate root: etcdserver: authentication is not enabled (omit --user)"},
	} {
		config, err := test.files.Load()
		if err != nil {
			t.Fatal(err)
		}
		user, password, _ := strings.Cut(test.user, ":")
		_, err = Connect(bounded(t), Access{Endpoints: []string{test.endpoint}, TLS: config, User: user, Password: password}, cluster.Spec{})
		if err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: %v, want %s", test.name, err, test.want)
		}
	}
}

func files(dir string) Files {
	return Files{CA: filepath.Join(dir, "ca.pem"), Cert: filepath.Join(dir, "client.pem"), Key: filepath.Join(dir, "client-key.pem")}
}

// impostor returns the address of a server with a certificate for the given host and time, and the file of the
// authority that signed it.
func impostor(t *testing.T, host net.IP, until time.Time) (addr, ca string) {
	t.Helper()
	dir := t.TempDir()
	key, err := newKey()
	if err != nil {
		t.Fatal(err)
	}
	authority := template("an authority of its own")
	authority.IsCA, authority.BasicConstraintsValid, authority.KeyUsage = true, true, x509.KeyUsageCertSign
	root, err := x509.CreateCertificate(rand.Reader, authority, authority, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	cert := template("a member")
	cert.NotBefore, cert.NotAfter, cert.IPAddresses = until.Add(-validity), until, []net.IP{host}
	name := filepath.Join(dir, "peer")
	if err := errors.Join(writePEM(filepath.Join(dir, "ca.pem"), "CERTIFICATE", root), sign(name, cert, authority, key)); err != nil {
		t.Fatal(err)
	}
	pair, err := tls.LoadX509KeyPair(name+".pem", name+"-key.pem")
	if err != nil {
		t.Fatal(err)
	}
	listener, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: []tls.Certificate{pair}, NextProtos: []string{"h2"}})
	if err != nil {
		t.Fatal(err)
	}
	var serving sync.WaitGroup
	serving.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			conn.(*tls.Conn).Handshake() // the caller ends it
			conn.Close()
		}
	})
	t.Cleanup(func() { listener.Close(); serving.Wait() })
	return listener.Addr().String(), filepath.Join(dir, "ca.pem")
}

// reserved is a member of a release that reports its status only to root. Its user may read keys that begin with b/.
type reserved struct {
	pb.UnimplementedKVServer
	pb.UnimplementedMaintenanceServer
	answer error // to puts
}

func (reserved) Status(context.Context, *pb.StatusRequest) (*pb.StatusResponse, error) {
	return nil, rpctypes.ErrGRPCPermissionDenied
}

func (reserved) Range(_ context.Context, r *pb.RangeRequest) (*pb.RangeResponse, error) {
	if !strings.HasPrefix(string(r.GetKey()), "b/") {
		return nil, rpctypes.ErrGRPCPermissionDenied
	}
	return &pb.RangeResponse{Header: &pb.ResponseHeader{ClusterId: 7, MemberId: 8, Revision: 9, RaftTerm: 2}}, nil
}

func (r reserved) Put(context.Context, *pb.PutRequest) (*pb.PutResponse, error) { return nil, r.answer }

// serveReserved runs such a member on loopback.
func serveReserved(t *testing.T, answer error) (endpoint string) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer()
	pb.RegisterKVServer(server, reserved{answer: answer})
	pb.RegisterMaintenanceServer(server, reserved{})
	var serving sync.WaitGroup
	serving.Go(func() { server.Serve(listener) })
	t.Cleanup(func() { server.Stop(); serving.Wait() })
	return listener.Addr().String()
}

// The permission to read the benchmark's keys is enough, even if members report their status only to root.
func TestConnectWithoutStatus(t *testing.T) {
	endpoint := serveReserved(t, nil)
	if _, err := Connect(bounded(t), Access{Endpoints: []string{endpoint}}, cluster.Spec{}); err == nil || !strings.Contains(err.Error(), "permission denied") {
		t.Errorf("without a prefix: %v", err)
	}
	if _, err := Connect(bounded(t), Access{Endpoints: []string{endpoint}, Prefix: "a/"}, cluster.Spec{}); err == nil || !strings.Contains(err.Error(), "permission denied") {
		t.Errorf("with another prefix: %v", err)
	}
	c, err := Connect(bounded(t), Access{Endpoints: []string{endpoint}, Prefix: "b/"}, cluster.Spec{})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if s := c.Status(bounded(t), "n1"); !s.Up || s.Member != 8 || s.Revision != 9 || s.Term != 2 {
		t.Errorf("%+v", s)
	}
	if result := dial(t, c, "n1").Do(bounded(t), history.Request{Kind: history.Get, Key: "b/x"}); result.Outcome != history.OK {
		t.Errorf("%+v", result)
	}
}

// Servers send two errors without the code that the client library gives them.
func TestErrorsAsSent(t *testing.T) {
	for _, test := range []struct {
		answer error
		want   string
	}{
		{rpctypes.ErrTooManyRequests, "fail too many requests"}, // as etcd's own table has it
		{errors.New("auth: revision in header is old"), "fail old token"},
	} {
		c, err := Connect(bounded(t), Access{Endpoints: []string{serveReserved(t, test.answer)}, Prefix: "b/"}, cluster.Spec{})
		if err != nil {
			t.Fatal(err)
		}
		for _, value := range []string{"short", strings.Repeat("long", 8<<10)} { // the fast path, and gRPC
			result := dial(t, c, "n1").Do(bounded(t), history.Request{Kind: history.Put, Key: "b/x", Value: value})
			if got := fmt.Sprint(result.Outcome, " ", result.Error); got != test.want {
				t.Errorf("%v: %s, want %s", test.answer, got, test.want)
			}
		}
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	}
}
