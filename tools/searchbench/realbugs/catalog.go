// Package realbugs puts fixed bugs of Raft libraries back into the example stores. RULE.md says how the bugs were drawn.
package realbugs

import (
	"bytes"
	_ "embed"
	"fmt"
	"path/filepath"

	"go.yaml.in/yaml/v3"
)

// Library is a Raft library, with the example store that hosts its bugs.
type Library struct {
	Name   string
	Module string // the host's go.mod selects its version
	Host   string // a directory in examples/stores
	// HasOwnBugs says that hunts also find violations in the unmodified host. docs/FOUND.md lists them.
	HasOwnBugs bool
}

// Libraries are those from whose histories the bugs were drawn.
var Libraries = []Library{
	{Name: "hashicorp", Module: "github.com/hashicorp/raft", Host: "hashicorp-raft", HasOwnBugs: true},
	{Name: "etcd", Module: "go.etcd.io/raft/v3", Host: "raft"},
	{Name: "dragonboat", Module: "github.com/lni/dragonboat/v4", Host: "dragonboat"},
}

// Bug is a defect that a commit has fixed. A bug without a fix is a control, which leaves its library unmodified.
type Bug struct {
	Library Library `yaml:"library"`
	Fix     string  `yaml:"fix"` // the full hash of the commit
	Summary string  `yaml:"summary"`
	Edits   []Edit  `yaml:"edits"` // in the order in which they are applied
	// Test is a test of the library that passes without the edits and fails with them; nil = none is known.
	Test *Test `yaml:"test"`
	// Unshown says why we have found no scenario for an open bug; "" = it has one.
	Unshown  string `yaml:"unshown"`
	SetAside bool   `yaml:"-"`
}

// Test names a test as the arguments of go test do.
type Test struct {
	Package string `yaml:"package"`
	Name    string `yaml:"name"`
}

var (
	//go:embed open.yaml
	openFile []byte
	//go:embed set-aside.yaml
	setAsideFile []byte
)

// The two halves of the sample.
var (
	Open     = parse(openFile, false)
	SetAside = parse(setAsideFile, true)
)

// Controls returns a control for each library.
func Controls() (controls []Bug) {
	for _, library := range Libraries {
		controls = append(controls, Bug{Library: library})
	}
	return controls
}

// Name returns a name such as etcd-255b5d1, or etcd-control. It says nothing about the defect.
func (b Bug) Name() string {
	if b.IsControl() {
		return b.Library.Name + "-control"
	}
	return fmt.Sprintf("%s-%.7s", b.Library.Name, b.Fix)
}

// Scenario returns the path of the scenario that shows the bug, or "" if it has none. The repository is Whitewater's.
func (b Bug) Scenario(repository string) string {
	if b.IsControl() || b.SetAside || b.Unshown != "" {
		return ""
	}
	return filepath.Join(repository, "tools", "searchbench", "realbugs", "scenarios", b.Name()+".yaml")
}

// IsControl reports whether the library stays unmodified.
func (b Bug) IsControl() bool { return b.Fix == "" }

// Control returns the control for the bug's library.
func (b Bug) Control() Bug { return Bug{Library: b.Library} }

func parse(file []byte, setAside bool) []Bug {
	bugs := ParseList[Bug](file)
	for i := range bugs {
		bugs[i].SetAside = setAside
	}
	return bugs
}

// ParseList decodes an embedded YAML list. It panics if the list is malformed, or has an unknown field.
func ParseList[Entry any](file []byte) (entries []Entry) {
	decoder := yaml.NewDecoder(bytes.NewReader(file))
	decoder.KnownFields(true)
	if err := decoder.Decode(&entries); err != nil {
		panic(fmt.Sprintf("an embedded list must be well-formed: %v", err))
	}
	return entries
}

// UnmarshalYAML looks up a library by its name.
func (l *Library) UnmarshalYAML(name *yaml.Node) error {
	for _, library := range Libraries {
		if library.Name == name.Value {
			*l = library
			return nil
		}
	}
	return fmt.Errorf("line %d: unknown library %q", name.Line, name.Value)
}
