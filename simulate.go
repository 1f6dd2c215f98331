package whitewater

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// seedVariable is the environment variable with which a simulated test runs only one seed.
const seedVariable = "WHITEWATER_SEED"

// simulate runs one seed after the other, on all processors, until one doesn't pass. If the scenario expects a violation, it looks for a seed
// that shows one instead. It returns the summary of that run, or else of the last one.
func (c Config) simulate(t *testing.T) *reports.Summary {
	t.Helper()
	if c.Simulate < 0 || c.Driver.Launch != nil {
		t.Fatal("whitewater: Config.Simulate must be a number of runs, and needs a target file, not a Driver")
	}
	r, checked := c.checkAndBuild(t)
	search := c.seedsOf(t, checked.Scenario)
	t.Logf("scenario %s, simulated from seed %d on; runs are stored in %s", checked.Scenario.Name, checked.Scenario.Seed, r.Root)
	logNotes(t, checked)
	all := campaignOf(t, r, checked, func(seed uint64) summary.Reproduce { return reproduceSeed(t.Name(), seed) })
	outcome, err := all.Conduct(t.Context(), search)
	switch {
	case err != nil:
		t.Fatalf("whitewater: %v", err)
	case !search.decided && search.begun < search.runs:
		t.Fatalf("whitewater: only %d of %d seeds could run: use a longer -timeout", search.begun, search.runs)
	}
	t.Logf("%d of %d seeds ran; the result is that of seed %d", search.begun, search.runs, outcome.Run.Meta.Seed)
	return report(t, outcome.Run)
}

func (c Config) seedsOf(t *testing.T, s *scenarios.Scenario) *seeds {
	t.Helper()
	search := &seeds{scenario: s, runs: c.Simulate}
	if testing.Short() && s.Expect != scenarios.Violation {
		search.runs = 1
	}
	if text := os.Getenv(seedVariable); text != "" {
		seed, err := strconv.ParseUint(text, 10, 64)
		if err != nil || seed == 0 {
			t.Fatalf("whitewater: %s=%s: expected a positive integer", seedVariable, text)
		}
		s.Seed, search.runs = seed, 1
	}
	return search
}

// fromAnywhere returns a name of a package that doesn't depend on the current folder.
func fromAnywhere(pkg string) (string, error) {
	if pkg[0] != '.' {
		return pkg, nil
	}
	return filepath.Abs(pkg)
}

// reproduceSeed has the command that runs one seed of a test again.
func reproduceSeed(test string, seed uint64) summary.Reproduce {
	with := func(seed uint64) string { return fmt.Sprintf("%s=%d %s", seedVariable, seed, reproduce(test).Command) }
	return summary.Reproduce{Command: with(seed), Commands: summary.Commands{Replay: with(seed), OtherSeed: with(seed + 1)}}
}

// seeds is the strategy of a simulated test.
type seeds struct {
	scenario    *scenarios.Scenario
	runs, begun int
	result      *reports.Summary // of the lowest seed that decides the test, or else of any
	decided     bool
}

func (s *seeds) Next() (campaign.Job, bool) {
	if s.decided || s.begun == s.runs {
		return campaign.Job{}, false
	}
	s.begun++
	return campaign.Job{Scenario: campaign.Nth(s.scenario, s.begun-1)}, true
}

func (s *seeds) Record(r campaign.Result) error {
	if r.Err != nil {
		return r.Err
	}
	decides := r.Exit() != reports.ExitPass
	if s.scenario.Expect == scenarios.Violation {
		decides = r.Violated()
	}
	if !s.decided || decides && r.Summary.Meta.Seed < s.result.Meta.Seed {
		s.result, s.decided = r.Summary, decides
	}
	return nil
}

func (s *seeds) Conclude(int) (campaign.Outcome, error) { return campaign.Outcome{Run: s.result}, nil }
