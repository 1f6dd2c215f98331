package summary

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/reporting/pick"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

// Fault is a fault as carried out, and what it took to recover from it. A negative time was not reached before the load ended.
type Fault struct {
	history.Fault
	FirstOK time.Duration // longest time from a moment of its injection until a write that was sent later was acknowledged
	Back    time.Duration // from its start until the rate was back at 90 % of what it was, before the next fault; 0: it never fell
	// Resumed is how long clients waited until writes went on for good: FirstOK, or longer if outages followed before the next fault.
	Resumed time.Duration
	// AtLeast is how long the cluster is known to have needed for that. It only has the time in which writes went unserved.
	AtLeast time.Duration
	// Unverified says that the fault is from another tool's history, which doesn't show whether it took effect.
	Unverified bool
	// Failover is the time from taking away the leader until a newly elected one served; the true time lies between FailoverAtLeast and
	// this. It is 0 if the fault caused no failover or left no quorum for one, and Never if the next fault or the end of the run came first.
	Failover, FailoverAtLeast time.Duration
	// LeaderGap and LeaderGapAtLeast are the bounds of the longest time without a leader that it caused.
	LeaderGap, LeaderGapAtLeast time.Duration
	// CatchUp has an entry for each target whose statuses show its progress.
	CatchUp []CatchUp
	Impact
	// Lane is its row in charts, from 0: the first one whose faults were over when it began.
	Lane int

	episode      Span          // that Resumed is about
	failoverFrom time.Duration // when FailoverAtLeast began
	unreplaced   time.Duration // for how long it kept the leader out, if that was too brief for a failover
}

// Begin is when the fault struck. Clients may feel it from then on, even if its injection takes a while.
func (f Fault) Begin() time.Duration { return f.Start }

// Over is when the fault was healed, or when its work was done if it leaves nothing to heal.
func (f Fault) Over() time.Duration {
	if f.Does(history.Finishes) && f.Error == "" && f.Active > 0 {
		return f.Active
	}
	return max(f.Start, f.End)
}

// Never marks a time that was not reached.
const Never = time.Duration(-1)

// FaultsShown is the most faults that charts and tables show.
const FaultsShown = 200

// Notable returns the faults that charts and the report's table show.
func (s *Summary) Notable() []Fault { return s.Worst(FaultsShown) }

// Worst returns at most so many faults, in order: those that had no effect, and then those that took longest to recover from.
func (s *Summary) Worst(most int) []Fault {
	return pick.Lowest(s.Faults, most, func(i int) time.Duration { return -s.Faults[i].Weight() })
}

// Weight is the longest time that a fault's effects lasted. It is history.Forever if the fault had no effect.
func (f Fault) Weight() time.Duration {
	switch {
	case !f.TookEffect && !f.Unverified || f.Error != "":
		return history.Forever
	case f.Resumed == Never:
		return history.Forever - 1
	}
	slowest := slowestOf(f.CatchUp)
	return max(f.Resumed, f.LeaderGap, f.LeaderGapAtLeast, f.Failover, f.FailoverAtLeast, slowest.Took, slowest.AtLeast, f.p90)
}

// Moment writes a moment in a table: to three digits, and to the second in a run of hours.
func (s *Summary) Moment(at time.Duration) string {
	if since := s.Since(at); since >= 1000*time.Second {
		return fmt.Sprintf("%.0f s", since.Seconds())
	}
	return claims.ShowDuration(s.Since(at))
}

// Describe names a fault, whom it hit and in which role: "kill n1 (leader)", or "kill n1 (leader) n2".
func (s *Summary) Describe(f history.Fault) string {
	if f.Does(history.Storms) {
		return f.Name
	}
	words := []string{f.Name}
	for _, node := range sortedNodes(f.Nodes) {
		words = append(words, string(node))
		if node == f.LeaderBefore {
			words = append(words, "(leader)")
		}
	}
	text := strings.Join(words, " ")
	if f.Shape != "" {
		text += ", " + f.Shape
	}
	return text
}

// beside says how often each kind of routine work succeeded, and beside which faults: "compact 5 of 6, 2 during kill".
func beside(h *history.History) (all []string) {
	type count struct {
		tried, done int
		during      map[string]int
	}
	counts, faults := map[string]*count{}, verdict.IndexFaults(h)
	for _, work := range h.Faults {
		if !work.Beside {
			continue
		}
		c := counts[work.Name]
		if c == nil {
			c = &count{during: map[string]int{}}
			counts[work.Name] = c
		}
		if c.tried++; !work.TookEffect {
			continue
		}
		c.done++
		for f := range faults.Between(work.Start, work.Active) {
			if !f.Beside && f.TookEffect && f.Start < work.Active && work.Start < f.End {
				c.during[f.Name]++
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		c := counts[name]
		text := fmt.Sprintf("%s %d of %d", name, c.done, c.tried)
		for _, fault := range slices.Sorted(maps.Keys(c.during)) {
			text += fmt.Sprintf(", %d during %s", c.during[fault], fault)
		}
		all = append(all, text)
	}
	return all
}

func (t *faultTally) list(of *Tally, imported bool) []Fault {
	end := of.end
	out := make([]Fault, 0, len(t.faults))
	var lanes []time.Duration // when each is free again
	for i, f := range t.faults {
		r := t.resumption(i, end)
		fault := Fault{
			Fault: *f, FirstOK: Never, Resumed: Never, AtLeast: r.atLeast, episode: r.Span, Back: t.comebacks[i].back(f.Start, t.gaps(Span{f.Start, min(end, t.next(i))})),
			Unverified: imported,
		}
		fault.Impact = t.impactOf(i, of)
		fault.TookEffect = f.TookEffect && !imported
		if first, acknowledged := t.firstOK(f, end); acknowledged {
			fault.FirstOK = first.Length()
		}
		if !r.never {
			fault.Resumed = r.Length()
		}
		fault.Lane = slices.IndexFunc(lanes, func(free time.Duration) bool { return free <= fault.Begin() })
		if fault.Lane < 0 {
			fault.Lane, lanes = len(lanes), append(lanes, 0)
		}
		lanes[fault.Lane] = fault.Over()
		out = append(out, fault)
	}
	return out
}
