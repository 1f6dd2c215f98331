// Package speaker is the client of programs for etcd. It knows the whole API: gRPC with its streams, logins, the JSON
// gateway, and the pages that operators look at.
package speaker

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"net/http"
	"slices"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/whitewater-kv/whitewater/cluster/etcd/internal/edges"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/program/rpc"
)

// Cluster is what a speaker needs of the driver.
type Cluster struct {
	Nodes    []history.NodeID
	Args     []string // of the members, beside the driver's own
	Election time.Duration
	Logins   bool // the user root exists, with its name as its password, and logins are required at first
	// Member returns the present ID of a member, and its address for other members.
	Member func(history.NodeID) (id uint64, peerURL string)
	Dial   func(history.NodeID) (*grpc.ClientConn, error)
	// Send sends a request for a path to a member's port for clients.
	Send func(history.NodeID, *http.Request) (*http.Response, error)
	// LogOut has the driver forget its own tokens.
	LogOut func()
}

// Speaker implements program.Speaker.
type Speaker struct {
	Cluster
	caller rpc.Caller
	rules  rpc.Rules
	conns  map[string]*grpc.ClientConn
	logins logins

	brief     map[int64]bool  // the leases that may expire during the program
	stuckHash bool            // the store was compacted at revision 0
	unnamed   int64           // a lease whose ID a member has just chosen
	added     map[uint64]bool // the members that the program has added, which never start
	isolated  history.NodeID
	stirred   bool      // there has been a step of the cluster's life since the last request
	disturbed time.Time // the first request after such a step
	// timed says that the answers depend on when they are given, or on the size of a member's files.
	timed bool
}

// New returns the speaker for a cluster that has just been launched. The caller must close it.
func New(c Cluster) *Speaker {
	s := &Speaker{Cluster: c, conns: map[string]*grpc.ClientConn{}, brief: map[int64]bool{}, added: map[uint64]bool{}, disturbed: time.Now()}
	s.caller = rpc.Caller{Methods: edges.Methods(), Memory: rpc.Memory{}, Conn: s.conn, Render: s.render}
	s.logins = logins{required: c.Logins, passwords: map[string]string{root: root}, tokens: map[string]string{}}
	s.rules = s.newRules()
	s.timed = slices.ContainsFunc(settingsOf(c.Args), setting.changesAnswersOverTime)
	return s
}

func (s *Speaker) conn(node history.NodeID, streams bool) (conn *grpc.ClientConn, err error) {
	key := fmt.Sprint(node, streams)
	if s.conns[key] == nil {
		if conn, err = s.Dial(node); err != nil {
			return nil, err
		}
		s.conns[key] = conn
	}
	return s.conns[key], nil
}

// disconnect closes the connections to a member, or to all. One that broke would fail the next request.
func (s *Speaker) disconnect(node history.NodeID) {
	for _, key := range slices.Sorted(maps.Keys(s.conns)) {
		if node == program.All || strings.HasPrefix(key, string(node)) {
			s.conns[key].Close()
			delete(s.conns, key)
		}
	}
}

// Close ends all streams and connections.
func (s *Speaker) Close() {
	s.caller.Close()
	s.disconnect(program.All)
}

// Read implements program.Speaker.
func (s *Speaker) Read(request string) (program.Traits, error) {
	if path, isPage := strings.CutPrefix(request, pageWord); isPage {
		return program.Traits{Reads: true}, checkPage(path)
	}
	request, overHTTP := strings.CutPrefix(request, gatewayWord)
	stream, call, err := s.caller.Parse(request)
	switch {
	case err != nil || call.Method == nil:
		return program.Traits{}, err
	case overHTTP && (stream != "" || gatewayPath(call.Method) == ""):
		return program.Traits{}, fmt.Errorf("%s can't be sent with http, which doesn't support streams", rpc.NameOf(call.Method))
	}
	traits := program.Traits{Reads: stream == "" && onlyReads(call)}
	switch call.Request.(type) {
	case *pb.CompactionRequest, *pb.DowngradeRequest, *pb.MoveLeaderRequest: // the first ends the watches of a member that is behind
		traits.NeedsAll = true
	}
	traits.NeedsAll = traits.NeedsAll || changesMembers(call)
	return traits, nil
}

func onlyReads(call rpc.Call) bool {
	switch call.Request.(type) {
	case *pb.AuthUserChangePasswordRequest, *pb.CompactionRequest, *pb.DowngradeRequest, *pb.DefragmentRequest, *pb.MoveLeaderRequest:
		return false
	}
	return len(edges.Call{Call: call}.Names()) == 0
}

func changesMembers(call rpc.Call) bool {
	return call.Method.Parent().Name() == "Cluster" && call.Method.Name() != "MemberList"
}

// Ask implements program.Speaker.
func (s *Speaker) Ask(ctx context.Context, step program.Step) program.Answer {
	if s.stirred {
		s.stirred, s.disturbed = false, time.Now()
	}
	answer := s.ask(ctx, step)
	for i, f := range answer {
		answer[i].Value = s.withoutIDs(f.Value)
	}
	if s.timed {
		return answer.Loosened()
	}
	return answer
}

func (s *Speaker) ask(ctx context.Context, step program.Step) program.Answer {
	if path, isPage := strings.CutPrefix(step.Request, pageWord); isPage {
		return s.page(ctx, step.Node, path)
	}
	for _, node := range s.Nodes {
		id, _ := s.Member(node)
		s.caller.Memory[string(node)] = new(big.Int).SetUint64(id)
	}
	request, overHTTP := strings.CutPrefix(step.Request, gatewayWord)
	stream, call, err := s.caller.Parse(request)
	if err != nil || call.Method == nil {
		return s.caller.Ask(ctx, step.Node, request, 0)
	}
	if why := s.makeReady(ctx, call); why != "" {
		return program.Refusal("not sent: " + why)
	}
	patience, mayWait := s.patience(step.Node, call)
	answer := s.as(ctx, step, stream == "", func(ctx context.Context) program.Answer {
		if overHTTP {
			return s.post(ctx, step.Node, call, patience)
		}
		return s.caller.Ask(ctx, step.Node, request, patience)
	})
	reason := answer.Value(program.Error)
	if reason == program.Quote(rpc.Waits) && !mayWait && stream == "" {
		return program.Answer{{Path: program.Silence, Value: patience.String()}}
	}
	_, compacts := call.Request.(*pb.CompactionRequest)
	if compacts || reason == program.Quote(rpc.Waits) || strings.Contains(reason, "database space exceeded") {
		_ = sleep.For(ctx, rpc.Quiet) // the member goes on in the background: it deletes revisions, gives up a lock, or raises an alarm
	}
	s.revokeUnnamed(ctx, step.Node)
	if _, moves := call.Request.(*pb.MoveLeaderRequest); moves { // only the leader takes it
		return answer.Loosened()
	}
	return answer
}

// patience returns how long a request may take, and whether a correct member may leave it unanswered.
func (s *Speaker) patience(node history.NodeID, call rpc.Call) (_ time.Duration, mayWait bool) {
	if name := call.Method.Name(); name == "Lock" || name == "Campaign" || node == s.isolated {
		return 2 * rpc.Quiet, true
	}
	if move, ok := call.Request.(*pb.MoveLeaderRequest); ok && s.added[move.TargetID] {
		return 2*s.Election + rpc.Quiet, true // Raft gives up after an election timeout, but the request only ends with its deadline
	}
	return history.TimeToRecover + 2*s.Election, call.Method.IsStreamingServer() // the number of streams may be limited
}

// connectedFor is how long etcd wants its members to have been connected before it changes them.
const connectedFor = 5*time.Second + rpc.Quiet

// makeReady waits until the answer to a request doesn't depend on the moment. It returns why it can't be sent, or "".
func (s *Speaker) makeReady(ctx context.Context, call rpc.Call) (whyNot string) {
	if add, ok := call.Request.(*pb.MemberAddRequest); ok && !add.IsLearner && (len(s.Nodes) < 3 || s.isolated != "") {
		return "a voter that never starts would break the quorum"
	}
	if changesMembers(call) && len(s.Nodes) > 1 {
		_ = sleep.For(ctx, connectedFor-time.Since(s.disturbed))
	}
	if _, compacts := call.Request.(*pb.CompactionRequest); compacts && s.caller.Streaming() {
		_ = sleep.For(ctx, rpc.Quiet) // watches catch up
	}
	return ""
}

// CatchUp implements program.Speaker. A member waits for the leader's commit index even before it refuses a read.
func (s *Speaker) CatchUp(ctx context.Context, node history.NodeID) error {
	conn, err := s.conn(node, false)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, s.Election/2)
	defer cancel()
	_, err = pb.NewKVClient(conn).Range(ctx, &pb.RangeRequest{Key: []byte("?")}, grpc.WaitForReady(true))
	if code := status.Code(err); code == codes.InvalidArgument || code == codes.DataLoss || code == codes.ResourceExhausted {
		err = nil // it wants a login, has an alarm, or has a tiny limit
	}
	return err
}

// Prepare implements program.Speaker.
func (s *Speaker) Prepare(ctx context.Context, step program.Step, through history.NodeID) (answer program.Answer) {
	ends := step.Node
	switch step.Verb {
	case program.Rescue:
		ends = program.All
		fallthrough
	case program.Restart, program.Kill, program.Stop, program.Replace:
		answer = s.caller.CloseStreams(ctx, ends)
	default:
		ends = ""
	}
	if s.isolated = ""; step.Verb == program.Isolate {
		s.isolated = step.Node
	}
	for _, id := range slices.Sorted(maps.Keys(s.brief)) { // a new leader gives each lease its whole time again
		s.own(ctx, through, fmt.Sprint("Lease.LeaseRevoke ID:", id))
	}
	clear(s.brief)
	s.removeAdded(ctx, step, through)
	clear(s.logins.tokens) // a member forgets simple ones
	if s.LogOut(); ends != "" {
		s.disconnect(ends)
	}
	if s.stirred = true; s.timed {
		return answer.Loosened()
	}
	return answer
}

// removeAdded removes the members that never started, as far as they would keep a step from working. A voter may be
// needed for the quorum, and a new member can't join a cluster with others than it has been told of.
func (s *Speaker) removeAdded(ctx context.Context, step program.Step, through history.NodeID) {
	if len(s.added) == 0 || step.Verb == program.Heal {
		return
	}
	conn, err := s.conn(through, false)
	if err != nil {
		return
	}
	s.as(ctx, program.Step{Node: through}, true, func(ctx context.Context) program.Answer {
		ctx, cancel := context.WithTimeout(ctx, history.TimeToRecover)
		defer cancel()
		list, err := pb.NewClusterClient(conn).MemberList(ctx, &pb.MemberListRequest{Linearizable: true})
		for _, m := range list.GetMembers() {
			if s.added[m.ID] && (!m.IsLearner || step.Verb == program.Replace) {
				_, failed := pb.NewClusterClient(conn).MemberRemove(ctx, &pb.MemberRemoveRequest{ID: m.ID})
				err = errors.Join(err, failed)
			}
		}
		if err != nil {
			return rpc.Refusal(err)
		}
		return nil
	})
}

// own sends a request of the speaker's own. If it fails, later answers show that.
func (s *Speaker) own(ctx context.Context, node history.NodeID, request string) {
	s.as(ctx, program.Step{Node: node}, true, func(ctx context.Context) program.Answer {
		return s.caller.Ask(ctx, node, request, history.TimeToRecover)
	})
}

// revokeUnnamed revokes a lease whose ID the member has just chosen, because that is another one in each run.
func (s *Speaker) revokeUnnamed(ctx context.Context, node history.NodeID) {
	if id := s.unnamed; id != 0 {
		s.unnamed = 0
		s.own(ctx, node, fmt.Sprint("Lease.LeaseRevoke ID:", id))
	}
}
