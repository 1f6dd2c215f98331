package scenarios

import (
	"strings"
	"testing"
)

// Capital letters in names, and no-break spaces around keys, mean what they look like. Texts keep their spaces.
func TestAsTyped(t *testing.T) {
	const plain = "version: 1\ndoc: |\n  note:\u00a0kept\nload:\n  workload: register\n  arrival: constant\nfaults:\n  random:\n    - kill\n"
	want, err := Parse("s.yaml", []byte(plain), known)
	if err != nil {
		t.Fatal(err)
	}
	for old, typed := range map[string]string{
		"register": "REGISTER", "constant": "Constant", "workload: ": "workload:\u00a0", "version:": "version\u00a0:",
		"  arrival": "\u00a0\u00a0arrival", "- kill": "-\u00a0kill",
	} {
		got, err := Parse("s.yaml", []byte(strings.Replace(plain, old, typed, 1)), known)
		if err != nil || string(got.YAML()) != string(want.YAML()) || got.Doc != "note:\u00a0kept\n" {
			t.Errorf("%q: %v", typed, err)
		}
	}
	for text, want := range map[string]string{
		"version: 1\nload: { rate:\u00a0100 }": "the line has a no-break space",
		"version: 1\nLOAD: {}":                 `did you mean "load"?`,
	} {
		if _, err := Parse("s.yaml", []byte(text), known); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}
