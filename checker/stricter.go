package checker

import (
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
)

// stricter adds to the findings in another tool's history that its own checker would accept them, where that is so.
func stricter(h *history.History, r *Result) {
	if !h.Meta.HasTrait(traits.Imported) || h.Meta.Workload != "" { // etcd's robustness tests are a workload, and as strict
		return
	}
	for i := range r.Counterexample {
		c := &r.Counterexample[i]
		why := c.Why
		switch {
		case r.Checker == "set" && c.Kind == broken.Stale:
			c.Why = fmt.Sprintf("%s; Jepsen's set checkers accept a stale read by default", why)
		case r.Checker == "linearizable" && readsNil(c.Ops):
			c.Why = fmt.Sprintf("%s; Knossos would accept a read of nil, which it treats as an unknown value", why)
		}
		if i == 0 {
			r.Why = strings.Replace(r.Why, why, c.Why, 1)
		}
	}
}

// readsNil reports whether operations are a register's writes and its reads of nothing.
func readsNil(ops []history.Op) bool {
	return slices.ContainsFunc(ops, func(op history.Op) bool { return op.Request.Kind == history.Get }) &&
		!slices.ContainsFunc(ops, func(op history.Op) bool {
			kind := op.Request.Kind
			return kind != history.Put && kind != history.CAS && (kind != history.Get || len(op.Result.KVs) > 0)
		})
}
