package explain

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/reporting/cause"
)

// What the experiments try, and what claims show, of the members that died.
const mostDeaths, deathsShown, mostStacks, mostUnsynced = 8, 2, 4, 3

// crashes is what experiments have shown about the crashes of a run.
type crashes struct {
	located  []cause.Claim // about the step that a crash must interrupt
	seen     []cause.Claim // about what members were doing, without an experiment
	triggers []cause.Claim // about crashes that only bring the violation out
	key      string        // see Explained.Key
}

// studyDeaths says what the members were doing when they died, and which part of that matters.
func (l *inquiry) studyDeaths(origin *run) (c crashes) {
	if origin.symptom.Check == "power-cuts" {
		return crashes{seen: describeCut(origin)}
	}
	if l.WithoutCrashes {
		return crashes{}
	}
	l.extend(.6)
	deaths := suspectDeaths(origin)
	for _, d := range deaths {
		claims, key := l.studyCrash(origin, d)
		switch {
		case len(claims) == 0:
		case claims[0].Trigger: // another crash may still be the cause
			c.triggers = append(c.triggers, claims...)
		default:
			c.located, c.key, c.seen = claims, key, []cause.Claim{describe(origin, d, false)}
			return c
		}
	}
	c.triggers = c.triggers[:min(len(c.triggers), deathsShown)]
	for _, d := range deaths[:min(len(deaths), deathsShown)] {
		c.seen = append(c.seen, describe(origin, d, true))
	}
	return c
}

// suspectDeaths returns the deaths that most likely led to the symptom: those of the accused member, and those closest to the symptom.
// An answer may only become wrong through a later crash, so a death counts until the violation is proven.
func suspectDeaths(origin *run) []cause.Death {
	lead := origin.symptom.Lead
	deaths := slices.DeleteFunc(slices.Clone(origin.trace.Deaths), func(d cause.Death) bool {
		return d.At > origin.proven-origin.meta.LoadStart || !slices.Contains(origin.meta.Nodes, history.NodeID(d.Member)) // proxies have no files
	})
	near := min(lead.At, origin.meta.LoadEnd) - origin.meta.LoadStart
	rank := func(d cause.Death) []time.Duration {
		if d.Member == string(lead.Node) {
			return []time.Duration{0, (d.At - near).Abs()}
		}
		return []time.Duration{1, (d.At - near).Abs()}
	}
	slices.SortStableFunc(deaths, func(a, b cause.Death) int { return slices.Compare(rank(a), rank(b)) })
	return deaths[:min(len(deaths), mostDeaths)]
}

// lostPower reports whether a member died in a power loss.
func (r *run) lostPower(d cause.Death) bool {
	at := r.meta.LoadStart + d.At
	return slices.ContainsFunc(r.faults, func(f history.Fault) bool {
		return slices.Contains(symptom.WordsFor(&f), symptom.PowerFailure) && slices.Contains(f.Nodes, history.NodeID(d.Member)) && f.Start-time.Second <= at && at <= f.End
	})
}

// diedWithOthers reports whether other members died at about the same time as one did.
func (r *run) diedWithOthers(d cause.Death) bool {
	return slices.ContainsFunc(r.trace.Deaths, func(other cause.Death) bool {
		return other.Member != d.Member && other.Number == d.Number && (other.At-d.At).Abs() < time.Second
	})
}

// describe says what a member was doing when it died. unexplained says that no experiment has shown which part of that matters.
func describe(origin *run, d cause.Death, unexplained bool) cause.Claim {
	var unsynced []cause.Stack
	var lines []string
	idle := "%s was idle when it died at %s."
	if origin.lostPower(d) { // a kill loses nothing that was written
		unsynced, lines = origin.unsynced(d.Process, d.At)
		idle = "%s was idle when it died at %s, and had synced everything."
	}
	stacks := slices.Concat(d.Busy, unsynced, d.Waiting)
	claim := cause.Claim{Kind: cause.Crash, Stacks: stacks[:min(len(stacks), mostStacks)], Unsynced: lines}
	claim.Says = fmt.Sprintf("This is what %s was doing when it died at %s.", d.Member, cause.Moment(d.At))
	switch {
	case len(stacks) == 0:
		claim.Says = fmt.Sprintf(idle, d.Member, cause.Moment(d.At))
	case unexplained:
		claim.Says += " No experiment has shown which part of it matters."
	}
	return claim
}

// describeCut says what wasn't synced at the moment of a power cut that was only tried on copies of the members' files.
func describeCut(origin *run) (claims []cause.Claim) {
	lead := origin.symptom.Lead
	at, running := max(lead.At, origin.answered)-origin.meta.LoadStart, map[string]cause.Process{} // a write can only be lost after its answer
	for _, op := range origin.trace.Files {
		if op.At <= at {
			running[op.Member] = op.Process
		}
	}
	for _, node := range origin.meta.Nodes {
		if stacks, lines := origin.unsynced(running[string(node)], at); stacks != nil && cmp.Or(lead.Node, node) == node {
			says := fmt.Sprintf("This is what %s had changed but not synced at %s. No experiment has shown which part of it matters.", node, cause.Moment(at))
			claims = append(claims, cause.Claim{Kind: cause.Crash, Says: says, Stacks: stacks, Unsynced: lines})
		}
	}
	return claims[:min(len(claims), deathsShown)]
}

// unsynced returns the stacks of the last changes that a process hadn't synced at some time, and a line about each.
func (r *run) unsynced(by cause.Process, at time.Duration) (stacks []cause.Stack, lines []string) {
	changes := r.trace.Unsynced(by, at)
	for _, op := range changes[:min(len(changes), mostUnsynced)] {
		s := r.trace.StackOf(op)
		stacks, lines = append(stacks, s), append(lines, fmt.Sprintf("%s %s, at %s", s.Frames[0], s.Doing, cause.Moment(s.At)))
	}
	return stacks, lines
}
