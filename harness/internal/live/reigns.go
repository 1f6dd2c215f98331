package live

import (
	"slices"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// Reigns follows who leads, by the members' statuses or by their answers to writes. The zero value knows no leader.
type Reigns struct {
	mu      sync.Mutex
	leader  history.Status // only its Node and Term
	claims  history.Succession
	proof   time.Duration    // when the newest write was sent that was acknowledged
	changed chan struct{}    // is closed when another leader is known; nil = nothing waits for that
	served  []*history.Reign // those that only the answers show
}

// mostReigns limits how many are recorded. A storm of an hour has about as many.
const mostReigns = 5000

// Current implements nemesis.Deps.Leader.
func (r *Reigns) Current() (history.NodeID, <-chan struct{}) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.changed == nil {
		r.changed = make(chan struct{})
	}
	return r.leader.Node, r.changed
}

// SeeStatus takes what a member has said about itself.
func (r *Reigns) SeeStatus(s *history.Status) {
	r.mu.Lock()
	defer r.mu.Unlock()
	elected := r.claims.See(s)
	current, term := r.claims.Current()
	switch {
	case elected:
		r.begin(s.Node, s.Term)
	case current != "" && current != r.leader.Node && term == 0: // the newer claim was withdrawn
		r.begin(current, 0)
	}
}

// seeWrite takes a write that was acknowledged, in a store where only the leader does that. A former leader's answer may come late.
func (r *Reigns) seeWrite(op *history.Op) {
	r.mu.Lock()
	defer r.mu.Unlock()
	node, late := op.Answerer(), op.Call < r.proof
	r.proof = max(r.proof, op.Call)
	if late || node == r.leader.Node {
		return
	}
	r.begin(node, 0)
	if len(r.served) < mostReigns {
		r.served = append(r.served, &history.Reign{At: op.Return, Node: node})
	}
}

// begin notes a new leader. r.mu is held.
func (r *Reigns) begin(node history.NodeID, term uint64) {
	r.leader.Node, r.leader.Term = node, term
	if r.changed != nil {
		close(r.changed)
		r.changed = nil
	}
}

// Describe adds what only the answers have shown to a history.
func (r *Reigns) Describe(m *history.Meta) {
	r.mu.Lock()
	defer r.mu.Unlock()
	m.Reigns = slices.Clone(r.served)
}
