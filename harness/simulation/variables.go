package simulation

import (
	"encoding/binary"
	"fmt"
	"maps"
	"os"
	"slices"

	"github.com/whitewater-kv/whitewater/harness/simulation/inside"
	"github.com/whitewater-kv/whitewater/internal/simulation/symbols"
)

// setVariables replaces the server of a run by a copy in which some variables have other initial values. Its code is at the same addresses.
func (p *prepared) setVariables(values map[string]int) error {
	if len(values) == 0 {
		return nil
	}
	server, has := p.programs[inside.Server]
	if !has {
		return impossible("target.variables", "this store has no separate server binary")
	}
	variables, err := server.variables()
	if err != nil {
		return fmt.Errorf("read the variables of %s: %w", server.Title, err)
	}
	changes := map[symbols.Variable]int{}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		switch found := variables[name]; len(found) {
		case 0:
			p.warn("%s wasn't set: this build has no such variable, or it isn't an integer with an initial value other than 0", name)
		case 1:
			changes[found[0]] = values[name]
		default:
			p.warn("%s wasn't set: this build has %d variables with that name", name, len(found))
		}
	}
	changed, err := p.tool.cached(p.tool.sum(server.Sum, fmt.Sprint(changes)), func(_, out string) error {
		content, err := os.ReadFile(server.path)
		if err != nil {
			return err
		}
		for v, value := range changes {
			copy(content[v.Offset:], binary.LittleEndian.AppendUint64(nil, uint64(value))[:v.Size])
		}
		return os.WriteFile(out, content, 0o755)
	})
	server.Sum, server.path = changed.Sum, changed.path
	p.programs[inside.Server] = server
	return err
}
