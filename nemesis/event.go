package nemesis

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"

	"github.com/whitewater-kv/whitewater/history"
)

// OnFile begins the event of a power loss that strikes at an operation on a file. The end of the file's name follows, in
// which * stands for any characters: "file:.wal", "file:snap-*.tmp".
const OnFile = "file:"

// file returns the end of the name of the file at which the step strikes, or "".
func (s Step) file() string {
	if end, ok := strings.CutPrefix(s.On, OnFile); ok {
		return end
	}
	return ""
}

// waits reports whether the step waits for its event before it strikes. With OnFile, the disk does the waiting while the power fails.
func (s Step) waits() bool { return s.On != "" && s.file() == "" }

// chooser returns the function that chooses a step's nodes, and waits for its event.
func (r *run) chooser(s Step) func(context.Context, *rand.Rand, Step, *history.Fault) (Hit, error) {
	switch {
	case !s.waits():
		return r.choose
	case s.On == OnNewLeader:
		return r.chooseAtNewLeader
	case s.On == OnAcknowledged:
		return r.chooseAtAcknowledgment
	case s.AwaitsSave():
		return r.chooseAtSave
	case strings.HasPrefix(s.On, OnLog):
		return r.chooseAtLine
	case s.awaitsChange():
		return r.chooseAtChange
	case s.Trapped():
		return r.chooseAtCall
	}
	return r.chooseAtEvent
}

// withoutEvent decides what becomes of a step whose event didn't come.
func (r *run) withoutEvent(ctx context.Context, hit Hit, f *history.Fault, missed error) (Hit, error) {
	doomed := r.c.Doomed != nil && slices.Contains(hit.Nodes, r.c.Doomed()) // it was stopped before it could get to the event
	if !r.Insist && !doomed || ctx.Err() != nil {
		return Hit{}, missed
	}
	f.Unprompted, f.Evidence = true, append(f.Evidence, missed.Error()+", so it was injected anyway")
	return hit, nil
}

// Events lists the types of messages that a step can wait for.
func Events() []string { return slices.Clone(messageTypes) }

// checkEvent returns what is wrong with the event that a step waits for.
func (s Step) checkEvent() error {
	switch {
	case s.On == "":
		return nil
	case s.Beside:
		return errors.New("routine maintenance can't wait for an event")
	case s.On == OnNewLeader:
		return nil
	case s.On == OnAcknowledged && !s.Storm:
		return fmt.Errorf("%s: only a storm step can wait for this event", s.On)
	case s.On == OnAcknowledged, s.AwaitsSave() && !s.Target.proxied():
		return nil
	case strings.HasPrefix(s.On, OnLog):
		_, err := parseLogEvent(s.On)
		return err
	case s.awaitsChange():
		return s.checkChange()
	case s.Trapped():
		return s.checkTrap()
	case strings.HasPrefix(s.On, OnFile) && (s.Fault != powerLoss.Name || s.Shape == lyingSyncs || s.Shape == atName):
		return fmt.Errorf("%s: only %s can wait for a file, and not with the variant %s or %s", s.On, powerLoss.Name, atName, lyingSyncs)
	case strings.HasPrefix(s.On, OnFile):
		if s.file() == "" || strings.ContainsFunc(s.file(), breaksLine) {
			return fmt.Errorf(`%q: expected the end of a file's name without spaces, # or " after %s, such as %[2]s.wal`, s.On, OnFile)
		}
		return nil
	case s.Target.proxied():
		return fmt.Errorf("%s can't wait for a message from %s: only members send Raft messages", s.Fault, s.Target)
	}
	_, err := parsePattern(s.On, nil)
	return err
}

// chooseAtEvent chooses a step's nodes, and returns as soon as the step's message from or to one of them arrives at its link.
func (r *run) chooseAtEvent(ctx context.Context, rng *rand.Rand, step Step, f *history.Fault) (Hit, error) {
	if r.c.Messages == nil {
		return Hit{}, fmt.Errorf("not possible on this cluster: Whitewater can't observe its %s", Messages)
	}
	awaited, err := parsePattern(step.On, nil)
	if err != nil {
		return Hit{}, err
	}
	hit, err := r.choose(ctx, rng, step, f)
	if err != nil {
		return Hit{}, err
	}
	waiting, came := context.WithCancel(ctx)
	defer came()
	var mu sync.Mutex
	seen, leader, term := "", f.LeaderBefore, f.TermBefore
	end := r.c.Messages.Watch(func(m *history.Message, _ int64) bool {
		mu.Lock()
		defer mu.Unlock()
		if (m.Type == "App" || m.Type == "Heartbeat" || m.Type == "Snap") && m.Term >= term { // only leaders send these
			leader, term = m.From, m.Term
		}
		if seen == "" && slices.Contains(awaited.types, m.Type) && (slices.Contains(hit.Nodes, m.From) || slices.Contains(hit.Nodes, m.To)) {
			seen = fmt.Sprintf("at %s from %s to %s", m.Type, m.From, m.To)
			came()
		}
		return false
	})
	_ = r.Until(waiting, r.Now()+eventPatience*r.tempo) // seen says why it returned
	end()
	mu.Lock()
	defer mu.Unlock()
	hit.Leader, f.LeaderBefore, f.TermBefore = leader, leader, term
	if seen == "" {
		return r.withoutEvent(ctx, hit, f, fmt.Errorf("no %s from or to %s within %v", step.On, join(hit.Nodes), eventPatience*r.tempo))
	}
	f.Evidence = append(f.Evidence, seen)
	return hit, nil
}
