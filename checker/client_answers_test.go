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
		{"failed, but in the logs", client + failed + log, "pass", "fail: not-failed: the client is probably at fault: op 0 was reported as failed"},
		{"failed, without logs", client + failed, "fail: the client or the store is wrong: ", "unknown: the client or the store is wrong: "},
		{"failed, with our own client", failed + log, "fail: key x", "skipped"},
		{"a failed deletion", client + wrote + "p0 n1 [3ms 4ms] delete x -> fail \"timeout\"\np1 n1 [5ms 6ms] get x -> absent\n" + log +
			"entry n1 index=6 term=2 digest=8 delete x\n", "pass", "pass"},
		{"made up", client + madeUp + log, "skipped", "fail: made-up: the client is probably at fault: op 1 returned"},
		{"made up, without logs", client + madeUp, "fail: the client or the store is wrong: ", "unknown"},
		{"made up by the store", client + madeUp + "p2 n1 [5ms 6ms final] get x -> 7\n" + log, "fail: key x", "pass"},
		{"answered twice", twice + stale + log, "unknown: the client sent more responses", "fail: extra-answer: "},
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

// A violation names the lines of a target file without which it wouldn't be one, and no others.
func TestWhatAViolationRestsOn(t *testing.T) {
	const (
		builtIn = `meta client="api: http"` + "\n"
		refused = `earlier=((n2 "503 not leader" "not-leader in line 7"))`
		resent  = "p0 n1 [1ms 9ms] put x 1 -> ok " + refused + "\np1 n1 [2ms 3ms] get x -> 1\np1 n1 [4ms 5ms] put x 2 -> ok\np1 n1 [10ms 11ms] get x -> 1\n"
		wrote   = "p0 n1 [1ms 2ms] put x 1 -> ok\n"
		absent  = `p1 n1 [5ms 6ms] get x -> absent answer="500 not found" rule="read.absent in line 5"` + "\n"
	)
	for _, test := range []struct{ name, history, restsOn, note string }{
		{"a write took effect twice", resent, "not-leader in line 7", `op 0 was retried after n2 had responded with "503 not leader"`},
		{"a refused write took effect", `p0 n1 [1ms 2ms] put x 1 -> fail rule="api in line 3" "307 redirect to n2"` + "\np1 n1 [3ms 4ms] get x -> 1\n",
			"api in line 3", `"307 redirect to n2" is a definite outcome`},
		{"an error counts as an absent key", wrote + "p2 n1 [3ms 4ms] put x 2 -> ok " + refused + "\n" + absent, "read.absent in line 5", `"500 not found"`},
		{"a stale read beside a refusal", wrote + "p2 n1 [3ms 4ms] put x 2 -> ok " + refused + "\np1 n1 [5ms 6ms] get x -> 1\n", "", "op 1 was retried"},
	} {
		r := Judge(t.Context(), parse(t, builtIn+test.history), []string{"linearizable"}, Limits{})[0]
		if r.Verdict != Fail {
			t.Fatalf("%s: %s", test.name, r.Why)
		}
		c := r.Counterexample[0]
		if got := strings.Join(c.Finding.RestsOn, ", "); got != test.restsOn || !strings.Contains(r.Why, got) || !strings.Contains(strings.Join(c.Notes, "\n"), test.note) {
			t.Errorf("%s: it rests on %q: %s %q", test.name, got, r.Why, c.Notes)
		}
	}
}
