package edges

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/program/rpc"
)

// prefix begins all keys. It comes after those of Whitewater's own writes, so a range without an end leaves those alone.
const prefix = "~e/"

// learner stands for the ID of a learner that an earlier request has added. The IDs of the real members are never drawn.
const learner = 7

const (
	// A lease with one of the longLeases doesn't expire during a run. Those that may are left out of lists.
	longTTL, shortLease = 100_000, 9
	// maxItems is the number of operations that a transaction may have.
	maxItems = 128
)

// longText is longer than a key of etcd's database may be.
const longText = "x*40000"

var longLeases = []int64{7, 8, 1, -1, math.MaxInt64, math.MinInt64}

// Requests only meet if they have the same few names, so fields usually get one of these values, by their own names.
var (
	keys       = []string{prefix + "a", prefix + "a", prefix + "b", prefix + "c", prefix + "lock/7", prefix + "lock/8"}
	usualTexts = map[protoreflect.Name][]string{
		"key": keys, "range_end": {"", "", "", prefix + "b", prefix + "d"}, "value": {"v1", "v2"},
		"name": {"x", "y"}, "user": {"x", "y"}, "role": {"x", "y"}, "password": {"secret"},
		"peerURLs": {"http://127.0.0.1:0", "http://127.0.0.2:0"}, // nothing can listen on port 0
	}
	usualNumbers = map[protoreflect.Name][]int64{"ID": {7, 7, 8}, "lease": {0, 7, 8}, "TTL": {longTTL}}

	edgeKeys    = []string{"", prefix, prefix + "\x00", prefix + "a\x00", prefix + "\xff\xff", prefix + "x*40000"}
	edgeTexts   = []string{"", "\x00", "x\x00", "X", "é", longText}
	edgeValues  = []string{"", "\x00", "\xff", "x*40000", "x*1572864"}
	edgeURLs    = []string{"", "x", "http://", "http://127.0.0.1:0/x*40000", "unix://"}
	edgeLengths = []int{0, 0, 2, 2, 2, 2, maxItems, maxItems + 1}
	edgeNumbers = []int64{0, 1, -1, math.MaxInt64, math.MinInt64, math.MaxInt32 + 1, 9_000_000_000}
)

// Draw returns a request for an operation of the workload edges: "read" changes nothing, "call" is any, and "fatal" also has those that are
// known to crash etcd.
func Draw(rng *rand.Rand, operation string) string {
	for {
		method := program.OneOf(rng, Methods()...)
		c := drawCall(rng, method)
		keepServing(c.Request)
		switch changes := len(c.Names()) > 0; {
		case operation != "fatal" && IsFatal(c.Request):
		case operation == "read":
			if !changes {
				return c.String()
			}
		case changes || rng.IntN(max(1, 6-method.Input().Fields().Len())) == 0: // methods without fields would take most of the turns
			return c.String()
		}
	}
}

// IsFatal reports whether a request crashes etcd 3.7.5, as docs/FOUND.md describes. It would hide every bug that comes later in its run.
func IsFatal(request proto.Message) bool {
	switch r := request.(type) {
	case *pb.MemberUpdateRequest:
		return len(r.PeerURLs) == 0 || slices.ContainsFunc(r.PeerURLs, func(url string) bool { return slices.Contains(edgeURLs, url) })
	case *pb.AlarmRequest:
		return pb.AlarmRequest_AlarmAction_name[int32(r.Action)] == ""
	case *pb.AuthUserAddRequest:
		return r.Name == longText
	case *pb.AuthRoleAddRequest:
		return r.Name == longText
	}
	return false
}

// keepServing changes what would rightly keep the cluster from serving.
func keepServing(request proto.Message) {
	switch r := request.(type) {
	case *pb.MemberAddRequest: // a voter that never starts would count toward the quorum
		r.IsLearner = true
	case *pb.AlarmRequest:
		if r.Action == pb.AlarmRequest_ACTIVATE && (r.Alarm == pb.AlarmType_NOSPACE || r.Alarm == pb.AlarmType_CORRUPT) {
			r.Action = pb.AlarmRequest_DEACTIVATE
		}
	case *pb.LeaseGrantRequest:
		if r.TTL < longTTL && slices.Contains(longLeases, r.ID) {
			r.ID = shortLease
		}
	}
}

// drawCall returns a call of a method. Its repetitions, such as "x*40000", aren't expanded.
func drawCall(rng *rand.Rand, method protoreflect.MethodDescriptor) Call {
	d := drawing{Rand: rng, locking: method.ParentFile().Package() != "etcdserverpb"}
	maker := rpc.Maker{Rand: rng, Edgy: program.OneOf(rng, 0, 0, .15, .4), Choices: d.choices, Copies: edgeLengths}
	request := rpc.Blank(method.Input()).Interface()
	if err := prototext.Unmarshal([]byte(maker.Fields(method.Input(), 0)), request); err != nil {
		panic("edges: each drawn value fits its field: " + err.Error())
	}
	return Call{rpc.Call{Method: method, Request: request}}
}

// drawing has the values for the fields of one request.
type drawing struct {
	*rand.Rand
	locking bool // a field "name" names a lock or an election, and not a user or role
}

// choices implements rpc.Maker.Choices.
func (d drawing) choices(f protoreflect.FieldDescriptor, edge bool) []string {
	switch kind := f.Kind(); {
	case kind == protoreflect.StringKind || kind == protoreflect.BytesKind:
		return []string{strconv.Quote(d.text(f, edge))}
	case kind == protoreflect.Int64Kind:
		return []string{fmt.Sprint(d.number(f, edge))}
	case kind == protoreflect.Uint64Kind:
		return []string{fmt.Sprint(uint64(d.number(f, edge)))}
	case kind == protoreflect.BoolKind && edge:
		return []string{"true"}
	case kind == protoreflect.EnumKind && edge:
		return []string{"-1", fmt.Sprint(f.Enum().Values().Len()), fmt.Sprint(math.MaxInt32)}
	}
	return nil
}

func (d drawing) text(f protoreflect.FieldDescriptor, edge bool) string {
	usual, edges := usualTexts[f.Name()], edgeTexts
	switch f.Name() {
	case "name":
		if d.locking {
			usual, edges = []string{prefix + "lock"}, edgeKeys[1:]
		}
	case "key":
		edges = edgeKeys
	case "range_end":
		edges = append([]string{"\x00"}, edgeKeys...)
	case "value":
		edges = edgeValues
	case "peerURLs":
		edges = edgeURLs
	case "role": // a user with that name would let a request turn authentication on
		edges = append([]string{"root"}, edgeTexts...)
	}
	switch {
	case edge:
		return program.OneOf(d.Rand, edges...)
	case usual == nil:
		return ""
	}
	return program.OneOf(d.Rand, usual...)
}

func (d drawing) number(f protoreflect.FieldDescriptor, edge bool) int64 {
	if edge {
		return program.OneOf(d.Rand, edgeNumbers...)
	}
	if usual := usualNumbers[f.Name()]; usual != nil {
		return program.OneOf(d.Rand, usual...)
	}
	return program.OneOf(d.Rand, 0, 0, 0, 1+d.Int64N(3), 1+d.Int64N(60)) // such as a limit, or a revision
}
