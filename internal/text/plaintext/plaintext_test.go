package plaintext

import (
	"errors"
	"strings"
	"testing"
)

func TestDecode(t *testing.T) {
	for data, want := range map[string]string{
		"":                       "",
		"é":                      "é",
		"\ufeffé\r\n":            "é\r\n",
		"\xff\xfe\xe9\x00":       "é",
		"\xfe\xff\x00\xe9":       "é",
		"a\xfe and a\xff":        "a\xfe and a\xff",
		"\ufeffa\xfe and a\xff":  "a\xfe and a\xff",
		"a\x00b\x00, not marked": "a\x00b\x00, not marked",
	} {
		if got := string(Decode([]byte(data))); got != want {
			t.Errorf("%q: got %q, want %q", data, got, want)
		}
	}
}

func TestCheck(t *testing.T) {
	for text, want := range map[string]error{
		"": nil, "a\nb": nil, "a\r\nb\r\n": nil, "a\r\r\nb\r": nil,
		"a\rb": ErrLoneCR, "a\n# b\rc\n": ErrLoneCR,
		"a\x00b\x00": ErrEncoding, "\x00a\x00b": ErrEncoding, "\n\x00a\x00": ErrEncoding,
	} {
		if err := Check([]byte(text)); !errors.Is(err, want) {
			t.Errorf("%q: got %v, want %v", text, err, want)
		}
	}
	if err := CheckLineEnds([]byte("a\nb\rc"), 10); err == nil || !strings.HasPrefix(err.Error(), "line 11: ") {
		t.Errorf("got %v, want an error in line 11", err)
	}
}
