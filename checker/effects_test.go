package checker

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/leases"
	"github.com/whitewater-kv/whitewater/history"
)

// disguised is the history with every fault under an invented name, and with the effects of the fault that it was.
func disguised(h *history.History) *history.History {
	other := *h
	other.Faults = nil
	for _, f := range h.Faults {
		var effects []history.Effect
		for _, e := range history.Effects {
			if f.Does(e.Effect) {
				effects = append(effects, e.Effect)
			}
		}
		f.Name, f.Shape, f.Effects = "invented", "", effects
		other.Faults = append(other.Faults, f)
	}
	return &other
}

// What a fault did decides, not how it is called: every history of testdata that has one gets the same verdict, for the same
// reason, when the fault has another name and the same effects.
func TestFaultsAreJudgedByEffect(t *testing.T) {
	judged := 0
	for _, c := range All {
		file := filepath.Join("testdata", c.Name+".txt")
		data, err := os.ReadFile(file)
		if err != nil {
			continue // this checker's cases are elsewhere
		}
		_, rest, _ := strings.Cut(string(data), "== ")
		for _, text := range strings.Split(rest, "\n== ") {
			title, body, _ := strings.Cut(text, "\n")
			history, _, _ := strings.Cut(body, "\n=> ")
			if !strings.Contains(history, "\nfault ") {
				continue
			}
			judged++
			h := parse(t, history)
			want, got := c.Check(t.Context(), h, Limits{}), c.Check(t.Context(), disguised(h), Limits{})
			if got.Verdict != want.Verdict || !strings.Contains(got.Why, "invented") && got.Why != want.Why {
				t.Errorf("%s: %s\ngot  %s: %s\nwant %s: %s", c.Name, title, got.Verdict, got.Why, want.Verdict, want.Why)
			}
		}
	}
	if judged < 10 {
		t.Errorf("%d histories with faults; there are more in testdata", judged)
	}
}

// The leader was held up and answered late, by whatever fault. One that only ended another member is no excuse, and one of
// which nothing is known may have done anything.
func TestLeaseDoubtsByEffect(t *testing.T) {
	for _, test := range []struct {
		fault string
		want  Verdict
	}{
		{"pause leader", Pass},
		{"grey-leader leader", Pass},
		{"duty leader", Pass},
		{"delay leader", Pass},
		{"disk-stall leader effects=(slows)", Pass},
		{"new-year leader effects=(shifts-clock)", Pass},
		{"something-new leader", Unknown},
		{"something-newer leader effects=(bewitches)", Unknown},
		{"kill leader", Fail},
		{"oom leader effects=(kills)", Fail},
		{"pause leader effects=(kills)", Fail}, // its own word counts
	} {
		h := parse(t, `p1 n1 [1ms 2ms] grant 2 -> ok lease=7 ttl=2 rev=1 term=2
p1 n1 [3ms 4ms] put lease/0.1 a lease=7 -> ok rev=2 term=2
p1 n1 [5ms 6ms] get lease/0.1 -> a create=2 mod=2 version=1 lease=7 rev=2 term=2
p1 n1 [1s 5s] keepalive 7 -> ok lease=7 ttl=20 term=2
p2 n2 [5.1s 5.2s] get lease/0.1 -> absent rev=3 term=2
fault 0 [900ms 900ms 4.9s 4.9s] `+test.fault+` nodes=(n1) took-effect`)
		if got := check.Alone(leases.Leases)(t.Context(), h, Limits{}); got.Verdict != test.want {
			t.Errorf("%s: %s, want %s: %s", test.fault, got.Verdict, test.want, got.Why)
		}
	}
}
