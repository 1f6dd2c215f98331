package checker

import (
	"strings"
	"testing"
)

// A value that no operation wrote is a violation, unless the members' logs show that another client asked for it. Nothing is
// then proven of the store. What the store made up is in no log.
func TestStrangers(t *testing.T) {
	const ops = `p1 n1 [1ms 2ms] put x 1 -> ok rev=2
p1 n1 [3ms 4ms] put y 1 -> ok rev=3
`
	const log = `
evidence n1 hash=(4 0 77)
wal n1 first=1 commit=3 term=2
entry n1 index=1 term=2 digest=1 put x 1
entry n1 index=2 term=2 digest=2 put y 1
entry n1 index=3 term=2 digest=3 `
	for _, test := range []struct{ name, history, want string }{
		{"no log", ops + "p2 n1 [5ms 6ms] get x -> 7 create=2 mod=4 version=2 rev=4", "fail: "},
		{"no log shows it", ops + "p2 n1 [5ms 6ms] get x -> 7 create=2 mod=4 version=2 rev=4" + log + "put z 9", "fail: "},
		{"a log shows it", ops + "p2 n1 [5ms 6ms] get x -> 7 create=2 mod=4 version=2 rev=4" + log + "put x 7",
			"unknown: another client wrote to the load's keys (1 write, first entry 3 of the log: put x 7)"},
		{"the last entry, whose commit isn't in the log yet", ops + "p2 n1 [5ms 6ms] get x -> 7 create=2 mod=4 version=2 rev=4" +
			strings.Replace(log, "commit=3", "commit=2", 1) + "put x 7",
			"unknown: another client wrote to the load's keys"},
		{"a deletion", ops + "p2 n1 [5ms 6ms] get x -> absent rev=4" + log + "delete x", "unknown: another client wrote to the load's keys"},
		{"a deletion of a range", ops + "p2 n1 [5ms 6ms] get x -> absent rev=4" + log + `delete "" end="\x00"`, "unknown: another client wrote"},
		{"a deletion of other keys", ops + "p2 n1 [5ms 6ms] get x -> absent rev=4" + log + "delete z", "fail: "},
		{"one of the load's own", ops + "p3 n1 [5ms 6ms] delete x -> ok deleted=1 rev=4\np2 n1 [7ms 8ms] get y -> absent rev=4" + log + "delete x", "fail: "},
	} {
		got := Judge(t.Context(), parse(t, test.history), []string{"linearizable"}, Limits{})[0]
		if text := got.Verdict.String() + ": " + got.Why; !strings.HasPrefix(text, test.want) {
			t.Errorf("%s: got %s\nwant %s", test.name, text, test.want)
		}
		for _, r := range judgeJournal(t, parse(t, test.history)) {
			if r.Verdict == Fail && got.Verdict != Fail || r.Verdict == Unknown && strings.HasPrefix(r.Why, "another client") && r.Why != got.Why {
				t.Errorf("%s: got %s as a whole, and %s: %s as a stream", test.name, got.Verdict, r.Verdict, r.Why)
			}
		}
	}
}
