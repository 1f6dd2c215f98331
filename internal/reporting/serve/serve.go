package serve

import (
	"cmp"
	"net/http"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/internal/reporting/listing"
	"github.com/whitewater-kv/whitewater/store"
)

// Options are what pages show beside the runs, and by which names they may be asked for. The zero value will do.
type Options struct {
	Program string   // "whitewater 0.1.0"
	Hosts   []string // names of this server beside localhost and addresses; a request for any other name is refused
	Now     func() time.Time
}

// site is the store as a web site.
type site struct {
	directory *listing.Directory
	program   string
	now       func() time.Time
	pages     pages
	damages   damages

	mu        sync.Mutex
	followers map[string]*follower // by the run's path
}

// Handler serves a directory of runs.
func Handler(directory *listing.Directory, opts Options) (http.Handler, error) {
	templates, err := parsePages()
	if err != nil {
		return nil, err
	}
	s := &site{directory: directory, program: cmp.Or(opts.Program, "whitewater"), now: opts.Now, pages: templates,
		damages: damages{byPath: map[string]damage{}}, followers: map[string]*follower{}}
	if s.now == nil {
		s.now = time.Now
	}
	mux := http.NewServeMux()
	for _, r := range s.routes() {
		mux.Handle("GET "+r.pattern, s.answer(r.answer))
	}
	mux.Handle("GET /", s.answer(func(http.ResponseWriter, *http.Request) error { return notFound("no such page") }))
	return guard(headers(mux), opts.Hosts), nil
}

// found is a run's folder that a request named: it is below the root, and no link leads out of it.
type found struct {
	scenario, id string
	path         string
	files        *os.Root
}

// find opens the folder of the run that a request's path names. Close its files.
func (s *site) find(r *http.Request) (*found, error) {
	return s.open(r.PathValue("scenario"), r.PathValue("id"))
}

func (s *site) open(scenario, id string) (*found, error) {
	missing := notFound("there is no run " + path.Join(scenario, id))
	root, err := os.OpenRoot(s.directory.Root)
	if err != nil {
		return nil, missing
	}
	defer root.Close()
	name := path.Join(scenario, id)
	if path.Base(scenario) != scenario || path.Base(id) != id || !filepath.IsLocal(name) {
		return nil, missing
	}
	for _, folder := range []string{scenario, name} { // the links named latest and current would have two addresses
		if info, err := root.Lstat(folder); err != nil || !info.IsDir() {
			return nil, missing
		}
	}
	files, err := root.OpenRoot(name)
	if err != nil {
		return nil, missing
	}
	return &found{scenario: scenario, id: id, path: filepath.Join(s.directory.Root, scenario, id), files: files}, nil
}

// entry is the run without what depends on the rest of the directory.
func (s *site) entry(f *found) (Run, error) {
	run, ok := s.directory.Run(f.path)
	if !ok {
		return Run{}, notFound("there is no run " + path.Join(f.scenario, f.id))
	}
	return newRun(run), nil
}

// listedEntry is the run as the list has it.
func (s *site) listedEntry(f *found) (Run, error) {
	c, err := s.contents()
	if err != nil {
		return Run{}, err
	}
	if at := slices.IndexFunc(c.runs, func(r listing.Run) bool { return r.Path == f.path }); at >= 0 {
		return newRow(c.runs[at], c.origins).Run, nil
	}
	return s.entry(f)
}

// command returns a command line for the reader that works on this directory.
func (s *site) command(arguments string) string {
	return cmp.Or(s.directory.Program, "whitewater") + " " + arguments + s.directory.Option
}

// address is the path of a run's page; more names what is below it.
func address(scenario, id string, more ...string) string {
	below := url.URL{Path: strings.Join(more, "/")}
	return "/runs/" + url.PathEscape(scenario) + "/" + url.PathEscape(id) + "/" + below.EscapedPath()
}

// split takes SCENARIO/ID apart.
func split(ref string) (scenario, id string) {
	scenario, id, _ = strings.Cut(ref, "/")
	return scenario, id
}

// reader opens a run for the store, once its folder was found.
func (f *found) reader() (*store.Run, error) { return store.Open("", f.path) }
