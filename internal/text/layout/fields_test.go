package layout

import (
	"testing"
)

func TestFields(t *testing.T) {
	const text = "the first line is full, and so is the next"
	got := Fields([][]string{{"proof", text}, {Verbatim, text}, {"run", text}}, " ", 31, "run")
	want := ` proof  the first line is full,
        and so is the next
        the first line is full…
 run    ` + text + "\n"
	if got != want {
		t.Errorf("got\n%s", got)
	}
}

func TestWideCharacters(t *testing.T) {
	got := Fields([][]string{{"键值", "a"}, {"cafe\u0301", "b"}, {Verbatim, "一二三四五六七八九十百"}}, "", 26)
	if want := "键值  a\ncafe\u0301  b\n      一二三四五六七八九…\n"; got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}
