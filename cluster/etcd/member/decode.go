package member

import (
	"bytes"
	"fmt"
	"hash/fnv"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/whitewater-kv/whitewater/history"
)

// announcement is how a put of etcd's second API begins: its method, and the tag of its path. Members before 3.6 write their addresses and
// the cluster's version to the log in this form.
var announcement = []byte("\x12\x03PUT\x1a")

// entry decodes the request in a raft entry. Other entries (elections, membership, versions, alarms) have none.
func entry(e *raftpb.Entry) (history.Entry, error) {
	decoded := history.Entry{Index: e.GetIndex(), Term: e.GetTerm(), Digest: digest(e)}
	if e.GetType() != raftpb.EntryNormal || len(e.GetData()) == 0 {
		return decoded, nil
	}
	var r pb.InternalRaftRequest
	if err := proto.Unmarshal(e.GetData(), &r); err != nil {
		if bytes.Contains(e.GetData(), announcement) {
			return decoded, nil
		}
		return decoded, fmt.Errorf("entry %d: %w", e.GetIndex(), err)
	}
	// The ID of a request starts with the low 16 bits of the ID of the member that proposed it.
	decoded.Request, decoded.Proposer = request(&r), r.GetHeader().GetID()>>48
	return decoded, nil
}

// digest identifies an entry's content: its type and bytes, but not its position.
func digest(e *raftpb.Entry) uint64 {
	h := fnv.New64a()
	h.Write([]byte{byte(e.GetType())})
	h.Write(e.GetData())
	return h.Sum64()
}

func request(r *pb.InternalRaftRequest) *history.Request {
	var q history.Request
	switch {
	case r.GetPut() != nil:
		q = put(r.GetPut())
	case r.GetDeleteRange() != nil:
		q = deletion(r.GetDeleteRange())
	case r.GetRange() != nil:
		q = reading(r.GetRange())
	case r.GetTxn() != nil:
		q = txn(r.GetTxn())
	case r.GetCompaction() != nil:
		q = history.Request{Kind: history.Compact, Revision: r.GetCompaction().GetRevision(),
			Options: options(history.Options{Physical: r.GetCompaction().GetPhysical()})}
	case r.GetLeaseGrant() != nil:
		q = history.Request{Kind: history.Grant, Lease: r.GetLeaseGrant().GetID(), TTL: r.GetLeaseGrant().GetTTL()}
	case r.GetLeaseRevoke() != nil:
		q = history.Request{Kind: history.Revoke, Lease: r.GetLeaseRevoke().GetID()}
	default:
		return nil
	}
	return &q
}

func put(r *pb.PutRequest) history.Request {
	q := history.Request{Kind: history.Put, Key: string(r.GetKey()), Value: string(r.GetValue()), Lease: r.GetLease()}
	if r.GetIgnoreValue() {
		q.Kind = history.Append
	}
	q.Options = options(history.Options{KeepLease: r.GetIgnoreLease()})
	return q
}

// options returns nil if all options are zero.
func options(o history.Options) *history.Options {
	if o == (history.Options{}) {
		return nil
	}
	return &o
}

func deletion(r *pb.DeleteRangeRequest) history.Request {
	key, end := keys(r.GetKey(), r.GetRangeEnd())
	return history.Request{Kind: history.Delete, Key: key, End: end}
}

func reading(r *pb.RangeRequest) history.Request {
	key, end := keys(r.GetKey(), r.GetRangeEnd())
	q := history.Request{Kind: history.Range, Key: key, End: end, Revision: r.GetRevision(), Limit: r.GetLimit(),
		Serializable: r.GetSerializable(), KeysOnly: r.GetKeysOnly(), CountOnly: r.GetCountOnly(), Options: options(history.Options{
			Sort: sorting(r), NoOrder: r.GetSortOrder() == pb.RangeRequest_NONE && r.GetSortTarget() != pb.RangeRequest_KEY, MinMod: r.GetMinModRevision(), MaxMod: r.GetMaxModRevision(), MinCreate: r.GetMinCreateRevision(), MaxCreate: r.GetMaxCreateRevision()})}
	if end == "" && q.Options == nil && q.Limit == 0 && !q.KeysOnly && !q.CountOnly {
		q.Kind = history.Get
	}
	return q
}

// sorting returns the order of a range as Options.Sort has it.
func sorting(r *pb.RangeRequest) string {
	by := strings.ToLower(r.GetSortTarget().String())
	switch {
	case r.GetSortOrder() == pb.RangeRequest_DESCEND:
		return "-" + by
	case r.GetSortOrder() == pb.RangeRequest_NONE && r.GetSortTarget() == pb.RangeRequest_KEY:
		return ""
	}
	return by
}

// keys reverses the driver's form of "all keys", which starts at a zero byte.
func keys(key, end []byte) (string, string) {
	if string(key) == "\x00" && string(end) == "\x00" {
		return "", "\x00"
	}
	return string(key), string(end)
}

func txn(r *pb.TxnRequest) history.Request {
	q := history.Request{Kind: history.Txn, If: compares(r.GetCompare()), Then: steps(r.GetSuccess()), Else: steps(r.GetFailure())}
	if cas, ok := compareAndSwap(q); ok {
		return cas
	}
	return q
}

// compareAndSwap recognizes the transaction that the driver uses for a compare-and-swap.
func compareAndSwap(q history.Request) (history.Request, bool) {
	if len(q.If) != 1 || len(q.Then) != 1 || len(q.Else) != 1 {
		return q, false
	}
	guard, put, get := q.If[0], q.Then[0], q.Else[0]
	ok := guard.Target == "value" && guard.Op == "=" && guard.End == "" && put.Kind == history.Put && !put.MayLease() &&
		get.Kind == history.Get && get.Revision == 0 && put.Key == guard.Key && get.Key == guard.Key
	return history.Request{Kind: history.CAS, Key: put.Key, Expect: guard.Value, Value: put.Value}, ok
}

func steps(ops []*pb.RequestOp) []history.Request {
	var all []history.Request
	for _, op := range ops {
		switch {
		case op.GetRequestPut() != nil:
			all = append(all, put(op.GetRequestPut()))
		case op.GetRequestDeleteRange() != nil:
			all = append(all, deletion(op.GetRequestDeleteRange()))
		case op.GetRequestRange() != nil:
			all = append(all, reading(op.GetRequestRange()))
		case op.GetRequestTxn() != nil:
			all = append(all, txn(op.GetRequestTxn()))
		}
	}
	return all
}

var operators = map[pb.Compare_CompareResult]string{pb.Compare_EQUAL: "=", pb.Compare_NOT_EQUAL: "!=", pb.Compare_LESS: "<", pb.Compare_GREATER: ">"}

func compares(guards []*pb.Compare) []history.Compare {
	var all []history.Compare
	for _, g := range guards {
		c := history.Compare{Op: operators[g.GetResult()]}
		c.Key, c.End = keys(g.GetKey(), g.GetRangeEnd())
		switch g.GetTarget() {
		case pb.Compare_VALUE:
			c.Target, c.Value = "value", string(g.GetValue())
		case pb.Compare_VERSION:
			c.Target, c.Number = "version", g.GetVersion()
		case pb.Compare_MOD:
			c.Target, c.Number = "mod", g.GetModRevision()
		case pb.Compare_CREATE:
			c.Target, c.Number = "create", g.GetCreateRevision()
		case pb.Compare_LEASE:
			c.Target, c.Number = "lease", g.GetLease()
		}
		all = append(all, c)
	}
	return all
}
