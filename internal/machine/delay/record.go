// Package delay says how long a machine kept a run waiting for a CPU or for the disk, and when.
package delay

import "time"

// Record has the intervals of a run in which the machine interfered, in order. A nil Record has none.
type Record struct {
	Cores     int        `json:"cores"`
	Intervals []Interval `json:"intervals"`
}

// Interval is what was measured in about one second. Its times are on the run's clock.
type Interval struct {
	From time.Duration `json:"from"`
	To   time.Duration `json:"to"`

	// Own is the CPU time of Whitewater and the members, and Others that of all other programs.
	Own    time.Duration `json:"own,omitempty"`
	Others time.Duration `json:"others,omitempty"`
	// Stolen is the time for which a hypervisor withheld CPUs that had work to do.
	Stolen time.Duration `json:"stolen,omitempty"`
	// Late is for how long Whitewater couldn't run, and LongestLate the longest such time; 0 = it may have been all of Late.
	Late        time.Duration `json:"frozen,omitempty"`
	LongestLate time.Duration `json:"longest_frozen,omitempty"`

	// Waited is how long all threads of the run were runnable without a CPU, in a total of Wakeups waits.
	Waited  time.Duration `json:"waited,omitempty"`
	Wakeups int64         `json:"wakeups,omitempty"`
	// MemberWaited is the same for the threads of the member that waited longest.
	MemberWaited time.Duration `json:"member_waited,omitempty"`
	// Unmeasured says that the members' waits aren't known, so the three figures above don't count. Release 0.6.0 has estimates in them.
	Unmeasured bool `json:"estimated,omitempty"`

	// Disk is how long the disk was stalled, and LongestSync the most by which one fsync was late.
	Disk        time.Duration `json:"disk,omitempty"`
	LongestSync time.Duration `json:"longest_sync,omitempty"`
	// OwnBytes is what the run read from and wrote to storage, and AllBytes what the whole machine did. The disk needs some
	// seconds for a burst, so each is at least half of the one before.
	OwnBytes int64 `json:"own_bytes,omitempty"`
	AllBytes int64 `json:"all_bytes,omitempty"`
}

const (
	// negligible is the share of an interval that the machine may take without being recorded. The kernel counts CPU time in ticks of 10 ms,
	// so other programs seem to use a little even if there are none.
	negligible = .02
	// maxIntervals bounds the size of a record. A run that needs more gets longer intervals.
	maxIntervals = 4096
)

// Add appends the next interval, unless the machine hardly interfered in it.
func (r *Record) Add(next Interval) {
	d := next.delay(r.Cores)
	if d.Stalled == 0 && next.Late == 0 && !next.Unmeasured && d.Share(d.Requests) < negligible {
		return
	}
	if r.Intervals = append(r.Intervals, next); len(r.Intervals) <= maxIntervals {
		return
	}
	// Only neighbors within this length are joined, so that old intervals don't grow longer than new ones.
	length := 4 * (next.To - r.Intervals[0].From) / maxIntervals
	joined := r.Intervals[:1]
	for _, in := range r.Intervals[1:] {
		if last := &joined[len(joined)-1]; in.To-last.From <= length {
			last.extend(in)
		} else {
			joined = append(joined, in)
		}
	}
	r.Intervals = joined
}

func (in *Interval) extend(next Interval) {
	in.To = next.To
	in.Own += next.Own
	in.Others += next.Others
	in.Stolen += next.Stolen
	in.Late += next.Late
	in.LongestLate = max(in.LongestLate, next.LongestLate)
	in.Waited += next.Waited
	in.Wakeups += next.Wakeups
	in.MemberWaited += next.MemberWaited
	in.Unmeasured = in.Unmeasured || next.Unmeasured
	in.Disk += next.Disk
	in.LongestSync = max(in.LongestSync, next.LongestSync)
	in.OwnBytes += next.OwnBytes
	in.AllBytes += next.AllBytes
}

// WithoutDisk returns the record for a run that never waits for the disk.
func (r *Record) WithoutDisk() *Record {
	if r == nil {
		return nil
	}
	without := &Record{Cores: r.Cores}
	for _, in := range r.Intervals {
		in.Disk, in.LongestSync = 0, 0
		without.Add(in)
	}
	return without
}

func scale(d time.Duration, factor float64) time.Duration { return time.Duration(float64(d) * factor) }
