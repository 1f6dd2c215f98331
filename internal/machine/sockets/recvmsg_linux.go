//go:build !whitewater_portable && !386

package sockets

import "syscall"

const sysRecvmsg = syscall.SYS_RECVMSG
