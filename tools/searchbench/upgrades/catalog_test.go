package upgrades

import (
	"crypto/sha256"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/tools/searchbench/realbugs"
)

// An edit of an example store must not leave an anchor of the catalog behind.
func TestAllEditsApply(t *testing.T) {
	for _, c := range slices.Concat(Open, SetAside, Compatible) {
		dir := t.TempDir()
		if err := c.writeBase("../../..", dir); err != nil {
			t.Errorf("the base of %s: %v", c.Name, err)
		} else if err := realbugs.Apply(c.Edits, dir); err != nil {
			t.Errorf("%s: %v", c.Name, err)
		}
	}
}

// The five reports that were known come first and are open. Of the other seven, the six with the lowest hashes are set aside.
func TestTheSplitFollowsTheRule(t *testing.T) {
	if len(Open) != 6 || len(SetAside) != 6 {
		t.Fatalf("%d bugs are open and %d are set aside, want 6 of each", len(Open), len(SetAside))
	}
	key := func(c Change) string { return fmt.Sprintf("%x", sha256.Sum256([]byte("split:"+c.Report))) }
	for _, c := range SetAside {
		if key(c) >= key(Open[5]) {
			t.Errorf("%s is in the wrong half", c.Name)
		}
	}
}

func TestEntriesAreComplete(t *testing.T) {
	rejected, err := os.ReadFile("rejected.tsv")
	if err != nil {
		t.Fatal(err)
	}
	seen := map[string]bool{}
	for _, c := range slices.Concat(Open, SetAside, Compatible) {
		if seen[c.Name] || c.Summary == "" || len(c.Edits) < 1 || len(c.Edits) > 8 {
			t.Errorf("%q needs a unique name, a summary, and 1 to 8 edits", c.Name)
		}
		seen[c.Name] = true
	}
	for _, c := range slices.Concat(Open, SetAside) {
		if c.Report == "" || strings.Contains(string(rejected), c.Report+"\t") || c.ForwardOnly {
			t.Errorf("%s needs a report that wasn't rejected, and both promises", c.Name)
		}
	}
	formats := slices.DeleteFunc(slices.Clone(Compatible), func(c Change) bool { return !c.ChangesFormat })
	if len(Compatible) != 20 || len(formats) < 8 {
		t.Errorf("%d of %d compatible changes affect a format, want at least 8 of 20", len(formats), len(Compatible))
	}
}
