package main

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"os/exec"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/whitewater-kv/whitewater/internal/findings/known"
)

// imitator is a server that has etcd's API without its maintenance, as kine does: imitator ADDRESS BACKEND. An etcd at BACKEND does the rest.
func imitator() {
	backend, err := grpc.NewClient(os.Args[2], grpc.WithTransportCredentials(insecure.NewCredentials()))
	must(err)
	forward := func(_ any, front grpc.ServerStream) error {
		method, _ := grpc.MethodFromServerStream(front)
		back, err := backend.NewStream(front.Context(), &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, method, grpc.WaitForReady(true))
		if err != nil {
			return err
		}
		go func() { // it ends with the stream
			_ = relay(front.RecvMsg, back.SendMsg)
			_ = back.CloseSend()
		}()
		return relay(back.RecvMsg, front.SendMsg)
	}
	server := grpc.NewServer(grpc.UnknownServiceHandler(forward))
	pb.RegisterMaintenanceServer(server, &imitatedStatus{})
	listener, err := net.Listen("tcp", os.Args[1])
	must(err)
	must(server.Serve(listener))
}

// relay copies the messages of a stream until it ends.
func relay(receive, send func(any) error) error {
	for {
		var message emptypb.Empty // it keeps the fields that it doesn't know
		if err := receive(&message); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if err := send(&message); err != nil {
			return err
		}
	}
}

// imitatedStatus reports a release of etcd that has known bugs, and nothing else.
type imitatedStatus struct {
	pb.UnimplementedMaintenanceServer
}

func (*imitatedStatus) Status(context.Context, *pb.StatusRequest) (*pb.StatusResponse, error) {
	return &pb.StatusResponse{Header: &pb.ResponseHeader{}, Version: "3.5.7"}, nil
}

// installedEtcdHas reports whether there is an etcd on the PATH, and its release has a known bug.
func installedEtcdHas(id string) bool {
	output, _ := exec.Command("etcd", "--version").Output() // without an etcd, there is no version
	version, _, _ := strings.Cut(strings.TrimPrefix(string(output), "etcd Version: "), "\n")
	bug, _ := known.Find(id)
	return bug.FixedFor(version) != ""
}
