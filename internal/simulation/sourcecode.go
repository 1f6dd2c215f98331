package simulation

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/whitewater-kv/whitewater/internal/reporting/cause"
	"github.com/whitewater-kv/whitewater/internal/simulation/counting"
	"github.com/whitewater-kv/whitewater/internal/simulation/symbols"
	"github.com/whitewater-kv/whitewater/internal/source/gomod"
)

// sourceCode finds the source files of a program. Its binary names them by their module: "go.etcd.io/raft/v3@v3.6.0/node.go".
type sourceCode struct {
	modules map[string]string // directories, by the paths of modules; it may lack those in the cache
	cache   string            // GOMODCACHE
	files   sync.Map          // lines, by the names of files
}

// link gives a program that was built the means to read its symbols, its accesses, its variables, its samples of work, and its source code.
func (t *toolchain) link(p *program) {
	path := p.path
	read := sync.OnceValues(func() (*symbols.Table, error) { return symbols.Read(path) })
	p.symbols = read
	p.accesses = sync.OnceValues(func() (*accesses, error) {
		table, err := read()
		if err != nil {
			return nil, err
		}
		return newAccesses(table), nil
	})
	p.variables = sync.OnceValues(func() (map[string][]symbols.Variable, error) { return symbols.Variables(path) })
	p.counter = sync.OnceValues(func() (*counting.Server, error) { return counting.Open(path) })
	p.source = &sourceCode{modules: map[string]string{}, cache: t.modules}
	for _, listed := range p.packages {
		if m := listed.Module; m.Dir != "" {
			p.source.modules[m.Path] = m.Dir
		}
	}
}

var moduleVersion = regexp.MustCompile(`@[^/]+`)

// root splits the name of a file after its module, and returns that module's directory. Both are "" if it isn't known.
func (c *sourceCode) root(file string) (prefix, dir string) {
	if at := moduleVersion.FindStringIndex(file); at != nil {
		prefix = file[:at[1]]
		if dir, known := c.modules[file[:at[0]]]; known {
			return prefix, dir
		}
		return prefix, gomod.Cached(c.cache, prefix)
	}
	for module, its := range c.modules {
		if strings.HasPrefix(file, module+"/") && len(module) > len(prefix) {
			prefix, dir = module, its
		}
	}
	return prefix, dir
}

// lines returns those of a file, or nil if it can't be read.
func (c *sourceCode) lines(file string) []string {
	if lines, known := c.files.Load(file); known {
		return lines.([]string)
	}
	var lines []string
	if prefix, dir := c.root(file); dir != "" {
		if text, err := os.ReadFile(filepath.Join(dir, file[len(prefix):])); err == nil {
			lines = strings.Split(strings.ReplaceAll(string(text), "\r\n", "\n"), "\n")
		}
	}
	c.files.Store(file, lines)
	return lines
}

// linesOf returns the lines of a file that is named by the import path of its package, or nil if it can't be read.
func (p program) linesOf(file string) []string {
	table, err := p.symbols()
	if err != nil {
		return nil
	}
	for _, name := range table.Files() {
		if moduleVersion.ReplaceAllString(name, "") == file {
			return p.source.lines(name)
		}
	}
	return nil
}

// withSource returns a stack with the lines around its first frame.
func (p program) withSource(s cause.Stack) cause.Stack {
	if len(s.Frames) > 0 {
		s.Source = cause.Around(p.source.lines(s.Frames[0].File), s.Frames[0].Line)
	}
	return s
}

// Root is the directory in which a debugger finds the files whose names begin with a prefix.
type Root struct{ Prefix, Dir string }

// roots returns those of all modules of a program.
func (p *process) roots() (all []Root) {
	for _, file := range p.table.Files() {
		if prefix, dir := p.program.source.root(file); dir != "" && !slices.Contains(all, Root{prefix, dir}) {
			all = append(all, Root{prefix, dir})
		}
	}
	return all
}
