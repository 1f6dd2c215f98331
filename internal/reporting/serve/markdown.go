package serve

import (
	"html"
	"html/template"
	"regexp"
	"strings"
)

// markdown renders the Markdown that reports write: headings, paragraphs, lists, quotes, tables, and code. All text is escaped, so a file
// can't bring markup of its own. Anything else stays text.
func markdown(text string) template.HTML {
	var b strings.Builder
	lines := strings.Split(text, "\n")
	// take removes the first lines that fit, and returns them.
	take := func(fits func(string) bool) (taken []string) {
		for len(lines) > 0 && fits(lines[0]) {
			taken, lines = append(taken, lines[0]), lines[1:]
		}
		return taken
	}
	begins := func(prefix string) func(string) bool {
		return func(line string) bool { return strings.HasPrefix(line, prefix) }
	}
	for len(lines) > 0 {
		switch line := lines[0]; {
		case strings.HasPrefix(line, "```"):
			lines = lines[1:]
			code := take(func(line string) bool { return line != "```" })
			b.WriteString(`<pre tabindex="0">` + html.EscapeString(strings.Join(code, "\n")) + "</pre>\n")
			lines = lines[min(1, len(lines)):]
		case strings.HasPrefix(line, "- "):
			b.WriteString("<ul>\n")
			for _, item := range take(begins("- ")) {
				b.WriteString("<li>" + inline(item[2:]) + "</li>\n")
			}
			b.WriteString("</ul>\n")
		case strings.HasPrefix(line, "|"):
			b.WriteString(table(take(begins("|"))))
		default:
			b.WriteString(paragraph(line))
			lines = lines[1:]
		}
	}
	return template.HTML(b.String())
}

// paragraph renders a line that stands alone: reports don't break their paragraphs.
func paragraph(line string) string {
	mark, rest, _ := strings.Cut(line, " ")
	switch {
	case strings.TrimSpace(line) == "":
		return ""
	case mark != "" && strings.Trim(mark, "#") == "":
		return "<h1>" + inline(rest) + "</h1>\n"
	case mark == ">":
		return "<blockquote>" + inline(rest) + "</blockquote>\n"
	}
	return "<p>" + inline(line) + "</p>\n"
}

// cell is a table's cell, with the bar that ends it.
var cell = regexp.MustCompile(`((?:\\.|[^\\|])*)\|`)

// table renders rows, of which the second one only separates the head from the others.
func table(rows []string) string {
	var b strings.Builder
	b.WriteString(`<div class="scroll" tabindex="0"><table>` + "\n")
	for i, row := range rows {
		if i == 1 {
			continue
		}
		tag := "td>"
		if i == 0 {
			tag = "th>"
		}
		b.WriteString("<tr>")
		for _, m := range cell.FindAllStringSubmatch(row[1:], -1) {
			b.WriteString("<" + tag + inline(strings.TrimSpace(m[1])) + "</" + tag)
		}
		b.WriteString("</tr>\n")
	}
	return b.String() + "</table></div>\n"
}

// token is an escaped character, code, bold text, an entity, or other text.
var token = regexp.MustCompile("\\\\.|`[^`]+`|\\*\\*(?:\\\\.|[^\\\\*])+\\*\\*|&[lg]t;|[^\\\\`*&]+|.")

func inline(text string) string {
	return token.ReplaceAllStringFunc(text, func(t string) string {
		switch {
		case len(t) > 1 && t[0] == '\\':
			return html.EscapeString(t[1:])
		case len(t) > 1 && t[0] == '`':
			return "<code>" + html.EscapeString(strings.ReplaceAll(t[1:len(t)-1], `\|`, "|")) + "</code>"
		case len(t) > 1 && t[0] == '*':
			return "<b>" + inline(t[2:len(t)-2]) + "</b>"
		case t == "&lt;" || t == "&gt;":
			return t
		}
		return html.EscapeString(t)
	})
}
