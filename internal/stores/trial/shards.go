package trial

import (
	"context"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
)

// findShards has clients route by slot if the store is a Redis Cluster. A launched store is only asked if it has redirected a request,
// because an unknown command crashes some servers that imitate Redis.
func (t *trial) findShards(ctx context.Context) error {
	if !t.api.Is(described.Redis) || !t.Running && !t.moved || t.Reach == nil {
		return nil
	}
	way, err := t.Reach(t.Nodes[0])
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, max(requestTimeout, t.Timeout))
	defer cancel()
	sharded, err := t.BuiltIn.FindShards(ctx, t.Nodes[0], way)
	if err != nil && t.Running {
		return &cluster.EnvironmentError{Doing: "connect to " + way.Endpoint, Err: err, Hint: "pass those addresses in --endpoints"}
	}
	if sharded {
		t.Route.Owner = t.BuiltIn.Owner
		t.Notes = append(t.Notes, "the store is a Redis Cluster, so each request went to the owner of its key's slot")
	}
	return nil
}
