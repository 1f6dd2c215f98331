package harness

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/harness/internal/judge"
	"github.com/whitewater-kv/whitewater/internal/reporting/terminal"
	"github.com/whitewater-kv/whitewater/store"
)

// obstruct puts a folder where a file of a run is to be written.
func obstruct(t *testing.T, run *store.Run, name string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Join(run.File(name), "in the way"), 0o755); err != nil {
		t.Fatal(err)
	}
}

// A run that is ended before it began has nothing to blame the machine for, now or when it is judged again; and one whose
// surroundings cannot be written down is judged by its history.
func TestRunEndedEarly(t *testing.T) {
	carry := func(ctx context.Context, began func(*store.Run)) (r *Recorded) {
		synctest.Test(t, func(t *testing.T) {
			progress, err := terminal.NewProgress("none", io.Discard, terminal.Style{})
			if err != nil {
				t.Fatal(err)
			}
			if r, err = Run(ctx, Config{Scenario: small("register", 5), Driver: memkv.Driver, Store: t.TempDir(), Progress: progress, Began: began}); err != nil {
				t.Fatal(err)
			}
			if _, err := Open(t.Context(), r.Run); ctx.Err() != nil && err != nil {
				t.Error(err)
			}
		})
		return r
	}
	ended, cancel := context.WithCancel(context.Background())
	cancel()
	if r := carry(ended, nil); len(r.History.Ops) > 0 || r.Environment != "" {
		t.Errorf("%d operations; %q", len(r.History.Ops), r.Environment)
	}
	r := carry(context.Background(), func(run *store.Run) { obstruct(t, run, judge.AroundFile) })
	if len(r.History.Ops) == 0 || !strings.Contains(r.Environment, judge.AroundFile) {
		t.Errorf("%d operations; %q", len(r.History.Ops), r.Environment)
	}
}
