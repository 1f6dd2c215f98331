package durable

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// pending makes the changes in a list such as "a, a>b". Each is known by its place.
func pending(list string) *Names[int] {
	n := &Names[int]{}
	for i, text := range strings.Split(list, ", ") {
		from, to, _ := strings.Cut(text, ">")
		n.Add(Change[int]{Path: from, To: to, How: i})
	}
	return n
}

func places(changes []Change[int]) (text string) {
	for _, c := range changes {
		text += fmt.Sprint(c.How)
	}
	return text
}

func TestSyncs(t *testing.T) {
	for _, c := range []struct{ name, changes, file, folder, want string }{
		{"a file saves its own name", "a, ab, b", "a", "", "0"},
		{"but not the rename of another", "tmp, tmp>a, b", "b", "", "2"},
		{"it saves the folders above it", "d, d/e, d/x, d/e/a", "d/e/a", "", "013"},
		{"and how it got its name", "tmp, b, tmp>a", "a", "", "02"},
		{"a name can't be used again before it is free", "tmp>a, tmp", "tmp", "", "01"},
		{"a folder saves the names in it", "d, d/a, d/e, d/e/a, b", "", "d", "012"},
		{"the top folder", "d, d/a, b", "", ".", "02"},
		{"a rename between folders is saved by either", "d/a>e/a, e/b", "", "d", "0"},
		{"a folder is only removed when it is empty", "d/a, d", "", ".", "01"},
	} {
		n, saved := pending(c.changes), ""
		all := len(n.Pending())
		if c.file != "" {
			saved = places(n.SyncFile(c.file, 0))
		} else {
			saved = places(n.SyncFolder(c.folder))
		}
		if saved != c.want || len(saved)+len(n.Pending()) != all {
			t.Errorf("%s: saved %q, want %q; %q wait", c.name, saved, c.want, places(n.Pending()))
		}
	}
}

func TestCut(t *testing.T) {
	for changes, want := range map[string][]string{
		"a, b":        {"", "0", "01", "1"},
		"a, a>b, b>c": {"", "0", "01", "012"},
		"d, d/a, d/b": {"", "0", "01", "012", "02"},
	} {
		n, rng, seen := pending(changes), rand.New(rand.NewPCG(1, 2)), map[string]bool{}
		for range 300 {
			kept, _ := n.Cut(rng)
			seen[places(kept)] = true
		}
		if got := slices.Sorted(maps.Keys(seen)); !slices.Equal(got, want) {
			t.Errorf("%s: %q survive, want %q", changes, got, want)
		}
	}
}

func TestOldChangesBecomeDurable(t *testing.T) {
	var n Names[int]
	var saved []Change[int]
	for i := range maxPending + 2 {
		saved = append(saved, n.Add(Change[int]{Path: fmt.Sprint(i), How: i})...)
	}
	if places(saved) != "01" || len(n.Pending()) != maxPending {
		t.Errorf("saved %q, and %d wait", places(saved), len(n.Pending()))
	}
}
