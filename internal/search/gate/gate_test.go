package gate

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/search/blame"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/internal/simulation/coverage"
	"github.com/whitewater-kv/whitewater/internal/source/change"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

const (
	file   = "kv/store.go"
	before = `package main

func put() {
	lock()
	write()
	sync()
	unlock()
}

func get() {
	if stale() {
		log("stale")
	}
	read()
}
`
	// The change has a harmless hunk, one that removes the sync, and one in a branch.
	after = `package main

func put() {
	count()
	lock()
	write()
	unlock()
}

func get() {
	if stale() {
		log("too old")
	}
	read()
}
`
)

// checkout names each build by its text.
type checkout struct{}

func (checkout) Name(file string) string { return strings.TrimPrefix(file, "kv/") }

func (checkout) With(texts map[string][]byte, _ bool) (func(*scenarios.Target), error) {
	return func(t *scenarios.Target) { t.Binary = string(texts[file]) }, nil
}

func (checkout) Commit(_ string, wanted func([]byte) bool) string {
	if wanted([]byte(before)) || !wanted([]byte(after)) {
		return ""
	}
	return "commit 1a2b"
}

func newGate(t *testing.T) (*Gate, *scenarios.Scenario) {
	code, err := coverage.Parse(strings.NewReader(`{"File": "kv/store.go", "Name": "put", "Blocks": [[3, 1, 8, 1, 4]]}
		{"Number": 1, "File": "kv/store.go", "Name": "get", "Blocks": [[10, 1, 11, 1, 1], [12, 1, 13, 1, 1], [14, 1, 15, 1, 1]]}`))
	if err != nil {
		t.Fatal(err)
	}
	build := func(text string) *change.Build {
		return &change.Build{Main: "kv", Files: map[string]change.File{file: {Text: []byte(text)}}}
	}
	s := scenarios.Default()
	s.Seed, s.Target.Binary = 1, after
	return &Gate{
		Change: change.Between(build(before), build(after)), Title: "main", Code: code, BaseCode: code, Checkout: checkout{},
		OnBase: func(t *scenarios.Target) { t.Binary = before },
	}, s
}

func summaryOf(v checker.Verdict) *reports.Summary {
	r := checker.Result{Checker: "watch", Verdict: v}
	if v == checker.Fail {
		r.Counterexample = []checker.Counterexample{{Name: "unreliable", Kind: "unreliable"}}
	}
	return reports.Summarise(&history.History{}, []checker.Result{r}, reports.Options{})
}

var (
	failed, passed, unjudged = summaryOf(checker.Fail), summaryOf(checker.Pass), summaryOf(checker.Unknown)
	bug                      = failed.Symptoms[0]
	always                   = func() bool { return true }
)

// labWith returns a lab in which each build shows the bug at the given rate. A negative one stands for a build that doesn't compile.
func labWith(seed uint64, rate func(code string) float64) *lab.Lab {
	random := rand.New(rand.NewPCG(seed, 0))
	return lab.New(func(job campaign.Job) campaign.Result {
		switch rate := rate(job.Scenario.Target.Binary); {
		case rate < 0:
			return campaign.Result{Job: job, Err: errors.New("it doesn't compile")}
		case random.Float64() < rate:
			return campaign.Result{Job: job, Summary: failed}
		}
		return campaign.Result{Job: job, Summary: passed}
	})
}

func rates(onBase, withChange float64) func(string) float64 {
	return func(code string) float64 { return map[string]float64{before: onBase, after: withChange}[code] }
}

func TestVerdicts(t *testing.T) {
	g, s := newGate(t)
	silentBase := lab.New(func(job campaign.Job) campaign.Result {
		return campaign.Result{Summary: map[string]*reports.Summary{before: unjudged, after: failed}[job.Scenario.Target.Binary]}
	})
	for _, c := range []struct {
		lab  *lab.Lab
		more func() bool
		want string
	}{
		{labWith(1, rates(0, 1)), always, "new: 6 of 6 runs reproduce it with the change, and 0 of 6 without"},
		{labWith(1, rates(1, 1)), always, "old: 3 of 3 runs reproduce it on the base"},
		{labWith(1, rates(0, 0)), always, "undecided: 0 of 133 runs reproduce it with the change, and 0 of 267 without"},
		{labWith(1, rates(0, 1)), func() bool { return false }, "undecided: it wasn't tried on both builds"},
		{labWith(1, rates(-1, 1)), always, "undecided: 11 of 11 runs reproduce it with the change, and 0 of 0 without"},
		{silentBase, always, "undecided: 11 of 11 runs reproduce it with the change, and 0 of 0 without"},
	} {
		var b Blame
		g.Compare(c.lab, &b, s, g.About(bug), c.more)
		if got := fmt.Sprintf("%s: %s", b.Verdict, b.Evidence()); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestFixes(t *testing.T) {
	g, s := newGate(t)
	for _, c := range []struct {
		onBase, withChange float64
		fixed              bool
	}{{1, 0, true}, {1, 1, false}, {0, 0, false}, {1, -1, false}} {
		if b := g.Fixes(labWith(1, rates(c.onBase, c.withChange)), s, g.About(bug), always); (b != nil) != c.fixed {
			t.Errorf("with rates of %v and %v: %+v", c.onBase, c.withChange, b)
		}
	}
}

func TestLocate(t *testing.T) {
	g, s := newGate(t)
	rate := map[bool]float64{true: 1}
	unsynced := func(code string) bool { return !strings.Contains(code, "sync()") }
	for want, shows := range map[string]func(code string) float64{
		"store.go:7, commit 1a2b; it also reproduces with the rest of the change reverted (2 hunks)": func(code string) float64 { return rate[unsynced(code)] },
		"within these 2 of the change's 3 hunks: store.go:4, commit 1a2b; store.go:7, commit 1a2b": func(code string) float64 {
			return rate[unsynced(code) && strings.Contains(code, "count()")]
		},
		"within these 3 of the change's 3 hunks: store.go:4, commit 1a2b; store.go:7, commit 1a2b; store.go:12, commit 1a2b": func(string) float64 { return -1 },
	} {
		b := &Blame{Verdict: blame.New, Facts: blame.Facts{WithIt: blame.Count{Shown: 5, Runs: 5}}}
		if g.Locate(labWith(1, shows), b, s, g.About(bug), always); b.Place.String() != want {
			t.Errorf("got %q, want %q", b.Place, want)
		}
	}
}

// A pause in renamed code would bring out an old race on one side only. A race in new code needs its pause.
func TestOnlyRenamedCodeLosesItsPauses(t *testing.T) {
	for function, want := range map[string][]int{"fetch": {5}, "": {5, 11}} {
		g, s := newGate(t)
		old, _, _ := strings.Cut(before, "\nfunc get")
		if function != "" {
			old = strings.Replace(before, "get", function, 1)
		}
		g.Change = change.Between(&change.Build{Files: map[string]change.File{file: {Text: []byte(old)}}}, g.New)
		var err error
		if g.BaseCode, err = coverage.Parse(strings.NewReader(`{"File": "kv/store.go", "Name": "put", "Blocks": [[3, 1, 8, 1, 4]]}`)); err != nil {
			t.Fatal(err)
		}
		s.Timing.Slow = []scenarios.SlowPlace{{Function: "main.put", Line: 5, Pause: time.Second}, {Function: "main.get", Line: 11, Pause: time.Second}}
		lines := map[string][]int{}
		g.Compare(lab.New(func(job campaign.Job) campaign.Result {
			code := job.Scenario.Target.Binary
			lines[code] = nil
			for _, p := range job.Scenario.Timing.Slow {
				lines[code] = append(lines[code], p.Line)
			}
			return campaign.Result{Summary: passed}
		}), new(Blame), s, g.About(bug), always)
		if lines[before][0] != 4 || !reflect.DeepEqual(lines[after], want) || len(s.Timing.Slow) != 2 {
			t.Errorf("with %q, the base pauses at %v, and the change at %v", function, lines[before], lines[after])
		}
	}
}

func TestAConditionRunsWithItsSwitch(t *testing.T) {
	build := func(limit string) *change.Build {
		text := "package main\nfunc put() {\n\tswitch {\n\tcase size > " + limit + ":\n\t\trefuse(" + limit + ")\n\t}\n}\n"
		return &change.Build{Files: map[string]change.File{file: {Text: []byte(text)}}}
	}
	code, err := coverage.Parse(strings.NewReader(`{"File": "kv/store.go", "Name": "put", "Blocks": [[2, 1, 3, 9, 1], [4, 9, 5, 9, 1]]}`))
	if err != nil {
		t.Fatal(err)
	}
	g := &Gate{Change: change.Between(build("1"), build("2")), Code: code}
	r := g.NewReport(g.Sites())
	if g.Count(r, g.Sites(), []int{1, 0}); r.Ran != 1 || fmt.Sprint(r.Missed()) != "[kv/store.go:5]" {
		t.Errorf("got %q", r.Rows())
	}
}

func TestReportSaysWhatRan(t *testing.T) {
	g, _ := newGate(t)
	sites := g.Sites()
	r := g.NewReport(sites)
	r.Add(sites, []int{1, 3}, []string{"pause"})
	if g.Count(r, sites, []int{0, 1, 0, 1}); !r.Untested() {
		t.Errorf("a run beside the change has tested it: %v", r.Rows())
	}
	r.Add(sites, []int{0}, []string{"kill"})
	g.Count(r, sites, []int{1, 1, 0, 1})
	want := [][]string{{"change", "2 of 3 changed lines ran"}, {"never ran", "store.go:12"}, {"ran", "store.go:4 in 1 run, with kill"}, {"ran", "store.go:7 in 1 run, with kill"}}
	if r.Untested() || !reflect.DeepEqual(r.Rows(), want) {
		t.Errorf("got %q", r.Rows())
	}
}

func TestOnlyCountersShowThatARunMissedTheChange(t *testing.T) {
	g, _ := newGate(t)
	sites := g.Sites()
	for name, c := range map[string]struct {
		sites   []*Site
		reached []int
		unseen  int
		want    bool
	}{
		"a run beside the change":     {sites, []int{1, 3}, 0, true},
		"a run in the change":         {sites, []int{0, 1}, 0, false},
		"a run without counters":      {sites, nil, 0, false},
		"lines without counters":      {sites, []int{1, 3}, 1, false},
		"a change without statements": {nil, []int{1, 3}, 0, false},
	} {
		r := g.NewReport(c.sites)
		r.Unseen = c.unseen
		if got := r.MissedBy(c.sites, c.reached); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestOnlyARenamedCrashCanBeAnotherOneOnTheBase(t *testing.T) {
	g, _ := newGate(t)
	for key, want := range map[string]bool{"the entry is too old": true, "data race between main.put and main.get": false} {
		if got := g.mayBeRenamed(&symptom.Symptom{Check: "crashes", Identity: symptom.Identity{Key: key}}); got != want {
			t.Errorf("%s: got %t", key, got)
		}
	}
}

func TestChangesThatCanRenameACrash(t *testing.T) {
	hunk := func(old, new string) *change.Hunk {
		return &change.Hunk{File: file, Old: []string{old}, New: []string{new}}
	}
	for name, c := range map[string]struct {
		hunks []*change.Hunk
		want  bool
	}{
		"a shorter name":    {[]*change.Hunk{hunk("func applyEntry() {\n", "func apply() {\n")}, true},
		"another message":   {[]*change.Hunk{hunk(`panic("wal: crc mismatch")`, `panic("wal: checksum mismatch")`)}, true},
		"moved code":        {[]*change.Hunk{hunk("\tverify(entry.sum)\n", ""), hunk("", "\t\tverify(entry.sum)\n")}, true},
		"another parameter": {[]*change.Hunk{hunk("func apply() {\n", "func apply(e entry) {\n")}, false},
	} {
		g, _ := newGate(t)
		g.Hunks = c.hunks
		if got := g.mayBeRenamed(&symptom.Symptom{Check: "crashes", Identity: symptom.Identity{Key: "wal: checksum mismatch in kv.apply"}}); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
