// Command hashicorp-raft is a small replicated key-value store on github.com/hashicorp/raft.
//
// A member never forms a cluster by itself. One of them is asked to, once; a member without data just waits until a leader adds it.
package main

import (
	"errors"
	"flag"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	wal "github.com/hashicorp/raft-wal"
)

// options are the command's flags.
type options struct {
	id, web, raft, data, log string
	peers                    peers
	config                   *raft.Config
}

func main() {
	o := options{peers: peers{}, config: raft.DefaultConfig()}
	c := o.config
	flag.StringVar(&o.id, "id", "", "name of this member")
	flag.StringVar(&o.web, "http", "", "address for clients")
	flag.StringVar(&o.raft, "raft", "", "address for other members")
	flag.StringVar(&o.data, "data", "", "data directory, which must exist")
	flag.StringVar(&o.log, "log", "bolt", "log store: bolt or wal")
	flag.Func("peers", "all members, as NAME=ADDRESS,…", o.peers.add)
	flag.DurationVar(&c.ElectionTimeout, "election-timeout", c.ElectionTimeout, "time without a leader before an election")
	flag.Uint64Var(&c.SnapshotThreshold, "snapshot-threshold", c.SnapshotThreshold, "number of log entries between snapshots")
	flag.Uint64Var(&c.TrailingLogs, "trailing-logs", c.TrailingLogs, "number of log entries that a snapshot leaves")
	flag.IntVar(&c.MaxAppendEntries, "max-append-entries", c.MaxAppendEntries, "number of log entries in one message")
	flag.BoolVar(&c.BatchApplyCh, "batch", false, "buffer requests, so that more of them share a write")
	flag.Parse()
	c.LocalID, c.LogLevel = raft.ServerID(o.id), "INFO"
	c.HeartbeatTimeout, c.LeaderLeaseTimeout = c.ElectionTimeout, c.ElectionTimeout/2
	c.SnapshotInterval, c.ShutdownOnRemove = 500*time.Millisecond, false
	fmt.Fprintln(os.Stderr, run(o))
	os.Exit(1)
}

// run serves until an error occurs. There is no orderly shutdown, because everything that was acknowledged is on the disk.
func run(o options) error {
	logs, err := openLog(o.log, o.data)
	if err != nil {
		return fmt.Errorf("open the log: %w", err)
	}
	snapshots, err := raft.NewFileSnapshotStore(o.data, 2, os.Stderr)
	if err != nil {
		return err
	}
	if err := syncDir(o.data); err != nil { // the libraries don't sync the names that they create in it
		return err
	}
	address, err := net.ResolveTCPAddr("tcp", o.raft)
	if err != nil {
		return err
	}
	transport, err := raft.NewTCPTransportWithConfig(o.raft, address, &raft.NetworkTransportConfig{
		ServerAddressProvider: o.peers, MaxPool: 3, Timeout: 2 * time.Second, Logger: hclog.Default(),
	})
	if err != nil {
		return err
	}
	s := &server{id: o.config.LocalID, peers: o.peers, store: newStore()}
	if s.raft, err = raft.NewRaft(o.config, s.store, logs, logs, snapshots, transport); err != nil {
		return err
	}
	return http.ListenAndServe(o.web, s.handler())
}

// logStore keeps the log, the term, and the vote.
type logStore interface {
	raft.LogStore
	raft.StableStore
}

func openLog(kind, data string) (logStore, error) {
	switch kind {
	case "bolt":
		return raftboltdb.NewBoltStore(filepath.Join(data, "raft.db"))
	case "wal":
		dir := filepath.Join(data, "wal")
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return nil, err
		}
		return wal.Open(dir, wal.WithSegmentSize(64<<10)) // small, so that a short test fills several
	}
	return nil, fmt.Errorf("unknown log store %q; allowed: bolt, wal", kind)
}

func syncDir(path string) error {
	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// peers has the addresses at which this member reaches the others. The replicated configuration only has their names, so each member may
// use other addresses.
type peers map[raft.ServerID]raft.ServerAddress

func (p peers) add(list string) error {
	for peer := range strings.SplitSeq(list, ",") {
		name, address, ok := strings.Cut(peer, "=")
		if !ok {
			return fmt.Errorf("expected NAME=ADDRESS, got %q", peer)
		}
		p[raft.ServerID(name)] = raft.ServerAddress(address)
	}
	return nil
}

// ServerAddr implements raft.ServerAddressProvider.
func (p peers) ServerAddr(id raft.ServerID) (raft.ServerAddress, error) {
	if address, ok := p[id]; ok {
		return address, nil
	}
	return "", fmt.Errorf("unknown member %q", id)
}
