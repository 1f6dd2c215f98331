//go:build unix

package target

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/places/hosts"
	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
)

// TestMain lets the test's own program be a member: it says who it is, which file it found, and asks its peer when told to.
func TestMain(m *testing.M) {
	if hosts.MaybeServe() {
		return
	}
	if len(os.Args) < 4 || os.Args[1] != "member" {
		os.Exit(m.Run())
	}
	id, address, peers := os.Args[2], os.Args[3], strings.Split(os.Args[4], ",")
	config, _ := os.ReadFile("kv.conf")
	mux := http.NewServeMux()
	mux.HandleFunc("/{$}", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, "%s %s %s", id, os.Getenv("MOOD"), config)
	})
	mux.HandleFunc("/leader", func(w http.ResponseWriter, _ *http.Request) {
		if id != "n2" {
			w.WriteHeader(http.StatusNotFound)
		}
	})
	mux.HandleFunc("/status", func(w http.ResponseWriter, _ *http.Request) { // of a store that counts from 0
		fmt.Fprintf(w, `{"id": %d, "leader": 0, "leads": %t, "members": [0, 1, 2]}`, id[1]-'1', id == "n1")
	})
	mux.HandleFunc("/ask", func(w http.ResponseWriter, _ *http.Request) {
		answer, err := ask(context.Background(), peers[0], "/")
		fmt.Fprint(w, answer, err)
	})
	mux.HandleFunc("/panic", func(http.ResponseWriter, *http.Request) {
		fmt.Println("level=fatal msg=ignored")
		go func() { panic("lost entry 7") }()
	})
	if shutdown := os.Getenv("SHUTDOWN"); shutdown != "" {
		handleSIGTERM(shutdown)
	}
	fmt.Println(http.ListenAndServe(address, mux))
}

// handleSIGTERM gives the member a shutdown that takes a moment. It is "drain", "hang", or the name of a signal of which the member dies.
func handleSIGTERM(shutdown string) {
	stops := make(chan os.Signal, 1)
	signal.Notify(stops, syscall.SIGTERM)
	go func() {
		<-stops
		time.Sleep(200 * time.Millisecond)
		switch shutdown {
		case "hang":
		case "drain":
			fmt.Println("drained; further signals:", len(stops))
			os.Exit(0)
		default: // Go's runtime would catch the signal
			fmt.Println(syscall.Exec("/bin/sh", []string{"sh", "-c", "kill -" + shutdown + " $$"}, nil))
		}
	}()
}

func ask(ctx context.Context, address, path string) (string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+path, nil)
	if err != nil {
		return "", err
	}
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	return string(answer), err
}

func store() *Store {
	return &Store{Name: "test", Command: []string{os.Args[0], "member", "{id}", "{address}", "{peers}"}, Env: map[string]string{"MOOD": "{number} of {nodes}"},
		Files: map[string]string{"kv.conf": "{data} {n1.port}"}, Ports: []string{"client"}, Peers: Peers{Each: "{peer.link}", Join: ","},
		Leader: Probe{HTTP: "/leader"}, Source: []byte("version: 1")}
}

func launch(t *testing.T, s *Store, spec cluster.Spec) (*cluster.Cluster, string) {
	t.Helper()
	spec.Dir = t.TempDir()
	c, err := s.Driver("").Launch(t.Context(), spec)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Close(); err != nil {
			t.Errorf("close: %v", err)
		}
	})
	return c, spec.Dir
}

// Members get what their placeholders stand for, and all levers work: also links between them, because each has an address of its own.
func TestLaunch(t *testing.T) {
	var mu sync.Mutex
	var owned []procs.Owned
	s := store()
	s.Setup = []string{"/bin/sh", "-c", "echo {id} >> tries; test $(wc -l < tries) = 2"}
	c, dir := launch(t, s, cluster.Spec{Nodes: 3, Own: func(kind, what string) error {
		mu.Lock()
		defer mu.Unlock()
		owned = append(owned, procs.Owned{Kind: kind, What: what})
		return nil
	}})
	if tries, err := os.ReadFile(filepath.Join(dir, "nodes", "n1", "tries")); string(tries) != "n1\nn1\n" {
		t.Errorf("the setup ran as %q, %v; want twice, until it succeeded", tries, err)
	}
	_, port, _ := net.SplitHostPort(c.Endpoints["n1"])
	way, err := c.Reach("n2")
	if err != nil {
		t.Fatal(err)
	}
	answer, err := ask(t.Context(), way.Endpoint, "/")
	if want := fmt.Sprintf("n2 2 of 3 %s %s", filepath.Join(dir, "nodes", "n2", "data"), port); answer != want || err != nil {
		t.Errorf("n2 answers %q, %v; want %q", answer, err, want)
	}
	if sent, heard := way.Traffic(); sent == 0 || heard == 0 {
		t.Errorf("traffic of the client: %d sent, %d heard", sent, heard)
	}
	if s := c.Status(t.Context(), "n1"); !s.Up || s.Leader != "n2" || s.State != "running" {
		t.Errorf("status: %+v", s)
	}

	if answer := acrossCut(t, c, "n1", "n2"); !strings.HasPrefix(answer, "n2 ") {
		t.Errorf("n1 heard %q from n2", answer)
	}

	if err := c.Process.Kill(t.Context(), "n2"); err != nil || c.Status(t.Context(), "n2").Up || c.Status(t.Context(), "n1").Leader != "" {
		t.Errorf("killed n2: %v, it is %s, and n1 follows %q", err, c.Process.State("n2"), c.Status(t.Context(), "n1").Leader)
	}
	if err := c.Process.Start(t.Context(), "n2"); err != nil {
		t.Fatal(err)
	}
	for !c.Status(t.Context(), "n2").Up {
		time.Sleep(time.Millisecond)
	}
	if e, err := c.Collect(t.Context()); err != nil || len(e) != 3 || e[1].Restarts != 1 || len(e[1].Exits) != 0 {
		t.Errorf("evidence: %+v, %v", e, err)
	}

	if err := c.Close(); err != nil {
		t.Fatal(err)
	}
	for _, o := range owned {
		if o.Kind == "pid" && procs.Alive(o.What) {
			t.Errorf("left behind: %v", o)
		}
	}
	if len(owned) != 5 {
		t.Errorf("owned: %v; want the family and 4 processes", owned)
	}
	if _, err := os.Stat(filepath.Join(dir, "nodes", "n1", "data")); !os.IsNotExist(err) {
		t.Errorf("the data is still there: %v", err)
	}
	if text, err := os.ReadFile(filepath.Join(dir, SourceFile)); string(text) != "version: 1" {
		t.Errorf("the target file's copy: %q, %v", text, err)
	}
}

// A member's panic is found in its log, and its exit keeps the message and the top of the stack.
func TestPanicIsCollected(t *testing.T) {
	s := store()
	s.Env["GOTRACEBACK"] = "system"
	c, _ := launch(t, s, cluster.Spec{Nodes: 2})
	_, _ = ask(t.Context(), c.Endpoints["n1"], "/panic") // it may die before it answers
	for c.Process.State("n1") == "running" {
		time.Sleep(time.Millisecond)
	}
	e, err := c.Collect(t.Context())
	if err != nil || len(e[0].Crashes) != 1 || len(e[0].Exits) != 1 || len(e[1].Crashes) != 0 {
		t.Fatalf("evidence: %+v, %v", e, err)
	}
	if w := lastwords.Of([]string{e[0].Crashes[0].Line, e[0].Crashes[0].Stack}); w.Signature() != "lost entry … in target.TestMain" {
		t.Errorf("logged: %q", w)
	}
	if w := lastwords.Of(e[0].Exits[0].Tail); len(w.Frames) != 1 || !slices.Contains(e[0].Exits[0].Tail, "panic: lost entry 7") {
		t.Errorf("exit: %q", e[0].Exits[0].Tail)
	}
}

// Without links, clients and members connect directly, and there is no network to break.
func TestDirect(t *testing.T) {
	c, _ := launch(t, store(), cluster.Spec{Nodes: 3, Direct: true})
	way, err := c.Reach("n3")
	if err != nil || way.Endpoint != c.Endpoints["n3"] || way.Members["n1"] != c.Endpoints["n1"] || c.Network != nil {
		t.Errorf("%+v, %v, network %v", way, err, c.Network)
	}
	if _, err := c.Reach("n4"); err == nil {
		t.Error("reached n4")
	}
}

// A member that ends, or never gets ready, is explained by its log and the question that it didn't answer.
func TestLaunchFails(t *testing.T) {
	tier.Slow(t, "it starts many clusters")
	ends := store()
	ends.Command = []string{"/bin/sh", "-c", "echo no such option; exit 2"}
	never := store()
	never.Ready = Probe{HTTP: "/", Contains: "ready to serve"}
	nobody := store()
	nobody.Leader = Probe{Command: []string{"/bin/sh", "-c", "echo follower"}, Contains: "leader"}
	for want, s := range map[string]*Store{
		": its process ended: exit status 2\n  | no such option":      ends,
		` isn't ready: its response doesn't contain "ready to serve"`: never,
		"there is no leader, or more than one":                        nobody,
	} {
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		_, err := s.Driver("").Launch(ctx, cluster.Spec{Nodes: 3, Dir: t.TempDir()})
		cancel()
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// acrossCut cuts a link, has n1 ask its first peer, n2, and mends the link when bytes wait there. It returns the answer.
func acrossCut(t *testing.T, c *cluster.Cluster, from, to history.NodeID) string {
	t.Helper()
	if err := c.Network.Cut(from, to); err != nil {
		t.Fatal(err)
	}
	asked := make(chan string, 1)
	go func() { answer, _ := ask(context.Background(), c.Endpoints["n1"], "/ask"); asked <- answer }()
	for c.Network.Traffic("n1", "n2").Held == 0 {
		time.Sleep(time.Millisecond)
	}
	if err := c.Network.MendAll(); err != nil {
		t.Fatal(err)
	}
	return <-asked
}
