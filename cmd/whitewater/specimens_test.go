package main

import (
	"os"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/harness/campaign/specimens"
)

// The table in docs/FOUND.md is made from the searches in docs/specimens.jsonl. WHITEWATER_UPDATE=1 writes it again.
func TestFoundPage(t *testing.T) {
	const page, begin, end = "../../docs/FOUND.md", "<!-- specimens -->\n", "<!-- /specimens -->"
	all, err := specimens.Read("../../docs/specimens.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	var table strings.Builder
	if err := specimens.WriteTable(&table, all); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, ok := strings.Cut(string(text), begin)
	have, after, ok2 := strings.Cut(rest, end)
	if !ok || !ok2 {
		t.Fatalf("%s has no marks for the table", page)
	}
	if os.Getenv("WHITEWATER_UPDATE") != "" {
		if err := os.WriteFile(page, []byte(before+begin+table.String()+end+after), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if have != table.String() {
		t.Errorf("%s is not up to date: WHITEWATER_UPDATE=1 go test ./cmd/whitewater -run TestFoundPage", page)
	}
}
