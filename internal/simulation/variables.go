package simulation

import (
	"encoding/binary"
	"fmt"
	"maps"
	"os"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/internal/simulation/inside"
	"github.com/whitewater-kv/whitewater/internal/simulation/symbols"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// setVariables replaces the server of a run by a copy in which some variables have other initial values. Its code is at the same addresses.
//
// A variable that the user has named must exist. One that a hunt has drawn may be missing from another build, as after a fix.
func (p *prepared) setVariables(s *scenarios.Scenario) error {
	values := s.Target.Variables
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
		found := variables[name]
		if len(found) == 1 {
			changes[found[0]] = values[name]
			continue
		}
		why := "this build has no such variable, or it isn't an integer with an initial value other than 0"
		if len(found) > 1 {
			why = fmt.Sprintf("this build has %d variables with that name", len(found))
		}
		if !plans.IsGenerated(s) {
			return impossible("target.variables: "+name, why)
		}
		p.warn("%s wasn't set: %s", name, why)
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
