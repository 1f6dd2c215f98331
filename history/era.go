package history

import (
	"math"
	"slices"
	"time"
)

// Era is a member's part in a cluster that ended when the store was restored from a snapshot. The next cluster has the same data,
// but its terms and log indexes begin again.
type Era struct {
	Until  time.Duration `json:"until" text:"-"` // a moment between the two clusters, at which no member ran; the same for all members
	Member uint64        `json:"member,omitempty"`
	Leads  []Lead        `json:"leads,omitempty" text:"-"`
	WAL    *WAL          `json:"wal,omitempty" text:"-"`
	Sent   *Sent         `json:"sent,omitempty" text:"-"`
}

// Logs returns the member's logs that were read, one for each cluster, oldest first.
func (e *Evidence) Logs() (logs []*WAL) {
	for _, era := range e.Earlier {
		logs = append(logs, era.WAL)
	}
	return slices.DeleteFunc(append(logs, e.WAL), func(log *WAL) bool { return log == nil })
}

// Cluster is the part of a history in which terms and log indexes can be compared.
type Cluster struct {
	// History has only the statuses of this time, and the members' logs, elections, and messages. It shares the rest, with all
	// operations, with the whole history.
	*History
	From, Until time.Duration
}

// Clusters divides a history at its restores. Without any, the only cluster has the history itself.
func (h *History) Clusters() []Cluster {
	var ends []time.Duration
	for i := range h.Evidence {
		for _, era := range h.Evidence[i].Earlier {
			ends = append(ends, era.Until)
		}
	}
	if len(ends) == 0 {
		return []Cluster{{h, math.MinInt64, math.MaxInt64}}
	}
	slices.Sort(ends)
	var all []Cluster
	from := time.Duration(math.MinInt64)
	for _, until := range slices.Compact(append(ends, math.MaxInt64)) {
		part := *h
		part.Statuses = slices.DeleteFunc(slices.Clone(h.Statuses), func(s Status) bool { return s.At <= from || s.At > until })
		if until != math.MaxInt64 {
			part.Evidence = h.evidenceUntil(until)
		}
		all = append(all, Cluster{&part, from, until})
		from = until
	}
	return all
}

// evidenceUntil returns what is known of each member's part in the cluster that ended at this moment.
func (h *History) evidenceUntil(until time.Duration) []Evidence {
	all := make([]Evidence, len(h.Evidence))
	for i, e := range h.Evidence {
		all[i] = Evidence{Node: e.Node, Member: e.Member}
		for _, era := range e.Earlier {
			if era.Until == until {
				all[i] = Evidence{Node: e.Node, Member: era.Member, Leads: era.Leads, WAL: era.WAL, Sent: era.Sent}
			}
		}
	}
	return all
}

// Restored reports whether the cluster began with the data of an earlier one.
func (c Cluster) Restored() bool { return c.From != math.MinInt64 }

// Has reports whether no other cluster can have carried out the operation.
func (c Cluster) Has(op *Op) bool { return op.Call >= c.From && op.Return <= c.Until }
