package main

import (
	"io"
	"os"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/harness/campaign/specimens"
	"github.com/whitewater-kv/whitewater/internal/tier"
)

// The table of bugs is made from checker/known, and that of searches from docs/specimens.jsonl. WHITEWATER_UPDATE=1 writes them again.
func TestFoundPage(t *testing.T) {
	all, err := specimens.Read("../../docs/specimens.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	compareBugTable(t, "../../docs/FOUND.md", "bugs", specimens.WriteBugs)
	compareBugTable(t, "../../docs/MEASUREMENTS.md", "specimens", func(w io.Writer) error { return specimens.WriteTable(w, all) })
}

func compareBugTable(t *testing.T, page, mark string, write func(io.Writer) error) {
	t.Helper()
	var table strings.Builder
	if err := write(&table); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	begin, end := "<!-- "+mark+" -->\n", "<!-- /"+mark+" -->"
	before, rest, ok := strings.Cut(string(text), begin)
	have, after, ok2 := strings.Cut(rest, end)
	if !ok || !ok2 {
		t.Fatalf("%s has no marks for the table", page)
	}
	if tier.Updating() {
		if err := os.WriteFile(page, []byte(before+begin+table.String()+end+after), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if have != table.String() {
		t.Errorf("%s is not up to date: WHITEWATER_UPDATE=1 go test ./cmd/whitewater -run TestFoundPage", page)
	}
}
