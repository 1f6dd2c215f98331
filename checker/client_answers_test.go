package checker

import (
	"strings"
	"testing"
)

// The store is only accused of what the client program can't have caused.
func TestWhoIsBlamed(t *testing.T) {
	const (
		client = "meta client=c\n"
		twice  = `meta client=c client-faults=("client 1 at n1 at 2.0 s: answered a request twice")` + "\n"
		log    = "evidence n1 member=81\nwal n1 first=1 commit=6 term=2\nentry n1 index=5 term=2 digest=7 put x 1\n"
		wrote  = "p0 n1 [1ms 2ms] put x 1 -> ok\n"
		failed = "p0 n1 [1ms 2ms] put x 1 -> fail \"timeout\"\np1 n1 [3ms 4ms] get x -> 1\n"
		madeUp = wrote + "p1 n1 [3ms 4ms] get x -> 7\n"
		stale  = wrote + "p1 n1 [3ms 4ms] get x -> absent\n"
	)
	for _, test := range []struct{ name, history, store, client string }{
		{"failed, but in the logs", client + failed + log, "pass", "fail: not-failed: the client is the suspect: op 0 was reported as failed"},
		{"failed, without logs", client + failed, "fail: the client or the store is wrong: ", "unknown: the client or the store is wrong: "},
		{"failed, with our own client", failed + log, "fail: key x", "skipped"},
		{"a failed deletion", client + wrote + "p0 n1 [3ms 4ms] delete x -> fail \"timeout\"\np1 n1 [5ms 6ms] get x -> absent\n" + log +
			"entry n1 index=6 term=2 digest=8 delete x\n", "pass", "pass"},
		{"made up", client + madeUp + log, "pass", "fail: made-up: the client is the suspect: op 1 returned"},
		{"made up, without logs", client + madeUp, "fail: the client or the store is wrong: ", "unknown"},
		{"made up by the store", client + madeUp + "p2 n1 [5ms 6ms final] get x -> 7\n" + log, "fail: key x", "pass"},
		{"answered twice", twice + stale + log, "unknown: the client gave more answers", "fail: extra-answer: "},
		{"a stale read of the store", client + stale + log, "fail: key x", "pass"},
	} {
		results := Judge(t.Context(), parse(t, test.history), []string{"linearizable", "client"}, Limits{})
		for i, want := range []string{test.store, test.client} {
			if got := results[i].Verdict.String() + ": " + results[i].Why; !strings.HasPrefix(got, want) {
				t.Errorf("%s: %s\ngot  %s\nwant %s", test.name, results[i].Checker, got, want)
			}
		}
	}
}
