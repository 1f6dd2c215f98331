//go:build !whitewater_portable

package procs

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Listening returns the processes that listen on a TCP port. Those of other users are only visible to root.
func Listening(port uint16) (pids []int) {
	const address, state, inode, listening = 1, 3, 9, "0A" // see proc_net_tcp(5)
	var inodes []string
	for _, table := range []string{"/proc/net/tcp", "/proc/net/tcp6"} {
		text, _ := os.ReadFile(table) // the kernel may lack IPv6
		for line := range strings.Lines(string(text)) {
			fields := strings.Fields(line)
			if len(fields) > inode && fields[state] == listening && strings.HasSuffix(fields[address], fmt.Sprintf(":%04X", port)) {
				inodes = append(inodes, fields[inode])
			}
		}
	}
	return slices.DeleteFunc(allPIDs(), func(pid int) bool {
		return !slices.ContainsFunc(socketsOf(pid), func(socket string) bool { return slices.Contains(inodes, socket) })
	})
}

// socketsOf returns the inodes of a process's sockets.
func socketsOf(pid int) (inodes []string) {
	files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid)) // the pattern is valid
	for _, file := range files {
		target, _ := os.Readlink(file) // it may have been closed
		if inode, isSocket := strings.CutPrefix(target, "socket:"); isSocket {
			inodes = append(inodes, strings.Trim(inode, "[]"))
		}
	}
	return inodes
}
