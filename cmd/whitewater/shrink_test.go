package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/reports"
)

// Without any flag, shrink repeats a run, unless that run used a cluster of the user's.
func TestWhatShrinkRepeats(t *testing.T) {
	root := filepath.Join(inputs(t), "runs")
	expect := func(flags string, wantCode int, wantRuns bool, wantText string) {
		t.Helper()
		var said strings.Builder
		repeated := false
		a := app{out: &said, err: &said, getenv: func(string) string { return "" }}
		a.carryOut = func(context.Context, *running, campaign.Job) (*reports.Summary, error) {
			repeated = true
			return nil, environment(errors.New("the server is missing"))
		}
		code := execute(append([]string{"shrink", "--store", root}, strings.Fields(flags)...), a)
		if text := said.String(); code != wantCode || repeated != wantRuns || !strings.Contains(text, wantText) || !strings.Contains(text, " operations\n") {
			t.Errorf("shrink %s: exit code %d, repeated: %v; want %d, %v, the proof, and %q\n%s", flags, code, repeated, wantCode, wantRuns, wantText, text)
		}
	}
	expect("", reports.ExitEnvironment, true, "add --schedule=false")
	expect("--schedule", reports.ExitEnvironment, true, "the server is missing")
	expect("--schedule=false", reports.ExitPass, false, "")

	if err := os.WriteFile(filepath.Join(root, "latest", "env.json"), []byte(`{"elsewhere": "--endpoints 127.0.0.1:1"}`), 0o644); err != nil {
		t.Fatal(err)
	}
	expect("", reports.ExitPass, false, "only the proof was printed")
	for _, flag := range []string{"--schedule", "--simulate", "--attempts=1"} {
		expect(flag, reports.ExitUsage, false, "used an existing cluster")
	}
}
