package summary

import (
	"fmt"
	"math"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/delay"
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
	f := s.Fidelity
	delays := f.Delays
	if delays == nil {
		cores := max(1, f.Cores)
		used := delay.Usage{Cores: cores, Own: f.AllCPU - f.OtherCPU, Others: max(f.OtherCPU, f.OtherCPUPeak), Stolen: f.Steal * float64(cores)}
		delays = delay.Estimate(s.loadEnd(), used)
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

func waitedLong(d delay.Delay) bool  { return d.Share(d.Capacity-d.Stalled) > waitLimit }
func stalledLong(d delay.Delay) bool { return d.Share(d.Stalled) > stallLimit }

// Busy says how the machine has delayed the load, if that is enough to show in its figures or to decide a claim; otherwise "".
func (s *Summary) Busy() string {
	if s.delays == nil {
		return ""
	}
	d := s.delayOfLoad()
	if !waitedLong(d) && !stalledLong(d) && !slices.ContainsFunc(s.Claims, func(c claims.Judged) bool { return c.Busy }) {
		return ""
	}
	if d.Capacity == 0 { // the cause was before or after the load
		d = s.delays.During(0, max(s.loadEnd(), s.Meta.Converged))
	}
	return claims.DescribeDelay(d)
}

// delayedShares returns Document.Delayed, for the figures that decide a comparison.
func (s *Summary) delayedShares(facts claims.Facts, stated []claims.Claim) map[string]float64 {
	if !s.Timed() || s.Untrusted() == "" || facts.Untrusted != "" {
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
		all = append(all, Trust{Name: "other programs", Value: fmt.Sprintf("%.2f of %d cores", f.OtherCPU, f.Cores), OK: true,
			Doc: "CPU time that other programs used during the load"})
	}
	if f.AllCPU > 0 || s.delays != nil {
		all = append(all, Trust{Name: "waited for a CPU", Value: fmt.Sprintf("%.1f %%", 100*d.Share(d.Capacity-d.Stalled)),
			Limit: "≤ 10 %", OK: !waitedLong(d), Gates: true,
			Doc: "share of the load in which other programs or virtual machines kept the run waiting"})
	}
	if f.Delays != nil {
		all = append(all, Trust{Name: "stalled", Value: fmt.Sprintf("%.1f %%", 100*d.Share(d.Stalled)),
			Limit: "≤ 1 %", OK: !stalledLong(d), Gates: true,
			Doc: "share of the load in which the disk or the whole machine stood still"})
	}
	return all
}
