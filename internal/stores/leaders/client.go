package leaders

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// Dial opens a client of one member.
type Dial = func(context.Context, history.NodeID) (cluster.Client, error)

// Follow returns dial with clients that look for the leader. They only use clients of dial, so faults apply as usual.
func (f *Finder) Follow(dial Dial) Dial { return f.wrap(dial, false) }

// Search is like Follow, but every request starts at its client's own member, if refusals allow that. Clients that stay with a leader while
// it serves would never meet a second one.
func (f *Finder) Search(dial Dial) Dial { return f.wrap(dial, true) }

// Eagerly returns Follow or Search with clients that connect to all members at once. Otherwise, a client program for a new leader would be
// started during the failover.
func (f *Finder) Eagerly(wrap func(Dial) Dial) func(Dial) Dial {
	if !f.route.Reads && !f.route.Writes && !f.route.Retries {
		return wrap
	}
	return func(dial Dial) Dial {
		return func(ctx context.Context, own history.NodeID) (cluster.Client, error) {
			opened, err := wrap(dial)(ctx, own)
			if err != nil {
				return nil, err
			}
			for _, node := range f.route.Nodes {
				_, _ = opened.(*client).member(ctx, node) // after an error, the first request for that member tries again
			}
			return opened, nil
		}
	}
}

func (f *Finder) wrap(dial Dial, ownFirst bool) Dial {
	r := f.route
	if !r.Reads && !r.Writes && !r.OneWriter && !r.Retries {
		return dial
	}
	return func(ctx context.Context, own history.NodeID) (cluster.Client, error) {
		c := &client{finder: f, own: own, ownFirst: ownFirst, dial: dial, members: map[history.NodeID]cluster.Client{}}
		var err error // a client program takes a while to start, which must not be measured
		if r.Writes && !ownFirst {
			_, err = c.member(ctx, cmp.Or(f.Leader(), own))
		}
		if err == nil && (!r.Reads || ownFirst) {
			_, err = c.member(ctx, own)
		}
		if err != nil {
			return nil, errors.Join(err, c.Close())
		}
		return c, nil
	}
}

type client struct {
	finder   *Finder
	own      history.NodeID
	ownFirst bool
	dial     Dial
	away     atomic.Bool // its own member hasn't served its last operation

	mu      sync.Mutex
	members map[history.NodeID]cluster.Client
}

// Do sends a write again only after a definite failure, so it takes effect at most once.
func (c *client) Do(ctx context.Context, r history.Request) history.Result {
	route, s := &c.finder.route, search{reads: r.ReadOnly(), own: c.own}
	switch {
	case s.reads && !route.Reads:
		return c.named(c.own, c.send(ctx, c.own, r))
	case !s.reads && !route.Writes:
		node := c.own
		if attempts := attemptsOf(ctx); attempts != nil {
			node = cmp.Or(attempts.Member, node)
		}
		return c.named(node, c.try(ctx, node, r))
	}
	ctx = asOneOperation(ctx)
	node := c.first(ctx, &s, r.Key)
	var earlier []history.Attempt
	for {
		result := c.try(ctx, node, r)
		s.asked, s.named = append(s.asked, node), Named(result.Error, route.Addresses, node)
		var next history.NodeID
		// An ambiguous response may show a lost value, so another member's must not replace it in the history.
		failedRead := s.reads && result.Outcome == history.Unknown && !result.Ambiguous()
		if result.Outcome == history.Fail || failedRead {
			next = c.await(ctx, &s)
		}
		if next == "" {
			c.away.Store(node == c.own && result.Outcome != history.OK)
			return c.named(node, WithAttempts(result, earlier))
		}
		earlier, node = append(earlier, attemptOf(node, &result)), next
	}
}

// first returns the member at which an operation starts.
func (c *client) first(ctx context.Context, s *search, key string) history.NodeID {
	if ownerOf := c.finder.route.Owner; ownerOf != nil {
		if owner := ownerOf(key); owner != "" && !c.finder.timedOut(owner, s.reads) {
			return owner
		}
	}
	harmless := s.reads || !c.finder.route.Doubtful
	if c.ownFirst && harmless || !c.away.Load() && c.finder.mayLead(c.own) {
		return c.own
	}
	return cmp.Or(c.await(ctx, s), c.own)
}

// await returns the next member to ask, or "" if all have refused, or the time is up.
func (c *client) await(ctx context.Context, s *search) history.NodeID {
	for ctx.Err() == nil {
		node, news := c.finder.next(s)
		if news == nil {
			return node
		}
		select {
		case <-news:
		case <-time.After(askEvery):
		case <-ctx.Done():
		}
		s.asked, s.waiting = nil, true
	}
	return ""
}

// try sends a request to one member, and tells the finder what came of it.
func (c *client) try(ctx context.Context, node history.NodeID, r history.Request) history.Result {
	if _, err := c.member(ctx, node); err != nil { // the start of a client program isn't the member's silence
		return notConnected
	}
	sent := c.finder.begin(node, r.ReadOnly())
	result := c.send(ctx, node, r)
	c.finder.end(sent, &result, result.Outcome == history.Unknown && ctx.Err() != nil)
	return result
}

var notConnected = history.Result{Outcome: history.Fail, Error: history.NotConnected}

func (c *client) send(ctx context.Context, node history.NodeID, r history.Request) history.Result {
	member, err := c.member(ctx, node)
	if err != nil {
		return notConnected
	}
	return member.Do(ctx, r)
}

// named returns the result with the member that has answered, unless that is the client's own.
func (c *client) named(asked history.NodeID, result history.Result) history.Result {
	result.By = cmp.Or(result.By, asked)
	if result.By == c.own {
		result.By = ""
	}
	return result
}

func attemptOf(asked history.NodeID, result *history.Result) history.Attempt {
	a := history.Attempt{Node: cmp.Or(result.By, asked), Error: result.Error}
	if result.Said != nil {
		a.Rule = result.Said.Rule
	}
	return a
}

// WithAttempts adds the attempts that came before those of a result.
func WithAttempts(result history.Result, earlier []history.Attempt) history.Result {
	if len(earlier) == 0 {
		return result
	}
	var said history.Said
	if result.Said != nil {
		said = *result.Said
	}
	said.Earlier = append(earlier, said.Earlier...)
	result.Said = &said
	return result
}

func (c *client) member(ctx context.Context, node history.NodeID) (cluster.Client, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.members[node] == nil {
		member, err := c.dial(context.WithoutCancel(ctx), node) // a program may need longer than one operation may take
		if err != nil {
			return nil, err
		}
		c.members[node] = member
	}
	return c.members[node], nil
}

// Close implements cluster.Client.
func (c *client) Close() (err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, member := range c.members {
		err = errors.Join(err, member.Close())
	}
	return err
}
