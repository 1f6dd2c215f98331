package workloads

import (
	"math/rand/v2"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// course is a worker that goes through a sequence of states. A state returns a request and sets the state that gets its
// result. After a pause, a state ignores the result.
type course struct {
	Params
	rng    *rand.Rand
	values writer
	state  func(last history.Op) history.Request
	lease  int64
}

func newCourse(p Params, worker int, rng *rand.Rand) course {
	return course{Params: p, rng: rng, values: p.writer(worker)}
}

func (c *course) next(last history.Op) (history.Request, bool) { return c.state(last), true }

func ok(op history.Op) bool { return op.Result.Outcome == history.OK }

// begin requests a lease. The next state must take it from the result.
func (c *course) begin(then func(history.Op) history.Request) history.Request {
	c.state = then
	return history.Request{Kind: history.Grant, TTL: c.TTL}
}

// end revokes the lease, which also removes keys that this worker isn't sure to own.
func (c *course) end(then func(history.Op) history.Request) history.Request {
	c.state = then
	return history.Request{Kind: history.Revoke, Lease: c.lease}
}

// outlast keeps the lease alive for longer than its time to live. Clients that wait for this one lose their leases in that time.
func (c *course) outlast(then func(history.Op) history.Request) history.Request {
	const renewals = 5 // each after a third of the time to live
	left := renewals
	var renew func(history.Op) history.Request
	renewed := func(last history.Op) history.Request {
		if !ok(last) || last.Result.TTL <= 0 {
			return then(last)
		}
		if left--; left == 0 {
			return c.wait(c.ttl()/3, then)
		}
		return c.wait(c.ttl()/3, renew)
	}
	renew = func(history.Op) history.Request {
		c.state = renewed
		return history.Request{Kind: history.KeepAlive, Lease: c.lease}
	}
	return renew(history.Op{})
}

// giveUp follows a request for a lock or a leadership that has failed. With the operation persist, the worker keeps its lease for a while, as
// a program does that uses one session for everything, and then looks at who is waiting. Revoking the lease would hide a key that was left.
func (c *course) giveUp(name string, then func(history.Op) history.Request) history.Request {
	if !c.Uses("persist") {
		return c.end(then)
	}
	look := func(history.Op) history.Request {
		c.state = func(history.Op) history.Request { return c.end(then) }
		return history.Request{Kind: history.Range, Key: name + "/", End: history.PrefixEnd(name + "/")}
	}
	c.state = func(history.Op) history.Request { return c.wait(1100*time.Millisecond, look) }
	return history.Request{Kind: history.KeepAlive, Lease: c.lease}
}

// poll makes the worker an observer, which only sends the same read again and again, each time after a pause of d on average.
func (c *course) poll(d time.Duration, read history.Request) {
	send := func(history.Op) history.Request {
		c.poll(d, read)
		return read
	}
	c.state = func(history.Op) history.Request { return c.pause(d, send) }
}

// pause waits for d on average, between 0 and 2d.
func (c *course) pause(d time.Duration, then func(history.Op) history.Request) history.Request {
	return c.wait(time.Duration(c.rng.Int64N(int64(2*d)+1)), then)
}

func (c *course) wait(d time.Duration, then func(history.Op) history.Request) history.Request {
	c.state = then
	return history.Request{Kind: history.Pause, Wait: int64(max(d, time.Millisecond))}
}

// ttl returns the time to live of leases.
func (c *course) ttl() time.Duration { return time.Duration(c.TTL) * time.Second }

// group returns the number of the lock or election for which a worker competes with size-1 others. Consecutive workers
// use different members, so that a fault of one member doesn't stop a whole group.
func group(worker, size int) int { return worker / size }
