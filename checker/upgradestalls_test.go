package checker

import (
	"fmt"
	"strings"
	"testing"
)

// After an upgrade, n2 serves reads, and fails all writes.
func TestAMemberThatOnlyFailsWrites(t *testing.T) {
	const upgrade = "fault 0 [2s 2.5s 2.5s 2.5s] upgrade n2 nodes=(n2) effects=(kills finishes) took-effect switches=((n2 2.2s old new false))\n"
	for name, c := range map[string]struct {
		fault       string
		firstWrites []string // the members that acknowledge one before the fault
		end         int
		want        Verdict
	}{
		"for long":                  {upgrade, []string{"n1", "n2", "n3"}, 40, Fail},
		"briefly":                   {upgrade, []string{"n1", "n2", "n3"}, 25, Pass},
		"as a former leader":        {upgrade, []string{"n2"}, 40, Pass},
		"without a change of build": {strings.Split(upgrade, " switches")[0] + "\n", []string{"n1", "n2", "n3"}, 40, Pass},
	} {
		var b strings.Builder
		fmt.Fprintf(&b, "meta nodes=(n1 n2 n3) election-timeout=1s load-start=1s load-end=%ds\n%s", c.end, c.fault)
		for i, node := range c.firstWrites {
			fmt.Fprintf(&b, "p%d %s [1s 1.1s] put k%[1]d 0 -> ok\n", 100+i, node)
		}
		for second := 3; second < c.end; second++ {
			fmt.Fprintf(&b, "p%d n2 [%ds %ds] put x %[1]d -> unknown deadline exceeded\n", second, second, second+1)
			fmt.Fprintf(&b, "p0 n1 [%ds %[1]d.1s] put y %[1]d -> ok\np1 n2 [%[1]d.2s %[1]d.3s] get y -> %[1]d\n", second)
			for _, node := range []string{"n1", "n2", "n3"} {
				fmt.Fprintf(&b, "status %s [%ds] %s\n", node, second, healthyStatus)
			}
		}
		got := Judge(t.Context(), parse(t, b.String()), []string{"availability"}, Limits{})[0]
		if got.Verdict != c.want || c.want == Fail && !strings.Contains(got.Why, "n2 acknowledged no write") {
			t.Errorf("%s: %v", name, said(got))
		}
	}
}
