package quota

import (
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/internal/stores/storebudget"
)

// NewBudget returns the budget for a plan. Its pace is the highest rate that the user has asked for, and NewGuard sets its other limits.
func NewBudget(plan *plans.Plan) *storebudget.Budget {
	if rate := plans.ChoicesOf(plan).MaxRate; rate > 0 {
		return storebudget.New(rate)
	}
	for _, l := range plan.Loads {
		if !plans.IsOpen(l) {
			return storebudget.New(0)
		}
	}
	return storebudget.New(max(storebudget.MinRate, plans.PeakRate(plan.Loads)))
}
