package history

import (
	"errors"
	"slices"
	"time"
)

// Effect is something that a fault does to its targets or to the store's data. Checkers and reports look at a fault's
// effects, never at its name, so they handle new faults correctly.
type Effect string

// The effects of faults. Effects says what each means.
const (
	Kills       Effect = "kills"
	Freezes     Effect = "freezes"
	Slows       Effect = "slows"
	CutsLinks   Effect = "cuts-links"
	Isolates    Effect = "isolates"
	Splits      Effect = "splits"
	Hides       Effect = "hides"
	MovesLeader Effect = "moves-leader"
	Compacts    Effect = "compacts"
	ShiftsClock Effect = "shifts-clock"
	StallsDisk  Effect = "stalls-disk"
	BreaksDisk  Effect = "breaks-disk"
	SparesData  Effect = "spares-data"
	ShiftsDate  Effect = "shifts-date"
	Starves     Effect = "starves"
	Removes     Effect = "removes"
	Fills       Effect = "fills"
	Replaces    Effect = "replaces"
	ResetsTerms Effect = "resets-terms"
	Writes      Effect = "writes"
	Migrates    Effect = "migrates"
	Finishes    Effect = "finishes"
	Crashes     Effect = "crashes"
	CutsPower   Effect = "cuts-power"
	Defragments Effect = "defragments"
	Stutters    Effect = "stutters"
	SlowsDisk   Effect = "slows-disk"
	HoldsBack   Effect = "holds-back"
	Storms      Effect = "storms"
)

// Effects lists all effects.
var Effects = []struct {
	Effect Effect
	Doc    string // what happens to the targets
	Judged string // what checkers make of it
}{
	{Kills, "the targets' processes exit or are killed, and are restarted when the fault is healed",
		"without a majority, no request can succeed, so `activity` doesn't count that time"},
	{Freezes, "the targets are suspended, with their connections open, until the fault is healed",
		"the same as for `kills`. A resumed leader may respond as if no time had passed, so `lease` ignores the keep-alives that it acknowledges then"},
	{Slows, "the targets or their links are slow: little CPU time, slow disks, delayed messages",
		"a slow leader's responses may be out of date, so `lease` ignores the keep-alives that it acknowledges then"},
	{CutsLinks, "links between the targets and other members are cut, at least in one direction",
		"`availability` doesn't expect the targets to serve. It only expects the other members to serve if the fault also `isolates` or `splits`"},
	{Isolates, "each target is cut off from all other members, at least in one direction",
		"if a majority is isolated, `activity` doesn't count that time. An isolated leader doesn't count as the leader"},
	{Splits, "the targets can communicate with each other, but not with other members",
		"`activity` expects no responses from the side without a majority, and its leader doesn't count as the leader"},
	{Hides, "clients can't reach the targets, or don't receive their responses",
		"`activity` doesn't count time in which no working member can be reached"},
	{MovesLeader, "one of the targets becomes the leader, or loses leadership",
		"verdicts aren't affected"},
	{Compacts, "old revisions are removed from the store, up to any revision",
		"`watch` and `linearizable` accept that the store rejects a revision as compacted"},
	{ShiftsClock, "the targets' clocks jump, or run too fast or too slow",
		"leases depend on the leader's clock, so `lease` only warns if they expire early (see [leases](CHECKING.md#wrong-clocks))"},
	{StallsDisk, "nothing that the targets write reaches their disks until the fault is healed",
		"without a majority, no request can succeed, so `activity` doesn't count that time. `lease` ignores the keep-alives that a target acknowledges then"},
	{BreaksDisk, "the targets' disks fail reads or writes, or return corrupt data",
		"`crashes` accepts that a target crashes until the fault is healed, and `recovery` and `availability` don't blame it afterwards"},
	{SparesData, "the targets' broken disks return errors, but never wrong data",
		"runtime errors and violations of Raft's rules still count. Once a target has been restarted, `recovery` and `availability` check it again"},
	{ShiftsDate, "the targets' date is wrong, or changes too fast; timers and timeouts are right",
		"a store's correctness must not depend on the date, so crashes and wrong responses still count. The timestamps in the targets' logs are corrected"},
	{Starves, "the targets can't get more memory, or open more files",
		"`crashes` accepts that a target exits or panics until the fault is healed, but not a runtime error such as a nil pointer dereference"},
	{Removes, "the targets aren't part of the cluster until the fault is healed",
		"`crashes` accepts that a target exits, or refuses to start as a member, but no other crash. `activity` doesn't count time in which the others aren't a majority of all members"},
	{Fills, "the store has no space left, and rejects writes",
		"`activity` and `availability` don't count that time"},
	{Replaces, "the targets may come back as new members, with other IDs and without their files",
		"a node's responses may have a different member ID after the fault"},
	{ResetsTerms, "the store moves to a new cluster, whose terms and log indexes start over",
		"`raft` and `leader-terms` check the clusters before and after the fault separately"},
	{Writes, "your own command may change any key, or shut its targets down",
		"if the run's initial data has changed, the `survival` check reports unknown instead of a violation. `crashes` accepts a target's clean exit"},
	{Migrates, "the targets are asked to convert their data for another release",
		"`availability` expects a healthy cluster to do that within a minute"},
	{Finishes, "the fault is a one-time operation, and leaves nothing to heal",
		"verdicts aren't affected. Reports show how long the work took as the fault's length"},
	{Crashes, "targets that are taken down get no chance to shut down, and come back with all that they had written",
		"a finding needs a kill, and not just a restart"},
	{CutsPower, "the targets lose what they haven't synced", "known bugs and accepted findings that need a power failure can match"},
	{Defragments, "the targets are asked to defragment their databases", "known bugs and accepted findings that need a defragmentation can match"},
	{Stutters, "the targets are suspended briefly and repeatedly", "known bugs that need a paused leader can match"},
	{SlowsDisk, "the targets' fsyncs take longer", "if it has no effect, `activity` looks for files outside the data directory"},
	{HoldsBack, "single connections between members are held, and deliver their data much later", "a finding names a late message among its faults"},
	{Storms, "many short faults overlap, each with its own record and effects",
		"`activity` and `availability` expect no service until the storm is over"},
}

// declared returns the fault's effects: its own, or those known for its name. None means that nothing is known.
func (f *Fault) declared() []Effect {
	if len(f.Effects) > 0 {
		return f.Effects
	}
	if effects, ok := known[f.Name+" "+f.Shape]; ok {
		return effects
	}
	return known[f.Name]
}

// Does reports whether the fault is known to have any of the effects.
func (f *Fault) Does(any ...Effect) bool {
	asked := func(e Effect) bool { return slices.Contains(any, e) }
	return slices.ContainsFunc(f.declared(), asked) || slices.ContainsFunc(implied[f.Name], asked) ||
		f.Shape != "" && slices.ContainsFunc(implied[f.Name+" "+f.Shape], asked)
}

// MayDo is like Does, but also true for a fault with an unknown effect or none. Checkers use it to decide what to excuse, so
// that the store isn't blamed for anything that the fault may have caused.
func (f *Fault) MayDo(any ...Effect) bool {
	effects := f.declared()
	return len(effects) == 0 || f.Does(any...) || slices.ContainsFunc(effects, func(e Effect) bool { return !e.known() })
}

// MayDamage reports whether a node may have read wrong data, or lost some, because of the fault.
func (f *Fault) MayDamage(node NodeID) bool {
	return slices.Contains(f.Nodes, node) && f.MayDo(BreaksDisk) && !f.Does(SparesData)
}

// MayHave reports whether a fault may have had the effect on a node between two moments. A fault that failed may still have it later.
func (h *History) MayHave(effect Effect, node NodeID, from, to time.Duration) bool {
	return slices.ContainsFunc(h.Faults, func(f Fault) bool {
		over := f.End > 0 && f.End < from && f.Error == ""
		return f.Start <= to && !over && slices.Contains(f.Nodes, node) && f.MayDo(effect)
	})
}

// WrongChange comes in a fault's error before a line that says how the cluster answered a change of its members wrongly.
const WrongChange = "wrong answer to a change of the members: "

// ErrWrongChange is what such an error wraps.
var ErrWrongChange = errors.New(WrongChange)

// The values in Fault.Failures.
const (
	FailedToStrike = "strike" // anything before the healing
	FailedToHeal   = "heal"
	FoundNoLeader  = "no-leader"     // its target needs one
	TimedOut       = "timed-out"     // it gave up waiting
	MissedServer   = "missed-server" // a member that it had killed or paused kept answering
	GotWrongChange = "wrong-change"  // see ErrWrongChange
)

// HealFailed reports whether healing the fault ended with an error.
func (f *Fault) HealFailed() bool { return f.Failed(FailedToHeal) }

// MayRemain reports whether the fault's effect may last for the rest of the run: it wasn't healed, or it failed halfway through a change
// of the members or of the quota.
func (f *Fault) MayRemain() bool {
	return f.End == 0 || f.HealFailed() || f.Error != "" && len(f.Nodes) > 0 && f.MayDo(Removes, Replaces, Fills)
}

// EndsProcesses reports whether the targets' processes may end by themselves because of the fault.
func (f *Fault) EndsProcesses() bool { return f.Does(BreaksDisk, Starves, Removes) }

// endsWithin is how long a process may take to end after it has failed.
const endsWithin = time.Second

// Ends reports whether a node's process may end by itself at this time because of the fault. An end of 0 means that it is still active.
// A process that has failed ends shortly afterwards. A removal that got no answer may be carried out much later, when the cluster has a
// leader again.
func (f *Fault) Ends(node NodeID, at time.Duration) bool {
	over := f.End > 0 && at >= f.End+endsWithin && !(f.Does(Removes) && f.Error != "")
	return f.EndsProcesses() && slices.Contains(f.Nodes, node) && at >= f.Start && !over
}

// Commands reports whether the fault is the user's own command, and was working on a node at this time. A clean exit is then its effect.
// An end of 0 means that it is still running.
func (f *Fault) Commands(node NodeID, at time.Duration) bool {
	return f.Does(Writes) && slices.Contains(f.Nodes, node) && at >= f.Start && (f.End == 0 || at < f.End+endsWithin)
}

// LeftDuring reports whether a node exited cleanly during a fault that Commands it.
func (h *History) LeftDuring(f *Fault, node NodeID) bool {
	return slices.ContainsFunc(h.Evidence, func(e Evidence) bool {
		return e.Node == node && slices.ContainsFunc(e.Exits, func(x Exit) bool { return x.IsClean() && f.Commands(node, x.At) })
	})
}

func (e Effect) known() bool {
	for _, x := range Effects {
		if x.Effect == e {
			return true
		}
	}
	return false
}

// Storm returns the record of the run's storm as a whole, or nil if it had none.
func (h *History) Storm() *Fault {
	for i := range h.Faults {
		if h.Faults[i].Does(Storms) {
			return &h.Faults[i]
		}
	}
	return nil
}

// FaultCount is the number of scheduled faults, without the routine work beside them, and without attempts that were repeated. A storm counts as one.
func (h *History) FaultCount() (n int) {
	for i := range h.Faults {
		if f := &h.Faults[i]; !f.Beside && !f.Storm && !f.Repeated {
			n++
		}
	}
	return n
}
