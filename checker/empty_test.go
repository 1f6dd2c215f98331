package checker

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
)

// blindings each take from a history all that some checks could look at.
var blindings = []struct {
	name   string
	apply  func(*history.History)
	checks []string
}{
	{"no operations", func(h *history.History) { h.Ops = nil }, judgeAnswers},
	{"no answers", func(h *history.History) {
		for i := range h.Ops {
			h.Ops[i].Result = history.Result{Error: "deadline exceeded"}
		}
	}, judgeAnswers},
	{"no final reads", func(h *history.History) {
		for i := range h.Ops {
			h.Ops[i].Stage = history.Load
		}
	}, []string{"durable"}},
	{"no watches", func(h *history.History) { h.Watches = nil }, []string{"watch"}},
	{"silent watches", func(h *history.History) {
		for i := range h.Watches {
			h.Watches[i].Responses = nil
		}
	}, []string{"watch"}},
	{"nothing of the members", func(h *history.History) { h.Evidence, h.Statuses = nil, nil }, []string{"leader-terms", "crashes", "recovery", "raft", "hashes", "survival", "power-cuts", "assertions"}},
	{"no logs", eachMember(func(e *history.Evidence) { e.WAL = nil }), []string{"raft"}},
	{"empty logs", eachMember(func(e *history.Evidence) { e.WAL = &history.WAL{} }), []string{"raft"}},
	{"no hashes", func(h *history.History) {
		eachMember(func(e *history.Evidence) { e.Hash = nil })(h)
		for i := range h.Statuses {
			h.Statuses[i].Hash = ""
		}
	}, []string{"hashes"}},
	{"no inventories", func(h *history.History) { h.Meta.Inventoried = 0 }, []string{"leaks"}},
	{"no power cuts", eachMember(func(e *history.Evidence) { e.Disk = &history.Disk{} }), []string{"power-cuts"}},
}

// judgeAnswers are the checks of what clients were answered.
var judgeAnswers = []string{"linearizable", "durable", "revisions", "activity", "serializable", "transactions", "bank", "set", "lease",
	"discovery", "lock", "election", "lists", "auth", "objects", "client", "availability", "program"}

func eachMember(change func(*history.Evidence)) func(*history.History) {
	return func(h *history.History) {
		for i := range h.Evidence {
			change(&h.Evidence[i])
		}
	}
}

// No check passes without what it judges, on any of the histories in testdata.
func TestNoEmptyPasses(t *testing.T) {
	countsNothing := regexp.MustCompile(`^0 `)
	covered := map[string]bool{}
	for _, blinding := range blindings {
		for _, name := range blinding.checks {
			covered[name] = true
		}
		for title, text := range allCases(t) {
			h := parse(t, text)
			blinding.apply(h)
			for _, r := range Judge(context.Background(), h, nil, Limits{}) {
				blind := slices.Contains(blinding.checks, r.Checker)
				if r.Verdict == Pass && (blind || r.Ops == 0 || countsNothing.MatchString(r.Why)) || r.Why == "" {
					t.Errorf("%s, with %s: %s is %s: %q", title, blinding.name, r.Checker, r.Verdict, r.Why)
				}
			}
		}
	}
	for _, c := range All {
		if !covered[c.Name] {
			t.Errorf("add to blindings what the check %s can't do without", c.Name)
		}
	}
}

// allCases returns the histories in testdata that pass their check, by title.
func allCases(t *testing.T) map[string]string {
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil {
		t.Fatal(err)
	}
	cases := map[string]string{}
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, text := range strings.Split(string(data), "\n== ")[1:] {
			title, body, _ := strings.Cut(text, "\n")
			if body, _, passes := strings.Cut(body, "=> pass"); passes {
				cases[filepath.Base(file)+": "+title] = body
			}
		}
	}
	return cases
}
