//go:build !whitewater_noserver

package member

import (
	"os"

	"go.etcd.io/etcd/server/v3/etcdmain"

	"github.com/whitewater-kv/whitewater/internal/machine/role"
)

func init() { role.Play(role.Member, beMember) }

// beMember runs the etcd server. With the arguments of `etcdutl snapshot restore`, it restores a snapshot instead.
func beMember() (code int) {
	os.Unsetenv(Env) // etcd warns about unknown variables
	if len(os.Args) > 3 && os.Args[1] == "snapshot" && os.Args[2] == "restore" {
		restoreMain(os.Args[3], os.Args[4:])
	} else {
		etcdMain(os.Args)
	}
	return 0
}

// MaybeMain reports whether this process is a member. That is never the case, because a member doesn't reach main or TestMain, so
// calling it is optional.
func MaybeMain() bool { return false }

// etcdMain is etcd's own main function. args are the program's name and etcd's flags. It usually ends the process itself.
func etcdMain(args []string) { etcdmain.Main(args) }
