package member

import (
	"encoding/json"
	"slices"
	"strconv"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// Membership lists the members of a cluster.
type Membership struct {
	Peers []Peer
	// MostLearners is the highest number of learners that the cluster had at once. Its --max-learners was at least that.
	MostLearners int
}

// Peer is a member of a cluster.
type Peer struct {
	ID      uint64
	URLs    []string // the current ones, followed by former ones that the database still has
	Learner bool
	Started bool // false if it was added, but has never announced its name
	// Promoting says that it is only a voter by a promotion that the database doesn't contain yet, and that may never be committed.
	Promoting bool
}

// peerIn reads the JSON form of a member. It ignores whether that says learner: etcd 3.5.1 to 3.5.19 don't update it at a promotion.
func peerIn(id uint64, text []byte) Peer {
	var m struct {
		Name     string
		PeerURLs []string
	}
	_ = json.Unmarshal(text, &m) // if it is damaged, the member reports that when it starts
	return Peer{ID: id, URLs: m.PeerURLs, Started: m.Name != ""}
}

// Peer returns the member with an ID, or nil.
func (m *Membership) Peer(id uint64) *Peer {
	if i := slices.IndexFunc(m.Peers, func(p Peer) bool { return p.ID == id }); i >= 0 {
		return &m.Peers[i]
	}
	return nil
}

// membershipAfter follows the configuration changes of a log from a Raft snapshot on; start may be nil. Neither the log nor the database is
// enough alone. The log includes changes that were refused, and the database may lack the latest ones, or keep members from before a restore.
func membershipAfter(start *raftpb.Snapshot, changes []*raftpb.Entry, d Database) (m Membership, err error) {
	var store struct{ Root v2Node }
	_ = json.Unmarshal(start.GetData(), &store) // without a v2 store, the database has the URLs
	state := start.GetMetadata().GetConfState()
	for _, id := range slices.Concat(state.GetVoters(), state.GetLearners()) {
		p := peerIn(id, store.Root.raftAttributes(id))
		if len(p.URLs) == 0 {
			p.URLs = d.peers[id].URLs
		}
		m.add(p, slices.Contains(state.GetLearners(), id), d)
	}
	for _, e := range changes {
		var change raftpb.ConfChange
		if err := proto.Unmarshal(e.GetData(), &change); err != nil {
			return m, err
		}
		m.apply(&change, e.GetIndex() > d.applied, d)
	}
	m.Peers = slices.DeleteFunc(m.Peers, func(p Peer) bool { return d.removed[p.ID] })
	for i := range m.Peers {
		p := &m.Peers[i]
		for _, url := range d.peers[p.ID].URLs {
			if !slices.Contains(p.URLs, url) && !m.inUse(Peer{ID: p.ID, URLs: []string{url}}) {
				p.URLs = append(p.URLs, url)
			}
		}
	}
	return m, nil
}

// v2Node is a node of the v2 store, which is the data of a Raft snapshot. Before 3.6, etcd takes its members from there.
type v2Node struct {
	Children map[string]v2Node
	Value    string
}

func (n v2Node) raftAttributes(id uint64) []byte {
	return []byte(n.Children["0"].Children["members"].Children[strconv.FormatUint(id, 16)].Children["raftAttributes"].Value)
}

// apply carries out a change unless etcd refuses it. For a pending change, which the database doesn't contain yet, it follows etcd's rules.
// For any other, the database shows what etcd decided.
func (m *Membership) apply(change *raftpb.ConfChange, pending bool, d Database) {
	id, learner := change.GetNodeId(), change.GetType() == raftpb.ConfChangeAddLearnerNode
	proposed, existing := peerIn(id, change.GetContext()), m.Peer(id)
	switch {
	case change.GetType() == raftpb.ConfChangeRemoveNode:
		m.Peers = slices.DeleteFunc(m.Peers, func(p Peer) bool { return p.ID == id })
	case change.GetType() == raftpb.ConfChangeUpdateNode:
		if existing != nil && !m.inUse(proposed) { // even if it isn't pending: etcd 3.5.19 leaves the old URLs in the database
			existing.URLs = proposed.URLs
		}
	case promotes(change):
		if existing != nil && existing.Learner {
			existing.Learner, existing.Promoting = false, pending
		}
	case existing == nil:
		_, stored := d.peers[id]
		allowed := !m.inUse(proposed) && (!learner || m.learners() < max(1, m.MostLearners))
		if stored || d.removed[id] || pending && allowed {
			m.add(proposed, learner, d)
		}
	}
}

func (m *Membership) add(p Peer, learner bool, d Database) {
	p.Learner, p.Started = learner, p.Started || d.peers[p.ID].Started
	m.Peers = append(m.Peers, p)
	m.MostLearners = max(m.MostLearners, m.learners())
}

func (m *Membership) learners() (n int) {
	for _, p := range m.Peers {
		if p.Learner {
			n++
		}
	}
	return n
}

// inUse reports whether another member has one of p's URLs.
func (m *Membership) inUse(p Peer) bool {
	return slices.ContainsFunc(m.Peers, func(other Peer) bool {
		return other.ID != p.ID && slices.ContainsFunc(other.URLs, func(url string) bool { return slices.Contains(p.URLs, url) })
	})
}

func promotes(change *raftpb.ConfChange) bool {
	var context struct{ IsPromote bool }
	return json.Unmarshal(change.GetContext(), &context) == nil && context.IsPromote
}
