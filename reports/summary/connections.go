package summary

import (
	"fmt"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

// ownErrors counts the operations that failed because the run's other requests had used up a member's connections.
func (s *Summary) ownErrors() (count int64) {
	for _, o := range s.Outcomes {
		if strings.HasSuffix(o.Class, history.ConnectionLimit) {
			count += o.Count
		}
	}
	return count
}

// connectionNotes says that a member has refused connections.
func (s *Summary) connectionNotes() []string {
	if s.Meta.ConnectionLimit == 0 {
		return nil
	}
	notes := []string{fmt.Sprintf("a member refused further connections, so requests shared %d of them", s.Meta.ConnectionLimit)}
	if count := s.ownErrors(); count > 0 {
		notes = append(notes, fmt.Sprintf("the connection limit caused %s of the errors, which don't count against the store", claims.Thousands(count)))
	}
	return notes
}

// connectionWarnings says so if the user has asked for more clients than a member accepts.
func (s *Summary) connectionWarnings() []string {
	if m := &s.Meta; m.ConnectionLimit == 0 || m.Clients <= m.ConnectionLimit || len(s.Faults) > 0 {
		return nil
	}
	return []string{fmt.Sprintf("the store has too few connections for %d clients; use --clients %d, or raise its limit", s.Meta.Clients, s.Meta.ConnectionLimit)}
}

// stalledAtCap reports whether the store left all of the load's connections without a response for so long that it misses any sustained
// rate, however many more connections the load might have opened.
func (s *Summary) stalledAtCap(silence time.Duration) bool {
	const decisive = 1500 * time.Millisecond
	return s.Meta.ClientsCapped && silence-s.Latency.Slips.Max() >= decisive
}
