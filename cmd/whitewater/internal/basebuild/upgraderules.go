package basebuild

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/etcd/member"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// AllowsRollback reports whether a target's members may go back to the build with a name, as far as etcd's own rules are concerned.
func AllowsRollback(t scenarios.Target, name string) bool {
	var older scenarios.Target
	if scenarios.Minor(name) > 0 {
		older.Etcd = name
	} else if name != cluster.BuiltIn {
		older.Binary = name
	}
	_, allowed := upgradeRules(older, t)
	return allowed
}

// upgradeRules applies etcd's own rules: it is upgraded by at most one minor version, and only goes back to the previous one as a whole
// cluster, by a procedure of its own. obstacle says why one build can't be upgraded to the other; "" = it can.
func upgradeRules(older, newer scenarios.Target) (obstacle string, allowsRollback bool) {
	if !traits.Of(newer.Name).Has(traits.EtcdServer) {
		return "", true
	}
	switch from, to := minorOf(older), minorOf(newer); {
	case from == 0 || to == 0:
		return "the version of etcd is only known for a release or a checkout", false
	case to < from || to > from+1:
		return fmt.Sprintf("etcd can't be upgraded from 3.%d to 3.%d", from, to), false
	default:
		return "", from == to
	}
}

var versionInSource = regexp.MustCompile(`(?m)^\s*Version\s*=\s*"(.*?)"`)

// minorOf returns the minor version of a build of etcd; 0 = it isn't known.
func minorOf(t scenarios.Target) int {
	switch {
	case t.Etcd != "":
		return scenarios.Minor(t.Etcd)
	case t.Binary == "":
		return scenarios.Minor(member.Version())
	}
	for _, file := range []string{"api/version/version.go", "version/version.go"} { // from 3.5 on, and before
		text, _ := os.ReadFile(filepath.Join(t.Binary, file)) // a missing file has no version
		if match := versionInSource.FindSubmatch(text); match != nil {
			return scenarios.Minor(string(match[1]))
		}
	}
	return 0
}
