package simulation

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/internal/reporting/cause"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
)

// Halt stops a simulation at a moment. The run stays the same.
type Halt struct {
	At time.Time // simulated
	// Debug says that a debugger may stop a process later, so from the halt on, the run may take any time.
	Debug bool
	// Then is called when the simulation stands still, which it does until Then returns.
	Then func(context.Context, []Halted)
}

// Halted is a process of a simulation that stands still.
type Halted struct {
	Name       string // of its member, or of its client
	Server     bool   // it isn't a client program
	PID        int
	Binary     string
	Roots      []Root
	Goroutines []Goroutine // those that ran last come first
}

// Goroutine is one of a halted process.
type Goroutine struct {
	Doing  string
	Frames []cause.Frame // those of the store's own code, the innermost first
	waited int64
}

// halted returns the processes that have noted their goroutines for a halt.
func (p *prepared) halted(notes string) (all []Halted, err error) {
	err = p.readNotes(notes, func(n *note) {
		if n.Kind != wire.Goroutine || wire.Occasion(n.A) != wire.AtHalt {
			return
		}
		i := slices.IndexFunc(all, func(h Halted) bool { return h.PID == n.by.pid })
		if i < 0 {
			i, all = len(all), append(all, Halted{Name: n.by.name, Server: n.by.server, PID: n.by.pid, Binary: n.by.program.path, Roots: n.by.roots()})
		}
		doing, _ := n.activity()
		all[i].Goroutines = append(all[i].Goroutines, Goroutine{doing, n.stack(epoch, "").Frames, n.B})
	})
	for _, h := range all {
		slices.SortStableFunc(h.Goroutines, func(a, b Goroutine) int { return cmp.Compare(a.waited, b.waited) })
	}
	slices.SortFunc(all, func(a, b Halted) int { return cmp.Compare(a.Name, b.Name) })
	if err != nil {
		return nil, fmt.Errorf("read the goroutines of the halted simulation: %w", err)
	}
	return all, nil
}
