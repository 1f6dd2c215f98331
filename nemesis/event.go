package nemesis

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// eventPatience is how long a step waits for its event. An election takes up to two timeouts, and etcd's are 1 s.
const eventPatience = 3 * time.Second

// Events lists the types of messages that a step can wait for.
func Events() []string { return slices.Clone(messageTypes) }

// checkEvent returns what is wrong with the event that a step waits for.
func (s Step) checkEvent() error {
	switch {
	case s.On == "":
		return nil
	case s.Beside:
		return errors.New("routine work can't wait for an event")
	case strings.HasPrefix(s.On, OnLog):
		_, err := parseLogEvent(s.On)
		return err
	case s.Target.proxied():
		return fmt.Errorf("%s can't wait for a message of %s: only members send Raft messages", s.Fault, s.Target)
	}
	_, err := parsePattern(s.On, nil)
	return err
}

// chooseAtEvent chooses a step's nodes, and returns as soon as the step's message from or to one of them arrives at its link.
func (r *run) chooseAtEvent(ctx context.Context, rng *rand.Rand, step Step, f *history.Fault) (Hit, error) {
	if r.c.Messages == nil {
		return Hit{}, fmt.Errorf("not possible on this cluster: it doesn't show its %s", Messages)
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
	_ = r.Until(waiting, r.Now()+eventPatience) // seen says why it returned
	end()
	mu.Lock()
	defer mu.Unlock()
	if seen == "" {
		return Hit{}, fmt.Errorf("no %s from or to %s within %v", step.On, join(hit.Nodes), eventPatience)
	}
	f.Evidence = append(f.Evidence, seen)
	hit.Leader, f.LeaderBefore, f.TermBefore = leader, leader, term
	return hit, nil
}
