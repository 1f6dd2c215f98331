package etcd

import (
	"math/rand/v2"
	"net/http"
	"slices"

	"google.golang.org/grpc"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/etcd/internal/speaker"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/program"
)

// varyForProgram returns a spec whose arguments have the flags that its seed chooses from a server's help, and those flags.
func varyForProgram(spec cluster.Spec, b *binary) (_ cluster.Spec, drawn []string) {
	if spec.Wish == nil || spec.Vary == 0 {
		return spec, nil
	}
	given := spec.Args
	if spec.SnapshotCount > 0 {
		given = append(slices.Clip(given), "--snapshot-count")
	}
	drawn = speaker.DrawFlags(rand.New(rand.NewPCG(spec.Vary, 3)), b.help, *spec.Wish, given)
	spec.Args, spec.Vary = slices.Sorted(slices.Values(slices.Concat(spec.Args, drawn))), 0
	return spec, drawn
}

// speak implements cluster.Cluster.Speak.
func (s *system) speak() (_ program.Speaker, end func()) {
	client := speaker.New(speaker.Cluster{
		Nodes: s.order, Args: s.spec.Args, Election: s.spec.Election, Logins: s.spec.AuthToken != "", LogOut: s.dials.keys.logOut,
		Member: func(id history.NodeID) (uint64, string) { return s.nodes[id].member.Load(), s.peerURL(id) },
		Dial:   func(id history.NodeID) (*grpc.ClientConn, error) { return s.dials.grpcConn(s.nodes[id].toClient) },
		Send: func(id history.NodeID, request *http.Request) (*http.Response, error) {
			return s.dials.sender(s.nodes[id].toClient)(request)
		},
	})
	return client, client.Close
}
