package reduce

import "slices"

// Form is a kind of test case.
type Form struct {
	// SymptomVaries says that chance decides which request meets wrong data first, so that any wrong data counts as the same failure.
	SymptomVaries bool
	// Literal says that the case spells out its requests. Shrinking may make those senseless, so its other violations prove nothing.
	Literal bool
}

var (
	scenarioForm = &Form{}
	stormForm    = &Form{SymptomVaries: true}
	listForm     = &Form{Literal: true}
	programForm  = &Form{Literal: true}
)

// Form returns the kind of the case. A pass can change it: a storm without steps is a scenario, and a scenario can become a request list.
func (c Case) Form() *Form {
	switch {
	case len(c.Load.Program) > 0:
		return programForm
	case len(c.Load.Requests) > 0:
		return listForm
	case c.Steps.HasStorm():
		return stormForm
	}
	return scenarioForm
}

// Stage is a group of passes. A caller runs the stages that it needs, in this order.
type Stage int

// The stages.
const (
	Estimate Stage = iota // takes a first look at the failure rate, which decides whether candidates need confirmation
	Truncate              // ends a program where it goes wrong
	Faults                // removes faults, or the steps of a program
	Load                  // makes the load lighter and shorter
	Settings              // moves to the most ordinary faults, file system, and settings
	Requests              // replaces the load with a list of requests
	Amplify               // measures the failure rate, and raises it
)

// pass proposes candidates of one kind.
type pass struct {
	stage Stage
	forms []*Form // nil = all
	run   func(*Reducer)
	// bounded says that the pass has a stopping rule of its own, so that Reducer.Impatient doesn't apply.
	bounded bool
}

var passes = []pass{
	{Estimate, []*Form{scenarioForm, listForm}, (*Reducer).estimateRate, true}, // a whole storm is too expensive, and a program seldom flaky

	{Truncate, []*Form{programForm}, (*Reducer).truncateProgram, true},

	{Faults, nil, (*Reducer).useOneBuild, true},
	{Faults, []*Form{programForm}, (*Reducer).shrinkProgram, true},
	{Faults, []*Form{stormForm}, (*Reducer).removeStorm, true},
	{Faults, []*Form{stormForm}, (*Reducer).foldRounds, true},
	{Faults, []*Form{stormForm}, (*Reducer).isolateTrial, true},
	{Faults, []*Form{stormForm}, (*Reducer).narrowStorm, true},
	{Faults, []*Form{stormForm}, (*Reducer).thinStorm, true},
	{Faults, []*Form{scenarioForm, listForm}, (*Reducer).removeFaults, false},
	{Faults, []*Form{scenarioForm, listForm}, (*Reducer).shrinkScript, false},

	{Load, []*Form{scenarioForm, listForm}, (*Reducer).removeHolds, false},
	{Load, []*Form{scenarioForm}, (*Reducer).lightenLoad, false}, // a storm's load is light already, and its own clients send most requests

	{Settings, nil, (*Reducer).keepPowerOn, false},
	{Settings, nil, (*Reducer).useCommonFileSystem, false},
	{Settings, nil, (*Reducer).resetSettings, false},

	{Requests, []*Form{programForm}, (*Reducer).removeRequestFields, true},
	{Requests, []*Form{scenarioForm, listForm}, (*Reducer).listRequests, true},

	{Amplify, nil, (*Reducer).measureRate, true},
	{Amplify, []*Form{scenarioForm, stormForm}, (*Reducer).amplify, true},
	{Amplify, []*Form{scenarioForm}, (*Reducer).lengthenLoad, true},
}

// Run runs the passes of some stages that apply to the best case.
func (r *Reducer) Run(stages ...Stage) {
	for _, p := range passes {
		if !slices.Contains(stages, p.stage) || p.forms != nil && !slices.Contains(p.forms, r.Best.Form()) {
			continue
		}
		r.limited, r.passBegan = r.Impatient && !p.bounded, r.Lab.Runs
		r.mayBeRefused = p.stage != Faults || r.Best.Form().Literal
		p.run(r)
		if p.bounded {
			r.misses = 0
		}
	}
	r.limited = false
}
