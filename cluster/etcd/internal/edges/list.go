package edges

import (
	"context"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/listable"
)

// List returns everything that a member can list, apart from leases that may expire, and their keys.
func List(ctx context.Context, conn *grpc.ClientConn) (all listable.List, err error) {
	// Keys come first, because that read makes the member catch up.
	for _, list := range []func(context.Context, *grpc.ClientConn, *listable.List) error{listKeys, listLeases, listMembers, listUsers, listRoles} {
		if err := list(ctx, conn, &all); err != nil {
			return nil, err
		}
	}
	return all, nil
}

func listKeys(ctx context.Context, conn *grpc.ClientConn, all *listable.List) error {
	found, err := pb.NewKVClient(conn).Range(ctx, &pb.RangeRequest{Key: []byte(prefix), RangeEnd: []byte(history.PrefixEnd(prefix))})
	for _, kv := range found.GetKvs() {
		if kv.Lease == 0 || slices.Contains(longLeases, kv.Lease) {
			value := fmt.Sprintf("checksum %08x, revisions %d and %d, version %d, lease %d", crc32.ChecksumIEEE(kv.Value), kv.CreateRevision, kv.ModRevision, kv.Version, kv.Lease)
			all.Add(keyFact(kv.Key), map[bool]string{true: leaseFact(kv.Lease)}[kv.Lease != 0], value)
		}
	}
	return err
}

func listLeases(ctx context.Context, conn *grpc.ClientConn, all *listable.List) error {
	found, err := pb.NewLeaseClient(conn).LeaseLeases(ctx, &pb.LeaseLeasesRequest{})
	for _, lease := range found.GetLeases() {
		if slices.Contains(longLeases, lease.ID) {
			all.Add(leaseFact(lease.ID), "", listable.Exists)
		}
	}
	return err
}

func listMembers(ctx context.Context, conn *grpc.ClientConn, all *listable.List) error {
	found, err := pb.NewClusterClient(conn).MemberList(ctx, &pb.MemberListRequest{})
	if err != nil {
		return err
	}
	for _, m := range found.Members {
		name := memberFact(m.ID)
		if neverStarted(m) {
			name = learnerFact
		}
		all.Add(name, "", fmt.Sprintf("%x", m.ID))
		all.Add(name+addresses, "", short(strings.Join(m.PeerURLs, " ")))
		all.Add(name+votes, "", fmt.Sprint(!m.IsLearner))
	}
	alarms, err := pb.NewMaintenanceClient(conn).Alarm(ctx, &pb.AlarmRequest{Action: pb.AlarmRequest_GET})
	for _, a := range alarms.GetAlarms() {
		all.Add(alarmFact(a.MemberID, a.Alarm), "", listable.Exists)
	}
	return err
}

// neverStarted reports whether a request has added a member. The real ones have names, and addresses with a port.
func neverStarted(m *pb.Member) bool {
	return m.Name == "" && (m.IsLearner || slices.ContainsFunc(m.PeerURLs, func(url string) bool { return strings.HasSuffix(url, ":0") }))
}

// Resolve puts the real ID in place of learner, if there is such a member.
func (c Call) Resolve(ctx context.Context, conn *grpc.ClientConn) {
	var id *uint64
	switch r := c.Request.(type) {
	case *pb.MemberRemoveRequest:
		id = &r.ID
	case *pb.MemberUpdateRequest:
		id = &r.ID
	case *pb.MemberPromoteRequest:
		id = &r.ID
	}
	if id == nil || *id != learner {
		return
	}
	found, _ := pb.NewClusterClient(conn).MemberList(ctx, &pb.MemberListRequest{})
	if i := slices.IndexFunc(found.GetMembers(), neverStarted); i >= 0 {
		*id = found.Members[i].ID
	}
}

func listUsers(ctx context.Context, conn *grpc.ClientConn, all *listable.List) error {
	auth := pb.NewAuthClient(conn)
	found, err := auth.UserList(ctx, &pb.AuthUserListRequest{})
	for _, name := range found.GetUsers() {
		user, err := auth.UserGet(ctx, &pb.AuthUserGetRequest{Name: name})
		if err != nil {
			return err
		}
		all.Add(userFact(name), "", listable.Exists)
		for _, role := range user.Roles {
			all.Add(userFact(name)+" has "+roleFact(role), roleFact(role), listable.Exists)
		}
	}
	return err
}

func listRoles(ctx context.Context, conn *grpc.ClientConn, all *listable.List) error {
	auth := pb.NewAuthClient(conn)
	found, err := auth.RoleList(ctx, &pb.AuthRoleListRequest{})
	for _, name := range found.GetRoles() {
		role, err := auth.RoleGet(ctx, &pb.AuthRoleGetRequest{Role: name})
		if err != nil {
			return err
		}
		all.Add(roleFact(name), "", listable.Exists)
		for _, p := range role.Perm {
			all.Add(permissionFact(name, p.Key, p.RangeEnd), "", p.PermType.String())
		}
	}
	return err
}
