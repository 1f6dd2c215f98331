//go:build unix

package main

import (
	"errors"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

const (
	runningFile   = "version: 1\napi: http\nread: GET /kv/{key}\nwrite: PUT /kv/{key} {value}\n"
	runningDelete = "delete: DELETE /kv/{key}\n"
	runningBench  = "bench bench-puts --target kv.yaml -q --no-claims --clients 2 --timeout 1m --key-space-size 20 "
)

// userData has keys that a benchmark and its trial would use in an empty store.
var userData = map[string]string{"whitewater": "mine", "b/000001": "mine", "bz2f000001": "mine"}

// runningStore is an HTTP store that fails the test if it gets anything but a request for a key without slashes. It drops requests
// whose query it has seen before, and refuses to delete an absent key.
type runningStore struct {
	url  string
	busy chan struct{} // closed when the trial must be over

	mu     sync.Mutex
	keys   map[string]string
	writes int
}

func startRunningStore(t *testing.T) *runningStore {
	s := &runningStore{keys: maps.Clone(userData), busy: make(chan struct{})}
	seen := map[string]bool{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		s.mu.Lock()
		defer s.mu.Unlock()
		duplicate := r.URL.RawQuery != "" && seen[r.URL.RawQuery]
		seen[r.URL.RawQuery] = true
		switch key := strings.TrimPrefix(r.URL.Path, "/kv/"); {
		case strings.Contains(key, "/"):
			t.Errorf("the store got %s %s", r.Method, r.URL)
		case duplicate:
		case r.Method == http.MethodPut:
			s.keys[key] = string(body)
			s.writes++
			if s.writes == 50 {
				close(s.busy)
			}
		case r.Method == http.MethodDelete && s.keys[key] == "":
			http.Error(w, "no such key", http.StatusBadRequest)
		case r.Method == http.MethodDelete:
			delete(s.keys, key)
		case s.keys[key] == "":
			w.WriteHeader(http.StatusNotFound)
		default:
			io.WriteString(w, s.keys[key])
		}
	}))
	t.Cleanup(server.Close)
	s.url = server.URL
	return s
}

func (s *runningStore) contents() (keys map[string]string, writes int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.keys), s.writes
}

func (s *runningStore) expectUnchanged(t *testing.T) {
	t.Helper()
	if keys, _ := s.contents(); !maps.Equal(keys, userData) {
		t.Errorf("the store has %v, want %v", keys, userData)
	}
}

// workspace is a directory with the target file kv.yaml.
type workspace struct {
	t   *testing.T
	dir string
	env []string
}

func newWorkspace(t *testing.T, targetFile string) *workspace {
	w := &workspace{t: t, dir: t.TempDir()}
	w.env = slices.DeleteFunc(os.Environ(), func(pair string) bool {
		return strings.HasPrefix(pair, "WHITEWATER_") || strings.HasPrefix(pair, "GITHUB_")
	})
	w.write("kv.yaml", targetFile)
	return w
}

func (w *workspace) write(name, text string) {
	if err := os.WriteFile(filepath.Join(w.dir, name), []byte(text), 0o600); err != nil {
		w.t.Fatal(err)
	}
}

func (w *workspace) command(args string) *exec.Cmd {
	cmd := exec.CommandContext(w.t.Context(), "whitewater", strings.Fields(args)...)
	cmd.Dir, cmd.Env = w.dir, w.env
	return cmd
}

// expect runs Whitewater, and checks its exit code and its output.
func (w *workspace) expect(code int, args, words string) {
	w.t.Helper()
	cmd := w.command(args)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != code || !strings.Contains(strings.Join(strings.Fields(string(out)), " "), words) {
		w.t.Errorf("whitewater %s: %v, want exit code %d and %q:\n%s", args, err, code, words, out)
	}
}

func TestRunningStore(t *testing.T) {
	t.Parallel()
	s := startRunningStore(t)
	w := newWorkspace(t, runningFile+runningDelete+"init: PUT /init\nafter-start: PUT /started\nsnapshot: PUT /snapshot\n"+
		"append: POST /lists/{key} {value}\nread-list: GET /lists/{key}\n")
	bench := runningBench + "--total 200 --endpoints " + s.url
	w.expect(0, "target validate kv.yaml", "only works with bench --endpoints")
	w.expect(64, "run --target kv.yaml", "missing command")
	w.expect(64, bench, "needs --allow-writes")
	w.expect(64, "bench --target kv.yaml --prefix b/ --endpoints "+s.url, "reading existing keys needs etcd's API")
	bench += " --allow-writes"
	w.expect(64, bench+" --user me:secret", "--user would have no effect")
	w.expect(64, bench+" --target-leader", "name only the leader")
	w.expect(64, bench+" --endpoints "+s.url, "listed twice")
	w.expect(5, bench+" --quota 1KiB", "the load wasn't started")
	if _, writes := s.contents(); writes > 0 {
		t.Errorf("refused benchmarks sent %d writes", writes)
	}
	w.expect(0, bench, "already running at")
	w.expect(0, bench+" --quota 2MiB", "already running at")
	w.expect(5, strings.Replace(bench, "--total 200", "--rate 0 --duration 10m", 1)+" --quota 2MiB", "the load ended early")
	w.expect(0, "cleanup", "nothing to clean up")
	s.expectUnchanged(t)

	w.write("kv.yaml", runningFile+runningDelete+"command: [store]\nenv: { LICENSE: '{env.ONLY_FOR_THE_LAUNCH}' }\n")
	w.expect(0, strings.Replace(bench, "--key-space-size 20", "--workload register", 1), "already running at")
	s.expectUnchanged(t)

	w.write("kv.yaml", runningFile+"init: PUT /init\ndelete: DELETE /kv/{key}?{init.token}\n")
	w.expect(64, bench, "init requests aren't sent to an existing cluster")

	w.write("kv.yaml", runningFile)
	for range 2 {
		w.expect(0, bench, "keys stay in the store; they start with whitewater")
	}
}

func TestRunningStoreAcceptsSpelledOutDefaults(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t, runningFile+runningDelete)
	bench := runningBench + "--total 200 --allow-writes --endpoints " + startRunningStore(t).url
	w.expect(0, bench+" --tls=false --net=false --keep failed --unsafe-no-fsync=false --snapshot-count 0", "already running at")
	for _, flag := range []string{"--keep always", "--nodes 3", "--direct=false"} {
		w.expect(64, bench+" "+flag, "cannot be used with --endpoints")
	}
}

func TestRunningStoreThatDropsDuplicates(t *testing.T) {
	t.Parallel()
	for _, numbers := range []string{"{request}", "{client}-{sequence}"} {
		s := startRunningStore(t)
		w := newWorkspace(t, strings.ReplaceAll(runningFile+runningDelete, "{key}", "{key}?id="+numbers))
		for range 2 {
			w.expect(0, runningBench+"--total 200 --allow-writes --endpoints "+s.url, "already running at")
			s.expectUnchanged(t)
		}
	}
}

func TestRunningStoreAfterSignal(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it waits for two benchmarks")
	for signal, cleanupSays := range map[syscall.Signal]string{syscall.SIGINT: "nothing to clean up", syscall.SIGKILL: "removed from http://"} {
		s, w := startRunningStore(t), newWorkspace(t, runningFile+runningDelete)
		cmd := w.command(runningBench + "--rate 100/s --duration 10m --allow-writes --endpoints " + s.url)
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		ended := make(chan error)
		go func() { ended <- cmd.Wait() }()
		select {
		case <-s.busy:
		case err := <-ended:
			t.Fatalf("the benchmark ended by itself: %v", err)
		}
		cmd.Process.Signal(signal)
		<-ended
		w.expect(0, "cleanup", cleanupSays)
		s.expectUnchanged(t)
	}
}

func TestRunningStoreInterruptedInThePreload(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it waits for a paced preload")
	s, w := startRunningStore(t), newWorkspace(t, runningFile+runningDelete)
	cmd := w.command("bench bench-reads --target kv.yaml -q --rate 100/s --allow-writes --endpoints " + s.url)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	eventually(t, func() error {
		if _, writes := s.contents(); writes < 50 {
			return errors.New("the preload hasn't begun")
		}
		return nil
	})
	cmd.Process.Signal(os.Interrupt)
	if err := cmd.Wait(); cmd.ProcessState.ExitCode() != 130 {
		t.Errorf("got %v, want exit code 130", err)
	}
	s.expectUnchanged(t)
}

// A benchmark that wasn't let in leaves nothing for the cleanup, which wouldn't be let in either.
func TestRunningStoreRefusesAll(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it waits until the trial gives up")
	for want, handler := range map[string]http.HandlerFunc{
		"check the credentials": func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) },
		"answer: 401":           func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusUnauthorized) },
		"whether they need TLS": func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) },
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			server := httptest.NewServer(handler)
			defer server.Close()
			w := newWorkspace(t, runningFile+runningDelete)
			w.expect(5, runningBench+"--total 200 --allow-writes --endpoints "+server.URL, want)
			w.expect(0, "cleanup", "nothing to clean up")
		})
	}
}

func TestRunningStoreWithAWrongDelete(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it waits until the trial gives up")
	s, w := startRunningStore(t), newWorkspace(t, runningFile+"delete: GET /kv/{key}\n")
	w.expect(5, runningBench+"--total 200 --allow-writes --endpoints "+s.url, "are still on")
	w.write("kv.yaml", runningFile+runningDelete)
	w.expect(0, "cleanup", "removed from")
	s.expectUnchanged(t)
}

func TestRunningStoreGetsAWrongPasswordAtMostTwice(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it waits until the trial gives up")
	var logins atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		logins.Add(1)
		w.WriteHeader(http.StatusUnauthorized)
	}))
	defer server.Close()
	w := newWorkspace(t, strings.ReplaceAll(runningFile+runningDelete, "{key}", "{key}?{login}")+"login: POST /login\n")
	w.expect(5, runningBench+"--total 200 --allow-writes --endpoints "+server.URL, "the login failed")
	if logins.Load() > 2 {
		t.Errorf("the store got %d logins", logins.Load())
	}
}

// behind returns the URL of a proxy for the store. intercept sees each request first, and may serve it with forward.
func (s *runningStore) behind(t *testing.T, intercept func(w http.ResponseWriter, r *http.Request, forward http.Handler)) string {
	address, err := url.Parse(s.url)
	if err != nil {
		t.Fatal(err)
	}
	forward := httputil.NewSingleHostReverseProxy(address)
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { intercept(w, r, forward) }))
	t.Cleanup(proxy.Close)
	return proxy.URL
}

// One write of the preload and one delete are throttled, and another write takes effect although it seems to fail.
func TestRunningStoreRetriesOutsideOfTheLoad(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it waits for late writes")
	s, w := startRunningStore(t), newWorkspace(t, runningFile+runningDelete)
	var puts, deletes atomic.Int64
	proxy := s.behind(t, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		number := int64(0)
		if count := map[string]*atomic.Int64{http.MethodPut: &puts, http.MethodDelete: &deletes}[r.Method]; count != nil {
			number = count.Add(1)
		}
		switch number {
		case 20:
			w.Header().Set("Retry-After", "1")
			w.WriteHeader(http.StatusTooManyRequests)
		case 25:
			forward.ServeHTTP(httptest.NewRecorder(), r)
			w.WriteHeader(http.StatusGatewayTimeout)
		default:
			forward.ServeHTTP(w, r)
		}
	})
	w.expect(0, strings.Replace(runningBench, "puts", "reads", 1)+"--total 200 --allow-writes --endpoints "+proxy, "2 in the preload")
	s.expectUnchanged(t)
}

// A write times out, and takes effect right after the cleanup has deleted its key.
func TestRunningStoreWithALateWrite(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it waits for late writes")
	s, w := startRunningStore(t), newWorkspace(t, runningFile+runningDelete)
	var puts atomic.Int64
	var late atomic.Value // its path
	var applied atomic.Bool
	proxy := s.behind(t, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if r.Method == http.MethodPut {
			if number := puts.Add(1); number == 100 {
				late.Store(r.URL.Path)
				w.WriteHeader(http.StatusGatewayTimeout)
				return
			}
		}
		forward.ServeHTTP(w, r)
		if r.Method == http.MethodDelete && late.Load() == r.URL.Path && !applied.Load() {
			applied.Store(true)
			forward.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(http.MethodPut, r.URL.Path, strings.NewReader("late")))
		}
	})
	w.expect(0, runningBench+"--total 200 --allow-writes --endpoints "+proxy, "PASS")
	if s.expectUnchanged(t); !applied.Load() {
		t.Error("the late write was never applied")
	}
}
