package summary_test

import (
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// Half of a load was never sent. That only misses a claim if none of our own limits explains it.
func TestWhoWasTheLimit(t *testing.T) {
	for _, c := range []struct {
		congested int64
		fidelity  summary.Fidelity
		warning   string
		verdict   claims.Verdict
	}{
		{1000, summary.Fidelity{Cores: 8, GeneratorCPU: 1, ProgramCPU: 1, ProgramCPUPeak: .5}, "the store did not keep up", claims.Missed},
		{0, summary.Fidelity{}, "allow more with --clients 8..4000", claims.Inconclusive},
		{1000, summary.Fidelity{Cores: 2, GeneratorCPU: 1.5}, "--generators", claims.Inconclusive},
		{1000, summary.Fidelity{Cores: 2, ProgramCPU: 1.5}, "use a faster program", claims.Inconclusive},
		{1000, summary.Fidelity{Cores: 8, ProgramCPU: 1, ProgramCPUPeak: 1}, "--conns", claims.Inconclusive},
	} {
		h, claim := halfSent(t, c.congested)
		s := summary.Summarise(h, nil, summary.Options{Fidelity: c.fidelity, Claims: []claims.Claim{claim}})
		if len(s.Warnings) != 1 || !strings.Contains(s.Warnings[0], c.warning) || s.Claims[0].Verdict != c.verdict {
			t.Errorf("the claim is %s, with the warnings %q; want %s and %q", s.Claims[0].Verdict, s.Warnings, c.verdict, c.warning)
		}
	}
}

func TestTheMachinesLimitsAreNotBlamedOnTheStore(t *testing.T) {
	h, claim := halfSent(t, 0)
	h.Meta.ClientsLimitedBy = "ulimit -n"
	s := summary.Summarise(h, nil, summary.Options{Claims: []claims.Claim{claim}})
	if s.Claims[0].Verdict != claims.Inconclusive || !strings.Contains(s.Limited(), "raise ulimit -n") {
		t.Errorf("with too few clients, the claim is %s: %s", s.Claims[0].Verdict, s.Limited())
	}

	h, claim = halfSent(t, 1000)
	h.Meta.Shortage = "Whitewater ran out of file descriptors"
	s = summary.Summarise(h, nil, summary.Options{Claims: []claims.Claim{claim}})
	if s.Claims[0].Verdict != claims.Inconclusive || s.Exit != summary.ExitEnvironment || s.Reason != h.Meta.Shortage || s.Backlog() != "" {
		t.Errorf("after a shortage, the claim is %s, and the run is %s: %s %q", s.Claims[0].Verdict, s.Verdict, s.Reason, s.Warnings)
	}
}

// halfSent returns a load of which half was never sent, and a claim that needs all of it.
func halfSent(t *testing.T, congested int64) (*history.History, claims.Claim) {
	h := &history.History{Meta: history.Meta{
		Open: true, LoadStart: time.Second, LoadEnd: 21 * time.Second, Clients: 8, MostClients: 8, Waited: 1000, Congested: congested,
		Unsent: []int64{10: 100, 100, 100, 100, 100, 100, 100, 100, 100, 100},
	}}
	for n := range 1000 {
		since := time.Duration(n) * 10 * time.Millisecond
		h.Ops = append(h.Ops, history.Op{
			ID: n, Stage: history.Load, Request: history.Request{Kind: history.Put}, Result: history.Result{Outcome: history.OK},
			Due: time.Second + since, Call: time.Second + 2*since, Return: time.Second + 2*since + 19*time.Millisecond,
		})
	}
	claim, err := claims.Parse("write.sustained >= 100/s")
	if err != nil {
		t.Fatal(err)
	}
	return h, claim
}

func TestAWithheldLoadDecidesNoClaim(t *testing.T) {
	for warning, edit := range map[string]func(*history.Meta){
		"the rate was lowered, at times to 14/s": func(m *history.Meta) { m.RateLimit, m.RateLowered = 14, true },
		"above the rate limit of 20/s":           func(m *history.Meta) { m.RateLimit = 20 },
		"the client program had to be restarted": func(m *history.Meta) { m.ClientFaultKinds = []string{history.ClientGone} },
	} {
		h, claim := halfSent(t, 1000)
		edit(&h.Meta)
		s := summary.Summarise(h, nil, summary.Options{Claims: []claims.Claim{claim}})
		if s.Claims[0].Verdict != claims.Inconclusive || !strings.Contains(strings.Join(s.Warnings, "\n"), warning) {
			t.Errorf("the claim is %s, with the warnings %q; want %q", s.Claims[0].Verdict, s.Warnings, warning)
		}
	}
}

// Errors from the run's own connections miss no claim, and don't excuse those of the store.
func TestOwnConnectionsAreNotTheStoresErrors(t *testing.T) {
	claim, err := claims.Parse("write.unknown_rate < 1%")
	if err != nil {
		t.Fatal(err)
	}
	for other, want := range map[string]claims.Verdict{history.ConnectionLimit: claims.Inconclusive, "500 error": claims.Missed} {
		h, _ := halfSent(t, 1000)
		h.Meta.Unsent = nil
		for i := 0; i < len(h.Ops); i += 10 {
			h.Ops[i].Result, h.Ops[i+1].Result = history.Result{Error: history.ConnectionLimit}, history.Result{Error: other}
		}
		if got := summary.Summarise(h, nil, summary.Options{Claims: []claims.Claim{claim}}).Claims[0]; got.Verdict != want {
			t.Errorf("with %q, the claim is %s: %s", other, got.Verdict, got.Why)
		}
	}
}

// No number of connections would have made up for a long stall.
func TestAStallMissesASustainedRateAtTheConnectionCap(t *testing.T) {
	for stall, want := range map[time.Duration]claims.Verdict{0: claims.Inconclusive, 3 * time.Second: claims.Missed} {
		h, claim := halfSent(t, 0)
		h.Meta.ClientsCapped = true
		h.Ops[500].Return += stall
		for i := 501; i < len(h.Ops); i++ {
			h.Ops[i].Call += stall
			h.Ops[i].Return += stall
		}
		if got := summary.Summarise(h, nil, summary.Options{Claims: []claims.Claim{claim}}).Claims[0]; got.Verdict != want {
			t.Errorf("with a stall of %v, the claim is %s: %s", stall, got.Verdict, got.Why)
		}
	}
}
