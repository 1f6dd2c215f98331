package nemesis

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
)

// The shapes of a partition.
const (
	isolate          = "isolate"
	majorityMinority = "majority-minority"
	majoritiesRing   = "majorities-ring"
	bridge           = faultnames.Bridge
	oneWay           = "one-way"
	oneWayOut        = "one-way-out"
	oneWayIn         = "one-way-in"
	oneLink          = "link"
	oneWayLink       = "one-way-link"
)

var partition = Fault{
	Name: "partition",
	Doc: "Partition the network by cutting links between members. The one-way variants are asymmetric partitions. isolate: each target is cut off from all other members. " +
		"majority-minority: the targets can reach each other, " +
		"but not the rest. majorities-ring: every member can reach a majority, but no two members reach the same one. bridge: the cluster is " +
		"split in two halves, and only the target can reach both. one-way-out: only messages from the target are blocked. one-way-in: only " +
		"messages to the target are blocked. one-way: one of these two directions is blocked, chosen at random. link: only the link between " +
		"two targets is cut, or between one target and a random other member. one-way-link: the same, but only for messages from the first one.",
	Proof: "all affected links are cut, and bytes are buffered in their proxies or datagrams were dropped",
	Limits: "connections stay open and recover within milliseconds, whereas TCP needs seconds after real packet loss. Bytes that reached a member " +
		"before the cut are still delivered. UDP datagrams are dropped",
	Levers: []Lever{Links}, Least: 2,
	Shapes: []string{isolate, majorityMinority, majoritiesRing, bridge, oneWay, oneWayOut, oneWayIn, oneLink, oneWayLink},
	draws: []choice{
		{weight: 5, least: 2, target: "leader", shape: isolate},
		{weight: 1, least: 3, target: "leader", shape: oneWayOut},
		{weight: 1, least: 3, target: "leader", shape: oneWayIn},
		{weight: 1, least: 3, target: "follower", shape: oneWay},
		{weight: 2, least: 3, target: "minority", shape: majorityMinority},
		{weight: 1, least: 5, target: "all", shape: majoritiesRing},
		{weight: 1, least: 3, target: "follower", shape: bridge},
	},
	Effects: func(shape string) []history.Effect {
		switch shape {
		case majorityMinority:
			return []history.Effect{history.CutsLinks, history.Splits}
		case majoritiesRing, bridge, oneLink, oneWayLink: // at least one member reaches a majority
			return []history.Effect{history.CutsLinks}
		}
		return []history.Effect{history.CutsLinks, history.Isolates}
	},
	Target: func(shape string) Target {
		switch shape {
		case majorityMinority:
			return "minority"
		case majoritiesRing:
			return "all"
		case bridge:
			return "follower" // with a leader as the bridge, only links between followers would be cut, and they hardly use these
		}
		return "leader"
	},
	inStorms: true, whileForming: true,
	Inject: func(ctx context.Context, c *cluster.Cluster, hit Hit) (Heal, error) {
		links := cuts(hit)
		if len(links) == 0 {
			return nil, fmt.Errorf("%s of %s cuts no link in a cluster of %d nodes", hit.Shape, join(hit.Nodes), len(c.Nodes))
		}
		if hit.Shape == oneLink || hit.Shape == oneWayLink {
			hit.notes.link = []history.NodeID{links[0].from, links[0].to}
		}
		mend, err := cut(c.Network, links)
		if hit.drops && c.Connections != nil {
			mend = dropping(c, links, mend)
		}
		return notingLosses(c.Network, hit, links, mend), err
	},
	Verify: func(ctx context.Context, c *cluster.Cluster, hit Hit) (string, bool) {
		return stuck(c.Network, cuts(hit))
	},
}

var clients = Fault{
	Name: "clients",
	Doc: "Cut the links between the targets and their clients, in both directions, or only for requests or for replies. If only the reply is " +
		"blocked, the request takes effect, but its client doesn't learn that.",
	Proof:  "all affected links are cut, and bytes are buffered in their proxies",
	Limits: "a blocked reply arrives after the fault is healed, if its client is still waiting. No new connection can be made during the fault",
	Levers: []Lever{Edges}, Least: 1, Target: at("leader"),
	Shapes: []string{"both", "requests", "replies"}, Effects: does(history.Hides),
	draws: []choice{
		{weight: 3, least: 1, target: "leader", shape: "replies"},
		{weight: 1, least: 1, target: "leader", shape: "both"},
		{weight: 1, least: 1, target: "one", shape: "requests"},
		{weight: 1, least: 1, target: "one", shape: "replies"},
	},
	Inject: func(ctx context.Context, c *cluster.Cluster, hit Hit) (Heal, error) {
		return cut(c.Network, edges(hit))
	},
	Verify: func(ctx context.Context, c *cluster.Cluster, hit Hit) (string, bool) {
		return stuck(c.Network, edges(hit))
	},
}

// link is one direction between two nodes, or between clients and a node.
type link struct{ from, to history.NodeID }

// edges returns the links that the fault "clients" cuts.
func edges(hit Hit) (links []link) {
	for _, n := range hit.Nodes {
		if hit.Shape != "replies" {
			links = append(links, link{history.Clients, n})
		}
		if hit.Shape != "requests" {
			links = append(links, link{n, history.Clients})
		}
	}
	return links
}

// cuts returns the links that a partition cuts. The result depends only on hit.
func cuts(hit Hit) []link {
	rng := rand.New(rand.NewPCG(hit.Seed, 0))
	nodes := append(slices.Clone(hit.Nodes), hit.Others...)
	slices.Sort(nodes)
	in := func(n history.NodeID) bool { return slices.Contains(hit.Nodes, n) }
	switch hit.Shape {
	case majorityMinority:
		return between(nodes, func(from, to history.NodeID) bool { return in(from) != in(to) })
	case majoritiesRing:
		return ring(nodes, rng)
	case bridge:
		rest := others(nodes, hit.Nodes[:1])
		rng.Shuffle(len(rest), func(i, j int) { rest[i], rest[j] = rest[j], rest[i] })
		half := rest[:len(rest)/2]
		return between(rest, func(from, to history.NodeID) bool {
			return slices.Contains(half, from) != slices.Contains(half, to)
		})
	case oneLink:
		return []link{{hit.Nodes[0], partnerOf(hit)}, {partnerOf(hit), hit.Nodes[0]}}
	case oneWayLink:
		return []link{{hit.Nodes[0], partnerOf(hit)}}
	case oneWay:
		hit.Shape = []string{oneWayOut, oneWayIn}[rng.IntN(2)]
		return cuts(hit)
	case oneWayOut:
		return between(nodes, func(from, _ history.NodeID) bool { return in(from) })
	case oneWayIn:
		return between(nodes, func(_, to history.NodeID) bool { return in(to) })
	}
	return between(nodes, func(from, to history.NodeID) bool { return in(from) || in(to) })
}

// between returns the links among the nodes for which broken is true.
func between(nodes []history.NodeID, broken func(from, to history.NodeID) bool) (links []link) {
	nodes = slices.Sorted(slices.Values(nodes))
	for _, from := range nodes {
		for _, to := range nodes {
			if from != to && broken(from, to) {
				links = append(links, link{from, to})
			}
		}
	}
	return links
}

// ring places the nodes on a circle, where each reaches only its neighbors, just enough for a majority, as in Jepsen's
// majorities-ring.
func ring(nodes []history.NodeID, rng *rand.Rand) []link {
	n := len(nodes)
	majority := n/2 + 1
	place := map[history.NodeID]int{}
	for i, p := range rng.Perm(n) {
		place[nodes[i]] = p
	}
	return between(nodes, func(from, to history.NodeID) bool {
		// The places from which a node receives messages start half a majority before its own.
		offset := (place[from] - place[to] + (majority-1)/2 + n) % n
		return offset >= majority
	})
}

func cut(network cluster.Network, links []link) (Heal, error) {
	mend := func(context.Context) error {
		var errs []error
		for _, l := range links {
			errs = append(errs, network.Mend(l.from, l.to))
		}
		return errors.Join(errs...)
	}
	for _, l := range links {
		if err := network.Cut(l.from, l.to); err != nil {
			return mend, fmt.Errorf("cut %s to %s: %w", l.from, l.to, err)
		}
	}
	return mend, nil
}

// dropping returns a Heal that resets the connections of cut links before it mends them, so that the bytes in them are lost.
func dropping(c *cluster.Cluster, links []link, mend Heal) Heal {
	return func(ctx context.Context) error {
		for _, l := range links {
			c.Connections.Reset(l.from, l.to)
		}
		return mend(ctx)
	}
}

// stuck is the Verify of cuts: all links are cut, and at least one holds bytes or has dropped a datagram. Otherwise, the cut had no
// effect on the members.
func stuck(network cluster.Network, links []link) (string, bool) {
	var fullest link
	var holding, most, dropped int64
	for _, l := range links {
		t := network.Traffic(l.from, l.to)
		if !t.Cut {
			return fmt.Sprintf("%s to %s is not cut", l.from, l.to), false
		}
		dropped += t.Dropped
		if t.Held > 0 {
			holding++
		}
		if t.Held > most {
			fullest, most = l, t.Held
		}
	}
	if holding == 0 && dropped > 0 {
		return fmt.Sprintf("%s cut; datagrams dropped: %d", spelling.Count(len(links), "link"), dropped), true
	}
	if holding == 0 {
		return fmt.Sprintf("%s cut, no bytes buffered", spelling.Count(len(links), "link")), false
	}
	evidence := fmt.Sprintf("%s cut, bytes buffered in %d of them; %s to %s holds %d", spelling.Count(len(links), "link"), holding, fullest.from, fullest.to, most)
	if dropped > 0 {
		evidence += fmt.Sprintf("; datagrams dropped: %d", dropped)
	}
	return evidence, true
}
