package scenarios

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Commas separate the values of an axis, and also the workloads within one value of load.rate or load.clients. This file tells them apart.

func takesWorkloads(f *field) bool {
	_, takes := f.value.(interface{ takesWorkloads() })
	return takes
}

// joinWorkloads puts together the items that were one value before a list was split at its commas. A value ends where a name is repeated,
// so reads=0,puts=5,reads=0,puts=9 has two. All must name the same workloads, because any other list could be read in several ways.
func joinWorkloads(items []string) (values []string, err error) {
	var names [][]string // of each value
	for _, item := range items {
		name, _ := splitItem(item)
		last := len(values) - 1
		switch {
		case strings.Contains(item, ","): // it was never split
			return items, nil
		case last < 0 || slices.Contains(names[last], name):
			values, names = append(values, item), append(names, []string{name})
		default:
			values[last], names[last] = values[last]+","+item, append(names[last], name)
		}
	}
	for i := range values {
		if !slices.Equal(names[i], names[0]) {
			return nil, fmt.Errorf("%q and %q don't name the same workloads in the same order; "+
				"name them in each value, or quote each value in a matrix file", values[0], values[i])
		}
	}
	return values, nil
}

// axisItems returns the values of an axis in a file. YAML also splits [reads=0,puts=5] at its commas, unless the values are quoted.
func axisItems(p *parser, path string, list *yaml.Node, names Names) []*yaml.Node {
	f, _ := axisField(path, names)
	isWhole := func(n *yaml.Node) bool { return n.Kind != yaml.ScalarNode || n.Style != 0 }
	if f == nil || !takesWorkloads(f) || list.Style != yaml.FlowStyle || slices.ContainsFunc(list.Content, isWhole) {
		return list.Content
	}
	values, err := joinWorkloads(p.scalars(list, "value"))
	if err != nil {
		p.problem(list, fmt.Sprintf("axis %s: %v", path, err))
	}
	var items []*yaml.Node
	first := 0
	for _, value := range values {
		item := *list.Content[first] // for its place in the file
		if strings.Contains(value, ",") {
			item.SetString(value)
		}
		items, first = append(items, &item), first+1+strings.Count(value, ",")
	}
	return items
}
