package runner

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// placing matches the flags of etcd that name a path, an address, or a member of a cluster.
var placing = regexp.MustCompile(`^-*(name|initial-cluster|discovery[^=]*|log-outputs?|[^=]*-(dir|file|urls|address))(=|$)`)

// checkServerFlags refuses the flags with which a member could reach the data or the cluster of an operator.
func checkServerFlags(t *scenarios.Target) error {
	for _, name := range slices.Sorted(maps.Keys(t.Args)) {
		toOwnLog := strings.HasPrefix(name, "log-") && slices.Contains([]string{"stderr", "stdout", "default"}, t.Args[name])
		if traits.Of(t.Name).Has(traits.EtcdServer) && placing.MatchString(name) && !toOwnLog {
			return fmt.Errorf("target.args: %s can't be set, because Whitewater chooses the names, paths, and addresses of its members; "+
				"--from starts them on a copy of your data, and --tls gives them certificates", name)
		}
	}
	return nil
}

// serverVariable matches a variable that etcd would read as a flag, if it has a value.
var serverVariable = regexp.MustCompile(`^(ETCD_[A-Z0-9_]+)=(?s:.)`)

// insteadOfVariable has the flags that take the place of some variables. The others need --node-arg.
var insteadOfVariable = map[string]string{
	"ETCD_ELECTION_TIMEOUT": "--election-timeout DURATION", "ETCD_HEARTBEAT_INTERVAL": "--heartbeat-interval DURATION",
	"ETCD_SNAPSHOT_COUNT": "--snapshot-count NUMBER", "ETCD_UNSAFE_NO_FSYNC": "--unsafe-no-fsync", "ETCD_AUTH_TOKEN": "--auth-token KIND",
	"ETCD_VERIFY": "--assertions", "ETCD_VERSION": "--etcd RELEASE", "ETCD_VER": "--etcd RELEASE",
}

// UnusedServerVariables returns a note if the environment has settings for etcd. Members don't inherit them, so that the scenario says all
// about a run. The note has no values, because they may be secret.
func UnusedServerVariables(environ []string) []string {
	var names, flags []string
	for _, pair := range slices.Sorted(slices.Values(environ)) {
		m := serverVariable.FindStringSubmatch(pair)
		if m == nil || m[1] == "ETCD_UNSUPPORTED_ARCH" { // the driver sets that one itself
			continue
		}
		flag := strings.ToLower(strings.ReplaceAll(strings.TrimPrefix(m[1], "ETCD_"), "_", "-"))
		if names = append(names, m[1]); !placing.MatchString(flag) {
			flags = append(flags, cmp.Or(insteadOfVariable[m[1]], "--node-arg "+flag+"=VALUE"))
		}
	}
	if len(names) == 0 {
		return nil
	}
	const mostFlags = 4
	if len(flags) > mostFlags {
		flags = append(flags[:mostFlags], "…")
	}
	return []string{fmt.Sprintf("%s didn't reach the members, because they don't inherit the environment. Use %s, or the target section of a scenario file",
		strings.Join(names, ", "), cmp.Or(strings.Join(flags, " "), "--node-arg"))}
}
