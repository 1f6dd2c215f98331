package workloads

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// lease has keys under leases, which are kept alive for a while and then revoked or left to expire while their owner
// watches. Every third worker only reads.
var lease = Workload{
	Name:   "lease",
	Doc:    "keys under leases: kept alive, revoked, left to expire",
	Prefix: "lease/",
	Params: Params{TTL: 2, Mix: map[string]int{"revoke": 50, "crash": 50}},
	Closed: true,
	Requests: requests{
		always:   {history.Grant, history.Put, history.KeepAlive, history.TimeToLive, history.Get, history.Range},
		"revoke": {history.Revoke},
	},
	Settings: []string{valSizeSetting, consistencySetting},
	New: func(p Params, worker int, _ any, rng *rand.Rand) Generator {
		t := newOwner(p, worker, rng)
		t.place = fmt.Sprintf("lease/%d", worker)
		if worker%3 == 2 {
			t.poll(lookupPause, p.withConsistency(prefix("lease/")))
		}
		return t.next
	},
	Watches: func(Params, history.NodeID, *rand.Rand) []history.Watch { return []history.Watch{watching("lease/")} },
}

// discovery has services that register under a lease, renew it, and leave or crash, and clients that look them up.
var discovery = Workload{
	Name:   "discovery",
	Doc:    "services register under a lease, renew, leave or crash; clients look them up and watch",
	Prefix: "svc/",
	Params: Params{Keys: 2, TTL: 2, Mix: map[string]int{"leave": 40, "revoke": 20, "crash": 40}},
	Closed: true,
	Requests: requests{
		always:   {history.Grant, history.Put, history.KeepAlive, history.TimeToLive, history.Get, history.Range},
		"leave":  {history.Delete, history.Revoke},
		"revoke": {history.Revoke},
	},
	Settings: []string{valSizeSetting, consistencySetting},
	New: func(p Params, worker int, _ any, rng *rand.Rand) Generator {
		t := newOwner(p, worker, rng)
		service := fmt.Sprintf("svc/s%d/", worker/3%p.Keys)
		t.place, t.renews = fmt.Sprintf("%si%d", service, worker), true
		if worker%3 == 2 {
			t.poll(lookupPause, p.withConsistency(prefix(service)))
		}
		return t.next
	},
	Watches: func(p Params, _ history.NodeID, _ *rand.Rand) (all []history.Watch) {
		for i := range p.Keys {
			all = append(all, watching(fmt.Sprintf("svc/s%d/", i)))
		}
		return all
	},
}

// lookupPause is the average time between two reads of a worker that only lists the owners' keys.
const lookupPause = 50 * time.Millisecond

// watching returns a watch of a prefix.
func watching(name string) history.Watch {
	return history.Watch{Key: name, End: history.PrefixEnd(name), PrevKV: true, Progress: true}
}

// owner registers keys under leases, one after the other.
type owner struct {
	course
	mix    chooser
	place  string
	renews bool // sometimes writes its key again
	lives  int
	beats  int // remaining keep-alives
	looks  int // remaining reads after a crash
	key    string
}

func newOwner(p Params, worker int, rng *rand.Rand) *owner {
	t := &owner{course: newCourse(p, worker, rng), mix: p.chooser()}
	t.state = t.start
	return t
}

func (t *owner) start(history.Op) history.Request { return t.begin(t.settle) }

// settle takes the lease from the answer and puts a new key under it.
func (t *owner) settle(last history.Op) history.Request {
	if !ok(last) {
		return t.wait(t.ttl()/10, t.start)
	}
	t.lives++
	t.lease, t.beats = last.Result.Lease, 1+t.rng.IntN(4)
	if t.rng.IntN(4) == 0 { // some leases outlive a fault
		t.beats *= 5
	}
	t.key = fmt.Sprintf("%s.%d", t.place, t.lives)
	t.state = t.live
	return t.register()
}

func (t *owner) register() history.Request { return putLeased(t.key, t.values.next(), t.lease) }

// live waits for the next keep-alive, or starts to leave or crash.
func (t *owner) live(history.Op) history.Request {
	if t.beats--; t.beats >= 0 {
		return t.wait(t.ttl()/3, t.beat)
	}
	switch t.mix.pick(t.rng) {
	case "leave":
		t.state = t.left
		return history.Request{Kind: history.Delete, Key: t.key}
	case "revoke":
		return t.end(t.gone)
	}
	t.looks = 12
	return t.crash(history.Op{})
}

func (t *owner) beat(history.Op) history.Request {
	t.state = t.look
	return history.Request{Kind: history.KeepAlive, Lease: t.lease}
}

// look reads the key or the lease, or writes the key again.
func (t *owner) look(last history.Op) history.Request {
	if ok(last) && last.Result.TTL <= 0 { // the keep-alive came too late
		return t.gone(last)
	}
	t.state = t.live
	switch n := t.rng.IntN(4); {
	case n == 0:
		return history.Request{Kind: history.TimeToLive, Lease: t.lease}
	case n == 1 && t.renews:
		return t.register()
	}
	return t.see()
}

// left revokes the lease after deleting the key.
func (t *owner) left(history.Op) history.Request { return t.end(t.gone) }

// gone reads the key once after it was removed.
func (t *owner) gone(history.Op) history.Request {
	t.state = t.start
	return t.see()
}

// crash stops renewing the lease and waits until the key is gone, for at most three times the time to live.
func (t *owner) crash(last history.Op) history.Request {
	vanished := last.Request.Key == t.key && ok(last) && len(last.Result.KVs) == 0
	if t.looks--; t.looks < 0 || vanished {
		return t.start(last)
	}
	return t.wait(t.ttl()/4, t.awaitEnd)
}

func (t *owner) awaitEnd(history.Op) history.Request {
	t.state = t.crash
	return t.see()
}

// see reads the owner's key.
func (t *owner) see() history.Request { return t.withConsistency(get(t.key)) }
