package pairedruns

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// The sides take turns with the same seeds, until the result is decided or the budget has ended. Each run takes a second.
func TestVersus(t *testing.T) {
	for name, c := range map[string]struct {
		more, noise float64 // of the new side's instructions, in percent
		most        int
		exit, runs  int
	}{
		"equal":                {exit: reports.ExitPass, runs: 12},
		"worse":                {more: 2, exit: reports.ExitClaim, runs: 12},
		"worse, but noisy":     {more: 2, noise: 1.5, exit: reports.ExitClaim, runs: 54},
		"at the limit":         {more: 1, noise: 1, exit: reports.ExitUnknown, runs: 60},
		"a fixed number":       {more: 1, noise: 1, most: 7, exit: reports.ExitUnknown, runs: 14},
		"a server that is bad": {more: -100, exit: reports.ExitEnvironment, runs: 2},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := scenarios.Default()
			s.Seed = 1
			v := &Builds{Sides: [2]*scenarios.Scenario{s, s}, Pairs: c.most, Budget: time.Minute, Tolerance: compare.UsualTolerance}
			var order []string
			o, err := campaign.Campaign{Run: func(_ context.Context, job campaign.Job) (*reports.Summary, error) {
				time.Sleep(time.Second)
				seed, instructions := job.Scenario.Seed, 100.0
				if order = append(order, fmt.Sprint(job.Name, seed)); job.Name == "new" {
					instructions += c.more + c.noise*(float64(seed%2)*2-1)
				}
				if instructions == 0 {
					return nil, &campaign.Error{Exit: reports.ExitEnvironment, Err: errors.New("it didn't start")}
				}
				counts := &work.Counts{Values: map[string]float64{"work.instructions": instructions}}
				return reports.Summarise(&history.History{Meta: history.Meta{Seed: seed}}, nil, reports.Options{Work: counts}), nil
			}}.Conduct(t.Context(), v)
			if err != nil {
				o.Exit = campaign.Result{Err: err}.Exit()
			}
			if o.Exit != c.exit || len(order) != c.runs || !strings.HasPrefix("base1 new1 new2 base2 base3", strings.Join(order[:min(5, len(order))], " ")) {
				t.Errorf("%s: exit %d (%v) after %d runs: %v", name, o.Exit, err, len(order), order)
			}
		})
	}
}

// A tenth of the new build's puts are slower. That shows in the p90 alone, which the scenario has a claim about.
func TestSkippedClaimsNameWhatIsCompared(t *testing.T) {
	puts := func(seed uint64, slow time.Duration) *history.History {
		h := &history.History{Meta: history.Meta{Seed: seed, LoadStart: time.Second, LoadEnd: 2 * time.Second}}
		for i := range 1000 {
			at, took := time.Second+time.Duration(i)*500*time.Microsecond, time.Millisecond+time.Duration(seed)*time.Microsecond
			if i%20 == 0 {
				took = 400 * time.Millisecond
			} else if i%10 == 1 {
				took += slow
			}
			h.Ops = append(h.Ops, history.Op{
				ID: i, Process: history.Process(i), Due: at, Call: at, Return: at + took,
				Request: history.Request{Kind: history.Put}, Result: history.Result{Outcome: history.OK},
			})
		}
		return h
	}
	for want, skipped := range map[int][]scenarios.Claim{reports.ExitPass: nil, reports.ExitClaim: {{Expr: "write.p90 < 5ms"}}} {
		s := scenarios.Default()
		s.Seed = 1
		v := &Builds{Sides: [2]*scenarios.Scenario{s, s}, Pairs: 10, Tolerance: compare.UsualTolerance, Skipped: skipped}
		o, err := campaign.Campaign{Run: func(_ context.Context, job campaign.Job) (*reports.Summary, error) {
			slow := map[string]time.Duration{"new": 2 * time.Millisecond}[job.Name]
			return reports.Summarise(puts(job.Scenario.Seed, slow), nil, reports.Options{}), nil
		}}.Conduct(t.Context(), v)
		if err != nil || o.Exit != want {
			t.Errorf("with the claims %v: exit code %d, %v: %s", skipped, o.Exit, err, v.Result.Reason)
		}
	}
}
