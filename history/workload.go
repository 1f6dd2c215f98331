package history

import (
	"math"
	"slices"
	"strings"
)

// Workload describes one of several workloads that a run has sent side by side. Its fields mean the same as those of Meta, which has their
// sums.
type Workload struct {
	Name         string  `json:"name"`
	Rate         float64 `json:"rate,omitempty"`
	Open         bool    `json:"open_loop"`
	Clients      int     `json:"clients,omitempty"`
	MostClients  int     `json:"most_clients,omitempty"`
	AddedClients int     `json:"added_clients,omitempty"`
	Waited       int64   `json:"waited,omitempty"`
	Congested    int64   `json:"congested,omitempty"`
	Unsent       []int64 `json:"unsent,omitempty"`
	UnsentReads  []int64 `json:"unsent_reads,omitempty"`
	UnsentWrites []int64 `json:"unsent_writes,omitempty"`
}

// WorkloadNumber is a position in Meta.Workloads, from 1. Zero means that the run has only one workload, or that none is meant.
type WorkloadNumber uint8

func isWorkloadNumber(n int64) bool { return n >= 0 && n <= math.MaxUint8 }

// WorkloadOf returns the workload that sent an operation, or nil if the history doesn't tell its workloads apart.
func (m *Meta) WorkloadOf(op *Op) *Workload {
	if op.Workload == 0 || int(op.Workload) > len(m.Workloads) {
		return nil
	}
	return &m.Workloads[op.Workload-1]
}

// FindWorkload returns the number of the workload with a name, or 0 if Workloads doesn't have it.
func (m *Meta) FindWorkload(name string) WorkloadNumber {
	return WorkloadNumber(1 + slices.IndexFunc(m.Workloads, func(w Workload) bool { return w.Name == name }))
}

// WorkloadNames returns the workloads whose operations the history tells apart: those of Workloads, or the only one.
func (m *Meta) WorkloadNames() (names []string) {
	for _, w := range m.Workloads {
		names = append(names, w.Name)
	}
	if names == nil && m.Workload != "" && !strings.Contains(m.Workload, "+") {
		return []string{m.Workload}
	}
	return names
}

// InClosedLoop reports whether the client of an operation of the load would have sent its next one sooner if this one had returned sooner.
func (m *Meta) InClosedLoop(op *Op) bool {
	if w := m.WorkloadOf(op); w != nil {
		return !w.Open
	}
	return !m.Open
}

// HasClosedLoop reports whether any part of the load was a closed loop. In a mixed load, Open may be true as well.
func (m *Meta) HasClosedLoop() bool {
	return !m.Open || slices.ContainsFunc(m.Workloads, func(w Workload) bool { return !w.Open })
}

// Only returns the run's description as if one of its workloads had been the whole load. With 0, it returns m itself.
func (m *Meta) Only(number WorkloadNumber) *Meta {
	if number == 0 || int(number) > len(m.Workloads) {
		return m
	}
	only, w := *m, &m.Workloads[number-1]
	only.Workload, only.Workloads = w.Name, nil
	only.Rate, only.Open = w.Rate, w.Open
	only.Clients, only.MostClients, only.AddedClients = w.Clients, w.MostClients, w.AddedClients
	only.Waited, only.Congested = w.Waited, w.Congested
	only.Unsent, only.UnsentReads, only.UnsentWrites = w.Unsent, w.UnsentReads, w.UnsentWrites
	return &only
}

// cloneWorkloads returns a copy that shares no memory with the original.
func cloneWorkloads(all []Workload) []Workload {
	all = slices.Clone(all)
	for i := range all {
		w := &all[i]
		w.Unsent, w.UnsentReads, w.UnsentWrites = slices.Clone(w.Unsent), slices.Clone(w.UnsentReads), slices.Clone(w.UnsentWrites)
	}
	return all
}
