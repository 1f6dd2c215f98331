package leaders

import (
	"crypto/rand"
	"encoding/binary"
	"sync"
)

// Sessions are the clients that a store sees in Operation.Client. Each has one operation at a time, and counts them in Operation.Sequence, as
// stores expect that drop a request whose number isn't the client's highest. The zero value is ready to use.
type Sessions struct {
	mu    sync.Mutex
	count int64
	idle  []Operation // the last operation of each
}

// Take returns the next operation of a session that has no other one open.
func (s *Sessions) Take() (op Operation) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if last := len(s.idle) - 1; last >= 0 {
		op, s.idle = s.idle[last], s.idle[:last]
	} else {
		s.count++
		op.Client = s.count
	}
	op.Sequence++
	return op
}

// Release takes an operation that has succeeded. Any other operation ends its session, so that a store sees no gaps in a sequence.
func (s *Sessions) Release(op Operation) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.idle = append(s.idle, op)
}

// StartAtRandom is for a store that others have used, which would drop a request with an earlier client's numbers as a duplicate. It
// returns the number after which clients are counted. They still fit into a signed 32-bit field. No request may be in flight.
func (s *Sessions) StartAtRandom() int64 {
	const lowest, choices = 1 << 29, 1 << 30
	var random [4]byte
	rand.Read(random[:])
	s.mu.Lock()
	defer s.mu.Unlock()
	s.count, s.idle = lowest+int64(binary.BigEndian.Uint32(random[:])%choices), nil
	return s.count
}
