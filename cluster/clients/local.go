package clients

import (
	"context"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
)

// DialLocal returns a client that takes each request for a read of its key from the member's own state. The program must support that.
func (p *Pool) DialLocal(ctx context.Context, node history.NodeID) (cluster.Client, error) {
	c, err := p.lend(ctx, node)
	if err != nil {
		return nil, err
	}
	return local{c}, nil
}

type local struct{ *lent }

func (l local) Do(ctx context.Context, r history.Request) history.Result {
	if l.builtIn != nil {
		return l.builtIn.Do(described.Locally(ctx), r)
	}
	return l.sendRead(ctx, r, cluster.AskLocalRead)
}
