package demand

import (
	"cmp"
	"fmt"
	"sort"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/machine/budget"
	"github.com/whitewater-kv/whitewater/internal/plans"
)

// Fit changes the plan so that the run stays within the limits if it has them to itself. It returns an error if that isn't possible.
func (r Run) Fit(limits budget.Limits) (warnings []string, err error) {
	if exceeded := limits.Exceeded(r.Expected()); exceeded != nil {
		warnings = r.shareConnections(exceeded.Setting)
		planned := r.Plan.Meta.Clients
		r.shrinkPools(limits)
		if clients := r.Plan.Meta.Clients; clients < planned {
			warnings = append(warnings, fmt.Sprintf("the load started with %d clients instead of %d, because %s is too low", clients, planned, exceeded.Setting))
		}
	}
	if exceeded := limits.Exceeded(r.minimum()); exceeded != nil {
		return nil, &cluster.EnvironmentError{
			Doing: "check the machine's limits",
			Err:   cmp.Or(limits.Exceeded(r.Expected()), exceeded), // the minimum would be poor advice
			Hint:  "raise that limit, or use fewer --clients, --conns, or --nodes",
		}
	}
	r.capGrowth(limits)
	return warnings, nil
}

// shareConnections leaves each load one connection per member, unless the user has chosen the numbers.
func (r Run) shareConnections(setting string) (warnings []string) {
	if !r.Elastic || plans.ChoicesOf(r.Plan).Serial {
		return nil
	}
	shared := false
	for i := range r.Plan.Loads {
		if l := &r.Plan.Loads[i]; l.Conns == 0 && l.Clients > r.Members {
			l.Conns, shared = r.Members, true
		}
	}
	if !shared || r.Transport == PerRequest { // those only share their links, which the store can't see
		return nil
	}
	return []string{fmt.Sprintf("clients shared their connections, because %s is too low for one each", setting)}
}

// shrinkPools has elastic pools start with fewer clients, as far as that is needed and helps.
func (r Run) shrinkPools(limits budget.Limits) {
	const minPerMember = 2
	if r.AddedClient() == (budget.Amount{}) {
		return
	}
	for i := range r.Plan.Loads {
		l := &r.Plan.Loads[i]
		elastic := l.MostClients > l.Clients
		for elastic && l.Clients-r.Members >= minPerMember*r.Members && limits.Exceeded(r.Expected()) != nil {
			l.Clients -= r.Members
			l.Params.Workers = l.Clients
			plans.DescribeLoads(r.Plan)
		}
	}
}

// capGrowth gives the loads equal shares of the clients that can be added. Otherwise, the first member that stalls would get them all.
func (r Run) capGrowth(limits budget.Limits) {
	p, expected, each := r.Plan, r.Expected(), r.AddedClient()
	if each == (budget.Amount{}) {
		return
	}
	exceeded := func(added int) *budget.LimitError {
		return limits.Exceeded(expected.Plus(each.Times(added * len(p.Loads))))
	}
	for i := range p.Loads {
		l := &p.Loads[i]
		wanted := l.MostClients - l.Clients
		allowed := sort.Search(wanted, func(added int) bool { return exceeded(added+1) != nil })
		if allowed < wanted {
			l.MostClients = l.Clients + allowed
			plans.DescribeLoads(p)
			p.Meta.ClientsLimitedBy = exceeded(allowed + 1).Setting
		}
	}
}
