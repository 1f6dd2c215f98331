package story

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/traffic"
)

// election is the beginning of a member's time as the leader.
type election struct {
	at     time.Duration
	node   history.NodeID
	term   uint64
	voters []history.NodeID // other members; nil = their votes aren't known
	// polled says that only a status shows it, so that it began earlier.
	polled bool
	// served says that only its answer to a write shows it.
	served bool
}

// step tells the election.
func (e *election) step() Step {
	s := Step{At: e.at, Member: e.node, Kind: Election, Says: fmt.Sprintf("%s becomes the leader in term %d.", e.node, e.term)}
	switch {
	case e.served:
		s.Says = fmt.Sprintf("%s begins to acknowledge writes, as only the leader does.", e.node)
	case e.polled && e.term == 0:
		s.Says = fmt.Sprintf("%s reports that it is the leader.", e.node)
	case e.polled:
		s.Says = fmt.Sprintf("%s reports that it is the leader in term %d.", e.node, e.term)
	case len(e.voters) > 0:
		s.Says = fmt.Sprintf("%s becomes the leader in term %d, elected by %s.", e.node, e.term, list(e.voters))
	}
	return s
}

// elections returns those that were won, in order of time. Each is dated by the first of the leader's log, messages, and statuses.
func elections(h *history.History) (all []election) {
	var from time.Duration
	for _, c := range h.Clusters() { // after a restore, terms begin again
		first := len(all)
		add := func(e election) {
			i := slices.IndexFunc(all[first:], func(x election) bool { return x.node == e.node && x.term == e.term })
			if i < 0 || e.term == 0 {
				e.voters = voters(c.Evidence, e)
				all = append(all, e)
			} else if known := &all[first+i]; e.at < known.at {
				known.at, known.polled = e.at, e.polled
			}
		}
		for _, e := range c.Evidence {
			leads := e.Leads
			if e.Sent != nil {
				leads = slices.Concat(leads, e.Sent.Leads)
			}
			for _, l := range leads {
				add(election{at: l.At, node: e.Node, term: l.Term})
			}
		}
		var succession history.Succession
		for _, s := range h.StatusesBetween(from, c.Until) {
			elected := succession.See(&s)
			claims := s.Up && s.NamedLeader() == s.Node
			if claims && (elected || s.Term > 0) {
				add(election{at: s.At, node: s.Node, term: s.Term, polled: true})
			}
		}
		from = c.Until
	}
	for _, reign := range h.Meta.Reigns {
		if reign != nil {
			all = append(all, election{at: reign.At, node: reign.Node, served: true})
		}
	}
	slices.SortStableFunc(all, func(a, b election) int { return cmp.Compare(a.at, b.at) })
	return all
}

func voters(evidence []history.Evidence, won election) (all []history.NodeID) {
	forIt := func(v history.Vote) bool { return v.Term == won.term && v.For == won.node }
	for _, e := range evidence {
		if e.Sent != nil && e.Node != won.node && slices.ContainsFunc(e.Sent.Votes, forIt) {
			all = append(all, e.Node)
		}
	}
	return all
}

// leaders adds the elections before the symptom. Of those before the load, it adds the last.
func (t *teller) leaders() {
	if t.stormy() {
		t.reignsOfStorm()
		return
	}
	later := 0
	for _, e := range slices.Backward(t.elections) {
		if e.at > t.at {
			continue
		}
		s := e.step()
		if e.at <= t.start && later > 0 {
			t.add(filler+1, s)
		} else {
			t.add(t.weigh(important-earlier, 4*later), s)
		}
		if later++; e.at <= t.start {
			return
		}
	}
}

// oldLeader adds the first message with which the last but one leader acted as the leader after its successor was elected.
func (t *teller) oldLeader() {
	past := slices.DeleteFunc(slices.Clone(t.elections), func(e election) bool { return e.at > t.at })
	if len(past) < 2 {
		return
	}
	old, successor := past[len(past)-2], past[len(past)-1]
	for i := range t.messages {
		m := &t.messages[i]
		if m.Sent > successor.at && m.Sent <= t.at && m.From == old.node && m.Term == old.term && old.term < successor.term && senders[m.Type] == "leader" {
			says := fmt.Sprintf("%s still acts as the leader of term %d.", old.node, old.term)
			t.add(t.weigh(important-involved, 0, old.node), Step{At: m.Sent, Member: old.node, Kind: Election, Says: says})
			return
		}
	}
}

// snapshots adds the last snapshot that each member was sent. If the accused member got none, it adds what that member last logged about
// snapshots, because it may have made one itself, and because most protocols aren't recognized.
func (t *teller) snapshots() {
	var receivers []history.NodeID
	for _, m := range slices.Backward(t.messages) {
		if !m.Snapshot() || m.Sent > t.at || slices.Contains(receivers, m.To) {
			continue
		}
		s := Step{At: m.Sent, Member: m.To, Kind: Snapshot, Says: fmt.Sprintf("%s sends %s a snapshot.", m.From, m.To)}
		if m.Fate == traffic.Lost {
			s.Notes = []string{"It doesn't arrive."}
		}
		t.add(t.weigh(important-involved, len(receivers), m.To), s)
		receivers = append(receivers, m.To)
	}
	if len(t.members) == 0 || slices.Contains(receivers, t.members[0]) {
		return
	}
	if l := t.lastLine(t.members[0], t.start, t.at, (*line).aboutSnapshot); l != nil && !l.aboutRestore() {
		t.add(useful, Step{At: l.at, Member: t.members[0], Kind: Snapshot, Says: fmt.Sprintf("%s logs this about a snapshot:", t.members[0]), Quote: l.text()})
	}
}

// restores adds the last time that each member of the symptom loaded a snapshot, unless it had just been sent one. Its data may have changed
// there without any write.
func (t *teller) restores() {
	for _, node := range t.members {
		l := t.lastLine(node, t.start, t.at, (*line).aboutRestore)
		if l == nil || slices.ContainsFunc(t.messages, func(m traffic.Message) bool {
			return m.To == node && m.Snapshot() && m.Sent <= l.at && l.at-m.Sent <= 2*recent
		}) {
			continue
		}
		t.add(important+involved, Step{At: l.at, Member: node, Kind: Snapshot, Says: fmt.Sprintf("%s logs this about restoring a snapshot:", node), Quote: l.text()})
	}
}

// exits adds the last time before the symptom that each member exited without being asked to.
func (t *teller) exits() {
	for _, e := range t.h.Evidence {
		for _, exit := range slices.Backward(e.Exits) {
			if exit.At < t.at {
				t.add(t.weigh(important, 0, e.Node), Step{At: exit.At, Member: e.Node, Kind: State, Says: fmt.Sprintf("%s exits by itself.", e.Node), Quote: exit.Status})
				break
			}
		}
	}
}

// warning adds the accused member's last warning, if that came shortly before the symptom. One that it logs all the time says little.
// In a run that was shrunk, the steps that are left say more, unless the member has crashed or is stuck.
func (t *teller) warning() {
	if len(t.members) == 0 || t.shrunk() && len(t.y.Finding.Log) == 0 {
		return
	}
	node := t.members[0]
	l := t.lastLine(node, max(t.start, t.at-2*recent), t.at, func(l *line) bool { return l.alarming() && !t.routine(node, l) })
	if l == nil || slices.ContainsFunc(t.candidates, func(c candidate) bool { return c.Quote == l.text() }) {
		return
	}
	t.add(useful, Step{At: l.at, Member: node, Kind: Logged, Says: fmt.Sprintf("%s logs a warning or an error:", node), Quote: l.text()})
}

// background adds the load, and what the members last said about themselves.
func (t *teller) background() {
	meta := &t.h.Meta
	s := Step{At: t.start, Kind: Load, Says: fmt.Sprintf("The %s workload starts on %s.", meta.Workload, count(len(meta.Nodes), "member"))}
	if !slices.ContainsFunc(t.h.Faults, func(f history.Fault) bool { return !f.Beside && f.Start <= t.at }) {
		s.Notes = []string{"No fault was injected before the first symptom."}
	}
	if s.Notes = append(s.Notes, t.added()...); t.start <= t.at {
		t.add(essential, s)
	}
	if meta.LoadEnd > 0 && meta.LoadEnd < t.shown {
		t.add(useful, Step{At: meta.LoadEnd, Kind: Load, Says: "The load ends."})
	}
	statuses, asked := t.h.StatusesBetween(0, t.at), map[history.NodeID]bool{}
	for _, node := range slices.Concat(t.members, meta.Nodes) {
		for _, status := range slices.Backward(statuses) {
			if status.Node == node && status.Up && status.Applied > 0 && !asked[node] {
				says := fmt.Sprintf("%s reports that it has applied the log up to entry %d.", node, status.Applied)
				t.add(filler, Step{At: status.At, Member: node, Kind: State, Says: says})
				break
			}
		}
		asked[node] = true
	}
}
