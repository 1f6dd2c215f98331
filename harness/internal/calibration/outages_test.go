package calibration

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Every figure about faults is true or marked, in the result and in every file. No claim on recovery that is 10 % off its limit is
// judged wrongly.
func TestOutages(t *testing.T) {
	cases := tier.Rounds(t, 80, 1000)
	var marked, stated, decided, failed int
	for number := range cases {
		c := drawOutages(uint64(number + 1))
		sum, served := c.run(t)
		wrong, isMarked := c.wrongRecoveries(t, sum)
		wrong = append(wrong, c.wrongPhases(sum.Latency)...)
		wrong = append(wrong, c.wrongSilence(t, sum, served)...)
		wrong = append(wrong, wrongFiles(t, sum, served)...)
		if isMarked {
			marked++
		}
		if isMarked && c.clients == 0 && c.rate >= 100 && !c.poisson {
			wrong = append(wrong, "the recovery is marked, although writes were sent all the time")
		}
		for _, claim := range sum.Claims {
			stated++
			if claim.Verdict == claims.Inconclusive {
				continue
			}
			decided++
			if (claim.Verdict == claims.Met) != claim.Holds(float64(c.longestRecovery())) {
				wrong = append(wrong, fmt.Sprintf("%s is %s at %s: %s", claim.Expr, claim.Verdict, claim.ShowValue(), claim.Why))
			}
		}
		if wrong != nil {
			failed++
			t.Errorf("case %+v\n%s", c, strings.Join(wrong, "\n"))
		}
	}
	t.Logf("%d cases, of which %d were wrong and %d marked; %d of %d claims were decided", cases, failed, marked, decided, stated)
	if decided < stated*3/5 {
		t.Error("most claims should be decided")
	}
}

// A thin load has long gaps between its answers. They don't count against the store, even while requests hang at a member that is down.
func TestThinLoadsHaveNoFalseOutages(t *testing.T) {
	for number := range tier.Rounds(t, 40, 300) {
		rng := rand.New(rand.NewPCG(uint64(number), 4))
		down := span{3 * time.Second, 23 * time.Second}
		healthy := outageCase{latency: 10 * time.Millisecond, manner: oneOf(rng, holds, refuses, loses)}
		broken := healthy
		broken.faults = []drawnFault{{outages: []span{down}}}
		s := parse(t, fmt.Sprintf("version: 1\nseed: %d\ntarget: {nodes: 3, direct: true}\n", number+1)+
			fmt.Sprintf("load: {workload: puts, keys: {key-space: 3}, warmup: 0s, duration: 40s, timeout: 5s, arrival: poisson, rate: %d/s}\n", oneOf(rng, 1, 2, 5))+
			fmt.Sprintf("faults: {at: [{t: %s, do: kill, target: n1, for: %s}]}\n", down.from, down.length()))
		f := measure(t, s, func(number int, now func() time.Duration) cluster.Client {
			if number == 0 {
				return &failingStore{outageCase: broken, now: now}
			}
			return &failingStore{outageCase: healthy, now: now}
		}).Document().Faults[0]
		if known := *cmp.Or(f.ResumedAtLeast, f.Resumed); known > *f.FirstOK {
			t.Errorf("seed %d, %s: the recovery is %.2f s, although two members served from %.2f s on", number+1, broken.manner, known, *f.FirstOK)
		}
	}
}

// span is a time since the start of the load.
type span struct{ from, to time.Duration }

func (s span) length() time.Duration { return s.to - s.from }

// What a store does with a request during an outage.
const (
	holds   = "holds"   // it answers when it is back
	refuses = "refuses" // it says no
	loses   = "loses"   // it never answers
)

// outageCase is a store that serves nothing at known times, the faults that cause this, and a load.
type outageCase struct {
	seed    uint64
	latency time.Duration
	manner  string
	faults  []drawnFault

	length, timeout time.Duration
	clients         int // of a closed loop; 0 = the loop is open
	rate            int
	poisson         bool
}

type drawnFault struct {
	active  span
	outages []span // the first one begins with the fault; the others follow it within seconds
	late    span   // an outage long after the store was back; zero = there is none
}

// recovery is the truth about a fault.
func (f drawnFault) recovery() time.Duration {
	return max(f.outages[len(f.outages)-1].to-f.active.from, f.late.length())
}

func (f drawnFault) allOutages() []span {
	if f.late == (span{}) {
		return f.outages
	}
	return append([]span{f.late}, f.outages...)
}

func drawOutages(seed uint64) outageCase {
	rng := rand.New(rand.NewPCG(seed, 2))
	lasting := func(low, high float64) time.Duration { return seconds(between(rng, low, high)) }
	c := outageCase{
		seed: seed, latency: lasting(.01, .03), manner: oneOf(rng, holds, refuses, loses),
		timeout: oneOf(rng, 900*time.Millisecond, 2*time.Second, 5*time.Second),
		clients: oneOf(rng, 0, 0, 0, 1, 3), rate: oneOf(rng, 60, 100), poisson: rng.IntN(3) == 0,
	}
	at := 3 * time.Second
	for range oneOf(rng, 1, 1, 2) {
		f := drawnFault{active: span{at, at + oneOf(rng, 2*time.Second, 4*time.Second)}}
		at += lasting(1.5, 25) // it may end during the fault, or long after it
		f.outages = []span{{f.active.from, at}}
		for range oneOf(rng, 0, 0, 1, 2) {
			back := at + lasting(.3, 8)
			at = back + lasting(1.5, 12)
			f.outages = append(f.outages, span{back, at})
		}
		if rng.IntN(5) == 0 {
			f.late.from = at + 17*time.Second // even clients that wait for their timeout have seen more than ten good seconds
			at = f.late.from + lasting(2, 12)
			f.late.to = at
		}
		c.faults = append(c.faults, f)
		at = (max(at, f.active.to) + 2*c.timeout + 5*time.Second).Truncate(time.Second)
	}
	c.length = at
	if last := c.faults[len(c.faults)-1]; last.late == (span{}) && rng.IntN(8) == 0 { // the load ends before the store is back
		final := &last.outages[len(last.outages)-1]
		c.length = (max(final.to, last.active.to) + time.Second).Truncate(time.Second)
		final.to = c.length + lasting(6, 60)
	}
	return c
}

func (c outageCase) longestRecovery() (longest time.Duration) {
	for _, f := range c.faults {
		longest = max(longest, f.recovery())
	}
	return longest
}

// slack is how long the load may take to notice that the store has changed.
func (c outageCase) slack() time.Duration {
	if c.poisson {
		return c.latency + 10*time.Second/time.Duration(c.rate)
	}
	return c.latency + 100*time.Millisecond
}

// request is what a model store noted about one, apart from anything that Whitewater records.
type request struct {
	span
	outcome history.Outcome
}

// failingStore is the running store of a case, and every client of it.
type failingStore struct {
	outageCase
	now func() time.Duration

	mu     sync.Mutex
	served []request
}

func (s *failingStore) Do(ctx context.Context, _ history.Request) history.Result {
	arrived, wait, result := s.now(), s.latency, history.Result{Outcome: history.OK}
	for _, f := range s.faults {
		for _, outage := range f.allOutages() {
			switch {
			case arrived+s.latency <= outage.from || arrived >= outage.to:
			case s.manner == holds:
				wait += outage.to - arrived
			case s.manner == refuses:
				result = history.Result{Outcome: history.Fail, Error: "no leader"}
			default:
				wait = time.Hour
			}
		}
	}
	select {
	case <-time.After(wait):
	case <-ctx.Done():
		result = history.Result{Error: "deadline exceeded"}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.served = append(s.served, request{span{arrived, s.now()}, result.Outcome})
	return result
}

func (*failingStore) Close() error { return nil }

// run returns Whitewater's result, and the store's own notes.
func (c outageCase) run(t *testing.T) (*reports.Summary, []request) {
	load := fmt.Sprintf("rate: 0, clients: %d", c.clients)
	if c.clients == 0 {
		load = fmt.Sprintf("rate: %d/s, arrival: %s", c.rate, map[bool]string{false: "constant", true: "poisson"}[c.poisson])
	}
	var steps []string
	for _, f := range c.faults {
		steps = append(steps, fmt.Sprintf("{t: %s, do: kill, target: n1, for: %s}", f.active.from, f.active.length()))
	}
	s := parse(t, fmt.Sprintf("version: 1\nseed: %d\ntarget: {nodes: 1, direct: true}\n", c.seed)+
		fmt.Sprintf("load: {workload: puts, keys: {key-space: 3}, warmup: 0s, duration: %s, timeout: %s, %s}\n", c.length, c.timeout, load)+
		fmt.Sprintf("faults: {at: [%s]}\n", strings.Join(steps, ", ")))
	for _, factor := range []float64{.9, 1.1} {
		s.Claims = append(s.Claims, scenarios.Claim{Expr: fmt.Sprintf("recovery.max < %.3fs", factor*c.longestRecovery().Seconds())})
	}
	store := &failingStore{outageCase: c}
	sum := measure(t, s, func(_ int, now func() time.Duration) cluster.Client {
		store.now = now
		return store
	})
	return sum, store.served
}

// wrongRecoveries holds each fault of verdict.json to the truth. A figure that comes with a lower bound is marked, and must enclose it.
func (c outageCase) wrongRecoveries(t *testing.T, sum *reports.Summary) (wrong []string, marked bool) {
	var verdict struct {
		Faults []struct {
			FirstOK *float64 `json:"first_ok_s"`
			Resumed *float64 `json:"resumed_s"`
			AtLeast *float64 `json:"resumed_at_least_s"`
			Back    *float64 `json:"recovered_s"`
		}
	}
	if err := json.Unmarshal([]byte(file(t, sum, "json")), &verdict); err != nil || len(verdict.Faults) != len(c.faults) {
		t.Fatalf("%+v: %d faults in verdict.json: %v", c, len(verdict.Faults), err)
	}
	for i, got := range verdict.Faults {
		f := c.faults[i]
		want, back := f.recovery().Seconds(), f.outages[len(f.outages)-1].to
		room := max(tolerance*want, c.slack().Seconds())
		low, high := math.Inf(1), math.Inf(1)
		if got.Resumed == nil && got.AtLeast == nil { // the only figure of older releases
			got.Resumed = got.FirstOK
		}
		if got.Resumed != nil {
			low, high = *got.Resumed, *got.Resumed
		}
		if got.AtLeast != nil {
			low, marked = *got.AtLeast, marked || got.Resumed != nil && claims.IsLoose(seconds(*got.AtLeast), seconds(*got.Resumed))
		}
		if want < low-room || want > high+room {
			wrong = append(wrong, fmt.Sprintf("fault %d: the recovery is %.3f to %.3f s, and the truth is %.3f s", i, low, high, want))
		}
		if first := f.outages[0].length().Seconds(); got.FirstOK != nil && *got.FirstOK < first-room {
			wrong = append(wrong, fmt.Sprintf("fault %d: the first write came after %.3f s, in an outage of %.3f s", i, *got.FirstOK, first))
		}
		// The rate is measured in windows of a second.
		if got.Back != nil && *got.Back < (back-f.active.from-time.Second).Seconds() {
			wrong = append(wrong, fmt.Sprintf("fault %d: the rate is back after %.3f s, but the store only at %v", i, *got.Back, back))
		}
	}
	return wrong, marked
}

// wrongPhases says so if an outage counts as quiet, or if a time doesn't in which all is well.
func (c outageCase) wrongPhases(r *latency.Recording) (wrong []string) {
	for at := 50 * time.Millisecond; at < c.length; at += 100 * time.Millisecond {
		down, settled := false, true
		for _, f := range c.faults {
			for _, outage := range f.allOutages() {
				down = down || at >= outage.from && at < outage.to
			}
			// Clients may need a timeout to notice that the store is back, and it then has to show that for a second.
			grace := c.timeout + 2*time.Second
			over := max(f.active.to, f.outages[len(f.outages)-1].to) + grace
			nearLate := f.late != (span{}) && at > f.late.from-10*time.Second && at < f.late.to+grace
			settled = settled && (at < f.active.from || at > over) && !nearLate
		}
		if quiet := history.PhaseAt(r.Phases, at) == latency.Quiet; quiet && down || !quiet && settled {
			wrong = append(wrong, fmt.Sprintf("the phase at %v is wrong: %v", at, r.Phases))
			break
		}
	}
	if h := r.Latency("write", latency.Quiet, latency.Due); h.Unanswered() > 0 || float64(h.Max()) > (1+tolerance)*float64(c.latency) {
		wrong = append(wrong, fmt.Sprintf("without faults, %d writes are unanswered, and the slowest took %v", h.Unanswered(), h.Max()))
	}
	return wrong
}

// wrongSilence says so if the terminal doesn't show the longest time without an answer, even without --verbose.
func (c outageCase) wrongSilence(t *testing.T, sum *reports.Summary, served []request) []string {
	var last, longest time.Duration
	for _, r := range served { // in the order of their ends
		if r.outcome == history.OK && r.to <= sum.Latency.Length {
			last, longest = r.to, max(longest, r.to-last)
		}
	}
	longest = max(longest, sum.Latency.Length-last)
	want := claims.ShowDuration(longest)
	got, _ := sum.Document().Measure("unavailable")
	// If the load ended in an outage, the figure only has the part of it up to the last request.
	matches := strings.HasSuffix(got.String(), want) || got.AtLeast && seconds(got.Value) <= longest && seconds(got.Value) >= longest-c.timeout-c.slack()
	if !matches || !strings.Contains(briefResult(t, sum), "unavailable "+got.String()) {
		return []string{"the result doesn't say that the store was unavailable for " + want}
	}
	return nil
}
