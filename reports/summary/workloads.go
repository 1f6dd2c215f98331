package summary

import (
	"fmt"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// This file describes a load of several workloads, each of which may have its own rate and clients.

// WorkloadLine is what one of several workloads has sent. Its rates and latencies are among the metrics.
type WorkloadLine struct {
	Loop         string            `json:"loop"`
	PlannedRate  float64           `json:"planned_rate,omitempty"`
	Offered      float64           `json:"offered"` // operations that were due, per second
	Achieved     float64           `json:"achieved"`
	Clients      int               `json:"clients"`
	MostClients  int               `json:"most_clients,omitempty"`
	AddedClients int               `json:"added_clients,omitempty"`
	Ops          map[string]OpLine `json:"ops"`
	Unsent       int64             `json:"unsent,omitempty"`
}

// workloadLines returns nil unless the load has several workloads.
func (s *Summary) workloadLines() map[string]WorkloadLine {
	if len(s.Latency.Workloads) == 0 {
		return nil
	}
	lines := map[string]WorkloadLine{}
	for _, w := range s.Latency.Workloads {
		m := s.Meta.Only(s.Meta.FindWorkload(w.Name))
		line := WorkloadLine{
			Loop: loopOf(w.Recording), PlannedRate: m.Rate, Offered: w.Offered, Achieved: w.Rate(latency.All, latency.All),
			Clients: m.Clients, MostClients: m.MostClients, AddedClients: m.AddedClients, Ops: map[string]OpLine{}, Unsent: w.LeftCount(),
		}
		for _, op := range w.Ops {
			count := func(o history.Outcome) int64 { return w.Count(latency.Filter{Op: op, Outcomes: []history.Outcome{o}}) }
			line.Ops[op] = OpLine{OK: count(history.OK), Fail: count(history.Fail), Info: count(history.Unknown)}
		}
		lines[verdict.ClipLine(w.Name, 40)] = line
	}
	return lines
}

// loopOf returns "open", "closed", or "mixed".
func loopOf(r *latency.Recording) string {
	switch {
	case r.Open:
		return "open"
	case r.Paced().Open:
		return "mixed"
	}
	return "closed"
}

// workloadParts names the workloads with their clients. If they don't all have the same rate and clients, each gets a part of its own.
func (s *Summary) workloadParts() (parts []string) {
	m := &s.Meta
	if areAlike(m.Workloads) {
		return []string{"workload " + verdict.ClipLine(m.Workload, 200), sayClients(m)}
	}
	for _, w := range m.Workloads {
		pace := "in a closed loop"
		if w.Open {
			pace = "at " + PerSecond(w.Rate)
		}
		parts = append(parts, fmt.Sprintf("%s %s with %s", verdict.ClipLine(w.Name, 40), pace, sayClients(m.Only(m.FindWorkload(w.Name)))))
	}
	return parts
}

// areAlike reports whether workloads were planned with the same rate and clients.
func areAlike(all []history.Workload) bool {
	for _, w := range all {
		if w.Open != all[0].Open || w.Rate != all[0].Rate || w.Clients != all[0].Clients {
			return false
		}
	}
	return true
}

func sayClients(m *history.Meta) string {
	if m.AddedClients > 0 {
		return fmt.Sprintf("%d to %d clients (limit %d)", m.Clients, m.Clients+m.AddedClients, m.MostClients)
	}
	return verdict.Count(m.Clients, "client")
}

// workloadFacts returns what claims need to know about each workload. A history that has several and doesn't describe them has none.
func (s *Summary) workloadFacts(opts Options) (all []claims.Workload) {
	for _, name := range s.Meta.WorkloadNames() {
		m := s.Meta.Only(s.Meta.FindWorkload(name))
		facts := claims.Workload{Name: name, FewClients: s.fewClientsOf(m), Congested: s.congestedFor(m), ManyClients: hasManyClients(m)}
		if opts.PlannedFor != nil {
			facts.Planned = opts.PlannedFor(name)
		}
		all = append(all, facts)
	}
	return all
}

func hasManyClients(m *history.Meta) bool {
	return m.ClientsCapped || m.Clients+m.AddedClients >= manyClients
}

// flagValue returns the value of --rate or --clients that gives a setting to a load, or to the one workload that m describes.
func (s *Summary) flagValue(m *history.Meta, setting string) string {
	if m == &s.Meta || len(s.Meta.Workloads) == 0 {
		return setting
	}
	return verdict.ClipLine(m.Workload, 40) + "=" + setting
}

// shortestOfClients returns the workload in which most operations have waited for a client, or the whole load if its workloads are alike.
func (s *Summary) shortestOfClients() *history.Meta {
	worst := &s.Meta
	if areAlike(s.Meta.Workloads) {
		return worst
	}
	most := int64(0)
	for _, w := range s.Meta.Workloads {
		if w.Waited > most {
			worst, most = s.Meta.Only(s.Meta.FindWorkload(w.Name)), w.Waited
		}
	}
	return worst
}
