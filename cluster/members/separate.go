package members

import (
	"context"
	"errors"
	"fmt"
	"net"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/netns"
)

// Separate gives each member a network of its own. There, all other members' ports are links: a member reaches the others at the same
// addresses as without, so no store needs other settings. It must be called after all ports are reserved, and before a link is opened.
func (g *Group) Separate(ctx context.Context) error {
	if _, separate := g.here.(machine.Hosts); separate {
		return nil
	}
	const doing = "make the members' networks"
	if !g.oneFabric() {
		err := errors.New("they are only possible on the machine that Whitewater runs on")
		return &cluster.EnvironmentError{Doing: doing, Err: err, Hint: "leave out --net, and use {peer.link} in the target file"}
	}
	for _, m := range g.order {
		name := "network of " + m.Name
		space, err := netns.Open(ctx, g.networkKeeper(name))
		if err != nil {
			const hint = "--net needs network namespaces; whitewater doctor says whether they work"
			return &cluster.EnvironmentError{Doing: "make the " + name, Err: err, Hint: hint}
		}
		m.network = space
		g.networks = append(g.networks, space)
	}
	g.fabric.Dial = func(ctx context.Context, _, to history.NodeID, _, address string) (net.Conn, error) {
		return g.Processes[to].network.Dial(ctx, address)
	}
	for _, from := range g.order {
		for _, to := range g.order {
			if err := g.connect(from, to); err != nil {
				return fmt.Errorf("connect %s to %s: %w", from.Name, to.Name, err)
			}
		}
	}
	return nil
}

// connect opens links from a member to all ports of another one. In the member's own network, it reserves the ports for it.
func (g *Group) connect(from, to *Member) error {
	for _, port := range to.ports {
		if from == to {
			held, err := from.network.Reserve(port.Addr)
			if err != nil {
				return err
			}
			g.networks = append(g.networks, held)
			continue
		}
		l, err := from.network.Listen(port.Addr)
		if err != nil {
			return err
		}
		if err := g.fabric.Carry(l, from.ID(), to.ID(), "tcp", port.Addr); err != nil {
			return err
		}
	}
	return nil
}
