package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// store is one member: the log, which raft replicates, and the values that result from it.
type store struct {
	id      uint64
	bug     string
	node    raft.Node
	log     *raft.MemoryStorage
	file    *os.File
	senders map[uint64]chan *raftpb.Message

	mu      sync.Mutex
	values  map[string]string
	applied uint64
	next    int64                  // for names of requests, which must differ from those before a restart
	writes  map[string]chan bool   // writes of this member's clients, until they are carried out
	reads   map[string]chan uint64 // reads, until the leader has said which entry they must wait for
	changed chan struct{}          // closed when an entry is applied
}

// command is an entry of the log. With Expect, the key is written only if it has that value.
type command struct {
	Name, Key, Value string
	Expect           *string
}

var errNotSent = errors.New("there is no leader")

const tick = 50 * time.Millisecond

func open(id uint64, folder string, peers map[uint64]string, bug string) (*store, error) {
	s := &store{id: id, bug: bug, log: raft.NewMemoryStorage(), senders: map[uint64]chan *raftpb.Message{}, values: map[string]string{},
		next: time.Now().UnixNano(), writes: map[string]chan bool{}, reads: map[string]chan uint64{}, changed: make(chan struct{})}
	members := &raftpb.ConfState{}
	for peer, address := range peers {
		members.Voters = append(members.Voters, peer)
		if peer != id {
			s.senders[peer] = make(chan *raftpb.Message, 1024)
			go send(address, s.senders[peer])
		}
	}
	if err := s.log.ApplySnapshot(&raftpb.Snapshot{Metadata: &raftpb.SnapshotMetadata{ConfState: members}}); err != nil {
		return nil, err
	}
	if err := s.load(filepath.Join(folder, "log")); err != nil {
		return nil, err
	}
	s.node = raft.RestartNode(&raft.Config{ID: id, ElectionTick: 10, HeartbeatTick: 1, Storage: s.log, MaxSizePerMsg: 1 << 20,
		MaxInflightMsgs: 256, CheckQuorum: true, PreVote: true})
	return s, nil
}

// saved is a line of the log's file.
type saved struct {
	State   *raftpb.HardState
	Entries []*raftpb.Entry
}

// load reads the log, and leaves out a last line that wasn't written completely.
func (s *store) load(path string) (err error) {
	if s.file, err = os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o644); err != nil {
		return err
	}
	lines, end := json.NewDecoder(s.file), int64(0)
	for line := (saved{}); lines.Decode(&line) == nil; line = (saved{}) {
		if err := s.remember(line); err != nil {
			return err
		}
		end = lines.InputOffset()
	}
	if err := s.file.Truncate(end); err != nil {
		return err
	}
	if _, err := s.file.Seek(end, 0); err != nil {
		return err
	}
	return syncFolder(filepath.Dir(path))
}

// syncFolder makes the names in a folder durable. Windows neither needs nor allows that.
func syncFolder(path string) error {
	if runtime.GOOS == "windows" {
		return nil
	}
	folder, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(folder.Sync(), folder.Close())
}

func (s *store) remember(line saved) error {
	if line.State != nil {
		if err := s.log.SetHardState(line.State); err != nil {
			return err
		}
	}
	return s.log.Append(line.Entries)
}

// run carries out what raft decides: first save, then send, then apply.
func (s *store) run() {
	ticks := time.NewTicker(tick)
	for {
		select {
		case <-ticks.C:
			s.node.Tick()
		case ready := <-s.node.Ready():
			line := saved{ready.HardState, ready.Entries}
			if err := s.save(line); err != nil {
				panic(err) // a member that can't save must not go on
			}
			for _, m := range ready.Messages {
				select {
				case s.senders[m.GetTo()] <- m:
				default: // the peer is too slow; raft will send it again
				}
			}
			s.apply(ready)
			s.node.Advance()
		}
	}
}

func (s *store) save(line saved) error {
	if s.bug != "forget" && (line.State != nil || len(line.Entries) > 0) {
		text, err := json.Marshal(line)
		if err == nil {
			err = s.write(append(text, '\n'))
		}
		if err != nil {
			return err
		}
	}
	return s.remember(line)
}

// write adds a line to the log's file, and makes it durable.
func (s *store) write(line []byte) error {
	if s.bug == "no-folder-sync" {
		return replace(s.file.Name(), line)
	}
	if _, err := s.file.Write(line); err != nil {
		return err
	}
	return s.file.Sync()
}

// replace replaces a file with a synced copy that has another line. Its mistake is that syncFolder doesn't follow.
func replace(path string, line []byte) error {
	old, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	next, err := os.CreateTemp(filepath.Dir(path), "next")
	if err != nil {
		return err
	}
	_, err = next.Write(append(old, line...))
	if err := errors.Join(err, next.Sync(), next.Close()); err != nil {
		return err
	}
	return os.Rename(next.Name(), path)
}

func (s *store) apply(ready raft.Ready) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, read := range ready.ReadStates {
		if waiting := s.reads[string(read.RequestCtx)]; waiting != nil {
			waiting <- read.Index
			delete(s.reads, string(read.RequestCtx))
		}
	}
	for _, entry := range ready.CommittedEntries {
		s.applied = entry.GetIndex()
		var c command
		if len(entry.GetData()) == 0 || json.Unmarshal(entry.GetData(), &c) != nil {
			continue // a new leader's first entry is empty
		}
		value, found := s.values[c.Key]
		holds := c.Expect == nil || found && value == *c.Expect
		if holds {
			s.values[c.Key] = c.Value
		}
		if waiting := s.writes[c.Name]; waiting != nil {
			waiting <- holds
			delete(s.writes, c.Name)
		}
	}
	if len(ready.CommittedEntries) > 0 {
		close(s.changed)
		s.changed = make(chan struct{})
	}
}

func (s *store) leads() bool { return s.node.Status().RaftState == raft.StateLeader }

// name returns a name that no other request has, of any member.
func (s *store) name() string {
	s.next++
	return fmt.Sprintf("%d-%d", s.id, s.next)
}

// put has raft replicate a write, and waits until it is carried out. It reports whether the key had the expected value.
func (s *store) put(ctx context.Context, c command) (done bool, err error) {
	waiting := make(chan bool, 1)
	s.mu.Lock()
	c.Name = s.name()
	if s.bug == "same-name" { // the name only counts as used when the write is registered, and the lock isn't held until then
		s.next--
		s.mu.Unlock()
		s.mu.Lock()
		s.next++
	}
	s.writes[c.Name] = waiting
	s.mu.Unlock()
	entry, err := json.Marshal(c)
	if err != nil {
		return false, err
	}
	if err := s.node.Propose(ctx, entry); errors.Is(err, raft.ErrProposalDropped) {
		return false, errNotSent
	} else if err != nil {
		return false, err
	}
	if s.bug == "early-ack" && c.Expect == nil {
		return true, nil
	}
	select {
	case done := <-waiting:
		return done, nil
	case <-ctx.Done():
		return false, ctx.Err()
	}
}

// get asks the leader which entry is the newest, and waits until it is applied here.
func (s *store) get(ctx context.Context, key string) (value string, found bool, err error) {
	index := uint64(0)
	if s.bug != "stale-read" {
		if index, err = s.newest(ctx); err != nil {
			return "", false, err
		}
	}
	for {
		s.mu.Lock()
		value, found = s.values[key]
		applied, changed := s.applied, s.changed
		s.mu.Unlock()
		if applied >= index {
			return value, found, nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return "", false, ctx.Err()
		}
	}
}

func (s *store) newest(ctx context.Context) (uint64, error) {
	waiting := make(chan uint64, 1)
	s.mu.Lock()
	name := s.name()
	s.reads[name] = waiting
	s.mu.Unlock()
	if err := s.node.ReadIndex(ctx, []byte(name)); err != nil {
		return 0, err
	}
	select {
	case index := <-waiting:
		return index, nil
	case <-ctx.Done():
		return 0, ctx.Err()
	}
}
