package fit

import (
	"github.com/whitewater-kv/whitewater/cluster/clients"
)

// ShellClient is any program that follows the protocol of client programs.
func ShellClient(command string) clients.Program {
	return clients.Program{Name: command, Path: "/bin/sh", Args: []string{"-c", command}}
}
