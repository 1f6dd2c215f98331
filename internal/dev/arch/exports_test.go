package arch

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func TestNoNeedlessExports(t *testing.T) {
	sources := ownSources(t)
	for _, found := range exports(sources) {
		t.Error(found)
	}
}

func TestWhichExportsAreNeeded(t *testing.T) {
	sources, err := read(fstest.MapFS{
		"harness/x.go": {Data: []byte(`package harness

import runs "` + modulePrefix + `store"

var open = runs.Open
`)},
		"store/x_test.go": {Data: []byte("package store\n\nvar _ = OnlyTested\n")},
		"store/x.go": {Data: []byte(`package store

func Open(Unused string) *Run
func OnlyTested() Unreached

type Run struct {
	State State
	lock  Hidden
}

func (r *Run) Tail() Tail
func (r *Run) close() Closed

const (
	Running State = iota
	Ended
	Limit = 10
)

type (
	State     int
	Tail      int
	Hidden    int
	Closed    int
	Unreached int
	Unused    int
)
`)},
	})
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, found := range exports(sources) {
		_, name, _ := strings.Cut(strings.TrimSuffix(found, ": unexport it"), " uses ")
		got = append(got, name)
	}
	if want := []string{"OnlyTested", "Limit", "Hidden", "Closed", "Unreached", "Unused"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// The public surface stays small. A new package belongs below internal.
func TestImportablePackages(t *testing.T) {
	const most = 28
	sources := ownSources(t)
	var importable []string
	for _, s := range sources {
		if !isInternal(s.dir) && s.file.Name.Name != "main" && !strings.HasSuffix(s.path, "_test.go") && !slices.Contains(importable, s.dir) {
			importable = append(importable, s.dir)
		}
	}
	if len(importable) > most {
		t.Errorf("%d packages can be imported, more than %d: %v", len(importable), most, importable)
	}
}
