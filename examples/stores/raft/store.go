package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// config is how a member was started.
type config struct {
	id              uint64
	folder          string
	peers           map[uint64]string
	snapshotEntries uint64 // between two snapshots
	joins           bool   // it has lost its data, and waits to be added again
	bug             string
}

// store is one member: the log, which raft replicates, and the data that results from it.
type store struct {
	config
	node        raft.Node
	log         *raft.MemoryStorage
	file        *os.File
	state       *raftpb.HardState // the last one that was saved
	senders     map[uint64]chan *raftpb.Message
	snapshots   chan chan uint64 // requests for a snapshot, which get its index
	snapshotted uint64           // the index of the last snapshot

	mu      sync.Mutex // only run changes the next three fields, so it may read them without the lock
	data    data
	applied uint64
	members *raftpb.ConfState
	next    int64                  // for names of requests, which must differ from those before a restart
	writes  map[string]chan result // writes of this member's clients, until they are carried out
	reads   map[string]chan uint64 // reads, until the leader has said which entry they must wait for
	changed chan struct{}          // closed when an entry is applied

	sessions sessions // only run uses them
}

var errNotSent = errors.New("there is no leader")

const tick = 50 * time.Millisecond

func open(c config) (*store, error) {
	s := &store{config: c, log: raft.NewMemoryStorage(), senders: map[uint64]chan *raftpb.Message{}, snapshots: make(chan chan uint64),
		members: &raftpb.ConfState{}, next: time.Now().UnixNano(), writes: map[string]chan result{}, reads: map[string]chan uint64{},
		changed: make(chan struct{})}
	for peer, address := range c.peers {
		s.members.Voters = append(s.members.Voters, peer)
		if peer != placeOf(c.id) {
			s.senders[peer] = make(chan *raftpb.Message, 1024)
			go s.send(address, s.senders[peer])
		}
	}
	if err := s.log.ApplySnapshot(&raftpb.Snapshot{Metadata: &raftpb.SnapshotMetadata{ConfState: s.members}}); err != nil {
		return nil, err
	}
	if err := s.load(filepath.Join(c.folder, "log")); err != nil {
		return nil, err
	}
	s.node = raft.RestartNode(&raft.Config{ID: c.id, ElectionTick: 10, HeartbeatTick: 1, Storage: s.log, Applied: s.applied,
		MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256, CheckQuorum: true, PreVote: true, StepDownOnRemoval: true})
	return s, nil
}

func (s *store) run() {
	ticks := time.NewTicker(tick)
	for {
		var err error
		select {
		case <-ticks.C:
			err = s.tick()
		case ready := <-s.node.Ready():
			err = s.carryOut(ready)
		case index := <-s.snapshots:
			err = s.snapshot()
			index <- s.snapshotted
		}
		if err != nil {
			panic(err) // a member that can't save must not go on
		}
	}
}

// carryOut does what raft has decided: first save, then send, then apply.
func (s *store) carryOut(ready raft.Ready) error {
	line := saved{State: ready.HardState, Entries: ready.Entries}
	if !raft.IsEmptySnap(ready.Snapshot) {
		line.Snapshot = ready.Snapshot
	}
	if err := s.save(line); err != nil {
		return err
	}
	for _, m := range ready.Messages {
		select {
		case s.senders[placeOf(m.GetTo())] <- m:
		default: // the peer is too slow; raft will send it again
		}
		if m.GetType() == raftpb.MsgSnap { // if the snapshot gets lost, the peer's next answer shows that
			s.node.ReportSnapshot(m.GetTo(), raft.SnapshotFinish)
		}
	}
	err := s.apply(ready)
	s.node.Advance()
	due := s.applied >= s.snapshotted+s.snapshotEntries || s.snapshotIsOutdated(ready)
	if err == nil && due {
		err = s.snapshot()
	}
	return err
}

func (s *store) apply(ready raft.Ready) error {
	careless := s.bug == "diverge" && !s.leads()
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
		if entry.GetType() == raftpb.EntryConfChange {
			change := new(raftpb.ConfChange)
			if err := proto.Unmarshal(entry.GetData(), change); err != nil {
				return err
			}
			s.members = s.node.ApplyConfChange(change)
			continue
		}
		var c command
		if len(entry.GetData()) == 0 || json.Unmarshal(entry.GetData(), &c) != nil {
			continue // a new leader's first entry is empty
		}
		done := s.doOnce(c, entry.GetTerm(), careless)
		if waiting := s.writes[c.Name]; waiting != nil {
			waiting <- done
			delete(s.writes, c.Name)
		}
	}
	if len(ready.CommittedEntries) > 0 {
		s.announce()
	}
	return nil
}

// restore replaces the data by that of a snapshot.
func (s *store) restore(snapshot *raftpb.Snapshot) error {
	var changes []change
	if err := json.Unmarshal(snapshot.GetData(), &changes); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.data = data{}
	for _, c := range changes {
		s.data.add(c)
	}
	s.applied, s.members = snapshot.GetMetadata().GetIndex(), snapshot.GetMetadata().GetConfState()
	s.snapshotted = s.applied
	s.announce()
	return nil
}

// announce wakes all that await. The caller holds the lock.
func (s *store) announce() {
	close(s.changed)
	s.changed = make(chan struct{})
}

// await calls done with the lock held, now and whenever entries were applied, until it returns true.
func (s *store) await(ctx context.Context, done func() bool) error {
	for {
		s.mu.Lock()
		ok, changed := done(), s.changed
		s.mu.Unlock()
		if ok {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (s *store) leads() bool { return s.node.Status().RaftState == raft.StateLeader }

// name returns a name that no other request has, of any member.
func (s *store) name() string {
	s.next++
	return fmt.Sprintf("%d-%d", s.id, s.next)
}

// put has raft replicate a write, and waits until it is carried out.
func (s *store) put(ctx context.Context, c command) (result, error) {
	waiting := make(chan result, 1)
	s.mu.Lock()
	c.Name = s.name()
	if s.bug == "same-name" { // the name only counts as used when the write is registered, and the lock isn't held until then
		s.next--
		s.mu.Unlock()
		s.mu.Lock()
		s.next++
	}
	s.writes[c.Name] = waiting
	next := s.data.revision() + 1
	s.mu.Unlock()
	defer s.forget(c.Name)
	entry, err := json.Marshal(c)
	if err != nil {
		return result{}, err
	}
	if err := s.node.Propose(ctx, entry); errors.Is(err, raft.ErrProposalDropped) {
		return result{}, errNotSent
	} else if err != nil {
		return result{}, err
	}
	if s.bug == "early-ack" && c.Expect == nil && !c.Delete {
		return result{Changed: true, Revision: next}, nil
	}
	select {
	case done := <-waiting:
		return done, nil
	case <-ctx.Done():
		return result{}, ctx.Err()
	}
}

// get asks the leader which entry is the newest, and waits until it is applied here. A local read doesn't.
func (s *store) get(ctx context.Context, key string, local bool) (found result, err error) {
	index := uint64(0)
	if !local && s.bug != "stale-read" {
		if index, err = s.newest(ctx); err != nil {
			return found, err
		}
	}
	err = s.await(ctx, func() bool {
		found = s.data.get(key)
		return s.applied >= index
	})
	return found, err
}

func (s *store) newest(ctx context.Context) (uint64, error) {
	waiting := make(chan uint64, 1)
	s.mu.Lock()
	name := s.name()
	s.reads[name] = waiting
	s.mu.Unlock()
	defer s.forget(name)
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

// forget ends the wait for a request, which raft may have lost.
func (s *store) forget(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.writes, name)
	delete(s.reads, name)
}
