package realbugs

import (
	"bytes"
	"crypto/sha256"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Each library has eight bugs, of which the first four in the order of RULE.md are set aside.
func TestTheSplitFollowsTheRule(t *testing.T) {
	if len(Open) != 12 || len(SetAside) != 12 {
		t.Fatalf("%d bugs are open and %d are set aside, want 12 of each", len(Open), len(SetAside))
	}
	for _, library := range Libraries {
		bugs := slices.DeleteFunc(slices.Concat(Open, SetAside), func(b Bug) bool { return b.Library != library })
		if len(bugs) != 8 {
			t.Errorf("%s has %d bugs, want 8", library.Name, len(bugs))
		}
		slices.SortFunc(bugs, func(a, b Bug) int { return bytes.Compare(splitKey(a), splitKey(b)) })
		for i, b := range bugs {
			if b.SetAside != (i < 4) {
				t.Errorf("%s is in the wrong half", b.Name())
			}
		}
	}
}

func splitKey(b Bug) []byte {
	key := sha256.Sum256([]byte("split:" + b.Fix))
	return key[:]
}

func TestEachOpenBugHasAScenarioOrAReason(t *testing.T) {
	for _, b := range Open {
		if path := b.Scenario("../../.."); exists(path) == (b.Unshown != "") {
			t.Errorf("%s needs either the file %q, or a reason why it has none", b.Name(), path)
		}
	}
}

func TestEntriesAreComplete(t *testing.T) {
	rejected, err := os.ReadFile("rejected.tsv")
	if err != nil {
		t.Fatal(err)
	}
	fullHash := regexp.MustCompile(`^[0-9a-f]{40}$`)
	seen := map[string]bool{}
	for _, b := range slices.Concat(Open, SetAside) {
		if !fullHash.MatchString(b.Fix) || b.Summary == "" {
			t.Fatalf("%s needs a full commit hash and a summary", b.Name())
		}
		if seen[b.Name()] || strings.Contains(string(rejected), b.Fix[:7]) {
			t.Errorf("%s is listed twice", b.Name())
		}
		seen[b.Name()] = true
		if len(b.Edits) < 1 || len(b.Edits) > 5 {
			t.Errorf("%s has %d edits, want 1 to 5", b.Name(), len(b.Edits))
		}
		for _, e := range b.Edits {
			if !filepath.IsLocal(e.File) || e.Anchor == "" || e.Anchor == e.Replacement {
				t.Errorf("an edit of %s changes nothing in the library", b.Name())
			}
		}
	}
}

// An edit only changes a file in which its anchor occurs exactly once.
func TestAnAnchorMustBeUnique(t *testing.T) {
	const original = "if votes > half && votes > 0 {"
	for _, c := range []struct{ anchor, wantText, wantError string }{
		{anchor: "> half", wantText: "if votes >= half && votes > 0 {"},
		{anchor: "votes >", wantText: original, wantError: "occurs 2 times"},
		{anchor: "", wantText: original, wantError: "the file exists"},
		{anchor: "quorum", wantText: original, wantError: "occurs 0 times"},
	} {
		module := t.TempDir()
		path := filepath.Join(module, "vote.go")
		if err := os.WriteFile(path, []byte(original), 0o644); err != nil {
			t.Fatal(err)
		}
		message := ""
		if err := (Edit{File: "vote.go", Anchor: c.anchor, Replacement: ">= half"}).apply(module); err != nil {
			message = err.Error()
		}
		if (message == "") != (c.wantError == "") || !strings.Contains(message, c.wantError) {
			t.Errorf("anchor %q: the error is %q, want %q", c.anchor, message, c.wantError)
		}
		if text, _ := os.ReadFile(path); string(text) != c.wantText {
			t.Errorf("anchor %q: the file has %q, want %q", c.anchor, text, c.wantText)
		}
	}
}
