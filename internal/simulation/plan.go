package simulation

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
	"github.com/whitewater-kv/whitewater/internal/simulation/simulated"
	"github.com/whitewater-kv/whitewater/internal/simulation/symbols"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// pausing are the functions at whose start package overlay lets a goroutine pause.
var pausing = []string{"sync.(*Mutex).Lock", "sync.(*RWMutex).Lock", "sync.(*RWMutex).RLock", "runtime.chansend1", "runtime.selectgo"}

// makePlan translates a scenario's timing for the programs of a run.
func (p *prepared) makePlan(t *scenarios.Timing) error {
	p.plan.Trace, p.plan.BranchSeed = t.Trace, t.Branch.Seed
	if t.Branch.At > 0 {
		p.plan.BranchAt = epoch.Add(t.Branch.At).UnixNano()
	}
	crash := &p.plan.Crash
	if crash.Process = int64(t.Crash.Process); t.Crash.At > 0 {
		crash.At = epoch.Add(t.Crash.At).UnixNano()
	}
	copy(crash.Member[:], t.Crash.Member)
	copy(crash.Synced[:], t.Crash.Synced)
	if err := p.planHolds(t.Holds); err != nil {
		return err
	}
	if err := p.translate(&p.plan.First, t.Disturbances); err != nil {
		return err
	}
	return p.translate(&p.plan.Branch, t.Branch.Disturbances)
}

func (p *prepared) translate(to *simulated.Disturbances, d scenarios.Disturbances) error {
	to.Calm, to.Races, to.Late, to.Sync = d.Calm, d.Races, int64(d.Late), int64(d.Sync)
	var all []simulated.SlowPlace
	for _, asked := range d.Slow {
		found, exact := len(all), false
		for _, name := range p.guests() {
			table, err := p.programs[name].symbols()
			if err != nil {
				return err
			}
			places, atLine, err := findPlaces(table, asked)
			if err != nil {
				return err
			}
			for _, place := range places {
				all = append(all, simulated.SlowPlace{Place: place})
				copy(all[len(all)-1].Program[:], name)
			}
			exact = exact || atLine
		}
		switch {
		case len(all) == found:
			p.warn("no goroutine is paused in %s: this build has no such function, or the function takes no lock and uses no channel", asked.Function)
		case !exact && asked.Line > 0:
			p.warn("line %d of %s has changed in this build, so goroutines pause at all locks and channels of that function", asked.Line, asked.Function)
		}
	}
	if len(all) > len(to.Slow) {
		p.warn("the slow places resolve to %d code addresses, and only the first %d are used", len(all), len(to.Slow))
	}
	copy(to.Slow[:], all)
	return nil
}

// guests returns the sorted names of the programs in which goroutines can pause, which are all but the harness, tracers, and other builds.
func (p *prepared) guests() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(p.programs)), func(name string) bool {
		return name == harnessName || p.programs[name].tracer || strings.HasPrefix(name, otherBuildPrefix)
	})
}

func (p *prepared) warn(format string, args ...any) {
	p.warnings = distinct.Append(p.warnings, fmt.Sprintf(format, args...))
}

// findPlaces returns where a slow place is in a binary, and whether that is at its line. If the line has no call that can pause, the
// code has changed, and the place is its whole function. Likewise, a caller that is gone is any caller.
func findPlaces(table *symbols.Table, asked scenarios.SlowPlace) (places []wire.Place, atLine bool, err error) {
	var targets []symbols.Function
	for _, name := range pausing {
		targets = append(targets, table.Find(name)...)
	}
	caller := wire.Code{To: math.MaxUint64}
	if callers := table.Find(asked.Caller); len(callers) == 1 {
		caller = wire.Code{From: callers[0].Entry, To: callers[0].End}
	}
	var whole []wire.Place
	for _, f := range table.Find(asked.Function) {
		calls, err := table.Calls(f, targets)
		if err != nil {
			return nil, false, err
		}
		if len(calls) > 0 {
			whole = append(whole, wire.Place{Call: wire.Code{From: f.Entry, To: f.End}, Caller: caller, Mean: int64(asked.Pause)})
		}
		for _, call := range calls {
			if table.Call(call).Line == asked.Line {
				places = append(places, wire.Place{Call: wire.Code{From: call, To: call + 1}, Caller: caller, Mean: int64(asked.Pause)})
			}
		}
	}
	if len(places) == 0 {
		return whole, false, nil
	}
	return places, true, nil
}
