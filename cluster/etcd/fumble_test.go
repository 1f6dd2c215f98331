package etcd

import (
	"context"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
)

// careless accepts every change of the members, and answers each with a wrong list. TestUpkeep has the answers of a real cluster.
type careless struct{ pb.ClusterClient }

func (careless) MemberPromote(context.Context, *pb.MemberPromoteRequest, ...grpc.CallOption) (*pb.MemberPromoteResponse, error) {
	return &pb.MemberPromoteResponse{}, nil
}

func (careless) MemberUpdate(_ context.Context, r *pb.MemberUpdateRequest, _ ...grpc.CallOption) (*pb.MemberUpdateResponse, error) {
	return &pb.MemberUpdateResponse{Members: []*pb.Member{{ID: 1, PeerURLs: []string{"taken"}}, {ID: r.GetID(), PeerURLs: []string{"taken"}}}}, nil
}

func (careless) MemberRemove(_ context.Context, r *pb.MemberRemoveRequest, _ ...grpc.CallOption) (*pb.MemberRemoveResponse, error) {
	return &pb.MemberRemoveResponse{Members: []*pb.Member{{ID: r.GetID(), PeerURLs: []string{otherDeadURL}}}}, nil
}

func TestEachFumbleRejectsAWrongAnswer(t *testing.T) {
	var rejected bool
	for i, request := range fumbles(2, "taken", func(right bool, _ string) { rejected = !right }) {
		rejected = false
		if err := request(t.Context(), careless{}); err != nil || !rejected {
			t.Errorf("request %d: the error is %v, and its answer was rejected: %t", i, err, rejected)
		}
	}
}
