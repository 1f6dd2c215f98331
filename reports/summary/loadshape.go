package summary

import (
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

// lockTally counts the locks of a load, and measures for how long clients held them. A rate of acquisitions means little without both.
type lockTally struct {
	names    map[string]bool
	acquired map[history.Process]time.Duration // when each holder got its lock
	held     time.Duration                     // in total
	releases int
}

func (t *lockTally) add(op *history.Op) {
	switch op.Request.Kind {
	case history.Lock:
		if t.names == nil {
			t.names, t.acquired = map[string]bool{}, map[history.Process]time.Duration{}
		}
		t.names[op.Request.Key] = true
		if op.Result.Outcome == history.OK {
			t.acquired[op.Process] = op.Return
		}
	case history.Unlock:
		if since, holds := t.acquired[op.Process]; holds {
			t.held += op.Call - since
			t.releases++
			delete(t.acquired, op.Process)
		}
	}
}

func (t *lockTally) parts() (parts []string) {
	if len(t.names) > 0 {
		parts = append(parts, verdict.Count(len(t.names), "lock"))
	}
	if t.releases > 0 {
		parts = append(parts, "held for "+claims.ShowDuration(t.held/time.Duration(t.releases))+" on average")
	}
	return parts
}

// rangeTally counts the ranges of a load by what they ask for.
type rangeTally struct{ all, countOnly, keysOnly int }

func (t *rangeTally) add(req *history.Request) {
	for i := range req.Then {
		t.add(&req.Then[i])
	}
	if req.Kind != history.Range {
		return
	}
	t.all++
	if req.CountOnly {
		t.countOnly++
	} else if req.KeysOnly {
		t.keysOnly++
	}
}

func (t *rangeTally) parts() []string {
	switch {
	case t.all == 0:
		return nil
	case t.countOnly == t.all:
		return []string{"ranges only count keys"}
	case t.keysOnly == t.all:
		return []string{"ranges omit values"}
	}
	return nil
}
