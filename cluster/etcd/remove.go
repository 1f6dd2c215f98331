package etcd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/stores/storebudget"
)

// Leftover describes what a run wrote to an existing cluster, so that another process can remove it later.
type Leftover struct {
	Cluster uint64  // its ID, because another cluster may use the endpoints by now
	Mark    string  // start of every value that the run wrote, and of no other
	Leases  []int64 // the run's leases
}

// Limits of one removal. A member loads all values of a transaction into memory to compare them, and applies no other write in that time.
const (
	removedKeys  = 20_000
	removedBytes = 16 << 20
)

// removeTimeout limits each request of a removal, so that the removal of many keys may take longer.
const removeTimeout = 30 * time.Second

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
		c, err := dials.open(addressOf(addr), identity{cluster: l.Cluster})
		if err != nil {
			return 0, 0, err
		}
		asking, cancel := context.WithTimeout(ctx, removeTimeout)
		if _, _, err = c.askIdentity(asking); stale(err) { // the request had no effect; the next one logs in again
			_, _, err = c.askIdentity(asking)
		}
		rate := bulkRate(dials.release(asking, addr))
		cancel()
		if err != nil {
			wrong = append(wrong, unreached(addr, err), c.Close())
			continue
		}
		removed, others, err = c.remove(ctx, access.Prefix, l, rate)
		return removed, others, errors.Join(err, c.Close())
	}
	return 0, 0, errors.Join(wrong...)
}

func (c *client) remove(ctx context.Context, prefix string, l Leftover, rate int) (removed, others int64, err error) {
	// The first page is one key with its value, which shows how many keys the later pages may have.
	list := &pb.RangeRequest{Key: []byte(prefix), RangeEnd: []byte(history.PrefixEnd(prefix)), Limit: 1}
	for {
		page, err := inTime(ctx, c.kv.Range, list)
		if err != nil {
			return removed, others, fmt.Errorf("list the keys that begin with %s: %w", prefix, err)
		}
		if err := c.expect.check(headerOf(page.GetHeader())); err != nil {
			return removed, others, err
		}
		n, err := c.removePaced(ctx, l.Mark, page, rate)
		if removed += n; err != nil {
			return removed, others, err
		}
		others += max(0, int64(len(page.Kvs))-n)
		if !page.More || len(page.Kvs) == 0 {
			break
		}
		last := page.Kvs[len(page.Kvs)-1]
		if list.Key = append(last.Key, 0); !list.KeysOnly {
			list.KeysOnly, list.Limit = true, min(removedKeys, 1+removedBytes/int64(len(last.Key)+len(last.Value)))
		}
	}
	for _, lease := range l.Leases {
		if _, err := inTime(ctx, c.lease.LeaseRevoke, &pb.LeaseRevokeRequest{ID: lease}); err != nil && status.Code(err) != codes.NotFound {
			return removed, others, fmt.Errorf("revoke lease %x: %w", lease, err)
		}
	}
	return removed, others, nil
}

// removePaced is removePage for at most rate keys per second; 0 = all at once.
func (c *client) removePaced(ctx context.Context, mark string, page *pb.RangeResponse, rate int) (removed int64, err error) {
	const keysPerRequest = 100
	if rate == 0 {
		return c.removePage(ctx, mark, page)
	}
	for part := range slices.Chunk(page.Kvs, keysPerRequest) {
		n, err := c.removePage(ctx, mark, &pb.RangeResponse{Kvs: part})
		if removed += n; err != nil {
			return removed, err
		}
		_ = sleep.For(ctx, time.Duration(n)*time.Second/time.Duration(rate)) // the next request notices if ctx has ended
	}
	return removed, nil
}

// removePage removes the keys of a page whose values begin with the mark: at once, or one by one if there are others among them.
func (c *client) removePage(ctx context.Context, mark string, page *pb.RangeResponse) (removed int64, err error) {
	if len(page.Kvs) == 0 {
		return 0, nil
	}
	answer, err := c.removeIf(ctx, mark, page.Kvs[0].Key, slices.Concat(page.Kvs[len(page.Kvs)-1].Key, []byte{0}))
	if err != nil {
		return 0, err
	}
	if answer.Succeeded {
		return answer.Responses[0].GetResponseDeleteRange().GetDeleted(), nil
	}
	for _, kv := range page.Kvs {
		if answer, err = c.removeIf(ctx, mark, kv.Key, nil); err != nil {
			return removed, err
		}
		if answer.Succeeded {
			removed++
		}
	}
	return removed, nil
}

// removeIf removes the keys in one transaction if all of their values begin with the mark. Without any keys, it doesn't
// succeed.
func (c *client) removeIf(ctx context.Context, mark string, key, end []byte) (*pb.TxnResponse, error) {
	value := func(result pb.Compare_CompareResult, than string) *pb.Compare {
		return &pb.Compare{Key: key, RangeEnd: end, Target: pb.Compare_VALUE, Result: result, TargetUnion: &pb.Compare_Value{Value: []byte(than)}}
	}
	answer, err := inTime(ctx, c.kv.Txn, &pb.TxnRequest{
		Compare: []*pb.Compare{value(pb.Compare_GREATER, mark), value(pb.Compare_LESS, history.PrefixEnd(mark))},
		Success: []*pb.RequestOp{{Request: &pb.RequestOp_RequestDeleteRange{RequestDeleteRange: &pb.DeleteRangeRequest{Key: key, RangeEnd: end}}}},
	})
	if err != nil {
		return nil, fmt.Errorf("remove the keys from %s on: %w", key, err)
	}
	return answer, nil
}

// inTime sends a request of a removal, and waits for at most removeTimeout. It tries again after an election or an overload.
func inTime[Request, Response any](ctx context.Context, send func(context.Context, Request, ...grpc.CallOption) (Response, error), r Request) (Response, error) {
	const maxAttempts, pause = 8, time.Second
	for attempt := 1; ; attempt++ {
		storebudget.From(ctx).Wait(ctx)
		limited, cancel := context.WithTimeout(ctx, removeTimeout)
		response, err := send(limited, r)
		cancel()
		transient := status.Code(err) == codes.Unavailable || strings.HasSuffix(status.Convert(err).Message(), "too many requests")
		if !transient || attempt == maxAttempts || sleep.For(ctx, pause) != nil {
			return response, err
		}
	}
}
