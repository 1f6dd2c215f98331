package workloads

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// election has candidates that campaign, proclaim values while they lead, and resign or revoke their lease. With outlast,
// a leader stays until the leases of the waiting candidates have ended. With observe, it resigns and waits for the next one.
// With persist, it stays as long, and candidates that give up waiting keep their leases. One worker in four only asks who leads.
var election = Workload{
	Name:   "election",
	Doc:    "candidates campaign, proclaim and resign; observers ask who leads",
	Prefix: "election/",
	Params: Params{TTL: 5, Hold: 50 * time.Millisecond, Mix: map[string]int{"resign": 70, "revoke": 30, "outlast": 0, "observe": 0, "persist": 0}},
	Closed: true,
	Requests: requests{
		always:    {history.Grant, history.Campaign, history.Proclaim, history.Leader, history.Revoke},
		"resign":  {history.Resign},
		"observe": {history.Resign},
		"outlast": {history.KeepAlive, history.Resign},
		"persist": {history.KeepAlive, history.Resign, history.Range},
	},
	Settings: []string{valSizeSetting},
	New: func(p Params, worker int, _ any, rng *rand.Rand) Generator {
		g := &candidate{course: newCourse(p, worker, rng), mix: p.chooser(), name: fmt.Sprintf("election/%d", group(worker, 4))}
		g.state = g.start
		if worker%4 == 3 {
			g.poll(g.Hold, history.Request{Kind: history.Leader, Key: g.name})
		}
		return g.next
	},
}

type candidate struct {
	course
	mix    chooser
	name   string
	leader *history.LeaderKey
	left   int // remaining proclamations
}

func (g *candidate) start(history.Op) history.Request { return g.begin(g.campaign) }

func (g *candidate) campaign(last history.Op) history.Request {
	if !ok(last) {
		return g.pause(g.Hold, g.start)
	}
	g.lease = last.Result.Lease
	g.state = g.elected
	return history.Request{Kind: history.Campaign, Key: g.name, Value: g.values.next(), Lease: g.lease}
}

func (g *candidate) elected(last history.Op) history.Request {
	if !ok(last) || last.Result.Leader == nil {
		return g.giveUp(g.name, g.start)
	}
	g.leader, g.left = last.Result.Leader, 1+g.rng.IntN(3)
	return g.pause(g.Hold, g.govern)
}

// govern proclaims again, or resigns.
func (g *candidate) govern(history.Op) history.Request {
	if g.left--; g.left >= 0 {
		g.state = g.proclaimed
		return history.Request{Kind: history.Proclaim, Leader: g.leader, Value: g.values.next()}
	}
	switch g.mix.pick(g.rng) {
	case "revoke":
		return g.end(g.start)
	case "observe":
		g.state = g.awaitNext
		return history.Request{Kind: history.Resign, Leader: g.leader}
	case "outlast", "persist":
		return g.outlast(g.resign)
	}
	return g.resign(history.Op{})
}

func (g *candidate) resign(history.Op) history.Request {
	g.state = g.resigned
	return history.Request{Kind: history.Resign, Leader: g.leader}
}

// proclaimed continues only after a success, because otherwise the worker may have lost the leadership.
func (g *candidate) proclaimed(last history.Op) history.Request {
	if !ok(last) {
		return g.end(g.start)
	}
	return g.pause(g.Hold, g.govern)
}

// awaitNext waits until another candidate leads.
func (g *candidate) awaitNext(history.Op) history.Request {
	g.state = g.resigned
	return history.Request{Kind: history.Leader, Key: g.name, Options: &history.Options{Stream: true}}
}

func (g *candidate) resigned(history.Op) history.Request { return g.end(g.start) }
