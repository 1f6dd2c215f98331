package runner

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// CheckedCell is the result of checking a cell of a matrix.
type CheckedCell struct {
	scenarios.Cell
	Checked    *Checked
	Impossible error           // why the cell must be skipped; nil = it can run
	Rejected   capability.Gaps // that have made it impossible
}

// Cells checks all cells of a matrix, each as a request like the given one, which has the matrix's name. A cell that isn't possible on
// this machine or in this kind of time is no error; its result says why.
func (r *Runner) Cells(ctx context.Context, m *scenarios.Matrix, like Request) (all []CheckedCell, err error) {
	cells, err := m.CellsWith(func(cell scenarios.Cell, set func(*scenarios.Scenario)) (*scenarios.Scenario, error) {
		own, err := r.Load(cell.File)
		if err != nil {
			return nil, err
		}
		req := like
		req.Name, req.Adapt, req.Changes = cell.File, set, slices.Clone(like.Changes)
		set(own)
		keepsTarget := req.ownFile() && r.suitsStore(own) // a file that was written for the stores of an axis keeps its settings for them
		for path, value := range cell.Settings {
			if path != "target.name" || !keepsTarget {
				req.Changes = append(req.Changes, Change{Path: path, Value: value, Origin: FromAxis, Name: path})
			}
		}
		checked, err := r.Check(ctx, req)
		result := CheckedCell{Checked: checked}
		refusal, refused := errors.AsType[*refusal](err)
		switch {
		case err != nil && own.IsFinding(): // without it, the matrix would pass on a store that still has the bug
			return nil, fmt.Errorf("matrix %s: the finding %s can't be skipped, and only `whitewater run` falls back to another mode: %w", like.Name, cell.File, err)
		case refused && refusal.isCircumstantial():
			result.Impossible, result.Rejected = err, refusal.Gaps
		case !refused && errors.Is(err, simulation.ErrImpossible):
			result.Impossible = err
		case err != nil:
			return nil, fmt.Errorf("matrix %s: cell %s%s: %w", like.Name, own.Name, cell.Name, err)
		}
		all = append(all, result)
		return checked.Scenario, nil
	})
	if _, coded := errors.AsType[*campaign.Error](err); !coded {
		err = failure.Usage(err)
	}
	for i, cell := range cells { // only now do they have their full names
		all[i].Cell = cell
	}
	return all, err
}

// suitsStore reports whether a scenario is valid as it is, and asks for nothing that the store of its target file lacks.
func (r *Runner) suitsStore(s *scenarios.Scenario) bool {
	store, err := r.Admit(s)
	return err == nil && (store == nil || len(fit.InStore(store, fit.Subjects(s, store, required)...)) == 0)
}
