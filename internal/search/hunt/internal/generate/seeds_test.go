package generate

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/corpus"
	"github.com/whitewater-kv/whitewater/internal/simulation/coverage"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/workloads"
)

func TestTheSeedOfTheManual(t *testing.T) {
	page, err := os.ReadFile("../../../../../docs/HUNT.md")
	if err != nil {
		t.Fatal(err)
	}
	_, text, _ := strings.Cut(string(page), "### Seed files")
	_, text, _ = strings.Cut(text, "```yaml\n")
	text, _, _ = strings.Cut(text, "```")
	sp := wholeSpace()
	sp.Corpus = t.TempDir()
	if err := os.WriteFile(filepath.Join(sp.Corpus, "mine.yaml"), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	h := drawing(t, 1, sp)
	if s := h.space.grow(newRandom(1, "hunt", 1), h.seeds[len(h.seeds)-1]); s == nil || !valid(h.space.finish(s)) || len(s.steps) != 3 || s.steps[1].On == "" {
		t.Errorf("got %+v", s)
	}
}

func TestTheBuiltInCorpus(t *testing.T) {
	s, err := Open(Options{Space: wholeSpace(), State: &State{}, Simulated: true, Version: "3.7.3"})
	if err != nil {
		t.Fatal(err)
	}
	files, _ := fs.Glob(builtIn, "corpus/etcd/*")
	if len(files) == 0 || len(s.scenarios.Entries) != len(files) {
		t.Fatalf("%d of %d files were read", len(s.scenarios.Entries), len(files))
	}
	for _, entry := range s.keptTemplates() {
		if d := s.space.grow(newRandom(1, "hunt", 1), entry); d == nil || !valid(s.space.finish(d)) || len(entry.kept.Functions) == 0 {
			t.Errorf("%s can't be run, or has reached nothing", entry.name)
		}
	}
}

// searchIn returns a search with a corpus, in a build that has some functions.
func searchIn(t *testing.T, dir, binary string, functions ...string) *Search {
	t.Helper()
	var description strings.Builder
	for i, name := range functions {
		fmt.Fprintf(&description, `{"package":1,"number":%d,"file":"example.com/kv/kv.go","name":%q,"blocks":[[%d,1,%[3]d,9,1]]}`, i, name, i+1)
	}
	code, err := coverage.Parse(strings.NewReader(description.String()))
	if err != nil {
		t.Fatal(err)
	}
	sp := wholeSpace()
	sp.Corpus, sp.Base.Target.Binary = dir, binary
	s, err := Open(Options{Space: sp, State: &State{}, Simulated: true, Version: "3.7.3", Tally: code.Tally(nil)})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// Another build has lost a function, and has the others at other places.
func TestTheCorpusServesAnotherBuild(t *testing.T) {
	const rare = "example.com/kv.quota"
	for _, storm := range []bool{false, true} {
		dir := t.TempDir()
		first := searchIn(t, dir, "/first/build", "serve", "quota", "removed")
		s := first.space.finish(first.space.randomDraft(newRandom(1, "hunt", 1)))
		if storm {
			s = newStorms(first).Propose(newRandom(1, "hunt", 1))[0].Scenario
		}
		first.runs = 10
		first.coverage.Tally.Add([]int{1})
		first.Observe(&Run{Result: campaign.Result{Job: campaign.Job{Scenario: s}, Summary: &reports.Summary{}}, Proposed: s, Functions: []string{rare}})
		if err := first.Save(); err != nil {
			t.Fatal(err)
		}
		second := searchIn(t, dir, "/second/build", "added", "quota", "serve")
		kept := slices.DeleteFunc(slices.Clone(second.scenarios.Entries), func(e *corpus.Entry) bool { return !slices.Contains(e.Functions, rare) })
		if len(kept) != 1 {
			t.Fatalf("%d entries have reached the rare function", len(kept))
		}
		d := second.space.grow(newRandom(1, "hunt", 1), &template{first: kept[0].Scenario, kept: kept[0]})
		if d == nil || !valid(second.space.finish(d)) || d.Target.Binary != "/second/build" || d.Faults.HasStorm() != storm {
			t.Errorf("this can't be repeated with the second build:\n%s", kept[0].Scenario.Brief())
		}
	}
}

// An empty mix stands for all usual operations, and a run with one that the store lacks would end the hunt.
func TestSeedsOnlySendWhatTheStoreOffers(t *testing.T) {
	register, watch := workloads.Register, workloads.Watch
	register.Params.Mix, watch.Params.Mix = map[string]int{"read": 1, "write": 1}, map[string]int{"put": 1}
	sp := ofTargetFile()
	sp.Workloads, sp.Edges = []workloads.Workload{register, watch}, false
	h := drawing(t, 1, sp)
	for _, seed := range append(builtInTemplates("textbook"), h.seeds...) {
		for n := range 8 {
			d := h.space.grow(newRandom(1, "test", n), seed)
			if d != nil && (len(d.Load.Mix) == 0 || !sp.canSend(d.Load)) {
				t.Errorf("%s sends %v with the mix %v", seed.name, d.Load.Workloads, d.Load.Mix)
			}
		}
	}
}
