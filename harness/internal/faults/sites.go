package faults

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/plans"
)

// Place notes in the history which cluster the run has, and moves its members and clients to their sites.
func Place(run *live.Run) error {
	c, sites := *run.Cluster, run.Choices.Sites
	run.Rec.UpdateMeta(func(m *history.Meta) {
		m.Origin = "started"
		if c.Lost != nil {
			m.Origin, m.Endpoints = "existing", endpointsOf(&c)
		}
		m.Sites = sites.Describe()
	})
	if len(sites) == 0 {
		return nil
	}
	if c.Network == nil || c.Unlinked != "" {
		return fmt.Errorf("sites: not possible on this cluster: %s", cmp.Or(c.Unlinked, "its traffic doesn't pass through Whitewater's proxies"))
	}
	network := distantNetwork{c.Network, sites, c.Nodes}
	c.Network, run.Cluster = network, &c
	return network.MendAll()
}

// endpointsOf returns the addresses of a cluster's members, each once.
func endpointsOf(c *cluster.Cluster) (all []string) {
	for _, node := range c.Nodes {
		if address := c.Endpoints[node]; address != "" && !slices.Contains(all, address) {
			all = append(all, address)
		}
	}
	return all
}

// distantNetwork adds the latencies between sites to the delays of faults, so that healing a fault leaves them in place.
type distantNetwork struct {
	cluster.Network
	sites plans.Geography
	nodes []history.NodeID
}

// Delay implements cluster.Network.
func (n distantNetwork) Delay(from, to history.NodeID, delay, jitter time.Duration) error {
	far, uneven := n.sites.Delay(from, to)
	return n.Network.Delay(from, to, far+delay, uneven+jitter)
}

// MendAll implements cluster.Network.
func (n distantNetwork) MendAll() error {
	errs := []error{n.Network.MendAll()}
	ends := append(slices.Clone(n.nodes), history.Clients)
	for _, from := range ends {
		for _, to := range ends {
			if from != to {
				errs = append(errs, n.Delay(from, to, 0, 0))
			}
		}
	}
	return errors.Join(errs...)
}
