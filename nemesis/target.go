package nemesis

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
)

// Target selects the nodes that a step hits: "leader", "follower", "one", "minority", "majority", "all", "leader,follower", "n2", or "n1,n3"; or
// proxies between clients and members: "proxy", "proxies", or "p2". It is resolved among the running nodes when the step starts, but a fault
// on links also hits stopped nodes by name, or as "all". The harness replaces a site, "site=east", with its members before that.
type Target string

// Targets lists all targets except names of nodes and proxies.
var Targets = []Target{"leader", "follower", "one", "minority", "majority", "all", oneProxy, allProxies}

const (
	oneProxy   Target = "proxy"
	allProxies Target = "proxies"
)

var (
	nodeName  = regexp.MustCompile(`^(n[1-9][0-9]*(,n[1-9][0-9]*)*|p[1-9][0-9]*(,p[1-9][0-9]*)*)$`)
	proxyName = regexp.MustCompile(`^p[1-9][0-9]*(,|$)`)
	siteName  = regexp.MustCompile(`^site=[\w.-]+$`)
)

// names returns the nodes that the target lists, or nil if it is a role.
func (t Target) names() (nodes []history.NodeID) {
	if !nodeName.MatchString(string(t)) {
		return nil
	}
	for name := range strings.SplitSeq(string(t), ",") {
		nodes = append(nodes, history.NodeID(name))
	}
	return nodes
}

// roles returns the roles that the target lists, or nil if it doesn't depend on who leads.
func (t Target) roles() []string { return faultnames.Roles(string(t)) }

// listed returns how many members the target lists, by name or by role.
func (t Target) listed() int { return len(t.names()) + len(t.roles()) }

// proxied reports whether the target is one or more proxies, and not members.
func (t Target) proxied() bool {
	return t == oneProxy || t == allProxies || proxyName.MatchString(string(t))
}

// ErrNoLeader means that the target needs a leader and there is none. It may work later.
var ErrNoLeader = errors.New("no leader")

// errNotRunning means that the target needs nodes that aren't running at the moment.
var errNotRunning = errors.New("not running")

// shortage is an errNotRunning for a target that isn't one named node.
type shortage struct {
	target     Target
	need, have int
}

func (s shortage) Error() string {
	return fmt.Sprintf("not enough running nodes for target %s: need %d, have %d", s.target, s.need, s.have)
}

func (shortage) Unwrap() error { return errNotRunning }

func (t Target) check() error {
	if names := t.names(); len(slices.Compact(slices.Sorted(slices.Values(names)))) < len(names) {
		return fmt.Errorf("target %q names a node twice", t)
	}
	if slices.Contains(Targets, t) || t.roles() != nil || siteName.MatchString(string(t)) || nodeName.MatchString(string(t)) {
		return nil
	}
	var known []string
	for _, target := range Targets {
		known = append(known, string(target))
	}
	return fmt.Errorf("unknown target %q%s; allowed: %s, nodes such as n2, p2, or n1,n3, or site=NAME", t, spelling.Meant(string(t), known), join(Targets))
}

// hitsStopped reports whether a step can hit nodes that aren't running. A trap may be waiting for its member's start, and links outlive
// processes. A role or a share of the cluster always means running nodes.
func (s Step) hitsStopped() bool {
	if s.Target == "all" || s.Target == allProxies {
		return s.onlyAffectsLinks()
	}
	return named(s.Target) && (s.Trapped() || s.onlyAffectsLinks())
}

// onlyAffectsLinks reports whether a step's fault needs nothing but the network.
func (s Step) onlyAffectsLinks() bool {
	f, _ := Find(s.Fault) // an unknown fault has no levers
	return len(f.Levers) > 0 && !slices.ContainsFunc(f.Levers, func(l Lever) bool {
		return !slices.Contains([]Lever{Links, Edges, Messages, Connections, Packets}, l)
	})
}

// Pick chooses the nodes. Sizes refer to the whole cluster: the minority of 3 nodes is 1, and of 5 is 2. Only running nodes
// are chosen, so that faults don't hit the same node.
func (t Target) Pick(rng *rand.Rand, nodes []history.NodeID, leader history.NodeID, up []history.NodeID) ([]history.NodeID, error) {
	if err := t.check(); err != nil {
		return nil, err
	}
	if t.roles() != nil {
		return t.pickRoles(rng, leader, up)
	}
	majority := len(nodes)/2 + 1
	switch t {
	case "one", oneProxy:
		return choose(rng, up, 1, t)
	case "minority":
		if len(nodes) <= 2 {
			return nil, fmt.Errorf("a cluster of %d has no minority; at least 3 nodes are needed", len(nodes))
		}
		return choose(rng, up, len(nodes)-majority, t)
	case "majority":
		return choose(rng, up, majority, t)
	case "all", allProxies:
		return choose(rng, up, max(len(up), 1), t)
	}
	if !named(t) {
		return nil, fmt.Errorf("unknown target %s: the cluster has no such site", t)
	}
	for _, n := range t.names() {
		switch {
		case !slices.Contains(nodes, n):
			return nil, fmt.Errorf("unknown node %s; allowed: %s", n, join(nodes))
		case !slices.Contains(up, n):
			return nil, fmt.Errorf("%s is %w", n, errNotRunning)
		}
	}
	return t.names(), nil
}

func (t Target) pickRoles(rng *rand.Rand, leader history.NodeID, up []history.NodeID) (picked []history.NodeID, err error) {
	if leader == "" || !slices.Contains(up, leader) {
		return nil, ErrNoLeader
	}
	if slices.Contains(t.roles(), "leader") {
		picked = append(picked, leader)
	}
	if len(picked) == t.listed() {
		return picked, nil
	}
	followers := others(up, []history.NodeID{leader})
	if followers, err = choose(rng, followers, t.listed()-len(picked), t); err != nil {
		return nil, err
	}
	return append(picked, followers...), nil
}

// choose returns k of the nodes at random, in their original order.
func choose(rng *rand.Rand, from []history.NodeID, k int, t Target) ([]history.NodeID, error) {
	if k > len(from) {
		return nil, shortage{t, k, len(from)}
	}
	var picked []history.NodeID
	places := rng.Perm(len(from))[:k]
	slices.Sort(places)
	for _, i := range places {
		picked = append(picked, from[i])
	}
	return picked, nil
}
