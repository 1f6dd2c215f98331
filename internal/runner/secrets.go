package runner

import (
	"maps"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// noteSecrets warns of the secrets of a target file that a run can't recognize in what it keeps.
func (c *Checked) noteSecrets(store *target.Store) {
	if store == nil {
		return
	}
	if names := secrets.Union(store.Secrets, store.Literals).TooShort(); len(names) > 0 {
		c.note("secrets with fewer than six characters can't be redacted: %s", strings.Join(names, ", "))
	}
}

// minDistinctBytes is the length from which a secret doesn't appear in a command by chance, as the password "postgres" would.
const minDistinctBytes = 12

// checkCommands rejects a scenario whose commands have the value of a secret variable, as after the user's shell has expanded it. A run
// must keep its commands as they are, for replays. store may be nil.
func checkCommands(s *scenarios.Scenario, store *target.Store) error {
	commands := s.Target.Client
	for _, step := range s.Faults.At {
		commands += "\n" + step.String()
	}
	if commands == "" {
		return nil
	}
	all := secrets.Inherited()
	if store != nil {
		all = secrets.Union(all, store.Secrets)
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if len(all[name]) >= minDistinctBytes && strings.Contains(commands, all[name]) {
			return failure.Usagef("a command has the value of %s, which the run would keep; put $%s in single quotes, so that it is only expanded "+
				"when the command runs", name, name)
		}
	}
	return nil
}
