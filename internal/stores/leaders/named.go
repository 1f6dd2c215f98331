package leaders

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
)

var mention = regexp.MustCompile(`[\w.]*:\d+|\bn[1-9]\b`)

// Named returns the first member other than the speaker that a text mentions by its name or by an address, or "".
// A port is enough if only one member has it, because stores also call their host localhost or 0.0.0.0.
func Named(text string, addresses map[string]history.NodeID, speaker history.NodeID) history.NodeID {
	for _, word := range mention.FindAllString(text, -1) {
		node := history.NodeID(word)
		if _, port, isAddress := strings.Cut(word, ":"); isAddress {
			node = cmp.Or(addresses[word], ownerOfPort(port, addresses))
		}
		if node != "" && node != speaker {
			return node
		}
	}
	return ""
}

// ownerOfPort returns the only member that has a port number, or "".
func ownerOfPort(port string, addresses map[string]history.NodeID) (owner history.NodeID) {
	for address, node := range addresses {
		if !strings.HasSuffix(address, ":"+port) {
			continue
		}
		if owner != "" && owner != node {
			return ""
		}
		owner = node
	}
	return owner
}
