package etcd

import (
	"context"
	"errors"
	"fmt"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/whitewater-kv/whitewater/history"
)

// Nothing can listen on port 0, so a member with one of these addresses never answers.
const deadURL, otherDeadURL = "http://127.0.0.1:0", "http://127.0.0.2:0"

// Fumble implements cluster.Fumbler.
func (u upkeep) Fumble(ctx context.Context, id history.NodeID) error {
	learner, err := u.register(ctx, id, deadURL, true)
	if err != nil {
		return err
	}
	taken := u.s.peerURL(u.staying(id)[0]) // one of them has just answered
	var wrong []error
	expect := func(right bool, otherwise string) {
		if !right {
			wrong = append(wrong, fmt.Errorf("%w%s", history.ErrWrongChange, otherwise))
		}
	}
	for _, request := range fumbles(learner, taken, expect) {
		if err = u.ask(ctx, id, "change a learner in place of", request); err != nil {
			break
		}
	}
	return errors.Join(append(wrong, err)...)
}

// fumbles returns the requests about a learner that never runs. Those that return an error are repeated. They only judge their own answers,
// because old releases may answer a request for the list of members from the past.
func fumbles(learner uint64, taken string, expect func(right bool, otherwise string)) []func(context.Context, pb.ClusterClient) error {
	return []func(context.Context, pb.ClusterClient) error{
		func(ctx context.Context, c pb.ClusterClient) error {
			_, err := c.MemberPromote(ctx, &pb.MemberPromoteRequest{ID: learner})
			expect(err != nil, "the cluster promoted a learner that had never run")
			return nil
		},
		func(ctx context.Context, c pb.ClusterClient) error {
			answer, err := c.MemberUpdate(ctx, &pb.MemberUpdateRequest{ID: learner, PeerURLs: []string{otherDeadURL}})
			expect(err != nil || slices.Contains(owners(answer.GetMembers(), otherDeadURL), learner), "the cluster accepted a member's new address, and didn't list it")
			return err
		},
		func(ctx context.Context, c pb.ClusterClient) error {
			answer, _ := c.MemberUpdate(ctx, &pb.MemberUpdateRequest{ID: learner, PeerURLs: []string{taken}}) // it should be refused
			expect(len(owners(answer.GetMembers(), taken)) < 2, "the cluster gave a member the address of another one")
			return nil
		},
		func(ctx context.Context, c pb.ClusterClient) error {
			answer, err := c.MemberRemove(ctx, &pb.MemberRemoveRequest{ID: learner})
			expect(!slices.Contains(owners(answer.GetMembers(), otherDeadURL), learner), "the cluster accepted the removal of a member, and still listed it")
			return ignore(err, "member not found") // an earlier attempt removed it
		},
	}
}

// owners returns the IDs of the members that have an address.
func owners(members []*pb.Member, url string) (ids []uint64) {
	for _, m := range members {
		if slices.Contains(m.GetPeerURLs(), url) {
			ids = append(ids, m.GetID())
		}
	}
	return ids
}
