package main

import (
	"io"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/search/specimens"
)

// The table of bugs is made from internal/findings/known, and that of searches from docs/specimens.jsonl. WHITEWATER_UPDATE=1 writes them again.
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
	tier.UpToDate(t, page, mark, table.String())
}
