package simulation

import (
	"math"
	"slices"
	"sync"

	"github.com/whitewater-kv/whitewater/internal/simulation/overlay"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
	"github.com/whitewater-kv/whitewater/internal/simulation/simulated"
	"github.com/whitewater-kv/whitewater/internal/simulation/symbols"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// accesses translates between the addresses of a program's accesses to memory and their names in scenarios. It is safe for concurrent use.
type accesses struct {
	table      *symbols.Table
	announcers []symbols.Function
	move       []symbols.Function // the announcer of a copy, which is two accesses

	mu    sync.Mutex
	known map[string]map[uint64]scenarios.Access // by function, and by address
}

func newAccesses(table *symbols.Table) *accesses {
	a := &accesses{table: table, move: table.Find(overlay.CopyAnnouncer), known: map[string]map[uint64]scenarios.Access{}}
	for _, name := range overlay.Announcers() {
		a.announcers = append(a.announcers, table.Find(name)...)
	}
	return a
}

// in returns the accesses of a function, by their addresses.
func (a *accesses) in(function string) (map[uint64]scenarios.Access, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if all, known := a.known[function]; known {
		return all, nil
	}
	all, inLine := map[uint64]scenarios.Access{}, map[int]int{}
	for _, f := range a.table.Find(function) {
		calls, err := a.table.Calls(f, a.announcers)
		if err != nil {
			return nil, err
		}
		copies, err := a.table.Calls(f, a.move)
		if err != nil {
			return nil, err
		}
		for _, call := range calls {
			line, addresses := a.table.Call(call).Line, []uint64{call}
			if slices.Contains(copies, call) {
				addresses = append(addresses, call+1)
			}
			for _, address := range addresses {
				all[address] = scenarios.Access{Function: function, Line: line, Skip: inLine[line]}
				inLine[line]++
			}
		}
	}
	a.known[function] = all
	return all, nil
}

// at returns the access at an address, or the zero value if the store's own code has none there.
func (a *accesses) at(address uint64) (scenarios.Access, error) {
	function := a.table.Call(address).Function
	if !wire.Own(function) {
		return scenarios.Access{}, nil
	}
	all, err := a.in(function)
	return all[address], err
}

// addressOf returns 0 if the program has no such access.
func (a *accesses) addressOf(wanted scenarios.Access) (uint64, error) {
	all, err := a.in(wanted.Function)
	for address, access := range all {
		if access == wanted {
			return address, nil
		}
	}
	return 0, err
}

// planHolds translates a scenario's holds for the programs of a run.
func (p *prepared) planHolds(asked []scenarios.Hold) error {
	var all []simulated.Hold
	for _, h := range asked {
		before := len(all)
		for _, name := range p.guests() {
			known, err := p.programs[name].accesses()
			if err != nil {
				return err
			}
			address, err := known.addressOf(h.Access)
			if err != nil {
				return err
			}
			if address != 0 {
				all = append(all, holdAt(name, address, h))
			}
		}
		if len(all) == before {
			p.warn("no goroutine is paused in %s: this build has no such access in line %d", h.Function, h.Line)
		}
	}
	if copied := copy(p.plan.First.Holds[:], all); copied < len(all) {
		p.warn("the holds resolve to %d code addresses, and only the first %d are used", len(all), copied)
	}
	return nil
}

func holdAt(program string, address uint64, asked scenarios.Hold) (h simulated.Hold) {
	h.Hold = wire.Hold{Call: address, From: epoch.Add(asked.From).UnixNano(), Until: math.MaxInt64, For: int64(asked.Pause)}
	if asked.Until > 0 {
		h.Until = epoch.Add(asked.Until).UnixNano()
	}
	copy(h.Program[:], program)
	copy(h.Member[:], asked.Member)
	return h
}
