package etcd

import (
	"context"
	"net"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/history"
)

// lostRevoke has one lease, and loses the response to its revocation.
type lostRevoke struct {
	pb.UnimplementedLeaseServer
	revoked atomic.Bool
}

func (s *lostRevoke) LeaseRevoke(context.Context, *pb.LeaseRevokeRequest) (*pb.LeaseRevokeResponse, error) {
	if s.revoked.Swap(true) {
		return nil, status.Error(codes.NotFound, "etcdserver: requested lease not found")
	}
	return nil, status.Error(codes.Unavailable, "error reading from server: EOF")
}

// etcd's client repeats a revocation. A refusal only proves that it had no effect if that was the first attempt.
func TestARepeatedRevokeMayHaveHadAnEffect(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer()
	pb.RegisterLeaseServer(server, &lostRevoke{})
	go server.Serve(listener)
	defer server.Stop()
	c, err := openClientV3(clients.Target{URL: "http://" + listener.Addr().String()}, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	for _, want := range []history.Result{{Error: "repeated: " + history.LeaseNotFound}, {Outcome: history.Fail, Error: history.LeaseNotFound}} {
		if got := c.Do(t.Context(), history.Request{Kind: history.Revoke, Lease: 7}); got.Outcome != want.Outcome || got.Error != want.Error {
			t.Errorf("got %v %q, want %v %q", got.Outcome, got.Error, want.Outcome, want.Error)
		}
	}
}
