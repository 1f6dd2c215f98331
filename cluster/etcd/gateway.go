package etcd

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync/atomic"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"github.com/whitewater-kv/whitewater/internal/machine/budget"
)

// gateway sends the calls of gRPC stubs to etcd's JSON gateway.
type gateway struct {
	url            string
	http           *http.Transport
	user, password string // "" = no login
	token          atomic.Pointer[string]
}

func newGateway(url string, config *tls.Config) *gateway {
	return &gateway{url: url, http: &http.Transport{TLSClientConfig: config, DialContext: budget.Dial}}
}

// gatewayPaths are the gateway's paths of the methods that clients call.
var gatewayPaths = map[string]string{
	"/etcdserverpb.Auth/Authenticate":     "/v3/auth/authenticate",
	"/etcdserverpb.KV/Range":              "/v3/kv/range",
	"/etcdserverpb.KV/Put":                "/v3/kv/put",
	"/etcdserverpb.KV/DeleteRange":        "/v3/kv/deleterange",
	"/etcdserverpb.KV/Txn":                "/v3/kv/txn",
	"/etcdserverpb.KV/Compact":            "/v3/kv/compaction",
	"/etcdserverpb.Lease/LeaseGrant":      "/v3/lease/grant",
	"/etcdserverpb.Lease/LeaseRevoke":     "/v3/lease/revoke",
	"/etcdserverpb.Lease/LeaseTimeToLive": "/v3/lease/timetolive",
	"/v3lockpb.Lock/Lock":                 "/v3/lock/lock",
	"/v3lockpb.Lock/Unlock":               "/v3/lock/unlock",
	"/v3electionpb.Election/Campaign":     "/v3/election/campaign",
	"/v3electionpb.Election/Proclaim":     "/v3/election/proclaim",
	"/v3electionpb.Election/Leader":       "/v3/election/leader",
	"/v3electionpb.Election/Resign":       "/v3/election/resign",
}

// Invoke sends one call, after logging in if necessary.
func (g *gateway) Invoke(ctx context.Context, method string, args, reply any, _ ...grpc.CallOption) error {
	if g.user == "" {
		return g.call(ctx, method, "", args, reply)
	}
	token := g.token.Load()
	if token == nil {
		login := new(pb.AuthenticateResponse)
		if err := g.call(ctx, "/etcdserverpb.Auth/Authenticate", "", &pb.AuthenticateRequest{Name: g.user, Password: g.password}, login); err != nil {
			return err
		}
		token = &login.Token
		g.token.Store(token)
	}
	err := g.call(ctx, method, *token, args, reply)
	if stale(err) {
		g.token.CompareAndSwap(token, nil) // the next call logs in again
	}
	return err
}

func (g *gateway) call(ctx context.Context, method, token string, args, reply any) error {
	path, ok := gatewayPaths[method]
	if !ok {
		return status.Error(codes.Unimplemented, "unknown method "+method)
	}
	body, err := protojson.Marshal(args.(proto.Message))
	if err != nil {
		return malformed(err)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, g.url+path, bytes.NewReader(body))
	if err != nil {
		return malformed(err)
	}
	request.Header.Set("Content-Type", "application/json")
	if token != "" {
		request.Header.Set("Authorization", token)
	}
	response, err := g.http.RoundTrip(request)
	if err != nil {
		return g.lost(ctx, err)
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	if err != nil {
		return g.lost(ctx, err)
	}
	if response.StatusCode != http.StatusOK {
		return refusal(response.Status, answer)
	}
	return protojson.UnmarshalOptions{DiscardUnknown: true}.Unmarshal(answer, reply.(proto.Message))
}

// lost is the error of a call without an answer. It keeps err, which tells whether there was a connection.
func (g *gateway) lost(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return status.FromContextError(ctx.Err()).Err()
	}
	return errors.Join(status.Error(codes.Unavailable, "no answer"), err)
}

// refusal is the gateway's error. Answers of something else than the gateway have no code.
func refusal(httpStatus string, answer []byte) error {
	var said struct {
		Code    codes.Code `json:"code"`
		Message string     `json:"message"`
	}
	if json.Unmarshal(answer, &said) != nil || said.Code == codes.OK {
		return status.Error(codes.Internal, "HTTP status "+httpStatus)
	}
	return status.Error(said.Code, said.Message)
}

// NewStream is needed by the stubs. The gateway's streams aren't used.
func (g *gateway) NewStream(context.Context, *grpc.StreamDesc, string, ...grpc.CallOption) (grpc.ClientStream, error) {
	return nil, status.Error(codes.Unimplemented, fmt.Sprintf("unknown method: %s has no streams", g.url))
}

func (g *gateway) close() error {
	g.http.CloseIdleConnections()
	return nil
}
