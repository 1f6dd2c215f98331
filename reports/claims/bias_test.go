package claims_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/delay"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

func lateAt(second int, pause time.Duration) *delay.Record {
	return eachSecond(second, second+1, delay.Interval{Late: pause, LongestLate: pause})
}

// pausedAtFive returns puts of 5 ms. Those that are due during a pause at 5 s are sent at its end, and then take another time.
func pausedAtFive(pause, took time.Duration) *latency.Recording {
	h := historyOfPuts(time.Minute, func(time.Duration) time.Duration { return 5 * millisecond })
	h.Meta.MostClients = 1000
	for i := range h.Ops {
		if op, end := &h.Ops[i], 5*time.Second+pause; op.Due >= 5*time.Second && op.Due < end {
			op.Call, op.Return = end, end+took
		}
	}
	return latency.Measure(h)
}

func TestABiasOnlyExplainsWhatItCan(t *testing.T) {
	const missed, inconclusive = claims.Missed, claims.Inconclusive
	steady := pausedAtFive(0, 0)
	failover := []claims.Recovery{{Fault: "kill n1", From: 20 * time.Second, FirstOK: 1500 * millisecond, Uncertain: true, AtLeast: time.Second}}
	uneven := puts(func(due time.Duration) time.Duration { return millisecond + due%(20*millisecond)/2 })
	for name, test := range map[string]struct {
		facts claims.Facts
		expr  string
		want  claims.Verdict
		why   string
	}{
		"a pause counts from a time's lower bound": {
			claims.Facts{Recording: steady, Failovers: failover, LongestPause: 100 * millisecond}, "failover.max < 950ms", inconclusive, "lateness",
		},
		"polling isn't the machine's doing": {
			claims.Facts{Recording: steady, Failovers: failover, Delays: lateAt(20, 2*millisecond)}, "failover.max < 1.2s", inconclusive, "may have taken only",
		},
		"a pause at another time": {
			claims.Facts{Recording: pausedAtFive(600*millisecond, millisecond), Failovers: failover, Delays: lateAt(5, 600*millisecond)},
			"failover.max < 900ms", missed, "",
		},
		"a pause counts once": {
			claims.Facts{Recording: pausedAtFive(200*millisecond, 300*millisecond), Delays: lateAt(5, 200*millisecond)}, "max < 150ms", missed, "",
		},
		"a short pause hardly adds to a deviation": {
			claims.Facts{Recording: uneven, Delays: lateAt(5, 3*millisecond)}, "stddev < 500us", missed, "",
		},
		"a crowded machine explains any latency": {
			claims.Facts{Recording: steady, Crowded: "a build"}, "p50 < 1us", inconclusive, "a build",
		},
		"but not a failover that never happens": {
			claims.Facts{Recording: steady, Crowded: "a build", Failovers: []claims.Recovery{{FirstOK: -1}}}, "failover.max < 1s", missed, "",
		},
	} {
		if j := judge(t, test.expr, test.facts); j.Verdict != test.want || !strings.Contains(j.Why, test.why) {
			t.Errorf("%s: %s is %s at %s: %s", name, test.expr, j.Verdict, j.ShowValue(), j.Why)
		}
	}
}

func TestNeitherThePlanNorErrorsMeetAnUntestedClaim(t *testing.T) {
	h := historyOfPuts(time.Minute, func(time.Duration) time.Duration { return 5 * millisecond })
	facts := claims.Facts{
		Recording: latency.Measure(h),
		Part:      func(from, to time.Duration) *latency.Recording { return measurePart(h, from, to) },
		Planned:   func(_ string, from, to time.Duration) float64 { return 101 * (to - from).Seconds() },
	}
	for expr, want := range map[string]claims.Verdict{"rate{10s..30s} >= 101/s": claims.Met, "rate{10s..60s} >= 101/s": claims.Inconclusive} {
		if j := judge(t, expr, facts); j.Verdict != want {
			t.Errorf("%s is %s: %s", expr, j.Verdict, j.Why)
		}
	}
	for i := 0; i < len(h.Ops); i += 10 {
		h.Ops[i].Result.Outcome = history.Fail
	}
	if j := judge(t, "sustained < 500/s", claims.Facts{Recording: latency.Measure(h)}); j.Verdict != claims.Inconclusive {
		t.Errorf("%s is %s: %s", j.Expr, j.Verdict, j.Why)
	}
}

// The claim allows 30 of the 3,000 puts to be slow or rejected, and all of them are slow.
func TestOnlyRejectionsMissAPercentileOnACrowdedMachine(t *testing.T) {
	for rejected, want := range map[int]claims.Verdict{0: claims.Inconclusive, 18: claims.Inconclusive, 300: claims.Missed} {
		h := historyOfPuts(time.Minute, func(time.Duration) time.Duration { return 50 * millisecond })
		for i := range rejected {
			h.Ops[10*i].Result.Outcome = history.Fail
		}
		if j := judge(t, "p99 < 20ms", claims.Facts{Recording: latency.Measure(h), Crowded: "a build"}); j.Verdict != want {
			t.Errorf("with %d rejections, the claim is %s: %s", rejected, j.Verdict, j.Why)
		}
	}
}

func TestTimeoutsInOurOwnPauseMissNoAvailability(t *testing.T) {
	facts := claims.Facts{Delays: eachSecond(10, 13, delay.Interval{Late: time.Second, LongestLate: 3 * time.Second})}
	for timeouts := range time.Duration(20) {
		facts.Recording = puts(stallingUntil(12*time.Second + (timeouts+1)*10*millisecond))
		for _, expr := range []string{"availability == 100%", "availability >= 100%", "error_rate == 0%"} {
			if j := judge(t, expr, facts); j.Verdict != claims.Inconclusive {
				t.Errorf("%s is %s at %s", expr, j.Verdict, j.ShowValue())
			}
		}
	}
}

// An overloaded store serves 100 puts a second, except for 60 in the first and in the last second.
func TestAFavorableStretchSustainsNoRate(t *testing.T) {
	h := &history.History{Meta: history.Meta{Open: true, LoadEnd: 20 * time.Second, Unsent: slices.Repeat([]int64{100}, 20)}}
	for due := time.Duration(0); due < h.Meta.LoadEnd; due += 10 * millisecond {
		if isEdge := due < 400*millisecond || due >= 19600*millisecond; !isEdge {
			h.Ops = append(h.Ops, history.Op{ID: len(h.Ops), Due: due, Call: due, Return: due + millisecond, Result: history.Result{Outcome: history.OK}})
		}
	}
	for expr, want := range map[string]claims.Verdict{"sustained >= 95/s": claims.Met, "sustained >= 99/s": claims.Inconclusive, "sustained >= 110/s": claims.Missed} {
		if j := judge(t, expr, claims.Facts{Recording: latency.Measure(h)}); j.Verdict != want {
			t.Errorf("%s is %s at %s: %s", expr, j.Verdict, j.ShowValue(), j.Why)
		}
	}
}

// measurePart measures the load between two times, counted from its start, as if it had lasted only then.
func measurePart(h *history.History, from, to time.Duration) *latency.Recording {
	window := latency.Window{From: from, To: to}
	m := latency.NewMeter(h.Stream(), window)
	m.Add(h.Piece())
	return m.Recording(window)
}
