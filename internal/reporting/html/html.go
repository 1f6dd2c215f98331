package html

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"html/template"
	"io"
	"path"
	"strings"
	"sync"

	"github.com/whitewater-kv/whitewater/internal/reporting/result"
	"github.com/whitewater-kv/whitewater/internal/reporting/story"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// The page's parts. uPlot 1.6.32 is embedded as its authors built it; a test compares its hash.
//
//go:embed assets
var assets embed.FS

// Write writes the report of a run, to stand in the run's folder.
func Write(w io.Writer, s *summary.Summary) error { return WriteFrom(w, s, ".") }

// WriteFrom writes the report of a run for another place. folder leads from there to the run's folder; "" if there is none:
// then the run's files are named, and not linked.
func WriteFrom(w io.Writer, s *summary.Summary, folder string) error {
	data, err := json.Marshal(chartData(s))
	if err != nil {
		return fmt.Errorf("encode chart data: %w", err)
	}
	p := newPage(s, folder)
	more := []string{"report.js"}
	if s.Timeline != nil {
		if p.TimelineData, err = timelineData(s.Timeline, s.Steps); err != nil {
			return fmt.Errorf("encode the timeline: %w", err)
		}
		more = append(more, "story.css", "timeline.js")
	}
	if s.Work != nil {
		more = append(more, "work.css")
	}
	return write(w, "report.gohtml", "uPlot.iife.min.js", p, data, more...)
}

// document is what every page has around its content.
type document struct {
	Policy  string // the content security policy
	Style   template.CSS
	Library template.JS
	Script  template.JS
	Data    template.JS // JSON: json.Marshal has escaped what could end the element
	Words   template.JS
	Page    any
}

// write fills a page. library is the script it needs beside its own, if any, and more are further styles and scripts of its own.
func write(w io.Writer, name, library string, page any, data []byte, more ...string) error {
	own := map[string][]string{".css": {"uPlot.min.css", "report.css"}, ".js": {"language.js", "controls.js"}}
	for _, part := range more {
		own[path.Ext(part)] = append(own[path.Ext(part)], part)
	}
	style, err1 := parts(own[".css"]...)
	library, err2 := parts(library)
	script, err3 := parts(own[".js"]...)
	if err := cmp.Or(err1, err2, err3); err != nil {
		return err
	}
	text, err := json.Marshal(drawn)
	if err != nil {
		return fmt.Errorf("encode words: %w", err)
	}
	// Nothing may be loaded, and nothing may run or style the page but what is in it from the start: a recorded value
	// that found its way into the markup would still be dead.
	policy := fmt.Sprintf("default-src 'none'; base-uri 'none'; form-action 'none'; img-src data:; style-src %s; script-src %s %s", hash(style), hash(library), hash(script))
	t, err := templates()
	if err != nil {
		return fmt.Errorf("parse page: %w", err)
	}
	var out bytes.Buffer
	err = t.ExecuteTemplate(&out, name, document{
		Policy: policy, Style: template.CSS(style), Library: template.JS(library),
		Script: template.JS(script), Data: template.JS(data), Words: template.JS(text), Page: page,
	})
	if err != nil {
		return fmt.Errorf("fill page: %w", err)
	}
	_, err = w.Write(out.Bytes())
	return err
}

// templates returns those of all pages.
var templates = sync.OnceValues(func() (*template.Template, error) {
	return template.New("").Funcs(Texts).Funcs(template.FuncMap{
		"t": word, "cell": cell, "mark": mark, "percent": barPercent, "when": story.When, "plural": result.Plural,
		"column": column, "head": head, "term": term, "setting": setting, "figure": figure,
	}).ParseFS(assets, "assets/*.gohtml")
})

func parts(names ...string) (string, error) {
	var all strings.Builder
	for _, name := range names {
		if name == "" {
			continue
		}
		data, err := assets.ReadFile("assets/" + name)
		if err != nil {
			return "", err
		}
		all.Write(bytes.TrimSpace(data))
		all.WriteByte('\n')
	}
	return all.String(), nil
}

// hash is a source expression of the content security policy.
func hash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}

// mark is a result's sign. Meaning is never carried by colour alone.
func mark(result string) string {
	switch result {
	case "pass", "met":
		return "✓"
	case "fail", "missed":
		return "✗"
	case "excused":
		return "~"
	case "skipped":
		return "–"
	}
	return "?"
}
