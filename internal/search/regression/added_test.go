package regression

import (
	"context"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/search/blame"
	"github.com/whitewater-kv/whitewater/reports"
)

// conductIn runs a test with a directory for added seeds, and returns its result as text.
func conductIn(t *testing.T, root string, violation func(seed uint64) string, test *Test) string {
	t.Helper()
	run := func(_ context.Context, job campaign.Job) (*reports.Summary, error) {
		return summaryWith(violation(job.Scenario.Seed)), nil
	}
	o, err := campaign.Campaign{Run: run}.Conduct(t.Context(), &Suite{Tests: []*Test{test}, Root: root})
	if err != nil || o.Problem != nil {
		t.Fatal(err, o.Problem)
	}
	return o.Text
}

func TestRunsOnTheUnfixedBuildAddToTheRate(t *testing.T) {
	root, fixed, unfixed := t.TempDir(), oneIn(1, ""), oneIn(1, bug)
	untilFail, otherSettings := testOf(0, 0), testOf(0, 0)
	untilFail.UntilFail, otherSettings.OtherSettings = true, true
	for i, call := range []struct {
		test  *Test
		store func(uint64) string
		want  Status
		says  string
	}{
		{untilFail, unfixed, StillThere, "1 of 1 seeds reproduce it"},
		{otherSettings, unfixed, StillThere, "1 of 1 seeds reproduce it"},
		{testOf(0, 0), fixed, Undecided, "never measured"},
		{testOf(0, 0), unfixed, StillThere, "set `failures: 3` and `runs: 3`"},
		{testOf(0, 0), unfixed, StillThere, "3 of 3 seeds fail"}, // that is enough
		{testOf(0, 0), fixed, Fixed, "and 3 of 3 did before"},
		{testOf(3, 3), fixed, Fixed, "and 3 of 3 did before"}, // the user has copied the sum into the file
	} {
		text := conductIn(t, root, call.store, call.test)
		if call.test.Status() != call.want || !strings.Contains(text, call.says) {
			t.Errorf("call %d: want %s and %q, got\n%s", i+1, call.want, call.says, text)
		}
	}
}

// The failure that proves the build unfixed isn't added either, because that would overstate the rate.
func TestNoSeedIsAddedTwice(t *testing.T) {
	root, runs := t.TempDir(), map[uint64]int{}
	onlyTheFirst := func(seed uint64) string {
		runs[seed]++
		return map[uint64]string{1: bug}[seed]
	}
	var test *Test
	for range 3 {
		test = testOf(0, 12)
		conductIn(t, root, onlyTheFirst, test)
	}
	if got, want := plus(test.recorded(), test.added.now), (blame.Count{Runs: 12 + 3*maxAddedSeeds}); got != want || len(runs) != 1+3*maxAddedSeeds {
		t.Errorf("%v seeds fail, want %v; %d different seeds were run", got, want, len(runs))
	}
}
