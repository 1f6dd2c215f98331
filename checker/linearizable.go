package checker

import (
	"context"

	"github.com/whitewater-kv/whitewater/checker/linearizable"
)

// ordered is the check "linearizable". The window does its steps, because "revisions" needs the order, too.
type ordered struct{ order *linearizable.Follower }

func followLinearizable(w *window) follower { return &ordered{w.ordering()} }

func (*ordered) step(context.Context, *window) {}

func (o *ordered) result(ctx context.Context, w *window) Result {
	res, err := o.order.Result(ctx, w.lim)
	w.fail(ctx, err)
	res.Took = w.orderTook
	return res
}

// usesOrder reports whether a check misses what the order misses.
func usesOrder(f follower) bool {
	switch f.(type) {
	case *ordered, *revisions:
		return true
	}
	return false
}
