package nemesis

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/machine/probes"
)

// The shapes that lose packets in one direction.
const lossOut, lossIn = "loss-out", "loss-in"

// disturbanceOf returns what a shape does to packets.
func disturbanceOf(shape string) cluster.Disturbance {
	switch shapeName(shape) {
	case "loss", lossOut, lossIn:
		return cluster.Disturbance{Lose: aShare.in(shape, 10) / 100}
	case "repeat":
		return cluster.Disturbance{Repeat: aShare.in(shape, 30) / 100}
	case "reorder":
		return cluster.Disturbance{Reorder: aShare.in(shape, 30) / 100}
	}
	return cluster.Disturbance{Lose: 1}
}

var packets = Fault{
	Name: "packets",
	Doc: "Drop, duplicate, or reorder IP packets between the targets and the other members, in both directions. The fault's `shape` parameter can set the percentage, " +
		"as in loss=2%. loss: one packet in ten is lost. cut: all packets are lost, so TCP needs seconds to recover. repeat: three packets in ten " +
		"arrive twice. reorder: three packets in ten arrive out of order. loss-out: one in ten of the packets from the targets is lost, and none to " +
		"them. loss-in: the same for packets to the targets.",
	Proof: "packets were lost, duplicated, or reordered",
	Limits: "it needs Linux with access to /dev/net/tun, or Kubernetes with Chaos Mesh. With /dev/net/tun, all messages " +
		"between members are slower for the whole run, and a UDP datagram counts as one packet. Hunts only use this fault with etcd",
	Levers: []Lever{Links, Packets}, Least: 2, Target: at("leader"),
	Shapes:  []string{"loss", "cut", "repeat", "reorder", lossOut, lossIn},
	amounts: amounts{lossOut: aShare, lossIn: aShare, "loss": aShare, "repeat": aShare, "reorder": aShare},
	Effects: func(shape string) []history.Effect {
		if shape == "cut" {
			return []history.Effect{history.CutsLinks, history.Isolates}
		}
		return []history.Effect{history.Slows}
	},
	draws: []choice{
		{weight: 2, least: 2, target: "leader", shape: "loss"},
		{weight: 2, least: 2, target: "leader", shape: "cut"},
		{weight: 1, least: 2, target: "follower", shape: "cut"},
		{weight: 1, least: 2, target: "all", shape: "repeat"},
		{weight: 1, least: 2, target: "all", shape: "reorder"},
	},
	CanHere:      probes.Packets,
	NotSimulated: "only the kernel has IP packets; the lose, delay, and bandwidth faults come closest",
	Inject: func(_ context.Context, c *cluster.Cluster, hit Hit) (Heal, error) {
		hit.Count.Store(disturbed(c, hit))
		set := func(d cluster.Disturbance) error { // at the same time: in a cluster of machines, each change may take seconds
			errs := parallel.Map(packetLinks(hit), func(l link) error { return c.Packets.Disturb(l.from, l.to, d) })
			return errors.Join(slices.CompactFunc(errs, alike)...)
		}
		return func(context.Context) error { return set(cluster.Disturbance{}) }, set(disturbanceOf(hit.Shape))
	},
	Verify: func(_ context.Context, c *cluster.Cluster, hit Hit) (string, bool) {
		n := disturbed(c, hit) - hit.Count.Load()
		return fmt.Sprintf("%d packets were affected", n), n > 0
	},
	cumulative: true,
}

// packetLinks returns the links of a fault. A cut isolates each target, also from the other targets.
func packetLinks(hit Hit) []link {
	hit.listed = hit.listed && hit.Shape != "cut"
	name := shapeName(hit.Shape)
	return slices.DeleteFunc(linksOf(hit), func(l link) bool {
		return name == lossOut && !slices.Contains(hit.Nodes, l.from) || name == lossIn && !slices.Contains(hit.Nodes, l.to)
	})
}

// alike reports whether two links have the same error, because both were changed together.
func alike(a, b error) bool { return a != nil && b != nil && a.Error() == b.Error() }

// disturbed counts the packets of all links of a fault.
func disturbed(c *cluster.Cluster, hit Hit) (n int64) {
	for _, l := range packetLinks(hit) {
		n += c.Packets.Disturbed(l.from, l.to)
	}
	return n
}

// lossHint points to the right form if the words after a fault's name look like one-way packet loss, or like a range of it.
func lossHint(fault, words string) string {
	switch {
	case fault != "packets":
	case strings.Contains(words, oneWay):
		return "; for one-way loss, use the variant loss-out=20% or loss-in=20%"
	case shareRange.MatchString(words):
		return "; to try a range, make the fault's shape field an axis of a matrix (docs/SCENARIOS.md#matrices)"
	}
	return ""
}

var shareRange = regexp.MustCompile(`[0-9%](\.\.|-|–|,)[0-9]`)
