package final

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// rotation lets one member after the other lead. In a store whose leader answers all reads, only that shows each member's own copy of the data.
type rotation struct {
	*reading
	keys    []string
	clients map[history.NodeID]cluster.Client // each only asks its own member
	unread  []history.NodeID
	// visit uses a member while it leads, and reports whether that has worked.
	visit      func(context.Context, history.NodeID) bool
	tries      int  // how many elections it may cause
	byTransfer bool // otherwise, it forces them with faults
}

func (f *reading) newRotation(keys []string) *rotation {
	return &rotation{reading: f, keys: keys, clients: map[history.NodeID]cluster.Client{}, unread: slices.Clone(f.Cluster.Nodes)}
}

const (
	// triesPerMember limits the elections. Another member than the wanted one may win them.
	triesPerMember = 3
	// electionPatience is how long one of them may take, in multiples of history.Tempo.
	electionPatience = 8
)

// hidesCopies reports whether the run had a storm, and neither usual nor local reads show each member's own copy of the data.
func (f *reading) hidesCopies() bool {
	hidden := f.DialMember != nil && f.DialLocal == nil && !f.Cluster.StaleReads
	return f.Stormy && hidden && len(f.Cluster.Nodes) >= 3 && len(f.writtenKeys()) > 0
}

// rotates reports whether a rotation can read those copies.
func (f *reading) rotates() bool {
	return f.hidesCopies() && f.showsLeader() && f.deposingLever() != nil
}

// showsLeader reports whether anything shows which member leads.
func (f *reading) showsLeader() bool { return !f.Cluster.Leaderless || f.LeaderReads }

// deposingLever returns the lever that forces an election, or nil. The other members must be a quorum without the leader.
func (f *reading) deposingLever() *lever {
	if len(f.Cluster.Nodes) < 3 {
		return nil
	}
	return f.firstAllowed(&partition, &pause, &kill, &stop)
}

// readAsLeaders reads the keys from each member while it leads, if that is needed. It records the members for which that isn't possible,
// and reads the keys through those as usual.
func (f *reading) readAsLeaders(ctx context.Context) {
	if !f.hidesCopies() {
		return
	}
	r := f.newRotation(f.writtenKeys())
	r.visit, r.tries = r.readAll, triesPerMember*len(f.Cluster.Nodes)
	if f.rotates() {
		if err := r.run(ctx); err != nil {
			f.Log.Warn("read each member's own copy", "err", err)
		}
		f.finalReads(ctx, r.unread, false)
	}
	f.Rec.UpdateMeta(func(m *history.Meta) { m.Unread = r.unread })
	nodes := len(f.Cluster.Nodes)
	f.Rec.AddCoverage(history.Coverage{Check: "durable", Name: "replicas", Needed: nodes, Got: nodes - len(r.unread), Optional: len(r.unread) > 0,
		Gap: fmt.Sprintf("the final reads may not have checked the replica on %s; add local-read to the target file", verdict.NodeList(r.unread))})
}

func (r *rotation) run(ctx context.Context) error {
	for _, node := range r.Cluster.Nodes {
		client, err := r.Dialler(r.DialMember)(ctx, node)
		if err != nil {
			return err
		}
		defer client.Close()
		r.clients[node] = client
	}
	leader := r.awaitLeader(ctx, "")
	for tries := 0; leader != ""; tries++ {
		if slices.Contains(r.unread, leader) && r.visit(ctx, leader) {
			r.unread = slices.DeleteFunc(r.unread, func(n history.NodeID) bool { return n == leader })
			r.caughtUp[leader] = true
		}
		if len(r.unread) == 0 || tries == r.tries || !r.byTransfer && r.deposingLever() == nil {
			return nil
		}
		var err error
		if leader, err = r.depose(ctx, leader, r.unread[tries%len(r.unread)]); err != nil {
			return err
		}
	}
	return errors.New("no member became the leader")
}

// depose causes an election, and returns the new leader or "". Without transfers, it cuts the leader off from all members, and the others
// from all but the one that should follow it. In a run without partitions, it pauses or kills the leader.
func (r *rotation) depose(ctx context.Context, leader, next history.NodeID) (successor history.NodeID, err error) {
	if r.byTransfer {
		if next != leader {
			r.transfer(ctx, r.Status(ctx, leader), next)
		}
		return r.awaitLeader(ctx, ""), nil
	}
	fault := finalFault{lever: r.deposingLever(), purpose: history.ForcesElection, targets: []history.NodeID{leader}, leader: leader}
	if next != leader {
		fault.hub = next
	}
	err = r.during(ctx, fault, func() string {
		successor = r.awaitLeader(ctx, leader)
		return string(cmp.Or(successor, "no other member")) + " became the leader"
	})
	return successor, err
}

// awaitLeader returns the first member but one that serves a read as the leader, or "" if none does in time.
func (r *rotation) awaitLeader(ctx context.Context, except history.NodeID) (leader history.NodeID) {
	const perElection = 4
	ctx, cancel := context.WithTimeout(ctx, electionPatience*r.Tempo())
	defer cancel()
	var first sync.Once
	parallel.Do(r.Cluster.Nodes, func(_ int, node history.NodeID) {
		for node != except && ctx.Err() == nil {
			if r.leads(ctx, node) {
				first.Do(func() { leader = node })
				cancel()
			}
			_ = sleep.For(ctx, r.ElectionTimeout()/perElection)
		}
	})
	return leader
}

// leads reports whether a member answers a read itself, and doesn't name another leader. That read isn't part of the history.
func (r *rotation) leads(ctx context.Context, node history.NodeID) bool {
	if !r.Cluster.Leaderless && r.Status(ctx, node).Leader != node {
		return false
	}
	read := history.Request{Kind: history.Get, Key: cmp.Or(r.PresentKey, r.keys[0]), Serializable: r.Cluster.StaleReads}
	result := r.Ask(context.WithoutCancel(ctx), r.clients[node], read, max(r.ElectionTimeout(), time.Second))
	return result.Outcome == history.OK && (result.By == "" || result.By == node)
}

// readAll reads every key from one member, and reports whether it has answered all of them itself.
func (r *rotation) readAll(ctx context.Context, node history.NodeID) bool {
	readers := r.readersPerClient()
	complete := make([]bool, readers)
	var pending sync.WaitGroup
	for i := range readers {
		w := r.Sender(node, r.clients[node])
		pending.Go(func() {
			for k := i; k < len(r.keys); k += readers {
				r.Pace(ctx)
				op := w.Now(ctx, history.Final, history.Request{Kind: history.Get, Key: r.keys[k]})
				r.advance(ctx, &op.Result)
				if op.Result.Outcome != history.OK || op.Answerer() != node {
					return
				}
			}
			complete[i] = true
		})
	}
	pending.Wait()
	return !slices.Contains(complete, false)
}
