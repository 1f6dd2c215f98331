package traffic

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// File is the file of a simulated run that has the record of its traffic.
const File = "traffic.tsv.zst"

// LogNames are the names that drivers give to a member's log, in the directory nodes/NAME of a run.
var LogNames = []string{"etcd.log", "member.log"}

// LogPeriod is the time between two looks at the size of a log.
const LogPeriod = 10 * time.Millisecond

// Record is what was recorded. Times count from the run's epoch.
type Record struct {
	Messages []Message // in the order in which they were sent
	Logs     map[history.NodeID][]LogSize
	// Full is when the first message was left out because the record had reached a limit; 0 = none was.
	Full time.Duration
}

// Message is something that one member sent to another: a Raft message, or else the bytes of one read from a connection.
type Message struct {
	Sent     time.Duration // when it reached the link
	Left     time.Duration // when the link passed it on or lost it
	From, To history.NodeID
	Fate     Fate
	Bytes    int

	// The rest is as in history.Message. Type is "" if the protocol isn't known.
	Type                string
	Term, Index, Commit uint64
	Entries             int
	Reject              bool
}

// Fate is what a link did with a message.
type Fate string

// The fates of messages.
const (
	Passed Fate = "passed" // perhaps with a delay
	Held   Fate = "held"   // it waited at a cut link, and was delivered afterwards
	Lost   Fate = "lost"   // a fault dropped it, or its connection ended first
)

// Elects reports whether the message is part of an election.
func (m *Message) Elects() bool { return strings.Contains(m.Type, "Vote") || m.Type == "TimeoutNow" }

// Snapshot reports whether the message carries a snapshot.
func (m *Message) Snapshot() bool { return m.Type == "Snap" }

// routine reports whether the message is of a common kind, and was passed on as usual.
func (m *Message) routine() bool { return m.Fate == Passed && !m.Elects() && !m.Snapshot() }

// LogSize says how many bytes a log had at a moment.
type LogSize struct {
	At    time.Duration
	Bytes int64
}

// Read reads what a Recorder has written.
func Read(r io.Reader) (*Record, error) {
	t := &Record{Logs: map[history.NodeID][]LogSize{}}
	lines := bufio.NewScanner(r)
	for n := 1; lines.Scan(); n++ {
		if !t.add(strings.Split(lines.Text(), "\t")) {
			return nil, fmt.Errorf("line %d is not valid: %.80q", n, lines.Text())
		}
	}
	slices.SortStableFunc(t.Messages, func(a, b Message) int { return cmp.Compare(a.Sent, b.Sent) })
	if err := lines.Err(); err != nil {
		return nil, err
	}
	return t, nil
}

// add takes the fields of a line, and reports whether they are valid.
func (t *Record) add(fields []string) (ok bool) {
	ok = true
	number := func(i int) uint64 {
		n, err := strconv.ParseUint(fields[i], 10, 64)
		ok = ok && err == nil
		return n
	}
	switch {
	case fields[0] == "message" && len(fields) == 13:
		t.Messages = append(t.Messages, Message{
			Sent: time.Duration(number(1)), Left: time.Duration(number(2)), From: history.NodeID(fields[3]), To: history.NodeID(fields[4]),
			Fate: Fate(fields[5]), Bytes: int(number(6)), Type: fields[7], Term: number(8), Index: number(9), Commit: number(10),
			Entries: int(number(11)), Reject: number(12) != 0,
		})
	case fields[0] == "log" && len(fields) == 4:
		node := history.NodeID(fields[2])
		t.Logs[node] = append(t.Logs[node], LogSize{time.Duration(number(1)), int64(number(3))})
	case fields[0] == "full" && len(fields) == 2:
		t.Full = time.Duration(number(1))
	default:
		return false
	}
	return ok
}
