// Package memkv is an in-memory replicated store for tests, correct or with a planted bug.
//
// From outside, it behaves like etcd: revisions, transactions, leases, watches, locks, and elections, with members that
// fall behind, lose their leader, freeze, crash, and come back. Inside, there is one log behind one mutex, and every
// member has applied a part of it. Without a bug, the store is therefore always linearizable. The checkers are tested
// with its planted bugs.
//
// It waits only on channels and timers, and every goroutine ends at Close, so it works in the fake time of
// testing/synctest.
package memkv

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/capability"
)

// Options configure a cluster. Zero fields mean the default.
type Options struct {
	Nodes    int           // number of members; 3
	Seed     uint64        // for latencies, election timeouts, and bugs
	Latency  time.Duration // mean time of one hop; 500 µs
	Election time.Duration // election timeout; 1 s
	Timeout  time.Duration // time limit of a member for each request; 5 s
	Progress time.Duration // time between bookmarks of a watch without events; 500 ms
	Fragment int           // maximum number of events in a response of a fragmented watch; 2
	// Bug is the name of a planted bug; "" = a correct store.
	Bug string
	// Every is how often a bug strikes: at one in so many chances on average; 0 = the bug's default.
	Every int
	// Since returns the time since the start of the run; nil = time since New.
	Since func() time.Duration
}

// New starts a cluster. It returns an error for an unknown bug.
func New(o Options) (*cluster.Cluster, error) {
	s, err := start(o)
	if err != nil {
		return nil, err
	}
	c := &cluster.Cluster{
		Driver: "memkv", Version: "memkv", ElectionTimeout: s.opts.Election,
		Dial: s.dial, Status: s.status, Watch: s.watch, Collect: s.evidence, Close: s.close,
		Process: process{s}, Network: network{s}, Admin: admin{s},
	}
	if o.Bug != "" {
		c.Version = "memkv with " + o.Bug
	}
	for _, n := range s.nodes {
		c.Nodes = append(c.Nodes, n.id)
	}
	return c, nil
}

// Driver launches memkv. The spec's Binary is the name of a bug; Args can be "seed=7".
var Driver = cluster.Driver{
	Name:    "memkv",
	Doc:     "an in-memory store for tests, correct or with a planted bug",
	Profile: func(string) profile.Profile { return profile.Profile{Lacks: lacks} },
	Launch: func(_ context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
		o := Options{Nodes: spec.Nodes, Election: spec.Election, Bug: spec.Binary, Since: spec.Since}
		for _, arg := range spec.Args {
			if _, err := fmt.Sscanf(arg, "seed=%d", &o.Seed); err != nil {
				return nil, fmt.Errorf("launch memkv: argument %q: want seed=N", arg)
			}
		}
		c, err := New(o)
		if err != nil {
			return nil, fmt.Errorf("launch memkv: %w", err)
		}
		return c, nil
	},
}

// lacks declares that the store only has the levers that New gives it, and none of etcd's other methods.
func lacks(r capability.Requirement) *capability.Lack {
	levers := []string{capability.Processes, capability.Links, capability.Edges, capability.Admin}
	switch {
	case r.Kind == capability.Lever && !slices.Contains(levers, r.Name):
		return &capability.Lack{Reason: "the in-memory store only has processes, links, and maintenance requests"}
	case r == capability.OfFeature(capability.AnyCall):
		return &capability.Lack{Reason: "it needs an etcd that Whitewater starts"}
	}
	return nil
}

func start(o Options) (*sim, error) {
	s := &sim{opts: o, begun: time.Now(), store: newStore(), realm: newRealm(), changed: make(chan struct{})}
	if err := s.defaults(); err != nil {
		return nil, err
	}
	s.rng = rand.New(rand.NewPCG(s.opts.Seed, 0x6d656d6b76))
	s.life, s.die = context.WithCancel(context.Background())
	for i := range s.opts.Nodes {
		n := &node{id: history.NodeID(fmt.Sprintf("n%d", i+1)), member: uint64(0xa0 + i + 1), state: running}
		n.life, n.die = context.WithCancel(s.life)
		s.nodes = append(s.nodes, n)
	}
	s.links = map[[2]history.NodeID]*link{}
	s.dirty, s.late = map[string]*dirtyValue{}, map[string]history.Request{}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.elect(s.nodes[s.rng.IntN(len(s.nodes))])
	for _, n := range s.nodes {
		s.follow(n)
	}
	s.work.Go(s.tick)
	return s, nil
}

func (s *sim) defaults() error {
	o := &s.opts
	o.Nodes = cmp.Or(o.Nodes, 3)
	o.Latency = cmp.Or(o.Latency, 500*time.Microsecond)
	o.Election = cmp.Or(o.Election, time.Second)
	o.Timeout = cmp.Or(o.Timeout, 5*time.Second)
	o.Progress = cmp.Or(o.Progress, 500*time.Millisecond)
	o.Fragment = cmp.Or(o.Fragment, 2)
	if o.Nodes < 1 || o.Nodes > 9 {
		return fmt.Errorf("invalid number of nodes: %d; allowed: 1 to 9", o.Nodes)
	}
	if o.Since == nil {
		o.Since = s.now
	}
	if o.Bug == "" {
		return nil
	}
	for _, b := range Bugs {
		if b.Name == o.Bug {
			s.bug = b
			o.Every = cmp.Or(o.Every, b.every, 20)
			return nil
		}
	}
	return fmt.Errorf("unknown bug %q", o.Bug)
}
