package reduce

import (
	"slices"

	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/search/settings"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// Factor is one thing in a test case that its failure may or may not need.
type Factor struct {
	Kind FactorKind
	Name string // the fault as its schedule has it, or NAME=VALUE
	// Remove edits a case so that it lacks the factor. It reports false if the case doesn't have the factor any more.
	Remove func(*Case) bool
}

// FactorKind says what a factor is.
type FactorKind int

// The kinds of factors.
const (
	FaultFactor   FactorKind = iota // a fault
	PowerFactor                     // that a crash also loses unsynced data; without it, the fault is a kill
	CrashFactor                     // that a member dies; without it, the member is only cut off from the others
	SettingFactor                   // a setting or limit that isn't the default
)

// Factors returns the faults and the settings of a case, in the order in which they should be tested.
func (c Case) Factors(p *profile.Profile) []Factor {
	all := slices.Concat(c.faultFactors(), c.programFactors())
	for _, setting := range settings.Changed(c.Target, p) {
		remove := func(c *Case) bool {
			if !hasSetting(settings.Changed(c.Target, p), setting.Name) {
				return false
			}
			if setting.Name != settings.ElectionTimeout || !c.slowDown(p.Election) {
				setting.ResetToStoreDefault(&c.Target, p)
			}
			return true
		}
		all = append(all, Factor{SettingFactor, setting.String(), remove})
	}
	return all
}

// faultFactors returns a factor for each step, and for each way in which a crash can be made milder.
func (c Case) faultFactors() (all []Factor) {
	original := c.Steps
	for _, step := range original {
		// find returns the step in another case, in which it may have become milder.
		find := func(c *Case) int {
			c.Steps = slices.Clone(c.Steps)
			if i := slices.Index(c.Steps, step); i >= 0 {
				return i
			}
			return slices.IndexFunc(c.Steps, func(other nemesis.Step) bool {
				milder := step.Does(history.Kills) && !slices.Contains(original, other)
				return milder && other.At == step.At && other.For == step.For && other.Target == step.Target && other.On == step.On
			})
		}
		replace := func(kind FactorKind, from history.Effect, fault, shape string) Factor {
			return Factor{kind, step.String(), func(c *Case) bool {
				i := find(c)
				if i < 0 || !c.Steps[i].Does(from) {
					return false
				}
				c.Steps[i].Fault, c.Steps[i].Shape = fault, shape
				return true
			}}
		}
		all = append(all, Factor{FaultFactor, step.String(), func(c *Case) bool {
			i := find(c)
			if i >= 0 {
				c.removeStep(i)
			}
			return i >= 0
		}})
		if step.Does(history.CutsPower) && !step.Sweeps() {
			all = append(all, replace(PowerFactor, history.CutsPower, "kill", ""))
		}
		if c.canIsolateInstead(step) {
			all = append(all, replace(CrashFactor, history.Kills, "partition", "isolate"))
		}
	}
	return all
}

// canIsolateInstead reports whether a step takes one member down for so long that cutting it off could have the same effect.
func (c Case) canIsolateInstead(step nemesis.Step) bool {
	several := slices.Contains([]nemesis.Target{"", "all", "majority"}, step.Target)
	return onlyCrashes(step) && !several && !step.HoldsCalls() && c.Target.Nodes >= 3 && step.For >= c.StormPace()/2
}

// onlyCrashes reports whether a step crashes its targets once, and does nothing else to the cluster.
func onlyCrashes(step nemesis.Step) bool {
	fault, err := nemesis.Find(step.Fault)
	doesMore := fault.Hunts.Restarts || fault.Needs(nemesis.Admin, nemesis.Links) || step.Does(history.BreaksDisk)
	return err == nil && step.Does(history.Crashes, history.CutsPower) && !doesMore
}

// removeStep removes a step, and keeps the times of the others in all rounds.
func (c *Case) removeStep(i int) {
	period := c.period()
	c.Steps = slices.Delete(c.Steps, i, i+1)
	if len(c.Steps) > 0 && c.Rounds > 1 {
		c.Rest = period - c.span()
	}
}

// programFactors returns a factor for each kind of fault among the steps of a program.
func (c Case) programFactors() (all []Factor) {
	for _, life := range program.Lives {
		remove := func(c *Case) bool {
			steps := c.programSteps()
			had := len(steps)
			steps = slices.DeleteFunc(steps, func(s program.Step) bool { return s.Verb == life.Verb })
			c.Load.Program = program.Lines(steps)
			return len(steps) < had
		}
		if remove(new(c)) {
			all = append(all, Factor{FaultFactor, life.Verb, remove})
		}
	}
	return all
}

// WithoutEachPart returns a copy of a case that spells out its requests for each of those requests and each of its faults, without that
// part. It returns none if the case has a single request, or generates them.
func (c Case) WithoutEachPart() (all []Case) {
	without := func(lines []string, i int) []string { return slices.Concat(lines[:i], lines[i+1:]) }
	if len(c.Load.Requests)+len(c.Load.Program) < 2 {
		return nil
	}
	for i := range c.Load.Requests {
		smaller := c
		smaller.Load.Requests = without(c.Load.Requests, i)
		all = append(all, smaller)
	}
	before, _ := c.splitProgram()
	for i := range before {
		smaller := c
		smaller.Load.Program = without(c.Load.Program, i)
		all = append(all, smaller)
	}
	for i := range c.Steps {
		smaller := c.clone()
		smaller.removeStep(i)
		all = append(all, smaller)
	}
	return all
}
