package links

import (
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/traffic"
)

// witness records the chunks that pass an edge between two members. A nil witness records nothing.
type witness struct {
	recorder *traffic.Recorder
	from, to history.NodeID
	// opaque says that no messages are recognized, so that every chunk is recorded. Otherwise, what stands between messages is left out.
	opaque bool
}

func (f *Fabric) witness(from, to history.NodeID, opaque bool) *witness {
	if f.Recorder == nil || from == history.Clients || to == history.Clients {
		return nil
	}
	return &witness{f.Recorder, from, to, opaque}
}

func (t *witness) wants(c *chunk) bool {
	return t != nil && len(c.data) > 0 && (t.opaque || c.message != nil)
}

// arrived notes when a chunk has reached the edge.
func (t *witness) arrived(c *chunk) {
	if t.wants(c) {
		c.sent = t.recorder.Now()
	}
}

// left records what became of a chunk.
func (t *witness) left(c *chunk, fate traffic.Fate) {
	if !t.wants(c) {
		return
	}
	m := traffic.Message{Sent: c.sent, Left: t.recorder.Now(), From: t.from, To: t.to, Fate: fate, Bytes: len(c.data)}
	if raft := c.message; raft != nil {
		m.Type, m.Term, m.Index, m.Commit, m.Entries, m.Reject = raft.Type, raft.Term, raft.Index, raft.Commit, len(raft.Entries), raft.Reject
	}
	t.recorder.Message(&m)
}

// datagram records a datagram whose fate is known when it is sent.
func (t *witness) datagram(bytes int, takes time.Duration, fate traffic.Fate) {
	if t != nil {
		now := t.recorder.Now()
		t.recorder.Message(&traffic.Message{Sent: now, Left: now + takes, From: t.from, To: t.to, Fate: fate, Bytes: bytes})
	}
}
