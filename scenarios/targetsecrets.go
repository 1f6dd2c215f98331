package scenarios

import (
	"cmp"
	"maps"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster/target"
	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
)

// lookUpSecrets takes the variables that a target file names from the environment. Only a launch needs them to be set.
func lookUpSecrets(s *target.Store) {
	api := cmp.Or(s.Described, s.Operator)
	s.Secrets = secrets.In(slices.AppendSeq(api.Templates(), maps.Values(s.Env))...)
	if api != nil {
		api.Secrets = s.Secrets
	}
}
