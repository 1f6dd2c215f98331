//go:build !unix

package sockets

import "net"

// Quiet can't look at a connection on this system, where no runs are possible anyway.
func Quiet(net.Conn) bool { return false }
