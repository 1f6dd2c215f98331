package clients

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients/program"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

// TestMain lets the test's own program be the client program, which behaves as the variable says.
func TestMain(m *testing.M) {
	manner := os.Getenv("TEST_CLIENT")
	if manner == "" {
		tier.MostlyWaiting()
		os.Exit(m.Run())
	}
	if manner == "capable" {
		program.Main(capable())
		return
	}
	if manner == "sessions" {
		program.Main(withSessions())
		return
	}
	if manner == "rude" {
		fmt.Println("Hello!")
		return
	}
	if manner == "small buffer" {
		fmt.Println(`{"type":"ready","version":1,"supports":["write"]}`)
		for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		}
		return
	}
	if manner == "sequential" {
		fmt.Println(`{"type":"ready","version":1,"supports":["write"]}`)
		for decoder := json.NewDecoder(os.Stdin); decoder.More(); {
			var request struct{ Index *int }
			if decoder.Decode(&request) == nil && request.Index != nil {
				<-time.After(time.Second)
				fmt.Printf(`{"index":%d,"type":"info","error":"timeout"}`+"\n", *request.Index)
			}
		}
		return
	}
	var requests io.Reader = os.Stdin
	if manner == "behind" {
		requests = behind{}
	}
	err := Serve(requests, os.Stdout, []history.Kind{history.Get, history.Put}, false, func(t Target) (cluster.Client, error) {
		return &odd{manner: manner, values: map[string]string{}}, nil
	})
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	if lingering.Load() {
		<-time.After(3 * time.Second)
	}
}

// lingering makes the program slow to exit, as a busy machine does.
var lingering atomic.Bool

// behind stops reading for a while when a request is for the key "busy".
type behind struct{}

func (behind) Read(p []byte) (int, error) {
	n, err := os.Stdin.Read(p)
	if strings.Contains(string(p[:n]), "busy") {
		<-time.After(1500 * time.Millisecond)
	}
	return n, err
}

// odd keeps its own values, and does something odd when asked for the key of that name.
type odd struct {
	manner string
	mu     sync.Mutex
	values map[string]string
}

func (o *odd) Do(ctx context.Context, r history.Request) history.Result {
	switch r.Key {
	case "crash":
		fmt.Fprintln(os.Stderr, "panic: a nil channel")
		os.Exit(3)
	case "linger":
		lingering.Store(true)
	case "hang":
		<-time.After(time.Hour)
	case "late":
		<-ctx.Done()
		<-time.After(time.Second)
	case "noise":
		fmt.Println("connecting…")
	case "lost":
		return history.Result{Error: "connection reset"}
	case "twice":
		fmt.Println(`{"index":0,"type":"ok"}`)
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if r.Kind == history.Put {
		o.values[r.Key] = r.Value
		return history.Result{Outcome: history.OK}
	}
	return history.Result{Outcome: history.OK, KVs: []history.KV{{Key: r.Key, Value: o.values[r.Key]}}}
}

func (o *odd) Close() error { return nil }

func self(manner string) Program {
	return Program{Name: manner, Path: os.Args[0], Env: []string{"TEST_CLIENT=" + manner}}
}

// pool has a client at a member that has sent nothing so far.
func pool(t *testing.T) (*Pool, cluster.Client) { return poolOf(t, "odd") }

func poolOf(t *testing.T, manner string) (*Pool, cluster.Client) {
	began := time.Now()
	c := &Pool{Program: self(manner), Dir: t.TempDir(), Timeout: time.Second, Now: func() time.Duration { return time.Since(began) },
		Reach: func(history.NodeID) (cluster.Way, error) {
			return cluster.Way{Endpoint: "127.0.0.1:1", Traffic: func() (sent, heard int64) { return 0, 0 }}, nil
		}}
	client, err := c.Dial(t.Context(), "n1")
	if err != nil {
		t.Fatal(err)
	}
	return c, client
}

func do(t *testing.T, c cluster.Client, text string) string {
	t.Helper()
	r, err := history.ParseRequest(text)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	res := c.Do(ctx, r)
	return strings.TrimSpace(fmt.Sprint(res.Outcome, " ", res.Error))
}

// A client that is behind with its requests hasn't violated the protocol, and still gets whole lines.
func TestBehind(t *testing.T) {
	t.Parallel()
	pool, client := poolOf(t, "behind")
	if got := do(t, client, "put busy "+strings.Repeat("x", 300_000)); got != "unknown deadline exceeded" {
		t.Errorf("a request that doesn't fit into the pipe: %s", got)
	}
	for tries := 0; do(t, client, "get busier") != "ok"; tries++ {
		if tries == 30 {
			t.Fatal("the client doesn't answer any more")
		}
	}
	client.Close()
	var m history.Meta
	pool.Describe(&m)
	expect(t, "fault", "", m.ClientFaults)
	expect(t, "note", "did not read a request in time", m.ClientNotes)
}

// A program that is still working off abandoned requests isn't blamed for not exiting. TestConduct has one that really hangs.
func TestBacklogAtTheEnd(t *testing.T) {
	t.Parallel()
	pool, client := poolOf(t, "sequential")
	pool.Program.exitTimeout = time.Millisecond
	for range 100 {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
		client.Do(ctx, history.Request{Kind: history.Put, Key: "x", Value: "1"})
		cancel()
	}
	client.Close()
	var m history.Meta
	pool.Describe(&m)
	expect(t, "fault", "", m.ClientFaults)
	if notes := fmt.Sprint(m.ClientNotes); !strings.Contains(notes, readLate) {
		t.Errorf("the notes are %s", notes)
	}
}

// A program that reads with a default bufio.Scanner exits at the first long line. The report names that line.
func TestLongLine(t *testing.T) {
	t.Parallel()
	pool, client := poolOf(t, "small buffer")
	res := client.Do(t.Context(), history.Request{Kind: history.Put, Key: "x", Value: strings.Repeat("x", 1400<<10)})
	if res.Error != "the client program exited" {
		t.Errorf("got %+v", res)
	}
	client.Close()
	var m history.Meta
	pool.Describe(&m)
	expect(t, "fault", "request line of 1.4 MiB, which may be too long", m.ClientFaults)
}

// A client that violates the protocol costs the operations concerned, never the run, and is reported with its reason.
func TestConduct(t *testing.T) {
	for _, c := range []struct{ key, outcome, fault, note string }{
		{"x", "ok", "", ""},
		{"linger", "ok", "", ""},
		{"crash", "unknown the client program exited", "ended by itself: exit status 3, with requests unanswered; it wrote: panic: a nil channel", ""},
		{"hang", "unknown deadline exceeded", "did not exit when its input was closed, and was killed", ""},
		{"late", "unknown deadline exceeded", "", "responded after the operation's timeout"},
		{"noise", "ok", `malformed response: column 1: expected '{', found "connecting…"`, ""},
		{"twice", "ok", "answered a request twice", ""},
	} {
		t.Run(c.key, func(t *testing.T) {
			t.Parallel()
			pool, client := pool(t)
			if got := do(t, client, "put first 1"); got != "ok" {
				t.Fatalf("the first request: %s", got)
			}
			if got := do(t, client, "put "+c.key+" 1"); got != c.outcome {
				t.Errorf("outcome %q, want %q", got, c.outcome)
			}
			for got := ""; got != "ok"; got = do(t, client, "get first") { // by a new process, if the old one has ended
				if t.Context().Err() != nil || got != "" && !strings.HasPrefix(got, "fail not sent") {
					t.Fatalf("afterwards: %s", got)
				}
			}
			if c.key == "late" {
				do(t, client, "get hang") // takes long enough for the late answer
			}
			if c.key == "hang" || c.key == "late" { // the program will never exit
				pool.Program.exitTimeout = time.Millisecond
			}
			client.Close()
			var m history.Meta
			pool.Describe(&m)
			expect(t, "fault", c.fault, m.ClientFaults)
			expect(t, "note", c.note, m.ClientNotes)
			if m.Client != "odd" || m.ClientCPU <= 0 {
				t.Errorf("client %q, processor time %v", m.Client, m.ClientCPU)
			}
		})
	}
}

func expect(t *testing.T, what, want string, got []string) {
	t.Helper()
	text := strings.Join(got, "\n")
	if want == "" && text != "" && !strings.Contains(text, "was killed") || !strings.Contains(text, want) {
		t.Errorf("%s: %q, want %q", what, text, want)
	}
}

// An answer without a word from the member is marked: only the links can know that.
func TestUnasked(t *testing.T) {
	_, client := pool(t)
	defer client.Close()
	if res := client.Do(t.Context(), history.Request{Kind: history.Get, Key: "x"}); !res.Unasked {
		t.Errorf("%+v is not marked", res)
	}
}

// A request of unknown outcome has failed if the member accepted none of the client's connections: again, only the links know that.
func TestUndelivered(t *testing.T) {
	for _, c := range []struct {
		name                string
		refused, open, sent int64 // between call and answer
		want                string
	}{
		{"refused", 1, 0, 0, "fail not sent: the member accepts no connection"},
		{"another connection is open", 1, 1, 0, "unknown connection reset"},
		{"something was sent before", 1, 0, 20, "unknown connection reset"},
		{"the connection broke", 0, 0, 0, "unknown connection reset"},
	} {
		calls := int64(0) // nothing has happened before the call
		pool, first := pool(t)
		first.Close()
		pool.Reach = func(history.NodeID) (cluster.Way, error) {
			return cluster.Way{Endpoint: "127.0.0.1:1",
				Traffic: func() (int64, int64) { return calls * c.sent, 0 },
				Refused: func() (int64, int64) { calls++; return (calls - 1) * c.refused, c.open }}, nil
		}
		client, err := pool.Dial(t.Context(), "n1")
		if err != nil {
			t.Fatal(err)
		}
		if got := do(t, client, "put lost 1"); got != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
		client.Close()
	}
}

// A program that is closed waits for the next caller at the same member, until CloseIdle ends it.
func TestIdle(t *testing.T) {
	c, first := pool(t)
	first.Close()
	for _, node := range []history.NodeID{"n1", "n1", "n2"} {
		client, err := c.DialBest(t.Context(), node)
		if err != nil {
			t.Fatal(err)
		}
		if got := do(t, client, "put x 1"); got != "ok" {
			t.Errorf("at %s: %s", node, got)
		}
		client.Close()
	}
	if c.count != 3 { // with the first one
		t.Errorf("%d programs were started, want 3", c.count)
	}
	c.CloseIdle()
	var m history.Meta
	if c.Describe(&m); len(m.ClientFaults) > 0 || len(m.ClientNotes) > 0 {
		t.Errorf("%q, %q", m.ClientFaults, m.ClientNotes)
	}
}

// A program that can't send what a workload needs is refused, and so is one that doesn't speak the protocol.
func TestCheck(t *testing.T) {
	for _, c := range []struct {
		program Program
		needs   []history.Kind
		want    string
	}{
		{self("odd"), []history.Kind{history.Get, history.Put}, ""},
		{self("odd"), []history.Kind{history.Get, history.CAS, history.Txn}, "it doesn't support cas, txn; it supports read, write"},
		{self("rude"), nil, `expected {"type":"ready",…}, got "Hello!"`},
		{Program{Name: "true", Path: "/bin/sh", Args: []string{"-c", "echo no such module >&2"}}, nil, "it exited without writing to stdout"},
		{Program{Name: "absent", Path: "/nonexistent/client"}, nil, "no such file"},
	} {
		err := c.program.Check(t.Context(), c.needs)
		if c.want == "" && err != nil || c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s: %v, want %q", c.program.Name, err, c.want)
		}
	}
}

// A program that isn't concurrent is only free for the next request when it has answered the last one, however late that is.
func TestNoRequestWaitsInThePipe(t *testing.T) {
	p, other := poolOf(t, "behind")
	other.Close()
	p.Timeout = time.Minute
	c, err := p.DialLoad(t.Context(), "n1")
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if got := do(t, c, "get busy"); !strings.Contains(got, "deadline exceeded") || len(c.(*client).late) > 0 {
		t.Errorf("got %q while the program was still busy with %v", got, c.(*client).late)
	}
}
