package keys

import (
	"context"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/linearizable"
	"github.com/whitewater-kv/whitewater/checker/verdict"
)

// ordered is the check "linearizable". The window does its steps, because "revisions" needs the order, too.
type ordered struct{ order *linearizable.Follower }

// Linearizable starts the check "linearizable".
func Linearizable(w *check.Window) check.Follower {
	o := &ordered{}
	o.order = w.Ordering(o)
	return o
}

func (*ordered) Step(context.Context, *check.Window) {}

func (o *ordered) Result(ctx context.Context, w *check.Window) verdict.Result {
	res, err := o.order.Result(ctx, w.Limits)
	w.Fail(ctx, err)
	res.Took = w.OrderTook
	return res
}
