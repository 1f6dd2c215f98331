package traffic

import (
	"io"
	"strconv"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// Limits of a record. Each kind of line has its own, so that heartbeats can't crowd out a late election. Together, they take about 25 MB.
const (
	mostRoutine  = 250_000
	mostHindered = 50_000 // messages that were held or lost
	mostRare     = 20_000 // votes and snapshots
	mostLogSizes = 200_000
)

// Recorder collects a record in memory, as lines of text. It is safe for concurrent use.
type Recorder struct {
	// Now is the run's clock.
	Now func() time.Duration

	mu                                sync.Mutex
	text                              []byte
	routine, hindered, rare, logSizes int
	full                              bool
}

// Message records a message that has left its link.
func (r *Recorder) Message(m *Message) {
	r.mu.Lock()
	defer r.mu.Unlock()
	count, most := &r.hindered, mostHindered
	switch {
	case m.routine():
		count, most = &r.routine, mostRoutine
	case m.Elects() || m.Snapshot():
		count, most = &r.rare, mostRare
	}
	if *count++; *count > most {
		if !r.full {
			r.full, r.text = true, append(numbers(append(r.text, "full"...), uint64(m.Sent)), '\n')
		}
		return
	}
	var reject uint64
	if m.Reject {
		reject = 1
	}
	line := numbers(append(r.text, "message"...), uint64(m.Sent), uint64(m.Left))
	line = numbers(words(line, string(m.From), string(m.To), string(m.Fate)), uint64(m.Bytes))
	r.text = append(numbers(words(line, m.Type), m.Term, m.Index, m.Commit, uint64(m.Entries), reject), '\n')
}

// LogSize records that a member's log has grown to a size.
func (r *Recorder) LogSize(node history.NodeID, bytes int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.logSizes++; r.logSizes <= mostLogSizes {
		line := numbers(append(r.text, "log"...), uint64(r.Now()))
		r.text = append(numbers(words(line, string(node)), uint64(bytes)), '\n')
	}
}

// WriteTo writes all that was recorded so far.
func (r *Recorder) WriteTo(w io.Writer) (int64, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	n, err := w.Write(r.text)
	return int64(n), err
}

func numbers(line []byte, all ...uint64) []byte {
	for _, n := range all {
		line = strconv.AppendUint(append(line, '\t'), n, 10)
	}
	return line
}

func words(line []byte, all ...string) []byte {
	for _, word := range all {
		line = append(append(line, '\t'), word...)
	}
	return line
}
