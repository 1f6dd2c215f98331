package checker

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
)

func TestExcuses(t *testing.T) {
	runCases(t, "excuses", func(ctx context.Context, h *history.History, lim Limits) Result {
		return Judge(ctx, h, strings.Split(h.Meta.Scenario, "+"), lim)[0]
	})
}

// Every excuse has a case that it excuses, and one with the nearest real bug, which fails.
func TestEveryExcuseHasItsCases(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil {
		t.Fatal(err)
	}
	var cases []string
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		cases = append(cases, strings.Split(string(data), "\n== ")[1:]...)
	}
	for i, e := range excuse.All {
		if e.Reason == "" || excuse.Find(e.Name) != &excuse.All[i] {
			t.Errorf("%s has no reason, or its name isn't unique", e.Name)
		}
		if e.Name == excuse.TooLarge {
			continue // a case can't set a memory limit; see TestTooLargeToBlame
		}
		if !slices.ContainsFunc(cases, func(c string) bool { return strings.Contains(c, "=>   excused: "+e.Name+" (") }) {
			t.Errorf("no case is excused as %s", e.Name)
		}
		nearest := slices.DeleteFunc(slices.Clone(cases), func(c string) bool { return !strings.Contains(c, "[not "+e.Name+"]") })
		if len(nearest) == 0 || slices.ContainsFunc(nearest, func(c string) bool { return !strings.Contains(c, "\n=> fail: ") }) {
			t.Errorf("%s needs a case with [not %s] in its title, and each such case must fail", e.Name, e.Name)
		}
	}
}

// A violation stands if the history fits in memory, or if neither a client program nor clocks can be to blame.
func TestTooLargeToBlame(t *testing.T) {
	for _, c := range []struct {
		meta   history.Meta
		hasLog bool
		memory string
		want   Verdict
	}{
		{history.Meta{Client: "c"}, true, "too little", Unknown},
		{history.Meta{Client: "c"}, true, "", Fail},
		{history.Meta{Client: "c"}, false, "too little", Fail}, // the whole history couldn't show a retry either
		{history.Meta{}, true, "too little", Fail},
	} {
		h := parse(t, "p0 n1 [1ms 2ms] put x 1 -> ok rev=2\np1 n1 [3ms 4ms] get x -> absent rev=1")
		h.Meta = c.meta
		if c.hasLog {
			h.Evidence = []history.Evidence{{Node: "n1", WAL: &history.WAL{}}}
		}
		j := &judging{stream: h.Pieces(1), lim: Limits{}.OrDefaults().Sharing(), checkers: []Checker{named("revisions")}, tooLarge: c.memory}
		got, err := j.run(t.Context(), nil)
		if err != nil || got[0].Verdict != c.want || (c.want == Unknown) != (got[0].Doubt == excuse.TooLarge) {
			t.Errorf("%+v: %v, %v", c, said(got[0]), err)
		}
	}
}

// No check passes with a guess, whichever way it became one.
func TestGuessesNeverPass(t *testing.T) {
	for _, e := range excuse.All {
		name, kinds, _ := strings.Cut(strings.Split(e.Symptoms, "; ")[0], ": ")
		h := parse(t, "meta target=etcd version=3.4.3")
		found := verdict.Of(strings.Split(kinds, ", ")[0]).Perhaps(true, e.Name)
		for strict, want := range map[bool]Verdict{false: Unknown, true: Fail} {
			f := check.NewFindings(name, h, Limits{Strict: strict})
			f.Fail(found, "a rule is broken", nil)
			if got := f.Done(1, "passed", ""); got.Verdict != want {
				t.Errorf("%s, strict = %v: %v", e.Name, strict, said(got))
			}
		}
	}
}

// --strict turns off the excuses that rest on a guess, and no others.
func TestStrict(t *testing.T) {
	const twofold = `
p1 n1 [1ms 2ms] txn then {txn then {put x 1}; txn then {delete x}} -> ok rev=2 {won {}; won {deleted=1}}
watch 1 n1 [1ms 20ms] load key=x start=1
response 1 [2ms] rev=2 put (x 1 create=2 mod=2 version=1) delete (x "" mod=2)`
	for text, want := range map[string]Verdict{
		"meta target=etcd" + twofold:                           Pass,
		"meta target=like-etcd features=20" + twofold:          Fail,
		"watch 1 n1 [1ms 20ms] load key=x start=5 compacted=9": Fail,
	} {
		usual := Judge(t.Context(), parse(t, text), []string{"watch"}, Limits{})[0]
		strict := Judge(t.Context(), parse(t, text), []string{"watch"}, Limits{Strict: true})[0]
		if usual.Verdict == Fail || (usual.Verdict == Unknown) != (want == Fail) || len(usual.Excused) == 0 || strict.Verdict != want {
			t.Errorf("%s\n%v\nstrict: %v", text, said(usual), said(strict))
		}
	}
}

// The list of excuses in docs/reference/excuses.md is generated. WHITEWATER_UPDATE=1 rewrites it.
func TestExcusesAreListed(t *testing.T) {
	const head = "\n\n| excuse | check | reason |\n|---|---|---|\n"
	passing, unknown, guesses := "## The check passes"+head, "## The check is unknown"+head, "## Guesses"+head
	for _, e := range excuse.All {
		var checks []string
		for group := range strings.SplitSeq(e.Symptoms, "; ") {
			check, _, _ := strings.Cut(group, ": ")
			checks = append(checks, check)
		}
		scope := ""
		if e.Symptoms == "" {
			checks = []string{"all checks of answers"}
		}
		if e.Etcd {
			scope = strings.TrimSpace("; only etcd " + strings.Join(e.Releases, ", "))
		}
		row := fmt.Sprintf("| `%s` | %s%s | %s |\n", e.Name, strings.Join(checks, ", "), scope, e.Reason)
		switch {
		case e.Passes():
			passing += row
		case e.Guess:
			guesses += row
		default:
			unknown += row
		}
	}
	tier.UpToDate(t, "../docs/reference/excuses.md", "excuses", passing+"\n"+unknown+"\n"+guesses)
}
