package etcd

import (
	"errors"
	"regexp"
	"strings"
	"sync/atomic"

	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/members"
)

// node is one member: its folder, flags, and process.
type node struct {
	members.Member
	id history.NodeID

	removed  atomic.Bool   // from the cluster
	statuses statusGate    // for Whitewater's own status requests
	member   atomic.Uint64 // its ID, which changes when it is replaced
	former   []uint64      // its earlier IDs
	earlier  []history.Era // its part in the clusters that restores have ended
	client   address       // on which it listens
	peer     address
	toClient address // by which this machine reaches it
	toPeer   address
	endpoint string  // address for clients: a link, or the member itself
	balanced bool    // its endpoint is a load balancer, so its member is 0, which means any
	proxy    string  // for its requests to other members; "" = none
	catchUp  string  // the setting that needs a configuration file; "" = none
	metrics  metrics // at the last look
}

// address is the address that a member listens on.
type address struct{ network, addr string }

// sockets are the names of a member's sockets in its folder. etcd requires a port and uses it as part of the name.
const (
	peerSocket   = "p:1"
	clientSocket = "c:1"
	logName      = "etcd.log"
	configName   = "etcd.json"
	dataName     = machine.Data
)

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

// staleLearnerHint is for data in which members that were promoted are still marked as learners.
const staleLearnerHint = "etcd 19557: the newest release of 3.5 repairs data of 3.5.1 to 3.5.19"

// died returns an error if a process ended unexpectedly, with the reason from its log.
func died(m *members.Member) error {
	e := m.Died()
	if e == nil {
		return nil
	}
	switch text := strings.Join(e.Tail, "\n"); {
	case strings.Contains(text, "address already in use"):
		e.Hint, e.Err = "another program is using its port", errors.Join(e.Err, errPortTaken)
	case strings.Contains(text, "too many learner members"):
		e.Hint = staleLearnerHint
	case noSpace.MatchString(text):
		e.Hint = "the disk is full"
	case strings.Contains(text, "permission denied"), strings.Contains(text, "read-only file system"):
		e.Hint = "its directory must be writable"
	}
	return e
}

// noSpace matches errors of a full disk: as text, or as the number that bbolt logs.
var noSpace = regexp.MustCompile(`no space left on device|fs\.PathError=&\{write \S+ 28\}`)

var errPortTaken = errors.New("port taken")
