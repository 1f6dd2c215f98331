package arch

import (
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

// Programs for an earlier release still build, because everything that it exported still exists. testdata lists what each release
// added; WHITEWATER_API=0.2.0 writes a new list. If a line only changes its spelling, as with a new alias, edit it.
//
// Releases up to 0.5.0 only kept twelve packages compatible. What they removed from the others is the only exception, and its list
// must not grow.
func TestAPI(t *testing.T) {
	lines, err := API(os.DirFS("../../.."))
	if err != nil {
		t.Fatal(err)
	}
	if release := os.Getenv("WHITEWATER_API"); release != "" {
		storeAdditions(t, "testdata/api-"+release+".txt", lines)
	}
	exists := func(line string) bool {
		_, found := slices.BinarySearch(lines, line)
		return found
	}
	released := readLists(t, "testdata/api-*.txt")
	for line, list := range readLists(t, "testdata/removed-by-0.5.0.txt") {
		if exists(line) {
			t.Errorf("%q is back: delete it from %s", line, list)
		}
		delete(released, line)
	}
	for _, line := range slices.Sorted(maps.Keys(released)) {
		if !exists(line) {
			t.Errorf("%s has %q, which is gone or has changed", released[line], line)
		}
	}
}

// storeAdditions writes the lines that no other release has listed.
func storeAdditions(t *testing.T, list string, lines []string) {
	t.Helper()
	released := readLists(t, "testdata/api-*.txt")
	var added strings.Builder
	for _, line := range lines {
		if first, listed := released[line]; !listed || first == list {
			added.WriteString(line + "\n")
		}
	}
	if err := os.WriteFile(list, []byte(added.String()), 0o644); err != nil {
		t.Fatal(err)
	}
}

// readLists returns the lines of the files that match a pattern, each with the name of its file.
func readLists(t *testing.T, pattern string) map[string]string {
	t.Helper()
	lists, err := fs.Glob(os.DirFS("."), pattern)
	if err != nil || len(lists) == 0 {
		t.Fatalf("no list matches %s: %v", pattern, err)
	}
	listOf := map[string]string{}
	for _, list := range lists {
		text, err := os.ReadFile(list)
		if err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(string(text)) {
			listOf[strings.TrimSpace(line)] = list
		}
	}
	return listOf
}

// The list has all exported names of the packages that can be imported, and no others.
func TestAPILines(t *testing.T) {
	tree := fstest.MapFS{"store/x.go": {Data: []byte(`// Package store is for a test.
package store

import "` + Module + `store/form"

type Run struct { ID, path string; Open func(n int) error }
type Reader interface { Read(p []byte) (n int, err error) }
type kept struct{ ID int }
func (r *Run) Write(name string, data ...byte) error { return nil }
func (k kept) Write() {}
func open() {}
const A, b = 1, 2
var All []Run
type Page = form.Page
`)}, "store/form/x.go": {Data: []byte(`// Package form is for a test.
package form

type Page struct { Next *Page; Rows []kind.Row }
func (p *Page) Turn() *Page { return p.Next }
type Other struct { ID int }
`)}, "store/kind/x.go": {Data: []byte("// Package kind is for a test.\npackage kind\n")}}
	for name, pkg := range map[string]string{
		"internal/x/x.go": "x", "store/internal/x/x.go": "x", "cmd/x/x.go": "main", "store/x_test.go": "store", "store/storetest/x.go": "storetest",
	} {
		tree[name] = &fstest.MapFile{Data: []byte("package " + pkg + "\n\nfunc F() {}\n")}
	}
	lines, err := API(tree)
	want := `store/form: func (*Page) Turn() *Page
store/form: type Other struct
store/form: type Other struct, ID int
store/form: type Page struct
store/form: type Page struct, Next *Page
store/form: type Page struct, Rows []kind.Row
store/storetest: func F()
store: const A
store: func (*Page) Turn() *Page
store: func (*Run) Write(string, ...byte) error
store: type Page form.Page
store: type Page struct
store: type Page struct, Next *Page
store: type Page struct, Rows []Row
store: type Reader interface
store: type Reader interface, Read func([]byte) (int, error)
store: type Run struct
store: type Run struct, ID string
store: type Run struct, Open func(int) error
store: var All`
	if got := strings.Join(lines, "\n"); err != nil || got != want {
		t.Errorf("%v\ngot\n%s\nwant\n%s", err, got, want)
	}
}
