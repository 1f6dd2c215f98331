package etcd

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/workloads"
)

// services are those that a client library can call.
var services = []protoreflect.FullName{"etcdserverpb.KV", "etcdserverpb.Lease", "etcdserverpb.Watch", "v3lockpb.Lock", "v3electionpb.Election",
	"etcdserverpb.Auth", "etcdserverpb.Cluster", "etcdserverpb.Maintenance"}

// unsent are the methods and fields that no workload sends, with the reason. One for a method is also for its fields.
var unsent = map[string]string{
	"KV/RangeStream.sort_order":              "etcd refuses it, because a stream is always sorted by key",
	"KV/RangeStream.sort_target":             "etcd refuses it, because a stream is always sorted by key",
	"KV/RangeStream.min_mod_revision":        "etcd refuses it",
	"KV/RangeStream.max_mod_revision":        "etcd refuses it",
	"KV/RangeStream.min_create_revision":     "etcd refuses it",
	"KV/RangeStream.max_create_revision":     "etcd refuses it",
	"Auth/UserAdd.hashedPassword":            "etcd's own client doesn't send hashed passwords either",
	"Auth/UserAdd.options.no_password":       "such users log in with certificates",
	"Auth/UserChangePassword.hashedPassword": "etcd's own client doesn't send hashed passwords either",
	"Auth/AuthEnable":                        "Whitewater calls it before the load",
	"Cluster/MemberAdd":                      "faults that replace a member call it",
	"Maintenance/Alarm.action":               "the fault `quota` raises and clears alarms",
	"Maintenance/Alarm.alarm":                "the fault `quota` raises and clears alarms",
	"Maintenance/Alarm.memberID":             "the fault `quota` raises and clears alarms",
	"Maintenance/MoveLeader":                 "the fault `move-leader` calls it",
	"Maintenance/Downgrade":                  "the fault `downgrade` calls it",
}

// apiIntroduction is the beginning of docs/maintainers/API.md.
const apiIntroduction = "# Coverage of etcd's API\n\n" +
	"Use this page to find a workload that sends the requests that your application depends on. For example, only `api` sorts a range\n" +
	"(`Range.sort_order`):\n\n" +
	"```\n" +
	"whitewater run --workload api\n" +
	"```\n\n" +
	"A test generates the tables from what the [workloads](../WORKLOADS.md) really send. A field counts as sent if it doesn't have its default value.\n" +
	"A method or message covers all of its fields that aren't listed in another row. The [last table](#answers) lists the [checks](../CHECKING.md)\n" +
	"that judge each response.\n"

// docs/maintainers/API.md lists every field of every request, and the workloads that send it. The client sends what the workloads ask for to a server
// that notes which fields are set.
func TestAPICoverage(t *testing.T) {
	if !tier.Updating() {
		tier.Slow(t, "it draws 4,000 requests from every workload")
	}
	t.Parallel()
	w := &wire{sent: map[string]map[string]bool{}}
	addr := w.serve(t)
	for _, load := range workloads.All {
		if load.Name == "mixed" {
			continue // it sends what the others do
		}
		if load.Name == workloads.ListAppend.Name {
			continue // etcd can't append
		}
		w.by.Store(load.Name)
		s := &system{dials: newDialler(nil), nodes: map[history.NodeID]*node{"n1": {endpoint: addr}}}
		if load.Name == "auth" {
			s.dials.keys = &keyring{name: root, password: root}
		}
		c, err := s.dials.open(address{"tcp", addr}, identity{})
		if err != nil {
			t.Fatal(err)
		}
		alike := map[string]bool{}
		for _, r := range asked(t, load) {
			if text := particular.ReplaceAllString(r.String(), "0"); !alike[text] {
				alike[text] = true
				c.Do(bounded(t), r)
			}
		}
		if load.Watches != nil {
			w.watch(t, s, load.Watches(load.Defaults(workloads.Params{}), "n1", rand.New(rand.NewPCG(1, 1))))
		}
		c.Close()
	}
	const file = "../../docs/maintainers/API.md"
	got := apiIntroduction + w.table(t) + answersTable(t)
	if tier.Updating() {
		if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if want, err := os.ReadFile(file); err != nil || string(want) != got {
		t.Errorf("%s is not up to date (WHITEWATER_UPDATE=1 go test ./cluster/etcd -run TestAPICoverage): %v", file, err)
	}
}

// particular matches the words that differ between requests with the same fields.
var particular = regexp.MustCompile(`[-\w./:@]*\d[-\w./:@]*`)

// asked returns what the workers of a workload ask an in-memory store for, with every operation of its mix.
func asked(t *testing.T, load workloads.Workload) (all []history.Request) {
	synctest.Test(t, func(t *testing.T) {
		c, err := memkv.New(memkv.Options{Seed: 1, Nodes: 1})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		p := workloads.Params{Workers: 4, KeySpace: 30, RangeLimit: min(load.Params.RangeLimit, 20), ValSize: 1, Mix: maps.Clone(load.Params.Mix)}
		for name := range p.Mix {
			p.Mix[name] = cmp.Or(p.Mix[name], 10)
		}
		p = load.Defaults(p)
		var shared any
		if load.Share != nil {
			shared = load.Share(p)
		}
		client := dial(t, c, "n1")
		if load.Setup != nil {
			for _, r := range load.Setup(p) {
				client.Do(t.Context(), r)
				all = append(all, r)
			}
		}
		next, last := make([]workloads.Generator, p.Workers), make([]history.Op, p.Workers)
		for i := range next {
			next[i] = load.New(p, i, shared, rand.New(rand.NewPCG(1, uint64(i))))
		}
		for n := range 4000 { // one after the other, so that every run gives the same result
			i := n % p.Workers
			r, _ := next[i](last[i])
			if r.Kind == history.Pause {
				time.Sleep(time.Duration(r.Wait))
				continue
			}
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			last[i] = history.Op{Request: r, Result: client.Do(ctx, r)}
			cancel()
			all = append(all, r)
		}
	})
	return all
}

// wire is a server that notes which fields of requests are set, and by whom.
type wire struct {
	by   atomic.Value // the workload, as a string
	mu   sync.Mutex
	sent map[string]map[string]bool
}

func (w *wire) serve(t *testing.T) (addr string) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, stream grpc.ServerStream) error {
		path, _ := grpc.MethodFromServerStream(stream)
		method := methodOf(t, path)
		by := w.by.Load().(string)
		for {
			request := dynamicpb.NewMessage(method.Input())
			if err := stream.RecvMsg(request); err != nil {
				return nil
			}
			w.note(by, name(method), name(method), request)
			answer := dynamicpb.NewMessage(method.Output())
			for field, value := range map[protoreflect.Name]any{"created": true, "token": "t"} {
				if f := method.Output().Fields().ByName(field); f != nil {
					answer.Set(f, protoreflect.ValueOf(value))
				}
			}
			if method.Name() == "MemberList" {
				return stream.SendMsg(&pb.MemberListResponse{Header: &pb.ResponseHeader{MemberId: 1}, Members: []*pb.Member{{ID: 1, PeerURLs: []string{"peer"}}}})
			}
			if err := stream.SendMsg(answer); err != nil || !method.IsStreamingClient() {
				return err
			}
		}
	}))
	done := make(chan error)
	go func() { done <- server.Serve(listener) }()
	t.Cleanup(func() { server.Stop(); <-done })
	return listener.Addr().String()
}

// watch opens all watches at the same time, and keeps them open until the server has got all their requests. One that shares its stream is
// canceled before the others, because the last one just closes the stream.
func (w *wire) watch(t *testing.T, s *system, all []history.Watch) {
	var wg sync.WaitGroup
	defer wg.Wait()
	var created atomic.Int64
	var cancelShared context.CancelFunc
	for _, watch := range all {
		watch.Node = "n1"
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		if watch.Stream != 0 {
			cancelShared = cancel
		}
		count := sync.OnceFunc(func() { created.Add(1) })
		wg.Go(func() { _ = s.watch(ctx, watch, func(history.WatchResponse) { count() }) })
	}
	sent := w.by.Load().(string) + " has sent "
	until(t, sent+"all watches", func() bool { return int(created.Load()) == len(all) })
	if slices.ContainsFunc(all, func(watch history.Watch) bool { return watch.Progress }) {
		until(t, sent+"a request for a bookmark", func() bool { return w.got("Watch/Watch.progress_request") })
	}
	if cancelShared != nil {
		cancelShared()
		until(t, sent+"a cancellation", func() bool { return w.got("Watch/Watch.cancel_request.watch_id") })
	}
}

// got reports whether the current workload has set a field.
func (w *wire) got(field string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.sent[field][w.by.Load().(string)]
}

func methodOf(t *testing.T, path string) protoreflect.MethodDescriptor {
	service, method, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	found, err := protoregistry.GlobalFiles.FindDescriptorByName(protoreflect.FullName(service + "." + method))
	if err != nil {
		t.Error(err)
	}
	return found.(protoreflect.MethodDescriptor)
}

func name(m protoreflect.MethodDescriptor) string {
	return string(m.Parent().Name()) + "/" + string(m.Name())
}

// note notes a message and its fields. Those of the requests in a transaction, however deep, count as fields of the transaction.
func (w *wire) note(by, method, at string, message protoreflect.Message) {
	w.sets(by, at)
	message.Range(func(f protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		switch next := below(method, at, f); {
		case f.Message() == nil:
			w.sets(by, next)
		case f.IsList():
			for i := range value.List().Len() {
				w.note(by, method, next, value.List().Get(i).Message())
			}
		default:
			w.note(by, method, next, value.Message())
		}
		return true
	})
}

func (w *wire) sets(by, field string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.sent[field] == nil {
		w.sent[field] = map[string]bool{}
	}
	w.sent[field][by] = true
}

// below names a field of what is at some place in a request.
func below(method, at string, f protoreflect.FieldDescriptor) string {
	if m := f.Message(); m != nil && (m.Name() == "TxnRequest" || m.Name() == "RequestOp") {
		return method
	}
	return at + "." + string(f.Name())
}

// fieldsOf lists a message's fields as note names them.
func fieldsOf(method, at string, message protoreflect.MessageDescriptor) (all []string) {
	for i := range message.Fields().Len() {
		f := message.Fields().Get(i)
		next := below(method, at, f)
		if next != method {
			all = append(all, next)
		}
		if f.Message() != nil && f.Message().Name() != "TxnRequest" {
			all = append(all, fieldsOf(method, next, f.Message())...)
		}
	}
	return all
}

func (w *wire) table(t *testing.T) string {
	var b strings.Builder
	used := map[string]bool{}
	sentBy := map[string]string{} // by row
	for _, service := range services {
		found, err := protoregistry.GlobalFiles.FindDescriptorByName(service)
		if err != nil {
			t.Fatal(err)
		}
		methods := found.(protoreflect.ServiceDescriptor).Methods()
		fmt.Fprintf(&b, "\n## %s\n\n| request | sent by |\n|---|---|\n", service.Name())
		var order []string
		same := map[string][]string{} // rows that are sent by the same workloads, or aren't for the same reason, share a line
		for i := range methods.Len() {
			method := name(methods.Get(i))
			rows := append([]string{method}, fieldsOf(method, method, methods.Get(i).Input())...)
			if _, all := unsent[method]; all && w.sent[method] == nil {
				rows = rows[:1]
			}
			slices.Sort(rows[1:])
			for _, row := range slices.Compact(rows) {
				why, listed := unsent[row]
				used[row] = listed
				by := "none: " + why
				switch sent := w.sent[row]; {
				case sent == nil && !listed:
					t.Errorf("%s is sent by no workload: send it, or give a reason", row)
				case sent != nil && listed:
					t.Errorf("%s is sent by %v, and listed as not sent", row, slices.Sorted(maps.Keys(sent)))
				case !listed:
					by = few(sent)
				}
				sentBy[row] = by
				if parent := strings.TrimSuffix(row, path.Ext(row)); parent != row && sentBy[parent] == by {
					continue
				}
				if same[by] == nil {
					order = append(order, by)
				}
				same[by] = append(same[by], "`"+strings.TrimPrefix(row, string(service.Name())+"/")+"`")
			}
		}
		for _, by := range order {
			fmt.Fprintf(&b, "| %s | %s |\n", strings.Join(same[by], ", "), by)
		}
	}
	for row := range unsent {
		if !used[row] {
			t.Errorf("%s is listed as not sent, and doesn't exist", row)
		}
	}
	return b.String()
}

// few lists up to five workloads.
func few(sent map[string]bool) string {
	all := slices.Sorted(maps.Keys(sent))
	if n := len(all) - 4; n > 1 {
		all = append(all[:4], fmt.Sprintf("%d more", n))
	}
	return strings.Join(all, ", ")
}
