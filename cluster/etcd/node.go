package etcd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"sync/atomic"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/hosts"
	"github.com/whitewater-kv/whitewater/cluster/members"
	"github.com/whitewater-kv/whitewater/history"
)

// node is one member: its folder, flags, and process.
type node struct {
	members.Member
	id     history.NodeID
	dir    string // working directory of its process, with data, sockets, and log
	handle *os.File
	host   *hosts.Host // nil = this machine

	removed  atomic.Bool   // from the cluster
	member   atomic.Uint64 // its ID, which changes when it is replaced
	former   []uint64      // its earlier IDs
	earlier  []history.Era // its part in the clusters that restores have ended
	client   address       // on which it listens
	peer     address
	toClient address // by which this machine reaches it
	toPeer   address
	endpoint string // address for clients: a link, or the member itself
	proxy    string // for its requests to other members; "" = none
}

// address is the address that a member listens on.
type address struct{ network, addr string }

// sockets are the names of a member's sockets in its folder. etcd requires a port and uses it as part of the name.
const (
	peerSocket   = "p:1"
	clientSocket = "c:1"
	logName      = "etcd.log"
	dataName     = "data"
	// socketPathBytes is less than the shortest path limit of a Unix socket (104 on macOS).
	socketPathBytes = 100
)

// prepare creates the member's folder and checks that it is writable.
func (n *node) prepare() error {
	doing := "prepare " + string(n.id)
	if err := os.MkdirAll(n.dir, 0o755); err != nil {
		return members.Environment(doing, err)
	}
	probe := filepath.Join(n.dir, ".writable")
	if err := os.WriteFile(probe, make([]byte, 4096), 0o600); err != nil {
		os.Remove(probe)
		return members.Environment(doing, err)
	}
	if err := os.Remove(probe); err != nil {
		return members.Environment(doing, err)
	}
	handle, err := os.Open(n.dir)
	if err != nil {
		return members.Environment(doing, err)
	}
	n.handle = handle
	return nil
}

// socket returns a path to a socket in the member's folder that is short enough for this process. Members use names
// relative to their working directory.
func (n *node) socket(name string) (string, error) {
	path := filepath.Join(n.dir, name)
	if len(path) <= socketPathBytes {
		return path, nil
	}
	if runtime.GOOS != "linux" {
		return "", &cluster.EnvironmentError{Doing: "launch " + string(n.id), Hint: "choose a shorter path",
			Err: fmt.Errorf("%s: longer than %d bytes, too long for a Unix socket", path, socketPathBytes)}
	}
	return fmt.Sprintf("/proc/self/fd/%d/%s", n.handle.Fd(), name), nil
}

// rename gives the member another ID.
func (n *node) rename(id uint64) { n.former = append(n.former, n.member.Swap(id)) }

// replaceArg changes the value of a flag from the next start on.
func (n *node) replaceArg(name, value string) {
	for i, arg := range n.Args {
		if strings.HasPrefix(arg, name+"=") {
			n.Args[i] = name + "=" + value
		}
	}
}

// removeSockets removes the sockets of a killed process. etcd 3.4 doesn't start if they exist.
func (n *node) removeSockets() {
	for _, name := range []string{peerSocket, clientSocket} {
		os.Remove(filepath.Join(n.dir, name)) // usually there are none
	}
}

// died returns an error if a process ended unexpectedly, with the reason from its log.
func died(m *members.Member) error {
	e := m.Died()
	if e == nil {
		return nil
	}
	switch text := strings.Join(e.Tail, "\n"); {
	case strings.Contains(text, "address already in use"):
		e.Hint, e.Err = "another program has its port", errors.Join(e.Err, errPortTaken)
	case noSpace.MatchString(text):
		e.Hint = "the disk is full"
	case strings.Contains(text, "permission denied"), strings.Contains(text, "read-only file system"):
		e.Hint = "its folder must be writable"
	}
	return e
}

// exitReason returns the log from the line with the reason of a crash on, or the last lines.
func exitReason(tail []string) []string {
	for i, line := range tail {
		if classOf(line) != "" {
			return tail[i:min(len(tail), i+3)]
		}
	}
	return tail[max(0, len(tail)-members.TailLines):]
}

// noSpace matches errors of a full disk: as text, or as the number that bbolt logs.
var noSpace = regexp.MustCompile(`no space left on device|fs\.PathError=&\{write \S+ 28\}`)

var errPortTaken = errors.New("port taken")

// close ends the process in any state and removes the member's files except its log.
func (n *node) close(ctx context.Context, keepData bool) error {
	errs := []error{n.End(ctx)}
	n.removeSockets()
	if keepData {
		errs = append(errs, trimWAL(filepath.Join(n.dir, dataName, "member", "wal")))
	} else {
		errs = append(errs, os.RemoveAll(filepath.Join(n.dir, dataName)))
	}
	if n.handle != nil {
		n.handle.Close() // closing it again does no harm
	}
	return errors.Join(errs...)
}
