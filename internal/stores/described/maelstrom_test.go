package described

import "testing"

func TestMaelstromNumbersMapBackToValues(t *testing.T) {
	var numbers numbering
	for _, text := range []string{"first", "second", "first", "last"} {
		numbers.of(text)
	}
	for number, want := range map[string]string{
		"1": "first", "2": "second", "2.0": "second", "3": "last",
		"0": "0", "4": "4", "-1": "-1", "1.5": "1.5", "other": "other",
	} {
		if got := numbers.textOf(number); got != want {
			t.Errorf("%s: got %q, want %q", number, got, want)
		}
	}
}
