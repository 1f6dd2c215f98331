package checker

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/leases"
	"github.com/whitewater-kv/whitewater/checker/verdict"
)

func TestLease(t *testing.T) { runCases(t, "lease", check.Alone(leases.Leases)) }

func TestDiscovery(t *testing.T) { runCases(t, "discovery", check.Alone(leases.Discovery)) }

// A clock that ran too fast explains why a lease ended early. The limits decide whether that counts.
func TestLifetimes(t *testing.T) {
	h := parse(t, `p1 n1 [1ms 2ms] grant 10 -> ok lease=7 ttl=10 rev=1 term=2
p1 n1 [3ms 4ms] put lease/0.1 a lease=7 -> ok rev=2 term=2
p1 n1 [5ms 6ms] get lease/0.1 -> a create=2 mod=2 version=1 lease=7 rev=2 term=2
p2 n2 [2.4s 2.501s] get lease/0.1 -> absent rev=3 term=2
fault 0 [0s 0s 4.9s 4.9s] clock leader nodes=(n1) effects=(shifts-clock) took-effect evidence=("n1's clock ran 4 times too fast")`)
	const want = "a lease of 10 s ended after 2.5 s, while n1's clock ran 4 times too fast: leases depend on the leader's clock, so this doesn't count as a violation"
	if r := check.Alone(leases.Leases)(context.Background(), h, Limits{}); r.Verdict != Pass || len(r.Explained) != 1 || r.Explained[0] != want {
		t.Errorf("%+v; want %q", r, want)
	}
	r := check.Alone(leases.Leases)(context.Background(), h, Limits{Lifetimes: true})
	if r.Verdict != Fail || !strings.HasPrefix(r.Why, "vanished: ") || len(r.Explained) != 0 {
		t.Errorf("with lifetimes: %+v", r)
	}
}

// A new etcd leader spreads the expiry of many leases over a longer time, so they have no deadline.
func TestManyLeasesMayExpireLate(t *testing.T) {
	for leasesAtOnce, want := range map[int]verdict.Verdict{999: Fail, 1000: Pass} {
		text := "meta target=etcd version=3.7.4 nodes=(n1 n2 n3) election-timeout=1s\n"
		for id := 1; id <= leasesAtOnce; id++ {
			text += fmt.Sprintf("p%d n1 [1ms 2ms] grant 2 -> ok lease=%d ttl=2 rev=1 term=2\n", id, id)
		}
		h := parse(t, text+`p1 n1 [3ms 4ms] put svc/a/1 a lease=7 -> ok rev=2 term=2
p2 n2 [100s 100.1s] get svc/a/1 -> a create=2 mod=2 version=1 lease=7 rev=2 term=2`)
		if r := check.Alone(leases.Discovery)(context.Background(), h, Limits{}); r.Verdict != want {
			t.Errorf("%d leases: %s, want %s: %s", leasesAtOnce, r.Verdict, want, r.Why)
		}
	}
}
