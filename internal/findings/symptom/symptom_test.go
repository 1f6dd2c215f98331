package symptom

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/workloads"
)

// found is a check with one finding, at a second of the run; 0 = it only showed at the end.
func found(check, kind string, second int, change ...func(*verdict.Finding)) verdict.Result {
	f := verdict.Of(kind)
	if second > 0 {
		f = verdict.OfMember(kind, "n1", time.Duration(second)*time.Second)
		f.Ops = []int{1}
	}
	for _, apply := range change {
		apply(&f)
	}
	c := verdict.Counterexample{Name: kind, Kind: kind, Finding: f, Why: kind + " happened"}
	return verdict.Result{Checker: check, Verdict: verdict.Fail, Why: c.Why, Counterexample: []verdict.Counterexample{c}}
}

func saying(words string) func(*verdict.Finding) {
	return func(f *verdict.Finding) { f.Crash = &verdict.Crash{Message: words, Signature: words} }
}

// run is a history of etcd 3.5.1 with faults on n1, one each second, and unusual operations.
func run(parts ...string) *history.History {
	h := &history.History{Meta: history.Meta{Target: "etcd", Version: "3.5.1", Nodes: []history.NodeID{"n1", "n2", "n3"}}}
	for _, name := range parts {
		f := history.Fault{Name: name, Nodes: []history.NodeID{"n1"}, Start: time.Duration(len(h.Faults)) * time.Second}
		if name == "power-loss" {
			f.Effects = []history.Effect{history.Kills}
		}
		if f.MayDo(history.Writes) { // it has no known effects, so it isn't a fault
			h.Meta.Unusual = append(h.Meta.Unusual, name)
		} else {
			h.Faults = append(h.Faults, f)
		}
	}
	return h
}

func TestOf(t *testing.T) {
	bookmarks := found("watch", "behind-bookmark", 1)
	deletion := func(f *verdict.Finding) { f.Variant = verdict.OfDeletion }
	for _, c := range []struct {
		story  string
		run    *history.History
		checks []verdict.Result
		want   string
	}{
		{
			"the earliest comes first, whatever the order of the checks", run(),
			[]verdict.Result{found("linearizable", "stale", 5), found("revisions", "went back", 2), found("watch", "unreliable", 1)},
			"Revision went back: went back happened [Missed watch event Stale read]",
		},
		{
			"members that differ name the symptom, however a client noticed it", run(),
			[]verdict.Result{found("linearizable", "stale", 5), found("hashes", "hash-mismatch", 0)},
			"Members disagree: hash-mismatch happened [Stale read]",
		},
		{
			"a watch can't cause a wrong permission", run(),
			[]verdict.Result{found("watch", "unreliable", 1), found("watch", "duplicate", 2), found("auth", "refused", 3)},
			"Missed watch event: unreliable happened [Duplicate watch event]; Access wrongly denied: refused happened []",
		},
		{
			"a wrong permission can make members differ", run(),
			[]verdict.Result{found("auth", "allowed", 1), found("hashes", "hash-mismatch", 0)},
			"Permission bypassed: allowed happened [Members disagree]",
		},
		{
			"a missed deletion names its cause", run("kill"),
			[]verdict.Result{found("watch", "unreliable", 1, deletion)},
			"Missed watch event (a deletion): unreliable happened []",
		},
		{
			"a known bug with a symptom of its own hides nothing, and nothing hides it", release("3.5.7", run()),
			[]verdict.Result{bookmarks, found("linearizable", "stale", 5)},
			"Stale read: stale happened []; A bookmark that the client requested overtakes events: behind-bookmark happened []",
		},
		{
			"a crash is named by its last words", run("kill"),
			[]verdict.Result{found("durable", "lost", 4), found("crashes", "panic", 3, saying("tocommit is out of range"))},
			"Member crashed: tocommit is out of range: panic happened [Lost write]",
		},
		{
			"each distinct crash is a finding", run("kill"),
			[]verdict.Result{found("crashes", "runtime", 3, saying("a")), found("crashes", "panic", 4, saying("b")), found("crashes", "runtime", 5, saying("a"))},
			"Member crashed: a: runtime happened []; Member crashed: b: panic happened []",
		},
		{
			"wrong data doesn't hide a crash", run(),
			[]verdict.Result{found("linearizable", "stale", 2), found("crashes", "panic", 3, saying("a"))},
			"Stale read: stale happened []; Member crashed: a: panic happened []",
		},
		{
			"a thread that died at an unknown time explains an outage", run(),
			[]verdict.Result{found("recovery", "no-leader", 9), found("crashes", "exception", 1, saying("a"), func(f *verdict.Finding) { f.At = verdict.Forever })},
			"Member crashed: a: exception happened [No recovery]",
		},
		{
			"the title of a data race doesn't say so twice", run(),
			[]verdict.Result{found("crashes", "race", 3, saying("data race between a.F and a.G"))},
			"Data race between a.F and a.G: race happened []",
		},
		{
			"members that don't start after power cuts have different bugs if they say different things", run(),
			[]verdict.Result{found("power-cuts", "no-start", 1, saying("a")), found("power-cuts", "no-start", 2, saying("b"))},
			"No restart after a power cut: a: no-start happened []; No restart after a power cut: b: no-start happened []",
		},
		{
			"members may differ because of a fault after the first answer that contradicts", run("pause", "pause", "power-loss"),
			[]verdict.Result{found("revisions", "used twice", 1), found("hashes", "hash-mismatch", 0)},
			"Members disagree [pause, power failure]: hash-mismatch happened [Conflicting revisions]",
		},
		{
			"faults after an answer haven't caused it", run("kill-defrag", "pause", "kill", "txn-past"),
			[]verdict.Result{found("linearizable", "stale", 1)},
			"Stale read [kill in a defragmentation, pause, transactions that read the past]: stale happened []",
		},
	} {
		var got []string
		for _, s := range Of(c.run, c.checks) {
			got = append(got, fmt.Sprint(s.Title, ": ", s.First, " ", s.Consequences))
		}
		if text := strings.Join(got, "; "); text != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.story, text, c.want)
		}
	}
}

func TestSame(t *testing.T) {
	const noSnapshot = "failed to find database snapshot file"
	var (
		differ, lost, missed = found("hashes", "hash-mismatch", 0), found("durable", "lost", 9), found("watch", "unreliable", 9)

		seen   = func(r verdict.Result, parts ...string) Symptom { return Of(run(parts...), []verdict.Result{r})[0] }
		shrunk = func(r verdict.Result, parts ...string) Symptom {
			s := seen(r, parts...)
			s.Shrunk = true
			return s
		}
		crash = func(words string) verdict.Result { return found("crashes", "panic", 9, saying(words)) }
	)
	elusive := shrunk(missed, "pause")
	elusive.Elusive = true
	for _, c := range []struct {
		story string
		a, b  Symptom
		same  bool
	}{
		{"other wrong data after the same rare fault", shrunk(differ, "kill-defrag"), seen(lost, "kill-defrag", "pause"), true},
		{"before it is known that the fault is needed", seen(differ, "kill-defrag"), seen(lost, "kill-defrag"), false},
		{"after operations that send the same kind of request", shrunk(differ, "txn-past"), shrunk(lost, "divide"), true},
		{"after any crash", shrunk(differ, "kill"), shrunk(lost, "kill"), false},
		{"the same wrong data, but one needs a rare operation", shrunk(differ, "kill", "txn-past"), shrunk(differ, "kill"), false},
		{"one needs a fault, and the other doesn't", shrunk(differ), shrunk(differ, "kill"), false},
		{"a watch isn't data", shrunk(differ, "kill-defrag"), shrunk(missed, "kill-defrag"), false},
		{"a watch with different needs", shrunk(missed, "pause"), shrunk(missed, "kill"), false},
		{"too rare to know its needs", elusive, shrunk(missed, "kill"), true},
		{"the same last words after different faults", seen(crash("a"), "kill"), seen(crash("a"), "pause"), true},
		{"different last words", seen(crash("a"), "kill"), seen(crash("b"), "kill"), false},
		{"the same last words after a kill and a power cut", seen(crash("a"), "kill"), seen(found("power-cuts", "no-start", 9, saying("a"))), true},
		{"a known bug, and one that only looks like it", seen(crash(noSnapshot), "power-loss"), seen(crash(noSnapshot), "kill"), false},
	} {
		if Same(&c.a, &c.b) != c.same || Same(&c.b, &c.a) != c.same {
			t.Errorf("%s: want %v for %q and %q", c.story, c.same, c.a.Title, c.b.Title)
		}
		if c.a.Title == c.b.Title && !c.same {
			t.Errorf("%s: different bugs have the title %q", c.story, c.a.Title)
		}
	}
}

// A store that has lost everything first shows that in other ways, but its refusal says the most.
func TestARefusalNamesTheSymptom(t *testing.T) {
	h := run("kill")
	h.Faults[0].Nodes = h.Meta.Nodes
	refusing := found("recovery", "no-leader", 90, func(f *verdict.Finding) { f.Variant = verdict.Refusing + `"stream not found"` })
	alone := Of(h, []verdict.Result{refusing})[0]
	if want := `No recovery (reads fail with "stream not found") [kill of all members]`; alone.Title != want {
		t.Error(alone.Title)
	}
	if stalled := Of(h, []verdict.Result{found("availability", "stall", 20), refusing})[0]; !Same(&alone, &stalled) {
		t.Error("after a stall:", stalled.Title)
	}
	if silent := Of(h, []verdict.Result{found("recovery", "no-leader", 90)})[0]; Same(&alone, &silent) {
		t.Error("a store that gives no reason has the same symptom")
	}
}

func TestTitlesHaveNoNamesOfOurs(t *testing.T) {
	for want, s := range map[string]Symptom{
		"Stale read [power failure]":                               Of(run("power-loss"), []verdict.Result{found("linearizable", "stale", 9)})[0],
		"Stale read [kill, unusual requests]":                      Of(run("kill", "divide", "operate", "outlast"), []verdict.Result{found("linearizable", "stale", 9)})[0],
		"Wrong watch event (without its previous value) [restart]": Of(run("stop"), []verdict.Result{found("watch", "no-previous", 9)})[0],
	} {
		if s.Title != want {
			t.Errorf("got %q, want %q", s.Title, want)
		}
	}
	for _, w := range workloads.All {
		for operation, weight := range w.Params.Mix {
			if weight == 0 && requestWords[operation] == "" {
				t.Errorf("requestWords lacks plain words for the optional operation %s", operation)
			}
		}
	}
}

// Only etcd's API has a defragmentation. Accepted findings still match by that word.
func TestMaintenanceOfAnotherStore(t *testing.T) {
	for trait, want := range map[string]string{traits.EtcdServer: "[kill in a defragmentation]", traits.Described: "[kill in a maintenance request]"} {
		h := run("kill-defrag")
		h.Meta.Traits = []string{trait}
		s := Of(h, []verdict.Result{found("linearizable", "stale", 2)})[0]
		if !strings.HasSuffix(s.Title, want) || !s.Met(defragmentation) {
			t.Errorf("%s: %q had %q, want %q", trait, s.Title, s.Had, want)
		}
	}
}

func TestHarm(t *testing.T) {
	race := found("crashes", "race", 9, saying("data race"))
	race.Counterexample[0].Why = "race: n1 reported it"
	for i, c := range []struct {
		run   *history.History
		found verdict.Result
		want  Harm
	}{
		{run("kill"), race, Latent},
		{run(), found("watch", "unreliable", 9), WrongAnswer},
		{run("pause"), found("crashes", "panic", 9, saying("a")), Crash},
		{run("kill"), found("crashes", "panic", 9, saying("a")), Outage},
		{run(), found("power-cuts", "no-start", 9, saying("a")), Outage},
		{run(), found("power-cuts", "lost", 9), WrongData},
		{run(), found("auth", "allowed", 9), WrongData},
		{run(), found("linearizable", "stale", 9), WrongData},
	} {
		if got := Of(c.run, []verdict.Result{c.found})[0].Harm(); got != c.want {
			t.Errorf("case %d: got %d, want %d", i, got, c.want)
		}
	}
}

// release returns a history as one of another etcd release.
func release(version string, h *history.History) *history.History {
	h.Meta.Target, h.Meta.Version = "etcd", version
	return h
}
