package summary

import (
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// Trust is one answer to the question whether the numbers can be trusted.
type Trust struct {
	Name  string
	Value string
	Limit string
	OK    bool
	Gates bool // past the limit, the result warns that the latencies are not reliable
	Doc   string
}

// The limits past which a run's latencies are not to be trusted.
const (
	slipLimit   = 10 * time.Millisecond // at the 99th percentile
	pauseLimit  = 20 * time.Millisecond
	shareLimit  = .5  // of all cores, for the generator
	coreLimit   = .85 // of one core, for a process of a client program
	fsyncLimit  = 50 * time.Millisecond
	achievedMin = .99 // of what was due, sent before the load ended
)

// The names of the entries that say whether Whitewater itself has added to the latencies.
const (
	sentLate          = "sent late"
	garbageCollection = "garbage collection"
	generatorCPU      = "generator's CPU"
	programCPU        = "client programs' CPU"
)

func (s *Summary) trust() []Trust {
	r, f := s.Latency.Paced(), s.Fidelity
	if r.Untimed {
		return nil
	}
	mode := "closed loop: an operation is due when it is sent"
	if r.Open {
		mode = "open loop: operations are due at planned times"
	}
	achieved := r.Kept()
	slip := r.Slips.Quantile(.99)
	out := []Trust{
		{Name: "pace", Value: fmt.Sprintf("%s/s planned, %.1f %% ended within the load", claims.Thousands(int64(r.Offered+.5)), 100*achieved),
			Limit: "≥ 99 %", OK: achieved >= achievedMin || !r.Open, Doc: mode},
		{Name: sentLate, Value: fmt.Sprintf("p50 %s, p99 %s", claims.ShowDuration(r.Slips.Quantile(.5)), claims.ShowDuration(slip)),
			Limit: "p99 ≤ " + claims.ShowDuration(slipLimit), OK: slip <= slipLimit, Gates: true,
			Doc: "how late the load generator sent operations although a client was free"},
		{Name: "waited for a client", Value: "p99 " + claims.ShowDuration(r.Queued.Quantile(.99)), OK: true,
			Doc: "how long planned operations waited because all clients were busy; included in latencies from the planned start"},
		{Name: garbageCollection, Value: "longest pause " + claims.ShowDuration(f.GCPauseMax),
			Limit: "≤ " + claims.ShowDuration(pauseLimit), OK: f.GCPauseMax <= pauseLimit, Gates: true,
			Doc: "pauses of the generator's own process"},
	}
	if f.Cores > 0 {
		share := f.GeneratorCPU / float64(f.Cores)
		out = append(out, Trust{Name: generatorCPU, Value: fmt.Sprintf("%.2f of %s", f.GeneratorCPU, spelling.Count(f.Cores, "core")),
			Limit: "≤ 50 %", OK: share <= shareLimit, Gates: true,
			Doc: "above this, the load generator itself slows the measurement"})
	}
	if f.ProgramCPU > 0 {
		out = append(out, Trust{Name: programCPU, Value: fmt.Sprintf("%.2f of %s", f.ProgramCPU, spelling.Count(f.Cores, "core")),
			Limit: "≤ 50 %", OK: !programsBusy(f) && f.ProgramCPUPeak <= coreLimit, Gates: true,
			Doc: "above this, or if one process uses a whole core, the programs slow the measurement"})
	}
	out = append(out, s.machineTrust()...)
	if f.FsyncP99 > 0 {
		out = append(out, Trust{Name: "fsync", Value: fmt.Sprintf("p50 %s, p99 %s", claims.ShowDuration(f.FsyncP50), claims.ShowDuration(f.FsyncP99)),
			Limit: "p99 ≤ " + claims.ShowDuration(fsyncLimit), OK: f.FsyncP99 <= fsyncLimit,
			Doc: "time the disk needs for a sync, measured before the run; no write can be faster"})
	}
	return out
}

// exceeded describes the first of some entries that is past its limit, or returns "".
func (s *Summary) exceeded(names ...string) string {
	for _, t := range s.Trust {
		if !t.OK && slices.Contains(names, t.Name) {
			return t.Name + ": " + t.Value + " (limit: " + t.Limit + ")"
		}
	}
	return ""
}

// Untrusted says why this run's latencies cannot be trusted, or "".
func (s *Summary) Untrusted() string {
	if busy := s.Busy(); busy != "" {
		return claims.MachineBusy + busy
	}
	return s.ownLateness()
}

// ownLateness says how Whitewater itself has added to the latencies, or returns "".
func (s *Summary) ownLateness() string {
	return s.exceeded(sentLate, garbageCollection, generatorCPU, programCPU)
}

// Omission says where timing from the sending would have hidden what the clients had to wait for (coordinated
// omission), or "".
func (s *Summary) Omission() string {
	r := s.Latency.Paced()
	for _, op := range r.Ops {
		due, send := r.Latency(op, latency.All, latency.Due), r.Latency(op, latency.All, latency.Send)
		if d := due.Quantile(.99); r.Open && send.Supports(.99) && d > 100*time.Millisecond && d > 2*send.Quantile(.99) {
			return fmt.Sprintf("%s p99 over the whole load: %s from the planned start, %s from sending",
				op, claims.ShowQuantile(due, .99), claims.ShowQuantile(send, .99))
		}
	}
	return ""
}
