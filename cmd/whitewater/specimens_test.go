package main

import (
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/search/specimens"
)

// The table of searches is made from docs/specimens.jsonl. WHITEWATER_UPDATE=1 writes it again.
func TestTableOfSearches(t *testing.T) {
	all, err := specimens.Read("../../docs/specimens.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	var table strings.Builder
	if err := specimens.WriteTable(&table, all); err != nil {
		t.Fatal(err)
	}
	tier.UpToDate(t, "../../docs/MEASUREMENTS.md", "specimens", table.String())
}
