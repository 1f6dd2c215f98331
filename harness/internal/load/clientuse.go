package load

import (
	"cmp"

	"github.com/whitewater-kv/whitewater/history"
)

// clientUse is how a workload has used its clients in one process; see history.Meta.
type clientUse struct {
	Added                             int
	Waited, Congested                 int64
	Unsent, UnsentReads, UnsentWrites []int64
	LimitedBy                         string
	Capped                            bool
}

// clientUses has a clientUse for each workload of the plan.
type clientUses []clientUse

// clientUseOf may be called when the workers have ended.
func clientUseOf(groups []*loadWorkers) (uses clientUses) {
	for _, group := range groups {
		uses = append(uses, group.clientUse())
	}
	return uses
}

func (g *loadWorkers) clientUse() (use clientUse) {
	for _, l := range g.lanes {
		w := &l.waits
		use.Added += l.size - len(l.first)
		use.LimitedBy = cmp.Or(use.LimitedBy, l.limitedBy)
		use.Waited += w.waited
		use.Unsent = addUp(use.Unsent, l.unsent, l.reads.unsent, l.writes.unsent)
		use.UnsentReads, use.UnsentWrites = addUp(use.UnsentReads, l.reads.unsent), addUp(use.UnsentWrites, l.writes.unsent)
		use.Capped = use.Capped || l.capped
		saturated, known := g.governor.isSaturated()
		if saturated || !known && w.isCongested(l.capped) {
			use.Congested += w.waited - w.overdue
		}
	}
	return use
}

func (uses clientUses) addTo(m *history.Meta) {
	for i, use := range uses {
		use.addToRun(m)
		if i < len(m.Workloads) {
			use.addToWorkload(&m.Workloads[i])
		}
	}
}

func (u clientUse) addToRun(m *history.Meta) {
	m.AddedClients += u.Added
	m.ClientsLimitedBy = cmp.Or(m.ClientsLimitedBy, u.LimitedBy)
	m.ClientsCapped = m.ClientsCapped || u.Capped
	m.Waited += u.Waited
	m.Congested += u.Congested
	m.Unsent = addUp(m.Unsent, u.Unsent)
	m.UnsentReads, m.UnsentWrites = addUp(m.UnsentReads, u.UnsentReads), addUp(m.UnsentWrites, u.UnsentWrites)
}

func (u clientUse) addToWorkload(w *history.Workload) {
	w.AddedClients += u.Added
	w.Waited += u.Waited
	w.Congested += u.Congested
	w.Unsent = addUp(w.Unsent, u.Unsent)
	w.UnsentReads, w.UnsentWrites = addUp(w.UnsentReads, u.UnsentReads), addUp(w.UnsentWrites, u.UnsentWrites)
}

// addUp adds counts to others, second by second.
func addUp(all []int64, others ...[]int64) []int64 {
	for _, more := range others {
		all = append(all, make([]int64, max(0, len(more)-len(all)))...)
		for second, n := range more {
			all[second] += n
		}
	}
	return all
}
