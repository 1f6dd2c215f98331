package etcd

import (
	"context"
	"errors"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/whitewater-kv/whitewater/cluster/etcd/internal/unary"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// methods are the requests that use the fast path.
type methods struct{ rng, put, txn, status, authenticate *unary.Method }

func newMethods(encrypted bool) *methods {
	of := func(path string) *unary.Method { return unary.NewMethod("/etcdserverpb."+path, encrypted) }
	return &methods{rng: of("KV/Range"), put: of("KV/Put"), txn: of("KV/Txn"), status: of("Maintenance/Status"), authenticate: of("Auth/Authenticate")}
}

// calls reuses the buffers of finished calls.
var calls = sync.Pool{New: func() any { return new(unary.Call) }}

// doFast sends a request over the fast path and returns true. If the fast path doesn't support the request, it returns
// false and sends nothing. Requests and results are large, so the fast path doesn't copy them.
func (c *client) doFast(ctx context.Context, r *history.Request, result *history.Result) bool {
	if r.Option().Stream {
		return false
	}
	var err error
	call := calls.Get().(*unary.Call)
	defer calls.Put(call)
	switch kindOf(r) {
	case history.Get, history.Range:
		call.Method, call.Request = c.methods.rng, appendRange(call.Request[:0], r)
	case history.Put:
		call.Method, call.Request = c.methods.put, appendPut(call.Request[:0], r)
	case history.CAS, history.Txn:
		request, malformed := txnRequest(*r)
		if malformed != nil {
			return false
		}
		call.Method = c.methods.txn
		if call.Request, err = (proto.MarshalOptions{}).MarshalAppend(call.Request[:0], request); err != nil {
			return false
		}
	default:
		return false
	}
	if len(call.Request) > unary.MaxRequest {
		return false
	}
	if call.Token, err = c.token(ctx); err != nil {
		c.judge(r, result, err, false)
		return true
	}
	if err = c.fast.Do(ctx, call); err == nil {
		err = decodeAnswer(r, result, call.Response)
	}
	c.who(ctx).refused(call.Token, err)
	c.judge(r, result, statusOf(err), call.Sent)
	return true
}

func decodeAnswer(r *history.Request, result *history.Result, message []byte) error {
	switch kindOf(r) {
	case history.Get, history.Range:
		return decodeRange(r, result, message)
	case history.Put:
		return decodePut(r, result, message)
	}
	return decodeTxn(r, result, message)
}

func decodeTxn(r *history.Request, result *history.Result, message []byte) error {
	response := new(pb.TxnResponse)
	if err := proto.Unmarshal(message, response); err != nil {
		return err
	}
	*result = txnResult(*r, response)
	result.Header = headerOf(response.GetHeader())
	return nil
}

// statusOf converts an error of the fast path to gRPC's form.
func statusOf(err error) error {
	var failure *unary.Error
	switch {
	case err == nil:
		return nil
	case errors.As(err, &failure):
		return status.Error(codes.Code(failure.Code), failure.Message)
	}
	return status.Error(codes.Internal, err.Error())
}

// proveEvery is the time between attempts to reach a member.
const proveEvery = 20 * time.Millisecond

// await waits for a connection and checks the identity of the member.
func (c *client) await(ctx context.Context) error {
	renewed := false
	for {
		header, sent, err := c.askIdentity(ctx)
		if err == nil {
			return c.expect.check(header)
		}
		if stale(err) && !renewed {
			renewed = true
			continue
		}
		if sent || status.Code(err) != codes.Unavailable {
			return err
		}
		if sleep.For(ctx, proveEvery) != nil {
			return err
		}
	}
}

// askIdentity asks a member for its own ID and that of its cluster, on the fast path.
func (c *client) askIdentity(ctx context.Context) (header history.Header, sent bool, err error) {
	err = c.expect.statuses.pass(ctx, func() (err error) {
		header, sent, err = c.sendIdentityRequest(ctx)
		return err
	})
	return header, sent, err
}

func (c *client) sendIdentityRequest(ctx context.Context) (header history.Header, sent bool, err error) {
	call := &unary.Call{Method: c.methods.status}
	if c.proof != nil {
		call.Method, call.Request = c.methods.rng, c.proof
	}
	if call.Token, err = c.token(ctx); err != nil {
		return header, false, err
	}
	if err := c.fast.Do(ctx, call); err != nil {
		c.who(ctx).refused(call.Token, err)
		return header, call.Sent, statusOf(err)
	}
	if c.proof != nil {
		var result history.Result
		err := decodeRange(&history.Request{Kind: history.Get}, &result, call.Response)
		return result.Header, true, err
	}
	response := new(pb.StatusResponse)
	err = proto.Unmarshal(call.Response, response)
	return headerOf(response.GetHeader()), true, err
}
