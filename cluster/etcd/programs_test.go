package etcd

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/version"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/stores/releases"
	"github.com/whitewater-kv/whitewater/internal/stores/releases/releasestest"
)

// What each client program must answer, one after the other, without revisions. Only what a program supports is sent, and pairs that
// were replaced are expected only of those that tell them.
const programsStory = `
p0 n1 [1ms 2ms] put "a b" 1 -> ok
p0 n1 [1ms 2ms] put "a b" "two \"words\"" -> ok prev=("a b" 1)
p0 n1 [1ms 2ms] get "a b" -> "two \"words\""
p0 n1 [1ms 2ms] get "a b" serializable -> "two \"words\""
p0 n1 [1ms 2ms] get nothing -> absent
p0 n1 [1ms 2ms] cas "a b" "two \"words\"" 3 -> ok prev=("a b" "two \"words\"")
p0 n1 [1ms 2ms] cas "a b" 2 4 -> lost 3
p0 n1 [1ms 2ms] cas nothing 2 4 -> lost absent
p0 n1 [1ms 2ms] put -b 5 -> ok
p0 n1 [1ms 2ms] range "" "\x00" -> ok (-b 5) ("a b" 3) count=2
p0 n1 [1ms 2ms] range a b -> ok ("a b" 3) count=1
p0 n1 [1ms 2ms] range "" "\x00" limit=1 -> ok (-b 5) count=2 more
p0 n1 [1ms 2ms] range "" "\x00" count-only -> ok count=2
p0 n1 [1ms 2ms] txn if {value -b = 5} then {put c 6; get -b} else {get c} -> ok {; (-b 5)}
p0 n1 [1ms 2ms] grant 100 lease=77 -> ok lease=77 ttl=100
p0 n1 [1ms 2ms] keepalive 77 -> ok lease=77 ttl=100
p0 n1 [1ms 2ms] revoke 77 -> ok
p0 n1 [1ms 2ms] revoke 77 -> fail lease not found
p0 n1 [1ms 2ms] delete "a b" -> ok deleted=1 prev=("a b" 3)
p0 n1 [1ms 2ms] delete "" end="\x00" -> ok`

func TestClientPrograms(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it launches several clusters")
	story, err := history.ParseHistory(programsStory)
	if err != nil {
		t.Fatal(err)
	}
	for _, secure := range []bool{false, true} {
		c := launch(t, cluster.Spec{Nodes: 1, TLS: secure})
		for _, p := range ClientPrograms {
			if p.Name == "clientv3-leasing" {
				continue // it writes keys of its own, and some keys twice: see the story etcd-client of the command
			}
			t.Run(p.Name, func(t *testing.T) { tellStory(t, c, p, story.Ops) })
		}
	}
}

func tellStory(t *testing.T, c *cluster.Cluster, p ClientProgram, ops []history.Op) {
	name := p.Name
	var env []string
	if name == "etcdctl" {
		env = []string{"XDG_CACHE_HOME=" + releasestest.CacheHome(t, releases.Version(version.Version), releases.Etcdctl)}
		name += " " + version.Version
	}
	program, ok := FindClient(name)
	if !ok {
		t.Fatalf("%s is not built in", name)
	}
	program.Env = append(program.Env, env...)
	if err := program.Check(t.Context(), p.supports); err != nil {
		t.Fatal(err)
	}
	began := time.Now()
	pool := &clients.Pool{Program: program, Reach: c.Reach, Dir: t.TempDir(), Timeout: 10 * time.Second, Now: func() time.Duration { return time.Since(began) }}
	client, err := pool.Dial(t.Context(), "n1")
	if err != nil {
		t.Fatal(err)
	}
	for _, op := range ops {
		if !slices.Contains(p.supports, op.Request.Kind) {
			continue
		}
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		got := op
		got.Result = client.Do(ctx, op.Request)
		cancel()
		if op.Request.Kind == history.Delete && op.Request.End != "" { // only cleans up
			continue
		}
		if got.Result.Unasked {
			t.Errorf("%v: the link saw no answer", got)
		}
		want := timeless(op, p.tellsPrev)
		if text := timeless(got, p.tellsPrev); text != want {
			t.Errorf("%s\n got %s\nwant %s", p.Name, text, want)
		}
	}
	client.Close()
	var m history.Meta
	if pool.Describe(&m); len(m.ClientFaults)+len(m.ClientNotes) > 0 {
		t.Errorf("%v %v", m.ClientFaults, m.ClientNotes)
	}
}

// timeless is an operation's text without revisions and the like.
func timeless(op history.Op, prev bool) string {
	r := op.Result
	absent := r.Header.Revision != 0 || strings.Contains(op.Request.Key, "nothing")
	r.Header = history.Header{}
	if op.Request.Kind == history.CAS && !r.Succeeded && len(r.KVs) == 0 && absent {
		r.Header.Revision = 1 // tells an absent key from an unknown one
	}
	if !prev {
		r.Prev = nil
	}
	for _, list := range [][]history.KV{r.KVs, r.Prev} {
		for i := range list {
			list[i] = history.KV{Key: list[i].Key, Value: list[i].Value}
		}
	}
	for i := range r.Responses {
		for k, kv := range r.Responses[i].KVs {
			r.Responses[i].KVs[k] = history.KV{Key: kv.Key, Value: kv.Value}
		}
		r.Responses[i].Count = 0
	}
	op.Result = r
	return op.String()
}

// Client programs get what they need to log in to an existing cluster. Those that keep a token get a new one when it's refused.
func TestClientProgramsLogIn(t *testing.T) {
	c, admin, _ := guarded(t, cluster.Spec{})
	theirs, _ := enter(t, c, "", "root", "sesame")
	way, err := theirs.Reach("n1")
	if err != nil {
		t.Fatal(err)
	}
	target := clients.Target{URL: "http://" + way.Endpoint, User: way.User, Password: way.Password, TimeoutMS: 5000}
	for _, open := range []func(clients.Target, []string) (cluster.Client, error){openClientV3, openGateway} {
		client, err := open(target, nil)
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
		put := func() bool {
			return client.Do(bounded(t), history.Request{Kind: history.Put, Key: "b/x", Value: "1"}).Outcome == history.OK
		}
		if !put() {
			t.Error("a put with user and password failed")
		}
		forget(t, admin)
		until(t, "a new login", put)
	}
}
