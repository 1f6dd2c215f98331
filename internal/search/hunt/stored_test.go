package hunt

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
)

// testdata/without-identities has a hunt of release 0.2.0, which only stored titles. Its findings are listed, and new runs are matched with them.
func TestAHuntWithoutIdentities(t *testing.T) {
	s := Store{Root: t.TempDir(), Program: "whitewater"}
	if err := os.CopyFS(s.Root, os.DirFS("testdata/without-identities")); err != nil {
		t.Fatal(err)
	}
	if err := s.publish(); err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile(s.Page())
	hunts, listErr := s.hunts()
	if err != nil || listErr != nil || len(hunts) != 1 || len(hunts[0].Findings) != 4 {
		t.Fatal(hunts, err, listErr)
	}
	for _, f := range hunts[0].Findings {
		if _, err := f.Parse(); err != nil || !strings.Contains(string(page), f.Title) {
			t.Errorf("%s isn't listed, or has no scenario: %v", f.Title, err)
		}
	}
	h := &Hunt{state: hunts[0]}
	for _, c := range []struct {
		found   checker.Result
		unusual []string
		want    int
	}{
		{failed("watch", "behind-bookmark", 1), nil, 1},
		{failed("hashes", "hash-mismatch", 1), []string{"divide"}, 2},
		{failed("hashes", "hash-mismatch", 1), []string{"txn-replace"}, 0},
		{failed("auth", "allowed-watch", 1), nil, 4},
	} {
		run := &history.History{Meta: history.Meta{Target: "etcd", Version: hunts[0].Version, Unusual: c.unusual}}
		got := 0
		if f := h.match(&symptom.Of(run, []checker.Result{c.found})[0]); f != nil {
			got = f.Number
		}
		if got != c.want {
			t.Errorf("%s: finding %d, want %d", fmt.Sprint(c.found.Why, c.unusual), got, c.want)
		}
	}
}
