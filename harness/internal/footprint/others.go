package footprint

import (
	"context"
	"net/netip"
	"os"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/delay"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/reporting/around"
)

// sampleEvery is the time between two looks at all processes.
const sampleEvery = time.Second

// others measures how the machine and other programs interfere with a run. If the store is elsewhere, only this process's lateness matters.
type others struct {
	dir     string // on the disk of the members that this process has started; "" = there are none
	servers []int  // the processes of a store that was already running
	// hidden says that a running store's processes are on this machine, but weren't found, so they count among the other programs. Those are
	// then taken to use no more than they did without our load.
	hidden     bool
	background float64 // in cores, before the run

	stop     func() // nil = measuring hasn't begun
	lateness lateness
	stalls   stalls
	delays   delay.Record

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
	loadEnded := make(chan struct{})
	first := o.takeSample(now())
	o.delays.Cores = first.usage.Cores
	tasks := []func(context.Context){
		func(ctx context.Context) { o.follow(ctx, first, now, loadEnded) },
		func(ctx context.Context) { o.lateness.watch(ctx, now) },
	}
	if o.dir != "" {
		tasks = append(tasks, func(ctx context.Context) { o.stalls.watch(ctx, o.dir, now) })
	}
	o.stop = parallel.Start(context.Background(), tasks...)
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
		at := now()
		late, longest := o.lateness.drain(at)
		next := o.takeSample(at)
		interval := next.since(last)
		interval.Late, interval.LongestLate = late, longest
		interval.Unmeasured = next.counted && (o.hidden || interval.Wakeups == 0) // this process has just woken up, so the kernel doesn't count that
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
func (o *others) finish(f *around.Fidelity) {
	if o == nil || o.stop == nil {
		return
	}
	o.stop()
	f.Delays = &o.delays
	if o.elapsed < time.Second { // the kernel counts too coarsely for that
		return
	}
	f.AllCPU = o.all.Seconds() / o.elapsed.Seconds()
	f.OtherCPU = o.used.Seconds() / o.elapsed.Seconds()
	f.OtherCPUPeak = max(o.peak, f.OtherCPU)
	if o.hidden {
		f.OtherCPU = min(f.OtherCPU, o.background, o.backgroundCores())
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

func (o *others) takeSample(at time.Duration) sample {
	s := sample{at: at}
	if o.dir == "" && len(o.servers) == 0 && !o.hidden {
		return s
	}
	s.usage, s.counted = procs.ReadUsage()
	for _, pid := range o.servers {
		s.usage.Adopt(pid, os.Getpid())
	}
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
	return in
}

// besideRunning returns the measurement for a store that is already running at some endpoints.
func besideRunning(endpoints map[history.NodeID]string) *others {
	o, isLocal := &others{}, false
	for _, endpoint := range endpoints {
		address, err := netip.ParseAddrPort(strings.Replace(endpoint, "localhost:", "127.0.0.1:", 1))
		if err == nil && address.Addr().IsLoopback() || strings.HasPrefix(endpoint, "unix:") {
			isLocal, o.servers = true, append(o.servers, procs.Listening(address.Port())...)
		}
	}
	o.hidden = isLocal && len(o.servers) == 0
	if o.hidden {
		o.background = o.backgroundCores()
	}
	return o
}

// backgroundCores takes a moment to measure how many cores other processes use.
func (o *others) backgroundCores() float64 {
	const moment = 300 * time.Millisecond
	began, before := time.Now(), o.takeSample(0)
	_ = sleep.For(context.Background(), moment) // it can't fail
	in := o.takeSample(time.Since(began)).since(before)
	return in.Others.Seconds() / in.To.Seconds()
}
