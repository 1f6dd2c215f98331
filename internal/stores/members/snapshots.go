package members

import (
	"slices"
	"strings"
)

// snapshotLines are parts of the lines that Raft libraries log when a member has got a snapshot from the leader.
var snapshotLines = []string{
	" restored snapshot [index: ", // etcd-io/raft
	"nstalled remote snapshot",    // hashicorp/raft, which has changed the case of its messages
}

// GotSnapshot reports whether a line of a member's log says that it has got a snapshot from the leader. etcd-io/raft logs two such lines,
// of which the one without "lastindex" counts.
func GotSnapshot(line string) bool {
	says := func(part string) bool { return strings.Contains(line, part) }
	return slices.ContainsFunc(snapshotLines, says) && !says("lastindex")
}
