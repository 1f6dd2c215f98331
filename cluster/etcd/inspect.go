package etcd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/whitewater-kv/whitewater/cluster/etcd/internal/edges"
	"github.com/whitewater-kv/whitewater/cluster/etcd/member"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/listable"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
)

// inspect asks a member for something other than keys.
func (c *client) inspect(ctx context.Context, r history.Request) (history.Result, *pb.ResponseHeader, error) {
	what, name, _ := strings.Cut(r.Value, " ")
	if slices.Contains(history.AuthLists, what) {
		keys, header, err := c.list(ctx, what, name)
		return history.Result{Keys: keys}, header, err
	}
	if r.IsProbe() {
		answer, err := c.probe(ctx, what)
		return history.Result{Keys: []string{answer}}, nil, err
	}
	var ids []uint64
	switch what {
	case listable.Everything:
		all, err := edges.List(context.WithValue(ctx, attemptKey{}, nil), c.conn) // these reads may be repeated
		return history.Result{Keys: all}, nil, err
	case "leases":
		response, err := c.lease.LeaseLeases(ctx, &pb.LeaseLeasesRequest{})
		for _, l := range response.GetLeases() {
			ids = append(ids, uint64(l.GetID()))
		}
		return history.Result{Keys: history.IDs(ids)}, response.GetHeader(), err
	case "members":
		response, err := pb.NewClusterClient(c.conn).MemberList(ctx, &pb.MemberListRequest{Linearizable: !r.Serializable})
		for _, m := range response.GetMembers() {
			ids = append(ids, m.GetID())
		}
		return history.Result{Keys: history.IDs(ids)}, response.GetHeader(), err
	case "alarms":
		response, err := pb.NewMaintenanceClient(c.conn).Alarm(ctx, &pb.AlarmRequest{Action: pb.AlarmRequest_GET})
		alarms := distinct.Sorted(response.GetAlarms(), func(a *pb.AlarmMember) string { return a.GetAlarm().String() })
		return history.Result{Keys: alarms}, response.GetHeader(), err
	case "hash":
		response, err := pb.NewMaintenanceClient(c.conn).HashKV(ctx, &pb.HashKVRequest{Revision: r.Revision})
		return history.Result{Keys: history.HashKV{Hash: response.GetHash(), Compact: response.GetCompactRevision()}.Keys()}, response.GetHeader(), err
	case "database":
		response, err := pb.NewMaintenanceClient(c.conn).Hash(ctx, &pb.HashRequest{})
		return history.Result{Keys: history.IDs([]uint64{uint64(response.GetHash())})}, response.GetHeader(), err
	case "addresses":
		header, err := c.confirmAddresses(ctx)
		return history.Result{}, header, err
	case "defragment":
		_, err := pb.NewMaintenanceClient(c.conn).Defragment(ctx, &pb.DefragmentRequest{})
		return history.Result{}, nil, err
	case "backup":
		keys, err := c.backUp(ctx)
		return history.Result{Keys: keys}, nil, err
	case "metrics": // a member collects all of them before it answers
		_, err := c.probe(ctx, what)
		return history.Result{}, nil, err
	case "status":
		response, err := pb.NewMaintenanceClient(c.conn).Status(ctx, &pb.StatusRequest{})
		return history.Result{}, response.GetHeader(), err
	}
	const allowed = "everything, leases, members, alarms, addresses, hash, database, defragment, backup, metrics, status, health, livez, readyz, " +
		"auth, users, user NAME, roles, role NAME, may CHANGE"
	return history.Result{}, nil, malformed(fmt.Errorf("unknown inspect argument: %q; allowed: %s", r.Value, allowed))
}

// namesMember reports whether the answer to a request says which member it comes from.
func namesMember(r *history.Request) bool {
	nameless := r.Kind == history.Inspect && slices.Contains([]string{"defragment", "backup", "metrics", listable.Everything}, r.Value)
	return !nameless && !r.IsProbe() && !r.AsksPermission()
}

// largestBackup is how much of a snapshot each client keeps in memory.
const largestBackup = 16 << 20

// backUp downloads a snapshot, and returns what it contains. It breaks off a download that is too large, and returns nothing then.
func (c *client) backUp(ctx context.Context) (keys []string, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := pb.NewMaintenanceClient(c.conn).Snapshot(ctx, &pb.SnapshotRequest{})
	var snapshot []byte
	for err == nil && len(snapshot) <= largestBackup {
		var part *pb.SnapshotResponse
		part, err = stream.Recv()
		snapshot = append(snapshot, part.GetBlob()...)
	}
	if !errors.Is(err, io.EOF) {
		return nil, err
	}
	return member.ReadBackup(snapshot).Keys(), nil
}

// confirmAddresses sets the member's addresses for other members to those that it has.
func (c *client) confirmAddresses(ctx context.Context) (*pb.ResponseHeader, error) {
	members := pb.NewClusterClient(c.conn)
	list, err := members.MemberList(context.WithValue(ctx, attemptKey{}, nil), &pb.MemberListRequest{}) // the update is the one attempt
	if err != nil {
		return nil, err
	}
	update := &pb.MemberUpdateRequest{ID: list.GetHeader().GetMemberId()}
	for _, m := range list.GetMembers() {
		if m.GetID() == update.ID {
			update.PeerURLs = m.GetPeerURLs()
		}
	}
	response, err := members.MemberUpdate(ctx, update)
	return response.GetHeader(), err
}

// mayChangeMembers asks for a change of a member that doesn't exist. etcd only looks for the member if the user may make such a change.
func (c *client) mayChangeMembers(ctx context.Context, change string) (err error) {
	const nobody = 1 // real IDs are hashes of 64 bits
	members := pb.NewClusterClient(c.conn)
	switch change {
	case "remove-member":
		_, err = members.MemberRemove(ctx, &pb.MemberRemoveRequest{ID: nobody})
	case "update-member":
		_, err = members.MemberUpdate(ctx, &pb.MemberUpdateRequest{ID: nobody, PeerURLs: []string{deadURL}})
	case "promote-member":
		_, err = members.MemberPromote(ctx, &pb.MemberPromoteRequest{ID: nobody})
	default:
		return malformed(fmt.Errorf("unknown membership change: %q; allowed: %s", change, strings.Join(history.MemberChanges, ", ")))
	}
	return ignore(err, "member not found")
}
