package chaos

import (
	"context"
	"errors"
	"math"
	"sync"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/history"
)

// Limits is the cluster.Limits lever. For the processor, Chaos Mesh starts other processes in the member's pod, which need it all the time.
type Limits struct {
	cluster.Limits // for other resources
	Mesh           *Mesh
	// Share returns what the member has had of the processors until now.
	Share func(context.Context, history.NodeID) (levers.Share, error)

	mu     sync.Mutex
	active map[history.NodeID]stress
}

// stress is a fault, and the member's share before.
type stress struct {
	running
	before levers.Share
}

// rivals returns a fault that starts so many other processes that the member gets about a share of a processor: 19 for each processor, for a twentieth.
func (l *Limits) rivals(id history.NodeID, processors int, share float64) fault {
	return fault{stressChaos, map[string]any{"mode": "all", "selector": l.Mesh.these([]history.NodeID{id}),
		"stressors": map[string]any{"cpu": map[string]any{"workers": int64(max(1, math.Round((1/share-1)*float64(processors)))), "load": int64(100)}}}}
}

// Limit implements cluster.Limits.
func (l *Limits) Limit(id history.NodeID, r cluster.Resource) error {
	if r.ProcessorShare() == 0 {
		return l.Limits.Limit(id, r)
	}
	before, err := l.share(id)
	if err != nil {
		return err
	}
	wanted := l.rivals(id, before.Processors, r.ProcessorShare())
	name, err := l.Mesh.start(context.Background(), wanted) // it has its own time limit
	if err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.active == nil {
		l.active = map[history.NodeID]stress{}
	}
	l.active[id] = stress{running{wanted, name}, before}
	return nil
}

func (l *Limits) share(id history.NodeID) (levers.Share, error) {
	ctx, cancel := context.WithTimeout(context.Background(), tryTimeout)
	defer cancel()
	return l.Share(ctx, id)
}

// Use implements cluster.Limits. A member that waited less than it ran wasn't limited.
func (l *Limits) Use(id history.NodeID, r cluster.Resource) (has, most uint64, err error) {
	if r != cluster.Processor {
		return l.Limits.Use(id, r)
	}
	l.mu.Lock()
	s, ok := l.active[id]
	l.mu.Unlock()
	if !ok {
		return 0, 0, nil
	}
	now, err := l.share(id)
	if err != nil || now.Replaced < s.before.Replaced || now.Waited-s.before.Waited < now.Ran-s.before.Ran { // less: it is another process
		return 0, 0, err
	}
	return now.Replaced - s.before.Replaced, 0, nil
}

// Lift implements cluster.Limits.
func (l *Limits) Lift(id history.NodeID) error {
	l.mu.Lock()
	s, ok := l.active[id]
	delete(l.active, id)
	l.mu.Unlock()
	err := l.Limits.Lift(id)
	if ok {
		err = errors.Join(err, l.Mesh.end(context.Background(), s.fault, s.name, healTimeout))
	}
	return err
}
