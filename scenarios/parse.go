package scenarios

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"github.com/whitewater-kv/whitewater/internal/text/plaintext"
	"github.com/whitewater-kv/whitewater/internal/text/yamlfile"
)

// Parse parses a scenario file. Missing fields have the values of Default. The error is an *Error with every problem of
// the file. The scenario then contains what could be parsed. A property file of YCSB counts as a scenario file.
func Parse(file string, data []byte, names Names) (*Scenario, error) {
	if text, ok := ycsbText(data); ok {
		return parseYCSB(file, text)
	}
	s := Default()
	p := newParser("scenario", file, data)
	root := p.document(data)
	if root == nil {
		return nil, p.err()
	}
	table(s, names).read(p, root)
	p.checkReleases(&s.Target, names)
	misread := p.places
	for _, c := range s.complaints(names) {
		if !slices.ContainsFunc(misread, func(path string) bool { return strings.HasPrefix(path+".", c.path+".") }) {
			p.problem(p.closest(c.path, root), c.path+": "+c.why)
		}
	}
	if p.nodes[formatVersion] == nil && len(p.problems) == 0 {
		p.problem(root, fmt.Sprintf("missing version: start the file with %s: %d", formatVersion, Version))
	}
	s.restoreHunted()
	if s.Name == "" {
		s.Name = nameOfFile(file)
	}
	if !isName(s.Name) {
		p.problem(p.closest("name", root), fmt.Sprintf("name %q: only letters, digits, dots, and dashes are allowed, because it is used as a directory name", s.Name))
	} else if len(s.Name) > maxNameBytes {
		p.problem(p.closest("name", root), fmt.Sprintf("name %q: it is longer than %d bytes, and is used as a directory name", s.Name, maxNameBytes))
	}
	return s, p.err()
}

// restoreHunted keeps the meaning of a scenario that a hunt saved before steps could say that they provoke violations. Hunts give their
// scenarios this name, a seed, and overtime, and now also the size of the last write.
func (s *Scenario) restoreHunted() {
	if s.Name != "hunt" || s.Seed == 0 || s.Faults.Overtime == 0 || s.Faults.LastWrite > 0 {
		return
	}
	s.Faults.LastWrite = DefaultLastWrite
	for i := range s.Faults.At {
		s.Faults.At[i].Provoke = true
	}
}

const formatVersion = "version"

var (
	// notInName and notInUnicodeName match the characters that are replaced when a name is derived from that of a file.
	notInName        = regexp.MustCompile(`[^A-Za-z0-9._-]+`)
	notInUnicodeName = regexp.MustCompile(`[^\pL\pM\pN._-]+`)
	nameForm         = regexp.MustCompile(`^[\pL\pN][\pL\pM\pN._-]*$`)
)

// isName reports whether a scenario may have a name. The length isn't part of nameForm, because compiling that repetition would add
// milliseconds to the start of every command.
func isName(name string) bool {
	const maxRunes = 80
	return nameForm.MatchString(name) && utf8.RuneCountInString(name) <= maxRunes
}

// maxNameBytes leaves room for what is added to a scenario's name in file names, which may have 255 bytes.
const maxNameBytes = 150

// nameOfFile returns the name of a scenario that has none of its own. It prefers the ASCII form, under which stored runs and baselines
// know the scenario.
func nameOfFile(file string) string {
	base := strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
	if name := notInName.ReplaceAllString(base, "-"); isName(name) {
		return name
	}
	return notInUnicodeName.ReplaceAllString(base, "-")
}

// YAML returns the scenario with all fields. Parse gives the same scenario again.
func (s *Scenario) YAML() []byte { return encode(table(s, Names{}).write()) }

func encode(root *yaml.Node) []byte {
	var out bytes.Buffer
	e := yaml.NewEncoder(&out)
	e.SetIndent(2)
	// Encoding a valid tree into memory can't fail.
	if err := e.Encode(root); err != nil {
		panic("scenarios: a scenario's own tree cannot be encoded: " + err.Error())
	}
	return out.Bytes()
}

// parser goes through a YAML tree and collects problems.
type parser struct {
	kind, file string
	lines      []string
	path       []string
	nodes      map[string]*yaml.Node // the fields read so far, by path
	problems   []Problem
	places     []string // the current path at each problem
}

func newParser(kind, file string, data []byte) *parser {
	return &parser{kind: kind, file: file, lines: strings.Split(yamlText(data), "\n"), nodes: map[string]*yaml.Node{}}
}

// yamlText decodes a file, and repairs its no-break spaces.
func yamlText(data []byte) string { return plainSpaces(string(plaintext.Decode(data))) }

// limitBytes is the maximum size of a file.
const limitBytes = 1 << 20

// ReadFile reads a file for one of the parsers here. It rejects one that is too large for them without reading all of it, because the
// path may be that of a history by mistake.
func ReadFile(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, limitBytes+1))
	if len(data) > limitBytes {
		return nil, fmt.Errorf("%s: the file is larger than %d bytes", path, limitBytes)
	}
	return data, err
}

// document parses the only document of a file. It returns nil after a problem.
func (p *parser) document(data []byte) *yaml.Node {
	if len(data) > limitBytes {
		p.problems = append(p.problems, Problem{Line: 1, Col: 1, What: fmt.Sprintf("the file is larger than %d bytes", limitBytes)})
		return nil
	}
	decoder := yaml.NewDecoder(strings.NewReader(yamlText(data)))
	var doc, more yaml.Node
	err := decoder.Decode(&doc)
	if err == nil && len(doc.Content) == 1 {
		if err = decoder.Decode(&more); err == nil {
			p.problem(&more, "a second document starts here: expected one "+p.kind+" per file")
			return nil
		}
		if errors.Is(err, io.EOF) {
			return p.withinLimit(resolve(doc.Content[0]))
		}
	}
	if err == nil || errors.Is(err, io.EOF) {
		err = errors.New("the file is empty")
	}
	p.syntax(err)
	return nil
}

// syntax adds an error of the YAML library as a problem with its place.
func (p *parser) syntax(err error) {
	line, what := yamlfile.Explain(strings.Join(p.lines, "\n"), err)
	p.problems = append(p.problems, Problem{Line: line, Col: 1, What: what})
}

// resolve follows an alias.
func resolve(n *yaml.Node) *yaml.Node {
	if n.Kind == yaml.AliasNode {
		return n.Alias
	}
	return n
}

// itemsOf returns the items of a list. Any other node stands for a list with one item.
func itemsOf(n *yaml.Node) []*yaml.Node {
	if n.Kind == yaml.SequenceNode {
		return n.Content
	}
	return []*yaml.Node{n}
}

// scalars returns the items of a list. It reports those that aren't single values.
func (p *parser) scalars(n *yaml.Node, what string) (values []string) {
	for _, item := range itemsOf(n) {
		if item = resolve(item); p.isScalar(item, what) {
			values = append(values, item.Value)
		}
	}
	return values
}

// each calls f for each key of a mapping. It reports values that aren't mappings, invalid keys, and duplicates.
func (p *parser) each(n *yaml.Node, f func(key, content *yaml.Node)) {
	if n.Kind != yaml.MappingNode {
		p.problem(n, p.inside()+" must have fields, as in name: value")
		return
	}
	seen := map[string]bool{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, content := n.Content[i], resolve(n.Content[i+1])
		switch {
		case key.Kind != yaml.ScalarNode:
			p.problem(key, "a field's name must be a word")
		case seen[key.Value]:
			p.problem(key, fmt.Sprintf("field %q is given twice", key.Value))
		default:
			seen[key.Value] = true
			f(key, content)
		}
	}
}

// enter parses a field's value, with the path set to the field.
func (p *parser) enter(name string, n *yaml.Node, read func()) {
	p.path = append(p.path, name)
	p.nodes[strings.Join(p.path, ".")] = n
	read()
	p.path = p.path[:len(p.path)-1]
}

// inside returns the name of the current field.
func (p *parser) inside() string {
	if len(p.path) == 0 {
		return "the " + p.kind
	}
	return p.path[len(p.path)-1]
}

// closest returns the node at a path, or of the nearest parent that the file has.
func (p *parser) closest(path string, root *yaml.Node) *yaml.Node {
	for path != "" {
		if n := p.nodes[path]; n != nil {
			return n
		}
		dot := strings.LastIndex(path, ".")
		if dot < 0 {
			break
		}
		path = path[:dot]
	}
	return root
}

// isScalar reports whether n is a single value. Otherwise, it adds a problem.
func (p *parser) isScalar(n *yaml.Node, what string) bool {
	switch {
	case n.Kind != yaml.ScalarNode:
		p.problem(n, fmt.Sprintf("%s must be a single %s", p.inside(), what))
	case n.Tag == "!!null":
		p.problem(n, fmt.Sprintf("%s has no value: it must be a %s", p.inside(), what))
	default:
		return true
	}
	return false
}
