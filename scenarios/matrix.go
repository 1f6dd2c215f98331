package scenarios

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"
)

// Matrix is a set of scenarios, each to run with every combination of the axes' values and every seed.
type Matrix struct {
	Version   int
	Scenarios []string
	Axes      []Axis
	Seeds     []uint64
	Budget    time.Duration // 0 = none
	Exclude   [][]setting   // a cell with all settings of a combination is left out
	Include   []Include     // additional cells
}

// Axis is a field with its values.
type Axis struct {
	Path   string
	Values []Setting
}

// Setting is one value of an axis, as shown and as written.
type Setting struct {
	Text string
	node *yaml.Node
}

// Include is an additional cell.
type Include struct {
	Scenario string
	Settings []setting
}

type setting struct {
	path string
	Setting
}

// Cell is one run of a matrix.
type Cell struct {
	Name     string            `json:"name"` // "register-chaos target.nodes=3 seed=1"; unique
	File     string            `json:"scenario"`
	Seed     uint64            `json:"seed"`
	Settings map[string]string `json:"settings"`
	Scenario *Scenario         `json:"-"`
}

// ParseMatrix parses a matrix file. Paths of scenarios are relative to the file.
func ParseMatrix(file string, data []byte, names Names) (*Matrix, error) {
	m := &Matrix{Version: Version}
	p := newParser("matrix", file, data)
	root := p.document(data)
	if root == nil {
		return nil, p.err()
	}
	matrixTable(m, names).read(p, root)
	if len(m.Scenarios) == 0 && len(m.Include) == 0 && len(p.problems) == 0 {
		p.problem(root, "missing scenarios: name at least one")
	}
	if len(m.Seeds) == 0 {
		m.Seeds = []uint64{0}
	}
	for i, name := range m.Scenarios {
		m.Scenarios[i] = beside(file, name)
	}
	for i := range m.Include {
		m.Include[i].Scenario = beside(file, m.Include[i].Scenario)
	}
	if err := p.err(); err != nil {
		return nil, err
	}
	return m, nil
}

// beside returns the path of a scenario relative to the current folder, if it is a path.
func beside(file, name string) string {
	if strings.HasSuffix(name, ".yaml") && !filepath.IsAbs(name) {
		if path := filepath.Join(filepath.Dir(file), name); !strings.ContainsRune(path, filepath.Separator) {
			return "." + string(filepath.Separator) + path
		} else {
			return path
		}
	}
	return name
}

func matrixTable(m *Matrix, n Names) object {
	return object{
		{"version", "version of the matrix format", versionField{&m.Version}},
		{"scenarios", "names of built-in scenarios, or files relative to this one", wordList{&m.Scenarios, "scenario", nil}},
		{"axes", "scenario fields to vary, each with a list of values", axes{to: &m.Axes, names: n}},
		{"seeds", "number of seeds (1, 2, …), or a list of seeds", seeds{to: &m.Seeds}},
		{"exclude", "combinations to skip", settings{exclude: &m.Exclude, names: n}},
		{"include", "extra cells, each a scenario and its settings", settings{include: &m.Include, names: n}},
		{"budget", "time after which no new cell starts", duration(&m.Budget)},
	}
}

// maxCells is the maximum size of a matrix, to catch mistakes.
const maxCells = 10_000

// Cells returns the runs of a matrix, in order, each with its complete scenario.
func (m *Matrix) Cells(names Names) ([]Cell, error) {
	return m.CellsWith(func(cell Cell, set func(*Scenario)) (*Scenario, error) {
		s, err := Find(cell.File, names)
		if err != nil {
			return nil, err
		}
		set(s)
		if err := s.Validate(names); err != nil {
			return nil, fmt.Errorf("matrix: cell %s%s: %w", s.Name, cell.Name, err)
		}
		return s, nil
	})
}

// CellsWith is Cells with another way to make each scenario. build gets a cell whose name only has its settings so far, and
// a function that gives them to a scenario.
func (m *Matrix) CellsWith(build func(cell Cell, set func(*Scenario)) (*Scenario, error)) ([]Cell, error) {
	combinations := [][]setting{nil}
	for _, axis := range m.Axes {
		var longer [][]setting
		for _, have := range combinations {
			for _, v := range axis.Values {
				longer = append(longer, append(slices.Clone(have), setting{axis.Path, v}))
			}
		}
		if combinations = longer; len(combinations) > maxCells {
			return nil, fmt.Errorf("matrix: more than %d cells", maxCells)
		}
	}
	combinations = slices.DeleteFunc(combinations, m.excluded)
	if n := (len(m.Scenarios)*len(combinations) + len(m.Include)) * len(m.Seeds); n > maxCells {
		return nil, fmt.Errorf("matrix: %d cells; at most %d", n, maxCells)
	}
	var variants []Include
	for _, file := range m.Scenarios {
		for _, settings := range combinations {
			variants = append(variants, Include{file, settings})
		}
	}
	var cells []Cell
	for _, variant := range append(variants, m.Include...) {
		for _, seed := range m.Seeds {
			cell, err := newCell(variant.Scenario, variant.Settings, seed, build)
			if err != nil {
				return nil, err
			}
			cells = append(cells, cell)
		}
	}
	return cells, nil
}

func (m *Matrix) excluded(settings []setting) bool {
	return slices.ContainsFunc(m.Exclude, func(rule []setting) bool {
		for _, want := range rule {
			if !slices.ContainsFunc(settings, func(s setting) bool { return s.path == want.path && s.Text == want.Text }) {
				return false
			}
		}
		return len(rule) > 0
	})
}

func newCell(file string, settings []setting, seed uint64, build func(Cell, func(*Scenario)) (*Scenario, error)) (Cell, error) {
	cell := Cell{File: file, Seed: seed, Settings: map[string]string{}}
	for _, set := range settings {
		cell.Name += " " + set.path + "=" + set.Text
		cell.Settings[set.path] = set.Text
	}
	if seed != 0 {
		cell.Name += fmt.Sprintf(" seed=%d", seed)
	}
	var name string
	var missingItem error
	s, err := build(cell, func(s *Scenario) {
		name = s.Name
		missingItem = applySettings(s, settings)
		s.Seed = cmp.Or(seed, s.Seed)
	})
	cell.Name, cell.Scenario = name+cell.Name, s
	return cell, cmp.Or(missingItem, err)
}
