package health

import (
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/doubt"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
)

// stalls finds the times in which an undisturbed majority served nothing, and those in which one member served nothing although no fault
// was active.
type stalls struct {
	cluster service
	members map[history.NodeID]*service
	// brief has the shorter stalls of a store whose election timeout isn't known, which would count with a usual one; nil = it is known.
	brief *service
	// writes only follows writes, which show whether the majority that a storm or an upgrade leaves makes progress; nil = there is neither.
	writes   *service
	writers  *writers // nil = no member changes its build
	lateness lateness
}

// newStalls returns nil for a history that doesn't show what disturbed the members, or when.
func newStalls(h *history.History) *stalls {
	m := &h.Meta
	if len(m.Nodes) == 0 || m.Untimed || m.LoadEnd <= m.LoadStart || len(h.Statuses) == 0 {
		return nil
	}
	s := &stalls{cluster: service{shortest: shortestStall(m)}, members: map[history.NodeID]*service{}}
	s.lateness.free = map[history.Process]*time.Duration{}
	if m.ElectionTimeout == 0 {
		s.brief = &service{shortest: shortestStall(&history.Meta{ElectionTimeout: history.Tempo(0), Simulated: m.Simulated, Startup: m.Startup})}
	}
	if s.writers = newWriters(h, s.memberShortest(m)); h.Storm() != nil || s.writers != nil {
		s.writes = &service{shortest: s.cluster.shortest}
	}
	if !indirect(m) { // other stores may only serve through their leader
		for _, node := range m.Nodes {
			s.members[node] = &service{ofMember: true, shortest: s.memberShortest(m)}
		}
	}
	return s
}

// memberShortest returns for how long a single member may serve nothing.
func (s *stalls) memberShortest(m *history.Meta) time.Duration {
	return max(history.TimeToRecover, m.RecoveryTimeout, s.cluster.shortest)
}

// shortestStall returns for how long a majority may serve nothing. Stores also have timeouts that don't shrink with their election timeout:
// etcd may wait 7 s for a lost request of its own, and that can happen twice. Members that were restarted also need their start-up time.
func shortestStall(m *history.Meta) time.Duration {
	switch election := history.Tempo(m.ElectionTimeout); {
	case m.ElectionTimeout == 0:
		return max(time.Minute, 2*m.Startup)
	case m.Simulated:
		return 15 * election
	default:
		return max(20*election, 2*m.Startup)
	}
}

// unluckyElections is how many election timeouts may pass with elections that fail. Without pre-vote, a candidate whose log is too short
// spoils every second one.
const unluckyElections = 40

func (s *stalls) step(w *check.Window) {
	for _, op := range w.Due {
		if op.Stage == history.Final {
			continue
		}
		s.cluster.add(op)
		if member := s.members[op.Node]; member != nil {
			member.add(op)
		}
		if s.brief != nil {
			s.brief.add(op)
		}
		if s.writes != nil && isWrite(op) {
			s.writes.add(op)
			s.writers.add(op)
		}
		s.lateness.add(&w.History.Meta, op)
	}
	if s.writes != nil {
		s.writes.reach(w.Until)
		s.writers.reach(w.Until)
	}
	if s.cluster.reach(w.Until); s.brief != nil {
		s.brief.reach(w.Until)
	}
	for _, m := range s.members {
		m.reach(w.Until)
	}
}

// judge files the stalls, after the last step.
func (s *stalls) judge(f *check.Findings, lim verdict.Limits) {
	h := f.History
	j := &stallJudge{
		stalls: s, h: h, limits: lim, disturbed: disturbancesIn(h),
		leadersKnown: slices.ContainsFunc(h.Statuses, func(s history.Status) bool { return s.Leader != "" }),
	}
	detections := j.judgeRequests(f)
	if s.writes != nil {
		j.judgeWrites(f, detections)
	}
	if s.brief != nil {
		j.judgeBrief(f)
	}
	for _, node := range h.Meta.Nodes {
		if s.members[node] != nil {
			j.judgeMember(f, node, memberService{s.members[node], &s.cluster, "served nothing"})
		}
		if own := s.writers.of(node); own != nil && f.Failures == 0 {
			j.judgeMember(f, node, memberService{own, s.writes, "acknowledged no write"})
		}
	}
}

// stallJudge decides which silences of a finished run are stalls.
type stallJudge struct {
	*stalls
	h            *history.History
	limits       verdict.Limits
	disturbed    disturbances
	leadersKnown bool // some status names a leader
}

// stall is a series of failed requests that members should have served.
type stall struct {
	finding verdict.Finding
	why     string
	series  []failure
	members []history.NodeID
}

// judgeRequests files the stalls of all requests. It returns when each had lasted long enough to count, in order.
func (j *stallJudge) judgeRequests(f *check.Findings) (detections []time.Duration) {
	find := func(silence period) *stall { return j.clusterStall(&j.cluster, "request", silence) }
	j.cluster.endSilence(j.h.Meta.LoadEnd)
	for _, silence := range j.cluster.silences {
		if found := j.decisiveStall(&j.cluster, silence, find); found != nil {
			found.file(f)
			detections = append(detections, found.finding.From+j.cluster.shortest)
		}
	}
	return detections
}

// judgeWrites files the stalls of writes. A stall of all requests within one takes its place from when it is detected, except for an
// earlier violation.
func (j *stallJudge) judgeWrites(f *check.Findings, detections []time.Duration) {
	find := func(silence period) *stall { return j.clusterStall(j.writes, "write", silence) }
	j.writes.endSilence(j.h.Meta.LoadEnd)
	for _, silence := range j.writes.silences {
		detected := verdict.Forever
		if next, _ := slices.BinarySearch(detections, silence.from); next < len(detections) && detections[next] <= silence.to {
			detected = detections[next]
		}
		found := j.decisiveStall(j.writes, period{silence.from, min(silence.to, detected)}, find)
		if found != nil && (detected == verdict.Forever || f.Failures == 0 && j.isViolation(found)) {
			found.file(f)
		}
	}
}

// judgeBrief files a doubt for each outage that would be a stall with a usual election timeout.
func (j *stallJudge) judgeBrief(f *check.Findings) {
	j.brief.endSilence(j.h.Meta.LoadEnd)
	for _, silence := range j.brief.silences {
		found := j.clusterStall(j.brief, "request", silence)
		if found != nil && found.finding.At-found.finding.From < j.cluster.shortest {
			f.Doubt(doubt.UnknownElectionTimeout, "%s; without election-timeout, it isn't known whether that is too long", found.why)
		}
	}
}

// memberService is what the clients of one member got of some requests, beside what all clients got of them.
type memberService struct {
	own, all *service
	failed   string // says that it served none
}

// judgeMember files the stalls of a member during which the others served, up to the first violation.
func (j *stallJudge) judgeMember(f *check.Findings, node history.NodeID, served memberService) {
	m := served.own
	find := func(silence period) *stall { return j.memberStall(node, served, silence) }
	m.endSilence(j.h.Meta.LoadEnd)
	for _, silence := range m.silences {
		found := j.decisiveStall(m, silence, find)
		if found == nil {
			continue
		}
		found.file(f)
		if j.isViolation(found) {
			return
		}
	}
}

// decisiveStall returns the stall by which a silence is judged, or nil. That is the longest one that would have been a violation if the run
// had ended with it, so that later evidence can't excuse it. If there is no violation, it is the stall of the whole silence.
func (j *stallJudge) decisiveStall(s *service, silence period, find func(period) *stall) *stall {
	whole := find(silence)
	if j.isViolation(whole) {
		return whole
	}
	for _, end := range slices.Backward(s.earlierEnds(silence)) {
		if part := find(period{silence.from, end}); j.isViolation(part) {
			return part
		}
	}
	return whole
}

// isViolation reports whether there is a stall, and it has no excuse.
func (j *stallJudge) isViolation(s *stall) bool {
	if s == nil {
		return false
	}
	found := s.finding
	found.Check = availabilityCheck
	excused, _ := excuse.For(j.h, &found, j.limits)
	return excused == nil
}

// memberStall returns the first stall of a member in one of its silences, or nil.
func (j *stallJudge) memberStall(node history.NodeID, served memberService, silence period) *stall {
	h := j.h
	for _, calm := range j.disturbed.calm(silence, h.Meta.Nodes, len(h.Meta.Nodes)) {
		series := served.own.refused(calm)
		if series == nil {
			continue
		}
		during := spanOf(series)
		if overlap(served.all.silences, during.from, during.to) > 0 {
			continue
		}
		found := verdict.OfMember(broken.MemberStall, node, during.to).Since(during.from).Unless(damaged(h, node, during.to), excuse.DamagedMember).
			Unless(j.lateness.during(during), excuse.BusyMachine)
		why := fmt.Sprintf("%s %s for %s from %s on, although no fault was active and other members served",
			node, served.failed, certificate.Ago(during.to-during.from), h.When(during.from))
		return &stall{found, why, series, []history.NodeID{node}}
	}
	return nil
}

// clusterStall returns the first part of a silence in which an undisturbed majority refused requests for long enough, or nil.
// what is "request" or "write".
func (j *stallJudge) clusterStall(s *service, what string, silence period) *stall {
	nodes := j.h.Meta.Nodes
	for _, calm := range j.disturbed.calm(silence, nodes, len(nodes)/2+1) {
		if series := s.refused(calm); series != nil {
			return &stall{j.clusterFinding(calm.members, series), describeStall(j.h, what, calm.members, spanOf(series)), series, calm.members}
		}
	}
	return nil
}

// clusterFinding returns the finding about a stall of the cluster, with its pleas.
func (j *stallJudge) clusterFinding(majority []history.NodeID, series []failure) verdict.Finding {
	h, during := j.h, spanOf(series)
	// What the members report at the beginning may be left over from before the stall.
	statuses := h.StatusesBetween((during.from+during.to)/2, during.to)
	view := viewOf(statuses, majority)
	faulty := slices.DeleteFunc(without(h.Meta.Nodes, majority), func(n history.NodeID) bool { return !j.disturbed.faultyButHeard(n, during) })
	followed := slices.ContainsFunc(faulty, func(n history.NodeID) bool { return slices.Contains(view.leaders, n) })
	onlyFollowed := followed && len(without(view.leaders, faulty)) == 0
	campaigned := slices.ContainsFunc(faulty, func(n history.NodeID) bool {
		return viewOf(statuses, []history.NodeID{n}).termsRose && missesHeartbeats(h, n, during)
	})
	refused := slices.ContainsFunc(series, func(x failure) bool { return x.refused })
	found := verdict.OfMember(broken.Stall, "", during.to).Since(during.from).
		Unless(onlyFollowed, excuse.FaultyLeader).
		Perhaps(followed || len(faulty) > 0 && !view.hasTerms, excuse.FaultyLeader).
		Unless(view.termsRose && campaigned, excuse.DisruptiveMember).
		Perhaps(view.termsRose && len(faulty) > 0, excuse.DisruptiveMember).
		Unless(view.termsRose && during.to-during.from < unluckyElections*h.Meta.ElectionTimeout, excuse.SplitVotes).
		Unless(view.revisionsRose, excuse.Overloaded).
		Unless(view.busy && !view.hasRevisions && !view.hasTerms && !refused, excuse.BusyMember).
		Unless(anyDamaged(h, majority, during.to), excuse.DamagedMember).
		Unless(indirect(&h.Meta) && (view.looksLed(majority) || !j.leadersKnown), excuse.ClientOrProxy).
		Unless(j.lateness.during(during), excuse.BusyMachine)
	return excuse.UnlessMachineRanOut(h, found)
}

// missesHeartbeats reports whether a fault made a member's election timer expire although there was a leader: it cut or delayed the
// member's messages, or changed its clock.
func missesHeartbeats(h *history.History, node history.NodeID, during period) bool {
	return slices.ContainsFunc(h.Faults, func(f history.Fault) bool {
		struck := f.TookEffect && slices.Contains(f.Nodes, node) && verdict.Active(&f, during.from, during.to)
		return struck && f.Does(history.CutsLinks, history.Isolates, history.Splits, history.HoldsBack, history.Slows, history.ShiftsClock)
	})
}

func describeStall(h *history.History, what string, majority []history.NodeID, during period) string {
	return fmt.Sprintf("no %s succeeded for %s from %s on, although %v formed a healthy quorum",
		what, certificate.Ago(during.to-during.from), h.When(during.from), majority)
}

// file files the stall with the first and the last request that failed.
func (s *stall) file(f *check.Findings) {
	h, found := f.History, s.finding
	first, last := s.series[0].id, s.series[len(s.series)-1].id
	found.Ops = []int{last, first}
	f.Fail(found, s.why, []history.Op{check.Forgotten(first), check.Forgotten(last)}).
		Show(byMember(h.StatusesBetween(found.From, found.At)).table(h, s.members...))
}

func spanOf(series []failure) period { return period{series[0].call, series[len(series)-1].call} }

// view is what some members reported during a stall.
type view struct {
	leaders                     []history.NodeID
	leaderless                  bool // one of them knew of no leader
	hasTerms, termsRose         bool
	hasRevisions, revisionsRose bool
	busy                        bool // one of them used half of a core
}

// looksLed reports whether the members seem to have a leader. A leader that is away doesn't count if one of them has noticed its absence.
func (v view) looksLed(members []history.NodeID) bool {
	isPresent := func(leader history.NodeID) bool { return slices.Contains(members, leader) }
	return len(v.leaders) > 0 && !v.leaderless || slices.ContainsFunc(v.leaders, isPresent)
}

func viewOf(all []history.Status, members []history.NodeID) (v view) {
	first := map[history.NodeID]history.Status{}
	for _, s := range all {
		if !s.Up || !slices.Contains(members, s.Node) {
			continue
		}
		if _, seen := first[s.Node]; !seen {
			first[s.Node] = s
		}
		if s.Leader != "" && !slices.Contains(v.leaders, s.Leader) {
			v.leaders = append(v.leaders, s.Leader)
		}
		v.leaderless = v.leaderless || s.Leader == ""
		v.hasTerms = v.hasTerms || s.Term > 0
		v.termsRose = v.termsRose || s.Term > first[s.Node].Term
		v.busy = v.busy || s.Usage != nil && 2*s.Usage.CPU > s.Usage.To-s.Usage.From
		v.hasRevisions = v.hasRevisions || s.Revision > 0
		v.revisionsRose = v.revisionsRose || s.Revision > first[s.Node].Revision
	}
	return v
}
