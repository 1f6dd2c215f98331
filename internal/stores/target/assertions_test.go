//go:build unix

package target

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// asserting is a server whose first process fails an assertion. As early versions of the SDK do, each process empties the file.
const asserting = `
say() { echo "{\"antithesis_assert\": {\"assert_type\": \"$1\", \"message\": \"$2\", \"hit\": true, \"must_hit\": true, \"condition\": $3}}"; }
if [ -e started ]; then say sometimes restarted true; else say always sorted false; fi > "$ANTITHESIS_SDK_LOCAL_OUTPUT"
touch started
exec "$@"`

// A failure counts although the member was killed after it, and although its next process has emptied the file.
func TestAssertionsSurviveKills(t *testing.T) {
	script := filepath.Join(t.TempDir(), "server.sh")
	if err := os.WriteFile(script, []byte(asserting), 0o644); err != nil {
		t.Fatal(err)
	}
	s := &Store{Name: "test", Command: []string{"/bin/sh", script, os.Args[0], "member", "{id}", "{address}", ""}, Ports: []string{"client"},
		Goals: []history.Assertion{{Kind: history.AssertSometimes, Message: "restarted"}, {Kind: history.AssertReachable, Message: "removed"}}}
	c, _ := launch(t, s, cluster.Spec{Nodes: 1})
	if err := c.Process.Kill(t.Context(), "n1"); err != nil {
		t.Fatal(err)
	}
	if err := c.Process.Start(t.Context(), "n1"); err != nil {
		t.Fatal(err)
	}
	for end := time.Now().Add(10 * time.Second); !c.Status(t.Context(), "n1").Up && time.Now().Before(end); {
		time.Sleep(10 * time.Millisecond)
	}
	evidence, err := c.Collect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, a := range evidence[0].Assertions {
		got = append(got, fmt.Sprintf("%s held=%t failed=%t", a.Message, a.Held, a.Failed))
	}
	if want := []string{"sorted held=false failed=true", "restarted held=true failed=false", "removed held=false failed=false"}; !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}
