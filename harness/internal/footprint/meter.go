// Package footprint measures and limits what Whitewater itself takes from the machine, so that a result can say how far its numbers can be trusted.
package footprint

import (
	"runtime"
	"runtime/metrics"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/machine/alarm"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/reporting/around"
)

// Meter measures what this process, the load generators beside it, and other programs use of the machine.
type Meter struct {
	before gauge
	others *others // nil = they aren't measured

	generatorsCPU, generatorsPause time.Duration
}

// Start begins to measure.
func (m *Meter) Start() { m.before = takeGauge() }

// Beside has the meter measure the run's delays, too. The data of members that Whitewater starts on this machine is on the disk that has dir.
func (m *Meter) Beside(c *cluster.Cluster, dir string) {
	switch {
	case alarm.VirtualTime():
	case c.Post != nil:
		m.others = &others{}
	case c.Prefix == "":
		m.others = &others{dir: dir}
	default:
		m.others = besideRunning(c.Endpoints)
	}
}

// Others begins to measure the delays. Other programs' CPU time counts until endLoad is called, and the delays until Finish is, because
// members may catch up after the load. now is the run's clock.
func (m *Meter) Others(now func() time.Duration) (endLoad func()) { return m.others.start(now) }

// CPU returns the processor time that this process has used since the start.
func (m *Meter) CPU() time.Duration { return CPUTime() - m.before.cpu }

// LongestPause returns the longest pause for garbage collection since the start.
func (m *Meter) LongestPause() time.Duration { return longestPause(m.before, takeGauge()) }

// AddGenerator counts the processor time and the longest pause of a load generator on this machine.
func (m *Meter) AddGenerator(cpu, pause time.Duration) {
	m.generatorsCPU += cpu
	m.generatorsPause = max(m.generatorsPause, pause)
}

// Finish fills in what has happened since the start.
func (m *Meter) Finish(f *around.Fidelity) {
	after := takeGauge()
	after.cpu += m.generatorsCPU
	f.GeneratorCPU, f.Steal, f.Cores = cpuShare(m.before, after), stealShare(m.before, after), runtime.NumCPU()
	f.GCPauseMax = max(longestPause(m.before, after), m.generatorsPause)
	m.others.finish(f)
}

// gauge takes what the machine and this process had used at one moment; the difference of two says how far the
// numbers measured between them can be trusted.
type gauge struct {
	at      time.Time
	cpu     time.Duration // of this process
	machine procs.Usage
	pauses  *metrics.Float64Histogram
}

// takeGauge measures nothing in virtual time, on which the machine's load has no effect.
func takeGauge() gauge {
	if alarm.VirtualTime() {
		return gauge{}
	}
	g := gauge{at: time.Now(), cpu: CPUTime(), machine: procs.ReadProcessors()}
	sample := []metrics.Sample{{Name: "/sched/pauses/total/gc:seconds"}}
	metrics.Read(sample)
	if sample[0].Value.Kind() == metrics.KindFloat64Histogram {
		h := sample[0].Value.Float64Histogram()
		g.pauses = &metrics.Float64Histogram{Counts: slices.Clone(h.Counts), Buckets: slices.Clone(h.Buckets)}
	}
	return g
}

// cpuShare is this process's CPU time between two gauges, in cores.
func cpuShare(from, to gauge) float64 {
	if wall := to.at.Sub(from.at); wall > 0 {
		return float64(to.cpu-from.cpu) / float64(wall)
	}
	return 0
}

// stealShare is the part of the time that was stolen from the processors on which this process may run, from 0 to 1.
func stealShare(from, to gauge) float64 {
	return float64(to.machine.Stolen-from.machine.Stolen) / float64(max(1, to.machine.All-from.machine.All))
}

// longestPause is the upper edge of the longest garbage collection pause between two gauges.
func longestPause(from, to gauge) time.Duration {
	if from.pauses == nil || to.pauses == nil {
		return 0
	}
	for i := len(to.pauses.Counts) - 1; i >= 0; i-- {
		if to.pauses.Counts[i] > from.pauses.Counts[i] {
			edge := to.pauses.Buckets[min(i+1, len(to.pauses.Buckets)-1)]
			if edge > 3600 { // the last bucket is open
				edge = to.pauses.Buckets[i]
			}
			return time.Duration(edge * float64(time.Second))
		}
	}
	return 0
}

// Quantile sorts durations, and returns their nearest-rank quantile, or 0 if there are none.
func Quantile(of []time.Duration, q float64) time.Duration {
	if len(of) == 0 {
		return 0
	}
	slices.Sort(of)
	return of[min(int(q*float64(len(of))), len(of)-1)]
}
