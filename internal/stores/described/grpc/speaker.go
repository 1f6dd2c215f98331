//go:build !whitewater_nogrpc

package grpc

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/program/play"
	"github.com/whitewater-kv/whitewater/internal/program/rpc"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
)

// speaker adds every method of a store's services to the requests that its target file describes. Nothing says what those
// methods do, so from the first one on, answers are only compared between builds.
type speaker struct {
	*play.Plain
	clients *described.Clients
	caller  rpc.Caller
	members map[history.NodeID]*transport
}

// Speak returns the client of a program, and a function that ends it. If the store's methods can't be listed, that is plain.
func Speak(ctx context.Context, plain *play.Plain, clients *described.Clients) (program.Speaker, func()) {
	s := &speaker{Plain: plain, clients: clients, members: map[history.NodeID]*transport{}}
	s.caller = rpc.Caller{Memory: rpc.Memory{}, Conn: s.conn, Render: render}
	if _, err := s.conn(plain.Cluster.Nodes[0], false); err == nil {
		first := s.members[plain.Cluster.Nodes[0]]
		for _, name := range slices.Sorted(maps.Keys(clients.API.Calls)) {
			method, _, _ := strings.Cut(clients.API.Calls[name].Send, " ")
			_, _ = first.known.method(ctx, first, method) // a call that isn't gRPC adds nothing
		}
		s.caller.Methods = first.known.all()
	}
	if len(s.caller.Methods) == 0 {
		return plain, s.close
	}
	return s, s.close
}

func (s *speaker) conn(node history.NodeID, _ bool) (*grpc.ClientConn, error) {
	if s.members[node] == nil {
		way, err := s.Cluster.Reach(node)
		if err != nil {
			return nil, err
		}
		d, err := s.clients.Dialer(way)
		if err != nil {
			return nil, err
		}
		opened, err := s.clients.GRPC(d)
		if err != nil {
			return nil, err
		}
		s.members[node] = opened.(*transport)
	}
	return s.members[node].ClientConn, nil
}

func (s *speaker) close() {
	s.caller.Close()
	for _, node := range s.Cluster.Nodes {
		if member := s.members[node]; member != nil {
			member.Close()
		}
	}
	s.Plain.Close()
}

func render(_ rpc.Call, messages []proto.Message, _ time.Duration) (answer program.Answer) {
	for i, message := range messages {
		answer = append(answer, rpc.Rules{}.Flatten(message.ProtoReflect()).Below(fmt.Sprint("messages.", i))...)
	}
	return answer
}

func isCall(request string) bool {
	s := program.Step{Request: request}
	return s.Stream() != "" || strings.Contains(s.Subject(), ".")
}

// Read implements program.Speaker.
func (s *speaker) Read(request string) (program.Traits, error) {
	if !isCall(request) {
		return s.Plain.Read(request)
	}
	_, _, err := s.caller.Parse(request)
	return program.Traits{}, err
}

// Ask implements program.Speaker. A single call goes to the leader if that is known, because others may refuse it.
func (s *speaker) Ask(ctx context.Context, step program.Step) program.Answer {
	if !isCall(step.Request) {
		return s.Plain.Ask(ctx, step)
	}
	s.Unsure = true
	node := step.Node
	if leader := s.Cluster.Status(ctx, node).Leader; leader != "" && step.Stream() == "" {
		node = leader
	}
	return s.caller.Ask(ctx, node, step.Request, history.Tempo(s.Cluster.ElectionTimeout)).Loosened()
}

// Prepare implements program.Speaker.
func (s *speaker) Prepare(ctx context.Context, _ program.Step, _ history.NodeID) program.Answer {
	return s.caller.CloseStreams(ctx, program.All).Loosened()
}

// undrawn has words of methods that change the cluster itself, or that are meant for its members. What they do to it
// wouldn't be the store's fault.
var undrawn = program.Wish{About: []string{
	"join", "leave", "member", "peer", "node", "cluster", "raft", "vote", "append", "install", "shutdown", "stop", "exit", "quit", "kill", "restart",
}}

// Source implements program.Speaker. Half of the programs keep to the described requests, whose answers say more.
func (s *speaker) Source(rng *rand.Rand, wish program.Wish) program.Source {
	source, maker := s.Plain.Source(rng, wish), rpc.Maker{Rand: rng, Edgy: program.OneOf(rng, 0, .1)}
	weights := make([]float64, len(s.caller.Methods))
	for i, method := range s.caller.Methods {
		if undrawn.Fits(string(method.Name())) == 0 {
			weights[i] = float64(1 + 3*wish.Fits(rpc.NameOf(method)))
		}
	}
	if rng.IntN(2) == 0 || slices.Max(weights) == 0 {
		return source
	}
	plain := source.Requests
	source.Requests = func(to history.NodeID) []program.Step {
		if rng.IntN(2) == 0 {
			return plain(to)
		}
		return []program.Step{{Node: to, Request: requestFor(&maker, s.caller.Methods[program.Weighted(rng, weights)])}}
	}
	return source
}

func requestFor(maker *rpc.Maker, method protoreflect.MethodDescriptor) string {
	if !method.IsStreamingServer() || maker.IntN(2) == 0 {
		return maker.Request(method)
	}
	return "s1 " + program.OneOf(maker.Rand, maker.Request(method), "read")
}
