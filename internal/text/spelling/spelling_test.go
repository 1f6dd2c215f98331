package spelling

import "testing"

func TestNearest(t *testing.T) {
	words := []string{"rate", "clients", "duration", "warmup", "arrival", "mix", "lock", "lock-set"}
	for word, want := range map[string]string{
		"raet": "rate", "client": "clients", "durration": "duration", "locks": "lock", "arriv": "arrival",
		"zebra": "", "": "", "x": "",
	} {
		if got := Nearest(word, words); got != want {
			t.Errorf("%q: %q, want %q", word, got, want)
		}
	}
}

func TestFirstFew(t *testing.T) {
	names := []string{"a", "b", "c"}
	for most, want := range []string{"3 more", "a; 2 more", "a; b; 1 more", "a; b; c"} {
		if got := Join(FirstFew(names, most, "%d more"), "; "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
