package nemesis

import (
	"context"
	"errors"
	"fmt"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/machine/probes"
)

var limit = Fault{
	Name: "limit",
	Doc: "Limit the processes' resources. Heal by removing the limit, and restarting the processes that have exited. files: the processes can't " +
		"open any more files, or accept connections. memory: the processes can't " +
		"get any more memory, and exit as soon as they need it. cpu: a " +
		"cgroup limits the processes to 5% of one CPU, or another share, as in cpu=25% (use `duty` if you can't create cgroups).",
	Proof:  "the processes have reached the limit, or have exited; cpu: the kernel has throttled them",
	Limits: "the memory limit applies to the address space, so an allocation fails, and the kernel doesn't kill the process",
	Levers: []Lever{Processes, Limits}, Least: 1, Target: at("leader"),
	Shapes:  []string{string(cluster.OpenFiles), string(cluster.Memory), string(cluster.Processor)},
	amounts: amounts{string(cluster.Processor): aCPUShare},
	Effects: func(shape string) []history.Effect {
		switch cluster.Resource(shapeName(shape)) {
		case cluster.Memory:
			return []history.Effect{history.Kills, history.Starves}
		case cluster.Processor:
			return []history.Effect{history.Slows}
		}
		return []history.Effect{history.Starves}
	},
	draws: []choice{
		{weight: 2, least: 1, target: "leader", shape: string(cluster.OpenFiles)},
		{weight: 2, least: 1, target: "leader", shape: string(cluster.Memory)},
		{weight: 1, least: 3, target: "minority", shape: string(cluster.Memory)},
		{weight: 1, least: 1, target: "all", shape: string(cluster.OpenFiles)},
	},
	CanHere:      probes.Limits,
	NotSimulated: "only the kernel limits memory, open files, and CPUs; the duty fault comes closest",
	Inject: func(_ context.Context, c *cluster.Cluster, hit Hit) (Heal, error) {
		heal := func(ctx context.Context) error {
			lifted := parallel.Try(hit.Nodes, func(n history.NodeID) error { return doing("lift the limits of", n, c.Limits.Lift(n)) })
			awaitEnds(ctx, c, hit, func(n history.NodeID) bool { return !c.Status(ctx, n).Up })
			return errors.Join(lifted, restarting(c, hit)(ctx))
		}
		return heal, parallel.Try(hit.Nodes, func(n history.NodeID) error {
			return doing("limit", n, c.Limits.Limit(n, cluster.Resource(hit.Shape)))
		})
	},
	Verify: func(_ context.Context, c *cluster.Cluster, hit Hit) (string, bool) {
		return ofAll(hit.Nodes, ", ", func(n history.NodeID) (string, bool) { return exhausted(c, n, cluster.Resource(shapeName(hit.Shape))) })
	},
}

// exhausted reports whether a member can't get more of a resource, or has ended.
func exhausted(c *cluster.Cluster, n history.NodeID, r cluster.Resource) (string, bool) {
	if state := c.Process.State(n); state == "exited" {
		return fmt.Sprintf("%s exited after running out of %s", n, r), true
	}
	has, most, err := c.Limits.Use(n, r)
	switch {
	case err != nil:
		return err.Error(), false
	case r == cluster.Processor:
		return fmt.Sprintf("%s was CPU-throttled %d times", n, has), has > 0
	case r == cluster.Memory:
		return fmt.Sprintf("%s has %d of %d MiB", n, has>>20, most>>20), has >= most
	default:
		return fmt.Sprintf("%s has %d of %d open files", n, has, most), has >= most
	}
}
