package nemesis

import (
	"context"
	"errors"
	"fmt"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/machine/probes"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

var deadMachine = Fault{
	Name: "dead-machine",
	Doc: "Cut the power of the targets' machines, which then stay silent: the other members' connections to them are neither closed nor " +
		"answered. Everything that wasn't synced is lost. Heal by restarting the members. In a simulation, an old connection is only reset when " +
		"the other end sends data or a keep-alive probe, and it times out according to TCP's keep-alive and user timeout settings.",
	Proof: "the processes are gone, and all their links to other members are cut",
	Limits: "clients' connections are closed at once. A new connection to a dead machine appears to succeed, but gets no response. In real time, no " +
		"connection times out by itself, and all are reset when the machine is back",
	Levers: []Lever{Processes, Disks, Links}, Least: 2, Target: at("leader"),
	CanHere: probes.Disks,
	Phrases: map[string]string{"": "a power failure after which the machine stays silent"},
	Effects: does(history.Kills, history.CutsLinks, history.Isolates, history.CutsPower),
	draws: []choice{
		{weight: 2, least: 2, target: "leader"},
		{weight: 2, least: 2, target: "follower"},
		{weight: 1, least: 5, target: "minority"},
	},
	Hunts: HuntUse{Recent: true}, Silences: everyShape,
	Inject: func(ctx context.Context, c *cluster.Cluster, hit Hit) (Heal, error) {
		if c.Connections == nil {
			return nil, fmt.Errorf("not possible on this cluster: Whitewater can't control its %s", Connections)
		}
		links := linksAround(hit)
		mend, err := cut(c.Network, links)
		if err != nil {
			return mend, err
		}
		return func(ctx context.Context) error {
			if err := errors.Join(dropping(c, links, mend)(ctx), restarting(c, hit)(ctx)); err != nil {
				return err
			}
			awaitReconnection(ctx, hit)
			return nil
		}, c.Disks.CutPower(ctx, hit.Nodes, cluster.PowerCut{Silent: true})
	},
	Verify: func(_ context.Context, c *cluster.Cluster, hit Hit) (string, bool) {
		for _, l := range linksAround(hit) {
			if !c.Network.Traffic(l.from, l.to).Cut {
				return fmt.Sprintf("%s to %s is not cut", l.from, l.to), false
			}
		}
		return seen(c, hit, func(n history.NodeID, e cluster.DiskEvents) (string, bool) {
			state := c.Process.State(n)
			return fmt.Sprintf("%s and silent, lost %d changes that weren't synced", state, e.Lost), state == "killed"
		})
	},
}

// linksAround returns all links from and to the targets.
func linksAround(hit Hit) []link {
	hit.Shape = isolate
	return cuts(hit)
}

// awaitReconnection lets the fault last until its members serve writes again. The others may rightly need a timeout to give up their old
// connections, and a fault that came meanwhile would leave the cluster without a majority. A member that never serves is for the checks to report.
func awaitReconnection(ctx context.Context, hit Hit) {
	if hit.serves == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, healTimeout*2/3)
	defer cancel()
	_ = parallel.Try(hit.Nodes, func(n history.NodeID) error { // it only waits
		return sleep.Until(ctx, askEvery, func() bool { return hit.serves(ctx, n) })
	})
}
