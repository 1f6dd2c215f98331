package footprint

import (
	"context"
	"net"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/delay"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// sampleEvery is the time between two looks at all processes.
const sampleEvery = time.Second

// others measures how other programs interfere with a run: all that aren't this process or one of its descendants.
type others struct {
	dir string // on the members' disk

	// includeStore says that the members aren't descendants of this process, so they count among the others. What those used without our
	// load then stands in for the other programs, which misses any that only run during the load. The members' delays are unknown.
	includeStore bool
	background   float64 // in cores, before the run

	stop   func() // nil = measuring hasn't begun
	stalls stalls
	delays delay.Record

	// The CPU time during the load.
	elapsed   time.Duration
	all, used time.Duration // of all processes, and of other programs
	peak      float64       // in cores
}

// start measures until finish is called.
func (o *others) start(now func() time.Duration) (endLoad func()) {
	if o == nil {
		return func() {}
	}
	ctx, cancel := context.WithCancel(context.Background())
	loadEnded := make(chan struct{})
	var measuring sync.WaitGroup
	first := takeSample(now())
	o.delays.Cores = first.usage.Cores
	measuring.Go(func() { o.follow(ctx, first, now, loadEnded) })
	if !o.includeStore {
		measuring.Go(func() { o.stalls.watch(ctx, o.dir, now) })
	}
	o.stop = func() {
		cancel()
		measuring.Wait()
	}
	return func() { close(loadEnded) }
}

// follow adds an interval each second, when the load ends, and when ctx does.
func (o *others) follow(ctx context.Context, last sample, now func() time.Duration, loadEnded <-chan struct{}) {
	tick := time.NewTicker(sampleEvery)
	defer tick.Stop()
	var before delay.Interval
	for over := false; !over; {
		loading := loadEnded != nil
		select {
		case <-tick.C:
		case <-loadEnded:
			loadEnded = nil
		case <-ctx.Done():
			over = true
		}
		next := takeSample(now())
		interval := next.since(last)
		interval.OwnBytes, interval.AllBytes = max(interval.OwnBytes, before.OwnBytes/2), max(interval.AllBytes, before.AllBytes/2)
		o.stalls.drainInto(&interval)
		o.delays.Add(interval)
		if loading && next.counted && last.counted {
			o.addCPU(interval)
		}
		last, before = next, interval
	}
}

func (o *others) addCPU(in delay.Interval) {
	o.elapsed += in.To - in.From
	o.all += in.Own + in.Others
	o.used += in.Others
	o.peak = max(o.peak, in.Others.Seconds()/max(in.To-in.From, sampleEvery).Seconds())
}

// finish fills in what was measured.
func (o *others) finish(f *summary.Fidelity) {
	if o == nil || o.stop == nil {
		return
	}
	o.stop()
	if !o.includeStore {
		f.Delays = &o.delays
	}
	if o.elapsed < time.Second { // the kernel counts too coarsely for that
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

// sample is what the kernel has counted up to a moment.
type sample struct {
	at       time.Duration
	counted  bool
	usage    procs.Usage
	activity procs.Activity
}

func takeSample(at time.Duration) sample {
	s := sample{at: at}
	s.usage, s.counted = procs.ReadUsage()
	s.activity = procs.ReadActivity(append(s.usage.Descendants(os.Getpid()), os.Getpid()))
	return s
}

// since returns what has happened since an earlier sample.
func (s sample) since(earlier sample) delay.Interval {
	in := delay.Interval{From: earlier.at, To: s.at}
	if !s.counted || !earlier.counted {
		return in
	}
	in.Own, in.Stolen = s.usage.Spent(earlier.usage, os.Getpid()), s.usage.Stolen-earlier.usage.Stolen
	// A load at a constant rate can fall into step with the timer ticks, and the machine then seems busier than its idle time allows.
	notIdle := time.Duration(s.usage.Cores)*(in.To-in.From) - (s.usage.Idle - earlier.usage.Idle)
	in.Others = max(0, min(s.usage.Others(earlier.usage, os.Getpid()), notIdle-in.Own))
	in.OwnBytes, in.AllBytes = s.activity.Storage(earlier.activity)
	waits := s.activity.Waits(earlier.activity)
	in.Wakeups = waits.Wakeups
	for pid, waited := range waits.ByProcess {
		in.Waited += waited
		if pid != os.Getpid() {
			in.MemberWaited = max(in.MemberWaited, waited)
		}
	}
	if in.Wakeups == 0 { // this process has just woken up, so the kernel doesn't count that
		in.EstimateWaits(s.usage.Cores)
	}
	return in
}

// backgroundCores takes a moment to measure how many cores other processes use.
func backgroundCores() float64 {
	const moment = 300 * time.Millisecond
	began, before := time.Now(), takeSample(0)
	_ = sleep.For(context.Background(), moment) // it can't fail
	in := takeSample(time.Since(began)).since(before)
	return in.Others.Seconds() / in.To.Seconds()
}

// isLocal reports whether an endpoint is a Unix socket, or is on the loopback interface.
func isLocal(endpoint string) bool {
	host, _, _ := net.SplitHostPort(endpoint)
	return strings.HasPrefix(endpoint, "unix:") || host == "localhost" || net.ParseIP(host).IsLoopback()
}
