package nemesis

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// PlanOptions describe a random schedule. Zeros mean defaults.
type PlanOptions struct {
	Faults   []string // names of faults; each is used once before any is repeated
	Duration time.Duration
	Nodes    int
	Proxies  bool          // there are proxies between clients and members, which faults may hit, too
	Interval time.Duration // average time from the start of a fault to the start of the next; 0 = DefaultInterval
	Quiet    time.Duration // before the first fault
	// Length of a fault, and of the time without faults after it; 0 = a share of the interval.
	HoldMin, HoldMax time.Duration
	GapMin, GapMax   time.Duration
	// Around are planned steps. Random faults use only the time between them.
	Around Schedule
}

// DefaultInterval allows for an election and acknowledged writes during a fault, at etcd's default election timeout of 1 s,
// and for five faults in 30 s.
const DefaultInterval = 5 * time.Second

// defaultFaults are the faults of a random schedule.
var defaultFaults = []string{"kill", "pause", "partition"}

const (
	tail     = 1500 * time.Millisecond // without faults at the end, for the last recovery
	shortest = time.Millisecond        // length of a fault, which limits their number
)

func (o PlanOptions) filled() PlanOptions {
	o.Interval = cmp.Or(o.Interval, DefaultInterval)
	o.Quiet = cmp.Or(o.Quiet, min(o.Interval*3/10, o.Duration/5))
	if o.HoldMax > 0 {
		o.HoldMin = cmp.Or(o.HoldMin, min(o.HoldMax, o.Interval*50/100))
	}
	o.HoldMin = cmp.Or(o.HoldMin, max(o.Interval*50/100, shortest))
	o.HoldMax = cmp.Or(o.HoldMax, max(o.HoldMin, o.Interval*76/100))
	o.GapMin = cmp.Or(o.GapMin, o.Interval*24/100)
	o.GapMax = cmp.Or(o.GapMax, max(o.GapMin, o.Interval*36/100))
	if len(o.Faults) == 0 {
		o.Faults = defaultFaults
	}
	return o
}

// Plan draws a random schedule of faults that don't overlap. Most hit the leader. Faults that need more nodes are left out.
// The same options and random numbers give the same schedule.
func Plan(rng *rand.Rand, opts PlanOptions) Schedule {
	o := opts.filled()
	var kinds []string
	for _, name := range o.Faults {
		if f, err := Find(name); err == nil && o.Nodes >= f.Least {
			kinds = append(kinds, name)
		}
	}
	if len(kinds) == 0 {
		return nil
	}
	var s Schedule
	var round []int
	at, end := o.Quiet, o.Duration-min(tail, o.Duration/10)
	for {
		free, next := o.free(at, end)
		hold := min(span(rng, o.HoldMin, o.HoldMax), free)
		if hold < o.HoldMin && next == 0 {
			return s
		}
		if hold < o.HoldMin {
			at = next
			continue
		}
		if len(round) == 0 {
			round = rng.Perm(len(kinds))
		}
		kind := kinds[round[0]]
		round = round[1:]
		c := draw(rng, kind, o)
		s = append(s, Step{At: at, For: hold, Fault: kind, Target: c.target, Shape: c.shape})
		f, _ := Find(kind)
		at += hold + f.heals + span(rng, o.GapMin, o.GapMax)
	}
}

// free returns the maximum length of a random fault that starts at this time: until the end, or until a gap before the next
// planned step. next is the time to continue after that step; 0 = no further step.
func (o PlanOptions) free(at, end time.Duration) (free, next time.Duration) {
	for _, step := range o.Around.Sorted() {
		if after := step.At + step.For + o.GapMin; at < after {
			if before := step.At - o.GapMin; before < end {
				return before - at, after
			}
		}
	}
	return end - at, 0
}

// span draws a time, rounded to tenths of a second if possible, so that schedules are easy to read.
func span(rng *rand.Rand, low, high time.Duration) time.Duration {
	const grain = 100 * time.Millisecond
	d := low + time.Duration(rng.Int64N(int64(max(high-low, 0))+1))
	return max(d.Truncate(grain), low)
}

// choice is a target and shape of a random fault. Most faults hit the leader: requests that wait at a leader while
// another is elected are the most likely to get a wrong answer.
type choice struct {
	weight, least int // least = minimum number of nodes
	target        Target
	shape         string
}

func draw(rng *rand.Rand, kind string, o PlanOptions) choice {
	f, _ := Find(kind)
	choices := f.draws
	if len(choices) == 0 {
		choices = []choice{{weight: 1, least: 1, target: f.target("")}}
	}
	var possible []choice
	sum := 0
	for _, c := range choices {
		if o.Nodes >= c.least {
			possible = append(possible, c)
			sum += c.weight
		}
	}
	if o.Proxies && !f.Needs(Links, Admin, Disks, Files) {
		possible = append(possible, choice{weight: sum, target: oneProxy, shape: choices[0].shape}) // every second time
		sum *= 2
	}
	n := rng.IntN(sum)
	for _, c := range possible {
		if n -= c.weight; n < 0 {
			return c
		}
	}
	return possible[0]
}

// Draw returns a step of a fault with a target and a shape as random schedules have them, and the usual time that its healing takes.
func (f *Fault) Draw(rng *rand.Rand, nodes int) (step Step, healing time.Duration) {
	c := draw(rng, f.Name, PlanOptions{Nodes: nodes})
	return Step{Fault: f.Name, Target: c.target, Shape: c.shape}, f.heals
}

// Variety returns how many different sets of effects the steps have that Draw returns for so many nodes; 0 = the fault needs more.
func (f *Fault) Variety(nodes int) int {
	if f.Least > nodes {
		return 0
	}
	var sets [][]history.Effect
	for _, c := range f.draws {
		effects := f.Effects(c.shape)
		if c.least <= nodes && !slices.ContainsFunc(sets, func(set []history.Effect) bool { return slices.Equal(set, effects) }) {
			sets = append(sets, effects)
		}
	}
	return max(1, len(sets))
}
