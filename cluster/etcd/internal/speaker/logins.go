package speaker

import (
	"cmp"
	"context"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/program/rpc"
)

// The users that need no definition.
const (
	root   = "root"
	nobody = "nobody" // sends no token
)

// logins follows the program's own requests, so that a step only has to name its user.
type logins struct {
	required  bool
	passwords map[string]string
	tokens    map[string]string
}

// note takes a request that has succeeded.
func (l *logins) note(call rpc.Call) {
	switch r := call.Request.(type) {
	case *pb.AuthEnableRequest:
		l.required = true
	case *pb.AuthDisableRequest:
		l.required = false
		clear(l.tokens)
	case *pb.AuthUserAddRequest:
		l.passwords[r.Name] = r.Password
	case *pb.AuthUserChangePasswordRequest:
		l.passwords[r.Name] = r.Password
	}
}

// as sends a request with the token of a step's user. If the member refuses an old token, the user logs in again, and the
// answer says that.
func (s *Speaker) as(ctx context.Context, step program.Step, again bool, send func(context.Context) program.Answer) program.Answer {
	user := cmp.Or(step.User, root)
	if !s.logins.required || user == nobody {
		return send(ctx)
	}
	token, old := s.logins.tokens[user]
	if !old {
		var err error
		if token, err = s.logIn(ctx, step.Node, user); err != nil {
			return rpc.Refusal(err).Below("login")
		}
		s.logins.tokens[user] = token
	}
	answer := send(metadata.AppendToOutgoingContext(ctx, rpctypes.TokenFieldNameGRPC, token))
	reason := answer.Value(program.Error)
	if !old || !strings.Contains(reason, "invalid auth token") && !strings.Contains(reason, "revision of auth store is old") {
		return answer
	}
	if delete(s.logins.tokens, user); !again {
		return answer
	}
	return append(s.as(ctx, step, false, send), program.Field{Path: "old-token", Value: reason, Loose: true})
}

func (s *Speaker) logIn(ctx context.Context, node history.NodeID, user string) (token string, err error) {
	if node == s.isolated { // it takes a quorum
		return "", context.DeadlineExceeded
	}
	conn, err := s.conn(node, false)
	if err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(ctx, history.TimeToRecover)
	defer cancel()
	request := &pb.AuthenticateRequest{Name: user, Password: s.logins.passwords[user]}
	response, err := pb.NewAuthClient(conn).Authenticate(ctx, request, grpc.WaitForReady(true))
	return response.GetToken(), err
}
