package story

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/traffic"
	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

// faultsUntil returns the faults that had taken effect by a moment. Routine work, such as compactions, is among them.
func (r *Run) faultsUntil(at time.Duration) (all []*history.Fault) {
	for i := range r.h.Faults {
		if f := &r.h.Faults[i]; (f.TookEffect || len(f.Switches) > 0) && !f.Does(history.Storms) && beginOf(f) <= at {
			all = append(all, f)
		}
	}
	return all
}

// beginOf returns when a fault begins for a reader. An upgrade only counts as active once its last member is back, if that ever happens.
func beginOf(f *history.Fault) time.Duration {
	if len(f.Switches) > 0 {
		return f.Start
	}
	return verdict.FaultBegin(*f)
}

// faults adds the faults before the symptom, and their ends. Of each kind of routine work, it adds the last.
func (t *teller) faults() {
	later, routine, faults := 0, map[string]bool{}, t.faultsUntil(t.shown)
	if t.stormy() && !t.shrunk() { // it has hundreds of steps
		from, to := t.decisiveSpan()
		faults = slices.DeleteFunc(faults, func(f *history.Fault) bool { return !verdict.Active(f, from, to) })
		slices.SortStableFunc(faults, func(a, b *history.Fault) int { return int(t.distance(b.Start) - t.distance(a.Start)) })
	}
	for i, f := range slices.Backward(faults) {
		s := Step{At: beginOf(f), Member: single(f.Nodes), Kind: Fault, Says: strike(f)}
		if f.Beside {
			if !routine[f.Name] {
				t.add(t.weigh(useful-involved, len(routine), f.Nodes...), s)
			}
			routine[f.Name] = true
			continue
		}
		if faultnames.IsProgress(f.Name) {
			t.add(t.weigh(important, 2*later), s)
			continue
		}
		s.Notes, s.Quote = t.interrupted(f)
		if f.Purpose == history.ForcesElection {
			s.Notes = slices.Insert(s.Notes, 0, "Whitewater forces an election, to read the next leader's replica.")
		}
		weight := t.weigh(important, 2*later, f.Nodes...)
		later++
		until, lasting := t.at, "The fault is still active when the first symptom appears."
		if s.At > t.at { // the proof is about a later symptom
			until, lasting = t.shown, "The fault is still active when the symptom appears."
		}
		healed := f.Heal > 0 && f.Heal <= until
		if revived := revivedBy(f); len(revived) > 0 && f.End <= until {
			t.add(max(filler+1, weight-earlier), Step{At: f.End, Member: single(revived), Kind: Heal, Says: restart(revived)}).fault = i + 1
		}
		if len(f.Switches) > 0 {
			t.switches(f, i+1, until, max(filler+1, weight-earlier))
		} else if says := t.recovery(f); healed && says != "" {
			t.add(max(filler+1, weight-earlier), Step{At: f.Heal, Member: s.Member, Kind: Heal, Says: says}).fault = i + 1
		} else if lasts := f.Heal - s.At; healed && lasts >= time.Millisecond {
			s.Notes = slices.Insert(s.Notes, 0, "The fault is active for "+claims.ShowDuration(lasts)+".")
		} else if !healed {
			s.Notes = slices.Insert(s.Notes, 0, lasting)
		}
		c := t.add(weight+1, s)
		c.fault, c.needed = i+1, t.shrunk()
	}
}

// switches adds a step for each member that has got another build by a moment. The number is that of the fault.
func (t *teller) switches(f *history.Fault, number int, until time.Duration, weight int) {
	for _, s := range f.Switches {
		says := "%s is started on the new build."
		if s.Back {
			says = "%s is started on the old build."
		}
		if s.At <= until {
			t.add(weight, Step{At: s.At, Member: s.Node, Kind: Heal, Says: fmt.Sprintf(says, s.Node)}).fault = number
		}
	}
}

// verbs say what a fault does to its targets, by the first of its effects that is listed here.
var verbs = []struct {
	effect history.Effect
	does   string
}{
	{history.Removes, "takes %s out of the cluster"},
	{history.Kills, "takes %s down"},
	{history.Isolates, "cuts %s off from the other members"},
	{history.Splits, "cuts %s off from the other members"},
	{history.Freezes, "freezes %s"},
	{history.Hides, "disrupts client connections to %s"},
	{history.StallsDisk, "stalls the disk of %s"},
	{history.BreaksDisk, "breaks the disk of %s"},
	{history.ShiftsClock, "changes the clock of %s"},
	{history.ShiftsDate, "changes the date of %s"},
	{history.SlowsDisk, "slows the syncs of %s"},
}

// strike says what a fault does.
func strike(f *history.Fault) string {
	switch {
	case faultnames.IsProgress(f.Name):
		return "Whitewater waits for progress before it heals the faults: " + strings.Join(f.Evidence, "; ") + "."
	case len(f.Nodes) == 0:
		return fmt.Sprintf("The fault %s takes effect.", name(f))
	case faultnames.IsCheckpoint(f.Name):
		return "At a checkpoint, Whitewater stops the load and heals all faults."
	case faultnames.IsProbe(f.Name):
		return fmt.Sprintf("Whitewater sends a burst of writes to %s.", list(f.Nodes))
	case len(f.Switches) > 0:
		return fmt.Sprintf("The fault %s begins to restart %s.", name(f), list(f.Nodes))
	case f.Beside:
		return fmt.Sprintf("The maintenance task %s runs on %s.", name(f), list(f.Nodes))
	case len(f.Link) == 2 && f.Does(history.HoldsBack):
		return fmt.Sprintf("The fault %s holds back what %s sends to %s on one connection.", f.Name, f.Link[0], f.Link[1])
	case len(f.Link) == 2 && f.Shape == "link":
		return fmt.Sprintf("The fault %s cuts the link between %s and %s.", name(f), f.Link[0], f.Link[1])
	case len(f.Link) == 2:
		return fmt.Sprintf("The fault %s cuts the link from %s to %s.", name(f), f.Link[0], f.Link[1])
	}
	does := "hits %s"
	for _, v := range slices.Backward(verbs) {
		if f.Does(v.effect) && (v.effect != history.Kills || !survivable(f)) {
			does = v.does
		}
	}
	return fmt.Sprintf("The fault %s "+does+".", name(f), list(f.Nodes))
}

// name returns a fault's name with its shape: "partition (bridge)".
func name(f *history.Fault) string {
	if f.Shape == "" {
		return f.Name
	}
	return f.Name + " (" + f.Shape + ")"
}

// survivable reports whether a fault only takes down the targets that choose to exit, as errors of a disk and limits do.
func survivable(f *history.Fault) bool { return f.Does(history.SparesData, history.Starves) }

// recovery says what happens when a fault is healed that had stopped its targets. It returns "" for other faults.
func (r *Run) recovery(f *history.Fault) string {
	switch {
	case len(f.Nodes) == 0 || f.HealFailed() || f.Does(history.Removes):
		return ""
	case survivable(f):
		return restart(slices.DeleteFunc(slices.Clone(f.Nodes), func(n history.NodeID) bool {
			return !slices.ContainsFunc(r.h.StatusesBetween(f.Start, f.Heal), func(s history.Status) bool { return s.Node == n && s.State == "exited" })
		}))
	case f.Does(history.Kills):
		return restart(f.Nodes)
	case f.Does(history.Freezes):
		return fmt.Sprintf("The fault %s ends, so %s can run again.", name(f), list(f.Nodes))
	}
	return ""
}

// revivedBy returns the targets that had survived a fault, and were restarted at its end because they no longer served.
func revivedBy(f *history.Fault) []history.NodeID {
	return slices.DeleteFunc(slices.Clone(f.Nodes), func(n history.NodeID) bool { return !f.HadToRestart(n) })
}

// restart says that some members are started again, or returns "" if there are none.
func restart(nodes []history.NodeID) string {
	switch len(nodes) {
	case 0:
		return ""
	case 1:
		return fmt.Sprintf("%s is started again.", nodes[0])
	}
	return list(nodes) + " are started again."
}

// recent is how long before a fault a line of a log still says something about what the member was doing.
const recent = 500 * time.Millisecond

// interrupted says what was going on when a fault struck, and what it did to messages. The quote belongs to the last sentence.
func (t *teller) interrupted(f *history.Fault) (notes []string, quote string) {
	begin := beginOf(f)
	if slices.Contains(f.Nodes, f.LeaderBefore) {
		notes = append(notes, fmt.Sprintf("%s was the leader.", f.LeaderBefore))
	}
	for i := range t.h.Faults {
		work := &t.h.Faults[i]
		shared := slices.ContainsFunc(work.Nodes, func(n history.NodeID) bool { return slices.Contains(f.Nodes, n) })
		if work.Beside && shared && work.Start < begin && max(work.Active, work.End) >= f.Start {
			notes = append(notes, fmt.Sprintf("The maintenance task %s was in progress.", name(work)))
			break
		}
	}
	if n := t.hindered(f.Nodes, f.Start, min(t.shown, verdict.FaultEnd(*f))); n > 0 && f.Does(history.CutsLinks) {
		notes = append(notes, "Meanwhile, the proxies buffer or drop "+count(n, "message")+".")
	}
	if len(f.Nodes) == 0 || !f.Does(history.Kills, history.Freezes) {
		return notes, ""
	}
	node, until := f.Nodes[0], begin+traffic.LogPeriod // a line may be dated that much too late
	if len(t.members) > 0 && slices.Contains(f.Nodes, t.members[0]) {
		node = t.members[0]
	}
	if f.Heal > 0 {
		until = min(until, f.Heal)
	}
	telling := func(l *line) bool { return l.aboutSnapshot() || !t.routine(node, l) }
	if l := t.lastLine(node, max(t.start, f.Start-recent), until, telling); l != nil {
		return append(notes, fmt.Sprintf("%s had just logged:", node)), l.text()
	}
	return notes, ""
}

// hindered counts the messages from or to some members that were sent between two moments, and were held or lost.
func (r *Run) hindered(nodes []history.NodeID, from, to time.Duration) (n int) {
	first, _ := slices.BinarySearchFunc(r.messages, from, func(m traffic.Message, at time.Duration) int { return int(min(max(m.Sent-at, -1), 1)) })
	for i := first; i < len(r.messages) && r.messages[i].Sent <= to; i++ {
		if m := &r.messages[i]; m.Fate != traffic.Passed && (slices.Contains(nodes, m.From) || slices.Contains(nodes, m.To)) {
			n++
		}
	}
	return n
}

// single returns the only one of some members, or "".
func single(nodes []history.NodeID) history.NodeID {
	if len(nodes) != 1 {
		return ""
	}
	return nodes[0]
}

// list returns "n1", "n1 and n2", or "n1, n2, and n3".
func list(nodes []history.NodeID) string {
	nodes = slices.Sorted(slices.Values(nodes))
	if len(nodes) <= 2 {
		return spelling.Join(nodes, " and ")
	}
	last := len(nodes) - 1
	return spelling.Join(nodes[:last], ", ") + ", and " + string(nodes[last])
}

func count(n int, thing string) string { return spelling.Count(claims.Thousands(int64(n)), thing) }
