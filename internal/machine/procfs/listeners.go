package procfs

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/machine/sockets"
)

// Listeners returns the inodes and the owners of the sockets that listen on any of the TCP ports.
func Listeners(ports ...int) (inodes, users []string) {
	for _, s := range socketsIn("/proc/net/tcp", listening, ports) {
		inodes, users = append(inodes, s.inode), append(users, s.user)
	}
	return inodes, users
}

// Bound returns the sockets in a process's network namespace that take TCP connections or UDP datagrams on any of the ports. It maps their
// inodes to their ports.
func Bound(pid int, ports []int) map[string]int {
	bound := map[string]int{}
	for _, s := range slices.Concat(tcpListeners(pid, ports), socketsIn(fmt.Sprintf("/proc/%d/net/udp", pid), unconnected, ports)) {
		bound[s.inode] = s.port
	}
	return bound
}

// tcpListeners returns the sockets in a process's network namespace that listen on any of the ports. The tables in /proc are the last
// resort: to print them, the kernel walks its whole hash table of connections, which takes 10 ms even if that is empty.
func tcpListeners(pid int, ports []int) []socket {
	if inOurNetwork(pid) {
		if all, err := askForListeners(); err == nil {
			return slices.DeleteFunc(all, func(s socket) bool { return !slices.Contains(ports, s.port) })
		}
	}
	return socketsIn(fmt.Sprintf("/proc/%d/net/tcp", pid), listening, ports)
}

// askForListeners asks the kernel for the listening TCP sockets of this thread's network namespace.
func askForListeners() (all []socket, err error) {
	listeners, err := sockets.Listeners()
	for _, l := range listeners {
		all = append(all, socket{inode: fmt.Sprint(l.Inode), user: fmt.Sprint(l.User), port: int(l.Port)})
	}
	return all, err
}

func inOurNetwork(pid int) bool {
	theirs, err := os.Readlink(fmt.Sprintf("/proc/%d/ns/net", pid))
	ours, _ := os.Readlink("/proc/thread-self/ns/net") // if it can't be read, the two differ
	return err == nil && theirs == ours
}

// The states of sockets that wait for clients.
const listening, unconnected = "0A", "07"

type socket struct {
	inode, user string
	port        int
}

// socketsIn returns the sockets with a state and one of some ports, from a table and from its twin for IPv6.
func socketsIn(table, wanted string, ports []int) (found []socket) {
	const address, state, user, inode = 1, 3, 7, 9 // see proc_net_tcp(5)
	for _, path := range []string{table, table + "6"} {
		text, _ := os.ReadFile(path) // the kernel may lack IPv6
		for line := range strings.Lines(string(text)) {
			fields := strings.Fields(line)
			if len(fields) <= inode || fields[state] != wanted {
				continue
			}
			hasPort := func(port int) bool { return strings.HasSuffix(fields[address], fmt.Sprintf(":%04X", port)) }
			if i := slices.IndexFunc(ports, hasPort); i >= 0 {
				found = append(found, socket{fields[inode], fields[user], ports[i]})
			}
		}
	}
	return found
}
