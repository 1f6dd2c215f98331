// Package escape makes recorded text safe for each medium that shows it. Keys, values, and errors come from clients,
// servers, and other tools' histories, and may contain markup or control characters.
package escape

import (
	"encoding/xml"
	"html"
	"io"
	"strings"
	"unicode/utf8"
)

// Terminal makes text safe for one line of a terminal. Line breaks and tabs become spaces. Control characters become
// dots, including those that change the writing direction.
func Terminal(text string) string {
	return strings.Map(func(r rune) rune {
		if r == '\n' || r == '\t' {
			return ' '
		}
		return visible(r)
	}, text)
}

func visible(r rune) rune {
	switch {
	case r < 0x20, r >= 0x7f && r < 0xa0, r >= 0x202a && r <= 0x202e, r >= 0x2066 && r <= 0x2069:
		return '·'
	}
	return r
}

// Lines returns a writer that does the same for text with several lines. It keeps line breaks and tabs.
func Lines(w io.Writer) io.Writer { return lines{w} }

type lines struct{ to io.Writer }

func (l lines) Write(text []byte) (int, error) {
	clean := strings.Map(func(r rune) rune {
		if r == '\n' || r == '\t' {
			return r
		}
		return visible(r)
	}, string(text))
	if _, err := io.WriteString(l.to, clean); err != nil {
		return 0, err
	}
	return len(text), nil
}

// HTML escapes text for an element or a quoted attribute.
func HTML(text string) string { return html.EscapeString(text) }

// XML escapes text for an element or a quoted attribute of XML, such as SVG, which allows fewer characters than HTML.
func XML(text string) string {
	var b strings.Builder
	_ = xml.EscapeText(&b, []byte(text)) // a Builder never fails
	return b.String()
}

var markdown = strings.NewReplacer("\\", "\\\\", "|", "\\|", "<", "&lt;", ">", "&gt;", "`", "\\`", "*", "\\*", "_", "\\_", "[", "\\[", "@", "@\u200b",
	"#", "\\#", "&", "&amp;", "~", "\\~", "$", "\\$")

// Markdown escapes text on one line of a paragraph or table, without markup and mentions.
func Markdown(text string) string { return markdown.Replace(line(text)) }

// Code returns text as inline code in Markdown, also for tables.
func Code(text string) string {
	return "`" + strings.NewReplacer("`", "'", "|", "\\|").Replace(line(text)) + "`"
}

// Fenced returns a line for a fenced code block in Markdown.
func Fenced(text string) string {
	return strings.ReplaceAll(Terminal(valid(text)), "```", "'''")
}

// line replaces line breaks and control characters.
func line(text string) string { return Terminal(strings.Join(strings.Fields(valid(text)), " ")) }

func valid(text string) string { return strings.ToValidUTF8(text, string(utf8.RuneError)) }

// Escapes for GitHub's workflow commands (actions/toolkit, packages/core/src/command.ts).
var (
	message  = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A")
	property = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C")
)

// Message escapes the message of a GitHub workflow command. It also goes to a terminal.
func Message(text string) string { return message.Replace(Terminal(text)) }

// Property escapes the value of a property of a GitHub workflow command.
func Property(text string) string { return property.Replace(Terminal(text)) }
