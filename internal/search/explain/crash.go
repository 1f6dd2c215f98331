package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/internal/reporting/cause"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// crashStudy repeats a run exactly up to one of its crashes, and changes that crash: it comes a little earlier or later, or spares a file.
type crashStudy struct {
	*inquiry
	origin   *run
	death    cause.Death
	at       time.Duration // the first moment at which the process no longer ran
	together bool          // all members keep the files that are spared
	synced   string        // in all runs that move the crash
	recovery []cause.Claim // about the code that only runs after a harmful crash
	shaky    bool          // not every run with the original crash has the violation
}

const (
	// farthestMove is how far a crash is moved at most. If it causes the violation there too, its moment hardly matters.
	farthestMove = 2048 * step
	// stride is the factor by which the moves grow until one avoids the violation.
	stride = 4
	// routine is how many operations of a run must have a stack so that one of them at the decisive moment may be a coincidence.
	routine = 30
)

// studyCrash finds out which unsynced change a power loss must drop, or else between which steps a member must die. It returns no claims
// if it finds neither.
func (l *inquiry) studyCrash(origin *run, d cause.Death) (claims []cause.Claim, key string) {
	c := &crashStudy{inquiry: l, origin: origin, death: d}
	c.at = (d.At + origin.loadStart()).Truncate(step) + step - origin.loadStart()
	same := l.fill(c.arm(c.at, ""), 2)
	if same.Shown == 0 || l.fill(same, confirmations).Shown < confirmations-1 {
		return nil, ""
	}
	c.shaky = same.Shown < same.Runs
	powerLost := origin.lostPower(d)
	if powerLost {
		if !c.shows(c.at, scenarios.AllFiles) {
			return c.lostChange(same)
		}
		if c.together = origin.diedWithOthers(d); c.together && !c.shows(c.at, scenarios.AllFiles) { // one member can't make up for the others
			return c.lostChange(same)
		}
		c.together = false
		c.synced = scenarios.AllFiles // an earlier power loss would drop other changes
	}
	first, found := c.edge(-1)
	if !found {
		return nil, ""
	}
	if first.Trigger {
		return []cause.Claim{first}, ""
	}
	claims, key = []cause.Claim{first}, "crash after "+functionsOf(first.Stacks)
	if !powerLost { // after that, the member's disk does nothing any more
		if last, found := c.edge(1); found {
			claims, key = append(claims, last), key+" and before "+functionsOf(last.Stacks)
		}
	}
	if len(first.Stacks) == 0 {
		key = ""
	}
	return append(claims, c.recovery...), key
}

// arm returns the runs in which the process dies at a moment, and which go on from there with other choices. Undisturbed runs would
// all be nearly the same, so that a later crash could make all of them fail or pass by chance.
func (c *crashStudy) arm(at time.Duration, synced string) *arm {
	d := c.origin.scenario.Timing.Disturbances
	d.Calm = false
	a := c.branchesOf(c.origin, at, d)
	a.Scenario.Timing.Crash = scenarios.Crash{Member: c.death.Member, Process: c.death.Number, At: a.Scenario.Timing.Branch.At, Synced: synced}
	if c.together {
		a.Scenario.Timing.Crash = scenarios.Crash{Member: scenarios.AllMembers, Process: c.death.Number, Synced: synced}
	}
	return a
}

// shows reports whether a changed crash still causes the violation.
func (c *crashStudy) shows(at time.Duration, synced string) bool {
	a := c.fill(c.arm(at, synced), 1)
	if a.Shown == 0 && c.shaky {
		c.fill(a, 2)
	}
	return a.Shown > 0
}

// differ reports whether the violation is likelier in one arm than in another. If that is close, both get more runs.
func (c *crashStudy) differ(with, without *arm) bool {
	return c.Compare(&with.Sample, &without.Sample, confirmations, 2*confirmations)
}

// lostChange finds the file or directory whose sync avoids the violation. same has the runs with the original crash.
func (c *crashStudy) lostChange(same *arm) (claims []cause.Claim, key string) {
	trace, tried := &c.origin.trace, map[string]bool{}
	changes := trace.Unsynced(c.death.Process, c.death.At)
	for _, op := range changes {
		path := op.ToSync()
		if tried[path] || len(path) > scenarios.LongestSyncedPath {
			continue
		}
		tried[path] = true
		spared := c.arm(c.at, path)
		if c.shows(c.at, path) || !c.differ(same, spared) {
			continue
		}
		claim := cause.Claim{Kind: cause.Unsynced, Trials: []cause.Trial{trial(same.Rate, "runs without an fsync"), trial(spared.Rate, "with an fsync just before the crash")}}
		for _, change := range slices.Backward(changes) {
			if change.ToSync() == path && len(claim.Stacks) < mostStacks {
				claim.Stacks = append(claim.Stacks, trace.StackOf(change))
			}
		}
		first, which := claim.Stacks[0], "The change"
		if len(claim.Stacks) > 1 {
			which = "Of several changes, the first"
		}
		frame, _ := tellingFrame(trace, first)
		who := first.Member + " to lose power before it has"
		if c.together {
			who = "the members to lose power before they have"
		}
		claim.Says = fmt.Sprintf("The violation needs %s synced %s. %s was made in %s: it %s.", who, path, which, frame, first.Doing)
		return append([]cause.Claim{claim}, c.studyRecovery(same, spared)...), "unsynced in " + functionsOf(claim.Stacks)
	}
	return nil, ""
}

// edge moves the crash earlier (-1) or later (1) until it no longer causes the violation, and says what the member did at that point.
func (c *crashStudy) edge(direction time.Duration) (claim cause.Claim, found bool) {
	farthest := farthestMove
	if direction < 0 {
		farthest = min(farthest, (c.at-c.death.Began).Truncate(step)-step)
	}
	moved := func(by time.Duration) time.Duration { return c.at + direction*by }
	inside, outside := time.Duration(0), min(2*step, farthest)
	for inside < outside && c.shows(moved(outside), c.synced) {
		inside, outside = outside, min(stride*outside, farthest)
	}
	for outside-inside > step && c.more() {
		if middle := ((inside + outside) / 2).Truncate(step); c.shows(moved(middle), c.synced) {
			inside = middle
		} else {
			outside = middle
		}
	}
	// The runs that have led here were chosen for their results, so only new ones can confirm it.
	bad, good := c.arm(moved(inside), c.synced), c.arm(moved(outside), c.synced)
	if outside-inside != step || !c.differ(bad, good) {
		return claim, false
	}
	badAt, goodAt := cause.Moment(moved(inside)), cause.Moment(moved(outside))
	claim.Trials = []cause.Trial{trial(bad.Rate, "runs with a crash at "+badAt), trial(good.Rate, "at "+goodAt)}
	ran := bad.last // the run in which the member has lived longer
	if direction < 0 {
		claim.Kind, claim.Stacks = cause.Window, c.lastSteps(ran, good.last, moved(inside))
		claim.Says = fmt.Sprintf("A crash of %s at %s causes the violation, and a crash a millisecond earlier doesn't.", c.death.Member, badAt)
	} else {
		ran = good.last
		claim.Kind, claim.Stacks = cause.Harmless, c.lastSteps(ran, bad.last, moved(outside))
		claim.Says = fmt.Sprintf("A crash of %s at %s still causes the violation, and a crash a millisecond later doesn't.", c.death.Member, badAt)
	}
	if direction < 0 && c.onlyTriggers(ran, claim.Stacks) {
		claim.Trigger, claim.Stacks = true, nil
		claim.Says = fmt.Sprintf("The violation needs %s to crash no earlier than %s. The member was doing routine work then, so the crash probably "+
			"only decides which messages it has sent.", c.death.Member, badAt)
		return claim, true
	}
	if c.recovery == nil {
		c.recovery = c.studyRecovery(bad, good)
	}
	if len(claim.Stacks) > 0 {
		frame, uses := tellingFrame(&ran.trace, claim.Stacks[0])
		claim.Says += fmt.Sprintf(" In that millisecond, it was in %s: %s.", frame, claim.Stacks[0].Doing)
		if uses >= routine {
			claim.Says += " This is routine work for the member, so the real cause may be a message that it sent at that time."
		}
	}
	return claim, true
}

// onlyTriggers reports whether a crash in a cluster with wrong data has interrupted nothing special. Any crash that races with replication
// has a decisive millisecond, and whatever the member wrote then would be blamed.
func (c *crashStudy) onlyTriggers(ran *run, interrupted []cause.Stack) bool {
	const frequent = 8 // for each member
	if !c.Bug.OfData() || len(c.origin.meta.Nodes) == 1 {
		return false
	}
	if len(interrupted) == 0 {
		return true
	}
	_, uses := tellingFrame(&ran.trace, interrupted[0])
	return uses == 0 || uses >= frequent*len(c.origin.meta.Nodes)
}

// lastSteps returns what the process of a run did in the turn before it died at some moment. Changes of files come first, the rarest one
// first, because those that the process makes all the time say least. The goroutines that were in the middle of something follow. Those
// that the step has held up may have gone on by then, so they are taken from the run in which the process died a turn earlier.
func (c *crashStudy) lastSteps(r, earlier *run, at time.Duration) (stacks []cause.Stack) {
	uses, last := map[int]int{}, []cause.FileOperation(nil)
	for _, op := range slices.Backward(r.trace.Files) {
		uses[op.Place]++
		changes := op.Call == cause.Write || op.Call == cause.Rename || op.Call == cause.Remove
		if changes && op.Process == c.death.Process && op.At >= at-step && !slices.ContainsFunc(last, func(o cause.FileOperation) bool { return o.Place == op.Place }) {
			last = append(last, op)
		}
	}
	slices.SortStableFunc(last, func(a, b cause.FileOperation) int { return cmp.Compare(uses[a.Place], uses[b.Place]) })
	for _, op := range last[:min(len(last), mostStacks/2)] {
		stacks = append(stacks, r.trace.StackOf(op))
	}
	for _, d := range slices.Concat(earlier.trace.Deaths, r.trace.Deaths) {
		if d.Process == c.death.Process {
			for _, s := range slices.Concat(d.Busy, d.Waiting) {
				if !slices.ContainsFunc(stacks, func(shown cause.Stack) bool { return outermost(shown) == outermost(s) }) { // the same goroutine
					stacks = append(stacks, s)
				}
			}
		}
	}
	return stacks[:min(len(stacks), mostStacks)]
}

func outermost(s cause.Stack) cause.Frame { return s.Frames[len(s.Frames)-1] }

// tellingFrame returns the call in a stack that best tells its file operation from the others of a run: the innermost one of those that few
// operations have. The innermost call of all is mostly in a function that every write passes. It also returns how many operations
// have the rarest call.
func tellingFrame(t *cause.Trace, s cause.Stack) (_ cause.Frame, operations int) {
	uses := map[cause.Frame]int{}
	for _, op := range t.Files {
		if frames := t.Places[op.Place].Frames; frames[0] == s.Frames[0] {
			for _, f := range frames {
				uses[f]++
			}
		}
	}
	rarest := slices.MinFunc(s.Frames, func(a, b cause.Frame) int { return cmp.Compare(uses[a], uses[b]) })
	return s.Frames[slices.IndexFunc(s.Frames, func(f cause.Frame) bool { return uses[f] <= 2*uses[rarest] })], uses[rarest]
}

// functionsOf names all functions of the first of some stacks.
func functionsOf(stacks []cause.Stack) string {
	var names []string
	for i := 0; len(stacks) > 0 && i < len(stacks[0].Frames); i++ {
		names = append(names, stacks[0].Frames[i].Name())
	}
	return strings.Join(names, " from ")
}
