package members

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
)

// watching is a process that has seen something of its servers.
type watching struct {
	machine.Process
	seen levers.Servers
}

func (w *watching) Servers() levers.Servers { return w.seen }

func TestWhichExitsBehindAWrapperCount(t *testing.T) {
	served := time.Now()
	exit := func(status string, after time.Duration) levers.Servers {
		return levers.Servers{Exits: []levers.ServerExit{{Exit: levers.Exit{Status: status, At: served.Add(after)}}}}
	}
	for _, c := range []struct {
		about     string
		processes []levers.Servers
		want      string
	}{
		{"a temporary server for the setup", []levers.Servers{exit("exit status 0", -time.Second)}, ""},
		{"a failed attempt to join", []levers.Servers{exit("exit status 1", -time.Second)}, ""},
		{"a crash in the start", []levers.Servers{exit("signal: aborted", -time.Second)}, "signal: aborted, restartable=false"},
		{"an unknown end in the start", []levers.Servers{exit(procs.UnknownStatus, -time.Second)}, "unwatched"},
		{"a failure of an earlier process", []levers.Servers{exit("exit status 1", time.Second), {}}, "exit status 1, restartable=false"},
		{"a clean exit", []levers.Servers{exit("exit status 0", time.Second)}, "exit status 0, restartable=true"},
		{"an unknown end in a stop", []levers.Servers{{Unseen: "no ptrace"}, {}}, "unwatched"},
		{"a server that is never found", []levers.Servers{{Unidentified: true}}, "unwatched"},
		{"a process that was too short-lived", []levers.Servers{{}, {Unidentified: true}}, ""},
	} {
		m, e := &Member{served: served}, history.Evidence{}
		for i, seen := range c.processes {
			if m.proc = (&watching{seen: seen}); i < len(c.processes)-1 {
				m.recordServers(m.proc)
			}
		}
		m.serversSoFar().record(served, &e)
		var got []string
		for _, x := range e.Exits {
			got = append(got, fmt.Sprint(x.Status, ", restartable=", x.Restartable))
		}
		if e.Unwatched != "" {
			got = append(got, "unwatched")
		}
		if strings.Join(got, "; ") != c.want {
			t.Errorf("%s: got %q, want %q", c.about, got, c.want)
		}
	}
}
