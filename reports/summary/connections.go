package summary

import (
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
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

// connectionNotes says how a shortage of connections has affected the load.
func (s *Summary) connectionNotes() (notes []string) {
	if s.Meta.Waited > 0 && s.brieflyCapped() {
		notes = append(notes, fmt.Sprintf("%s of the operations waited for a free connection, which is part of their latency", claims.Thousands(s.Meta.Waited)))
	}
	if s.Meta.ConnectionLimit > 0 {
		notes = append(notes, fmt.Sprintf("a member refused a connection, so requests shared %d connections", s.Meta.ConnectionLimit))
	}
	if count := s.ownErrors(); count > 0 {
		notes = append(notes, fmt.Sprintf("the connection limit caused %s of the errors, which don't count against the store", claims.Thousands(count)))
	}
	return notes
}

// connectionWarnings says so if the user has asked for more clients than a member accepts.
func (s *Summary) connectionWarnings() []string {
	if m := &s.Meta; m.ConnectionLimit == 0 || m.Clients <= m.ConnectionLimit || m.MostClients > m.Clients || len(s.Faults) > 0 {
		return nil
	}
	return []string{fmt.Sprintf("the store has too few connections for %d clients; use fewer --clients, or raise its limit", s.Meta.Clients)}
}

// brieflyCapped reports whether only a few operations waited for a connection, as after a garbage collection in the store, and no claim
// depends on them. That needs no action.
func (s *Summary) brieflyCapped() bool {
	const fewShare = .05
	few := float64(s.Meta.Waited) < fewShare*s.Latency.Paced().Offered*s.Latency.Span(latency.All).Seconds()
	return s.Meta.ClientsCapped && few && !s.fellBehind() && !slices.ContainsFunc(s.Claims, func(c claims.Judged) bool { return c.Limited })
}
