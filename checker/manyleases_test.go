package checker

import (
	"fmt"
	"strings"
	"testing"
)

// A new leader spreads the expiry of many leases over a longer time. That holds for leases that are kept alive, too, but not for those
// that have expired.
func TestManyLeases(t *testing.T) {
	for keptAlive, want := range map[bool]Verdict{true: Pass, false: Fail} {
		var text strings.Builder
		text.WriteString("meta election-timeout=1s\n")
		send := func(second, lease int, request string) {
			at := 1000*second + lease
			fmt.Fprintf(&text, "p1 n1 [%dms %d.5ms] %s -> ok lease=%d ttl=10 rev=1 term=2\n", at, at, request, lease)
		}
		for lease := 1; lease <= 1200; lease++ {
			send(12*(lease/601), lease, fmt.Sprint("grant 10 lease=", lease))
			if keptAlive && lease <= 600 {
				send(8, lease, fmt.Sprint("keepalive ", lease))
			}
		}
		text.WriteString("p1 n1 [15s 15001ms] timetolive 1200 -> ok lease=1200 ttl=14 granted=10 rev=1 term=2\n")
		h := parse(t, text.String())
		h.Sort()
		if got := Judge(t.Context(), h, []string{"lease"}, Limits{})[0]; got.Verdict != want {
			t.Errorf("kept alive: %v: %v, want %v: %s", keptAlive, got.Verdict, want, got.Why)
		}
	}
}
