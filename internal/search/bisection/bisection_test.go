package bisection

import (
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/search/bisect"
	"github.com/whitewater-kv/whitewater/internal/stores/releases"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// summaryWith is a run with one violation of the check "watch" for each text, which begins with its kind.
func summaryWith(violations ...string) *reports.Summary {
	watch := checker.Result{Checker: "watch", Verdict: checker.Pass}
	for _, why := range violations {
		kind, _, _ := strings.Cut(why, ":")
		watch.Verdict, watch.Why = checker.Fail, violations[0]
		watch.Counterexample = append(watch.Counterexample, checker.Counterexample{Name: kind, Kind: kind, Why: why})
	}
	return reports.Summarise(&history.History{}, []checker.Result{{Checker: "linearizable", Verdict: checker.Pass}, watch}, reports.Options{})
}

// options ask for a search with the seed 1.
func options(root string, good, bad releases.Version) Options {
	s := scenarios.Default()
	s.Seed = 1
	return Options{Scenario: s, Good: good, Bad: bad, Symptom: Symptom{Finding: "unreliable"}, Error: .05, MaxRuns: 40, Store: root, Log: io.Discard}
}

// begun is a search whose lines go to said.
func begun(t *testing.T, root string, good, bad releases.Version, said *strings.Builder) *Bisection {
	t.Helper()
	opts := options(root, good, bad)
	opts.Log = said
	b, err := Open(opts)
	if err != nil {
		t.Fatal(err)
	}
	b.Begin([]releases.Version{"3.5.12", "3.5.13", "3.5.15", "3.5.16", "3.5.17", "3.5.18", "3.5.19", "3.5.21", "3.6.0-rc.0", "3.6.0", "3.6.1"})
	return b
}

// simulated is a runner for which releases up to 3.5.15 show the bug in 7 of 10 runs, every release has another violation, and
// 3.5.14 can't be built.
func simulated(_ context.Context, job campaign.Job) (*reports.Summary, error) {
	release := releases.Version(job.Scenario.Target.Etcd)
	if release == "3.5.14" {
		return nil, &Unbuilt{errors.New("go get: unknown revision")}
	}
	_, number := patch(release)
	r := rand.New(rand.NewPCG(job.Scenario.Seed, uint64(number)))
	if releases.Compare(release, "3.5.16") < 0 && r.Float64() < .7 {
		return summaryWith("behind-bookmark: watch 1", "unreliable: watch 2"), nil
	}
	return summaryWith("behind-bookmark: watch 1"), nil
}

func conduct(ctx context.Context, b *Bisection, run campaign.Runner) error {
	_, err := campaign.Campaign{Run: run}.Conduct(ctx, b)
	return err
}

// The release with the fix is found, and an interrupted search continues to the same result with the same runs.
func TestBisection(t *testing.T) {
	var said strings.Builder
	whole := begun(t, t.TempDir(), "3.6.1", "3.5.12", &said)
	if err := conduct(t.Context(), whole, simulated); err != nil {
		t.Fatal(err)
	}
	r := whole.Result
	if r.Release != "3.5.16" || r.Before != "3.5.15" || r.ExitCode != 0 || r.Error > .05 || !strings.HasPrefix(r.Text, "3.5.16 is the first release without the violation; probability of error ") {
		t.Errorf("%+v\n%s", r, said.String())
	}
	if slices.Contains(whole.search.Releases, "3.6.0-rc.0") || !slices.Contains(whole.search.Releases, "3.5.20") {
		t.Errorf("searched %v", whole.search.Releases)
	}

	root := t.TempDir()
	for calls := 0; ; calls++ {
		ctx, cancel := context.WithCancel(t.Context())
		b := begun(t, root, "3.6.1", "3.5.12", &said)
		runs := 0
		err := conduct(ctx, b, func(ctx context.Context, job campaign.Job) (*reports.Summary, error) {
			if runs++; runs == 4 { // the fourth run of each call is interrupted
				cancel()
				return summaryWith(), nil
			}
			return simulated(ctx, job)
		})
		cancel()
		if err != nil || calls > 100 {
			t.Fatal(calls, err)
		}
		if b.Result.Release == "" {
			continue
		}
		for i, r := range b.Runs {
			if w := whole.Runs[i]; r.Release != w.Release || r.Seed != w.Seed || r.Outcome != w.Outcome {
				t.Fatalf("run %d: %+v, without interruptions %+v", i, r, w)
			}
		}
		if calls < 2 || len(b.Runs) != len(whole.Runs) {
			t.Errorf("%d calls, %d runs; without interruptions %d", calls, len(b.Runs), len(whole.Runs))
		}
		break
	}
}

// A release between the two that can't be built is named; the bad release may be the newer one.
func TestBisectionSkips(t *testing.T) {
	var said strings.Builder
	b := begun(t, t.TempDir(), "3.5.13", "3.5.15", &said)
	err := conduct(t.Context(), b, func(ctx context.Context, job campaign.Job) (*reports.Summary, error) {
		switch job.Scenario.Target.Etcd {
		case "3.5.13":
			return summaryWith(), nil
		case "3.5.15":
			return summaryWith("unreliable: x"), nil
		}
		return simulated(ctx, job)
	})
	if err != nil {
		t.Fatal(err)
	}
	if r := b.Result; r.Release != "3.5.15" || !slices.Equal(r.Untested, []string{"3.5.14"}) || !strings.HasPrefix(r.Text, "3.5.15 is the first release with the violation") {
		t.Errorf("%+v\n%s", r, said.String())
	}
	if !strings.Contains(said.String(), "3.5.14   skipped: go get: unknown revision\n") {
		t.Error(said.String())
	}
}

// If one of the two given releases isn't what it should be, the result says so.
func TestBisectionWrongEnds(t *testing.T) {
	for _, c := range []struct {
		good, bad releases.Version
		want      string
	}{
		{"3.5.12", "3.5.21", "3.5.21, which should be bad, doesn't clearly reproduce the violation: in 0 of 40 conclusive runs"},
		{"3.5.13", "3.5.12", "3.5.13, which should be good, has the violation too: in 1 of "},
	} {
		var said strings.Builder
		b := begun(t, t.TempDir(), c.good, c.bad, &said)
		if err := conduct(t.Context(), b, simulated); err != nil {
			t.Fatal(err)
		}
		if b.Result.ExitCode != reports.ExitUnknown || !strings.HasPrefix(b.Result.Text, c.want) {
			t.Errorf("%+v\nwant %s", b.Result, c.want)
		}
	}
}

// Which runs count as bad, good, or neither.
func TestSymptom(t *testing.T) {
	unknown := summaryWith()
	unknown.Meta.Planned = 1 // a fault never ran
	cut := summaryWith("behind-bookmark: watch 1")
	cut.Meta.Interrupted = true
	missed := summaryWith("behind-bookmark: watch 1")
	missed.Claims = []claims.Judged{{Verdict: claims.Met}, {Verdict: claims.Missed}}
	for _, c := range []struct {
		name string
		y    Symptom
		s    *reports.Summary
		want bisect.Outcome
	}{
		{"any violation", Symptom{}, summaryWith("behind-bookmark: watch 1"), bisect.Present},
		{"no violation", Symptom{}, summaryWith(), bisect.Absent},
		{"unknown", Symptom{}, unknown, bisect.Unknown},
		{"another violation", Symptom{Finding: "unreliable"}, summaryWith("behind-bookmark: watch 1"), bisect.Absent},
		{"the second violation", Symptom{Finding: "unreliable"}, summaryWith("behind-bookmark: watch 1", "unreliable: watch 2"), bisect.Present},
		{"another violation in a run that was cut off", Symptom{Finding: "unreliable"}, cut, bisect.Unknown},
		{"another check", Symptom{Checks: []string{"linearizable"}}, summaryWith("behind-bookmark: watch 1"), bisect.Absent},
		{"one of two claims is missed", Symptom{Claims: []string{"a", "b"}}, missed, bisect.Present},
	} {
		b := &Bisection{document: document{Symptom: c.y}, opts: options("", "3.5.13", "3.5.12")}
		if got, why := b.judge(campaign.Result{Job: campaign.Job{Scenario: b.opts.Scenario}, Summary: c.s}); got != c.want {
			t.Errorf("%s: %v (%s), want %v", c.name, got, why, c.want)
		}
	}
}

// The first violation of the bad release says which bug is meant, so another bug of the later releases doesn't mislead the search.
func TestBisectionFollowsOneBug(t *testing.T) {
	opts := options(t.TempDir(), "3.5.18", "3.5.12")
	opts.Symptom = Symptom{}
	b, err := Open(opts)
	if err != nil {
		t.Fatal(err)
	}
	b.Begin(nil)
	err = conduct(t.Context(), b, func(_ context.Context, job campaign.Job) (*reports.Summary, error) {
		if releases.Compare(releases.Version(job.Scenario.Target.Etcd), "3.5.16") < 0 {
			return summaryWith("unreliable: watch 2"), nil
		}
		return summaryWith("duplicate: watch 1"), nil
	})
	if err != nil || b.Result.Release != "3.5.16" || !strings.Contains(b.text(), "Missed watch event") {
		t.Errorf("%v\n%s", err, b.text())
	}
}

// A stored search that can't be read is not overwritten, unless the call asks for that.
func TestBisectionDamaged(t *testing.T) {
	for _, stored := range []string{"{", `{"good":"x"}`, `{"bad":"3.5.13"}`} {
		opts := options(t.TempDir(), "3.5.16", "3.5.12")
		b, err := Open(opts)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(b.file, []byte(stored), 0o644); err != nil {
			t.Fatal(err)
		}
		_, err = Open(opts)
		if e, ok := errors.AsType[*campaign.Error](err); !ok || e.Exit != reports.ExitEnvironment || !strings.Contains(e.Error(), "--fresh") {
			t.Errorf("%s: %v", stored, err)
		}
		opts.Fresh = true
		if _, err := Open(opts); err != nil {
			t.Error(err)
		}
	}
}

// Any stored search is refused with a way out, or can be concluded.
func FuzzBisectState(f *testing.F) {
	const start = `{"schema":"whitewater/bisect/1","seed":7,"runs":`
	for _, seed := range []string{"", "null", `{"schema":"other"}`, `{"good":"x"}`, start + `null}`,
		start + `[{"release":"3.5.2","seed":7,"outcome":"bad","seconds":3.5},{"release":"3.5.0","outcome":"good"}],"result":{"text":"x"}}`,
		start + `[{"release":"none","outcome":"perhaps","seconds":1e300}],"skipped":[{"release":"3.5.1","reason":"no build"}]}`,
	} {
		f.Add([]byte(seed))
	}
	opts := options(f.TempDir(), "3.5.0", "3.5.2")
	fresh, err := Open(opts)
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if err := os.WriteFile(fresh.file, data, 0o644); err != nil {
			t.Fatal(err)
		}
		b, err := Open(opts)
		if err != nil {
			if !strings.Contains(err.Error(), "--fresh") {
				t.Errorf("no way out: %v", err)
			}
			return
		}
		b.Begin(nil)
		ended, cancel := context.WithCancel(t.Context())
		cancel()
		if err := conduct(ended, b, simulated); err != nil || b.Result.Text == "" {
			t.Errorf("%+v: %v", b.Result, err)
		}
	})
}
