package etcd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// upkeep is the cluster.Upkeep lever.
type upkeep struct{ s *system }

const (
	// askAgain is how often a request is repeated that the cluster refuses for a while, for example because it lost a member
	// within the last five seconds.
	askAgain = 100 * time.Millisecond
	// askPatience is how long a member may take. If the leader changes, it can wait forever for a change that was lost.
	askPatience = 5 * time.Second
)

// Remove implements cluster.Upkeep.
func (u upkeep) Remove(ctx context.Context, id history.NodeID) error {
	n, ok := u.s.nodes[id]
	if !ok {
		return fmt.Errorf("remove %s: no such member", id)
	}
	u.s.sent.away(id, func(a *history.Away) { a.Leaves = u.s.spec.Since() })
	remove := &pb.MemberRemoveRequest{ID: n.member.Load()}
	err := u.ask(ctx, id, "remove", func(ctx context.Context, c pb.ClusterClient) error {
		return n.statuses.duringRemoval(ctx, func() error {
			_, err := c.MemberRemove(ctx, remove)
			return ignore(err, "member not found") // an earlier attempt removed it
		})
	})
	if err != nil {
		n.statuses.open() // it still counts as a member, so the checks need its status
		return err
	}
	n.removed.Store(true)
	u.s.sent.away(id, func(a *history.Away) { a.Left = u.s.spec.Since() })
	return nil
}

// Add implements cluster.Upkeep.
func (u upkeep) Add(ctx context.Context, id history.NodeID, learner bool) error {
	n, ok := u.s.nodes[id]
	if !ok || !n.removed.Load() {
		return fmt.Errorf("add %s: it isn't a removed member", id)
	}
	if err := u.s.group.Kill(ctx, id); err != nil {
		return err
	}
	n.statuses.open()
	n.settle()
	left := u.staying(id)
	if len(left) == 1 && !u.s.programs[0].atLeast(3, 4, 5) {
		learner = false // a single member would never promote it (etcd 11640)
	}
	u.s.sent.away(id, func(a *history.Away) { a.Joins = u.s.spec.Since() })
	levers.Announce(ctx, levers.Adding)
	member, err := u.register(ctx, id, u.s.peerURL(id), learner)
	if err != nil {
		return err
	}
	n.rename(member)
	n.removed.Store(false)
	levers.Announce(ctx, levers.Added)
	u.awaitListed(ctx, member, left)
	if err := os.RemoveAll(filepath.Join(n.Dir, dataName)); err != nil {
		return err
	}
	n.replaceArg("--initial-cluster-state", "existing")
	n.replaceArg("--initial-cluster", u.s.initialCluster())
	args, err := n.configured(ctx, configName, n.Args)
	if err != nil {
		return err
	}
	n.Args = args
	if err := n.Start(); err != nil {
		return err
	}
	if levers.Announce(ctx, levers.Started); learner {
		if err := u.ask(ctx, id, "promote", func(ctx context.Context, c pb.ClusterClient) error {
			_, err := c.MemberPromote(ctx, &pb.MemberPromoteRequest{ID: n.member.Load()})
			return ignore(err, "can only promote a learner member") // an earlier attempt promoted it
		}); err != nil {
			return err
		}
	}
	u.s.sent.away(id, func(a *history.Away) { a.Votes = u.s.spec.Since() })
	return nil
}

// staying returns the other members that haven't been removed.
func (u upkeep) staying(id history.NodeID) []history.NodeID {
	return slices.DeleteFunc(u.s.others(id), func(other history.NodeID) bool { return u.s.nodes[other].removed.Load() })
}

// register has the cluster add a member with an address in place of a removed one, and returns the new member's ID.
func (u upkeep) register(ctx context.Context, id history.NodeID, url string, learner bool) (member uint64, err error) {
	removed := u.s.nodes[id].member.Load()
	err = u.ask(ctx, id, "add", func(ctx context.Context, c pb.ClusterClient) error {
		// An earlier attempt may have added it.
		all, err := c.MemberList(ctx, &pb.MemberListRequest{Linearizable: true})
		if err != nil {
			return err
		}
		for _, member = range owners(all.GetMembers(), url) {
			if member != removed { // a member that is behind may still have the old one
				return nil
			}
		}
		added, err := c.MemberAdd(ctx, &pb.MemberAddRequest{PeerURLs: []string{url}, IsLearner: learner})
		member = added.GetMember().GetID()
		return err
	})
	return member, err
}

// awaitListed waits a while for members to apply the addition of another one. A new member asks any of them for the list, and ends if it
// isn't in it. Those that don't answer can't mislead it.
func (u upkeep) awaitListed(ctx context.Context, member uint64, by []history.NodeID) {
	ctx, cancel := context.WithTimeout(ctx, askPatience)
	defer cancel()
	parallel.Do(by, func(_ int, id history.NodeID) {
		for u.lacks(ctx, id, member) {
			_ = sleep.For(ctx, askAgain/10) // once ctx has ended, there is no answer
		}
	})
}

// lacks reports whether a member answers, within a second, with a list of members that doesn't have the given one.
func (u upkeep) lacks(ctx context.Context, id history.NodeID, member uint64) (lacking bool) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	return u.s.operate(ctx, id, "list the members of", func(conn *grpc.ClientConn) error {
		all, err := pb.NewClusterClient(conn).MemberList(ctx, &pb.MemberListRequest{})
		lacking = !slices.ContainsFunc(all.GetMembers(), func(m *pb.Member) bool { return m.GetID() == member })
		return err
	}) == nil && lacking
}

func ignore(err error, text string) error {
	if err != nil && strings.Contains(err.Error(), text) && !strings.Contains(err.Error(), "in sync") {
		return nil
	}
	return err
}

// ask sends a request about one member to the others, until one of them carries it out.
func (u upkeep) ask(ctx context.Context, about history.NodeID, what string, request func(context.Context, pb.ClusterClient) error) error {
	for {
		var err error
		for _, id := range u.staying(about) {
			asking, cancel := context.WithTimeout(ctx, askPatience)
			err = u.s.operate(asking, id, what+" "+string(about)+" through", func(conn *grpc.ClientConn) error { return request(asking, pb.NewClusterClient(conn)) })
			cancel()
			if err == nil {
				return nil
			}
		}
		if ended := sleep.For(ctx, askAgain); ended != nil {
			return errors.Join(err, ended)
		}
	}
}

// others are all members but one.
func (s *system) others(than history.NodeID) []history.NodeID {
	return slices.DeleteFunc(slices.Clone(s.order), func(id history.NodeID) bool { return id == than })
}

// Rescue implements cluster.Upkeep.
func (u upkeep) Rescue(ctx context.Context, id history.NodeID) error {
	n, ok := u.s.nodes[id]
	if !ok {
		return fmt.Errorf("rescue %s: no such member", id)
	}
	at := u.s.standingOf(ctx, id)
	// Only a member that shuts down writes down how much is committed. After a crash, the new cluster would lack the last writes.
	if err := u.s.group.Stop(ctx, id); err != nil {
		return err
	}
	log := n.log()
	if log == nil || at.commit == 0 || log.Commit < at.commit {
		return fmt.Errorf("%s didn't persist its commit index: %w", id, cluster.ErrBehind)
	}
	at.commit = log.Commit
	if err := u.s.newest(at); err != nil {
		return err
	}
	for _, other := range u.s.others(id) {
		u.s.nodes[other].removed.Store(true)
		u.s.sent.away(other, func(a *history.Away) { a.Leaves, a.Left = u.s.spec.Since(), u.s.spec.Since() })
	}
	args := n.Args
	forcing, err := n.configured(ctx, "new-cluster.json", append(slices.Clone(args), "--force-new-cluster"))
	if err != nil {
		return err
	}
	n.Args = forcing
	defer func() { n.Args = args }() // from the next start on
	return n.Start()
}

// Fill implements cluster.Upkeep.
func (u upkeep) Fill(ctx context.Context, id history.NodeID) error {
	return u.alarm(ctx, id, &pb.AlarmRequest{Action: pb.AlarmRequest_ACTIVATE, MemberID: u.s.nodes[id].member.Load(), Alarm: pb.AlarmType_NOSPACE}, nil)
}

func (u upkeep) alarm(ctx context.Context, id history.NodeID, r *pb.AlarmRequest, each func(*pb.AlarmMember) error) error {
	var active []*pb.AlarmMember
	err := u.s.operate(ctx, id, "alarm of", func(conn *grpc.ClientConn) error {
		response, err := pb.NewMaintenanceClient(conn).Alarm(ctx, r)
		active = response.GetAlarms()
		return err
	})
	for _, a := range active {
		if err == nil && each != nil && a.GetAlarm() == pb.AlarmType_NOSPACE {
			err = each(a)
		}
	}
	return err
}

// Full implements cluster.Upkeep.
func (u upkeep) Full(ctx context.Context, id history.NodeID) (full bool, err error) {
	err = u.alarm(ctx, id, &pb.AlarmRequest{Action: pb.AlarmRequest_GET}, func(*pb.AlarmMember) error { full = true; return nil })
	return full, err
}

// MakeRoom implements cluster.Upkeep.
func (u upkeep) MakeRoom(ctx context.Context, id history.NodeID) error {
	for _, member := range u.s.order {
		if u.s.nodes[member].removed.Load() {
			continue
		}
		if err := admin(u).Defragment(ctx, member); err != nil {
			return err
		}
	}
	return u.alarm(ctx, id, &pb.AlarmRequest{Action: pb.AlarmRequest_GET}, func(a *pb.AlarmMember) error {
		return u.alarm(ctx, id, &pb.AlarmRequest{Action: pb.AlarmRequest_DEACTIVATE, MemberID: a.GetMemberID(), Alarm: a.GetAlarm()}, nil)
	})
}
