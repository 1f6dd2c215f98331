package leases

import (
	"context"
	"fmt"
	"maps"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// discovery judges services that register under a lease (svc/…): an instance is listed from its registration until
// it leaves or its lease may have ended, as the check of leases says, and not once its leave was acknowledged.
type discovery struct {
	*tenancy
	lookups    int
	registered bool                   // some instance was, under a lease
	left       map[string]*history.Op // the last deletion of each instance
}

func isService(key string) bool { return strings.HasPrefix(key, servicePrefix) }

// Discovery starts the check "discovery".
func Discovery(w *check.Window) check.Follower {
	d := &discovery{left: map[string]*history.Op{}}
	d.tenancy = newTenancy("discovery", w, d, isService)
	return d
}

func (d *discovery) Step(ctx context.Context, w *check.Window) {
	for _, op := range w.Arrived {
		switch r := &op.Request; {
		case op.Result.Outcome != history.OK || !isService(r.Key):
		case r.Kind == history.Get || r.Kind == history.Range:
			d.lookups++
		case r.Kind == history.Delete && r.End == "":
			d.left[r.Key] = op
		}
	}
	d.step(ctx, w)
	d.afterLeaving(w.Due)
	d.registered = d.registered || len(d.keys) > 0
	if w.Past.Forgetting() {
		maps.DeleteFunc(d.left, func(key string, op *history.Op) bool {
			return op.Return < w.Until-leaseMemory && d.c.Changes[key] == nil
		})
	}
}

func (d *discovery) Result(context.Context, *check.Window) verdict.Result {
	if d.lookups == 0 && !d.registered {
		return check.NewFindings("discovery", d.History, d.w.Limits).Done(0, "", fmt.Sprintf("no key that begins with %q", servicePrefix))
	}
	return d.Done(d.lookups+d.count, fmt.Sprintf("%d lookups, %d removed instances: each was listed while its lease was kept alive, and none after it had left", d.lookups, d.ends), "")
}

// afterLeaving: after the deletion of an instance was acknowledged, no linearizable lookup shows it, unless it registered again.
func (d *discovery) afterLeaving(ops []*history.Op) {
	for _, op := range ops {
		if op.Result.Outcome != history.OK || len(d.left) == 0 {
			continue
		}
		verdict.EachAnswer(&op.Request, &op.Result, func(r *history.Request, res *history.Result) {
			for j := range res.KVs {
				kv := &res.KVs[j]
				gone := d.left[kv.Key]
				if gone != nil && !r.Serializable && r.Revision == 0 && gone.Return < op.Call && kv.Mod > 0 && kv.Mod < gone.Result.Header.Revision {
					d.Fail(verdict.OfOps(broken.ListedAfterLeaving, op.ID), fmt.Sprintf("op %d saw %s of revision %d, which left at revision %d",
						op.ID, kv.Key, kv.Mod, gone.Result.Header.Revision), []history.Op{*gone, *op})
				}
			}
		})
	}
}
