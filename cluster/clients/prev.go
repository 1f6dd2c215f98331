package clients

import (
	"context"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// prevFeature in offer.Supports says that answers to writes contain the pairs that were replaced.
const prevFeature = "prev"

// Dialler opens clients of a member.
type Dialler = func(context.Context, history.NodeID) (cluster.Client, error)

// Restrain returns dial with clients that tell no more than the program does. In a history, either all writes tell what they
// replaced or none: a missing pair means that the key was absent.
func (p Program) Restrain(dial Dialler) Dialler {
	if slices.Contains(p.Supports, prevFeature) {
		return dial
	}
	return func(ctx context.Context, node history.NodeID) (cluster.Client, error) {
		client, err := dial(ctx, node)
		if err != nil {
			return nil, err
		}
		return taciturn{client}, nil
	}
}

// taciturn is a client that doesn't tell what its writes replaced.
type taciturn struct{ cluster.Client }

func (c taciturn) Do(ctx context.Context, r history.Request) history.Result {
	return withoutPrev(c.Client.Do(ctx, r))
}

func withoutPrev(res history.Result) history.Result {
	res.Prev = nil
	for i := range res.Responses {
		res.Responses[i] = withoutPrev(res.Responses[i])
	}
	return res
}
