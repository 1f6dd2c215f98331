package etcd

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/whitewater-kv/whitewater/cluster/etcd/internal/unary"
)

// account holds a user's token for one address.
//
// A request whose token was refused isn't sent again. It has failed without effect, and the next request gets a new token
// first.
type account struct {
	name, password string
	early          bool          // see keyring
	turn           chan struct{} // held while logging in
	held           atomic.Pointer[string]
}

func newAccount(name, password string) *account {
	return &account{name: name, password: password, turn: make(chan struct{}, 1)}
}

// token returns the token for the client's requests; "" = no login. An error means that the login failed.
func (c *client) token(ctx context.Context) (string, error) {
	a := c.who(ctx)
	if a == nil {
		return "", nil
	}
	if token := a.held.Load(); token != nil {
		return *token, nil
	}
	select {
	case a.turn <- struct{}{}:
		defer func() { <-a.turn }()
	case <-ctx.Done():
		return "", status.FromContextError(ctx.Err()).Err()
	}
	if token := a.held.Load(); token != nil { // another request got it in the meantime
		return *token, nil
	}
	token, err := c.authenticate(ctx, a)
	if a.early && status.Convert(err).Message() == rpctypes.ErrorDesc(rpctypes.ErrGRPCAuthNotEnabled) {
		return "", nil
	}
	if err != nil {
		s := status.Convert(err)
		return "", status.Error(s.Code(), authenticating+a.name+": "+s.Message())
	}
	a.held.Store(&token)
	return token, nil
}

// authenticating is the start of every login error.
const authenticating = "authenticate "

func (c *client) authenticate(ctx context.Context, a *account) (string, error) {
	request, err := proto.Marshal(&pb.AuthenticateRequest{Name: a.name, Password: a.password})
	if err != nil {
		return "", malformed(err)
	}
	call := &unary.Call{Method: c.methods.authenticate, Request: request}
	if err := c.fast.Do(ctx, call); err != nil {
		return "", statusOf(err)
	}
	response := new(pb.AuthenticateResponse)
	if err := proto.Unmarshal(call.Response, response); err != nil {
		return "", err
	}
	return response.GetToken(), c.expect.check(headerOf(response.GetHeader()))
}

// stale reports whether the error means that the token has expired.
func stale(err error) bool {
	const invalid = ": invalid auth token" // after "etcdserver", or after "auth" in old releases
	return err != nil && slices.ContainsFunc([]string{invalid, rpctypes.ErrorDesc(rpctypes.ErrGRPCAuthOldRevision), oldRevision},
		func(text string) bool { return strings.Contains(err.Error(), text) })
}

// refused forgets the token if the error means that it has expired. A newer token is kept.
func (a *account) refused(token string, err error) {
	if a == nil || !stale(err) {
		return
	}
	if held := a.held.Load(); held != nil && *held == token {
		a.held.CompareAndSwap(held, nil)
	}
}

// ended does the same for the error that ended a stream, whose token was sent when it started. Before 3.5.7, a watch with an expired
// token is denied permission, so the token is forgotten then, too.
func (a *account) ended(err error) {
	if a != nil && (stale(err) || denied(err)) {
		a.held.Store(nil)
	}
}

func denied(err error) bool {
	return err != nil && strings.Contains(err.Error(), rpctypes.ErrorDesc(rpctypes.ErrGRPCPermissionDenied))
}

// logIn adds the token to all requests on the gRPC connection.
func (c *client) logIn() []grpc.DialOption {
	if c.account == nil {
		return nil
	}
	call := func(ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker, options ...grpc.CallOption) error {
		a := c.who(ctx)
		if a.early && method == pb.Maintenance_Status_FullMethodName && a.held.Load() == nil {
			// Old releases tell their status without a login, which isn't possible while there is no leader.
			if err := invoke(ctx, method, request, reply, conn, options...); !anonymous(err) {
				return err
			}
		}
		token, err := c.token(ctx)
		if err == nil {
			err = invoke(withToken(ctx, token), method, request, reply, conn, options...)
			a.refused(token, err)
		}
		return err
	}
	stream := func(ctx context.Context, desc *grpc.StreamDesc, conn *grpc.ClientConn, method string, open grpc.Streamer, options ...grpc.CallOption) (grpc.ClientStream, error) {
		token, err := c.token(ctx)
		if err != nil {
			return nil, err
		}
		return open(withToken(ctx, token), desc, conn, method, options...)
	}
	return []grpc.DialOption{grpc.WithUnaryInterceptor(call), grpc.WithStreamInterceptor(stream)}
}

// withToken adds a token to a request. Old releases refuse an empty one, even if they require no login.
func withToken(ctx context.Context, token string) context.Context {
	if token == "" {
		return ctx
	}
	return metadata.AppendToOutgoingContext(ctx, rpctypes.TokenFieldNameGRPC, token)
}

// anonymous reports whether a request was refused because it needs a login.
func anonymous(err error) bool {
	return err != nil && status.Convert(err).Message() == rpctypes.ErrorDesc(rpctypes.ErrGRPCUserEmpty)
}
