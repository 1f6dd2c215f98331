package links

import (
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/history/trace"
)

// tracer records the chunks that pass an edge between two members. A nil tracer records nothing.
type tracer struct {
	recorder *trace.Recorder
	from, to history.NodeID
	// opaque says that no messages are recognized, so that every chunk is recorded. Otherwise, what stands between messages is left out.
	opaque bool
}

func (f *Fabric) tracer(from, to history.NodeID, opaque bool) *tracer {
	if f.Trace == nil || from == history.Clients || to == history.Clients {
		return nil
	}
	return &tracer{f.Trace, from, to, opaque}
}

func (t *tracer) wants(c *chunk) bool {
	return t != nil && len(c.data) > 0 && (t.opaque || c.message != nil)
}

// arrived notes when a chunk has reached the edge.
func (t *tracer) arrived(c *chunk) {
	if t.wants(c) {
		c.sent = t.recorder.Now()
	}
}

// left records what became of a chunk.
func (t *tracer) left(c *chunk, fate trace.Fate) {
	if !t.wants(c) {
		return
	}
	m := trace.Message{Sent: c.sent, Left: t.recorder.Now(), From: t.from, To: t.to, Fate: fate, Bytes: len(c.data)}
	if raft := c.message; raft != nil {
		m.Type, m.Term, m.Index, m.Commit, m.Entries, m.Reject = raft.Type, raft.Term, raft.Index, raft.Commit, len(raft.Entries), raft.Reject
	}
	t.recorder.Message(&m)
}

// datagram records a datagram whose fate is known when it is sent.
func (t *tracer) datagram(bytes int, takes time.Duration, fate trace.Fate) {
	if t != nil {
		now := t.recorder.Now()
		t.recorder.Message(&trace.Message{Sent: now, Left: now + takes, From: t.from, To: t.to, Fate: fate, Bytes: bytes})
	}
}
