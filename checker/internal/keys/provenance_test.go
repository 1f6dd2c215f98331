package keys

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// pendingAtEnd counts the values that need another pass.
type pendingAtEnd struct {
	*pastReads
	pending int
}

func (p *pendingAtEnd) Result(ctx context.Context, w *check.Window) verdict.Result {
	p.pending = len(p.values.pending)
	return p.pastReads.Result(ctx, w)
}

// Keys are written once, and read long afterwards. Only the value that nobody wrote has to be looked up.
func TestOldValuesAreNotPending(t *testing.T) {
	const keys = 300
	h := &history.History{Meta: history.Meta{Consistency: "s"}}
	for id := range 2 * keys {
		at, kv := time.Duration(id)*time.Millisecond, history.KV{Key: fmt.Sprint("k", id%keys), Value: fmt.Sprint("v", id%keys)}
		op := history.Op{ID: id, Node: "n1", Due: at, Call: at, Return: at + 1, Result: history.Result{Outcome: history.OK},
			Request: history.Request{Kind: history.Put, Key: kv.Key, Value: kv.Value}}
		if id >= keys {
			op.Request, op.Result.KVs = history.Request{Key: kv.Key, Serializable: true}, []history.KV{kv}
		}
		h.Ops = append(h.Ops, op)
	}
	h.Ops[keys+1].Result.KVs[0].Value = "v2"
	p := &pendingAtEnd{}
	start := func(w *check.Window) check.Follower {
		p.pastReads = Serializable(w).(*pastReads)
		return p
	}
	results, _, err := check.Follow(t.Context(), h.Pieces(8), []func(*check.Window) check.Follower{start}, verdict.Limits{}.OrDefaults(), check.Reading{})
	if err != nil {
		t.Fatal(err)
	}
	if p.pending != 1 || results[0].Verdict != verdict.Fail {
		t.Errorf("%d values were pending, and the verdict is %v: %s", p.pending, results[0].Verdict, results[0].Why)
	}
}
