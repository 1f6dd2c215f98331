package hunt

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/findings/accepted"
	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/generate"
	"github.com/whitewater-kv/whitewater/internal/search/internal/answers"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/internal/simulation/coverage"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// quirky is a cluster of memkv with a quirk that no member has alone, so that only another run can show it.
type quirky struct {
	cluster.Process
	quirk  string
	seed   uint64
	killed bool
}

func (q *quirky) Kill(ctx context.Context, node history.NodeID) error {
	q.killed = true
	return q.Process.Kill(ctx, node)
}

type quirkyClient struct {
	cluster.Client
	*quirky
}

func (c quirkyClient) Do(ctx context.Context, r history.Request) history.Result {
	result := c.Client.Do(ctx, r)
	coin := c.seed*0x9e3779b97f4a7c15>>63 == 0
	if c.quirk == "always" || c.quirk == "after a kill" && c.killed || c.quirk == "by chance" && coin {
		result.Deleted = 0
	}
	return result
}

// runQuirky takes the quirk from the scenario's target.binary.
func runQuirky(root string) campaign.Runner {
	return func(ctx context.Context, job campaign.Job) (*reports.Summary, error) {
		driver := memkv.Driver
		driver.Launch = func(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
			q := &quirky{quirk: spec.Binary, seed: job.Scenario.Seed}
			spec.Binary = ""
			c, err := memkv.Driver.Launch(ctx, spec)
			if err != nil {
				return nil, err
			}
			dial := c.Dial
			q.Process, c.Process = c.Process, q
			c.Dial = func(ctx context.Context, node history.NodeID) (cluster.Client, error) {
				client, err := dial(ctx, node)
				return quirkyClient{client, q}, err
			}
			return c, nil
		}
		recorded, err := harness.Run(ctx, harness.Config{Scenario: job.Scenario, Driver: driver, Store: root})
		if err != nil {
			return nil, err
		}
		recorded.Fleeting = job.Fleeting
		return harness.Judge(ctx, recorded, job.Scenario, harness.KeepNever, reports.Options{})
	}
}

func huntPrograms(t *testing.T, quirk string, entries ...accepted.Entry) (state *State, o campaign.Outcome) {
	synctest.Test(t, func(t *testing.T) {
		base, root := scenarios.Default(), t.TempDir()
		base.Target.Name, base.Target.Binary = "memkv", quirk
		space := &Space{Base: base, Workloads: Workloads(), Faults: Faults(), Programs: OnlyPrograms}
		h, err := Open(Options{Space: space, Store: Store{Root: root}, Target: "memkv", Seed: 1, Runs: 12, Now: time.Now(), Accepted: entries})
		if err == nil {
			o, err = campaign.Campaign{Run: runQuirky(root)}.Conduct(t.Context(), h)
		}
		if err != nil {
			t.Fatal(err)
		}
		state = h.state
	})
	return state, o
}

func TestARestartMustNotShow(t *testing.T) {
	tier.Slow(t, "it carries out whole hunts")
	if s, o := huntPrograms(t, ""); o.Exit != reports.ExitPass || s.Programs.WithTwin == 0 {
		t.Errorf("a correct store: %s", o.Text)
	}
	s, o := huntPrograms(t, "after a kill")
	if o.Exit != reports.ExitViolation || len(s.Findings) != 1 {
		t.Fatal(o.Text)
	}
	f := s.Findings[0]
	if f.Title != "Maintenance changes an answer (delete deleted)" || f.Steps != 4 || f.TakesLine() != "a kill; default settings" {
		t.Errorf("%s\n%s", o.Text, f.Scenario)
	}
	entry := f.proposal(s.Store)
	entry.Reason = "it is planted"
	if _, o := huntPrograms(t, "after a kill", *entry); o.Exit != reports.ExitPass || !strings.Contains(o.Markdown, entry.Reason) {
		t.Errorf("with its entry: %s", o.Text)
	}
}

func TestOnlyWhatEveryTimingShowsIsADifference(t *testing.T) {
	tier.Slow(t, "it carries out whole hunts")
	synctest.Test(t, func(t *testing.T) {
		root := t.TempDir()
		l := lab.New(func(job campaign.Job) campaign.Result {
			sum, err := runQuirky(root)(t.Context(), job)
			return campaign.Result{Job: job, Summary: sum, Err: err}
		})
		confirmed := func(quirk, ofBase string, seed uint64) (seen, left int) {
			s := scenarios.Default()
			s.Name, s.Seed, s.Target.Binary, s.Load.Program = "p", seed, quirk, []string{"n1 put a 1", "n2 delete a", "all get a"}
			sides := answers.Sides{Lab: l, Root: root, Known: func(string) bool { return false }}
			sides.Base = func(s *scenarios.Scenario) { s.Seed, s.Target.Binary = s.Seed*s.Seed, ofBase }
			other, _ := sides.Other(s)
			found, _ := sides.Differences(sides.Own(s), other)
			return len(found), len(sides.Confirm(s, found, timingsBefore+timingsAfter))
		}
		if seen, left := confirmed("always", "", 1); seen != 1 || left != 1 {
			t.Errorf("a changed answer: %d differences, and %d confirmed ones", seen, left)
		}
		byChance := 0
		for seed := range uint64(30) {
			seen, left := confirmed("by chance", "by chance", 1+100*seed)
			if byChance += seen; left > 0 {
				t.Errorf("seed %d: equal builds have a confirmed difference", seed)
			}
		}
		if byChance == 0 {
			t.Error("no answer has differed by chance")
		}
	})
}

func TestALaterHuntHasTheProgramsAndTheirAnswers(t *testing.T) {
	code, err := coverage.Parse(strings.NewReader(`{"File": "kv/store.go", "Name": "put", "Blocks": [[1,1,2,1,1], [3,1,4,1,1]]}`))
	if err != nil {
		t.Fatal(err)
	}
	root := t.TempDir()
	open := func(seed uint64) *Hunt {
		sp := wholeSpace()
		sp.Programs, sp.Corpus = AlsoPrograms, root
		h, err := Open(Options{Space: sp, Store: Store{Root: root}, Code: code, Simulated: true, Seed: seed})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { h.lock.Close() })
		return h
	}
	first := open(1)
	var programs []*scenarios.Scenario
	for i, blocks := range [][]int{{0}, {0}, {1}} { // the second one reaches nothing new
		step := program.Step{Verb: program.Wait, Wait: time.Duration(1+i) * time.Second}
		reply := program.Reply{Answer: program.Refusal(step.String())}
		s := answers.With(scenarios.Default(), []program.Step{step})
		first.tally.Add(blocks)
		first.search.Observe(&generate.Run{Result: campaign.Result{Job: campaign.Job{Scenario: s}, Summary: &reports.Summary{}}, Proposed: s, Blocks: blocks})
		first.answers.put(s, "main", program.Transcript{{Step: step, Replies: []program.Reply{reply}}})
		programs = append(programs, s)
	}
	if err := errors.Join(first.search.Save(), first.answers.save()); err != nil {
		t.Fatal(err)
	}
	later, got := open(2).answers, []string(nil)
	for _, s := range programs {
		s.Seed, s.Target.Binary = 7, "a checkout"
		if later.get(s, "another build") != nil {
			t.Error("the answers of one build are taken for those of another")
		}
		for _, e := range later.get(s, "main") {
			got = append(got, e.Answer().Value(program.Error))
		}
	}
	if slices.Sort(got); !slices.Equal(got, []string{`"wait 1s"`, `"wait 3s"`}) {
		t.Errorf("got %q", got)
	}
}

func TestStoredAnswersThatDifferAreAskedForAgain(t *testing.T) {
	refused := func(reason string) program.Transcript {
		step := program.Step{Node: "n1", Request: "get a"}
		return program.Transcript{{Step: step, Replies: []program.Reply{{Answer: program.Refusal(reason)}}}}
	}
	sides := &answers.Sides{Base: func(*scenarios.Scenario) {}, Known: func(string) bool { return false }}
	if unlessDifferent(sides, refused("no"), refused("no")) == nil {
		t.Error("equal answers aren't used")
	}
	if unlessDifferent(sides, refused("no"), refused("No.")) != nil || unlessDifferent(sides, refused("no"), nil) != nil {
		t.Error("the base isn't asked")
	}
}
