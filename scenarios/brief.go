package scenarios

import (
	"slices"

	"go.yaml.in/yaml/v3"
)

// Brief returns the scenario without the fields that have their defaults. Parse gives the same scenario again.
//
// Files that people keep are written in this way, so the defaults are a part of the format: a release that changes one needs a new Version.
func (s *Scenario) Brief() []byte {
	root := table(s, Names{}).changesFrom(table(Default(), Names{}))
	root.Content = slices.Insert(root.Content, 0, scalar(formatVersion), integer(new(Version)).write())
	return encode(root)
}

// changesFrom writes the fields that differ from those of the same table for another scenario.
func (o object) changesFrom(defaults object) *yaml.Node {
	n := &yaml.Node{Kind: yaml.MappingNode}
	for i, f := range o {
		content := f.value.write()
		if inner, ok := f.value.(object); ok {
			if content = inner.changesFrom(defaults[i].value.(object)); len(content.Content) == 0 {
				continue
			}
		} else if content == nil || sameNode(content, defaults[i].value.write()) {
			continue
		}
		n.Content = append(n.Content, scalar(f.name), content)
	}
	return n
}

func sameNode(a, b *yaml.Node) bool {
	return b != nil && a.Kind == b.Kind && a.Value == b.Value && slices.EqualFunc(a.Content, b.Content, sameNode)
}
