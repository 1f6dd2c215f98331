package latency

import (
	"slices"

	"github.com/whitewater-kv/whitewater/history"
)

// Workload is the measurement of one of several workloads. It only has totals, unless a claim is about it.
type Workload struct {
	Name string
	*Recording
}

// Paced returns the measurement of the open loops alone if the load mixes them with closed ones, and r itself otherwise.
func (r *Recording) Paced() *Recording {
	if r.paced == nil {
		return r
	}
	return r.paced
}

// For returns the recording by which to judge some operations: Paced if no closed loop has sent any of them, and r itself otherwise.
func (r *Recording) For(selector string) *Recording {
	chosen := Filter{Op: selector, Outcomes: Every}
	if r.paced == nil || r.paced.Count(chosen) < r.Count(chosen) {
		return r
	}
	return r.paced
}

// isMixed reports whether a load has both open and closed loops.
func isMixed(meta *history.Meta) bool { return meta.Open && meta.HasClosedLoop() }

// pacedPart returns the window that has the open loops of this one.
func (w Window) pacedPart() Window {
	w.paced = true
	return w
}

// includes reports whether a window has the operations that a workload has sent, whatever their time and member.
func (w Window) includes(meta *history.Meta, number history.WorkloadNumber) bool {
	sender := meta.WorkloadOf(&history.Op{Workload: number})
	switch {
	case w.paced:
		return sender != nil && sender.Open
	case w.Workload == "":
		return true
	case len(meta.Workloads) == 0:
		return w.Workload == meta.Workload
	}
	return sender != nil && sender.Name == w.Workload
}

// workloadSet says for each workload's number whether a part measures it.
type workloadSet [256]bool

func (w Window) workloads(meta *history.Meta) (set workloadSet) {
	for number := range set {
		set[number] = w.includes(meta, history.WorkloadNumber(number))
	}
	return set
}

// unsentShare is what one workload, or a load that doesn't tell its workloads apart, has left unsent.
type unsentShare struct {
	meta *history.Meta
	mix  map[string]int64 // how many operations of each kind it has sent
}

// unsentShares divides the part by its workloads, so that unsent operations are only attributed to kinds that their workload sends.
func (p *part) unsentShares() (shares []unsentShare) {
	for number := range len(p.whole.Workloads) + 1 {
		ofSeveral := number > 0
		if !p.workloads[number] || ofSeveral != (len(p.whole.Workloads) > 0) {
			continue
		}
		share := unsentShare{meta: p.whole.Only(history.WorkloadNumber(number)), mix: map[string]int64{}}
		for kind := range history.Kinds {
			if count := p.mix[number][kind]; count > 0 {
				share.mix[kind.Label()] += count
			}
		}
		shares = append(shares, share)
	}
	return shares
}

// addWorkloads measures each workload apart, if there are several.
func (m *Meter) addWorkloads(meta *history.Meta) {
	if meta.Untimed {
		return
	}
	for _, w := range meta.Workloads {
		if !slices.Contains(m.workloads, w.Name) {
			m.workloads = append(m.workloads, w.Name)
			m.addTotals(Window{Workload: w.Name})
		}
	}
}
