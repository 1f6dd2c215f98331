package pick

import "testing"

func TestLowest(t *testing.T) {
	letters, ranks := []byte("abcd"), []int{3, 2, 2, 1}
	for most, want := range []string{"", "d", "bd", "bcd", "abcd", "abcd"} {
		if got := string(Lowest(letters, most, func(i int) int { return ranks[i] })); got != want {
			t.Errorf("at most %d: got %q, want %q", most, got, want)
		}
	}
}
