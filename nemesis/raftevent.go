package nemesis

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strconv"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// These events are steps of Raft that show in any store, without knowing its protocol.
const (
	// OnNewLeader is the event of a step that waits until another member has become the leader.
	OnNewLeader = "new-leader"
	// OnAcknowledged is the event of a step of a storm that waits until a client's write has been acknowledged.
	OnAcknowledged = "acknowledged"
	// OnSaved is the event of a step that waits until a target has synced a file, and has then sent something to another member. It has
	// probably just made a promise. With "saved+2", the step strikes at the second sync of that member after this.
	OnSaved = "saved"
	// OnCandidate is like OnSaved, but no target has synced anything for a while, and the store doesn't serve. The member has probably begun
	// an election, so "candidate+1" mostly hits a new leader before it has sent its first entry.
	OnCandidate = "candidate"
	// OnVote is like OnSaved for the first target that follows such a candidate. It has probably just voted.
	OnVote = "vote"
)

var savedEvent = regexp.MustCompile(`^(` + OnSaved + `|` + OnCandidate + `|` + OnVote + `)(?:\+(\d{1,3}))?$`)

// AwaitsSave reports whether the step has the event OnSaved, OnCandidate, or OnVote.
func (s Step) AwaitsSave() bool { return savedEvent.MatchString(s.On) }

// Service tells a storm how the store serves its clients. Its methods must not block.
type Service interface {
	// Outage returns for how long no request has succeeded.
	Outage() time.Duration
	// NextWrite returns a channel that is closed when the next write is acknowledged.
	NextWrite() <-chan struct{}
}

// knownLeader returns the member that was last seen to lead, and a channel that is closed when another one is.
func (r *run) knownLeader() (history.NodeID, <-chan struct{}) {
	if r.Leader == nil {
		return "", nil
	}
	return r.Leader()
}

// awaitChange reports whether a channel is closed before some time.
func (r *run) awaitChange(ctx context.Context, changed <-chan struct{}, until time.Duration) bool {
	select {
	case <-changed:
		return true
	case <-time.After(until - r.Now()):
	case <-ctx.Done():
	}
	return false
}

// chooseAtNewLeader waits for a change of the leader, and then chooses a step's nodes.
func (r *run) chooseAtNewLeader(ctx context.Context, rng *rand.Rand, step Step, f *history.Fault) (Hit, error) {
	_, changed := r.knownLeader()
	came := r.awaitChange(ctx, changed, r.Now()+eventPatience*r.tempo)
	hit, err := r.choose(ctx, rng, step, f)
	if err != nil {
		return Hit{}, err
	}
	if !came {
		return r.withoutEvent(ctx, hit, f, fmt.Errorf("no new leader was seen within %v", eventPatience*r.tempo))
	}
	leader, _ := r.knownLeader()
	f.Evidence = append(f.Evidence, fmt.Sprintf("after %s had become the leader", leader))
	return hit, nil
}

// chooseAtAcknowledgment waits until a write has been acknowledged, and then chooses a step's nodes.
func (r *run) chooseAtAcknowledgment(ctx context.Context, rng *rand.Rand, step Step, f *history.Fault) (Hit, error) {
	if r.Service == nil || !r.awaitChange(ctx, r.Service.NextWrite(), r.Now()+eventPatience*r.tempo) {
		return Hit{}, fmt.Errorf("no write was acknowledged within %v", eventPatience*r.tempo)
	}
	f.Evidence = append(f.Evidence, "after a write had been acknowledged")
	return r.choose(ctx, rng, step, f)
}

// chooseAtSave chooses a step's nodes, and returns the first of them that has saved something and sent a message.
func (r *run) chooseAtSave(ctx context.Context, rng *rand.Rand, step Step, f *history.Fault) (Hit, error) {
	if r.c.Traps == nil {
		return Hit{}, errNoTraps
	}
	if r.c.Network == nil {
		return Hit{}, errors.New("not possible on this cluster: Whitewater can't observe what its members send")
	}
	hit, err := r.choose(ctx, rng, step, f)
	if err != nil {
		return Hit{}, err
	}
	waiting, cancel := context.WithTimeout(ctx, eventPatience*r.tempo)
	defer cancel()
	parts := savedEvent.FindStringSubmatch(step.On)
	later, _ := strconv.Atoi(parts[2]) // 0 without a number
	node, err := r.awaitSave(waiting, hit.Nodes, parts[1])
	evidence := fmt.Sprintf("after %s had persisted data and sent a message", node)
	for i := 1; i <= later && node != ""; i++ {
		node, hit.caught, err = catchFirst(waiting, r.c, []history.NodeID{node}, levers.Trap{Choice: anySync{}})
		if hit.caught != nil && i < later {
			hit.caught.Release()
		}
	}
	switch {
	case node == "" && waiting.Err() == nil:
		return Hit{}, err
	case node == "":
		return r.withoutEvent(ctx, hit, f, fmt.Errorf("%s didn't reach the event %s within %v", join(hit.Nodes), step.On, eventPatience*r.tempo))
	case hit.caught != nil:
		evidence += ", and before it could " + hit.caught.What
	}
	hit.Nodes, hit.Others = []history.NodeID{node}, others(r.c.Nodes, []history.NodeID{node})
	f.Evidence = append(f.Evidence, evidence)
	return hit, nil
}

// awaitSave returns the first of some members whose sync is an event, after it has sent something to another one. It returns "" if ctx
// ends first.
func (r *run) awaitSave(ctx context.Context, nodes []history.NodeID, event string) (history.NodeID, error) {
	const sentEvery = time.Millisecond // how often the member's links are looked at
	silence := r.tempo / 3
	var candidate history.NodeID
	for last := -silence; ; last = r.Now() {
		node, caught, err := catchFirst(ctx, r.c, nodes, levers.Trap{Choice: anySync{}})
		if caught == nil {
			return "", err
		}
		outgoing := between(r.c.Nodes, func(from, _ history.NodeID) bool { return from == node })
		sent := carried(r.c.Network, outgoing)
		caught.Release()
		switch {
		case r.Service != nil && r.Service.Outage() < silence:
			candidate = ""
		case r.Now()-last >= silence:
			candidate = node
		}
		if event != OnSaved && (candidate == "" || (node == candidate) != (event == OnCandidate)) {
			continue
		}
		if err := sleep.Until(ctx, sentEvery, func() bool { return carried(r.c.Network, outgoing) != sent }); err != nil {
			return "", err
		}
		return node, nil
	}
}

// anySync is a levers.Choice of the next sync.
type anySync struct{}

func (anySync) Chooses(operation, _ string) bool { return operation == "sync" }
