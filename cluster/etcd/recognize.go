package etcd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// recognize finds out whether another driver has launched etcd. If so, it waits for a leader, and gives the cluster what etcd's API offers.
func recognize(ctx context.Context, c *cluster.Cluster, spec cluster.Spec) error {
	s := &system{spec: spec.Complete(), foreign: true, nodes: map[history.NodeID]*node{}, probes: map[history.NodeID]*client{}, dials: newDialler(nil)}
	closeCluster := c.Close
	c.Close = func() error { return errors.Join(s.close(), closeCluster()) }
	asking, cancel := context.WithTimeout(ctx, surveyPatience)
	defer cancel()
	var versions []string
	for _, id := range c.Nodes {
		endpoint, err := c.Bypass(id)
		if err != nil {
			return err
		}
		if err := s.examine(asking, c, id, endpoint); err != nil {
			c.API.NotEtcd = err.Error()
			return ctx.Err()
		}
		versions = append(versions, s.version)
	}
	for problem := s.disagreement(asking); problem != ""; problem = s.disagreement(ctx) {
		if sleep.For(asking, 20*time.Millisecond) != nil {
			return &cluster.EnvironmentError{Doing: "wait for a leader of " + c.Driver, Err: errors.New(problem)}
		}
	}
	slices.Sort(versions)
	if versions = slices.Compact(versions); len(versions) == 1 { // the known bugs of one release mustn't excuse the members of another
		c.API.Etcd = versions[0]
	}
	c.Version = cmp.Or(c.Version, strings.Join(versions, " and "))
	s.extend(c)
	return nil
}

// examine adds a member to the system, or returns which of its responses isn't that of a member of an etcd cluster of this size. The version
// alone proves nothing, because servers that imitate etcd report one of etcd's.
func (s *system) examine(ctx context.Context, c *cluster.Cluster, id history.NodeID, endpoint string) error {
	ready, err := c.Dial(ctx, id) // a member listens before it serves
	if err != nil {
		return err
	}
	if err := errors.Join(ready.Close(), s.identify(ctx, endpoint)); err != nil {
		return fmt.Errorf("the status of %s doesn't identify it: %w", id, err)
	}
	conn := s.probes[id].conn
	status, err := maintenance(conn).Status(ctx, "")
	if err != nil || status.Header.GetMemberId() == 0 || status.RaftTerm == 0 || status.RaftIndex == 0 || status.Version == "" {
		return fmt.Errorf("%s reports no member ID, Raft term, Raft index, or version", id)
	}
	if !strings.HasPrefix(status.Version, "3.") {
		return fmt.Errorf("%s reports the version %.20q, which isn't one of etcd 3", id, status.Version)
	}
	list, err := pb.NewClusterClient(conn).MemberList(ctx, &pb.MemberListRequest{})
	if err != nil || len(list.Members) != len(c.Nodes) {
		return fmt.Errorf("%s lists %d members instead of %d", id, len(list.GetMembers()), len(c.Nodes))
	}
	hash, err := admin{s}.HashKV(ctx, id, 0)
	if err == nil && hash.Hash == 0 {
		return fmt.Errorf("%s reports no hash of its keys", id)
	}
	return err
}

// extend gives a cluster of another driver etcd's statuses, hashes, and Admin lever. That driver still says whether a member runs and is ready.
func (s *system) extend(c *cluster.Cluster) {
	processStatus, collect := c.Status, c.Collect
	proposer, removes := c.Upkeep.(cluster.Proposer)
	c.Admin, c.Leaderless = admin{s}, false
	c.Status = func(ctx context.Context, id history.NodeID) history.Status {
		process := processStatus(ctx, id)
		// A status request can crash a member that has been removed (etcd 21966).
		if !process.Up || removes && proposer.Leaving(id) {
			return process
		}
		report := s.status(ctx, id)
		report.State = process.State
		return report
	}
	c.Collect = func(ctx context.Context) ([]history.Evidence, error) {
		all, err := collect(ctx)
		s.hash(ctx, all)
		return all, err
	}
}
