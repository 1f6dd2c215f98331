package monitor

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness/internal/footprint"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/internal/reporting/progress"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
)

// recentSeconds is how many seconds of throughput a snapshot shows.
const recentSeconds = 30

// progressView is the observer that shows how a run is going. It never stops the load.
type progressView struct {
	progress  progress.Display
	certified *checker.Certified // how far the early check is
	snap      progress.Snapshot
	states    map[history.NodeID]history.Status
	claims    history.Succession
	elected   history.NodeID  // the member that was last seen to become the leader
	outcomes  [3]int64        // since the last snapshot
	latencies []time.Duration // the same
	leadless  time.Duration   // since when there has been no leader; 0 = there is one
	faults    map[int]string  // descriptions of the active ones, by ID
}

func newProgressView(plan plans.Plan, p progress.Display, certified *checker.Certified) *progressView {
	v := &progressView{progress: p, certified: certified, states: map[history.NodeID]history.Status{}, faults: map[int]string{}}
	v.snap.Offered = plan.Meta.Rate
	if plan.Duration != plans.NoTimeLimit {
		v.snap.Length = plan.Duration
	}
	for _, node := range plan.Meta.Nodes {
		v.snap.Nodes = append(v.snap.Nodes, progress.Node{ID: node, Up: true})
	}
	return v
}

// observe shows the next snapshot.
func (v *progressView) observe(b batch) error {
	v.count(b.records)
	v.snap.OK, v.snap.Fail, v.snap.Unknown = v.outcomes[history.OK], v.outcomes[history.Fail], v.outcomes[history.Unknown]
	for _, r := range b.records {
		switch {
		case r.Status != nil:
			v.states[r.Status.Node] = *r.Status
			if v.claims.See(r.Status) {
				v.elected = r.Status.Node
			}
		case r.Fault != nil && !r.Fault.Storm: // the storm as a whole has a record, too
			v.fault(*r.Fault, b.meta.LoadStart)
		}
	}
	v.snap.P50, v.snap.P99 = footprint.Quantile(v.latencies, .5), footprint.Quantile(v.latencies, .99)
	v.outcomes, v.latencies = [3]int64{}, v.latencies[:0]
	v.snap.Recent = append(v.snap.Recent, v.snap.OK)
	v.snap.Recent = v.snap.Recent[max(0, len(v.snap.Recent)-recentSeconds):]
	v.snap.At, v.snap.Stage = b.now-b.meta.LoadStart, stageAt(b.now, b.meta)
	v.members(b.now)
	v.snap.Certified, v.snap.CheckedOps = 0, 0
	if c := v.certified; c.Stopped == "" && (c.Revision > 1 || c.Revision == 0 && c.Ops > 0) {
		v.snap.Certified, v.snap.Violations = c.Revision, c.Findings
		if c.Revision == 0 {
			v.snap.CheckedOps = c.Ops
		}
		v.snap.Behind = (b.now - c.Through).Round(100 * time.Millisecond)
	}
	v.progress.Show(v.snap)
	return nil
}

// count adds the operations that have returned to the next snapshot.
func (v *progressView) count(records []history.Record) {
	for i := range records {
		op := records[i].Return
		if op == nil || op.IsStep() {
			continue
		}
		v.snap.Ops++
		v.outcomes[min(op.Result.Outcome, history.Fail)]++
		if op.Result.Outcome != history.Fail { // a refusal is not a fast answer
			v.latencies = append(v.latencies, op.Return-op.Due)
		}
	}
}

// stageAt is the part of the run that has been reached.
func stageAt(now time.Duration, meta history.Meta) string {
	switch {
	case meta.FinalEnd > 0:
		return "checking"
	case meta.FinalStart > 0:
		return "final reads"
	case meta.LoadEnd > 0:
		return "healing"
	case meta.LoadStart == 0:
		return "launch"
	case meta.LoadStart > now:
		return "warm-up"
	}
	return "load"
}

// fault shows a fault's course: it is recorded when it begins, takes effect, and ends.
func (v *progressView) fault(f history.Fault, loadStart time.Duration) {
	_, known := v.faults[f.ID]
	nodes := slices.Sorted(slices.Values(f.Nodes))
	switch name := strings.TrimSpace(f.Name + " " + spelling.Join(nodes, ",")); {
	case f.End > 0:
		delete(v.faults, f.ID)
		what := "healed " + name
		if !f.TookEffect {
			what = strings.TrimSuffix("fault "+name+" had no effect: "+f.Error, ": ")
		} else if f.Error != "" {
			what = "fault " + name + ": " + f.Error
		}
		v.progress.Event(f.End-loadStart, what)
	case !known:
		v.faults[f.ID] = fmt.Sprintf("%s (%s)", name, f.Target)
		v.progress.Event(f.Start-loadStart, "fault "+v.faults[f.ID])
	}
	var active []string
	for _, id := range slices.Sorted(maps.Keys(v.faults)) {
		active = append(active, v.faults[id])
	}
	v.snap.Fault = strings.Join(active, ", ")
}

// members puts together what the members said last. The leader is the member with the newest claim, or else whom the highest term's members name.
func (v *progressView) members(now time.Duration) {
	v.snap.Nodes = slices.Clone(v.snap.Nodes) // the last snapshot is still being drawn
	var leader history.NodeID
	var term uint64
	for i, node := range v.snap.Nodes {
		s, ok := v.states[node.ID]
		if !ok {
			continue
		}
		v.snap.Nodes[i].State, v.snap.Nodes[i].Up = s.State, s.Up
		if s.Up && s.Term > term {
			leader, term = s.Leader, s.Term
		} else if s.Up && s.Term == term && leader == "" {
			leader = s.Leader
		}
	}
	claimant, claimed := v.claims.Current()
	termless := term == 0 && v.elected != ""
	if termless || claimant != "" && v.hasQuorum(claimed) {
		leader, term = claimant, claimed
	}
	switch changed := leader != v.snap.Leader && leader != "" && v.snap.Leader != ""; {
	case changed && term > 0:
		v.progress.Event(v.snap.At, fmt.Sprintf("leader %s, term %d", leader, term))
	case changed && leader == v.elected:
		v.progress.Event(v.snap.At, fmt.Sprintf("leader %s", leader))
	}
	switch {
	case leader != "":
		v.leadless, v.snap.Leaderless = 0, 0
	case v.snap.Leader == "" && term == 0: // no member has ever named a leader or a term, so they probably can't
	case v.leadless == 0:
		v.leadless = now
	default:
		v.snap.Leaderless = now - v.leadless
	}
	if leader != "" {
		v.snap.Leader, v.snap.Term = leader, term
	}
}

// hasQuorum reports whether a majority of the members is in a term. An isolated candidate's higher term then deposes no leader.
func (v *progressView) hasQuorum(term uint64) bool {
	members := 0
	for _, s := range v.states {
		if s.Up && s.Term == term {
			members++
		}
	}
	return members > len(v.snap.Nodes)/2
}
