package target

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// requestTimeout is how long one attempt at an operator's request may take.
const requestTimeout = 15 * time.Second

// operator implements cluster.Admin, cluster.Upkeep, and cluster.Receipts with the requests of the target file and the client program.
type operator struct{ *system }

// addOperator gives a cluster the levers that there are requests for.
func (r *system) addOperator(c *cluster.Cluster) {
	supports := r.probes[c.Nodes[0]].supports
	if r.missingRequests(supports, cluster.AskTransfer) == nil || r.missingRequests(supports, cluster.AskMaintain) == nil {
		c.Admin, c.Receipts = operator{r}, operator{r}
	}
	if r.missingRequests(supports, cluster.AskRemove, cluster.AskAdd) == nil && !c.Leaderless && r.group.FilesInPlace() {
		c.Upkeep, c.Receipts = operator{r}, operator{r}
	}
}

// MoveLeader implements cluster.Admin.
func (o operator) MoveLeader(ctx context.Context, from, to history.NodeID) error {
	_, err := o.probes[from].request(ctx, requestTimeout, cluster.Question{F: cluster.AskTransfer, Member: o.subject(to)})
	return err
}

func (o operator) subject(id history.NodeID) *cluster.Subject {
	i := slices.IndexFunc(o.addresses.all, func(p place) bool { return p.id == id })
	return &cluster.Subject{Name: id, Number: i + 1, Serial: o.addresses.serial(id), Addresses: o.addresses.all[i].ports}
}

// Defragment implements cluster.Admin. The store's maintenance requests take turns, and Spec.Vary chooses the first one.
func (o operator) Defragment(ctx context.Context, id history.NodeID) error {
	p := o.probes[id]
	all := maintenanceOf(p.supports)
	if len(all) == 0 {
		return o.missingRequests(p.supports, cluster.AskMaintain)
	}
	if p.leaving.Load() || o.reportsVotes() && p.votes(ctx) != nil { // no operator would ask it
		return fmt.Errorf("%s isn't a full member at the moment", id)
	}
	request := all[(o.spec.Vary+o.maintenances.Add(1)-1)%uint64(len(all))]
	name := strings.TrimPrefix(request, cluster.AskMaintain)
	reply, err := p.request(ctx, requestTimeout, cluster.Question{F: request})
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	p.maintenance.Store(new(fmt.Sprintf("%s answered %s: %s", id, name, cmp.Or(reply.Did, "done"))))
	return nil
}

// Leaving implements cluster.Proposer.
func (o operator) Leaving(id history.NodeID) bool { return o.probes[id].leaving.Load() }

// Maintained implements cluster.Receipts.
func (o operator) Maintained(id history.NodeID) string {
	return *cmp.Or(o.probes[id].maintenance.Load(), new(""))
}

// Compact implements cluster.Admin.
func (operator) Compact(context.Context, history.NodeID, int64) error { return errOnlyEtcd }

// HashKV implements cluster.Admin.
func (operator) HashKV(context.Context, history.NodeID, int64) (history.HashKV, error) {
	return history.HashKV{}, errOnlyEtcd
}

// Rescue implements cluster.Upkeep.
func (operator) Rescue(context.Context, history.NodeID) error { return errOnlyEtcd }

// Fill implements cluster.Upkeep.
func (operator) Fill(context.Context, history.NodeID) error { return errOnlyEtcd }

// Full implements cluster.Upkeep.
func (operator) Full(context.Context, history.NodeID) (bool, error) { return false, errOnlyEtcd }

// MakeRoom implements cluster.Upkeep.
func (operator) MakeRoom(context.Context, history.NodeID) error { return errOnlyEtcd }
