package etcd

import (
	"context"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Older releases have no flag for the number of entries that a leader keeps for members that are behind, and keep 5,000. So in a short run, no
// member would ever get a snapshot. They do read the number from a configuration file, but then ignore all flags.

// configured returns the arguments of a start. If the member needs a configuration file, it writes them into one with this name.
func (n *node) configured(ctx context.Context, name string, args []string) ([]string, error) {
	if n.catchUp == "" {
		return args, nil
	}
	args = slices.DeleteFunc(slices.Clone(args), func(arg string) bool { return flagName(arg) == "config-file" })
	return append(args, "--config-file="+name), n.WriteFile(ctx, name, configOf(args, n.catchUp))
}

// configOf returns a configuration file that means the same as Whitewater's own flags, except for those of TLS.
func configOf(args []string, catchUp string) string {
	config := map[string]any{
		"SnapshotCatchUpEntries": json.Number(catchUp),
		"enable-grpc-gateway":    true, "auto-compaction-mode": "periodic", // only the flags have these defaults
	}
	for _, arg := range args {
		name := flagName(arg)
		_, value, valued := strings.Cut(arg, "=")
		number, notNumber := strconv.ParseInt(value, 10, 64)
		duration, notDuration := time.ParseDuration(value)
		switch {
		case !valued || value == "true" || value == "false":
			config[name] = value != "false"
		case notNumber == nil && name != "auto-compaction-retention":
			config[name] = number
		case notDuration == nil && name != "auto-compaction-retention":
			config[name] = duration
		default:
			config[name] = value
		}
	}
	text, _ := json.MarshalIndent(config, "", "  ") // all values are plain
	return string(text) + "\n"
}
