package opinion

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/component"
)

// randomSteps returns a short history of a register with few values, in the order of its calls. It need not be linearizable.
func randomSteps(rng *rand.Rand) (steps []step) {
	values := []value{absent, 4, 5, 6, 7}
	draw := func() value { return values[rng.IntN(len(values))] }
	var call time.Duration
	for range 2 + rng.IntN(5) {
		call += time.Duration(rng.IntN(3))
		s := step{call: call, back: call + time.Duration(rng.IntN(4))}
		switch rng.IntN(6) {
		case 0:
			s.sees = draw()
		case 1, 2:
			s.writes, s.maybe = draw(), rng.IntN(5) == 0
		case 3:
			s.sees, s.writes, s.maybe = draw(), draw(), rng.IntN(5) == 0
		default:
			s.sees, s.differs = draw(), true
		}
		steps = append(steps, s)
	}
	return steps
}

func TestCertainLossesDontAffectTheVerdict(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	shortened := map[component.Verdict]int{}
	for range 20_000 {
		steps := randomSteps(rng)
		settle(steps)
		whole, rest := part{initial: absent, steps: steps}, part{initial: absent, steps: withoutCertainLosses(steps)}
		if len(rest.steps) == len(steps) {
			continue
		}
		want := whole.check(t.Context(), 1<<20)
		if got := rest.check(t.Context(), 1<<20); got != want {
			t.Fatalf("%+v is %v, but %v without its certain losses", steps, want, got)
		}
		shortened[want]++
	}
	if shortened[component.Legal] < 100 || shortened[component.Illegal] < 100 {
		t.Errorf("too few histories had certain losses: %v", shortened)
	}
}
