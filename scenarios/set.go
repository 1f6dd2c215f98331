package scenarios

import (
	"errors"
	"fmt"
	"strings"
	"sync"

	"go.yaml.in/yaml/v3"
)

// Set sets the field with this path, such as "load.rate", to a value in the form of a scenario file. Elements of lists
// are separated by commas. Flags use it, so they accept the same values as files.
func (s *Scenario) Set(path, text string, names Names) error {
	var f *field
	if name, ofTarget := strings.CutPrefix(path, "target."); ofTarget { // a hunt sets hundreds of these for each run, and the whole table is large
		f = targetTable(&s.Target, names).at(name)
	} else {
		f = table(s, names).at(path)
	}
	if f == nil {
		return Unknown("field", path, table(s, names).paths(""))
	}
	_, err := f.set(path, text)
	s.dropDetails(path)
	return err
}

// set gives a field a value in text form, and returns its YAML form.
func (f *field) set(path, text string) (*yaml.Node, error) {
	n, err := node(f.value, text)
	if err != nil {
		return nil, err
	}
	n = f.expandNone(n)
	p := newParser("value", "", []byte(text))
	p.path = []string{path}
	f.value.read(p, n)
	if len(p.problems) == 0 {
		return n, nil
	}
	first := p.problems[0]
	// The caller adds the name of the field.
	what := strings.TrimPrefix(strings.Replace(first.What, " in "+path, "", 1), path+": ")
	if len(first.Allowed) > 0 {
		what += "\n   allowed: " + strings.Join(first.Allowed, ", ")
	}
	return nil, errors.New(what)
}

// expandNone replaces none with the empty value if the field is a list, or has flags. An empty list of checks would mean all of them, so
// that is excepted.
func (f *field) expandNone(n *yaml.Node) *yaml.Node {
	switch form := f.value.form(); {
	case written(n) != none || f.name == "checks":
	case strings.HasPrefix(form, "list of "):
		return &yaml.Node{Kind: yaml.SequenceNode}
	case form == (texts{}).form():
		return &yaml.Node{Kind: yaml.MappingNode}
	}
	return n
}

// node returns the YAML form of a value given as text.
func node(v value, text string) (*yaml.Node, error) {
	if o, ok := v.(optional); ok {
		v = o.value
	}
	if random, ok := v.(randomFaults); ok {
		v = random.wordList
	}
	if _, ok := v.(wordList); ok {
		list := &yaml.Node{Kind: yaml.SequenceNode}
		for word := range strings.SplitSeq(text, ",") {
			if word = strings.TrimSpace(word); word != "" {
				list.Content = append(list.Content, quoted(word))
			}
		}
		if text != "" && len(list.Content) == 0 {
			return nil, fmt.Errorf("expected names separated by commas, got %q", text)
		}
		return list, nil
	}
	if v.form() != (boolean{}).form() {
		return quoted(text), nil
	}
	var doc yaml.Node
	if err := yaml.Unmarshal([]byte(text), &doc); err != nil || len(doc.Content) != 1 {
		return nil, fmt.Errorf("%q must be true or false", text)
	}
	return doc.Content[0], nil
}

// Describe returns the form and the description of a field, from the table of fields.
func Describe(path string) (form, doc string) {
	f := describedFields().at(path)
	if f == nil {
		panic("scenarios: there is no field " + path)
	}
	return f.value.form(), f.doc
}

// describedFields is built once, because every start of the program describes hundreds of flags. It is only read.
var describedFields = sync.OnceValue(func() object { return table(Default(), Names{}) })

// at returns the field with this path, or nil.
func (o object) at(path string) *field {
	name, rest, deeper := strings.Cut(path, ".")
	f := o.find(name)
	if f == nil || !deeper {
		return f
	}
	inner, ok := f.value.(object)
	if !ok {
		return nil
	}
	return inner.at(rest)
}

// paths returns the paths of all fields with a value.
func (o object) paths(prefix string) (all []string) {
	for _, f := range o {
		if inner, ok := f.value.(object); ok {
			all = append(all, inner.paths(prefix+f.name+".")...)
			continue
		}
		all = append(all, prefix+f.name)
	}
	return all
}
