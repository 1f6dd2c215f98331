package links

import (
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// Datagram says how long a datagram of so many bytes takes from one node to another one, and whether it arrives at all. The caller carries it.
func (f *Fabric) Datagram(from, to history.NodeID, bytes int) (takes time.Duration, arrives bool) {
	e := f.edge(from, to)
	if e.isCut() {
		return 0, false
	}
	e.passed.Add(int64(bytes))
	now := time.Now()
	at, _ := e.due(bytes, now)
	return at.Sub(now), true
}
