package summary

import "testing"

func TestCell(t *testing.T) {
	for text, want := range map[string]string{
		"key": "key   ", "a long key": "a lon…", "键值": "键值  ", "一二三四": "一二… ", "\x1b[2J": "·[2J  ",
	} {
		if got := Cell(text, 6); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}
