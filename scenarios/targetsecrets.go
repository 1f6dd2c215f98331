package scenarios

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
)

// lookUpSecrets takes the variables that a target file names from the environment, and finds the secrets that are written out in it. Only
// a launch needs the variables to be set.
func lookUpSecrets(s *target.Store) {
	api := cmp.Or(s.Described, s.Operator)
	s.Secrets = secrets.In(slices.AppendSeq(api.Templates(), maps.Values(s.Env))...)
	if found := literalSecrets(s, api); len(found) > 0 {
		s.Literals, s.Source = found, []byte(found.Redactor().Redact(string(s.Source)))
	}
	if api != nil {
		api.Secrets = s.RequestSecrets()
	}
}

// literalSecrets searches all parts of a target file that reach a member or a client. api may be nil.
func literalSecrets(s *target.Store, api *described.API) secrets.Values {
	found := secrets.Values{}
	named := []map[string]string{s.Env, s.Files}
	for _, words := range [][]string{s.Command, s.FirstArgs, s.JoinArgs, s.RestartArgs, s.Setup, s.Ready.Command, s.Leader.Command} {
		found.FindIn(strings.Join(words, " "))
	}
	for _, text := range append(slices.Sorted(slices.Values(api.Templates())), s.Client, s.Ready.HTTP, s.Leader.HTTP) {
		found.FindIn(text)
	}
	if api != nil {
		for _, name := range slices.Sorted(maps.Keys(api.Calls)) {
			named = append(named, api.Calls[name].Headers)
		}
	}
	for _, values := range named {
		for _, name := range slices.Sorted(maps.Keys(values)) {
			found.FindNamed(name, values[name])
		}
	}
	return found
}
