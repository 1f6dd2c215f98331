//go:build unix

package main

import "golang.org/x/sys/unix"

// openFiles is how many files this process may hold open.
func openFiles() (uint64, bool) {
	var limit unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_NOFILE, &limit); err != nil {
		return 0, false
	}
	return uint64(limit.Cur), true // signed on FreeBSD
}
