package etcd

import (
	"cmp"
	"context"
	"fmt"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// join returns how another process opens clients of a running cluster.
func join(ways map[history.NodeID]cluster.Way) (func(context.Context, history.NodeID) (cluster.Client, error), error) {
	diallers := map[history.NodeID]*dialler{}
	var first *dialler
	for id, way := range ways {
		config, err := loadTLS(way.TLS)
		if err != nil {
			return nil, err
		}
		d := Access{TLS: config, User: way.User, Password: way.Password, Prefix: way.Prefix}.dialler(way.TLS != nil)
		first = cmp.Or(first, d)
		d.keys = first.keys // one login for each member and user
		diallers[id] = d
	}
	return func(ctx context.Context, id history.NodeID) (cluster.Client, error) {
		d := diallers[id]
		if d == nil {
			return nil, fmt.Errorf("dial %s: no such member", id)
		}
		return d.dial(ctx, id, ways[id].Endpoint, identity{})
	}, nil
}
