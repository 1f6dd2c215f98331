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

// Text that was pasted from a page or a chat gets one error, with the line and the remedy.
func TestPastedText(t *testing.T) {
	const fence, tab = "this line is a Markdown code fence", "this line is indented with a tab"
	for text, want := range map[string]string{
		"```yaml\nversion: 1\n```\n":                       ":1:1: " + fence,
		"Try this:\n\n```yaml\nversion: 1\n```\n":          ":3:1: " + fence,
		"version: 1\r\n```\r\n":                            ":2:1: " + fence,
		"\n  ```\n  version: 1\n":                          ":2:1: " + fence,
		"\tversion: 1\n":                                   ":1:1: " + tab,
		"version: 1\nload:\n\trate: 5/s\n":                 ":3:1: " + tab,
		"version: 1\nload:\n  rate: 5/s\n\tclients: 2\n":   ":4:1: " + tab,
		"version: 1\ndoc: |\n\ttext\n":                     ":3:1: " + tab,
		"version: 1\nclaims:\n-\tread.p99 < 1s\n":          ":3:1: " + tab,
		"version: 1\ndoc: |\n  ```\n  \tcode\nname: @me\n": ":5:1: a value that starts with @",
	} {
		_, ofScenario := Parse("s.yaml", []byte(text), known)
		_, ofTarget := ParseTarget("s.yaml", []byte(text), known)
		for _, err := range []error{ofScenario, ofTarget} {
			if err == nil || !strings.Contains(err.Error(), want) || strings.Count(err.Error(), "s.yaml") != 1 {
				t.Errorf("%q: %v, want %s", text, err, want)
			}
		}
	}
}

func TestNamesInAnyScript(t *testing.T) {
	for _, test := range []struct{ file, name, want string }{
		{"s.yaml", "读写-1", "读写-1"},
		{"s.yaml", "größe", "größe"},
		{"读 写.yaml", "", "读-写"},
		{"café.yaml", "", "caf-"},
		{"s.yaml", "读/写", ""},
		{"s.yaml", "a\u202eb", ""},
		{"s.yaml", strings.Repeat("读", 51), ""},
	} {
		s, err := Parse(test.file, []byte("version: 1\nname: '"+test.name+"'\n"), known)
		if (err != nil) != (test.want == "") || err == nil && s.Name != test.want {
			t.Errorf("%+v: got %+v, %v", test, s, err)
		}
	}
}
