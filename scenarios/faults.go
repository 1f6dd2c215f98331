package scenarios

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
)

// randomFaults is the list of faults to choose from. An entry may fix the fault's target or shape, as in kill:leader.
type randomFaults struct {
	wordList
	variants *map[string]string
}

func (v randomFaults) read(p *parser, n *yaml.Node) {
	names := &yaml.Node{Kind: yaml.SequenceNode}
	*v.variants = nil
	for _, item := range itemsOf(n) {
		name := *resolve(item)
		entry := name.Value
		written, _, _ := strings.Cut(entry, ":")
		name.Value, _ = faultnames.Resolve(written, "")
		switch {
		case strings.Contains(entry, "@"):
			p.problem(item, "a random fault has no time; use --fault or faults.at for "+strconv.Quote(entry))
			continue
		case len(*v.variants) > 0 && strings.TrimRight(entry, "0123456789") == "n":
			p.problem(item, fmt.Sprintf("commas separate faults here, so %q can't be a second target; use minority or majority, or --fault", entry))
			continue
		case name.Value == entry:
		case *v.variants == nil:
			*v.variants = map[string]string{listedAs(name.Value, v.allowed): entry}
		default:
			(*v.variants)[listedAs(name.Value, v.allowed)] = entry
		}
		names.Content = append(names.Content, &name)
	}
	v.wordList.read(p, names)
}

func (v randomFaults) write() *yaml.Node {
	var entries []string
	for _, name := range *v.to {
		entries = append(entries, cmp.Or((*v.variants)[name], name))
	}
	return wordList{to: &entries}.write()
}

func (v randomFaults) schema() schema {
	names := faultnames.WithAliases(v.allowed)
	one := schema{"anyOf": []schema{words(names), {"type": "string", "pattern": "^(" + strings.Join(names, "|") + "):"}}}
	return schema{"anyOf": []schema{one, {"type": "array", "items": one, "uniqueItems": true}}}
}

// timedFaults is the list of faults at fixed times. It replaces aliases with what they stand for.
type timedFaults struct{ rows[Step] }

func (v timedFaults) read(p *parser, n *yaml.Node) {
	v.rows.read(p, n)
	for i := range *v.to {
		step := &(*v.to)[i]
		step.Do, step.Shape = faultnames.Resolve(step.Do, step.Shape)
	}
	*v.to = slices.DeleteFunc(*v.to, Step.isLeftOut)
}

func (s Step) isLeftOut() bool { return s.Do == none }
