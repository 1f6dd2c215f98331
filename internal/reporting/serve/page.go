package serve

import (
	"bytes"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"html/template"
	"io/fs"
	"net/http"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/internal/reporting/html"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

//go:embed assets
var assets embed.FS

// pages are the templates, one for each page, each with the frame around it.
type pages map[string]*template.Template

var pageNames = []string{"list", "run", "files", "view", "live", "compare", "campaigns", "result", "problem"}

func parsePages() (pages, error) {
	p := pages{}
	for _, name := range pageNames {
		t, err := template.New(name).Funcs(html.Texts).Funcs(template.FuncMap{"bytes": bytesText, "time": localTime,
			"plural": spelling.Count[int], "markdown": markdown}).
			ParseFS(assets, "assets/frame.gohtml", "assets/parts.gohtml", "assets/"+name+".gohtml")
		if err != nil {
			return nil, fmt.Errorf("parse page %s: %w", name, err)
		}
		p[name] = t
	}
	return p, nil
}

// frame is what every page has around its content.
type frame struct {
	Title   string
	Program string
	Tab     string   // which entry of the bar is this page's
	Full    bool     // the page fills the window
	Framed  bool     // the page stands in a frame of another one, which has the bar
	Run     *runPage // whose page it is; nil = no run's
	Page    any
}

// problem is an error that a reader may see, with its status.
type problem struct {
	status int
	text   string
}

func (p *problem) Error() string { return p.text }

func notFound(text string) error { return &problem{http.StatusNotFound, text} }

func badRequest(format string, args ...any) error {
	return &problem{http.StatusBadRequest, fmt.Sprintf(format, args...)}
}

// answer makes a handler of a function that may go wrong, in the form that the reader asked in.
func (s *site) answer(work func(http.ResponseWriter, *http.Request) error) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		err := work(w, r)
		if err == nil {
			return
		}
		p := &problem{http.StatusInternalServerError, err.Error()}
		if errors.Is(err, fs.ErrNotExist) {
			p = &problem{http.StatusNotFound, "not found; it may have been deleted"}
		}
		errors.As(err, &p)
		w.Header().Del("Content-Disposition")
		if strings.HasPrefix(r.URL.Path, "/api/") {
			_ = writeJSON(w, p.status, map[string]string{"error": p.text})
			return
		}
		_, inFrame := errors.AsType[framedError](err)
		_ = s.show(w, p.status, "problem", frame{Title: http.StatusText(p.status), Framed: inFrame, Page: p.text})
	})
}

// framedError is an error of a route whose answer another page shows in a frame.
type framedError struct{ error }

func (e framedError) Unwrap() error { return e.error }

// framed marks such a route, so that its errors can be shown in the frame, too.
func framed(work func(http.ResponseWriter, *http.Request) error) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		if err := work(w, r); err != nil {
			return framedError{err}
		}
		return nil
	}
}

// sendFramed sends a page that a command would have written to a file.
func sendFramed(w http.ResponseWriter, page []byte) {
	shutIn(w.Header())
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	_, _ = w.Write(page) // a reader that has gone needs no answer
}

// show writes a page. It is filled before anything is sent, so that an error in it is an answer of its own.
func (s *site) show(w http.ResponseWriter, status int, name string, f frame) error {
	f.Program = s.program
	var out bytes.Buffer
	if err := s.pages[name].ExecuteTemplate(&out, "frame", f); err != nil {
		return fmt.Errorf("fill page %s: %w", name, err)
	}
	policy := pagePolicy
	if f.Framed {
		policy = framedPolicy
	}
	w.Header().Set("Content-Security-Policy", policy)
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(status)
	_, _ = w.Write(out.Bytes()) // a reader that has gone needs no answer
	return nil
}

func writeJSON(w http.ResponseWriter, status int, v any) error {
	data, err := json.Marshal(v)
	if err != nil {
		return fmt.Errorf("encode response: %w", err)
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_, _ = w.Write(append(data, '\n'))
	return nil
}

// The report's parts that pages here share with it, so that all look alike.
var shared = []string{"report.css", "language.js", "uPlot.min.css", "uPlot.iife.min.js"}

func (s *site) asset(w http.ResponseWriter, r *http.Request) error {
	name := r.PathValue("name")
	kind := map[string]string{".css": "text/css; charset=utf-8", ".svg": "image/svg+xml", ".js": "text/javascript; charset=utf-8"}[path.Ext(name)]
	if kind == "" {
		return notFound("no such part")
	}
	data, err := assets.ReadFile("assets/" + name)
	if slices.Contains(shared, name) {
		data, err = html.Asset(name)
	}
	if err != nil {
		return notFound("no such part")
	}
	w.Header().Set("Content-Type", kind)
	_, _ = w.Write(data)
	return nil
}

func bytesText(n int64) string { return claims.ShowBytes(float64(n)) }

// localTime shows a time as "whitewater ls" does. It adds the zone, because the reader may be in another one.
func localTime(t time.Time) string { return t.Local().Format(time.DateTime + " MST") }
