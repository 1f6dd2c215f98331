package etcd

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/members"
)

// readLog collects the crashes in a member's log, the snapshots that it got, and when it became leader. skew is how far the clock of its
// machine is ahead.
func (n *node) readLog(epoch time.Time, skew time.Duration, e *history.Evidence) {
	ids := append([]uint64{n.member.Load()}, n.former...)
	n.ReadLog(members.Reading{Name: logName, Epoch: epoch, Skew: skew, Each: func(at time.Duration, line string) {
		if term, ok := becameLeader(line, ids); ok {
			e.Leads = append(e.Leads, history.Lead{At: at, Term: term})
		}
		if members.GotSnapshot(line) {
			e.Received, e.ReceivedAt = e.Received+1, append(e.ReceivedAt, at)
		}
	}}, e)
}

var leaderLine = regexp.MustCompile(`([0-9a-f]+) became leader at term (\d+)`)

func becameLeader(line string, ids []uint64) (term uint64, ok bool) {
	if !strings.Contains(line, " became leader at term ") {
		return 0, false
	}
	m := leaderLine.FindStringSubmatch(line)
	if m == nil || !slices.ContainsFunc(ids, func(id uint64) bool { return m[1] == strconv.FormatUint(id, 16) }) {
		return 0, false
	}
	term, err := strconv.ParseUint(m[2], 10, 64)
	return term, err == nil
}
