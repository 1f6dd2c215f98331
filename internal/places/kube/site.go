package kube

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
	"github.com/whitewater-kv/whitewater/internal/places/hosts"
	"github.com/whitewater-kv/whitewater/internal/places/kube/chaos"
)

// OpenSite starts a pod for each member, and those for load generators. It is a value for cluster.Spec.Site.
func OpenSite(ctx context.Context, spec cluster.Spec) (*cluster.Site, error) {
	if spec.Written != nil {
		return nil, fmt.Errorf("launch: %w", hosts.ErrPowerCuts)
	}
	client, err := Open(spec.Kube.Context, spec.Kube.Namespace)
	if err != nil {
		return nil, &cluster.EnvironmentError{Doing: "connect to Kubernetes", Err: err}
	}
	pods, err := client.Launch(ctx, *spec.Kube, spec.Nodes, spec.Own)
	if err != nil {
		return nil, err
	}
	dial := func(ctx context.Context, i int) (cluster.Outpost, error) {
		h, err := pods.Dial(ctx, i, filepath.Join(spec.NodesDir(), fmt.Sprintf("pod-%d.log", i+1)))
		if err != nil {
			return nil, err
		}
		h.Mirror = spec.NodesDir()
		return podMachine{h}, nil
	}
	site, err := hosts.Connect(ctx, spec.Nodes, spec.Kube.Generators, dial)
	if err != nil {
		return nil, errors.Join(err, pods.Close())
	}
	closeSpares := site.Close
	site.Close = func() error { return errors.Join(closeSpares(), pods.Close()) }
	site.AddLevers = func(c *cluster.Cluster) { pods.addChaos(c, site.Machines) }
	return site, nil
}

// podMachine implements machine.Machine: a host without special rights, which may only be reachable through the API server.
type podMachine struct{ *hosts.Host }

func (p podMachine) Describe() machine.Description {
	d := p.Host.Describe()
	if p.Forwarded() {
		d.Detour = "the Kubernetes API server"
	}
	return d
}

func (podMachine) Disk(context.Context, string, func(writelog.Op)) (machine.Disk, error) {
	return nil, fmt.Errorf("pods aren't permitted to mount disks: %w", errors.ErrUnsupported)
}

// addChaos adds the levers for which members in pods need Chaos Mesh. Without it, their faults say that it's missing.
func (p *Pods) addChaos(c *cluster.Cluster, machines []machine.Machine) {
	mesh := &chaos.Mesh{API: p.Client, Namespace: p.Namespace, Run: p.Name, Owner: p.Owner, Pods: map[history.NodeID]string{}}
	on := map[history.NodeID]*hosts.Host{}
	for i, id := range c.Nodes {
		on[id] = machines[i].(podMachine).Host
		mesh.Pods[id] = on[id].Address
	}
	if c.Network != nil {
		c.Network = chaos.Network{Network: c.Network, Mesh: mesh}
	}
	packets := &hosts.Packets{Hosts: on}
	c.Packets = &chaos.Packets{Mesh: mesh, Seen: packets.Disturbed}
	share := func(ctx context.Context, id history.NodeID) (levers.Share, error) {
		if on[id] == nil {
			return levers.Share{}, fmt.Errorf("%s doesn't run in a pod", id)
		}
		return on[id].Share(ctx, string(id))
	}
	c.Limits = &chaos.Limits{Limits: c.Limits, Mesh: mesh, Share: share}
	try := func(ctx context.Context, id history.NodeID) (levers.Trial, error) {
		return on[id].Try(ctx, "disk/"+machine.Data+"/file")
	}
	c.Disks = &chaos.Disks{Mesh: mesh, Volume: folder, Files: folder + "/*/*/" + machine.Data + "/**/*", Try: try}
}
