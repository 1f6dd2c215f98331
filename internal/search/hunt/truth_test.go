package hunt

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/search/gate"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// plantedBug can show in a share of all scenarios, and does so at a rate that depends on the build.
type plantedBug struct {
	kind               string
	share              float64
	onBase, withChange float64
}

// world is a pair of builds with known bugs. No experiment makes a bug likelier or a run quicker, which is the worst case.
type world struct {
	random       *rand.Rand
	bugs         []plantedBug
	cost, budget time.Duration
	missing      float64 // the share of the search's runs that execute no changed line

	shown     map[string]bool // the binary and the kind of each violation so far
	searching time.Duration
}

// between draws a number whose logarithm is uniform.
func (w *world) between(low, high float64) float64 {
	return low * math.Pow(high/low, w.random.Float64())
}

// newWorld draws equal builds with three old bugs.
func newWorld(seed int) *world {
	w := &world{random: rand.New(rand.NewPCG(uint64(seed), 0)), shown: map[string]bool{}}
	w.cost, w.budget = time.Duration(w.between(.5, 8)*float64(time.Second)), time.Duration(w.between(3, 20)*float64(time.Minute))
	for _, kind := range []string{"unreliable", "duplicate", "unordered"} {
		rate := w.between(.05, 1)
		w.bugs = append(w.bugs, plantedBug{kind, w.between(.01, .3), rate, rate})
	}
	return w
}

var summaries = map[string]*reports.Summary{}

// run makes up the result of a job. The name of its scenario lists the bugs that it can show.
func (w *world) run(job campaign.Job) campaign.Result {
	s, kind := job.Scenario, ""
	for _, bug := range w.bugs {
		rate := bug.withChange
		if s.Target.Binary == baseBinary {
			rate = bug.onBase
		}
		if strings.Contains(s.Name, bug.kind) && w.random.Float64() < rate {
			kind = bug.kind
		}
	}
	if w.shown[s.Target.Binary+kind] = true; summaries[kind] == nil {
		results := noBugs(s)
		if kind != "" {
			results = []checker.Result{failed("watch", kind, 1)}
		}
		summaries[kind] = reports.Summarise(&history.History{}, results, reports.Options{})
	}
	return campaign.Result{Job: job, Summary: summaries[kind], Took: time.Duration(w.between(.5, 2) * float64(w.cost))}
}

// gate carries out a hunt's own schedule, experiments, and verdict, with made-up scenarios and without files.
func (w *world) gate(opts Options) *Hunt {
	var now time.Duration
	opts.Overtime = OvertimeAfter(w.budget)
	opts.Left = func() time.Duration { return max(0, w.budget+opts.Overtime-now) }
	s := &State{Passed: 1, Change: &gate.Report{BaseBuild: "base"}}
	opts.Space = &Space{Base: scenarios.Default()}
	h := &Hunt{opts: opts, state: s}
	usual := scenarios.Default()
	usual.Name, usual.Faults.Random = "run", nil
	for opts.Left() > 0 && !s.violated() {
		if f, job := h.nextForFinding(h.inOvertime()); f != nil {
			r := w.run(job)
			now += r.Took
			h.recordStudied(f, r)
			continue
		} else if h.inOvertime() {
			break
		}
		drawn := *usual
		drawn.Seed = 1 + uint64(w.random.Uint32())
		for _, bug := range w.bugs {
			if w.random.Float64() < bug.share {
				drawn.Name += "-" + bug.kind
			}
		}
		r := w.run(campaign.Job{Scenario: &drawn})
		now, w.searching = now+r.Took, w.searching+r.Took
		s.Runs, s.Searching = s.Runs+1, w.searching.Seconds()
		for _, seen := range r.Summary.Symptoms {
			r.Summary = new(*r.Summary)
			r.Summary.Meta.Run = fmt.Sprint(s.Runs)
			h.file(seen, r, "")
			if w.missing > 0 && w.random.Float64() < w.missing {
				s.markMissedChange(r.Summary.Meta.Run)
			}
		}
	}
	for _, f := range s.Findings {
		f.stop()
	}
	return h
}

// The whole gate is held to a known truth, with all its repeated looks. With -v, this prints the figures of docs/MEASUREMENTS.md.
func TestHowOftenAGateIsWrong(t *testing.T) {
	tier.Slow(t, "it plays through many gates")
	opts := gateOptions(t, 0)
	for _, c := range []struct {
		name                           string
		gates                          int
		kind                           string
		onBase, lowest                 float64 // the further bug's rate on the base, as a share of that with the change; the lowest of the latter
		leastRed, mostRed, mostUnknown float64
		missing                        float64 // see world
	}{
		{name: "equal builds", gates: 400, mostRed: .01, mostUnknown: .05},
		{name: "equal builds, and half of the runs miss the change", gates: 400, mostRed: .01, mostUnknown: .05, missing: .5},
		{"an accepted bug at its usual rate", 50, "before-start", 1, .05, 0, .02, .1, 0},
		{"a new bug", 50, "filter", 0, .05, .7, 1, .3, 0},
		{"an accepted bug that the base lacks", 50, "before-start", 0, .5, .85, 1, .15, 0},
		{"an accepted bug that is ten times as likely", 50, "before-start", .1, .5, .75, 1, .2, 0},
		{"an old bug that is ten times as likely", 50, "filter", .1, .5, .75, 1, .2, 0},
	} {
		gates, searching, took, exits := 0.0, 0.0, 0.0, map[int]float64{}
		for seed := range tier.Rounds(t, c.gates, 10*c.gates) {
			w := newWorld(seed)
			w.missing = c.missing
			if c.kind != "" {
				rate := w.between(c.lowest, 1)
				w.bugs = append(w.bugs, plantedBug{c.kind, w.between(.01, .3), c.onBase * rate, rate})
			}
			h := w.gate(opts)
			for _, bug := range w.bugs {
				if h.exit() == reports.ExitPass && w.shown[bug.kind] && !w.shown[baseBinary+bug.kind] && bug.kind != "before-start" {
					t.Errorf("%s, seed %d: the gate passes, although only the change has shown %q", c.name, seed, bug.kind)
				}
			}
			if w.shown[c.kind] { // no gate can judge a bug that no run has met
				gates, searching = gates+1, searching+w.searching.Seconds()/w.budget.Seconds()
				took += (w.budget + h.opts.Overtime - h.opts.Left()).Seconds() / w.budget.Seconds()
				exits[h.exit()]++
			}
		}
		red, unknown := exits[reports.ExitViolation]/gates, exits[reports.ExitUnknown]/gates
		t.Logf("%s: of %.0f gates, %.2f %% are red, and %.2f %% unknown; the search has %.0f %% of the budget, and the gate takes %.0f %%",
			c.name, gates, 100*red, 100*unknown, 100*searching/gates, 100*took/gates)
		if red < c.leastRed || red > c.mostRed || unknown > c.mostUnknown || c.kind == "" && searching/gates < .75 {
			t.Errorf("%s: want %v to %v red, and at most %v unknown", c.name, c.leastRed, c.mostRed, c.mostUnknown)
		}
	}
}
