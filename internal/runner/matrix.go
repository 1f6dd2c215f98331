package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/simulation"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Cells checks all cells of a matrix, each as a request like the given one, which has the matrix's name. It also returns the result
// of each check.
func (r *Runner) Cells(ctx context.Context, m *scenarios.Matrix, like Request) (cells []scenarios.Cell, all []*Checked, err error) {
	cells, err = m.CellsWith(func(cell scenarios.Cell, set func(*scenarios.Scenario)) (*scenarios.Scenario, error) {
		own, err := r.Load(cell.File)
		if err != nil {
			return nil, err
		}
		req := like
		req.Name, req.Adapt = cell.File, set
		set(own)
		_, unfit := r.Admit(own)
		for path, value := range cell.Settings {
			// A file that was written for the stores of an axis keeps its settings for them.
			if path != "target.name" || unfit != nil || !req.ownFile() {
				req.Changes = append(req.Changes, Change{Path: path, Value: value, Origin: FromAxis, Name: path})
			}
		}
		checked, err := r.Check(ctx, req)
		gaps := gapsOf(err)
		impossible := errors.Is(err, simulation.ErrImpossible) || len(gaps) > 0 && !gaps.Inconclusive()
		if err != nil && !impossible { // Possible leaves those out
			return nil, fmt.Errorf("matrix %s: cell %s%s: %w", like.Name, own.Name, cell.Name, err)
		}
		all = append(all, checked)
		return checked.Scenario, nil
	})
	if _, coded := errors.AsType[*campaign.Error](err); !coded {
		err = failure.Usage(err)
	}
	return cells, all, err
}

// Possible leaves out the cells that can't be simulated, or whose faults this machine doesn't allow, and says so. It also returns what
// remains untested because of the machine.
func (r *Runner) Possible(cells []scenarios.Cell, log io.Writer) (possible []scenarios.Cell, untested []string) {
	var gaps Gaps
	for _, c := range cells {
		store, _ := r.Store(c.Scenario.Target.Name) // the cells are valid
		why := cmp.Or(r.checkMode(c.Scenario, store), r.checkMachine(c.Scenario, store))
		if why == nil {
			possible = append(possible, c)
			continue
		}
		fmt.Fprintf(log, "left out: %s: %v\n", c.Name, why)
		gaps = append(gaps, gapsOf(why)...)
	}
	return possible, gaps.Lines()
}
