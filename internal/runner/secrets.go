package runner

import (
	"cmp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster/target"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
)

// noteSecrets warns if a target file seems to have a secret in it, because each run keeps a copy of the file.
func (c *Checked) noteSecrets(store *target.Store) {
	if store == nil {
		return
	}
	names := secrets.Exposed(store.Env)
	if api := cmp.Or(store.Described, store.Operator); api != nil {
		for _, call := range api.Calls {
			names = append(names, secrets.Exposed(call.Headers)...)
		}
		if login := api.Calls[described.Login]; login != nil && secrets.ExposedIn(login.Send) {
			names = append(names, described.Login)
		}
	}
	if len(names) > 0 {
		slices.Sort(names)
		c.note("runs keep a copy of the target file, which seems to have a secret in %s; write {env.NAME} to take it from the environment",
			strings.Join(slices.Compact(names), ", "))
	}
}
