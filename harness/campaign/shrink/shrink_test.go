package shrink

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// The schedule is shrunk first, then the script. What was found is shown even if the search can't go on.
func TestSearch(t *testing.T) {
	schedule, err := nemesis.ParseSchedule("at 2s for 2s kill leader\nat 5s for 2s pause follower\nat 8s for 2s kill follower\n")
	if err != nil {
		t.Fatal(err)
	}
	s := scenarios.Default()
	s.Faults.Script = []string{"write L", "on Heartbeat L>N then pause L", "write N", "resume L"}
	const steps = "\n1 of 3 faults still show the violation, in a load of 10s, after 4 runs:\nat 5s for 2s pause follower\n"
	noPort := errors.New("no port")
	for problem, want := range map[error]string{
		nil:    steps + "\n2 of 4 lines of the script still show the violation, after 5 runs:\n    - on Heartbeat L>N then pause L\n    - write N\n",
		noPort: steps,
	} {
		c := campaign.Campaign{Run: func(_ context.Context, job campaign.Job) (*reports.Summary, error) {
			script := job.Scenario.Faults.Script
			if job.Schedule == nil {
				t.Error("a run with all faults of the scenario")
			}
			if len(script) < 4 && problem != nil {
				return nil, problem
			}
			if strings.Contains(job.Schedule.String(), "pause") && slices.Contains(script, "write N") {
				return violated("unreliable"), nil
			}
			return violated("duplicate"), nil // another bug, to which the search must not drift
		}}
		o, err := c.Conduct(t.Context(), New(s, schedule, 1, &violated("unreliable").Symptoms[0]))
		if err != nil || o.Text != want || o.Problem != problem {
			t.Errorf("%v, %v: %q", err, o.Problem, o.Text)
		}
	}
}
