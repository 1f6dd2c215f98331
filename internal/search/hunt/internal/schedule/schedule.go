// Package schedule decides what a hunt runs next.
//
// Each generator belongs to a share of the search. One table says how large the shares are, and weighted fair queuing keeps to it. Within
// a share, the candidate with the most novelty for its cost wins. So storms, which need the same faults many times, don't compete with
// scenarios that are chosen for what is new in them.
//
// Costs are estimates, because a measurement would make the choice of scenarios depend on the machine.
package schedule

import (
	"cmp"
	"math"
	"slices"
)

// Share is a part of the search.
type Share string

// The shares.
const (
	Calibration   Share = "calibration"
	Textbook      Share = "textbook"
	Upgrades      Share = "upgrades"
	Storms        Share = "storms"
	Trials        Share = "trials"
	StormMutants  Share = "storm mutants"
	Programs      Share = "programs"
	UntriedFaults Share = "untried faults"
	Directed      Share = "directed"
	Scenarios     Share = "scenarios"
)

// Goal is what a hunt is mostly about. It chooses a column of the table.
type Goal int

// The goals.
const (
	MatureStore     Goal = iota // a store whose Raft is well tested
	Consensus                   // a store whose Raft may have the classic mistakes
	Change                      // a change that doesn't touch Raft
	ConsensusChange             // a change that does
)

// weights is the size of each share for each goal. A share without candidates leaves its part to the others.
//
// Most mistakes in Raft need the same few faults many times. So in a long search about consensus, some shares have a head start: another
// weight until they have spent some cost. All shares still get runs from the beginning.
var weights = []struct {
	share     Share
	byGoal    [4]float64
	headStart headStart
}{
	{Calibration, [4]float64{1e6, 1e6, 1e6, 1e6}, headStart{150, math.Inf(1)}}, // others wait for it, so it must be asked before them
	{Textbook, [4]float64{0, 20, 0, 10}, headStart{300, math.Inf(1)}},
	{Upgrades, [4]float64{2000, 2000, 30, 45}, headStart{500, 45}}, // without a change, the user has asked for them
	{Scenarios, [4]float64{72, 40, 15, 8}, headStart{}},
	{Directed, [4]float64{0, 0, 45, 25}, headStart{240, 90}},
	{UntriedFaults, [4]float64{72, 40, 15, 8}, headStart{20, 70}},
	{Programs, [4]float64{18, 10, 30, 17}, headStart{}},
	{Storms, [4]float64{10, 50, 10, 50}, headStart{240, 90}},
	{Trials, [4]float64{8, 50, 5, 40}, headStart{280, 90}},
	{StormMutants, [4]float64{0, 25, 0, 25}, headStart{160, 60}},
}

// headStart is the weight of a share until it has spent some cost.
type headStart struct{ weight, until float64 }

// State is what a scheduler remembers. Hunts store it.
type State struct {
	Repeats map[string]Repeats `json:"repeats,omitempty"` // by feature
	Shares  map[Share]Usage    `json:"shares,omitempty"`
}

// Usage is what a share has had.
type Usage struct {
	Runs int     `json:"runs"`
	Cost float64 `json:"cost"`
	// Clock is the share's virtual time, which advances by cost over weight. The share with the earliest one is due.
	Clock float64 `json:"clock"`
}

// Scheduler chooses among shares and candidates.
type Scheduler struct {
	*State
	Goal Goal
	// Long says that the search has enough runs for the head starts.
	Long bool
}

// Due returns the shares that the search has, the most overdue one first.
func (s *Scheduler) Due() []Share {
	var queued []Share
	for _, row := range weights {
		if s.weight(row.share) > 0 {
			queued = append(queued, row.share)
		}
	}
	slices.SortStableFunc(queued, func(a, b Share) int { return cmp.Compare(s.dueAt(a), s.dueAt(b)) })
	return queued
}

func (s *Scheduler) aboutConsensus() bool { return s.Goal == Consensus || s.Goal == ConsensusChange }

// dueAt returns the virtual time in the middle of a share's next run, so that a small share doesn't get a run at once.
func (s *Scheduler) dueAt(share Share) float64 {
	const usualCost = 3
	usage := s.Shares[share]
	if share == Storms && usage.Runs == 0 && s.aboutConsensus() && !s.Long { // even a search of one run should test faults
		return -1
	}
	next := (usage.Cost + usualCost) / float64(usage.Runs+1)
	return usage.Clock + next/2/s.weight(share)
}

// weight is lower for a share whose runs mostly end with a bug that the hunt already has.
func (s *Scheduler) weight(share Share) float64 {
	for _, row := range weights {
		if row.share != share {
			continue
		}
		weight := row.byGoal[s.Goal]
		if weight > 0 && s.Long && s.aboutConsensus() && s.Shares[share].Cost < row.headStart.until {
			weight = row.headStart.weight
		}
		return weight * max(minFreshness, s.Repeats[share.Feature().Name].freshness())
	}
	return 0
}

// Feature returns the feature that all runs of a share have.
func (share Share) Feature() Feature { return Feature{Name: "the share " + string(share), Runs: 1} }

// Charge counts a run against its share. The shares that were due before it had no candidate, and can't save up for later.
func (s *Scheduler) Charge(share Share, cost float64) {
	if s.Shares == nil {
		s.Shares = map[Share]Usage{}
	}
	usage, due := s.Shares[share], s.Due()
	for _, skipped := range due[:max(0, slices.Index(due, share))] {
		idle := s.Shares[skipped]
		idle.Clock = max(idle.Clock, usage.Clock)
		s.Shares[skipped] = idle
	}
	usage.Clock += cost / s.weight(share)
	usage.Runs++
	usage.Cost += cost
	s.Shares[share] = usage
}
