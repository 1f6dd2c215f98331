package excuse

import (
	"cmp"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/doubt"
	"github.com/whitewater-kv/whitewater/internal/findings/shortage"
)

// The excuses for members that serve nothing for which checks plead.
const (
	DamagedMember    = "damaged-member"
	FaultyLeader     = "faulty-leader"
	DisruptiveMember = "disruptive-member"
	SplitVotes       = "split-votes"
	Overloaded       = "overloaded"
	BusyMember       = "busy-member"
	ClientOrProxy    = "client-or-proxy"
	SlowedShutdown   = "slowed-shutdown"
	BusyMachine      = "busy-machine"
	RejectedTransfer = "rejected-transfer"
)

const (
	stuckKinds    = "recovery: no-answer, no-leader, behind, no-service"
	stallKinds    = "availability: stall, member-stall"
	livenessKinds = "recovery; " + stallKinds
	// unreachableKinds are the findings that a healthy store gets if Whitewater can't connect to it.
	unreachableKinds = stuckKinds + ", not-healed; " + stallKinds + ", stuck-change; watch: silent"
)

var ofLiveness = []Excuse{
	{
		Name:     "full-store",
		Reason:   "the members reported an alarm, such as a full database, and reject requests on purpose until it is cleared",
		Symptoms: stallKinds,
		Covers: func(h *history.History, f *verdict.Finding) bool {
			return slices.ContainsFunc(h.StatusesBetween(f.From, f.At), history.Status.Alarmed)
		},
	},
	{
		Name:     FaultyLeader,
		Reason:   "the majority still followed a leader that a fault had slowed down or partly cut off, and Raft only replaces a leader that falls silent",
		Symptoms: "availability: stall; activity",
	},
	{
		Name:     DisruptiveMember,
		Reason:   "the terms kept rising while a faulty member could still reach the majority, and without pre-vote such a member can force elections forever",
		Symptoms: "availability: stall",
	},
	{
		Name:     SplitVotes,
		Reason:   "the members held one election after another, and up to 40 election timeouts of that can be bad luck",
		Guess:    true,
		Symptoms: "availability: stall",
	},
	{
		Name:     Overloaded,
		Reason:   "the revision kept rising, so the store may only have been slower than its clients' timeout",
		Guess:    true,
		Symptoms: "availability: stall",
	},
	{
		Name:     BusyMember,
		Reason:   "a member was busy and rejected no requests, so the store may only have been slower than its clients' timeout",
		Guess:    true,
		Symptoms: "availability: stall",
	},
	{
		Name:     RejectedTransfer,
		Reason:   "the leader rejected a transfer at once, so the request itself may be wrong",
		Guess:    true,
		Symptoms: "recovery: no-transfer",
	},
	{
		Name:     SlowedShutdown,
		Reason:   "another fault had paused or slowed the member, its disk, or its clock, or its own timeouts are longer than the time that it got to shut down",
		Unknown:  true,
		Symptoms: "recovery: hung-shutdown",
	},
	{
		Name:     DamagedMember,
		Reason:   "a fault had damaged a member's files, or had made its disk fail and the member wasn't restarted afterwards",
		Unknown:  true,
		Symptoms: livenessKinds,
	},
	{
		Name:     "unhealed-fault",
		Reason:   "a fault could not be healed",
		Unknown:  true,
		Symptoms: stuckKinds + ", " + broken.MemberListsDiffer + ", " + broken.NoTransfer,
		Covers: func(h *history.History, _ *verdict.Finding) bool {
			return slices.ContainsFunc(h.Faults, func(f history.Fault) bool { return f.MayRemain() })
		},
	},
	{
		Name:     doubt.LossyStore,
		Reason:   "the store doesn't claim to keep its data, and a member that has lost some may never work again",
		Unknown:  true,
		Symptoms: stuckKinds + ", " + broken.MemberListsDiffer + "; " + stallKinds,
		Covers:   func(h *history.History, _ *verdict.Finding) bool { return h.Meta.Lossy },
	},
	{
		Name:     doubt.LargeStore,
		Reason:   "a store with more than 64 MiB, or with more than five minutes of load, may need more time to start or to catch up",
		Guess:    true,
		Symptoms: livenessKinds,
		Covers:   mayBeLarge,
	},
	{
		Name:     doubt.SlowStarter,
		Reason:   "the members were already slow to start before any fault: they needed more than 15 s",
		Guess:    true,
		Symptoms: stuckKinds + "; " + stallKinds,
		Covers:   func(h *history.History, _ *verdict.Finding) bool { return 2*h.Meta.LoadStart > h.Meta.RecoveryTime() },
	},
	{
		Name:     doubt.FloodedStore,
		Reason:   "the store got more requests than it could serve, and may still have been processing the backlog; lower the rate",
		Guess:    true,
		Symptoms: stuckKinds + "; " + stallKinds,
		Covers: func(h *history.History, f *verdict.Finding) bool {
			return f.From < h.Meta.FloodedUntil && f.At < h.Meta.FloodedUntil+h.Meta.RecoveryTime()
		},
	},
	{
		Name:     "restarted-client",
		Reason:   "a client process exited, and couldn't reach the store until it was restarted",
		Unknown:  true,
		Symptoms: stuckKinds + "; " + stallKinds,
		Covers: func(h *history.History, f *verdict.Finding) bool {
			return slices.Contains(h.Meta.ClientFaultKinds, history.ClientGone) && h.Meta.ClientGoneAt <= outageEnd(h, f) && shortage.Of(h) == ""
		},
	},
	{
		Name:     "expired-credentials",
		Reason:   "the store no longer accepted the credentials from the environment, which may have expired",
		Guess:    true,
		Symptoms: stuckKinds + "; " + stallKinds,
		Covers: func(h *history.History, f *verdict.Finding) bool {
			// If a token expires during the wait for a recovery, only the final reads show that.
			return h.Meta.DeniedSince > 0 && (h.Meta.DeniedSince <= outageEnd(h, f) || f.Check == "recovery")
		},
	},
	{
		Name:     ClientOrProxy,
		Reason:   "the members looked healthy, so the client program or the proxies may be at fault",
		Guess:    true,
		Symptoms: "recovery: no-service; availability: stall",
	},
	{
		Name:     BusyMachine,
		Reason:   "the machine may have been too busy: most members didn't respond to status requests, Whitewater itself fell behind, or an fsync took over half a second",
		Guess:    true,
		Symptoms: livenessKinds,
		Covers:   mayBeBusy,
	},
}

// duringOwnShortage reports whether Whitewater had run out of a resource by the end of an outage. That explains no crash.
func duringOwnShortage(h *history.History, f *verdict.Finding) bool {
	return h.Meta.Shortage != "" && f.Crash == nil && h.Meta.ShortageAt <= outageEnd(h, f)
}

// outageEnd returns the latest time at which something can have contributed to a finding.
func outageEnd(h *history.History, f *verdict.Finding) time.Duration {
	if f.Watch != nil || f.At == 0 { // a silent watch had until the end of the run to deliver its event
		return cmp.Or(h.Meta.FinalEnd, history.Forever)
	}
	return f.At
}

// UnlessMachineRanOut returns a finding about members that are stuck, with a plea if a shortage ended any member or client program.
// That is too weak a reason for a fault that wasn't healed, or for a stall of one member while the others serve.
func UnlessMachineRanOut(h *history.History, f verdict.Finding) verdict.Finding {
	return f.Unless(shortage.Of(h) != "", MachineRanOut)
}

const (
	smallStoreBytes = 64 << 20
	shortLoad       = 5 * time.Minute
)

// mayBeLarge reports whether a store may rightly be slow. Only the load before the outage counts, and for a stall only if the members don't
// report their size.
func mayBeLarge(h *history.History, f *verdict.Finding) bool {
	var largest int64
	var led time.Duration // a store doesn't grow after it has lost its last leader; 0 = its members never name one
	for i := range h.Statuses {
		s := &h.Statuses[i]
		if s.At > outageEnd(h, f) {
			break
		}
		if largest = max(largest, s.DBBytes); s.Leader != "" {
			led = max(led, s.At)
		}
	}
	long := min(cmp.Or(f.From, f.At), h.Meta.LoadEnd, cmp.Or(led, verdict.Forever))-h.Meta.LoadStart > shortLoad
	return largest > smallStoreBytes || long && (largest == 0 || f.Check == "recovery")
}

const (
	// longestPollGap is much longer than the time between two statuses of a harness that has enough CPU time.
	longestPollGap = 5 * time.Second
	// slowSync is the first bucket of history.Usage.Fsyncs with more than half a second.
	slowSync = 10
	// syncsShowWithin is how long after a finding a sync may end that has caused it.
	syncsShowWithin = 10 * time.Second
	// longestSync is the same for a sync that took so long that it may have begun during the finding.
	longestSync = 5 * time.Minute
)

// mayBeBusy reports whether anything suggests that the machine was too busy during a finding. Simulated time doesn't pass while it is.
func mayBeBusy(h *history.History, f *verdict.Finding) bool {
	if h.Meta.Simulated {
		return false
	}
	during := h.StatusesBetween(f.From, f.At)
	if oftenLate(during) {
		return true
	}
	last := f.From
	for _, s := range during {
		if s.At-last > longestPollGap {
			return true
		}
		last = s.At
	}
	return f.At-last > longestPollGap || syncedSlowly(h, f) ||
		f.Kind != broken.HungShutdown && !mostAnswer(h.Meta.Nodes, during) // members that shut down don't answer
}

// syncedSlowly reports whether a slow sync that no fault explains may have caused a finding. Members only report a sync when it has ended.
func syncedSlowly(h *history.History, f *verdict.Finding) bool {
	return slices.ContainsFunc(h.StatusesBetween(f.From, f.At+longestSync), func(s history.Status) bool {
		if s.Usage == nil {
			return false
		}
		slow := slices.ContainsFunc(s.Usage.Fsyncs[min(slowSync, len(s.Usage.Fsyncs)):], func(n int64) bool { return n > 0 })
		inTime := s.At <= f.At+syncsShowWithin || s.Usage.From-s.Usage.FsyncTime <= f.At
		return slow && inTime && !verdict.FaultOn(h, s.Node, f.From, s.At)
	})
}

// oftenLate reports whether Whitewater had to wait long for a CPU before at least a tenth of some statuses. The members then had to, too.
func oftenLate(statuses []history.Status) bool {
	late := 0
	for _, s := range statuses {
		if s.Late > 0 {
			late++
		}
	}
	return late > 0 && 10*late >= len(statuses)
}

// mostAnswer reports whether a majority of the members answered at least half of the requests for their status.
func mostAnswer(members []history.NodeID, statuses []history.Status) bool {
	balance := map[history.NodeID]int{}
	for _, s := range statuses {
		if s.Up {
			balance[s.Node]++
		} else {
			balance[s.Node]--
		}
	}
	answering := 0
	for _, n := range balance {
		if n >= 0 {
			answering++
		}
	}
	return answering > len(members)/2
}
