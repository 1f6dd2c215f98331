package main

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/reports"
)

// The runs are too noisy to rule out the default tolerance, so a stricter rule would show.
func TestSpellingOutADefaultChangesNoVerdict(t *testing.T) {
	t.Chdir(t.TempDir())
	base := noisyBaseline(t, "base", 0, 2)
	for _, test := range []struct {
		command   func(*app) *cobra.Command
		args      []string
		described []string // the defaults that only the help or the scenario knows
	}{
		{compareCommand, []string{"compare", base, noisyBaseline(t, "interleaved", 1, 2)}, []string{"--tolerance=5%"}},
		{compareCommand, []string{"compare", base, noisyBaseline(t, "later", 100, 1)}, []string{"--tolerance=15%"}},
		{benchCommand, []string{"bench", "--base=3.6.4", "--seed=1"}, []string{"--tolerance=5%", "--budget=15m", "--nodes=3", "--consistency=l", "--timeout=5s"}},
	} {
		want := resultOf(test.args)
		if !strings.HasPrefix(want, "exit code 0") {
			t.Fatalf("%v: %s", test.args, want)
		}
		spelled := test.described
		test.command(&app{}).Flags().VisitAll(func(f *pflag.Flag) {
			if f.DefValue != "" && f.DefValue != "[]" && f.Name != perStreamFlag { // its 0 only means that it isn't set
				spelled = append(spelled, "--"+f.Name+"="+f.DefValue)
			}
		})
		for _, flag := range spelled {
			if got := resultOf(append(slices.Clip(test.args), flag)); got != want {
				t.Errorf("%v %s: %s, instead of %s", test.args, flag, got, want)
			}
		}
	}
}

// resultOf calls a command whose runs are noisy, and returns how it ends.
func resultOf(args []string) string {
	runs := 0
	a := app{out: io.Discard, err: io.Discard, getenv: func(string) string { return "" }}
	a.carryOut = func(context.Context, *running, campaign.Job) (*reports.Summary, error) {
		runs++
		return noisyRun(runs - 1), nil
	}
	return fmt.Sprintf("exit code %d after %d runs", execute(args, a), runs)
}

// noisyRun returns the run with a number, which is also its place in time.
func noisyRun(number int) *reports.Summary {
	took := time.Duration([]int{100, 85, 120, 105, 90, 118, 95}[number%7]) * 10 * time.Microsecond
	h := &history.History{Meta: history.Meta{Run: fmt.Sprintf("20270101T%06dZ-0000", number), LoadEnd: time.Second}}
	for at := time.Duration(0); at < h.Meta.LoadEnd; at += 10 * time.Millisecond {
		op := history.Op{ID: len(h.Ops), Stage: history.Load, Due: at, Call: at, Return: at + took}
		op.Request.Kind, op.Result.Outcome = history.Put, history.OK
		h.Ops = append(h.Ops, op)
	}
	return reports.Summarise(h, nil, reports.Options{})
}

func noisyBaseline(t *testing.T, name string, first, step int) string {
	var runs []compare.Run
	for i := range compare.LeastRuns {
		runs = append(runs, compare.Run{Document: noisyRun(first + i*step).Document()})
	}
	file := filepath.Join(t.TempDir(), name+".jsonl")
	if err := writeFile(file, "baseline", func(w io.Writer) error { return compare.WriteBaseline(w, runs) }); err != nil {
		t.Fatal(err)
	}
	return file
}
