package hunt

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports"
)

// failed is a check with one counterexample, which is complete at a second of the run; 0 = it has no operations.
func failed(check, kind string, second int) checker.Result {
	c := checker.Counterexample{Name: kind, Kind: kind, Why: kind + " happened"}
	if second > 0 {
		c.Ops = []history.Op{{Return: time.Duration(second) * time.Second}}
	}
	return checker.Result{Checker: check, Verdict: checker.Fail, Why: c.Why, Counterexample: []checker.Counterexample{c}}
}

func crash(line string) checker.Result {
	r := failed(crashes, "panic", 0)
	r.Counterexample[0].Why = "panic: n2 logged at 3.000 s, line 7: " + line
	return r
}

func TestSymptoms(t *testing.T) {
	bookmarks := checker.Result{Checker: "watch", Verdict: checker.Pass, Known: []verdict.KnownBug{{Bug: "etcd 15220"}}}
	missedDeletion := failed("watch", "unreliable", 1)
	missedDeletion.Counterexample[0].Why = "watch 9 on n2 did not deliver revision 18; op 17 saw a delete at revision 18"
	overtaken := failed("watch", "unreliable", 1)
	overtaken.Counterexample[0].Why = "watch 4 on n2 did not deliver revision 18; op 17 saw a delete at revision 18"
	for _, c := range []struct {
		story  string
		checks []checker.Result
		want   string
	}{
		{
			"the earliest comes first, whatever the order of the checks",
			[]checker.Result{failed("linearizable", "stale", 5), failed("revisions", "went back", 2), failed("watch", "unreliable", 1)},
			"Revision went back: went back happened [Missed watch event Stale read]",
		},
		{
			"members that differ name the finding, however a client noticed it",
			[]checker.Result{failed("linearizable", "stale", 5), failed("hashes", "hash-mismatch", 0)},
			"Members disagree: stale happened []",
		},
		{
			"a watch can't cause a wrong permission",
			[]checker.Result{failed("watch", "unreliable", 1), failed("watch", "duplicate", 2), failed("auth", "refused", 3)},
			"Missed watch event (unreliable): unreliable happened [Duplicate watch event]; Access wrongly denied (refused): refused happened []",
		},
		{
			"a wrong permission can make members differ",
			[]checker.Result{failed("auth", "allowed", 1), failed("hashes", "hash-mismatch", 0)},
			"Permission bypassed (allowed): allowed happened [Members disagree]",
		},
		{
			"a missed deletion is another finding than a missed put",
			[]checker.Result{missedDeletion},
			"Missed watch event (a deletion): ",
		},
		{
			"so is an event that a bookmark has overtaken, just before the watch ended",
			[]checker.Result{overtaken},
			"Missed watch event (only a bookmark came): ",
		},
		{
			"a known bug with a symptom of its own hides nothing, and nothing hides it",
			[]checker.Result{bookmarks, failed("linearizable", "stale", 5)},
			"Stale read: stale happened []; A bookmark that the client requested overtakes events: a bookmark",
		},
		{
			"a crash is named by its message, without what varies",
			[]checker.Result{failed("durable", "lost", 4), crash(`{"level":"panic","msg":"tocommit(57) is out of range at 8e9e05c52164694d","n":3}`)},
			"Member crashed: tocommit(…) is out of range at …: panic: n2 logged",
		},
		{
			"an error of the runtime is named by its function",
			[]checker.Result{crash("panic: runtime error: index out of range [3]")},
			"Member crashed: runtime error: index out of range […] in mvcc.(*store).get: ",
		},
	} {
		h := &history.History{Meta: history.Meta{Target: "etcd", Version: "3.5.1"}}
		h.Evidence = []history.Evidence{{Node: "n2", Exits: []history.Exit{{At: 4 * time.Second, Tail: []string{
			"goroutine 7 [running]:", "runtime.goPanicIndex(0x3)", "\t/go/panic.go:1 +0x1", "go.etcd.io/etcd/mvcc.(*store).get(0xc0, {0x1})",
		}}}}}
		h.Watches = []history.Watch{{ID: 4, Compacted: 20, Responses: []history.WatchResponse{{Progress: true}}}}
		var got []string
		for _, s := range symptomsOf(reports.Summarise(h, c.checks, reports.Options{}), h) {
			got = append(got, fmt.Sprint(s.Title, ": ", s.First, " ", s.Consequences))
		}
		if text := strings.Join(got, "; "); !strings.HasPrefix(text, c.want) || len(got) != 1+strings.Count(c.want, "; ") {
			t.Errorf("%s:\n got %s\nwant %s", c.story, text, c.want)
		}
	}
}
