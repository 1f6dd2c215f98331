// Package upgrades turns the example stores into pull requests that break an upgrade, or don't. RULE.md says how the bugs were drawn.
package upgrades

import (
	_ "embed"

	"github.com/whitewater-kv/whitewater/tools/searchbench/realbugs"
)

// Change is a change of an example store. The store is correct both with and without it.
type Change struct {
	Name    string           `yaml:"name"`
	Library realbugs.Library `yaml:"library"` // whose host is changed
	Report  string           `yaml:"report"`  // the URL of the bug that it rebuilds; "" = it is compatible
	Summary string           `yaml:"summary"`
	// NeedsRollbacks says that the bug only shows after a member has returned to the base.
	NeedsRollbacks bool `yaml:"needs-rollbacks"`
	// ChangesFormat says that a compatible change affects files, messages, the command line, or the environment.
	ChangesFormat bool `yaml:"changes-format"`
	// ForwardOnly says that the base can't read the files of a compatible change, so the store doesn't promise rollbacks.
	ForwardOnly bool            `yaml:"forward-only"`
	Base        []realbugs.Edit `yaml:"base"`  // turn the example store into the base
	Edits       []realbugs.Edit `yaml:"edits"` // turn the base into the change
}

var (
	//go:embed open.yaml
	openFile []byte
	//go:embed set-aside.yaml
	setAsideFile []byte
	//go:embed compatible.yaml
	compatibleFile []byte
)

// The two halves of the sample of bugs, and the changes that must pass.
var (
	Open       = realbugs.ParseList[Change](openFile)
	SetAside   = realbugs.ParseList[Change](setAsideFile)
	Compatible = realbugs.ParseList[Change](compatibleFile)
)
