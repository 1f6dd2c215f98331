// Command raft is a small replicated key-value store on go.etcd.io/raft, with bugs that can be switched on. ../README.md lists them.
//
//	raft ID CLIENT-ADDRESS RAFT-ADDRESS DATA-FOLDER 1=ADDRESS,2=ADDRESS,… [join]
//
// The file http.go has its API. The variable SNAPSHOT_ENTRIES is the number of log entries between two snapshots.
// The variable BUG switches on a bug:
//
//	stale-read       a member answers reads from its own state, without asking the leader
//	early-ack        a write is acknowledged before a majority has it
//	forget           a member saves nothing, so it has forgotten its log and its vote after a restart
//	no-folder-sync   a member renames a synced copy over its log and doesn't sync the folder, so a power loss can bring back the old log
//	same-name        a race of a few nanoseconds gives two writes one name, so a client gets the answer to another one's write
//	diverge          a follower doesn't store the new value of a compare-and-swap
//	one-connection   a member only reads a peer's new connection once the old one has ended, which after a power failure takes a keep-alive probe
//	waits-forever    the same, and keep-alive is off
//	gives-up         a member stops sending to a peer that it hasn't reached for 40 s
//	no-rejoin        a member that was removed can't be added again
//	keeps-logs       a member doesn't close the file of its log when a snapshot replaces it
//
// Two more bugs need the target file sessions.yaml:
//
//	snapshot-forgets-sessions   a snapshot lacks the table of sessions
//	failover-forgets-sessions   the table of sessions only lasts for one term
package main

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(args []string) error {
	if len(args) != 5 && (len(args) != 6 || args[5] != "join") {
		return errors.New("expected ID CLIENT-ADDRESS RAFT-ADDRESS DATA-FOLDER PEERS [join]")
	}
	id, err := strconv.ParseUint(args[0], 10, 64)
	if err != nil {
		return fmt.Errorf("ID: %w", err)
	}
	peers := map[uint64]string{}
	for peer := range strings.SplitSeq(args[4], ",") {
		number, address, _ := strings.Cut(peer, "=")
		n, err := strconv.ParseUint(number, 10, 64)
		if err != nil {
			return fmt.Errorf("PEERS: %w", err)
		}
		peers[n] = address
	}
	snapshotEntries, err := strconv.ParseUint(cmp.Or(os.Getenv("SNAPSHOT_ENTRIES"), "10000"), 10, 32)
	if err != nil {
		return fmt.Errorf("SNAPSHOT_ENTRIES: %w", err)
	}
	listener, err := net.Listen("tcp", args[2])
	if err != nil {
		return err
	}
	s, err := open(config{id: id, folder: args[3], peers: peers, snapshotEntries: snapshotEntries, joins: len(args) == 6, bug: os.Getenv("BUG")})
	if err != nil {
		return err
	}
	go s.receive(listener)
	go s.run()
	return http.ListenAndServe(args[1], s)
}
