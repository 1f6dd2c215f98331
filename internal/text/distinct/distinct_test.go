package distinct

import (
	"slices"
	"strings"
	"testing"
)

func TestAppendKeepsTheOrder(t *testing.T) {
	if got, want := Append([]string{"c"}, "a", "c", "b", "a"), []string{"c", "a", "b"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestSortedComparesNames(t *testing.T) {
	if got, want := Sorted([]string{"b", "A", "B"}, strings.ToLower), []string{"a", "b"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
