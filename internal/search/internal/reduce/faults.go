package reduce

import (
	"github.com/whitewater-kv/whitewater/internal/search/ddmin"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// removeFaults removes routine work, and then steps of the schedule.
func (r *Reducer) removeFaults() {
	ddmin.Sweep(r.Best.Faults.Beside, func(some []string) (failed, more bool) {
		c := r.Best.clone()
		c.Faults.Beside = some
		return r.try(c), r.more()
	})
	whole := r.Best.clone()
	trim := r.Trim && len(whole.Faults.Script) == 0 // a script is planned for the whole load
	try := func(some []nemesis.Step) (failed, more bool) {
		c := r.Best.clone()
		c.Steps = some
		if trim {
			c.Load.Duration = ddmin.Length(some, whole.Steps, whole.Load.Duration)
		}
		return r.try(c), r.more()
	}
	if !trim && len(whole.Steps) > 1 { // many bugs need no fault at all
		try(nil)
	}
	ddmin.Sweep(r.Best.Steps, try)
}

// shrinkScript removes the script, or some of its lines.
func (r *Reducer) shrinkScript() {
	try := func(some []string) (failed, more bool) {
		c := r.Best.clone()
		c.Faults.Script = some
		return r.try(c), r.more()
	}
	if len(r.Best.Faults.Script) > 0 {
		try(nil)
	}
	ddmin.Script(r.Best.Faults.Script, try)
}

// keepPowerOn puts a kill in the place of each power loss that the failure doesn't need.
func (r *Reducer) keepPowerOn() {
	for _, f := range r.Best.faultFactors() {
		if f.Kind == PowerFactor {
			r.tryEdit(f.Remove)
		}
	}
}
