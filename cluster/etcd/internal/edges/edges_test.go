package edges

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/whitewater-kv/whitewater/internal/stores/listable"
)

// fieldsOf adds the fields of a message and of those in it. With a value, it only adds those that are set.
func fieldsOf(d protoreflect.MessageDescriptor, m protoreflect.Message, to map[protoreflect.FullName]bool) {
	for i := range d.Fields().Len() {
		f := d.Fields().Get(i)
		if m == nil && to[f.FullName()] || m != nil && !m.Has(f) {
			continue
		}
		switch to[f.FullName()] = true; {
		case f.Message() == nil:
		case m == nil:
			fieldsOf(f.Message(), nil, to)
		case f.IsList():
			fieldsOf(f.Message(), m.Get(f).List().Get(0).Message(), to)
		default:
			fieldsOf(f.Message(), m.Get(f).Message(), to)
		}
	}
}

func TestEveryFieldOfEveryMethodIsDrawn(t *testing.T) {
	all, drawn, called := map[protoreflect.FullName]bool{}, map[protoreflect.FullName]bool{}, map[protoreflect.FullName]bool{}
	rng := rand.New(rand.NewPCG(1, 2))
	for range 10_000 {
		line := Draw(rng, "fatal")
		c, err := Parse(line)
		if err != nil || len(line) > 64<<10 {
			t.Fatalf("%.200s has %d bytes: %v", line, len(line), err)
		}
		called[c.Method.FullName()], called[c.Method.Parent().FullName()] = true, true
		fieldsOf(c.Method.Input(), c.Request.ProtoReflect(), drawn)
		if names := c.Names(); len(names) > 0 && strings.HasPrefix(names[0], "key ") && names[0] != "key " && names[0] < keyFact([]byte(prefix)) {
			t.Errorf("%s may change Whitewater's own keys", line)
		}
	}
	for _, m := range Methods() {
		if fieldsOf(m.Input(), nil, all); !called[m.FullName()] {
			t.Errorf("%s is never called", m.FullName())
		}
	}
	for field := range all {
		if !drawn[field] {
			t.Errorf("%s is never set", field)
		}
	}
	if i := slices.IndexFunc(services, func(s protoreflect.FullName) bool { return !called[s] }); i >= 0 {
		t.Errorf("%s has no descriptor", services[i])
	}
}

// Transactions are drawn with as many operations as etcd allows, and with one more.
func TestListsReachTheirLimit(t *testing.T) {
	rng, lengths := rand.New(rand.NewPCG(1, 2)), map[int]bool{}
	for range 300 {
		lengths[len(drawCall(rng, Methods().Find("KV.Txn")).Request.(*pb.TxnRequest).Success)] = true
	}
	if !lengths[0] || !lengths[maxItems] || !lengths[maxItems+1] {
		t.Errorf("the lengths are %v", lengths)
	}
}

func TestOperationsKeepToTheirRequests(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		if c, _ := Parse(Draw(rng, "read")); len(c.Names()) > 0 {
			t.Fatalf("%.200s isn't a read", c)
		}
		c, _ := Parse(Draw(rng, "call"))
		if add, is := c.Request.(*pb.MemberAddRequest); is && !add.IsLearner || IsFatal(c.Request) {
			t.Fatalf("%.200s would end the run", c)
		}
	}
}

func TestNames(t *testing.T) {
	for _, c := range []struct {
		line        string
		may, mayNot string
	}{
		{`KV.DeleteRange key:"~e/a" range_end:"~e/c"`, "key ~e/b", "key ~e/c"},
		{`KV.Txn failure:{request_txn:{success:{request_delete_range:{key:"~e/b" range_end:"\0"}}}}`, "key ~e/\xff\xff", "key ~e/a"},
		{`KV.Put key:"~e/x*50000"`, keyFact([]byte("~e/" + strings.Repeat("x", 50000))), keyFact([]byte("~e/" + strings.Repeat("x", 40000)))},
		{`Cluster.MemberUpdate ID:7`, learnerFact + addresses, learnerFact + votes},
		{`Auth.UserDelete name:"x"`, `user "x" has role "y"`, `user "x\x00"`},
		{`Lease.LeaseRevoke ID:7`, "lease 7", "lease 77"},
	} {
		call, err := Parse(c.line)
		if err != nil || !call.Names().Explain(listable.Change{Name: c.may}) || call.Names().Explain(listable.Change{Name: c.mayNot}) {
			t.Errorf("%s names %q: %v", c.line, call.Names(), err)
		}
	}
}

func TestBadLines(t *testing.T) {
	for line, want := range map[string]string{
		"KV.Get": `unknown method "KV.Get"`, `KV.Put kee:"a"`: "the request of KV.Put", "": "unknown method",
		`KV.Put key:"x*99999999999999999999"`:      "too many characters",
		`KV.Put key:"x*9000000" value:"x*9000000"`: "too many characters",
	} {
		if _, err := Parse(line); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", line, err, want)
		}
	}
}

// A line is an error, or a call whose own text can be read again.
func FuzzCall(f *testing.F) {
	for _, seed := range []string{`KV.Put key:"a" value:"\x00"`, `KV.Txn success:{request_range:{key:"a"}}`, "Lease.LeaseGrant TTL:-1", "KV"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, line string) {
		if call, err := Parse(line); err == nil {
			if _, err := Parse(call.String()); err != nil {
				t.Errorf("%q became %q: %v", line, call, err)
			}
		}
	})
}
