package calibration

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/search/findmax"
	"github.com/whitewater-kv/whitewater/reports"
)

// The search for the highest rate ends within 10 % of the store's capacity, however long its answers take.
func TestFindMax(t *testing.T) {
	tier.Slow(t, "it carries out many runs")
	worst := 0.0
	for number := range tier.Rounds(t, 8, 50) {
		rng := rand.New(rand.NewPCG(uint64(number), 2))
		m := model{
			seed: uint64(number + 1), members: oneOf(rng, 1, 3), capacity: between(rng, 100, 400),
			median: seconds(between(rng, .002, .4)), spread: oneOf(rng, 0, .5), rare: oneOf(rng, 0, .02),
		}
		load := fmt.Sprintf("rate: %d/s, arrival: %s, duration: 20s, timeout: 1h", oneOf(rng, 50, 500), oneOf(rng, "constant", "poisson"))
		text := strings.TrimSpace(m.findMax(t, load).Text)
		var found float64
		if _, err := fmt.Sscanf(text, "the claims are met up to %f/s", &found); err != nil || math.Abs(found/m.capacity-1) > .1 {
			t.Errorf("store %+v\nload {%s}\n%s", m, load, text)
		}
		worst = max(worst, math.Abs(found/m.capacity-1))
	}
	t.Logf("the largest error is %.1f %%", 100*worst)
}

// A limit of our own is not reported as the store's.
func TestFindMaxWithTooFewClients(t *testing.T) {
	m := model{seed: 1, members: 1, median: 100 * time.Millisecond}
	outcome := m.findMax(t, "rate: 20/s, arrival: constant, duration: 10s, clients: 5")
	if outcome.Exit != reports.ExitUnknown || !strings.Contains(outcome.Text, "--clients") {
		t.Errorf("exit code %d: %s", outcome.Exit, outcome.Text)
	}
}

func (m model) findMax(t *testing.T, load string) campaign.Outcome {
	search, err := findmax.New(m.scenario(t, load))
	if err != nil {
		t.Fatal(err)
	}
	for job, more := search.Next(); more; job, more = search.Next() {
		if err := search.Record(campaign.Result{Job: job, Summary: m.measure(t, job.Scenario)}); err != nil {
			t.Fatal(err)
		}
	}
	outcome, err := search.Conclude(0)
	if err != nil {
		t.Fatal(err)
	}
	return outcome
}
