package serve

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/filelock"
	"github.com/whitewater-kv/whitewater/internal/reporting/html"
	"github.com/whitewater-kv/whitewater/internal/reporting/listing"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/store"
)

// write puts a file into the store.
func (s *shop) write(name, text string) {
	s.t.Helper()
	path := filepath.Join(s.root, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		s.t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		s.t.Fatal(err)
	}
}

// hunt stores a hunt whose findings have these runs, in the order of their titles.
func (s *shop) hunt(name, verdict string, titles []string, runs ...*store.Run) {
	var findings []string
	for i, run := range runs {
		findings = append(findings, fmt.Sprintf(`{"number":%d,"title":%q,"kind":%[2]q,"check":%[2]q,"run":%q,"runs":1}`, i+1, titles[i], run.ID()))
	}
	s.write("hunts/"+name+"/hunt.json", fmt.Sprintf(`{"schema":"whitewater/hunt/1","target":"memkv","store":"memkv","runs":7,"verdict":%q,"findings":[%s]}`,
		verdict, strings.Join(findings, ",")))
}

// matrix stores the page of a matrix with these runs.
func (s *shop) matrix(name string, runs ...*store.Run) {
	m := html.Matrix{What: "matrix <m>.yaml"}
	for _, run := range runs {
		result := &summary.Summary{Report: run.File(reportFile)}
		result.Reproduce.Command = "whitewater replay " + run.ID() + " --store elsewhere"
		m.Cells = append(m.Cells, html.MatrixCell{Scenario: "calm", Begun: true, Run: result})
	}
	var page bytes.Buffer
	if err := html.WriteMatrix(&page, m, s.root); err != nil {
		s.t.Fatal(err)
	}
	s.write(name+".html", page.String())
}

// A hunt leads to its findings and their runs, and each run leads back to its own finding.
func TestHunt(t *testing.T) {
	s := open(t)
	s.has(s.get("/campaigns", http.StatusOK), "There are no hunts", "whitewater hunt --store elsewhere")
	s.get("/hunts/first/1-stale-read.yaml", http.StatusNotFound)
	stale, lost := s.judged("hunt", "2026-11-22T06:15:00Z", "VIOLATION", 1), s.judged("hunt", "2026-11-22T06:16:00Z", "VIOLATION", 1)
	s.judged("calm", "2026-11-22T06:17:00Z", "PASS", 0)
	s.hunt("first", "violation", []string{"Stale read", "Lost write"}, stale, lost)
	s.write("hunts/first/1-stale-read.yaml", "version: 1\n")

	s.has(s.get("/campaigns", http.StatusOK), "hunt in memkv", "7 scenarios tried", "2 findings", `href="`+address("hunt", lost.ID())+`"`, "2 stored runs")
	page := s.get("/findings/page", http.StatusOK)
	s.has(page, `href="/hunts/first/1-stale-read.yaml"`, " --store elsewhere")
	for i, run := range []*store.Run{stale, lost} {
		anchor := fmt.Sprint("finding-", i+1)
		s.has(s.get(address("hunt", run.ID()), http.StatusOK), `href="/findings?at=`+anchor+`"`, `href="/campaigns#first"`)
		_, article, _ := strings.Cut(page.Body.String(), `id="`+anchor+`"`)
		if article, _, _ = strings.Cut(article, "</article>"); !strings.Contains(article, `href="`+address("hunt", run.ID())+`" target="_top"`) {
			t.Errorf("%s doesn't lead to %s:\n%s", anchor, run.ID(), article)
		}
	}
	s.has(s.get("/findings?at=finding-2", http.StatusOK), `src="/findings/page#finding-2"`)
	s.has(s.get("/hunts/first/1-stale-read.yaml", http.StatusOK), "version: 1")
	for query, want := range map[string]string{"?campaign=hunt/first": "VIOLATION hunt, VIOLATION hunt", "?q=lost+write": "VIOLATION hunt"} {
		if got := s.listed(query); got != want {
			t.Errorf("%s: %s", query, got)
		}
	}
}

// A hunt without a verdict is running if its folder is locked. A damaged one is reported, and hides nothing but the hunts.
func TestUnfinishedHunt(t *testing.T) {
	s := open(t)
	s.hunt("first", "", nil)
	s.has(s.get("/campaigns", http.StatusOK), "NO VERDICT")
	folder, err := os.Open(filepath.Join(s.root, "hunts/first"))
	if err != nil || !filelock.Try(folder) {
		t.Fatal("the hunt can't be locked: ", err)
	}
	defer folder.Close()
	s.has(s.get("/live", http.StatusOK), "RUNNING", "hunt in memkv")

	s.matrix("matrix-m-20261122T061600Z", s.judged("calm", "2026-11-22T06:15:00Z", "PASS", 0))
	s.write("hunts/first/hunt.json", "{")
	s.has(s.get("/campaigns", http.StatusOK), "remove its directory to continue", "matrix &lt;m&gt;.yaml")
	s.has(s.get("/", http.StatusOK), "PASS")
}

// A matrix and its runs lead to each other. The link to a run that was deleted by hand is struck out.
func TestMatrix(t *testing.T) {
	s := open(t)
	kept, deleted := s.judged("calm", "2026-11-22T06:15:00Z", "PASS", 0), s.judged("calm", "2026-11-22T06:16:00Z", "PASS", 0)
	s.judged("calm", "2026-11-22T06:17:00Z", "UNKNOWN", 4)
	const name = "matrix-m-20261122T061600Z"
	s.matrix(name, kept, deleted)
	s.write("matrix-notes.html", "<title>The user's own page</title>")
	if err := os.RemoveAll(deleted.Path()); err != nil {
		t.Fatal(err)
	}
	s.has(s.get("/campaigns", http.StatusOK), `href="/matrices/`+name+`"`, `class="badge good"`, "1 stored run<")
	s.has(s.get("/matrices/"+name, http.StatusOK), `src="/matrices/`+name+`/page"`)
	s.has(s.get("/matrices/"+name+"/page", http.StatusOK), `href="`+address("calm", kept.ID())+`" target="_top"`, "The run was removed")
	s.has(s.get(address("calm", kept.ID()), http.StatusOK), `href="/matrices/`+name+`"`)
	if got := s.listed("?campaign=matrix/" + name); got != "PASS calm" {
		t.Errorf("its runs: %s", got)
	}
	s.has(s.get("/matrices/matrix-notes", http.StatusNotFound), "there is no matrix")
}

// A comparison of two builds is stored in its last run, and all of its runs lead to it.
func TestStoredComparison(t *testing.T) {
	s := open(t)
	base, last := s.judged("calm", "2026-11-22T06:15:00Z", "PASS", 0), s.judged("calm", "2026-11-22T06:16:00Z", "PASS", 0)
	s.judged("calm", "2026-11-22T06:17:00Z", "UNKNOWN", 4)
	if err := last.Write(listing.ComparisonFile, s.get("/compare/page?base=calm/"+base.ID()+"&new=calm/"+last.ID(), http.StatusOK).Body.Bytes()); err != nil {
		t.Fatal(err)
	}
	at := address("calm", last.ID(), "comparison")
	s.has(s.get("/campaigns", http.StatusOK), "comparison of calm", `href="`+at+`"`, "2 stored runs")
	s.has(s.get(at, http.StatusOK), `src="`+address("calm", last.ID(), "raw/comparison.html")+`"`)
	s.has(s.get(address("calm", base.ID()), http.StatusOK), `href="`+at+`"`)
	s.get(address("calm", base.ID(), "comparison"), http.StatusNotFound)
}

// After pruning, the stored pages link to the runs that are left, and to no others.
func TestPruneLeavesNoDeadLink(t *testing.T) {
	s := open(t)
	found, old := s.judged("hunt", "2026-11-22T06:14:00Z", "VIOLATION", 1), s.judged("calm", "2026-11-22T06:15:00Z", "PASS", 0)
	newest := s.judged("calm", "2026-11-22T06:16:00Z", "PASS", 0)
	s.hunt("first", "violation", []string{"Stale read"}, found)
	s.matrix("matrix-m-20261122T061600Z", old, newest)
	directory := &listing.Directory{Root: s.root}
	if err := directory.Hunts().UpdatePage(); err != nil {
		t.Fatal(err)
	}
	linked := func() (runs string) {
		for _, name := range []string{"findings.html", "matrix-m-20261122T061600Z.html"} {
			page, err := os.ReadFile(filepath.Join(s.root, name))
			if err != nil {
				t.Fatal(err)
			}
			for _, run := range []*store.Run{found, old, newest} {
				if bytes.Contains(page, []byte(run.ID()+"/report.html")) || regexp.MustCompile(`<code[^<]*replay `+run.ID()).Match(page) {
					runs += " " + run.ID()
				}
			}
		}
		return runs
	}
	if got, want := linked(), " "+found.ID()+" "+old.ID()+" "+newest.ID(); got != want {
		t.Fatalf("before: links to%s, want%s", got, want)
	}
	if removed, err := directory.Prune(store.Keep{Newest: 1}, time.Now()); err != nil || len(removed) != 2 {
		t.Fatalf("removed %v: %v", removed, err)
	}
	if got := linked(); got != " "+newest.ID() {
		t.Errorf("links to%s, want only %s", got, newest.ID())
	}
}

// A hunt that can't be read doesn't keep its page from losing a dead link.
func TestPruneBesideADamagedHunt(t *testing.T) {
	s := open(t)
	found := s.judged("hunt", "2026-11-22T06:14:00Z", "VIOLATION", 1)
	s.hunt("first", "violation", []string{"Stale read"}, found)
	directory := &listing.Directory{Root: s.root}
	if err := directory.Hunts().UpdatePage(); err != nil {
		t.Fatal(err)
	}
	s.write("hunts/first/hunt.json", "{")
	if removed, err := directory.Prune(store.Keep{}, time.Now()); err != nil || len(removed) != 1 {
		t.Fatalf("removed %v: %v", removed, err)
	}
	if page, err := os.ReadFile(directory.Hunts().Page()); err != nil || bytes.Contains(page, []byte(found.ID()+"/report.html")) {
		t.Errorf("the page still links to the run (%v)", err)
	}
}

// With a four-digit seed, the name of a hunt looks like the ID of a run.
func TestAHuntIsNoRun(t *testing.T) {
	s := open(t)
	const name = "20261122T061400Z-1234"
	s.hunt(name, "violation", []string{"Stale read"}, s.judged("hunt", "2026-11-22T06:15:00Z", "VIOLATION", 1))
	s.has(s.get("/findings/page", http.StatusOK), `href="/hunts/`+name+`/1-stale-read.yaml"`)
	if got := s.listed(""); got != "VIOLATION hunt" {
		t.Errorf("the runs: %s", got)
	}
}
