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

// A duplicate in a list is only blamed on a retry if that very append was retried after an unknown outcome.
func TestRetriesAreBlamedForTheirDuplicates(t *testing.T) {
	const (
		meta    = `meta client="api: http" promises=(exactly-once)` + "\n"
		retried = `p0 n1 [1ms 9ms] append list/1 "7 " -> ok by=n2 earlier=((n1 "deadline exceeded" "" true 5ms))` + "\n"
		once    = `p1 n1 [10ms 11ms] append list/1 "8 " -> ok` + "\n"
	)
	for list, want := range map[string]string{"7 8 ": "", "7 7 8 ": "Retried write applied twice", "7 8 8 ": "Write applied twice"} {
		h := parse(t, meta+retried+once+`p1 n1 [12ms 13ms] get list/1 -> "`+list+`"`)
		results := Judge(t.Context(), h, []string{"linearizable", "transactions"}, Limits{})
		r := results[1]
		var found Anomaly
		for _, c := range r.Counterexample {
			if a, _ := AnomalyOf(r.Checker, c.Kind); strings.HasSuffix(a.Title, "twice") {
				found = a
			}
		}
		blamed := strings.Contains(r.Why, "a retried write was applied twice: op 0")
		if blamed != (results[0].Why == r.Why) {
			t.Errorf("%q: the checks disagree: %s; %s", list, results[0].Why, r.Why)
		}
		if found.Title != want || (r.Verdict == Pass) != (want == "") || blamed != (found.ID() == RetryAppliedTwice) {
			t.Errorf("%q: got %q, want %q: %s", list, found.Title, want, r.Why)
		}
	}
}
