package judge

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/traffic"
	"github.com/whitewater-kv/whitewater/internal/reporting/cause"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// obstruct puts a folder where a file of a run is to be written.
func obstruct(t *testing.T, run *store.Run, name string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Join(run.File(name), "in the way"), 0o755); err != nil {
		t.Fatal(err)
	}
}

// A report that cannot be written hides no verdict: a violation stays one, and anything else is the machine's fault, on
// the terminal as in the folder.
func TestJudgeUnwritable(t *testing.T) {
	const right, wrong = "p1 n1 [1ms 2ms] put x 1 -> ok\np2 n1 [3ms 4ms] get x -> 1", "p1 n1 [1ms 2ms] put x 1 -> ok\np2 n1 [3ms 4ms] get x -> absent"
	for _, test := range []struct {
		text, obstacle string
		want           int
		stored         bool // the verdict can still be written
	}{
		{right, "", reports.ExitPass, true},
		{right, "report.html", reports.ExitEnvironment, true},
		{wrong, "report.html", reports.ExitViolation, true},
		{wrong, store.VerdictFile, reports.ExitViolation, false},
		{right, store.ManifestFile, reports.ExitEnvironment, true},
	} {
		h, err := history.ParseHistory(test.text)
		if err != nil {
			t.Fatal(err)
		}
		run, err := store.Create(t.TempDir(), "judged", h.Meta)
		if err != nil {
			t.Fatal(err)
		}
		if test.obstacle != "" {
			obstruct(t, run, test.obstacle)
		}
		s := scenarios.Default()
		s.Checks = []string{"linearizable"}
		sum, err := Judge(t.Context(), &Recorded{Run: run, History: h}, s, KeepNever, reports.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if sum.Exit != test.want {
			t.Errorf("%s in the way: exit code %d, want %d: %s", test.obstacle, sum.Exit, test.want, sum.Reason)
		}
		if test.want == reports.ExitEnvironment && !strings.Contains(sum.Reason, test.obstacle) {
			t.Errorf("%s in the way: %s", test.obstacle, sum.Reason)
		}
		entries, err := store.List(filepath.Dir(filepath.Dir(run.Path())))
		if err != nil || len(entries) != 1 {
			t.Fatalf("%v, %v", entries, err)
		}
		if e := entries[0]; test.stored && (e.ExitCode != test.want || e.Verdict != sum.Verdict) || !test.stored && e.Verdict != "" {
			t.Errorf("%s in the way: stored as %q, exit code %d, want %q", test.obstacle, e.Verdict, e.ExitCode, sum.Verdict)
		}
		for _, name := range []string{"result.txt", "summary.txt"} {
			if shown, err := run.Read(name); err != nil || !strings.HasPrefix(string(shown), sum.Verdict) {
				t.Errorf("%s in the way: %s begins with %.20q, want %s (%v)", test.obstacle, name, shown, sum.Verdict, err)
			}
		}
	}
}

// The counterexamples of a run are those of its last verdict.
func TestJudgeAgain(t *testing.T) {
	h, err := history.ParseHistory("p1 n1 [1ms 2ms] put x 1 -> ok rev=2\np2 n1 [3ms 4ms] get x -> absent rev=1")
	if err != nil {
		t.Fatal(err)
	}
	run, err := store.Create(t.TempDir(), "judged", h.Meta)
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct{ checks, want string }{{"linearizable revisions", "went_back x"}, {"revisions", "went_back"}, {"activity", ""}} {
		s := scenarios.Default()
		s.Checks = strings.Fields(test.checks)
		if _, err := Judge(t.Context(), &Recorded{Run: run, History: h}, s, KeepNever, reports.Options{}); err != nil {
			t.Fatal(err)
		}
		folders, _ := filepath.Glob(run.File("counterexample/*"))
		for i := range folders {
			folders[i] = filepath.Base(folders[i])
		}
		if got := strings.Join(folders, " "); got != test.want {
			t.Errorf("%s: %q, want %q", test.checks, got, test.want)
		}
	}
}

// Whenever the reports of a simulated run are written, they get the files that its directory has then. Damaged ones are only mentioned.
func TestStorySources(t *testing.T) {
	meta := history.Meta{Simulated: true, Nodes: []history.NodeID{"n1", "n2"}}
	run, err := store.Create(t.TempDir(), "story", meta)
	if err != nil {
		t.Fatal(err)
	}
	defer run.Finish()
	after := func(name, content string) reports.Options {
		if err := run.Write(name, []byte(content)); err != nil {
			t.Fatal(err)
		}
		return (&Recorded{Run: run, History: &history.History{Meta: meta}}).withStory(reports.Options{})
	}
	opts := after("nodes/n1/member.log", "hello\n")
	if s := opts.Sources(); opts.Cause != nil || len(opts.Warnings) > 0 || string(s.Logs["n1"]) != "hello\n" || len(s.Gaps) > 0 {
		t.Errorf("with only a log: %+v, %+v", opts, s)
	}
	opts = after(cause.File, `{"runs": 3}`)
	if opts.Cause == nil || opts.Cause.Runs != 3 {
		t.Errorf("the cause is %+v", opts.Cause)
	}
	opts = after(cause.File, "{")
	if opts.Cause != nil || len(opts.Warnings) != 1 || !strings.Contains(opts.Warnings[0], cause.File) {
		t.Errorf("with a damaged cause: %+v", opts)
	}
	if s := after(traffic.File, "not zstd").Sources(); s.Traffic != nil || len(s.Gaps) != 1 || !strings.Contains(s.Gaps[0], traffic.File) {
		t.Errorf("with damaged traffic: %+v", s)
	}
}
