package runner

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
)

// noteLiterals warns of texts in a target file that are valid, but probably don't mean what their author expects.
func (c *Checked) noteLiterals(store *target.Store) {
	if store == nil {
		return
	}
	texts := slices.Concat(store.Command, store.FirstArgs, store.RestartArgs, store.JoinArgs, slices.Collect(maps.Values(store.Files)))
	for _, name := range slices.Sorted(maps.Keys(secrets.In(texts...))) {
		c.note("%s isn't replaced in arguments or files, because runs keep those; pass it to the members in env", "{env."+name+"}")
	}
	for _, name := range slices.Sorted(maps.Keys(store.Files)) {
		if strings.Contains(strings.TrimPrefix(name, "{data}/"), "{") {
			c.note("the file %q gets exactly that name, because placeholders are only replaced in its text", name)
		}
	}
	for _, name := range store.Ports {
		if _, err := strconv.Atoi(name); err == nil && store.PortNumbers[name] == "" {
			c.note("the entry %s in ports is only a name; to fix a port's number, write NAME=NUMBER", name)
		}
	}
}
