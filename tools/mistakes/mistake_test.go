package main

import (
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

const source = `package store

type part struct{}

func (part) Lock()       {}
func (part) Unlock()     {}
func (part) Info()       {}
func (part) Flush()      {}
func (part) Sync() error { return nil }

func save(p part, size int) error {
	p.Lock()
	defer p.Unlock()
	p.Info()
	if size > 10 {
		p.Flush()
	}
	if err := p.Sync(); err != nil {
		p.Flush()
	}
	return nil
}
`

func TestMistakes(t *testing.T) {
	all, err := mistakesIn("store/store.go", []byte(source), []block{{[2]int{11, 1}, [2]int{18, 40}}}) // the last call never runs
	if err != nil {
		t.Fatal(err)
	}
	want := map[string]string{
		noLock:   "if false { p.Lock() }\n\tif false { defer p.Unlock() }",
		offByOne: "size >= 10",
		noCall:   "if false { p.Flush() }\n\t}\n\tif err",
		noSync:   "func() error { if false { return p.Sync() }; return nil }()",
		noCheck:  "false && err != nil",
	}
	change := disguise(mistake{file: "other.go"}, all, 1, 5) // the two comparisons are too close to each other
	if text := string(change[1].apply([]byte(source))); len(change) != 2 || !strings.Contains(text, "10 < size") && !strings.Contains(text, "nil != err") {
		t.Errorf("got %+v, and\n%s", change, text)
	}
	if all = slices.DeleteFunc(all, func(m mistake) bool { return m.kind == harmless }); len(all) != len(want) {
		t.Errorf("got %d mistakes, want one of each kind: %+v", len(all), all)
	}
	for _, m := range all {
		text, positions := string(m.apply([]byte(source))), token.NewFileSet()
		file, err := parser.ParseFile(positions, "", text, 0)
		if err == nil {
			_, err = new(types.Config).Check("store", positions, []*ast.File{file}, nil)
		}
		if err != nil || !strings.Contains(text, want[m.kind]) || strings.Count(text, "\n") != strings.Count(source, "\n") {
			t.Errorf("%s: %v in\n%s", m.kind, err, text)
		}
	}
	same := func(a, b mistake) bool { return a.kind == b.kind }
	if few, more := draw(all, 1, 2), draw(all, 1, 9); len(more) != len(all) || !slices.EqualFunc(few, more[:2], same) {
		t.Errorf("drew %+v, and then %+v", few, more)
	}
}

func TestOnlyNewFindingsCount(t *testing.T) {
	baseline := hunt{Findings: []finding{{Title: "Lost write [crash]"}}}
	h := hunt{Findings: []finding{{Title: "Lost write [pause]"}, {Title: "Stale read", Known: &struct{}{}}}}
	if f, found := h.news(baseline, nil); found {
		t.Errorf("%q counts", f.Title)
	}
	h.Findings = append(h.Findings, finding{Title: "Members disagree"})
	if f, _ := h.news(baseline, nil); f.Title != "Members disagree" {
		t.Errorf("got %q", f.Title)
	}
	if f, found := h.news(baseline, regexp.MustCompile("disagree")); found {
		t.Errorf("%q counts, although it is to be ignored", f.Title)
	}
}

func TestAMistakeThatKeepsClustersFromStartingIsFound(t *testing.T) {
	o, baseline := options{budget: time.Minute}, hunt{Started: map[int]bool{1: true, 3: true}}
	for want, started := range map[string]map[int]bool{"found": {1: true, 3: false}, "survived": {1: true, 3: true}} {
		if got := o.outcomeOf(hunt{Seconds: 61, Started: started}, baseline); !strings.HasPrefix(got, want) {
			t.Errorf("%v: got %q, want %s", started, got, want)
		}
	}
}

func TestTheHunkOfAGateIsJudged(t *testing.T) {
	j := judging{options: &options{budget: time.Minute}, server: &server{root: "/x", dirs: map[string]string{"kv": "/x/kv"}}, mistake: mistake{file: "kv/a.go", line: 7, last: 7}}
	for place, want := range map[string]string{
		`[{"file": "kv/a.go", "line": 7, "last_line": 7}]`: "the right hunk",
		`[{"file": "kv/a.go", "line": 9, "last_line": 9}]`: "the wrong hunk",
		`[{"file": "kv/b.go", "line": 7, "last_line": 7}]`: "the wrong hunk",
		`[{}, {}]`: "no single hunk",
	} {
		var h hunt
		err := json.Unmarshal([]byte(`{"processor_seconds": 9, "findings": [{"blame": {"verdict": "new", "finished": true, "place": {"hunks": `+place+`}}}]}`), &h)
		if got := j.outcomeOf(h); err != nil || !strings.Contains(got, want) {
			t.Errorf("%s: got %q and %v, want %s", place, got, err, want)
		}
	}
}

func TestAChangedAnswerCountsWithinTheBudget(t *testing.T) {
	for seconds, want := range map[int]string{
		59: "a changed answer after 59 s: base: KV.Put",
		61: "not red after 5 runs",
	} {
		j := judging{options: &options{budget: time.Minute}}
		h := hunt{Runs: 5, Seconds: 62}
		h.Programs.Changed = []changedAnswer{{Kind: "base: KV.Put", Seconds: float64(seconds)}}
		if got := j.outcomeOf(h); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
