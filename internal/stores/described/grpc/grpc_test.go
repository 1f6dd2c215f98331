package grpc_test

import (
	"crypto/tls"
	"net"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/whitewater-kv/whitewater/internal/dev/testcert"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	client "github.com/whitewater-kv/whitewater/internal/stores/described/grpc"
	"github.com/whitewater-kv/whitewater/internal/stores/dialer"
)

// A store may refuse with Unavailable. The library has the same code for a connection that breaks, which is no answer.
func TestOnlyTheStoreAnswers(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var server *grpc.Server
	over := make(chan struct{})
	defer close(over)
	server = grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, stream grpc.ServerStream) error {
		if metadata.ValueFromIncomingContext(stream.Context(), "then")[0] == "crash" {
			go server.Stop()
			<-over
		}
		return status.Error(codes.Unavailable, "not the leader")
	}))
	go server.Serve(listener)
	dial, err := client.Dialer("testdata/store/kv.proto")
	if err != nil {
		t.Fatal(err)
	}
	member, err := dial(dialer.Dialer{Address: listener.Addr().String()})
	if err != nil {
		t.Fatal(err)
	}
	defer member.Close()
	for _, c := range []struct{ method, body, then, want string }{
		{"kv.Store/Get", `{}`, "", "not sent: unknown method kv.Store/Get; allowed: kv.Store/Do"},
		{"kv.Store/Do", `{"key": "k"}`, "", "Request has the fields op, pair, expected"},
		{"kv.Store/Do", `{"pair": {"value": "not base64!"}}`, "refuse", "Unavailable: not the leader"},
		{"kv.Store/Do", `{}`, "crash", "no answer"},
	} {
		request := described.Request{Words: []string{c.method}, Body: c.body, Headers: map[string]string{"then": c.then}}
		answer, err := member.Exchange(t.Context(), request)
		got := answer.Status + ": " + answer.Body
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s %s: got %s, want %s", c.method, c.body, got, c.want)
		}
	}
}

func TestMutualTLS(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	pair := testcert.New(t)
	server := grpc.NewServer(grpc.Creds(credentials.NewTLS(pair.Config)), grpc.UnknownServiceHandler(func(any, grpc.ServerStream) error {
		return status.Error(codes.NotFound, "no such key")
	}))
	go server.Serve(listener)
	defer server.Stop()
	dial, err := client.Dialer("testdata/store/kv.proto")
	if err != nil {
		t.Fatal(err)
	}
	ask := func(config *tls.Config) (described.Answer, error) {
		member, err := dial(dialer.Dialer{Address: listener.Addr().String(), TLS: config})
		if err != nil {
			t.Fatal(err)
		}
		defer member.Close()
		return member.Exchange(t.Context(), described.Request{Words: []string{"kv.Store/Do"}, Body: "{}"})
	}
	if answer, err := ask(pair.Config); err != nil || answer.Meaning != described.Absent {
		t.Errorf("with a client certificate: %+v, %v", answer, err)
	}
	if _, err := ask(&tls.Config{RootCAs: pair.Config.RootCAs}); err != described.NoConnection {
		t.Errorf("without a client certificate: %v", err)
	}
}
