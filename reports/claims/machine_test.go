package claims_test

import (
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/delay"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

const millisecond = time.Millisecond

func eachSecond(from, to int, in delay.Interval) *delay.Record {
	r := &delay.Record{Cores: 2}
	for second := from; second < to; second++ {
		in.From, in.To = time.Duration(second)*time.Second, time.Duration(second+1)*time.Second
		r.Add(in)
	}
	return r
}

// crowded returns a record in which other programs kept the run waiting for a share of some seconds.
func crowded(from, to int, share float64) *delay.Record {
	waited := time.Duration(share * float64(time.Second))
	return eachSecond(from, to, delay.Interval{Others: 2 * time.Second, Waited: waited, MemberWaited: waited, Wakeups: 10_000})
}

func diskStalled(from, to int) *delay.Record {
	return eachSecond(from, to, delay.Interval{Disk: time.Second, LongestSync: time.Duration(to-from) * time.Second})
}

// puts returns an open loop of 100 puts a second, from 1 s to 31 s. Those that take over 2 s time out.
func puts(took func(due time.Duration) time.Duration) *latency.Recording {
	return putsTimingOut(2*time.Second, took)
}

func putsTimingOut(timeout time.Duration, took func(due time.Duration) time.Duration) *latency.Recording {
	return latency.Measure(historyOfPuts(timeout, took))
}

func historyOfPuts(timeout time.Duration, took func(due time.Duration) time.Duration) *history.History {
	h := &history.History{Meta: history.Meta{Open: true, LoadStart: time.Second, LoadEnd: 31 * time.Second}}
	for due := h.Meta.LoadStart; due < h.Meta.LoadEnd; due += 10 * millisecond {
		op := history.Op{ID: len(h.Ops), Process: history.Process(len(h.Ops)), Request: history.Request{Kind: history.Put}, Due: due, Call: due}
		op.Return = due + min(took(due), timeout)
		if took(due) <= timeout {
			op.Result.Outcome = history.OK
		}
		h.Ops = append(h.Ops, op)
	}
	return h
}

// stallingUntil returns latencies of 5 ms, except that nothing is served from 10 s on for a while.
func stallingUntil(end time.Duration) func(time.Duration) time.Duration {
	return func(due time.Duration) time.Duration {
		if due >= 10*time.Second && due < end {
			return end - due
		}
		return 5 * millisecond
	}
}

func TestTheMachineOnlyExcusesItsOwnDelay(t *testing.T) {
	steady := claims.Facts{Recording: puts(func(time.Duration) time.Duration { return 50 * millisecond })}
	stall := claims.Facts{Recording: puts(stallingUntil(12 * time.Second))}
	outage := claims.Facts{
		Recording:  puts(stallingUntil(18 * time.Second)),
		Recoveries: []claims.Recovery{{Fault: "kill n1", From: 5 * time.Second, FirstOK: 22 * time.Second}},
		Failovers:  []claims.Recovery{{Fault: "kill n1", From: 10 * time.Second, FirstOK: 4 * time.Second}},
		Gaps: func(claims.Claim) []claims.Recovery {
			return []claims.Recovery{{From: 10 * time.Second, FirstOK: 8 * time.Second}, {From: 25 * time.Second, FirstOK: 1500 * millisecond}}
		},
	}
	// From 10 s to 14 s, a queue grows by half a second each second. It then takes ten seconds to drain.
	backlog := claims.Facts{Recording: puts(func(due time.Duration) time.Duration {
		return 5*millisecond + max(0, min((due-10*time.Second)/2, (24*time.Second-due)/5))
	})}
	ownWrites := eachSecond(10, 12, delay.Interval{Disk: time.Second, LongestSync: 2 * time.Second, OwnBytes: 200e6, AllBytes: 220e6})
	ownWaits := eachSecond(0, 31, delay.Interval{
		Own: 1900 * millisecond, Others: 100 * millisecond, Waited: 10 * time.Second, MemberWaited: 3 * time.Second, Wakeups: 10_000,
	})
	step := claims.Facts{Recording: puts(func(due time.Duration) time.Duration {
		return 5*millisecond + min(due/(3*time.Second), 1)*500*millisecond
	})}
	twoStalls := claims.Facts{Recording: puts(func(due time.Duration) time.Duration {
		return max(stallingUntil(12*time.Second)(due), stallingUntil(12*time.Second)(due-10*time.Second))
	})}
	lags := putsTimingOut(time.Minute, stallingUntil(15*time.Second)).Latency(latency.All, latency.All, latency.Due)
	lagging := claims.Facts{Recording: steady.Recording, WatchLag: lags}
	quickErrors := claims.Facts{Recording: putsTimingOut(millisecond, func(time.Duration) time.Duration { return time.Hour })}
	slowWakeups := eachSecond(0, 31, delay.Interval{Others: 2 * time.Second, Waited: 3 * time.Second, MemberWaited: time.Second, Wakeups: 10_000})
	// The threads' waits add up to more than a second each second, but no member waits for a third of it.
	manyThreads := eachSecond(0, 31, delay.Interval{Others: 2 * time.Second, Waited: 1400 * millisecond, MemberWaited: 300 * millisecond, Wakeups: 1500})
	paused := eachSecond(10, 12, delay.Interval{Late: time.Second, LongestLate: 2 * time.Second})
	jitter := eachSecond(0, 31, delay.Interval{Late: 20 * millisecond, LongestLate: 5 * millisecond})
	hiccups := eachSecond(0, 31, delay.Interval{Disk: 2 * millisecond, LongestSync: millisecond})
	for name, test := range map[string]struct {
		facts  claims.Facts
		delays *delay.Record
		expr   string
		excuse string // "" = the claim is missed
	}{
		"a recovery on a busy runner":        {outage, crowded(0, 31, .3), "recovery.max < 10s", ""},
		"a recovery without CPU time":        {outage, crowded(0, 31, .8), "recovery.max < 10s", "other programs used 2.0 cores"},
		"a busy time before the failover":    {outage, crowded(0, 10, 1), "failover.max < 2s", ""},
		"a busy time during the failover":    {outage, crowded(10, 13, 1), "failover.max < 2s", "other programs"},
		"a disk stall before the gap":        {outage, diskStalled(1, 9), "write_gap.max < 2s", ""},
		"a disk stall during the gap":        {outage, diskStalled(10, 18), "write_gap.max < 2s", "its disk stalled for 8"},
		"a second gap without a stall":       {outage, diskStalled(10, 18), "write_gap.max < 1s", ""},
		"a second shortfall without a stall": {twoStalls, diskStalled(10, 12), "sustained >= 100/s", ""},
		"a lasting step, slightly delayed":   {step, crowded(0, 31, .03), "p50 < 100ms", ""},
		"quick errors beside hiccups":        {quickErrors, hiccups, "error_rate < 1%", ""},
		"timeouts on a busy runner":          {outage, crowded(0, 31, .8), "error_rate < 1%", ""},
		"timeouts during a disk stall":       {outage, diskStalled(10, 18), "error_rate < 1%", "its disk stalled"},
		"an outage on a busy runner":         {outage, crowded(0, 31, .1), "sustained >= 100/s", ""},
		"a slow store, slightly delayed":     {steady, crowded(0, 31, .1), "p50 < 25ms", ""},
		"a slow store, heavily delayed":      {steady, slowWakeups, "p50 < 25ms", "other programs"},
		"a slow network on a busy machine":   {steady, crowded(0, 31, .8), "p50 < 10ms", ""},
		"a slow store, delayed at times":     {steady, crowded(5, 10, 1), "p50 < 25ms", ""},
		"a store that waits for itself":      {steady, ownWaits, "p50 < 25ms", ""},
		"a slow store beside a disk stall":   {steady, diskStalled(10, 12), "p99 < 25ms", ""},
		"a stall that the disk has caused":   {stall, diskStalled(10, 12), "max < 25ms", "its disk stalled for 2"},
		"a pause of Whitewater":              {stall, paused, "max < 25ms", "Whitewater got no CPU time for 2"},
		"a second stall without a pause":     {twoStalls, paused, "max < 25ms", ""},
		"a stall beside short pauses":        {stall, jitter, "max < 1s", ""},
		"a stall beyond the measured waits":  {stall, manyThreads, "max < 300ms", ""},
		"a stall within the measured waits":  {stall, manyThreads, "max < 1.5s", "other programs"},
		"a watch beyond the measured waits":  {lagging, manyThreads, "watch.lag.p99 < 1s", ""},
		"a stall at another time":            {stall, diskStalled(20, 22), "max < 25ms", ""},
		"a stall by the store's own writes":  {stall, ownWrites, "max < 25ms", ""},
		"a shortfall during a disk stall":    {stall, diskStalled(10, 12), "sustained >= 100/s", "its disk stalled"},
		"a shortfall at another time":        {stall, diskStalled(20, 22), "sustained >= 100/s", ""},
		"a backlog that outlasts its cause":  {backlog, crowded(10, 14, .5), "max < 500ms", "other programs"},
		"a backlog before the delay":         {backlog, crowded(25, 29, .5), "max < 500ms", ""},
	} {
		if idle := judge(t, test.expr, test.facts); idle.Verdict != claims.Missed {
			t.Errorf("%s: on an idle machine, %s is %s: %s", name, test.expr, idle.Verdict, idle.Why)
		}
		test.facts.Delays = test.delays
		j := judge(t, test.expr, test.facts)
		if (j.Verdict == claims.Missed) != (test.excuse == "") || j.Busy != (test.excuse != "") || !strings.Contains(j.Why, test.excuse) {
			t.Errorf("%s: %s is %s: %s", name, test.expr, j.Verdict, j.Why)
		}
	}
}

func TestALateGeneratorOnlyExcusesItsOwnDelay(t *testing.T) {
	for _, test := range []struct {
		expr string
		late time.Duration
		want claims.Verdict
	}{
		{"p99 < 25ms", 10100 * time.Microsecond, claims.Missed}, {"p99 < 25ms", 40 * millisecond, claims.Inconclusive},
		{"failover.max < 2s", 20 * millisecond, claims.Missed}, {"failover.max < 2s", 3 * time.Second, claims.Inconclusive},
	} {
		h := historyOfPuts(time.Minute, func(time.Duration) time.Duration { return max(50*millisecond, test.late) })
		h.Meta.MostClients = 1000
		for i := range h.Ops {
			h.Ops[i].Call += test.late
		}
		facts := claims.Facts{Recording: latency.Measure(h), Failovers: []claims.Recovery{{Fault: "kill n1", FirstOK: 4 * time.Second}}}
		if j := judge(t, test.expr, facts); j.Verdict != test.want || j.Busy {
			t.Errorf("%s with requests that leave %v late: %s, %s", test.expr, test.late, j.Verdict, j.Why)
		}
	}
}

// Other operations or members may go on, so that the load as a whole has no gap.
func TestAnOutageOfTheClaimsOperationsIsAMeasurement(t *testing.T) {
	stalled := putsTimingOut(time.Minute, stallingUntil(15*time.Second))
	facts := claims.Facts{
		Recording: stalled,
		OfMember:  func(latency.Window) *latency.Recording { return stalled },
		Gaps:      gapOf(10 * millisecond),
	}
	for expr, want := range map[string]claims.Verdict{"write.p95 < 2s": claims.Missed, "mean{n1} < 100ms": claims.Missed, "p50{n1} < 10ms": claims.Met} {
		if j := judge(t, expr, facts); j.Verdict != want {
			t.Errorf("%s is %s at %s: %s", expr, j.Verdict, j.ShowValue(), j.Why)
		}
	}
}

// One stall makes the confidence interval wide, but it has happened.
func TestAnOutageIsAMeasurement(t *testing.T) {
	facts := claims.Facts{
		Recording: putsTimingOut(time.Minute, stallingUntil(15*time.Second)),
		Gaps:      gapOf(5 * time.Second),
	}
	for expr, want := range map[string]claims.Verdict{"p95 < 2s": claims.Missed, "mean < 100ms": claims.Missed, "p50 < 10ms": claims.Met} {
		if j := judge(t, expr, facts); j.Verdict != want {
			t.Errorf("%s is %s at %s: %s", expr, j.Verdict, j.ShowValue(), j.Why)
		}
	}
}
