package scenarios

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// SetAxis adds an axis, in place of any with the same path. Each value has the form that Scenario.Set takes. Values such as
// reads=0,puts=5/s may have been split at their commas.
func (m *Matrix) SetAxis(path string, values []string, names Names) error {
	f, allowed := axisField(path, names)
	if f == nil {
		return Unknown("field", path, allowed)
	}
	if takesWorkloads(f) {
		var err error
		if values, err = joinWorkloads(values); err != nil {
			return err
		}
	}
	axis := Axis{Path: path}
	for i, text := range values {
		if slices.Contains(values[:i], text) {
			return fmt.Errorf("%s is listed twice", text)
		}
		n, err := f.set(path, text)
		if err != nil {
			return err
		}
		axis.Values = append(axis.Values, Setting{text, n})
	}
	m.Axes = slices.DeleteFunc(m.Axes, func(a Axis) bool { return a.Path == path })
	m.Axes = append(m.Axes, axis)
	return nil
}

// axes maps fields of scenarios to lists of values.
type axes struct {
	readOnly
	to    *[]Axis
	names Names
}

func (v axes) read(p *parser, n *yaml.Node) {
	p.each(n, func(key, content *yaml.Node) {
		if content.Kind != yaml.SequenceNode || len(content.Content) == 0 {
			p.problem(content, fmt.Sprintf("axis %s must be a list of values", key.Value))
			return
		}
		axis := Axis{Path: key.Value}
		for _, item := range axisItems(p, key.Value, content, v.names) {
			if set, ok := trySetting(p, key, resolve(item), v.names); ok {
				axis.Values = append(axis.Values, set.Setting)
			}
		}
		*v.to = append(*v.to, axis)
	})
}

// trySetting parses a value for a field of a scenario, so that errors are reported at the value's place.
func trySetting(p *parser, key, content *yaml.Node, names Names) (setting, bool) {
	f, allowed := axisField(key.Value, names)
	if f == nil {
		p.unknown(key, "field", "a scenario", allowed)
		return setting{}, false
	}
	before, content := len(p.problems), f.expandNone(content)
	p.enter(key.Value, content, func() { f.value.read(p, content) })
	text := written(content)
	if takesWorkloads(f) && content.Kind == yaml.MappingNode {
		text = oneLine(content)
	}
	return setting{key.Value, Setting{text, content}}, len(p.problems) == before
}

// written returns a value as short text: a word, several joined by commas, or none.
func written(n *yaml.Node) string {
	if n.Kind == yaml.ScalarNode {
		return n.Value
	}
	var parts []string
	for _, c := range n.Content {
		parts = append(parts, written(resolve(c)))
	}
	return cmp.Or(strings.Join(parts, ","), none)
}

// settings is a list of combinations to exclude, or of cells to include.
type settings struct {
	readOnly
	exclude *[][]setting
	include *[]Include
	names   Names
}

func (v settings) read(p *parser, n *yaml.Node) {
	if n.Kind != yaml.SequenceNode {
		p.problem(n, p.inside()+" must be a list: - { target.nodes: 5 }")
		return
	}
	for _, item := range n.Content {
		var cell Include
		item = resolve(item)
		p.each(item, func(key, content *yaml.Node) {
			if key.Value == "scenario" && v.include != nil {
				if p.isScalar(content, "scenario") {
					cell.Scenario = content.Value
				}
				return
			}
			if set, ok := trySetting(p, key, content, v.names); ok {
				cell.Settings = append(cell.Settings, set)
			}
		})
		switch {
		case v.exclude != nil:
			*v.exclude = append(*v.exclude, cell.Settings)
		case cell.Scenario == "":
			p.problem(item, "this cell has no scenario")
		default:
			*v.include = append(*v.include, cell)
		}
	}
}

// seeds is a number of seeds, or a list of seeds.
type seeds struct {
	readOnly
	to *[]uint64
}

// maxSeeds is the maximum number of seeds.
const maxSeeds = 1000

func (v seeds) read(p *parser, n *yaml.Node) {
	if n.Kind != yaml.SequenceNode {
		var count uint64
		seed(&count).read(p, n)
		if count > maxSeeds {
			p.problem(n, fmt.Sprintf("more than %d seeds", maxSeeds))
			return
		}
		for i := range count {
			*v.to = append(*v.to, i+1)
		}
		return
	}
	for _, item := range n.Content {
		var one uint64
		seed(&one).read(p, resolve(item))
		*v.to = append(*v.to, one)
	}
}

func (v axes) form() string     { return "lists of values by field" }
func (v settings) form() string { return "list of settings" }
func (v seeds) form() string    { return "number or list" }
