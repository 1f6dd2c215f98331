package etcd

import (
	"context"
	"fmt"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/authpb"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/members"
)

// root is the user that may do everything. Whitewater uses it for everything but the requests of other users.
const root = "root"

// lock makes all members require logins.
func (s *system) lock(ctx context.Context) error {
	auth := pb.NewAuthClient(s.probes[s.order[0]].conn)
	_, err := auth.UserAdd(ctx, &pb.AuthUserAddRequest{Name: root, Password: s.dials.keys.password, Options: &authpb.UserAddOptions{}})
	if status.Code(err) == codes.FailedPrecondition { // the members were launched with the data of an earlier cluster
		err = nil
	} else if err == nil {
		if _, err = auth.UserGrantRole(ctx, &pb.AuthUserGrantRoleRequest{User: root, Role: root}); err == nil {
			_, err = auth.AuthEnable(ctx, &pb.AuthEnableRequest{})
		}
	}
	if err != nil {
		return members.Environment("enable authentication", err)
	}
	return s.await(ctx, func() string {
		for _, id := range s.order {
			trying, cancel := context.WithTimeout(ctx, time.Second)
			token, err := s.probes[id].token(trying)
			cancel()
			if err != nil || token == "" {
				return fmt.Sprintf("%s does not accept logins: %v", id, err)
			}
		}
		return ""
	})
}

// sendAuth sends a change of users, roles, or permissions.
func (c *client) sendAuth(ctx context.Context, r history.Request) (history.Result, *pb.ResponseHeader, error) {
	change, ok := r.AuthChange()
	if !ok {
		return history.Result{}, nil, malformed(fmt.Errorf("invalid user or role change: %q", r.Value))
	}
	auth := pb.NewAuthClient(c.conn)
	key, end := span(r.Key, r.End)
	var answer interface{ GetHeader() *pb.ResponseHeader }
	var err error
	switch change.Do {
	case "add-user":
		answer, err = auth.UserAdd(ctx, &pb.AuthUserAddRequest{Name: change.User, Password: change.Password, Options: &authpb.UserAddOptions{}})
	case "delete-user":
		answer, err = auth.UserDelete(ctx, &pb.AuthUserDeleteRequest{Name: change.User})
	case "password":
		answer, err = auth.UserChangePassword(ctx, &pb.AuthUserChangePasswordRequest{Name: change.User, Password: change.Password})
	case "disable":
		answer, err = auth.AuthDisable(ctx, &pb.AuthDisableRequest{})
	case "add-role":
		answer, err = auth.RoleAdd(ctx, &pb.AuthRoleAddRequest{Name: change.Role})
	case "delete-role":
		answer, err = auth.RoleDelete(ctx, &pb.AuthRoleDeleteRequest{Role: change.Role})
	case "grant-role":
		answer, err = auth.UserGrantRole(ctx, &pb.AuthUserGrantRoleRequest{User: change.User, Role: change.Role})
	case "revoke-role":
		answer, err = auth.UserRevokeRole(ctx, &pb.AuthUserRevokeRoleRequest{Name: change.User, Role: change.Role})
	case "grant":
		answer, err = auth.RoleGrantPermission(ctx, &pb.AuthRoleGrantPermissionRequest{Name: change.Role,
			Perm: &authpb.Permission{PermType: permissions[change.Permission], Key: key, RangeEnd: end}})
	default:
		answer, err = auth.RoleRevokePermission(ctx, &pb.AuthRoleRevokePermissionRequest{Role: change.Role, Key: key, RangeEnd: end})
	}
	return history.Result{}, answer.GetHeader(), err
}

// list asks whether authentication is on, for all users or roles, or for what one of them has.
func (c *client) list(ctx context.Context, what, name string) (keys []string, header *pb.ResponseHeader, err error) {
	auth := pb.NewAuthClient(c.conn)
	switch what {
	case "auth":
		answer, err := auth.AuthStatus(ctx, &pb.AuthStatusRequest{})
		return []string{map[bool]string{false: "off", true: "on"}[answer.GetEnabled()]}, answer.GetHeader(), err
	case "may":
		return nil, nil, c.mayChangeMembers(ctx, name)
	case "users":
		answer, err := auth.UserList(ctx, &pb.AuthUserListRequest{})
		return answer.GetUsers(), answer.GetHeader(), err
	case "roles":
		answer, err := auth.RoleList(ctx, &pb.AuthRoleListRequest{})
		return answer.GetRoles(), answer.GetHeader(), err
	case "user":
		answer, err := auth.UserGet(ctx, &pb.AuthUserGetRequest{Name: name})
		return answer.GetRoles(), answer.GetHeader(), err
	}
	answer, err := auth.RoleGet(ctx, &pb.AuthRoleGetRequest{Role: name})
	for _, p := range answer.GetPerm() {
		keys = append(keys, strings.ToLower(p.GetPermType().String()), string(p.GetKey()), string(p.GetRangeEnd()))
	}
	return keys, answer.GetHeader(), err
}

var permissions = map[string]authpb.Permission_Type{"read": authpb.Permission_READ, "write": authpb.Permission_WRITE, "readwrite": authpb.Permission_READWRITE}
