// Package member contains etcd's server, and reads the files of any etcd server.
//
// Each member is a process of its own, but needs no separate program: the harness starts its own binary with Env set,
// and this package then runs the server instead of the program's main function.
package member

import (
	"go.etcd.io/etcd/api/v3/version"

	"github.com/whitewater-kv/whitewater/internal/machine/role"
)

// Env marks a process that should run as a member; its value is "1".
const Env = role.Member

// Version returns the version of the built-in server.
func Version() string { return version.Version }
