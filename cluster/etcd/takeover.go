package etcd

import (
	"context"
	"errors"
	"fmt"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/etcd/member"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
)

// takeOver makes a cluster that has started from the user's data ready for the load: without its users, alarms, or members that don't
// run here. It uses ordinary requests, which Raft orders after every entry that was already in a log. So all members apply those entries
// under the rules that the original cluster had. If that required a login, the copy still does.
func (s *system) takeOver(ctx context.Context) (err error) {
	dials := newDialler(s.certs)
	dials.keys = &keyring{name: member.Root, password: member.CopyPassword(), early: true}
	var clients []*client
	defer func() {
		for _, c := range clients {
			err = errors.Join(err, c.Close())
		}
	}()
	for _, id := range s.order {
		c, err := dials.open(s.nodes[id].toClient, s.expect(id))
		if err != nil {
			return err
		}
		clients = append(clients, c)
	}
	var refused *cluster.EnvironmentError
	turn := -1
	err = s.await(ctx, func() string {
		turn = (turn + 1) % len(clients)
		if err := s.takeOverThrough(ctx, clients[turn]); err != nil && !errors.As(err, &refused) {
			return fmt.Sprintf("prepare the copied cluster through %s: %v", s.order[turn], err)
		}
		return ""
	})
	if refused != nil {
		return refused
	}
	return err
}

// takeOverThrough makes one attempt. The next one continues where it has stopped.
func (s *system) takeOverThrough(ctx context.Context, c *client) error {
	ctx, cancel := context.WithTimeout(ctx, askPatience)
	defer cancel()
	if _, err := c.token(ctx); err != nil { // without a token, etcd would take the name in the client certificate for a user
		return err
	}
	if err := c.prove(ctx); err != nil {
		return err
	}
	if err := s.removeUsers(ctx, c); err != nil {
		return err
	}
	for _, step := range []func(context.Context, *grpc.ClientConn) error{s.disarm, s.dropAbsentMembers} {
		if err := step(ctx, c.conn); err != nil {
			return err
		}
	}
	return nil
}

// removeUsers deletes the users and roles, whose names a workload may need. Root stays if logins are required. The first request goes
// through the log even if authentication is off, so afterwards the member has applied all earlier entries.
func (s *system) removeUsers(ctx context.Context, c *client) error {
	auth := pb.NewAuthClient(c.conn)
	users, err := auth.UserList(ctx, &pb.AuthUserListRequest{})
	if err != nil {
		return err
	}
	c.keys.logOut() // those entries may have turned authentication on or off
	token, err := c.token(ctx)
	if err != nil {
		return err
	}
	s.needsLogin = token != ""
	stays := func(name string) bool { return s.needsLogin && name == member.Root }
	for _, name := range slices.DeleteFunc(users.GetUsers(), stays) {
		if _, err := auth.UserDelete(ctx, &pb.AuthUserDeleteRequest{Name: name}); err != nil {
			return err
		}
	}
	roles, err := auth.RoleList(ctx, &pb.AuthRoleListRequest{})
	if err != nil {
		return err
	}
	for _, name := range slices.DeleteFunc(roles.GetRoles(), stays) {
		if _, err := auth.RoleDelete(ctx, &pb.AuthRoleDeleteRequest{Role: name}); err != nil {
			return err
		}
	}
	return nil
}

// alarmAdvice says what an alarm means for the user's own cluster.
var alarmAdvice = map[pb.AlarmType]string{
	pb.AlarmType_NOSPACE: "a cluster with this data refuses writes until you free space and run `etcdctl alarm disarm`",
	pb.AlarmType_CORRUPT: "etcd found that members had different data, and this run can only compare the copies with each other",
}

// disarm clears all alarms.
func (s *system) disarm(ctx context.Context, conn *grpc.ClientConn) error {
	m := pb.NewMaintenanceClient(conn)
	active, err := m.Alarm(ctx, &pb.AlarmRequest{Action: pb.AlarmRequest_GET})
	if err != nil {
		return err
	}
	for _, a := range active.GetAlarms() {
		s.note("the data has a %s alarm, which was disarmed in the copy: %s", a.GetAlarm(), alarmAdvice[a.GetAlarm()])
		if _, err := m.Alarm(ctx, &pb.AlarmRequest{Action: pb.AlarmRequest_DEACTIVATE, MemberID: a.GetMemberID(), Alarm: a.GetAlarm()}); err != nil {
			return err
		}
	}
	return nil
}

// dropAbsentMembers removes learners and members that never started. If they stayed, etcd would never raise the cluster's version after an
// upgrade, and would refuse to add another learner.
func (s *system) dropAbsentMembers(ctx context.Context, conn *grpc.ClientConn) error {
	c := pb.NewClusterClient(conn)
	list, err := c.MemberList(ctx, &pb.MemberListRequest{})
	if err != nil {
		return err
	}
	for _, m := range list.GetMembers() {
		switch runs := s.name(m.GetID()) != ""; {
		case runs && m.GetIsLearner():
			err = s.finishPromotion(ctx, c, m.GetID())
		case !runs && m.GetIsLearner():
			s.note("the learner %x was removed from the copied cluster, so its data wasn't tested", m.GetID())
			_, err = c.MemberRemove(ctx, &pb.MemberRemoveRequest{ID: m.GetID()})
		case !runs:
			s.note("the member %x was added but never started, so it was removed from the copied cluster", m.GetID())
			_, err = c.MemberRemove(ctx, &pb.MemberRemoveRequest{ID: m.GetID()})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// finishPromotion handles a member that votes according to the newest log, but is a learner in the running cluster. That is harmless if its
// promotion was never committed. Otherwise it is a defect of the data, which a rehearsal must not repair.
func (s *system) finishPromotion(ctx context.Context, c pb.ClusterClient, id uint64) error {
	if newest := s.source.newest; newest == nil || !newest.Peer(id).Promoting {
		return &cluster.EnvironmentError{Doing: "start from " + s.source.name, Hint: staleLearnerHint,
			Err: fmt.Errorf("member %x was promoted, but etcd %s treats it as a learner", id, s.version)}
	}
	s.note("the learner %x was about to be promoted, so it was promoted in the copy", id)
	_, err := c.MemberPromote(ctx, &pb.MemberPromoteRequest{ID: id})
	return err
}

// note adds a sentence about the user's data to the result, once.
func (s *system) note(format string, args ...any) {
	s.data.Notes = distinct.Append(s.data.Notes, fmt.Sprintf(format, args...))
}
