//go:build !whitewater_noserver

package member

import (
	"os"

	"go.etcd.io/etcd/server/v3/etcdmain"
)

// MaybeMain runs the etcd server if this process was started as a member, and reports whether it did. Call it first in
// main, and in TestMain if tests launch clusters. With the arguments of `etcdutl snapshot restore`, it restores a snapshot instead.
func MaybeMain() bool {
	if os.Getenv(Env) != "1" {
		return false
	}
	os.Unsetenv(Env) // etcd warns about unknown variables
	if len(os.Args) > 3 && os.Args[1] == "snapshot" && os.Args[2] == "restore" {
		restoreMain(os.Args[3], os.Args[4:])
		return true
	}
	Main(os.Args)
	return true
}

// Main is etcd's own main function. args are the program's name and etcd's flags. It usually ends the process itself.
func Main(args []string) { etcdmain.Main(args) }
