// Package role lets any program that links Whitewater start itself as a helper process, without a call in its main function or TestMain.
//
// The package that starts a helper also implements it, and passes it to Play in an init function. So every program that can start a helper
// can also be one, and the whitewater command, a Go test, and a user's own program all have the same faults.
//
// A helper never reaches main or TestMain, nor the initializers of the packages that import its own. Go may have initialized other
// packages before it.
package role

import (
	"os"
	"strings"
)

// Container is the first argument of a container's init process.
const Container = "whitewater-init"

// The environment variables that mark the other helpers. All but Bridge have the value "1".
const (
	Disk    = "WHITEWATER_DISK"             // mounts a member's disk, for power losses and disk faults
	Network = "WHITEWATER_NETWORK"          // keeps a network namespace, for partitions and packet faults
	Clock   = "WHITEWATER_CLOCK"            // reads the clock, while a probe tries to change it
	Member  = "WHITEWATER_MEMBER"           // is the built-in etcd
	Bridge  = "WHITEWATER_MAELSTROM_BRIDGE" // connects a Maelstrom node
)

// Play runs a helper and exits with its code, if this process was started in the given role. Otherwise, it returns at once.
func Play(role string, helper func() (code int)) {
	if roleOf(os.Args[1:], os.Getenv) == role {
		os.Exit(helper())
	}
}

// roleOf returns the role of a process, or "" if it has none. Container and Disk come first, because they go on to start another program,
// whose variables they already have.
func roleOf(args []string, getenv func(string) string) string {
	switch {
	case len(args) > 0 && args[0] == Container:
		return Container
	case getenv(Disk) == "1" && len(args) >= 2:
		return Disk
	case getenv(Network) == "1":
		return Network
	case getenv(Clock) == "1":
		return Clock
	case getenv(Member) == "1":
		return Member
	case strings.TrimSpace(getenv(Bridge)) != "" && len(args) > 0:
		return Bridge
	}
	return ""
}
