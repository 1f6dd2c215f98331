package leaders

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// Dial opens a client of one member.
type Dial = func(context.Context, history.NodeID) (cluster.Client, error)

// Route says which requests only some members serve. Other requests stay with their client's own member.
type Route struct {
	Nodes         []history.NodeID
	Addresses     map[string]history.NodeID // see cluster.Way
	Reads, Writes bool
	Leader        history.NodeID // where such requests go at first; "" = to the client's own member
	// Doubtful says that followers don't refuse clearly, so a request that goes to one is lost.
	Doubtful bool

	ownFirst bool
}

// OwnFirst returns a route on which every request starts at its client's own member, if refusals allow that. Clients
// that stay with a leader while it serves would never meet a second one.
func (r Route) OwnFirst() Route {
	if !r.Doubtful {
		r.Leader, r.ownFirst = "", true
	}
	return r
}

// Follow returns dial with clients that look for the leader. They only use clients of dial, so faults apply as usual.
func (r Route) Follow(dial Dial) Dial {
	if !r.Reads && !r.Writes {
		return dial
	}
	return func(ctx context.Context, own history.NodeID) (cluster.Client, error) {
		c := &client{Route: r, own: own, dial: dial, members: map[history.NodeID]cluster.Client{}}
		c.Leader = cmp.Or(c.Leader, own)
		_, err := c.member(ctx, c.Leader) // a client program takes a while to start, which must not be measured
		if err == nil && r.Reads != r.Writes {
			_, err = c.member(ctx, own)
		}
		if err != nil {
			return nil, errors.Join(err, c.Close())
		}
		return c, nil
	}
}

// client has its own belief of who leads. If all shared one, none would keep reading from a leader that was replaced.
type client struct {
	own  history.NodeID
	dial Dial

	mu sync.Mutex // guards members and Leader
	Route
	members map[history.NodeID]cluster.Client
}

// Do asks each member at most once, and goes on only after a definite failure. So a write takes effect at most once.
func (c *client) Do(ctx context.Context, r history.Request) history.Result {
	if reads := r.ReadOnly(); reads && !c.Reads || !reads && !c.Writes {
		return c.send(ctx, c.own, r)
	}
	c.mu.Lock()
	node := c.Leader
	c.mu.Unlock()
	var asked []history.NodeID
	for {
		result := c.send(ctx, node, r)
		if result.Outcome == history.OK {
			if len(asked) > 0 {
				c.believe(asked[0], node)
			}
			return result
		}
		asked = append(asked, node)
		next := c.next(asked, result.Error)
		if result.Outcome != history.Fail || len(asked) == len(c.Nodes) || ctx.Err() != nil {
			c.believe(asked[0], next) // for the next operation
			return result
		}
		node = next
	}
}

// next returns the member that a refusal names, or else the next one that wasn't asked, or else the client's own.
func (c *client) next(asked []history.NodeID, refusal string) history.NodeID {
	last := asked[len(asked)-1]
	at := slices.Index(c.Nodes, last)
	for _, node := range slices.Concat([]history.NodeID{Named(refusal, c.Addresses, last)}, c.Nodes[at:], c.Nodes[:at]) {
		if slices.Contains(c.Nodes, node) && !slices.Contains(asked, node) {
			return node
		}
	}
	return c.own
}

// believe replaces the leader, unless another operation has already done that.
func (c *client) believe(former, leader history.NodeID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.Leader == former && !c.ownFirst {
		c.Leader = leader
	}
}

func (c *client) send(ctx context.Context, node history.NodeID, r history.Request) history.Result {
	result := history.Result{Outcome: history.Fail, Error: "not sent: no connection"}
	if member, err := c.member(ctx, node); err == nil {
		result = member.Do(ctx, r)
	}
	if result.By = cmp.Or(result.By, node); result.By == c.own {
		result.By = ""
	}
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

var mention = regexp.MustCompile(`[\w.]*:\d+|\bn[1-9]\b`)

// Named returns the first member other than the speaker that a text mentions by its name or by an address, or "".
// A port is enough, because stores also call their host localhost or 0.0.0.0.
func Named(text string, addresses map[string]history.NodeID, speaker history.NodeID) history.NodeID {
	for _, word := range mention.FindAllString(text, -1) {
		node := history.NodeID(word)
		if _, port, isAddress := strings.Cut(word, ":"); isAddress {
			node = addresses[word]
			for _, address := range slices.Sorted(maps.Keys(addresses)) {
				if node == "" && strings.HasSuffix(address, ":"+port) {
					node = addresses[address]
				}
			}
		}
		if node != "" && node != speaker {
			return node
		}
	}
	return ""
}
