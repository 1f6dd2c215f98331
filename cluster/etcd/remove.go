package etcd

import (
	"context"
	"errors"
	"fmt"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/whitewater-kv/whitewater/history"
)

// Leftover describes what a run wrote to an existing cluster, so that another process can remove it later.
type Leftover struct {
	Cluster uint64  // its ID, because another cluster may use the endpoints by now
	Mark    string  // start of every value that the run wrote, and of no other
	Leases  []int64 // the run's leases
}

// removedAtOnce is the number of keys to look at in one request if there are also keys of other clients.
const removedAtOnce = 100

// Remove removes the run's leases, and its keys that begin with the access's prefix, through the first member that
// answers. It keeps all other keys and returns their number as others.
func Remove(ctx context.Context, access Access, l Leftover) (removed, others int64, err error) {
	addrs, secure, err := access.addresses()
	if err != nil {
		return 0, 0, err
	}
	dials := access.dialler(secure)
	var wrong []error
	for _, addr := range addrs {
		c, err := dials.open(address{"tcp", addr}, identity{cluster: l.Cluster})
		if err != nil {
			return 0, 0, err
		}
		if _, _, err = c.askIdentity(ctx); stale(err) { // the request had no effect; the next one logs in again
			_, _, err = c.askIdentity(ctx)
		}
		if err != nil {
			wrong = append(wrong, unreached(addr, err), c.Close())
			continue
		}
		removed, others, err = c.remove(ctx, access.Prefix, l)
		return removed, others, errors.Join(err, c.Close())
	}
	return 0, 0, errors.Join(wrong...)
}

func (c *client) remove(ctx context.Context, prefix string, l Leftover) (removed, others int64, err error) {
	from, end := []byte(prefix), []byte(history.PrefixEnd(prefix))
	answer, err := c.removeIf(ctx, l.Mark, from, end)
	if err != nil {
		return 0, 0, err
	}
	if err := c.expect.check(headerOf(answer.GetHeader())); err != nil {
		return 0, 0, err
	}
	if answer.Succeeded {
		removed = answer.Responses[0].GetResponseDeleteRange().GetDeleted()
	}
	for more := !answer.Succeeded; more; {
		page, err := c.kv.Range(ctx, &pb.RangeRequest{Key: from, RangeEnd: end, Limit: removedAtOnce, KeysOnly: true})
		if err != nil {
			return removed, others, fmt.Errorf("list the keys that begin with %s: %w", prefix, err)
		}
		for _, kv := range page.Kvs {
			answer, err := c.removeIf(ctx, l.Mark, kv.Key, nil)
			if err != nil {
				return removed, others, err
			}
			if answer.Succeeded {
				removed++
			} else {
				others++
			}
			from = append(kv.Key, 0)
		}
		more = page.More
	}
	for _, lease := range l.Leases {
		if _, err := c.lease.LeaseRevoke(ctx, &pb.LeaseRevokeRequest{ID: lease}); err != nil && status.Code(err) != codes.NotFound {
			return removed, others, fmt.Errorf("revoke lease %x: %w", lease, err)
		}
	}
	return removed, others, nil
}

// removeIf removes the keys in one transaction if all of their values begin with the mark. Without any keys, it doesn't
// succeed.
func (c *client) removeIf(ctx context.Context, mark string, key, end []byte) (*pb.TxnResponse, error) {
	value := func(result pb.Compare_CompareResult, than string) *pb.Compare {
		return &pb.Compare{Key: key, RangeEnd: end, Target: pb.Compare_VALUE, Result: result, TargetUnion: &pb.Compare_Value{Value: []byte(than)}}
	}
	answer, err := c.kv.Txn(ctx, &pb.TxnRequest{
		Compare: []*pb.Compare{value(pb.Compare_GREATER, mark), value(pb.Compare_LESS, history.PrefixEnd(mark))},
		Success: []*pb.RequestOp{{Request: &pb.RequestOp_RequestDeleteRange{RequestDeleteRange: &pb.DeleteRangeRequest{Key: key, RangeEnd: end}}}},
	})
	if err != nil {
		return nil, fmt.Errorf("remove the keys from %s on: %w", key, err)
	}
	return answer, nil
}
