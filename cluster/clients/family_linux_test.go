//go:build !whitewater_portable

package clients

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
)

// A process that a client program starts in a session of its own ends with the program, or by what the run has recorded.
func TestDetachedChild(t *testing.T) {
	tier.NeedsProgram(t, "setsid")
	for _, how := range []string{"close", "cleanup"} {
		file := filepath.Join(t.TempDir(), "pid")
		const script = `setsid sh -c 'echo $$ >"$0"; exec sleep 600' "$0" </dev/null &
until [ -s "$0" ]; do sleep 0.01; done; echo '{"type":"ready","version":1}'; cat >/dev/null`
		var families []procs.Owned
		c := &Pool{Program: Program{Name: "sh", Path: "/bin/sh", Args: []string{"-c", script, file}}, Dir: t.TempDir(),
			Now: func() time.Duration { return 0 }, Reach: func(history.NodeID) (cluster.Way, error) { return cluster.Way{}, nil },
			Own: func(kind, what string) error {
				if kind == procs.Family {
					families = append(families, procs.Owned{Kind: kind, What: what})
				}
				return nil
			}}
		client, err := c.Dial(t.Context(), "n1")
		if err != nil {
			t.Fatal(err)
		}
		pid, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if how == "close" {
			client.Close()
			var m history.Meta
			if c.Describe(&m); len(m.ClientFaults) > 0 {
				t.Errorf("the program is blamed: %q", m.ClientFaults)
			}
		} else if _, err := procs.Cleanup(t.Context(), families); err != nil {
			t.Error(err)
		}
		if stat, err := os.ReadFile("/proc/" + strings.TrimSpace(string(pid)) + "/stat"); err == nil && !strings.Contains(string(stat), ") Z ") {
			t.Errorf("%s: still there: %s", how, stat)
		}
		client.Close()
	}
}
