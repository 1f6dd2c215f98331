package plans

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Name gives the run's name to everything that must differ from other runs'. Values begin with its short tail.
func Name(p *Plan, run string) {
	p.Meta.Run = run
	for i := range p.Loads {
		p.Loads[i].Params.Run = run[strings.LastIndexByte(run, '-')+1:]
	}
}

// Simulate makes a plan one for simulated time. Only benchmarks measure anything there. Other workloads get values that
// are short to write down, because a violation is shrunk to a list of requests.
func Simulate(p *Plan) {
	p.choices.Simulated = true
	p.choices.KeepsRate = false // a simulation measures no throughput
	// Computing takes no simulated time, so no rate overloads the store.
	p.choices.Adaptive, p.choices.UnknownSpeed, p.choices.OvertimeRate = false, false, 0
	for i := range p.Loads {
		if l := &p.Loads[i]; !l.Workload.Traits.Benchmark {
			l.Params.Compressible = true
		}
	}
}

// mostProcesses limits the processes of a client program, unless the scenario asks for more connections.
const mostProcesses = 128

// Serialize gives each client a process of its own, for a program that works on one request at a time. In a shared one, requests would
// wait where no clock sees it. It returns a warning if that leaves fewer clients than were asked for.
func Serialize(p *Plan, members int) (warnings []string) {
	if len(p.Loads) == 0 {
		return nil
	}
	p.choices.Serial, p.Meta.SerialClient = true, true
	processes, asked := mostProcesses/len(p.Loads), p.Meta.Clients
	if p.Meta.Failover {
		processes /= members
	}
	for i := range p.Loads {
		l := &p.Loads[i]
		limit := max(processes, cmp.Or(l.Conns, l.Clients))
		l.Clients, l.MostClients, l.Conns = min(l.Clients, limit), min(l.MostClients, limit), 0
		l.Params.Workers = l.Clients
	}
	DescribeLoads(p)
	if p.Meta.Clients == asked {
		return nil
	}
	return []string{fmt.Sprintf("only %d of the %d clients were started, because each needs a process; "+
		"raise --conns, or make the client program concurrent", p.Meta.Clients, asked)}
}

// maxGenerators is the maximum number of load generators.
const maxGenerators = 64

// Divisible returns an error if a scenario's load can't be divided among so many load generators.
func Divisible(s *scenarios.Scenario, generators int) error {
	if generators < 1 || generators > maxGenerators {
		return fmt.Errorf("%d load generators: expected 1 to %d", generators, maxGenerators)
	}
	loads, err := loadsOf(s, "")
	if err != nil || generators == 1 {
		return err
	}
	if len(s.Load.Program) > 0 {
		return errors.New("load.program: only possible with one load generator")
	}
	if len(s.Load.Requests) > 0 {
		return errors.New("load.requests: only possible with one load generator")
	}
	if s.Load.MaxRate > 0 || s.Load.Adaptive {
		return errors.New("load.max-rate and load.adaptive: only possible with one load generator")
	}
	if s.Faults.Overtime > 0 {
		return errors.New("faults.overtime: only possible with one load generator")
	}
	if s.Faults.HasStorm() {
		return errors.New("faults.storm: only possible with one load generator")
	}
	if fit.ExistingKeys(s) != "" {
		return errors.New("load.keys: existing keys can only be read by one load generator")
	}
	for _, l := range loads {
		if _, err := l.Workload.Divide(l.Params, 0, generators); err != nil {
			return err
		}
	}
	return nil
}
