package gotest

import (
	"bytes"
	"go/format"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// write returns the test for a run of a store, whose lines are "REQUEST -> ANSWER", or a watch that delivered nothing.
func write(t *testing.T, store string, lines ...string) ([]byte, error) {
	t.Helper()
	s, h := scenarios.Default(), &history.History{Meta: history.Meta{Target: store, Nodes: []history.NodeID{"n1"}}}
	for _, line := range lines {
		request, _, answered := strings.Cut(line, " -> ")
		s.Load.Requests = append(s.Load.Requests, "p1 n1 "+request)
		if !answered {
			h.Watches = append(h.Watches, history.Watch{Purpose: "load", Resumes: -1})
			continue
		}
		op, err := history.ParseOp("p1 n1 [1ms 2ms] " + line)
		if err != nil {
			t.Fatal(err)
		}
		h.Ops = append(h.Ops, op)
	}
	return Write("A title\nof two lines", s, h)
}

// everything has each kind of request and option that tests can have. Its answers are wrong.
var everything = []string{
	`watch key=a end=z prev-kv fragment`,
	`watch key=b no-put`,
	`grant 600 lease=7 -> ok`,
	`put a "1\n` + "`" + `" lease=7 -> ok`,
	`put a 2 keep-lease no-prev -> ok`,
	`append a "" -> ok`,
	`cas a 2 3 -> ok`,
	`cas a 2 4 -> ok`,
	`put b 5 lease=7 -> ok`,
	`put c 6 lease=8 -> ok`,
	`txn if {mod a > 1; version a end=z != 9; value b = 5; lease b = 7; create c < 1} then {put c 7; txn if {mod c > 0} else {get c}; get a rev=2} -> ok`,
	`range a z limit=2 sort=-key min-mod=1 max-mod=99 min-create=1 max-create=99 -> ok`,
	`range a z serializable count-only -> ok`,
	`range c z keys-only sort=mod -> ok`,
	`revoke 7 -> ok`,
	`delete a end=c -> ok`,
	`compact 8 physical -> ok`,
	`get a rev=2 -> ok`,
	`watch key=a start=3`,
	`watch key=a end=z start=8 no-delete`,
	`put d 8 -> ok`,
}

// saved returns the path of a test, which must be formatted.
func saved(t *testing.T, store string, lines ...string) string {
	t.Helper()
	source, err := write(t, store, lines...)
	if err != nil {
		t.Fatal(err)
	}
	if formatted, err := format.Source(source); err != nil || !bytes.Equal(formatted, source) {
		t.Errorf("not formatted: %v", err)
	}
	path := filepath.Join(t.TempDir(), "finding_test.go")
	if err := os.WriteFile(path, source, 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

// With WHITEWATER_TEST_ETCD, the path of a server, the test must also pass on it.
func TestTestForEtcdCompiles(t *testing.T) {
	tier.Slow(t, "it compiles a test")
	cmd := gocommand.New(t.Context(), "vet", saved(t, "etcd", everything...))
	if etcd := os.Getenv("WHITEWATER_TEST_ETCD"); etcd != "" {
		cmd.Args[1], cmd.Env = "test", append(os.Environ(), "ETCD="+etcd, "ENDPOINTS=")
	}
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

// answering is a client program with fixed answers. It connects to nothing, and its argument is the value that it reads.
const answering = `echo '{"type":"ready","version":1}'; read target
read l; echo '{"index":1,"type":"ok"}'
read l; echo '{"index":2,"type":"ok","won":true}'
read l; echo '{"index":3,"type":"ok"}'
read l; echo '{"index":4,"type":"ok","value":"'$1'"}'`

func TestTestForAClientProgramFailsAndPasses(t *testing.T) {
	tier.Slow(t, "it compiles a test")
	path := saved(t, "mine", "put x 1 -> ok", "cas x 1 2 -> ok", "delete y -> ok", "get x -> 1")
	script, binary := filepath.Join(filepath.Dir(path), "client.sh"), filepath.Join(filepath.Dir(path), "finding")
	if err := os.WriteFile(script, []byte(answering), 0o644); err != nil {
		t.Fatal(err)
	}
	if out, err := gocommand.New(t.Context(), "test", "-c", "-o", binary, path).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for value, want := range map[string]string{"1": `got: value "1"`, "2": "PASS"} {
		cmd := exec.CommandContext(t.Context(), binary)
		cmd.Env = append(os.Environ(), "CLIENT=sh '"+script+"' "+value, "ENDPOINTS=unused")
		if out, err := cmd.CombinedOutput(); (err == nil) != (want == "PASS") || !strings.Contains(string(out), want) {
			t.Errorf("reading %s: %v\n%s", value, err, out)
		}
	}
}

func TestTestsExpectTheCorrectAnswer(t *testing.T) {
	for store, want := range map[string]string{
		"etcd": `revision 3: found 1 ("x" "2" create=2 mod=3 version=2 lease=0)`,
		"mine": `{"n1", ` + "`" + `{"index":3,"type":"invoke","f":"read","key":"x"}` + "`, `value \"2\"`}",
	} {
		source, err := write(t, store, "put x 1 -> ok rev=2", "put x 2 -> ok rev=3", "get x -> 1 rev=3")
		if err != nil || !strings.Contains(string(source), want) {
			t.Errorf("%s: %v; %s is missing in\n%s", store, err, want, source)
		}
	}
}

// A test that would pass on the store with the bug, or fail on a correct one, is worse than none.
func TestNoTest(t *testing.T) {
	for _, c := range []struct {
		store, want string
		lines       []string
	}{
		{"etcd", "isn't in the responses", []string{"put x 1 -> ok rev=2", "get x -> 1 create=2 mod=2 version=1 rev=2", "get x rev=9 -> fail future revision"}},
		{"mine", "isn't in the responses", []string{"put x 1 -> ok rev=9", "get x -> 1 rev=4"}},
		{"etcd", "can't check", []string{"put x 1 -> unknown deadline exceeded"}},
		{"mine", "can't check", []string{"put x 1 -> fail no leader"}},
		{"etcd", "a lease that expires", []string{"grant 2 lease=7 -> ok"}},
		{"etcd", "more than one correct response", []string{"txn then {put a 1; put b 2} -> ok", "range a z sort=mod -> ok"}},
		{"etcd", "doesn't support authentication", []string{"get x user=u:p -> 1"}},
		{"mine", "only has plain", []string{"get x serializable -> 1"}},
	} {
		if _, err := write(t, c.store, c.lines...); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: got %v, want %q", c.lines, err, c.want)
		}
	}
}
