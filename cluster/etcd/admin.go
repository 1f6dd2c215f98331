package etcd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"

	"github.com/whitewater-kv/whitewater/history"
)

// admin is the cluster.Admin lever. It bypasses the links and uses etcd's client with one connection per member,
// without load balancing or retries.
type admin struct{ s *system }

// operate sends an operator's request to a member. Some answers don't identify the member, so that is checked first.
func (s *system) operate(ctx context.Context, id history.NodeID, what string, f func(*grpc.ClientConn) error) error {
	probe, ok := s.probes[id]
	if !ok {
		return fmt.Errorf("%s %s: no such member", what, id)
	}
	err := probe.prove(ctx)
	if err == nil {
		err = f(probe.conn)
	}
	if err != nil {
		return fmt.Errorf("%s %s: %w", what, id, err)
	}
	return nil
}

// compactPatience is how long Compact waits until a member has deleted the old revisions.
const compactPatience = time.Second

// Compact removes the history before the revision, on all members. If the member needs longer than compactPatience to delete
// it, it continues in the background, unless the store started with data: then the deletion is what takes time.
func (a admin) Compact(ctx context.Context, id history.NodeID, revision int64) error {
	return a.s.operate(ctx, id, "compact through", func(conn *grpc.ClientConn) error {
		kv := clientv3.NewKVFromKVClient(pb.NewKVClient(conn), nil)
		if a.s.source != nil {
			_, err := kv.Compact(ctx, revision, clientv3.WithCompactPhysical())
			return err
		}
		waiting, stop := context.WithTimeout(ctx, compactPatience)
		defer stop()
		_, err := kv.Compact(waiting, revision, clientv3.WithCompactPhysical())
		if err == nil || waiting.Err() == nil || ctx.Err() != nil {
			return err
		}
		if _, err = kv.Compact(ctx, revision); errors.Is(err, rpctypes.ErrCompacted) {
			return nil // by the first request
		}
		return err
	})
}

// Defragment rewrites a member's database file. The member doesn't answer during that time.
func (a admin) Defragment(ctx context.Context, id history.NodeID) error {
	return a.s.operate(ctx, id, "defragment", func(conn *grpc.ClientConn) error {
		_, err := maintenance(conn).Defragment(ctx, "")
		return err
	})
}

// MoveLeader transfers leadership from the current leader to another member.
func (a admin) MoveLeader(ctx context.Context, from, to history.NodeID) error {
	target, ok := a.s.nodes[to]
	if !ok {
		return fmt.Errorf("move the leader to %s: no such member", to)
	}
	return a.s.operate(ctx, from, "move the leader from", func(conn *grpc.ClientConn) error {
		_, err := maintenance(conn).MoveLeader(ctx, target.member.Load())
		return err
	})
}

// HashKV returns the hash of a member's store at the revision; 0 = now.
func (a admin) HashKV(ctx context.Context, id history.NodeID, revision int64) (history.HashKV, error) {
	var hash history.HashKV
	err := a.s.operate(ctx, id, "hash", func(conn *grpc.ClientConn) error {
		response, err := maintenance(conn).HashKV(ctx, "", revision)
		if err != nil {
			return err
		}
		hash = history.HashKV{Revision: cmp.Or(revision, response.Header.GetRevision()), Compact: response.CompactRevision, Hash: response.Hash}
		return nil
	})
	return hash, err
}

// maintenance returns etcd's client for the member at the other end. Its methods ignore the endpoint argument.
func maintenance(conn *grpc.ClientConn) clientv3.Maintenance {
	return clientv3.NewMaintenanceFromMaintenanceClient(pb.NewMaintenanceClient(conn), nil)
}
