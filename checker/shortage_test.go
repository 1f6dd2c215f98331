package checker

import (
	"testing"

	"github.com/whitewater-kv/whitewater/cluster/levers"
)

// What a member says when a fault ends it isn't held against the machine.
func TestShortageDuringFault(t *testing.T) {
	const fault = "fault 0 [1s 1s 3s 3s] damage one nodes=(n1) effects=(breaks-disk) took-effect\n"
	for evidence, want := range map[string]string{
		"evidence n1\ncrash n1 [2s] runtime \"fatal error: runtime: out of memory\" no=7":  "",
		"evidence n1\nexit n1 [2s] \"exit status 2\" tail=(\"cannot allocate memory\")":    "",
		"evidence n2\ncrash n2 [2s] runtime \"fatal error: runtime: out of memory\" no=7":  "the machine had no memory left for n2 at 2.000 s",
		"evidence n1\ncrash n1 [60s] runtime \"fatal error: runtime: out of memory\" no=7": "the machine had no memory left for n1 at 60.000 s",
	} {
		if got := Shortage(parse(t, fault+evidence)); got != want {
			t.Errorf("%s: got %q, want %q", evidence, got, want)
		}
	}
}

func TestAMemberFailsAtTheProcessLimit(t *testing.T) {
	for limit, want := range map[string]string{"": "", "ulimit -u": "the machine had no threads left for n1 at 2.000 s"} {
		h := parse(t, "evidence n1\nexit n1 [2s] \"exit status 1\"")
		h.Evidence[0].Exits[0].Tail = levers.Exit{ProcessLimit: limit}.Reason([]string{"Fatal: Can't initialize Background Jobs."})
		if got := Shortage(h); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
