//go:build unix

package harness

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/harness/internal/judge"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// mishap is what happens to a run.
type mishap struct {
	bug      string
	obstacle string                       // a file of the run that can't be written
	live     func([]history.Record) error // see Config
	after    func(*Recorded)              // between the run and its verdict
	signal   int
	want     int
}

// agree carries out a run, and wants later checks of its folder to come to the same results.
func (m mishap) agree(t *testing.T) *reports.Summary {
	t.Helper()
	s := small("register", 11)
	s.Target.Binary, s.Load.Duration, s.Faults.Random = m.bug, 8*time.Second, nil
	s.Claims = []scenarios.Claim{{Expr: "read.p50 < 10s"}}
	root := t.TempDir()
	var r *Recorded
	var first *reports.Summary
	synctest.Test(t, func(t *testing.T) {
		var err error
		r, err = Run(t.Context(), Config{Scenario: s, Driver: memkv.Driver, Store: root, Live: m.live, Began: func(run *store.Run) {
			if m.obstacle != "" {
				obstruct(t, run, m.obstacle)
			}
		}})
		if err != nil {
			t.Fatal(err)
		}
		if m.after != nil {
			m.after(r)
		}
		first, err = Judge(t.Context(), r, s, KeepFailed, reports.Options{Signal: m.signal})
		if err != nil || first.Exit != m.want {
			t.Fatalf("run: %s, %v; want exit %d", results(first), err, m.want)
		}
	})
	limitFiles(t, 0)
	run, err := store.Open("", r.Run.Path())
	if err == nil && m.obstacle != "" {
		err = os.RemoveAll(run.File(m.obstacle))
	}
	if err != nil {
		t.Fatal(err)
	}
	text, err := run.Read(ScenarioFile)
	if err == nil {
		s, err = scenarios.Parse(ScenarioFile, text, scenarios.Names{})
	}
	if err != nil {
		t.Fatal(err)
	}
	other := *s
	other.Expect, other.Checks = "violation", []string{"activity"}
	recheck(t, run, &other) // it rewrites the reports, but must not change what follows
	if again := recheck(t, run, s); again.Exit != first.Exit || m.obstacle != judge.AroundFile && results(again) != results(first) {
		t.Errorf("run:   %s\ncheck: %s", results(first), results(again))
	}
	s.Checks, s.Claims = []string{"linearizable"}, nil
	if streamed, err := judgeStored(t.Context(), run, s); err != nil || streamed.Exit != first.Exit {
		t.Errorf("run:    %s\nstream: %s, %v", results(first), results(streamed), err)
	}
	return first
}

func recheck(t *testing.T, run *store.Run, s *scenarios.Scenario) *reports.Summary {
	t.Helper()
	stored, err := Open(t.Context(), run)
	if err != nil {
		t.Fatal(err)
	}
	sum, err := Judge(context.Background(), stored, s, KeepAlways, reports.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return sum
}

func results(s *reports.Summary) string {
	if s == nil {
		return "nothing"
	}
	text := fmt.Sprintf("%s, %d operations;", s.Verdict, s.Total)
	for _, r := range s.Checks {
		text += fmt.Sprintf(" %s=%s", r.Checker, r.Verdict)
	}
	for _, c := range s.Claims {
		text += fmt.Sprintf(" %s=%s", c.Expr, c.Verdict)
	}
	return text
}

func TestRunAndCheckAgree(t *testing.T) {
	tier.Slow(t, "it carries out many runs")
	for name, m := range map[string]mishap{
		"nothing":                         {want: reports.ExitPass},
		"a violation":                     {bug: "stale-read", want: reports.ExitViolation},
		"a signal":                        {signal: reports.ExitTerminated, want: reports.ExitTerminated},
		"a report can't be written":       {obstacle: "report.html", want: reports.ExitEnvironment},
		"the manifest can't be written":   {obstacle: store.ManifestFile, want: reports.ExitEnvironment},
		"the measures can't be written":   {obstacle: judge.AroundFile, want: reports.ExitEnvironment},
		"the caller finds a problem":      {after: func(r *Recorded) { r.Environment = "write env.json: no room" }, want: reports.ExitEnvironment},
		"live metrics fail":               {live: func([]history.Record) error { return errors.New("no") }, want: reports.ExitEnvironment},
		"a violation, and no full report": {bug: "stale-read", obstacle: "report.html", want: reports.ExitViolation},
	} {
		t.Run(name, func(t *testing.T) { m.agree(t) })
	}
}

// limitFiles has the system refuse every byte of a file behind this many, as a full disk would; 0 = no limit.
func limitFiles(t *testing.T, bytes int) {
	t.Helper()
	var r syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_FSIZE, &r); err != nil {
		t.Fatal(err)
	}
	if assign(&r.Cur, bytes); bytes == 0 {
		r.Cur = r.Max
	}
	if err := syscall.Setrlimit(syscall.RLIMIT_FSIZE, &r); err != nil {
		t.Fatal(err)
	}
}

// assign sets a limit, which has a sign on some systems.
func assign[N int64 | uint64](limit *N, bytes int) { *limit = N(bytes) }

// What a full disk has refused is stored when there is room again. If there never is, both judge the part that was stored.
func TestRunAndCheckAgreeOnAFullDisk(t *testing.T) {
	tier.Slow(t, "it carries out many runs")
	const mark = "HARNESS_TEST_ALONE" // the limit is the whole process's
	if os.Getenv(mark) == "" {
		cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), mark+"=1")
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("%v\n%s", err, out)
		}
		return
	}
	fillAt := func(second int) func([]history.Record) error {
		return func([]history.Record) error {
			if second--; second == 0 {
				limitFiles(t, 1)
			}
			return nil
		}
	}
	free := func(*Recorded) { limitFiles(t, 0) }
	mishap{live: fillAt(3), after: free, want: reports.ExitEnvironment}.agree(t)
	mishap{bug: "stale-read", live: fillAt(8), after: free, want: reports.ExitViolation}.agree(t)
	mishap{live: fillAt(3), want: reports.ExitEnvironment}.agree(t)

	wrong, err := history.ParseHistory("p1 n1 [1ms 2ms] put x 1 -> ok\np2 n1 [3ms 4ms] get x -> absent")
	if err != nil {
		t.Fatal(err)
	}
	sum := mishap{live: fillAt(3), after: func(r *Recorded) { r.History = wrong }, want: reports.ExitEnvironment}.agree(t)
	if said := strings.Join(sum.Warnings, "\n"); !strings.Contains(said, "could not be stored, has a violation: key x") {
		t.Errorf("the violation isn't mentioned: %s", said)
	}
}
