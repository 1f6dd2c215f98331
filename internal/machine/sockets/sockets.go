// Package sockets works with TCP connections below package net: it reads what the kernel knows about their packets and listeners, and saves
// processor time on reads and writes. It needs no special rights.
package sockets

// Connection has the counters of one TCP connection, in the direction of the other side.
type Connection struct {
	ID       uint64 // never used again
	Repeated uint32 // segments that were sent again, because they seemed to be lost
	Doubled  uint32 // segments that the other side got twice
	Swapped  uint32 // times that the other side got segments in another order
	Blocked  uint8  // attempts to send anything at all since the last answer, if the sender's own firewall drops the packets
}

// Disturbed returns how often a packet was lost, repeated, or overtaken. It may become less when the other side answers again.
func (c Connection) Disturbed() int64 {
	return int64(c.Repeated) + int64(c.Doubled) + int64(c.Swapped) + int64(c.Blocked)
}

// Listener is a TCP socket that accepts connections.
type Listener struct {
	Port        uint16
	User, Inode uint32
}
