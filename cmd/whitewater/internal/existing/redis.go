package existing

import (
	"context"
	"errors"
	"fmt"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/keyprefix"
)

// inspectRedis has a cluster with Redis' protocol report its capacity, and finds out if it lacks the default delete. The cluster's Close
// ends the connections for that, which are outside of the budget, so that a busy load can't delay a measurement.
func (e *Cluster) inspectRedis(ctx context.Context, all *members, c *cluster.Cluster) (lacksDelete bool, err error) {
	api := all.store.Described
	clients, consoles := &described.Clients{API: api}, map[history.NodeID]described.RedisConsole{}
	for _, node := range all.nodes {
		way, err := all.reach(node)
		if err != nil {
			return false, err
		}
		console, err := clients.RedisConsole(node, way)
		if err != nil {
			return false, err
		}
		closeOthers := c.Close
		c.Close = func() error { return errors.Join(console.Close(), closeOthers()) }
		consoles[node] = console
	}
	capacity := func(ctx context.Context, node history.NodeID) (cluster.Capacity, error) {
		ctx, cancel := context.WithTimeout(ctx, connectTimeout)
		defer cancel()
		return consoles[node].Capacity(ctx)
	}
	first := all.nodes[0]
	doing := "ask " + c.Endpoints[first] + " for its memory limit"
	switch _, err := capacity(ctx, first); {
	case err == nil:
		c.Capacity = capacity
	case errors.Is(err, described.ErrNotLoggedIn): // the trial explains that
		return false, nil
	case !errors.Is(err, described.ErrInfoDenied) && !errors.Is(err, described.ErrNoInfo):
		return false, &cluster.EnvironmentError{Doing: doing, Err: err, Hint: "check that --endpoints names Redis servers, and whether they need TLS"}
	case e.Quota > 0:
	case errors.Is(err, described.ErrInfoDenied):
		return false, &cluster.EnvironmentError{Doing: doing, Err: fmt.Errorf("%w, so a benchmark might evict other clients' keys", err),
			Hint: "allow INFO, or pass the store's free memory as --quota; a benchmark then writes at most 5% of that"}
	default: // it is probably another store with Redis' protocol
		fmt.Fprintf(e.Log, "whitewater: warning: %v; pass its free memory as --quota, so that the benchmark can't fill it\n", err)
	}
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	return api.AssumesDelete && consoles[first].LacksDelete(ctx, keyprefix.New()), nil
}
