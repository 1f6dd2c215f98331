package main

import (
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"slices"
	"sync"

	"github.com/antithesishq/antithesis-sdk-go/assert"
	"github.com/hashicorp/raft"
)

// command is a log entry. Reads are entries too, which makes them linearizable.
type command struct{ Op, Key, Value, Expected string }

// result is the answer to a command.
type result struct {
	Found, Swapped     bool
	Value              string
	Revision, Modified int64
}

// change is a write or a deletion.
type change struct {
	Key, Value string
	Deleted    bool
	Revision   int64
}

// snapshot is all that the store needs to be restored.
type snapshot struct {
	Applied uint64   // index of the last command
	Changes []change // all that were ever made, for watches
}

// store is the state machine.
type store struct {
	mu sync.Mutex
	snapshot
	keys    map[string]change
	hash    uint64        // of keys
	changed chan struct{} // is closed and replaced after each change
}

func newStore() *store { return &store{keys: map[string]change{}, changed: make(chan struct{})} }

// Apply implements raft.FSM.
func (s *store) Apply(entry *raft.Log) any {
	var c command
	if err := json.Unmarshal(entry.Data, &c); err != nil {
		panic(fmt.Sprintf("log entry %d is not a command: %v", entry.Index, err))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	assert.Always(entry.Index > s.Applied, "Entries are applied in order", map[string]any{"index": entry.Index, "applied": s.Applied})
	s.Applied = entry.Index
	r := s.read(c.Key)
	r.Swapped = c.Op == "cas" && r.Found && r.Value == c.Expected
	if c.Op == "put" || r.Swapped || c.Op == "delete" && r.Found {
		s.add(change{Key: c.Key, Value: c.Value, Deleted: c.Op == "delete", Revision: s.revision() + 1})
		r.Revision = s.revision()
	}
	return r
}

// revision is 1 for an empty store.
func (s *store) revision() int64 { return int64(len(s.Changes)) + 1 }

func (s *store) read(key string) result {
	last, found := s.keys[key]
	return result{Found: found, Value: last.Value, Modified: last.Revision, Revision: s.revision()}
}

func (s *store) add(c change) {
	if old, found := s.keys[c.Key]; found {
		s.hash ^= old.hash()
		delete(s.keys, c.Key)
	}
	if !c.Deleted {
		s.hash ^= c.hash()
		s.keys[c.Key] = c
	}
	s.Changes = append(s.Changes, c)
	close(s.changed)
	s.changed = make(chan struct{})
}

func (c change) hash() uint64 {
	h := fnv.New64a()
	fmt.Fprintf(h, "%d %d %s%s", c.Revision, len(c.Key), c.Key, c.Value)
	return h.Sum64()
}

// since returns the changes from a revision on, and a channel that is closed when there are more.
func (s *store) since(revision int64) ([]change, <-chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clip(s.Changes[min(max(0, revision-2), int64(len(s.Changes))):]), s.changed
}

// Snapshot implements raft.FSM. Changes are only appended, so they needn't be copied.
func (s *store) Snapshot() (raft.FSMSnapshot, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.snapshot, nil
}

// Restore implements raft.FSM.
func (s *store) Restore(from io.ReadCloser) error {
	var saved snapshot
	if err := gob.NewDecoder(from).Decode(&saved); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	assert.Sometimes(s.Applied == 0, "A member starts from a snapshot", nil)
	assert.Sometimes(s.Applied > 0, "A running member catches up with a snapshot", nil)
	s.snapshot, s.keys, s.hash = snapshot{Applied: saved.Applied}, map[string]change{}, 0
	for _, c := range saved.Changes {
		s.add(c)
	}
	return nil
}

// Persist implements raft.FSMSnapshot.
func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if err := gob.NewEncoder(sink).Encode(s); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

// Release implements raft.FSMSnapshot.
func (snapshot) Release() {}
