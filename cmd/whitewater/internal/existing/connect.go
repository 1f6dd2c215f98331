package existing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"sync"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/etcd"
	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/followup"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/storebudget"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// connectToRead connects to an existing cluster, of which only keys with the access's prefix are read.
func (e *Cluster) connectToRead(ctx context.Context, access etcd.Access, spec cluster.Spec, keys scenarios.Keys) (*cluster.Cluster, error) {
	c, err := etcd.Connect(ctx, access, spec)
	if err != nil {
		return nil, err
	}
	if c.Prefix = access.Prefix; keys.Key == "" {
		return c, nil
	}
	res, err := ask(ctx, c, history.Request{Kind: history.Range, Key: keys.Key, End: cmp.Or(keys.RangeEnd, keys.Key+"\x00"), CountOnly: true, Serializable: true})
	if err == nil && res.Count == 0 {
		e.Note(fmt.Sprintf("the reads of %q found nothing: the cluster had no such key", keys.Key))
	}
	return c, nil // if the member refuses, the load shows that
}

// borrow connects to an existing cluster, for as long as a benchmark takes. What it takes to clean up there is
// written down first.
func (e *Cluster) borrow(ctx context.Context, access etcd.Access, spec cluster.Spec) (*cluster.Cluster, error) {
	c, err := etcd.Connect(ctx, access, spec)
	if refusal, ok := errors.AsType[*cluster.EnvironmentError](err); ok && strings.HasSuffix(refusal.Err.Error(), "permission denied") {
		refusal.Hint = permitted
	}
	if err != nil {
		return nil, err
	}
	l := &Loan{access: access, run: spec.Dir, own: spec.Own, err: e.Log}
	id, err := vacant(ctx, c, filepath.Dir(filepath.Dir(spec.Dir)))
	l.remove = func(ctx context.Context) error {
		sweep := func() (bool, error) {
			removed, _, err := etcd.Remove(ctx, access, etcd.Leftover{Cluster: id, Mark: markOf(l.run), Leases: l.requestedLeases()})
			return removed > 0, err
		}
		if _, err := sweep(); err != nil {
			return err
		}
		stalled := func() bool {
			return anyStalled(ctx, c.Nodes, func(ctx context.Context, node history.NodeID) { _, _ = c.Capacity(ctx, node) })
		}
		return l.budget.AwaitLateWrites(ctx, stalled, sweep)
	}
	if err == nil {
		err = e.begin(ctx, l, c, Debt{Cluster: id})
	}
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	dial := c.Dial
	c.Dial = func(ctx context.Context, node history.NodeID) (cluster.Client, error) {
		client, err := dial(ctx, node)
		if err != nil {
			return nil, err
		}
		return &tenant{client, l}, nil
	}
	return c, nil
}

// begin records a debt before the first write, and has the cluster repay it when it is closed.
func (e *Cluster) begin(ctx context.Context, l *Loan, c *cluster.Cluster, d Debt) error {
	l.budget = storebudget.From(ctx)
	d.Rate = l.budget.Rate()
	if err := l.note(e, d); err != nil {
		return err
	}
	c.Prefix = Prefix
	end := c.Close
	repay := sync.OnceValue(func() error { return l.Repay(context.WithoutCancel(ctx)) })
	c.CleanUp = func() { _ = repay() } // Close returns the error
	c.Close = func() error { return errors.Join(repay(), end()) }
	e.Borrowed(l)
	return nil
}

// vacant makes sure that there is nothing where the benchmark will write, and returns the cluster's ID.
func vacant(ctx context.Context, c *cluster.Cluster, root string) (id uint64, err error) {
	res, err := ask(ctx, c, history.Request{Kind: history.Range, Key: Prefix, End: "b0", Limit: 1})
	if err != nil || res.Count == 0 {
		return res.Header.Cluster, err
	}
	hint := "whitewater did not write them; remove them first, or measure another cluster"
	if run, running := leftBy(root, res.KVs[0].Value); running {
		hint = fmt.Sprintf("run %s is still running there: wait until it has finished", run)
	} else if run != "" {
		hint = fmt.Sprintf("run %s left them: %s cleanup%s removes them", run, followup.Invocation(), followup.StoreOption(root))
	}
	return 0, &cluster.EnvironmentError{Doing: "look for keys that start with " + Prefix, Err: fmt.Errorf("found %d", res.Count), Hint: hint}
}

// permitted is all that a benchmark's user must be allowed to do.
const permitted = "the user must be allowed to read and write keys that start with " + Prefix

// ask sends one request through a member: again if the member no longer knew the token, because then it did nothing.
func ask(ctx context.Context, c *cluster.Cluster, req history.Request) (history.Result, error) {
	node := c.Nodes[0]
	client, err := c.Dial(ctx, node)
	if err != nil {
		return history.Result{}, err
	}
	res := client.Do(ctx, req)
	if res.Outcome == history.Fail && strings.HasSuffix(res.Error, " token") {
		res = client.Do(ctx, req)
	}
	err = client.Close()
	if res.Outcome != history.OK {
		refusal := &cluster.EnvironmentError{Doing: fmt.Sprintf("%s at %s", strings.TrimSpace(req.String()), c.Endpoints[node]), Err: errors.New(res.Error)}
		if res.Error == history.PermissionDenied {
			refusal.Hint = permitted
		}
		err = errors.Join(refusal, err)
	}
	return res, err
}
