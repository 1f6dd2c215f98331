package workloads

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
)

// lock takes locks, holds them for a while, and releases them. With outlast, a holder keeps its lock until the leases of the waiting
// clients have ended. With persist, it does the same, and clients that give up waiting keep their leases.
var lock = Workload{
	Name:   "lock",
	Doc:    "clients acquire, hold, and release locks",
	Prefix: "lock/",
	Params: Params{TTL: 5, Hold: 50 * time.Millisecond, Mix: map[string]int{"release": 100, "outlast": 0, "persist": 0}},
	Closed: true,
	Requests: requests{
		always:    {history.Grant, history.Lock, history.Unlock, history.Revoke},
		"outlast": {history.KeepAlive},
		"persist": {history.KeepAlive, history.Range},
	},
	Settings: []string{locksSetting},
	New: func(p Params, worker int, _ any, rng *rand.Rand) Generator {
		g := newLocker(p, worker, rng)
		g.name = fmt.Sprintf("lock/%d", p.lockOf(worker))
		mix := p.chooser()
		g.inside = func(history.Op) history.Request {
			if (p.Uses("outlast") || p.Uses("persist")) && mix.pick(rng) != "release" {
				return g.outlast(g.unlock)
			}
			return g.pause(g.Hold, g.unlock)
		}
		return g.next
	},
}

// lockOf returns the number of the lock for which a worker competes. Consecutive workers share one; see group.
func (p Params) lockOf(worker int) int {
	if p.Locks == 0 {
		return group(worker, 3)
	}
	return worker * p.Locks / p.Workers
}

// LockSet reads and writes a set under a lock. This is unsafe by design: if a client is delayed for longer than its
// lease, it writes although another client has the lock, and an addition is lost. It shows that the checkers notice
// this.
var LockSet = Workload{
	Name:   "lock-set",
	Doc:    "a set behind a lock without fencing: unsafe by design",
	Traits: traits.Workload{Unsafe: true},
	Prefix: "lockset/",
	Params: Params{TTL: 2, Hold: 500 * time.Millisecond},
	Closed: true,
	Requests: requests{
		always: {history.Grant, history.Lock, history.Unlock, history.Revoke, history.Get, history.Put},
	},
	Settings: []string{consistencySetting},
	New: func(p Params, worker int, _ any, rng *rand.Rand) Generator {
		return newLockedSet(p, worker, rng, "lockset/").next
	},
}

// LockEtcdSet writes the same set only if the lock is still held. With fencing, each acquisition has its own lease, and
// the condition checks the create revision of the lock's key. Without it, the condition only checks that the key
// exists, and the lease is used again. A delayed write may then find the key of a later acquisition.
var LockEtcdSet = Workload{
	Name:   "lock-etcd-set",
	Doc:    "a set behind a lock, written only while the lock's key exists",
	Traits: traits.Workload{UnsafeOperations: []string{"exists"}},
	Prefix: "locketcdset/",
	Params: Params{TTL: 2, Hold: 500 * time.Millisecond, Mix: map[string]int{"fenced": 100, "exists": 0}},
	Closed: true,
	Requests: requests{
		always:   {history.Grant, history.Lock, history.Unlock, history.Revoke, history.Get, history.Txn},
		"exists": {history.KeepAlive},
	},
	Settings: []string{consistencySetting},
	New: func(p Params, worker int, _ any, rng *rand.Rand) Generator {
		g := newLockedSet(p, worker, rng, "locketcdset/")
		g.guarded, g.mix = true, p.chooser()
		return g.next
	},
}

// locker takes a lock, does something, and releases it.
type locker struct {
	course
	name   string
	key    string // the lock's key while it is held
	inside func(history.Op) history.Request
	keep   bool // reuse the lease
}

func newLocker(p Params, worker int, rng *rand.Rand) *locker {
	g := &locker{course: newCourse(p, worker, rng)}
	g.state = g.start
	return g
}

func (g *locker) start(history.Op) history.Request { return g.begin(g.lock) }

func (g *locker) lock(last history.Op) history.Request {
	if !ok(last) {
		return g.pause(g.Hold, g.start)
	}
	g.lease = last.Result.Lease
	return g.take(last)
}

func (g *locker) take(history.Op) history.Request {
	g.state = g.taken
	return history.Request{Kind: history.Lock, Key: g.name, Lease: g.lease}
}

func (g *locker) taken(last history.Op) history.Request {
	if !ok(last) {
		return g.giveUp(g.name, g.start)
	}
	g.key = last.Result.Key
	return g.inside(last)
}

func (g *locker) unlock(history.Op) history.Request {
	g.state = g.unlocked
	return history.Request{Kind: history.Unlock, Key: g.key}
}

func (g *locker) unlocked(last history.Op) history.Request {
	if g.keep && ok(last) {
		g.state = g.again
		return history.Request{Kind: history.KeepAlive, Lease: g.lease}
	}
	return g.end(g.start)
}

func (g *locker) again(last history.Op) history.Request {
	if !ok(last) || last.Result.TTL <= 0 {
		return g.end(g.start)
	}
	return g.pause(g.Hold/4, g.take)
}

// lockedSet adds to a list under a lock: it reads, waits, and writes.
type lockedSet struct {
	*locker
	guarded bool
	mix     chooser
	list    string
	fence   history.Compare
	seen    view
}

// newLockedSet returns a worker that adds elements. One worker in four only reads.
func newLockedSet(p Params, worker int, rng *rand.Rand, name string) *lockedSet {
	g := &lockedSet{locker: newLocker(p, worker, rng), seen: view{}}
	g.name = fmt.Sprintf("%s%d/lock", name, group(worker, 4))
	g.list = fmt.Sprintf("%s%d/list", name, group(worker, 4))
	g.inside = g.enter
	if worker%4 == 3 {
		g.poll(g.Hold/4, g.withConsistency(get(g.list)))
	}
	return g
}

// enter first reads the lock's key, if the write needs it for its condition.
func (g *lockedSet) enter(last history.Op) history.Request {
	if !g.guarded {
		return g.read(last)
	}
	fenced := g.mix.pick(g.rng) != "exists"
	g.keep = !fenced
	g.fence = history.Compare{Key: g.key, Target: "version", Op: ">"}
	if !fenced {
		return g.read(last)
	}
	g.state = g.fencedOff
	return get(g.key)
}

func (g *lockedSet) fencedOff(last history.Op) history.Request {
	if !ok(last) || len(last.Result.KVs) == 0 {
		return g.unlock(last)
	}
	g.fence = history.Compare{Key: g.key, Target: "create", Op: "=", Number: last.Result.KVs[0].Create}
	return g.read(last)
}

func (g *lockedSet) read(history.Op) history.Request {
	g.state = g.think
	return get(g.list)
}

func (g *lockedSet) think(last history.Op) history.Request {
	if !ok(last) {
		return g.unlock(last)
	}
	g.seen.learn(last)
	return g.pause(g.Hold, g.write)
}

func (g *lockedSet) write(history.Op) history.Request {
	g.state = g.unlock
	req := put(g.list, g.seen.appended(g.list, g.values.number()))
	if !g.guarded {
		return req
	}
	return history.Request{
		Kind: history.Txn,
		If:   []history.Compare{g.fence},
		Then: []history.Request{req},
		Else: []history.Request{get(g.key), get(g.list)},
	}
}
