package checker

import (
	"context"
	"encoding/json"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

func checker(check check.Func) Checker { return Checker{Name: "probe", Check: check} }

var small = Limits{Timeout: time.Minute, MemoryBytes: 1 << 40}

// A checker that panics proves nothing of the store, and says that it is itself to blame.
func TestPanicIsABugOfOurs(t *testing.T) {
	res := judge(context.Background(), checker(func(context.Context, *history.History, Limits) Result { panic("boom") }), &history.History{}, small)
	if res.Verdict != Unknown || !strings.HasPrefix(res.Bug, "panic: boom\n") || res.Checker != "probe" {
		t.Errorf("got %+v", res)
	}
}

// Whatever a checker concludes, a failed re-check of its evidence takes the verdict back.
func TestBugIsNoVerdict(t *testing.T) {
	res := judge(context.Background(), checker(func(context.Context, *history.History, Limits) Result {
		return Result{Verdict: Fail, Bug: "the certificate failed verification"}
	}), &history.History{}, small)
	if res.Verdict != Unknown {
		t.Errorf("got %v", res.Verdict)
	}
}

// waits ends when it is told to, and says why it was.
func waits(ctx context.Context, _ *history.History, _ Limits) Result {
	<-ctx.Done()
	return Result{Why: verdict.Stopped(ctx)}
}

func TestLimits(t *testing.T) {
	lim := small
	lim.Timeout = time.Millisecond
	if res := judge(context.Background(), checker(waits), &history.History{}, lim); res.Why != "the time limit of 1ms was reached" {
		t.Errorf("time: got %q", res.Why)
	}
	lim = small
	lim.MemoryBytes = 1
	if res := judge(context.Background(), checker(waits), &history.History{}, lim); res.Why != "the memory limit of 1 was reached" || !res.Reached("the memory limit") {
		t.Errorf("memory: got %q", res.Why)
	}
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	if res := judge(ctx, checker(waits), &history.History{}, small); res.Verdict != Unknown || res.Why != "context canceled" {
		t.Errorf("cancelled: got %q", res.Why)
	}
}

// A check that a limit has ended must not pass if the user accepts the violations that it had found by then.
func TestViolationRemembersLimit(t *testing.T) {
	lim := small
	lim.Timeout = time.Millisecond
	res := judge(t.Context(), checker(func(ctx context.Context, _ *history.History, _ Limits) Result {
		<-ctx.Done()
		return Result{Verdict: Fail}
	}), &history.History{}, lim)
	if res.Verdict != Fail || res.Undecided != "the time limit of 1ms was reached" {
		t.Errorf("got %+v", res)
	}
}

// Checks that fit into memory one after another, but not side by side, pass: the one that reached the limit runs again alone.
// What earlier checks left behind doesn't count against it either.
func TestMemoryIsNotShared(t *testing.T) {
	if runtime.GOMAXPROCS(0) == 1 {
		tier.Lacks(t, "two processors, to run two checks at once")
	}
	var calls atomic.Int32
	together, full := make(chan struct{}), make(chan struct{})
	closeFull := sync.OnceFunc(func() { close(full) })
	large := checker(func(ctx context.Context, _ *history.History, _ Limits) Result {
		switch calls.Add(1) {
		case 1:
			<-together
		case 2:
			close(together)
		}
		needed := make([]byte, 80<<20)
		defer runtime.KeepAlive(needed)
		select {
		case <-ctx.Done():
			closeFull()
			return Result{Why: verdict.Stopped(ctx)}
		case <-full:
			return Result{Verdict: Pass}
		}
	})
	runtime.GC()
	lim := Limits{Timeout: time.Minute, MemoryBytes: verdict.HeapBytes() + 128<<20}.Sharing()
	for _, res := range judgeAll(t.Context(), []Checker{large, large}, &history.History{}, lim) {
		if res.Verdict != Pass {
			t.Errorf("%v: %s", res.Verdict, res.Why)
		}
	}
	if calls.Load() < 3 {
		t.Error("no check ran again")
	}
}

// Garbage is collected sooner the larger the history, but never later than the user asked for, and as before afterwards.
func TestPace(t *testing.T) {
	now := func() int {
		percent := debug.SetGCPercent(100)
		debug.SetGCPercent(percent)
		return percent
	}
	defer debug.SetGCPercent(now())
	for _, c := range []struct {
		asked    int
		usedMiB  uint64
		expected int
	}{{100, 10, 100}, {100, 1024, 100}, {100, 2048, 50}, {100, 100_000, 33}, {400, 2048, 50}, {20, 2048, 20}, {-1, 2048, -1}} {
		debug.SetGCPercent(c.asked)
		end := pace(c.usedMiB << 20)
		if got := now(); got != c.expected {
			t.Errorf("%d MiB, GOGC=%d: %d, want %d", c.usedMiB, c.asked, got, c.expected)
		}
		if end(); now() != c.asked {
			t.Errorf("%d MiB, GOGC=%d: %d afterwards", c.usedMiB, c.asked, now())
		}
	}
}

func TestDetailsAreBounded(t *testing.T) {
	res := judge(context.Background(), checker(func(context.Context, *history.History, Limits) Result {
		return Result{Details: strings.Split(strings.Repeat("line\n", 99)+"line", "\n")}
	}), &history.History{}, small)
	if n := len(res.Details); n != verdict.Lines || res.Details[n-1] != "… and 51 more" {
		t.Errorf("%d lines, the last %q", n, res.Details[n-1])
	}
}

// A misspelt check is never a passed one.
func TestUnknownName(t *testing.T) {
	res := Judge(context.Background(), &history.History{}, []string{"linearisable"}, Limits{})
	if len(res) != 1 || res[0].Verdict != Unknown || !strings.HasPrefix(res[0].Why, `unknown check "linearisable"; allowed: linearizable, durable, `) {
		t.Errorf("got %+v", res)
	}
}

func TestJudgeRunsAllOnNothing(t *testing.T) {
	for _, res := range Judge(context.Background(), &history.History{}, nil, Limits{}) {
		if res.Verdict != Skipped || res.Checker == "" || res.Why == "" || res.Bug != "" {
			t.Errorf("%s of an empty history: %v, %q %s", res.Checker, res.Verdict, res.Why, res.Bug)
		}
	}
}

func TestMalformedHistory(t *testing.T) {
	h := &history.History{Ops: []history.Op{{Call: 5, Return: 4}}}
	for _, res := range Judge(context.Background(), h, nil, Limits{}) {
		if res.Verdict != Unknown || !strings.HasPrefix(res.Why, "this is not a valid history: operation 0 returns before its call") {
			t.Errorf("%s: %v, %q", res.Checker, res.Verdict, res.Why)
		}
	}
}

func TestVerdictAsText(t *testing.T) {
	for v, want := range map[Verdict]string{Unknown: `"unknown"`, Pass: `"pass"`, Fail: `"fail"`, Skipped: `"skipped"`} {
		got, err := json.Marshal(v)
		var back Verdict
		if err2 := json.Unmarshal(got, &back); err != nil || err2 != nil || string(got) != want || back != v {
			t.Errorf("%d: %s, back %v (%v, %v)", v, got, back, err, err2)
		}
	}
	var v Verdict
	if err := json.Unmarshal([]byte(`"passed"`), &v); err == nil {
		t.Error("a word that is no verdict was taken for one")
	}
}

// A forgotten outcome or verdict proves nothing.
func TestZeroValuesAreUnknown(t *testing.T) {
	if outcome, result := (history.Result{}).Outcome, (Result{}).Verdict; outcome != history.Unknown || result != Unknown {
		t.Errorf("the zero values are %v and %v", outcome, result)
	}
}

func TestOverall(t *testing.T) {
	for _, c := range []struct {
		in   []Verdict
		want Verdict
	}{
		{nil, Unknown}, {[]Verdict{Skipped}, Unknown}, {[]Verdict{Pass, Skipped}, Pass}, {[]Verdict{Pass, Unknown}, Unknown},
		{[]Verdict{Pass, Unknown, Fail}, Fail}, {[]Verdict{Pass, Pass}, Pass},
	} {
		var results []Result
		for _, v := range c.in {
			results = append(results, Result{Verdict: v})
		}
		if got := Overall(results); got != c.want {
			t.Errorf("%v: %v, want %v", c.in, got, c.want)
		}
	}
}
