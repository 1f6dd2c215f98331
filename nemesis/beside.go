package nemesis

import (
	"math/rand/v2"
	"slices"
	"time"
)

const (
	// routineHold is the planned length of routine work, which ends by itself.
	routineHold = 100 * time.Millisecond
	// routinePatience is how long it may take. Without a majority, most of it can't succeed.
	routinePatience = 5 * time.Second
)

// routine reports whether operators do this to a healthy cluster, so that it can go on beside other faults.
func (f *Fault) routine() bool {
	return len(f.Levers) > 0 && !slices.ContainsFunc(f.Levers, func(l Lever) bool { return l != Admin })
}

// RoutineNames lists the faults that can go on beside others.
func RoutineNames() (names []string) { return namesOf(func(f Fault) bool { return f.routine() }) }

// PlanBeside draws routine work that goes on beside a schedule: on average, one step in every interval.
func PlanBeside(rng *rand.Rand, work []string, interval, length time.Duration) (s Schedule) {
	least := max(interval/2, routineHold)
	for at := least; len(work) > 0 && at < length-tail; at += span(rng, least, 3*least) {
		s = append(s, Step{At: at, For: routineHold, Fault: work[rng.IntN(len(work))], Beside: true})
	}
	return s
}

// Faults is the number of steps without routine work. A storm counts as one.
func (s Schedule) Faults() (n int) {
	for _, step := range s {
		if !step.Beside && !step.Storm {
			n++
		}
	}
	if s.HasStorm() {
		n++
	}
	return n
}

// With adds routine work to a schedule, except where it would interfere with a fault.
func (s Schedule) With(work Schedule) Schedule {
	all := slices.Clone(s)
	for _, step := range work {
		if !slices.ContainsFunc(s, func(f Step) bool {
			return f.At < step.At+step.For && step.At < f.At+f.For && clash(f, step) != ""
		}) {
			all = append(all, step)
		}
	}
	return all.Sorted()
}
