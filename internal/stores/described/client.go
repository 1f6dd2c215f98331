package described

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"unicode/utf8"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/budget"
	"github.com/whitewater-kv/whitewater/internal/stores/connpool"
	"github.com/whitewater-kv/whitewater/internal/stores/dialer"
	"github.com/whitewater-kv/whitewater/internal/stores/leaders"
	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
	"github.com/whitewater-kv/whitewater/internal/stores/storebudget"
)

// Transport carries requests to one member, any number at a time.
type Transport interface {
	// Exchange sends a request at most once. After an error, it may have arrived, unless the error is a NotSent.
	Exchange(context.Context, Request) (Answer, error)
	Close() error
}

// NotSent says why a request never left.
type NotSent string

func (why NotSent) Error() string { return history.Unsent + string(why) }

// NoConnection is the only NotSent that isn't the fault of the request.
const NoConnection NotSent = "no connection"

// Clients makes the clients of one run.
type Clients struct {
	API  *API
	GRPC func(dialer.Dialer) (Transport, error) // only stores with that protocol need it
	// ValueBytes is the size of the load's values.
	ValueBytes int64
	// Pool has the connections of the whole run; nil = these clients have their own.
	Pool *connpool.Pool
	// Budget is told when a response says how long to wait before the next request; nil = not needed.
	Budget *storebudget.Budget

	ownPool     connpool.Pool
	shards      atomic.Pointer[shards] // nil unless the store is a Redis Cluster with several shards
	requests    atomic.Int64
	borrowed    atomic.Int64 // see Room
	plainKeys   atomic.Bool
	numbers     numbering
	sessions    leaders.Sessions
	credentials credentials
	sent        sentValues
	redactor    atomic.Pointer[secrets.Redactor] // nil until it is needed
	learned     familiar
	known       atomic.Pointer[familiar] // nil until the trial has ended
	accesses    accessLog
	tlsConfig   atomic.Pointer[tls.Config]
}

// Open returns a client of a member. It connects when it has a request.
func (all *Clients) Open(node history.NodeID, way cluster.Way, level string) (cluster.Client, error) {
	return all.open(node, way, level, false)
}

// OpenLoad is Open for a client whose requests are measured.
func (all *Clients) OpenLoad(node history.NodeID, way cluster.Way, level string) (cluster.Client, error) {
	return all.open(node, way, level, true)
}

func (all *Clients) open(node history.NodeID, way cluster.Way, level string, sendsLoad bool) (cluster.Client, error) {
	c := &client{Clients: all, node: node, way: way, level: level, forms: map[string]*form{}, transports: map[string]Transport{}}
	c.hasSecrets = len(all.API.Secrets) > 0 || all.API.CapturesSecrets()
	for name := range all.API.Calls {
		f, err := all.API.formOf(name, level)
		if err == nil && c.transports[f.protocol] == nil {
			c.transports[f.protocol], err = all.transport(f.protocol, node, way, sendsLoad)
		}
		if err != nil {
			return nil, err
		}
		f.sessions = slices.ContainsFunc(f.placeholders(), func(name string) bool { return name == "client" || name == "sequence" })
		f.needsEnv = all.API.needsEnv(f)
		c.forms[name] = f
	}
	return c, nil
}

func (all *Clients) transport(protocol string, node history.NodeID, way cluster.Way, sendsLoad bool) (Transport, error) {
	d, err := all.Dialer(way)
	if err != nil {
		return nil, err
	}
	speak := speakHTTP(node, way)
	switch protocol {
	case GRPC:
		return all.GRPC(d)
	case Redis:
		speak, err = all.speakRedis(way)
		if err != nil {
			return nil, err
		}
	case Maelstrom:
		speak = all.speakMaelstrom(node)
	}
	pool := cmp.Or(all.Pool, &all.ownPool)
	pooled := pool.Client(node, protocol+"://"+way.Endpoint, sendsLoad)
	budget.Process.Register(pooled)
	return &connections{pooled: pooled, dialer: d, speak: speak, undisturbed: pool.Undisturbed}, nil
}

type client struct {
	*Clients
	node       history.NodeID
	way        cluster.Way
	level      string
	hasSecrets bool
	forms      map[string]*form
	transports map[string]Transport // by protocol
}

// Ask returns the request for a call of operators, with the values of its placeholders.
func Ask(call string, values map[string]string) history.Request {
	r := history.Request{Kind: history.Call, Key: call}
	for name, value := range values {
		r.Then = append(r.Then, history.Request{Key: name, Value: value})
	}
	return r
}

// Do implements cluster.Client.
func (c *client) Do(ctx context.Context, r history.Request) history.Result {
	f := c.forms[callFor(ctx, &r)]
	if f == nil || !plain(&r) {
		return c.failure(ctx, NotSent("the target file doesn't describe such a request"))
	}
	if r.Kind == history.Append {
		r.Value = strings.TrimSuffix(r.Value, " ")
	}
	x := c.newExchange(f, &r)
	defer x.recycle()
	x.referenced = f.isInit
	if f.uses(Read) {
		if result, proceed := x.readVersion(ctx); !proceed {
			return result
		}
	}
	x.operation = c.identify(ctx, f)
	return x.carryOut(ctx)
}

// prerequisite returns an exchange whose response another request needs. It has numbers of its own, or the store would drop that one as a duplicate.
func (c *client) prerequisite(call string, r history.Request) *exchange {
	x := c.newExchange(c.forms[call], &r)
	x.operation, x.referenced = c.newOperation(x.form), true
	return x
}

// plain reports whether a request needs nothing but a key and values that any answer can carry.
func plain(r *history.Request) bool {
	if writes := r.Kind.SetsValue(); writes && (r.Value == "" || strings.TrimRight(r.Value, "\r\n") != r.Value) {
		return false
	}
	return r.End == "" && r.Revision == 0 && r.Lease == 0 && !r.KeysOnly && !r.CountOnly &&
		utf8.ValidString(r.Key) && utf8.ValidString(r.Value) && utf8.ValidString(r.Expect)
}

// roundTrip also notices if a link has accepted a connection that its member then refused.
func (c *client) roundTrip(ctx context.Context, t Transport, r Request) (Answer, error) {
	if c.way.Traffic == nil || c.way.Refused == nil {
		return t.Exchange(ctx, r)
	}
	sentBefore, _ := c.way.Traffic()
	refusedBefore, _ := c.way.Refused()
	answer, err := t.Exchange(ctx, r)
	if err != nil && ctx.Err() == nil {
		refused, open := c.way.Refused()
		if sent, _ := c.way.Traffic(); refused > refusedBefore && open == 0 && sent == sentBefore {
			err = NoConnection
		}
	}
	return answer, err
}

func (all *Clients) failure(ctx context.Context, err error) history.Result {
	if why, ok := errors.AsType[NotSent](err); ok {
		return history.Result{Outcome: history.Fail, Error: all.redact(why.Error())}
	}
	_, broken := errors.AsType[*net.OpError](err)
	_, failedCall := errors.AsType[*os.SyscallError](err)
	switch {
	case errors.Is(err, connpool.ErrLimit):
		return history.Result{Error: history.ConnectionLimit}
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		return history.Result{Error: history.DeadlineExceeded}
	case ctx.Err() != nil:
		return history.Result{Error: history.Cancelled}
	case broken, failedCall: // the text may have the ports
		return history.Result{Error: "connection lost"}
	}
	return history.Result{Error: all.excerpt(err.Error(), 120)}
}

// Close implements cluster.Client.
func (c *client) Close() (err error) {
	for _, t := range c.transports {
		err = errors.Join(err, t.Close())
	}
	return err
}
