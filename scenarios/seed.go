package scenarios

import (
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"go.yaml.in/yaml/v3"
)

// Hunting says how a hunt uses a scenario as a seed. Nothing else looks at it.
type Hunting struct {
	Weight     float64  // how much a hunt wants to try it; 0 = 1
	Needs      []string // faults, presets, and abilities without which the seed isn't used
	Presets    []string // that it gets if the store has them
	Requests   string   // how the hunt chooses workloads and operations; "" = only if the seed names none
	FallBehind bool     // the target of the first fault should need a snapshot afterwards
	Repeat     int      // how often its faults come, one round after the other; 0 = once
	Elastic    bool     // times shrink if the election timeout is below a second
	Reached    []string // the rare functions of the server that a run of it has entered, a line for each package
}

func huntingTable(h *Hunting) object {
	list := func(to *[]string, what string) value { return optional{wordList{to, what, nil}, len(*to) > 0} }
	return object{
		{"weight", "relative priority of the scenario in a hunt; default: 1", optional{ratio(&h.Weight), h.Weight > 0}},
		{"needs", "what the scenario requires: faults, presets of the store, `simulation`, `power-cuts`, `disks`, `target-file`, `posix`, or `exactly-once`", list(&h.Needs, "need")},
		{"presets", "presets that the scenario gets if the store has them (docs/STORES.md#presets)", list(&h.Presets, "preset")},
		{"requests", "which requests clients send: given = the file's own; drawn = random ones; added = both; one-kind = a single kind until the first fault; all-kinds = nearly all kinds from one workload; crowd = nearly all kinds from four workloads",
			choice{&h.Requests, []string{"given", "drawn", "added", "one-kind", "all-kinds", "crowd"}}},
		{"fall-behind", "make the first fault's target fall so far behind that it needs a snapshot: use the preset frequent-snapshots, or else raise the rate until the store's default threshold is passed", optional{boolean{&h.FallBehind}, h.FallBehind}},
		{"repeat", "number of consecutive rounds of the faults; at most 100", optional{integer(&h.Repeat), h.Repeat != 0}},
		{"elastic", "shorten the scenario's times if the election timeout is less than 1s", optional{boolean{&h.Elastic}, h.Elastic}},
		{"reached", "rarely executed server functions that this scenario has covered; written by hunts", textList{&h.Reached}},
	}
}

// AnyFault is what a step of a seed does if a hunt may choose its fault.
const AnyFault = "any"

// Seed is a scenario file from which a hunt makes scenarios. It may be incomplete, and each value without quotes may be a choice such as
// "kill | stop". Several hunts may draw from it at once.
type Seed struct {
	Name string // of the file, without its extension

	drawing sync.Mutex // a draw writes its choices into root
	root    *yaml.Node
	choices []alternatives
	most    int // alternatives of one value
}

type alternatives struct {
	node   *yaml.Node
	values []string
}

// ParseSeed parses a seed, with each alternative of its values. Fields that don't go together aren't an error, because a hunt fills in and
// fits the scenario later. check returns further problems of a choice, by the paths of their fields.
func ParseSeed(file string, data []byte, names Names, check func(*Scenario) map[string]error) (*Seed, error) {
	p := newParser("seed file", file, data)
	seed := &Seed{Name: strings.TrimSuffix(filepath.Base(file), filepath.Ext(file)), root: p.document(data), most: 1}
	if seed.root == nil {
		return nil, p.err()
	}
	seed.findChoices(seed.root)
	if len(names.Faults) > 0 {
		names.Faults = append(slices.Clip(names.Faults), AnyFault)
	}
	for i := 0; i < seed.most && len(p.problems) == 0; i++ {
		s := Default()
		seed.choose(func(n int) int { return min(i, n-1) })
		if table(s, names).read(p, seed.root); len(p.problems) > 0 {
			break
		}
		for path, err := range check(s) {
			p.problem(p.closest(path, seed.root), path+": "+err.Error())
		}
	}
	if p.nodes[formatVersion] == nil && len(p.problems) == 0 {
		p.problem(seed.root, "missing version: start the file with version: 1")
	}
	slices.SortStableFunc(p.problems, func(a, b Problem) int { return a.Line - b.Line })
	if err := p.err(); err != nil {
		return nil, err
	}
	return seed, nil
}

func (seed *Seed) findChoices(n *yaml.Node) {
	if values := strings.Split(n.Value, " | "); n.Kind == yaml.ScalarNode && n.Style == 0 && len(values) > 1 {
		seed.choices, seed.most = append(seed.choices, alternatives{n, values}), max(seed.most, len(values))
	}
	for _, inner := range n.Content {
		seed.findChoices(inner)
	}
}

func (seed *Seed) choose(pick func(n int) int) {
	for _, c := range seed.choices {
		c.node.Value, c.node.Tag = strings.TrimSpace(c.values[pick(len(c.values))]), ""
		c.node.Tag = c.node.ShortTag()
	}
}

// Draw sets the fields of a scenario that the seed has, and leaves the others. pick chooses one of n alternatives.
func (seed *Seed) Draw(s *Scenario, pick func(n int) int) {
	seed.drawing.Lock()
	defer seed.drawing.Unlock()
	seed.choose(pick)
	table(s, Names{}).read(newParser("seed file", seed.Name, nil), seed.root) // ParseSeed has found no problem
}
