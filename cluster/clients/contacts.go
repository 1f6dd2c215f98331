package clients

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
)

// bypassed is the warning about an operation that succeeded although the last thing that its links carried was a redirect.
const bypassed = "the client program followed a redirect to a member's own address, which bypasses the proxies that inject client faults; it must return fail " +
	"instead, and Whitewater finds the leader"

// Warn adds a sentence to Warnings, unless they have it.
func (p *Pool) Warn(sentence string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.warnings = distinct.Append(p.warnings, sentence)
}

// Warnings returns what a reader of the result must know about the clients. Call it when all of them are closed.
func (p *Pool) Warnings() []string { return p.warnings }

// noteContacts prepares a new call for attribute. The caller holds mu.
func (c *client) noteContacts(waiting *call) {
	if c.way.Contacts == nil {
		return
	}
	waiting.contacts, waiting.crowded = c.way.Contacts(), len(c.pending) > 0
	if len(c.pending) == 1 { // with more, all of them are marked already
		for _, other := range c.pending {
			other.crowded = true
		}
	}
}

// attribute says in a result which member got the request, unless that is the client's own. A program may say so itself. Otherwise, its
// traffic shows it. The caller holds mu.
func (c *client) attribute(waiting *call, result history.Result) history.Result {
	if c.way.Contacts != nil {
		now := c.way.Contacts()
		last := contacted(waiting, now, result.Outcome == history.OK)
		redirected := slices.ContainsFunc(now, func(with cluster.Contact) bool { return with.Node == last && with.Redirected })
		if result.By = cmp.Or(result.By, last); redirected && result.Outcome == history.OK && !waiting.crowded {
			c.pool.Warn(bypassed)
		}
	}
	if result.By == c.target.Node {
		result.By = ""
	}
	return result
}

// contacted returns the member that a call has gone to, or "" if it has reached none. A client that looks for the leader asks one member
// after the other, so it is the last one. If the traffic of other calls is mixed in, all members that are possible are named.
func contacted(waiting *call, now []cluster.Contact, answered bool) history.NodeID {
	var asked []cluster.Contact
	var names []string
	for i, contact := range now {
		if before := waiting.contacts[i]; contact.Sent > before.Sent && (contact.Heard > before.Heard || !answered) {
			asked, names = append(asked, contact), append(names, string(contact.Node))
		}
	}
	if waiting.crowded || len(asked) == 0 {
		return history.NodeID(strings.Join(names, " or "))
	}
	return slices.MaxFunc(asked, func(a, b cluster.Contact) int { return cmp.Compare(a.Last, b.Last) }).Node
}

// checkMember returns an error if a program says that a member answered which doesn't exist.
func (c *client) checkMember(by history.NodeID) error {
	if _, known := c.way.Members[by]; known || by == "" || by == c.target.Node {
		return nil
	}
	allowed := slices.Compact(slices.Sorted(slices.Values(append(slices.Collect(maps.Keys(c.way.Members)), c.target.Node))))
	return fmt.Errorf(`"by" is %q; expected one of %v`, by, allowed)
}
