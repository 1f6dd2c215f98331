package summary

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/delay"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// The shares of the load that the machine may take before that shows in the figures.
const (
	waitLimit  = .1
	stallLimit = .01 // that much decides a p99
)

// machineDelays returns the delays that can have affected the load, or nil if there were none.
func (s *Summary) machineDelays(statuses []history.Status, hasWrites bool) *delay.Record {
	delays := s.Fidelity.Delays
	if delays == nil { // older releases only measured the steal time
		delays = &delay.Record{Cores: 1}
		delays.Add(delay.Interval{To: s.loadEnd(), Stolen: time.Duration(s.Fidelity.Steal * float64(s.loadEnd()))})
	}
	if len(s.Faults) == 0 && (!hasWrites || keptInMemory(statuses, delays)) {
		delays = delays.WithoutDisk()
	}
	if len(delays.Intervals) == 0 {
		return nil
	}
	return delays
}

// keptInMemory reports whether the members are known to have written nothing to their disks during the load.
func keptInMemory(statuses []history.Status, delays *delay.Record) bool {
	counted := slices.ContainsFunc(delays.Intervals, func(in delay.Interval) bool { return in.OwnBytes > 0 })
	measured := slices.ContainsFunc(statuses, func(s history.Status) bool { return s.Usage != nil && s.Usage.Memory > 0 })
	wrote := slices.ContainsFunc(statuses, func(s history.Status) bool { return s.Usage != nil && s.Usage.Written > 0 })
	return counted && measured && !wrote
}

func (s *Summary) delayOfLoad() delay.Delay { return s.delays.During(s.Latency.Start, s.loadEnd()) }

func waitedShare(d delay.Delay) float64  { return d.Share(d.Capacity) - stalledShare(d) }
func stalledShare(d delay.Delay) float64 { return d.Share(d.Stalled - d.Late) }

// crowded returns claims.Facts.Crowded.
func (s *Summary) crowded() string {
	f := s.Fidelity
	own, others, cores := f.AllCPU-f.OtherCPU, max(f.OtherCPU, f.OtherCPUPeak), float64(f.Cores)
	measured := f.Delays != nil && !slices.ContainsFunc(f.Delays.Intervals, func(in delay.Interval) bool { return in.Unmeasured })
	if measured || others <= waitLimit*cores || own+others <= shareLimit*cores {
		return ""
	}
	return fmt.Sprintf("other programs used %.1f cores, and the run's waits for them weren't measured", others)
}

// Busy says how the machine has delayed the load, if that is enough to show in its figures or to decide a claim; otherwise "".
func (s *Summary) Busy() string {
	if crowded := s.crowded(); crowded != "" || s.delays == nil {
		return crowded
	}
	d := s.delayOfLoad()
	if waitedShare(d) <= waitLimit && stalledShare(d) <= stallLimit && !slices.ContainsFunc(s.Claims, func(c claims.Judged) bool { return c.Busy }) {
		return ""
	}
	if d.Capacity == 0 { // the cause was before or after the load
		d = s.delays.During(0, max(s.loadEnd(), s.Meta.Converged))
	}
	return claims.DescribeDelay(d)
}

// DelayedFigures names the figures that suffer if the machine or Whitewater delays the load. A closed loop then sends fewer requests.
func (s *Summary) DelayedFigures() string {
	if s.Latency.Open {
		return "latencies"
	}
	return "rates and latencies"
}

// delayedShares returns Document.Delayed, for the figures that decide a comparison. Without a phase in its name, an operation's figure is
// that of its typical phase.
func (s *Summary) delayedShares(facts claims.Facts, stated []claims.Claim) map[string]float64 {
	if !s.Timed() || s.Untrusted() == "" || facts.Untrusted != "" || facts.Crowded != "" {
		return nil
	}
	shares := map[string]float64{}
	add := func(name string, c claims.Claim) {
		if share, measured := claims.DelayedShare(c, facts); measured {
			shares[name] = roundedUp(share)
		}
	}
	for _, c := range claims.Subjects(s.Latency.Ops) {
		name := c.Name()
		switch {
		case slices.Contains(s.Latency.Ops, c.Op) && slices.Contains([]string{"p50", "p99", "mean", "rate"}, c.Metric.Name):
			for _, c.Phase = range []string{latency.Faulty, latency.Recovery} {
				if s.Latency.Span(c.Phase) > 0 {
					add(c.Name(), c)
				}
			}
			c.Phase = s.Typical(c.Op)
			add(name, c)
		case c.Metric.Negligible > 0 && (!c.Metric.PerOp || c.Op == latency.All):
			add(name, c)
		}
	}
	for _, c := range stated {
		if _, known := shares[c.Name()]; !known && (c.Metric.Unit == claims.Duration || c.Metric.Unit == claims.Rate) {
			add(c.Name(), c)
		}
	}
	return shares
}

func roundedUp(share float64) float64 { return math.Ceil(1000*share) / 1000 }

// machineTrust returns the entries about the machine.
func (s *Summary) machineTrust() []Trust {
	f, d := s.Fidelity, s.delayOfLoad()
	all := []Trust{{Name: "CPU steal", Value: fmt.Sprintf("%.1f %%", 100*f.Steal), OK: true, Doc: "time that the hypervisor gave to other machines"}}
	if f.AllCPU > 0 {
		all = append(all, Trust{Name: "other programs", Value: fmt.Sprintf("%.2f of %s", f.OtherCPU, spelling.Count(f.Cores, "core")), OK: true,
			Doc: "CPU time that other programs used during the load"})
	}
	if f.Delays != nil || s.delays != nil {
		all = append(all, Trust{Name: "waited for a CPU", Value: fmt.Sprintf("%.1f %%", 100*waitedShare(d)),
			Limit: "≤ 10 %", OK: waitedShare(d) <= waitLimit, Gates: true,
			Doc: "share of the load in which Whitewater or a member was ready to run, but got no CPU"})
	}
	if f.Delays != nil && s.Meta.Origin != "existing" {
		all = append(all, Trust{Name: "stalled", Value: fmt.Sprintf("%.1f %%", 100*stalledShare(d)),
			Limit: "≤ 1 %", OK: stalledShare(d) <= stallLimit, Gates: true,
			Doc: "share of the load in which the disk stood still"})
	}
	return all
}
