package clients

import (
	"context"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
)

// idle keeps programs that use the store in its strictest way for the next caller, because starting one takes a while.
type idle struct {
	mu      sync.Mutex
	clients map[history.NodeID][]*client
	asked   []*client // for questions and watches, which are never lent
}

// lent is a client that goes back when it is closed.
type lent struct{ *client }

// LeastFinalTimeout is the least time that a final read gets, however impatient the clients of the load are.
const LeastFinalTimeout = 2 * time.Second

// DialBest returns a client of one member that uses the store in its strictest way. Closing it keeps the program for the next caller;
// CloseIdle ends it.
func (c *Pool) DialBest(ctx context.Context, node history.NodeID) (cluster.Client, error) {
	l, err := c.lend(ctx, node)
	if err != nil {
		return nil, err
	}
	return l, nil
}

func (c *Pool) lend(ctx context.Context, node history.NodeID) (*lent, error) {
	c.idle.mu.Lock()
	waiting := c.idle.clients[node]
	if n := len(waiting); n > 0 {
		defer c.idle.mu.Unlock()
		c.idle.clients[node] = waiting[:n-1]
		return &lent{waiting[n-1]}, nil
	}
	c.idle.mu.Unlock()
	client, err := c.dial(ctx, node, c.Program.Best, max(c.Timeout, LeastFinalTimeout), false)
	if err != nil {
		return nil, err
	}
	return &lent{client}, nil
}

// Close implements cluster.Client.
func (l *lent) Close() error {
	to, node := &l.pool.idle, l.target.Node
	to.mu.Lock()
	defer to.mu.Unlock()
	if to.clients == nil {
		to.clients = map[history.NodeID][]*client{}
	}
	to.clients[node] = append(to.clients[node], l.client)
	return nil
}

// CloseIdle ends all programs that wait for a caller, and those for the driver and for watches.
func (c *Pool) CloseIdle() {
	c.idle.mu.Lock()
	defer c.idle.mu.Unlock()
	var all []*client
	for _, clients := range c.idle.clients {
		all = append(all, clients...)
	}
	parallel.Do(append(all, c.idle.asked...), func(_ int, client *client) { client.Close() })
	c.idle.clients, c.idle.asked = nil, nil
}
