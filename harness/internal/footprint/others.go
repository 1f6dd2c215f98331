package footprint

import (
	"context"
	"net"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// othersEvery is the time between two looks at all processes.
const othersEvery = 2 * time.Second

// others measures what other programs use of the processors: all that aren't this process or one of its descendants.
type others struct {
	elapsed   time.Duration
	all, used time.Duration // processor time of all processes, and of other programs
	peak      float64       // in cores

	// includeStore says that the members aren't descendants of this process, so they count among the others. What those used without our
	// load then stands in for the other programs, which misses any that only run during the load.
	includeStore bool
	background   float64 // in cores, before the run
}

// measure measures until end is called.
func (o *others) measure() (end func()) {
	if o == nil {
		return func() {}
	}
	last, ok := procs.ReadUsage()
	done := make(chan struct{})
	var measuring sync.WaitGroup
	measuring.Go(func() {
		tick := time.NewTicker(othersEvery)
		defer tick.Stop()
		for over := !ok; !over; {
			select {
			case <-tick.C:
			case <-done:
				over = true
			}
			if now, ok := procs.ReadUsage(); ok {
				o.add((now.All-last.All)/time.Duration(now.Cores), now.Busy-last.Busy, now.Others(last, os.Getpid()))
				last = now
			}
		}
	})
	return func() {
		close(done)
		measuring.Wait()
	}
}

// add adds a span of time, and the processor time that all processes and other programs used in it.
func (o *others) add(elapsed, all, used time.Duration) {
	o.elapsed += elapsed
	o.all += all
	o.used += used
	o.peak = max(o.peak, used.Seconds()/max(elapsed, othersEvery).Seconds())
}

// fidelity fills in what was measured. The kernel counts too coarsely to say anything about less than a second.
func (o *others) fidelity(f *summary.Fidelity) {
	if o == nil || o.elapsed < time.Second {
		return
	}
	f.AllCPU = o.all.Seconds() / o.elapsed.Seconds()
	f.OtherCPU = o.used.Seconds() / o.elapsed.Seconds()
	f.OtherCPUPeak = max(o.peak, f.OtherCPU)
	if o.includeStore {
		f.OtherCPU = min(f.OtherCPU, o.background, backgroundCores())
		f.OtherCPUPeak = f.OtherCPU
	}
}

// backgroundCores takes a moment to measure how many cores other processes use.
func backgroundCores() float64 {
	const moment = 300 * time.Millisecond
	var o others
	end := o.measure()
	_ = sleep.For(context.Background(), moment) // it can't fail
	end()
	return o.used.Seconds() / max(o.elapsed, moment).Seconds()
}

// isLocal reports whether an endpoint is a Unix socket, or is on the loopback interface.
func isLocal(endpoint string) bool {
	host, _, _ := net.SplitHostPort(endpoint)
	return strings.HasPrefix(endpoint, "unix:") || host == "localhost" || net.ParseIP(host).IsLoopback()
}
