package summary

import (
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// Limited says why the figures describe a limit of Whitewater and not the store, and what helps; "" = they describe the store.
func (s *Summary) Limited() string {
	if !s.Timed() {
		return ""
	}
	if why := s.overworked(); why != "" && (!s.Latency.Open || s.fellBehind()) {
		return why
	}
	phase := latency.All
	if len(s.Storm) > 0 { // no number of clients would be enough for that
		phase = latency.Quiet
	}
	if why := s.fewClients(); why != "" && !s.congested() && s.Latency.Paced().Delayed(latency.All, phase) && !s.brieflyCapped() && !s.waitedForOutage() {
		return why
	}
	return ""
}

// waitedForOutage reports whether operations only waited for a client because the store fell silent without a fault, or then had to work off
// that backlog, and no claim depends on those waits.
func (s *Summary) waitedForOutage() bool {
	const withDraining = 3
	explained := float64(s.Meta.Waited) <= withDraining*s.Latency.Paced().Offered*s.silence.Length().Seconds()
	return len(s.Faults) == 0 && explained && !slices.ContainsFunc(s.Claims, func(c claims.Judged) bool { return c.Limited })
}

const ourLimit = "Whitewater was the bottleneck: "

// behindLimit is how late the load generator may send operations, at the 99th percentile, before that can show in the throughput.
const behindLimit = 100 * time.Millisecond

// overworked says that the load generator or the client programs were short of CPU time, or returns "".
func (s *Summary) overworked() string {
	f := s.Fidelity
	switch late := s.Latency.Slips.Quantile(.99); {
	case f.ProgramCPUPeak > coreLimit:
		return ourLimit + "a process of the client program used a whole core; start more of them with --conns, or use a faster program"
	case programsBusy(f):
		return ourLimit + fmt.Sprintf("the client programs used %.1f of %s; use a faster program, or a larger machine", f.ProgramCPU, spelling.Count(f.Cores, "core"))
	case f.Cores > 0 && f.GeneratorCPU > shareLimit*float64(f.Cores):
		return ourLimit + fmt.Sprintf("it used %.1f of %s; use a larger machine, or (with etcd) --generators on other --hosts", f.GeneratorCPU, spelling.Count(f.Cores, "core"))
	case late > behindLimit && !s.Meta.Simulated:
		return ourLimit + fmt.Sprintf("it sent requests %s late (p99); stop other programs, or use a larger machine", claims.ShowDuration(late))
	}
	return ""
}

// programsBusy reports whether the client programs are the main reason why sending the load took too much of the machine.
func programsBusy(f Fidelity) bool {
	return f.ProgramCPU > f.GeneratorCPU && f.ProgramCPU+f.GeneratorCPU > shareLimit*float64(f.Cores)
}

// congested reports whether the store was stalled or at its capacity while operations waited for a client. Slow answers only show that if
// no fault explains them.
func (s *Summary) congested() bool { return s.congestedFor(&s.Meta) }

// congestedFor is congested for the whole load or for one workload, whichever m describes.
func (s *Summary) congestedFor(m *history.Meta) bool {
	return len(s.Faults) == 0 && float64(m.Congested) >= achievedMin*float64(m.Waited)
}

// fewClients says that operations waited for a client, and what helps, or returns "".
func (s *Summary) fewClients() string { return s.fewClientsOf(s.shortestOfClients()) }

// fewClientsOf is fewClients for the whole load or for one workload, whichever m describes.
func (s *Summary) fewClientsOf(m *history.Meta) string {
	if m.Waited == 0 {
		return ""
	}
	remedy := "lower the --rate or the --timeout"
	if flag := s.moreClientsFor(m); flag != "" {
		remedy = "allow more with " + flag
		if m.ClientsCapped {
			remedy += ", if the store has that many connections to spare"
		}
	} else if m.ClientsLimitedBy != "" {
		remedy = fmt.Sprintf("raise %s, which left no room for more clients", m.ClientsLimitedBy)
	} else if m.SerialClient {
		remedy = "start with more --clients, or make the client program concurrent"
	}
	return ourLimit + fmt.Sprintf("%s operations waited for a free client; %s", claims.Thousands(m.Waited), remedy)
}

// moreClients returns the flag that raises the limit of clients, or "" if that wouldn't help.
func (s *Summary) moreClients() string { return s.moreClientsFor(s.shortestOfClients()) }

func (s *Summary) moreClientsFor(m *history.Meta) string {
	if m.ClientsLimitedBy != "" {
		return ""
	}
	if m.ClientsCapped { // the number that a load starts with is always allowed
		clients := 2 * (m.Clients + m.AddedClients)
		return "--clients " + s.flagValue(m, fmt.Sprintf("%d..%d", clients, max(clients, m.MostClients)))
	}
	if m.MostClients > units.MostClients/2 || m.SerialClient && m.MostClients > m.Clients {
		return ""
	}
	return "--clients " + s.flagValue(m, fmt.Sprintf("%d..%d", m.Clients, units.MostClients))
}

// fellBehind reports whether the answers didn't keep up with an open loop.
func (s *Summary) fellBehind() bool {
	r := s.Latency.Paced()
	return r.LeftShare() > 1-achievedMin || r.Open && len(s.Faults) == 0 && r.Flow(latency.All, latency.All).Growing()
}

// Backlog says how far the store fell behind an open loop, or "". It doesn't blame the store for a limit of Whitewater.
func (s *Summary) Backlog() string {
	r := s.Latency.Paced()
	if s.Counted || s.Meta.Shortage != "" || !s.fellBehind() {
		return ""
	}
	if s.stuckInOutage() {
		return fmt.Sprintf("%s operations were never sent, because their clients were still waiting after the majority was lost", claims.Thousands(r.LeftCount()))
	}
	if s.Limited() != "" {
		return ""
	}
	throughput := r.Rate(latency.All, latency.All)
	planned, handled, unsent := PerSecond(s.PlannedRate), PerSecond(throughput), claims.Thousands(r.LeftCount())
	switch {
	case r.LeftCount() == 0:
		return fmt.Sprintf("the store did not keep up: its throughput was %s of the planned %s", handled, planned)
	case throughput >= r.Offered: // it worked off what the warm-up had left, and was still late at the end
		return fmt.Sprintf("the store did not keep up with the planned %s: %s operations were never sent", planned, unsent)
	}
	return fmt.Sprintf("the store did not keep up: its throughput was %s of the planned %s, and %s operations were never sent", handled, planned, unsent)
}
