package html

import (
	"fmt"
	"html/template"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/reporting/html/chinese"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

// Texts are the functions with which templates show texts in both languages. The page's script language.js switches between them.
var Texts = template.FuncMap{"say": say, "label": label, "attribute": attribute, "swap": swap}

// word is one of the page's words, by its key, or the name of a metric.
func word(key string) (template.HTML, error) {
	for _, w := range words {
		if w.Key == key {
			return both(w.English, w.Chinese), nil
		}
	}
	if at := slices.IndexFunc(claims.Metrics, func(m claims.Metric) bool { return m.Name == key }); at >= 0 {
		return both(key, claims.Metrics[at].Chinese), nil
	}
	return "", fmt.Errorf("no word for %q", key)
}

// both is a text in English that the script can replace by the Chinese one.
func both(english, chinese string) template.HTML {
	if chinese == "" {
		return template.HTML(template.HTMLEscapeString(english))
	}
	return template.HTML(`<span data-zh="` + template.HTMLEscapeString(chinese) + `">` + template.HTMLEscapeString(english) + `</span>`)
}

// say is a sentence, or a word, that package chinese may know.
func say(text string) template.HTML { return both(text, inChinese(text)) }

func inChinese(text string) string {
	translated, _ := chinese.Translate(text)
	return translated
}

// cell is a table's cell. Those of some columns were recorded, and stay as they are.
func cell(columns []string, at int, text string) template.HTML {
	if at < len(columns) && slices.Contains([]string{"line", "key", "end", "user"}, columns[at]) {
		return both(text, "")
	}
	return say(text)
}

// label names an element for screen readers.
func label(text string) template.HTMLAttr { return attribute("aria-label", text) }

// attribute is an attribute that holds a text, which may be one of the page's words.
func attribute(name, text string) template.HTMLAttr {
	all := fmt.Sprintf(`%s="%s"`, name, template.HTMLEscapeString(text))
	translated := inChinese(text)
	for _, w := range words {
		if translated == "" && w.English == text {
			translated = w.Chinese
		}
	}
	if translated != "" {
		all += fmt.Sprintf(` data-zh-%s="%s"`, name, template.HTMLEscapeString(translated))
	}
	return template.HTMLAttr(all)
}

// swap is for elements that can't contain a span: it goes into the element's tag.
func swap(text string) template.HTMLAttr {
	if translated := inChinese(text); translated != "" {
		return template.HTMLAttr(fmt.Sprintf(`data-zh="%s"`, template.HTMLEscapeString(translated)))
	}
	return ""
}
