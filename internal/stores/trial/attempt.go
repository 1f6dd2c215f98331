package trial

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
)

// attempt is one request with its answer.
type attempt struct {
	node history.NodeID
	history.Result
	described.Trace
}

// answerer returns the member that has answered. A client program may have gone to another one than it was given.
func (a attempt) answerer() history.NodeID { return cmp.Or(a.By, a.node) }

// repeat asks some members in turn until an answer is good. If none is, it returns the most telling of the last round.
func (t *trial) repeat(ctx context.Context, nodes []history.NodeID, r history.Request, patience time.Duration,
	good func(attempt) bool) (last attempt, ok bool) {
	for began := time.Now(); ; {
		for i, node := range nodes {
			a := t.send(ctx, node, r)
			if good(a) {
				return a, true
			}
			if i == 0 || last.Outcome == history.Fail && (a.Outcome != history.Fail || a.Misfit) {
				last = a
			}
		}
		waited := time.Since(began) - 2*t.Election
		hopeless := last.Misfit || last.Denied && t.Running // a new cluster may not have its users yet
		if waited > patience || waited > misfitPatience && hopeless {
			return last, false
		}
		if waited > refusalPatience && time.Since(t.told) > spreadPatience {
			t.told = time.Now()
			t.Waiting(fmt.Sprintf("waiting: %s responds to %s with %s", last.node, last.Request, last.Answer))
		}
		if sleep.For(ctx, pause) != nil {
			return last, false
		}
	}
}

func (t *trial) send(ctx context.Context, node history.NodeID, r history.Request) attempt {
	a := attempt{node: node}
	a.Result = t.Budget.Send(described.Traced(ctx, &a.Trace), t.clients[node], r, max(requestTimeout, t.Timeout))
	t.moved = t.moved || strings.HasPrefix(a.Error, "MOVED ")
	if answered(a) {
		t.Revision = max(t.Revision, a.Header.Revision)
	}
	if a.Request == "" { // only built-in clients say what they have sent
		a.Request, a.Answer = r.String(), cmp.Or(a.Error, "ok")
		if answered(a) && r.Kind == history.Get {
			a.Answer = "absent"
		}
		if len(a.KVs) > 0 {
			a.Answer = fmt.Sprintf("%.100q", a.KVs[0].Value)
		}
	}
	return a
}

func (t *trial) leaderFirst() []history.NodeID {
	at := max(0, slices.Index(t.Nodes, t.Route.Leader))
	return slices.Concat(t.Nodes[at:], t.Nodes[:at])
}

func answered(a attempt) bool { return a.Outcome == history.OK }

// has returns whether a read has found a value; "" = none.
func has(value string) func(attempt) bool {
	return func(a attempt) bool {
		return answered(a) && (len(a.KVs) == 0 && value == "" || len(a.KVs) == 1 && a.KVs[0].Value == value)
	}
}

// shows is like has, but also knows the stores whose absent keys look like errors.
func (t *trial) shows(value string) func(attempt) bool {
	return func(a attempt) bool { return has(value)(a) || value == "" && t.blind && !answered(a) && a.Described }
}

// learn tells a built-in client that it has understood some answers rightly.
func (t *trial) learn(proved ...attempt) {
	for _, a := range proved {
		if t.BuiltIn != nil {
			t.BuiltIn.Learn(a.Trace)
		}
	}
}

func get(key string) history.Request { return history.Request{Kind: history.Get, Key: key} }

func put(key, value string) history.Request {
	return history.Request{Kind: history.Put, Key: key, Value: value}
}
