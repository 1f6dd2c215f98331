package scenarios

import (
	"fmt"
	"strings"

	"go.yaml.in/yaml/v3"
)

// consistency is etcd's l or s. It also accepts the words that those stand for.
type consistency struct{ choice }

func (v consistency) read(p *parser, n *yaml.Node) {
	if !p.isScalar(n, v.form()) {
		return
	}
	switch strings.ToLower(n.Value) {
	case "l", "linearizable":
		*v.to = "l"
	case "s", "serializable", "stale":
		*v.to = "s"
	default:
		p.problem(n, fmt.Sprintf("unknown value %q in %s; allowed: l (linearizable), s (serializable, stale); "+
			"--level or load.level chooses a level of a target file", n.Value, p.inside()))
	}
}

func (v consistency) schema() schema {
	return words([]string{"l", "linearizable", "s", "serializable", "stale"})
}
