//go:build !whitewater_nogrpc

// Package grpc carries described requests to a store with a gRPC API. Messages are JSON, with bytes as plain text.
package grpc

import (
	"context"
	"errors"
	"io"
	"net"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/dialer"
)

// Dialer returns described.Clients.GRPC for the services of a .proto file. Without one, members are asked for them.
// Imports are searched in the file's directory, and in those above it.
func Dialer(protoFile string) (func(dialer.Dialer) (described.Transport, error), error) {
	known := &services{}
	if protoFile != "" {
		if err := known.compile(protoFile); err != nil {
			return nil, err
		}
	}
	return func(d dialer.Dialer) (described.Transport, error) {
		d.HTTP2 = true
		dial := func(ctx context.Context, _ string) (net.Conn, error) { return d.Dial(ctx) }
		security := insecure.NewCredentials()
		if d.TLS != nil {
			security = dialerTLS{security}
		}
		// The usual pauses between attempts to connect would count as an outage of a member that is back.
		quickly := backoff.Config{BaseDelay: 20 * time.Millisecond, Multiplier: 1.5, MaxDelay: 100 * time.Millisecond}
		conn, err := grpc.NewClient("passthrough:///"+d.Address, grpc.WithTransportCredentials(security),
			grpc.WithDisableRetry(), grpc.WithDisableServiceConfig(), grpc.WithNoProxy(), grpc.WithContextDialer(dial),
			grpc.WithConnectParams(grpc.ConnectParams{Backoff: quickly, MinConnectTimeout: 20 * time.Second}),
			grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(described.AnswerBytes)))
		return &transport{conn, known}, err
	}, nil
}

// dialerTLS tells gRPC that the dialer has already encrypted the connection, so that requests get the scheme https.
type dialerTLS struct {
	credentials.TransportCredentials
}

func (dialerTLS) Info() credentials.ProtocolInfo {
	return credentials.ProtocolInfo{SecurityProtocol: "tls"}
}

func (c dialerTLS) Clone() credentials.TransportCredentials { return c }

type transport struct {
	*grpc.ClientConn
	known *services
}

var meanings = map[codes.Code]described.Meaning{
	codes.NotFound: described.Absent, codes.Unimplemented: described.Misfit, codes.InvalidArgument: described.Misfit,
	codes.Unauthenticated: described.Misfit,
}

// Exchange implements described.Transport.
func (t *transport) Exchange(ctx context.Context, r described.Request) (described.Answer, error) {
	ctx = metadata.NewOutgoingContext(ctx, metadata.New(r.Headers))
	method, err := t.known.method(ctx, t, r.Words[0])
	if err != nil {
		return described.Answer{}, err
	}
	request, err := fromJSON(method.Input(), r.Body)
	if err != nil {
		return described.Answer{}, described.NotSent(err.Error())
	}
	response := new(emptypb.Empty) // it keeps all fields unparsed
	err = t.call(ctx, "/"+string(method.Parent().FullName())+"/"+string(method.Name()), false, request, response,
		grpc.MaxCallRecvMsgSize(r.Room.Reserve()))
	if said, ok := status.FromError(err); err != nil && ok && ctx.Err() == nil {
		answer := described.Answer{Status: said.Code().String(), Body: said.Message(), Meaning: meanings[said.Code()]}
		return answer, nil
	}
	if err != nil {
		return described.Answer{}, err
	}
	body, err := responseJSON(method.Output(), response.ProtoReflect().GetUnknown())
	return described.Answer{Status: "OK", Body: string(body), Meaning: described.Success}, err
}

// call sends one message, and receives one. It tells the member's errors from those that the library makes up when a
// connection breaks: they have the same code, which a description may call a refusal.
func (t *transport) call(ctx context.Context, method string, streams bool, request, response proto.Message, options ...grpc.CallOption) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := t.NewStream(ctx, &grpc.StreamDesc{ClientStreams: streams, ServerStreams: streams}, method, options...)
	if err != nil {
		return described.NoConnection
	}
	if err := stream.SendMsg(request); err != nil && !errors.Is(err, io.EOF) {
		return errors.New(err.Error())
	}
	if err = stream.RecvMsg(response); err != nil && len(stream.Trailer()) == 0 && ownCodes[status.Code(err)] {
		return errors.New("no answer: " + status.Code(err).String())
	}
	return err
}

// ownCodes are those that the library may give without an answer. A member's error without a message before it has
// trailers, at least with the content type.
var ownCodes = map[codes.Code]bool{
	codes.Unavailable: true, codes.Internal: true, codes.Canceled: true, codes.DeadlineExceeded: true, codes.ResourceExhausted: true,
}
