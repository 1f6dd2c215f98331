package judge

import (
	"fmt"
	"os"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/store"
)

// A stored run stays interrupted when it is judged again, but no other exit code carries over.
func TestSignalOfStoredRun(t *testing.T) {
	for code, want := range map[int]int{0: 0, 1: 0, 4: 0, 129: 129, 130: 130, 143: 143} {
		run, err := store.Create(t.TempDir(), "stored", history.Meta{})
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(run.File(store.VerdictFile), fmt.Appendf(nil, `{"exit_code": %d}`, code), 0o644); err != nil {
			t.Fatal(err)
		}
		if got := endedBy(run); got != want {
			t.Errorf("stored exit code %d: got %d, want %d", code, got, want)
		}
	}
}
