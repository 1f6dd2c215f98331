package summary

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// outage is a time in which no majority of the members could work together. It ends at history.Forever until its end is known.
type outage struct {
	Span
	out []history.NodeID // the most members that were missing at once
}

// noteMajority begins or ends an outage, by the members' latest statuses and the faults that aren't over. A member that runs without
// answering isn't missing: etcd still votes while it defragments or shuts down.
func (s *Summary) noteMajority(nodes []history.NodeID, latest map[history.NodeID]history.Status, faults []*history.Fault, at time.Duration) {
	var out []history.NodeID
	for _, node := range nodes {
		if state := latest[node].State; state != "" && state != "running" || cutOff(faults, len(nodes), node, at) {
			out = append(out, node)
		}
	}
	last := len(s.outages) - 1
	open, lost := last >= 0 && s.outages[last].To == history.Forever, len(out) > 0 && len(nodes)-len(out) <= len(nodes)/2
	switch {
	case lost && !open:
		s.outages = append(s.outages, outage{Span{at, history.Forever}, out})
	case open && !lost:
		s.outages[last].To = at
	case open && len(out) > len(s.outages[last].out):
		s.outages[last].out = out
	}
}

// outagesOfLoad returns the parts of the outages that lie within the load. One that is shorter than the time between two statuses may
// only come from the order in which the members were asked.
func (s *Summary) outagesOfLoad() (all []outage) {
	for _, o := range s.outages {
		if o.From, o.To = max(o.From, s.Latency.Start), min(o.To, s.loadEnd()); o.Length() > s.LeaderPoll {
			all = append(all, o)
		}
	}
	return all
}

// stuckInOutage reports whether most of the operations that were never sent fell due after an outage began, and the store had no time
// after it to elect a leader and work them off.
func (s *Summary) stuckInOutage() bool {
	r := s.Latency
	return slices.ContainsFunc(s.outagesOfLoad(), func(o outage) bool {
		var since int64
		for _, n := range r.Unsent[min(len(r.Unsent), int(s.Since(o.From)/time.Second)):] {
			since += n
		}
		return 2*since > r.LeftCount() && s.loadEnd()-o.To < 3*history.Tempo(s.Meta.ElectionTimeout)
	})
}
