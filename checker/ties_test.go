package checker

import (
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
)

func TestAHistoryWithoutTimesDoesNotPass(t *testing.T) {
	h := &history.History{}
	for _, value := range []string{"1", "2"} {
		h.Ops = append(h.Ops, history.Op{Request: history.Request{Kind: history.Put, Key: "x", Value: value}, Result: history.Result{Outcome: history.OK}})
	}
	stale := history.Result{Outcome: history.OK, KVs: []history.KV{{Key: "x", Value: "1"}}}
	h.Ops = append(h.Ops, history.Op{Request: history.Request{Kind: history.Get, Key: "x"}, Result: stale})
	if r := Judge(t.Context(), h, []string{"linearizable"}, Limits{})[0]; r.Verdict != Unknown || !strings.Contains(r.Why, "set Call and Return") {
		t.Errorf("got %v: %s", r.Verdict, r.Why)
	}
}

func TestTimesThatTouch(t *testing.T) {
	const writes = "p1 n1 [1ms 2ms] put x 1 -> ok\np1 n1 [2ms 3ms] put x 2 -> ok\n"
	for read, want := range map[string]Verdict{
		"p1 n1 [3ms 4ms] get x -> 2":                             Pass,
		"p1 n1 [3ms 4ms] get x -> 1":                             Unknown,
		"p1 n1 [3ms 3ms] get x -> 2\np1 n1 [3ms 3ms] get x -> 1": Unknown,
		"p2 n1 [3ms 4ms] get x -> 1":                             Pass,
		"p1 n1 [4ms 5ms] get x -> 3":                             Fail,
	} {
		h := parse(t, writes+read)
		h.Meta.Run = ""
		if r := Judge(t.Context(), h, []string{"linearizable"}, Limits{})[0]; r.Verdict != want {
			t.Errorf("%s: got %v, want %v: %s", read, r.Verdict, want, r.Why)
		}
	}
}
