//go:build !whitewater_portable

package sockets

// sysRecvmsg is missing from package syscall here. Linux has had it since 4.3, which is older than TCP_INQ.
const sysRecvmsg = 372
