package etcd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/stores/dialer"
)

// leaderTimeout limits the search for the leader of an existing cluster.
const leaderTimeout = 10 * time.Second

// addLeader makes the leader one of the nodes. If no endpoint is its own, it uses the address that the leader advertises, as etcd's benchmark
// does.
func (s *system) addLeader(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, leaderTimeout)
	defer cancel()
	conn := s.probes[s.order[0]].conn
	status, err := pb.NewMaintenanceClient(conn).Status(ctx, &pb.StatusRequest{})
	if err != nil {
		return &cluster.EnvironmentError{Doing: "find the leader", Err: err, Hint: "some releases only show it to the user root"}
	}
	if s.name(status.GetLeader()) != "" {
		return nil
	}
	list, err := pb.NewClusterClient(conn).MemberList(ctx, &pb.MemberListRequest{})
	if err != nil {
		return &cluster.EnvironmentError{Doing: "find the leader", Err: err}
	}
	at := slices.IndexFunc(list.GetMembers(), func(m *pb.Member) bool { return m.GetID() == status.GetLeader() })
	if at < 0 {
		return &cluster.EnvironmentError{Doing: "find the leader", Err: errors.New("the cluster currently has no leader")}
	}
	urls, wrong := list.Members[at].GetClientURLs(), errors.New("none of them is compatible with --endpoints")
	for _, url := range urls {
		addr, secure, err := dialer.ParseEndpoint(url, false)
		if err != nil || secure != (s.dials.tls != nil) {
			continue
		}
		if wrong = s.identify(ctx, addr); wrong == nil {
			return nil
		}
	}
	return &cluster.EnvironmentError{
		Doing: fmt.Sprintf("reach the leader at the addresses that it advertises, %q", urls), Err: wrong,
		Hint: "add an endpoint for each member to --endpoints",
	}
}
