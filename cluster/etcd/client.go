package etcd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/whitewater-kv/whitewater/cluster/etcd/internal/unary"
	"github.com/whitewater-kv/whitewater/cluster/etcd/member"
	"github.com/whitewater-kv/whitewater/history"
)

// client is a connection to one member.
type client struct {
	fast     *unary.Client // for gets, puts, and transactions, which are measured
	methods  *methods
	conn     *grpc.ClientConn // for everything else; connects when it is first used
	kv       pb.KVClient
	lease    pb.LeaseClient
	lock     member.LockClient
	election member.ElectionClient
	get      func(ctx context.Context, page string) (*http.Response, error)
	addr     string
	keys     *keyring
	account  *account // for requests that name no user; nil = no login
	proof    []byte   // see dialler
	expect   identity

	once     sync.Once
	closeErr error
}

// errWrongMember means that another member answered.
var errWrongMember = errors.New("another member answers")

// Do sends the request once and classifies the result.
func (c *client) Do(ctx context.Context, r history.Request) (result history.Result) {
	ctx, ok := c.as(ctx, r.User)
	if !ok {
		return history.Result{Outcome: history.Fail, Error: history.Unsent + "the cluster has no users"}
	}
	if r.Kind == history.Call {
		return c.call(ctx, r)
	}
	if !c.doFast(ctx, &r, &result) {
		c.doSlow(ctx, &r, &result)
	}
	return result
}

// doSlow sends a request with gRPC.
func (c *client) doSlow(ctx context.Context, r *history.Request, result *history.Result) {
	a := &attempt{Context: ctx}
	answer, header, err := c.send(a, *r)
	answer.Header = headerOf(header)
	*result = answer
	c.judge(r, result, err, a.sent.Load() > 0)
}

// judge gives a result its outcome.
func (c *client) judge(r *history.Request, result *history.Result, err error, sent bool) {
	if err == nil && namesMember(r) && c.expect.check(result.Header) != nil {
		err = errWrongMember
	}
	switch {
	case err == nil:
		result.Outcome = history.OK
	case r.Kind == history.Leader && status.Code(err) == codes.Unknown && status.Convert(err).Message() == "election: no leader":
		*result = history.Result{Outcome: history.OK} // etcd returns this answer as an error
	default:
		outcome, class := classify(*r, err, sent)
		*result = history.Result{Outcome: outcome, Error: class}
	}
}

// Close closes the connections and cancels open requests.
func (c *client) Close() error {
	c.once.Do(func() { c.closeErr = errors.Join(c.fast.Close(), c.conn.Close()) })
	return c.closeErr
}

func (c *client) send(ctx context.Context, r history.Request) (history.Result, *pb.ResponseHeader, error) {
	switch kindOf(&r) {
	case history.Get, history.Range:
		if r.Option().Stream {
			response, err := c.rangeStream(ctx, rangeRequest(r))
			return rangeResult(r.Kind, response), response.GetHeader(), err
		}
		response, err := c.kv.Range(ctx, rangeRequest(r))
		return rangeResult(r.Kind, response), response.GetHeader(), err
	case history.Put:
		response, err := c.kv.Put(ctx, putRequest(r))
		return putResult(response), response.GetHeader(), err
	case history.Delete:
		response, err := c.kv.DeleteRange(ctx, deleteRequest(r))
		return deleteResult(response), response.GetHeader(), err
	case history.CAS, history.Txn:
		request, err := txnRequest(r)
		if err != nil {
			return history.Result{}, nil, malformed(err)
		}
		response, err := c.kv.Txn(ctx, request)
		return txnResult(r, response), response.GetHeader(), err
	case history.Compact:
		response, err := c.kv.Compact(ctx, &pb.CompactionRequest{Revision: r.Revision, Physical: r.Option().Physical})
		return history.Result{}, response.GetHeader(), err
	case history.Grant, history.Revoke, history.KeepAlive, history.TimeToLive:
		return c.sendLease(ctx, r)
	case history.Auth:
		return c.sendAuth(ctx, r)
	case history.Inspect:
		return c.inspect(ctx, r)
	}
	return c.sendRecipe(ctx, r)
}

// rangeStream gets a range in parts, and puts them together. The last part has the header.
func (c *client) rangeStream(ctx context.Context, r *pb.RangeRequest) (*pb.RangeResponse, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := c.kv.RangeStream(ctx, r)
	if err != nil {
		return nil, err
	}
	whole := new(pb.RangeResponse)
	for {
		part, err := stream.Recv()
		if errors.Is(err, io.EOF) {
			return whole, nil
		}
		if err != nil {
			c.account.ended(err)
			return nil, err
		}
		proto.Merge(whole, part.GetRangeResponse())
	}
}

// malformed marks a request that can't be encoded and wasn't sent.
func malformed(err error) error { return status.Error(codes.InvalidArgument, err.Error()) }

func (c *client) sendLease(ctx context.Context, r history.Request) (history.Result, *pb.ResponseHeader, error) {
	switch r.Kind {
	case history.Grant:
		response, err := c.lease.LeaseGrant(ctx, &pb.LeaseGrantRequest{ID: r.Lease, TTL: r.TTL})
		if err == nil && response.GetError() != "" {
			err = status.Error(codes.Unknown, response.GetError())
		}
		return history.Result{Lease: response.GetID(), TTL: response.GetTTL()}, response.GetHeader(), err
	case history.Revoke:
		response, err := c.lease.LeaseRevoke(ctx, &pb.LeaseRevokeRequest{ID: r.Lease})
		return history.Result{}, response.GetHeader(), err
	case history.KeepAlive:
		response, err := c.keepAlive(ctx, r.Lease)
		return history.Result{Lease: response.GetID(), TTL: response.GetTTL()}, response.GetHeader(), err
	default:
		response, err := c.lease.LeaseTimeToLive(ctx, &pb.LeaseTimeToLiveRequest{ID: r.Lease, Keys: true})
		return timeToLiveResult(response), response.GetHeader(), err
	}
}

// keepAlive renews a lease once. etcd only has a stream for this, which ends with the call.
func (c *client) keepAlive(ctx context.Context, lease int64) (*pb.LeaseKeepAliveResponse, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := c.lease.LeaseKeepAlive(ctx)
	if err != nil {
		return nil, err
	}
	_ = stream.Send(&pb.LeaseKeepAliveRequest{ID: lease}) // Recv returns the reason; Send only returns that the stream has ended
	response, err := stream.Recv()
	c.who(ctx).ended(err)
	return response, err
}

// observe returns the first leader that an election's stream names.
func (c *client) observe(ctx context.Context, r *member.LeaderRequest, _ ...grpc.CallOption) (*member.LeaderResponse, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := c.election.Observe(ctx, r)
	if err != nil {
		return nil, err
	}
	response, err := stream.Recv()
	c.who(ctx).ended(err)
	return response, err
}

// sendRecipe sends requests for locks and elections, which etcd offers as separate services.
func (c *client) sendRecipe(ctx context.Context, r history.Request) (history.Result, *pb.ResponseHeader, error) {
	switch r.Kind {
	case history.Lock:
		response, err := c.lock.Lock(ctx, &member.LockRequest{Name: []byte(r.Key), Lease: r.Lease})
		return history.Result{Key: string(response.GetKey())}, response.GetHeader(), err
	case history.Unlock:
		response, err := c.lock.Unlock(ctx, &member.UnlockRequest{Key: []byte(r.Key)})
		return history.Result{}, response.GetHeader(), err
	case history.Campaign:
		response, err := c.election.Campaign(ctx, &member.CampaignRequest{Name: []byte(r.Key), Lease: r.Lease, Value: []byte(r.Value)})
		return history.Result{Leader: leaderOf(response.GetLeader())}, response.GetHeader(), err
	case history.Proclaim:
		response, err := c.election.Proclaim(ctx, &member.ProclaimRequest{Leader: leaderKey(r.Leader), Value: []byte(r.Value)})
		return history.Result{}, response.GetHeader(), err
	case history.Resign:
		response, err := c.election.Resign(ctx, &member.ResignRequest{Leader: leaderKey(r.Leader)})
		return history.Result{}, response.GetHeader(), err
	case history.Leader:
		ask := c.election.Leader
		if r.Option().Stream {
			ask = c.observe
		}
		response, err := ask(ctx, &member.LeaderRequest{Name: []byte(r.Key)})
		return history.Result{KVs: kvsOf(response.GetKv())}, response.GetHeader(), err
	}
	return history.Result{}, nil, malformed(fmt.Errorf("etcd does not support %v", r.Kind))
}
