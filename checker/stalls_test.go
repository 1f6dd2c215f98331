package checker

import (
	"fmt"
	"strings"
	"testing"
)

// stalledRun describes a run in real time whose requests all time out from 3 s on. Its functions get the second, and may be nil.
type stalledRun struct {
	status func(second int) string // a member's status after its time; default: healthy
	more   func(second int) string // further lines of the history
}

const healthyStatus = "up running leader=n1 term=2 rev=2"

// check returns the availability of the run, if its load ends at a given second.
func (r stalledRun) check(t *testing.T, end int) Result {
	var b strings.Builder
	fmt.Fprintf(&b, "meta nodes=(n1 n2 n3) election-timeout=1s load-start=1s load-end=%ds\n", end)
	b.WriteString("p0 n1 [1s 1.1s] put x 0 -> ok rev=2\n")
	for second := 3; second < end; second++ {
		fmt.Fprintf(&b, "p%d n1 [%ds %ds] put x %d -> unknown deadline exceeded\n", second, second, second+1, second)
		status := healthyStatus
		if r.status != nil {
			status = r.status(second)
		}
		for _, node := range []string{"n1", "n2", "n3"} {
			fmt.Fprintf(&b, "status %s [%ds] %s\n", node, second, status)
		}
		if r.more != nil {
			b.WriteString(r.more(second))
		}
	}
	return Judge(t.Context(), parse(t, b.String()), []string{"availability"}, Limits{})[0]
}

// statusFrom returns statuses that are healthy until a second, and then follow a format, in which # stands for the second.
func statusFrom(first int, format string) func(int) string {
	return func(second int) string {
		if second < first {
			return healthyStatus
		}
		return strings.ReplaceAll(format, "#", fmt.Sprint(second))
	}
}

// lineAt returns a line for one second.
func lineAt(at int, line string) func(int) string {
	return func(second int) string {
		if second != at {
			return ""
		}
		return line + "\n"
	}
}

// slowSyncAt returns statuses of which one reports an fsync of more than 8 s.
func slowSyncAt(at int, took string) func(int) string {
	return func(second int) string {
		if second != at {
			return healthyStatus
		}
		return fmt.Sprintf("%s usage=(%ds %ds 0 0 0s 0 (0 0 0 0 0 0 0 0 0 0 0 0 0 0 1) %s () 0s)", healthyStatus, at-1, at, took)
	}
}

// readsUntil returns successful reads on n2 until a second.
func readsUntil(last int) func(int) string {
	return func(second int) string {
		if second > last {
			return ""
		}
		return fmt.Sprintf("p1 n2 [%ds %d.1s] get x -> 0 mod=2 rev=2\n", second, second)
	}
}

// Once a stall is a violation, nothing that happens later excuses it.
func TestLateEvidenceExcusesNoStall(t *testing.T) {
	for name, run := range map[string]stalledRun{
		"the revision rises":         {status: statusFrom(50, "up running leader=n1 term=2 rev=#")},
		"elections begin":            {status: statusFrom(30, "up running term=# rev=2")},
		"an alarm is raised":         {status: statusFrom(50, healthyStatus+` errors=("memberID:1 alarm:NOSPACE")`)},
		"the store becomes large":    {status: statusFrom(50, healthyStatus+" db=100000000")},
		"the machine becomes busy":   {status: statusFrom(50, healthyStatus+" late=300ms")},
		"the members fall silent":    {status: statusFrom(40, "down running")},
		"an fsync is slow":           {status: slowSyncAt(60, "9s")},
		"a request is sent late":     {more: lineAt(60, "p0 n1 [60s 61s due=55s] put y 1 -> unknown deadline exceeded")},
		"the leader is slowed":       {more: lineAt(50, "fault 0 [50s 50s 200s 200s] delay n1 nodes=(n1) effects=(slows) took-effect")},
		"one member, a busy machine": {more: readsUntil(1000), status: statusFrom(50, healthyStatus+" late=300ms")},
		"one member, then all":       {more: readsUntil(45), status: statusFrom(46, "up running leader=n1 term=2 rev=#")},
	} {
		t.Run(name, func(t *testing.T) {
			for _, end := range []int{36, 42, 55, 70, 110} {
				if got := run.check(t, end); got.Verdict != Fail {
					t.Errorf("after %d s: %v", end, said(got))
				}
			}
		})
	}
}

// Evidence about the first part of a stall still excuses it, even if it is only reported later.
func TestEarlyEvidenceExcusesAStall(t *testing.T) {
	for name, test := range map[string]struct {
		run    stalledRun
		end    int
		excuse string
	}{
		"the revision rises just in time":  {stalledRun{status: statusFrom(23, "up running leader=n1 term=2 rev=#")}, 110, "overloaded"},
		"elections fail for a while":       {stalledRun{status: statusFrom(20, "up running term=# rev=2")}, 42, "split-votes"},
		"the machine becomes busy in time": {stalledRun{status: statusFrom(20, healthyStatus+" late=300ms")}, 110, "busy-machine"},
		"a slow fsync ends soon after":     {stalledRun{status: slowSyncAt(30, "9s")}, 110, "busy-machine"},
		"one fsync lasts all the time":     {stalledRun{status: slowSyncAt(60, "57s")}, 70, "busy-machine"},
		"a request is late all the time":   {stalledRun{more: lineAt(60, "p0 n1 [60s 61s due=5s] put y 1 -> unknown deadline exceeded")}, 70, "busy-machine"},
	} {
		t.Run(name, func(t *testing.T) {
			got := test.run.check(t, test.end)
			if got.Verdict != Unknown || len(got.Excused) != 1 || got.Excused[0].Name != test.excuse || got.Excused[0].Findings != 1 {
				t.Errorf("got %v, want the excuse %s once", said(got), test.excuse)
			}
		})
	}
}

// After a storm, a stall of writes remains a violation if reads stop later, too.
func TestLateStallOfReadsExcusesNoStallOfWrites(t *testing.T) {
	run := stalledRun{
		status: statusFrom(30, "up running leader=n1 term=2 rev=#"),
		more: func(second int) string {
			return lineAt(3, "fault 0 [1.2s 1.2s 2s 2s] storm all nodes=(n1 n2 n3) effects=(storms) took-effect")(second) + readsUntil(28)(second)
		},
	}
	for _, end := range []int{28, 70} {
		if got := run.check(t, end); got.Verdict != Fail || !strings.Contains(got.Why, "no write succeeded") {
			t.Errorf("after %d s: %v", end, said(got))
		}
	}
}

// After a storm, an outage that is excused doesn't hide a later stall of writes.
func TestAnExcusedStallHidesNoLaterOne(t *testing.T) {
	run := stalledRun{
		status: func(second int) string {
			return fmt.Sprintf("up running leader=n1 term=2 rev=%d", min(second, 40)) // the store is merely overloaded at first
		},
		more: func(second int) string {
			lines := lineAt(3, "fault 0 [1.2s 1.2s 2s 2s] storm all nodes=(n1 n2 n3) effects=(storms) took-effect")(second)
			if second >= 40 {
				lines += lineAt(40, "p0 n1 [40s 40.1s] put x 0 -> ok rev=2")(second) + readsUntil(1000)(second)
			}
			return lines
		},
	}
	if got := run.check(t, 39); got.Verdict != Unknown {
		t.Errorf("the first outage: %v", said(got))
	}
	if got := run.check(t, 100); got.Verdict != Fail || !strings.Contains(got.Why, "no write succeeded") {
		t.Errorf("both outages: %v", said(got))
	}
}
