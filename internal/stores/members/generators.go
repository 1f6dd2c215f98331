package members

import (
	"context"
	"strconv"
	"sync"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
)

// AddPost lets a cluster start load generators on the machines that its site has for them, if there are any. access prepares such a machine,
// once, and returns a way without an endpoint; nil = clients need nothing but the endpoint.
func (g *Group) AddPost(c *cluster.Cluster, access func(context.Context, machine.Machine) (cluster.Way, error)) {
	if g.site.Outpost == nil {
		return
	}
	prepared := &preparedOutposts{access: access, ways: map[machine.Links]func() (cluster.Way, error){}}
	c.Post = func(ctx context.Context, number int, env []string) (cluster.Partner, map[history.NodeID]cluster.Way, error) {
		outpost, err := g.outpost(ctx, number)
		if err != nil {
			return nil, nil, err
		}
		way, err := prepared.way(ctx, outpost)
		if err != nil {
			return nil, nil, err
		}
		ways, err := g.waysFrom(outpost, way)
		if err != nil {
			return nil, nil, err
		}
		name := strconv.Itoa(number + 1)
		command := machine.Command{Name: "generator-" + name, Args: []string{"load-generator", name}, Env: env}
		partner, err := outpost.StartPartner(ctx, command)
		return partner, ways, err
	}
}

// preparedOutposts prepares each machine once. Generators start at the same time and may share one, so a second copy of a certificate
// would empty the file while another generator reads it.
type preparedOutposts struct {
	access func(context.Context, machine.Machine) (cluster.Way, error)

	mu   sync.Mutex
	ways map[machine.Links]func() (cluster.Way, error) // by a machine's links, because those are comparable
}

func (p *preparedOutposts) way(ctx context.Context, m machine.Machine) (cluster.Way, error) {
	if p.access == nil {
		return cluster.Way{}, nil
	}
	p.mu.Lock()
	way := p.ways[m.Links()]
	if way == nil {
		way = sync.OnceValues(func() (cluster.Way, error) { return p.access(ctx, m) })
		p.ways[m.Links()] = way
	}
	p.mu.Unlock()
	return way()
}

// outpost returns the machine for a load generator. From then on, faults of the clients' links affect it.
func (g *Group) outpost(ctx context.Context, number int) (cluster.Outpost, error) {
	outpost, err := g.site.Outpost(ctx, number)
	if err != nil {
		return nil, err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.outposts = append(g.outposts, outpost)
	return outpost, nil
}

// waysFrom returns how clients on a machine reach each member.
func (g *Group) waysFrom(from machine.Machine, way cluster.Way) (ways map[history.NodeID]cluster.Way, err error) {
	ways = map[history.NodeID]cluster.Way{}
	for _, m := range g.order {
		port := m.ports[0]
		way.Endpoint = port.Addr
		if !g.spec.Direct {
			if way.Endpoint, err = from.Links().Listen(history.Clients, m.ID(), port.Network, port.Addr); err != nil {
				return nil, err
			}
		}
		ways[m.ID()] = way
	}
	return ways, nil
}
