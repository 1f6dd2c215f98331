package chaos

import (
	"fmt"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// version is the version of Chaos Mesh's resources.
const version = "chaos-mesh.org/v1alpha1"

// The kinds of faults.
const (
	networkChaos = "NetworkChaos"
	ioChaos      = "IOChaos"
	stressChaos  = "StressChaos"
)

// fault is what a resource of Chaos Mesh asks for.
type fault struct {
	kind string
	spec map[string]any
}

// resource returns the name of the kind in addresses of the API server.
func (f fault) resource() string { return strings.ToLower(f.kind) }

// object returns the whole resource. The cluster removes it with its owner.
func (m *Mesh) object(name string, f fault) map[string]any {
	about := map[string]any{"name": name, "namespace": m.Namespace}
	if m.Owner != nil {
		about["ownerReferences"] = []any{m.Owner}
	}
	return map[string]any{"apiVersion": version, "kind": f.kind, "metadata": about, "spec": f.spec}
}

// these selects the pods of members.
func (m *Mesh) these(members []history.NodeID) map[string]any {
	names := make([]any, len(members))
	for i, id := range members {
		names[i] = m.Pods[id]
	}
	return map[string]any{"pods": map[string]any{m.Namespace: names}}
}

// network returns a fault of the packets between members.
func (m *Mesh) network(c cut) fault {
	spec := disturbed(c.Disturbance)
	spec["mode"], spec["selector"], spec["direction"] = "all", m.these(c.from), "to"
	spec["target"] = map[string]any{"mode": "all", "selector": m.these(c.to)}
	if c.both {
		spec["direction"] = "both"
	}
	return fault{networkChaos, spec}
}

// overtakenBy is how much later the other packets arrive if some overtake them.
const overtakenBy = 10 * time.Millisecond

// disturbed returns the fields that say what happens to the packets. Losing all is the work of a firewall. Everything else needs the netem
// module of the nodes' kernels.
func disturbed(d cluster.Disturbance) map[string]any {
	if d.Lose >= 1 {
		return map[string]any{"action": "partition"}
	}
	spec := map[string]any{"action": "netem"}
	if d.Lose > 0 {
		spec["loss"] = map[string]any{"loss": percent(d.Lose), "correlation": "0"}
	}
	if d.Repeat > 0 {
		spec["duplicate"] = map[string]any{"duplicate": percent(d.Repeat), "correlation": "0"}
	}
	if d.Reorder > 0 {
		spec["delay"] = map[string]any{"latency": overtakenBy.String(), "jitter": "0ms", "correlation": "0",
			"reorder": map[string]any{"reorder": percent(d.Reorder), "correlation": "0", "gap": int64(1)}}
	}
	return spec
}

func percent(share float64) string { return fmt.Sprintf("%g", 100*share) }
