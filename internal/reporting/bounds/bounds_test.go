package bounds_test

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/reporting/bounds"
)

func below10(value float64) bool { return value < 10 }

func source(why string, where bounds.Range) []bounds.Source {
	return []bounds.Source{{Range: where, Why: why}}
}

func TestDecide(t *testing.T) {
	small, large := source("small", bounds.Exactly(9))[0], source("large", bounds.Exactly(2))[0]
	for name, test := range map[string]struct {
		value          float64
		measured       bounds.Range
		doubts, proofs []bounds.Source
		verdict        bounds.Verdict
		why            string
	}{
		"all of it holds":              {5, bounds.Between(4, 6), nil, nil, bounds.Met, ""},
		"none of it holds":             {15, bounds.Between(10, 20), nil, nil, bounds.Missed, ""},
		"a part holds":                 {9, bounds.Between(8, 10), nil, nil, bounds.Inconclusive, "measured"},
		"no data":                      {math.NaN(), bounds.Exactly(math.NaN()), nil, nil, bounds.Inconclusive, "measured"},
		"a doubt that can't matter":    {15, bounds.Exactly(15), source("a", bounds.AtLeast(11)), nil, bounds.Missed, ""},
		"the widest doubt is named":    {15, bounds.Exactly(15), []bounds.Source{small, large}, nil, bounds.Inconclusive, "large"},
		"only towards the limit":       {15, bounds.Between(14, 900), []bounds.Source{small}, nil, bounds.Inconclusive, "small"},
		"a proof outweighs any doubt":  {5, bounds.Exactly(5), source("a", bounds.Unlimited), source("b", bounds.AtLeast(10)), bounds.Missed, "b"},
		"a proof that doesn't suffice": {15, bounds.Exactly(15), []bounds.Source{large}, source("b", bounds.AtLeast(8)), bounds.Inconclusive, "large"},
	} {
		e := bounds.Evidence{Value: test.value, Measured: source("measured", test.measured)[0], Doubts: test.doubts, Proofs: test.proofs}
		verdict, reason := e.Decide(below10, 10)
		if verdict != test.verdict || (reason == nil) != (test.why == "") || reason != nil && reason.Why != test.why {
			t.Errorf("%s: verdict %d, because of %+v", name, verdict, reason)
		}
	}
}

func TestEqualityInsideTheRangeIsInconclusive(t *testing.T) {
	e := bounds.Evidence{Value: 1, Measured: bounds.Source{Range: bounds.AtLeast(1)}}
	if verdict, _ := e.Decide(func(value float64) bool { return value == 3 }, 3); verdict != bounds.Inconclusive {
		t.Errorf("verdict %d", verdict)
	}
}

// A further doubt can take a verdict back, but never makes one, and the order of doubts doesn't matter.
func TestADoubtOnlyWidens(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	draw := func() bounds.Source { return bounds.Source{Range: bounds.Between(20*rng.Float64(), 20*rng.Float64())} }
	for range 1000 {
		first, second := draw(), draw()
		e := bounds.Evidence{Measured: draw(), Doubts: []bounds.Source{first}}
		before, _ := e.Decide(below10, 10)
		e.Doubts = []bounds.Source{first, second}
		after, _ := e.Decide(below10, 10)
		e.Doubts = []bounds.Source{second, first}
		swapped, _ := e.Decide(below10, 10)
		if after != before && after != bounds.Inconclusive || swapped != after {
			t.Fatalf("%+v: verdict %d, then %d, and %d in another order", e, before, after, swapped)
		}
	}
}
