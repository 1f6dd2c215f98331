package escape_test

import (
	"encoding/xml"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/text/escape"
)

const nasty = "a\x1b[31m|`<b>\u202e\nc@d\x00"

func TestMedia(t *testing.T) {
	for medium, c := range map[string]struct{ got, want string }{
		"terminal":                          {escape.Terminal(nasty), "a·[31m|`<b>· c@d·"},
		"HTML":                              {escape.HTML(`<img src=x onerror="a">`), "&lt;img src=x onerror=&#34;a&#34;&gt;"},
		"XML":                               {escape.XML(nasty), "a\uFFFD[31m|`&lt;b&gt;\u202e&#xA;c@d\uFFFD"},
		"entities, strikethrough, and math": {escape.Markdown("&lt; ~~a~~ $b$"), `&amp;lt; \~\~a\~\~ \$b\$`},
		"Markdown":                          {escape.Markdown(nasty), "a·\\[31m\\|\\`&lt;b&gt;· c@\u200bd·"},
		"code":                              {escape.Code(nasty), "`a·[31m\\|'<b>· c@d·`"},
		"fenced":                            {escape.Fenced("```\x07" + "\xff"), "'''·\uFFFD"},
		"message":                           {escape.Message("50%\x1b[0m\r\n::error::x"), "50%25·[0m· ::error::x"},
		"property":                          {escape.Property("a,b: c"), "a%2Cb%3A c"},
	} {
		if c.got != c.want {
			t.Errorf("%s: %q, want %q", medium, c.got, c.want)
		}
	}
	if err := xml.Unmarshal([]byte("<a b=\""+escape.XML(nasty+`"'&`)+"\"/>"), new(struct{})); err != nil {
		t.Errorf("XML: %v", err)
	}
}

func TestLines(t *testing.T) {
	var out strings.Builder
	text := "one\ttwo\n\x1b]0;title\x07three\n"
	if n, err := escape.Lines(&out).Write([]byte(text)); n != len(text) || err != nil {
		t.Errorf("%d of %d bytes, %v", n, len(text), err)
	}
	if want := "one\ttwo\n·]0;title·three\n"; out.String() != want {
		t.Errorf("%q, want %q", out.String(), want)
	}
}

func TestWorkflow(t *testing.T) {
	var out strings.Builder
	w := escape.Workflow(&out)
	for _, part := range []string{"a::b\n  :", ":error::x\r\u00a0::y\nz #", "#[error]\n"} {
		if _, err := w.Write([]byte(part)); err != nil {
			t.Fatal(err)
		}
	}
	if got, want := strings.ReplaceAll(out.String(), "\u200b", "|"), "a::b\n  :|:error::x\r\u00a0:|:y\nz ##|[error]\n"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
