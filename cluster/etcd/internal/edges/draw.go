package edges

import (
	"math"
	"math/rand/v2"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/program/rpc"
)

// Prefix begins all keys. It comes after those of Whitewater's own writes, so a range without an end leaves those alone.
const Prefix = "~e/"

// Learner stands for the ID of a learner that an earlier request has added. The IDs of the real members are never drawn.
const Learner = 7

const (
	// A lease with one of the longLeases doesn't expire during a run. Those that may are left out of lists.
	longTTL, shortLease = 100_000, 9
	// mostDepth is that of nested messages, and mostItems one more than a transaction may have.
	mostDepth, mostItems = 5, 129
)

// longText is longer than a key of etcd's database may be.
const longText = "x*40000"

var longLeases = []int64{7, 8, 1, -1, math.MaxInt64, math.MinInt64}

// Requests only meet if they have the same few names, so fields usually get one of these values, by their own names.
var (
	keys       = []string{Prefix + "a", Prefix + "a", Prefix + "b", Prefix + "c", Prefix + "lock/7", Prefix + "lock/8"}
	usualTexts = map[protoreflect.Name][]string{
		"key": keys, "range_end": {"", "", "", Prefix + "b", Prefix + "d"}, "value": {"v1", "v2"},
		"name": {"x", "y"}, "user": {"x", "y"}, "role": {"x", "y"}, "password": {"secret"},
		"peerURLs": {"http://127.0.0.1:0", "http://127.0.0.2:0"}, // nothing can listen on port 0
	}
	usualNumbers = map[protoreflect.Name][]int64{"ID": {7, 7, 8}, "lease": {0, 7, 8}, "TTL": {longTTL}}

	edgeKeys    = []string{"", Prefix, Prefix + "\x00", Prefix + "a\x00", Prefix + "\xff\xff", Prefix + "x*40000"}
	edgeTexts   = []string{"", "\x00", "x\x00", "X", "é", longText}
	edgeValues  = []string{"", "\x00", "\xff", "x*40000", "x*1572864"}
	edgeURLs    = []string{"", "x", "http://", "http://127.0.0.1:0/x*40000", "unix://"}
	edgeNumbers = []int64{0, 1, -1, math.MaxInt64, math.MinInt64, math.MaxInt32 + 1, 9_000_000_000}
)

// Draw returns a request for an operation of the workload edges: "read" changes nothing, "call" is any, and "fatal" also has those that are
// known to crash etcd.
func Draw(rng *rand.Rand, operation string) string {
	for {
		method := Methods()[rng.IntN(len(Methods()))]
		d := drawing{Rand: rng, edgy: program.OneOf(rng, 0, 0, .15, .4), locking: method.ParentFile().Package() != "etcdserverpb"}
		c := Call{rpc.Call{Method: method, Request: d.message(method.Input(), 0).Interface()}}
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

type drawing struct {
	*rand.Rand
	edgy    float64 // the chance that a field is at an edge
	locking bool    // a name is that of a lock or an election
}

func (d drawing) atEdge() bool { return d.Float64() < d.edgy }

func (d drawing) message(of protoreflect.MessageDescriptor, depth int) protoreflect.Message {
	m := rpc.Blank(of)
	for i := range of.Fields().Len() {
		switch f := of.Fields().Get(i); {
		case f.ContainingOneof() != nil && m.WhichOneof(f.ContainingOneof()) != nil && d.IntN(f.Index()+1) > 0: // an earlier one stays
		case f.Kind() == protoreflect.MessageKind && (depth == mostDepth || d.atEdge()):
		case f.IsList():
			d.fill(m.Mutable(f).List(), f, depth)
		default:
			m.Set(f, d.value(f, depth))
		}
	}
	return m
}

func (d drawing) fill(list protoreflect.List, f protoreflect.FieldDescriptor, depth int) {
	if !d.atEdge() {
		for range program.OneOf(d.Rand, 0, 1, 1, 1, 2) {
			list.Append(d.value(f, depth))
		}
		return
	}
	copies := program.OneOf(d.Rand, 0, 2, 2)
	if depth == 0 && d.IntN(4) == 0 {
		copies, depth, d.edgy = program.OneOf(d.Rand, mostItems-1, mostItems), mostDepth-2, 0
	}
	for item := d.value(f, depth); list.Len() < copies; {
		list.Append(item)
	}
}

func (d drawing) value(f protoreflect.FieldDescriptor, depth int) protoreflect.Value {
	switch f.Kind() {
	case protoreflect.MessageKind:
		return protoreflect.ValueOfMessage(d.message(f.Message(), depth+1))
	case protoreflect.BoolKind:
		return protoreflect.ValueOfBool(d.IntN(5) == 0 || d.atEdge())
	case protoreflect.EnumKind:
		values := f.Enum().Values()
		if d.atEdge() {
			return protoreflect.ValueOfEnum(program.OneOf(d.Rand, -1, protoreflect.EnumNumber(values.Len()), math.MaxInt32))
		}
		return protoreflect.ValueOfEnum(values.Get(d.IntN(values.Len())).Number())
	case protoreflect.StringKind:
		return protoreflect.ValueOfString(d.text(f))
	case protoreflect.BytesKind:
		return protoreflect.ValueOfBytes([]byte(d.text(f)))
	case protoreflect.Uint64Kind:
		return protoreflect.ValueOfUint64(uint64(d.number(f)))
	case protoreflect.Int64Kind:
		return protoreflect.ValueOfInt64(d.number(f))
	}
	return f.Default() // a test says if the API has another kind
}

func (d drawing) text(f protoreflect.FieldDescriptor) string {
	usual, edges := usualTexts[f.Name()], edgeTexts
	switch f.Name() {
	case "name":
		if d.locking {
			usual, edges = []string{Prefix + "lock"}, edgeKeys[1:]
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
	if d.atEdge() {
		return program.OneOf(d.Rand, edges...)
	}
	return program.OneOf(d.Rand, append(slices.Clip(usual), "")[:max(1, len(usual))]...)
}

func (d drawing) number(f protoreflect.FieldDescriptor) int64 {
	if d.atEdge() {
		return program.OneOf(d.Rand, edgeNumbers...)
	}
	if usual := usualNumbers[f.Name()]; usual != nil {
		return program.OneOf(d.Rand, usual...)
	}
	return program.OneOf(d.Rand, 0, 0, 0, 1+d.Int64N(3), 1+d.Int64N(60)) // such as a limit, or a revision
}
