package moments_test

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/internal/records/moments"
)

// An index finds the same spans as a loop over all of them, whether or not they are in order.
func TestIndexAgreesWithALoop(t *testing.T) {
	type span struct{ from, to time.Duration }
	rng := rand.New(rand.NewPCG(1, 2))
	random := func() span {
		from := time.Duration(rng.IntN(100))
		return span{from, from + time.Duration(rng.IntN(1+rng.IntN(50)))}
	}
	for size := range 60 {
		spans := make([]span, size)
		for i := range spans {
			spans[i] = random()
		}
		if size%2 == 0 {
			slices.SortFunc(spans, func(a, b span) int { return int(a.from - b.from) })
		}
		index := moments.NewIndex(spans, func(s *span) (from, to time.Duration) { return s.from, s.to })
		for range 20 {
			asked := random()
			var want []*span
			for i, s := range spans {
				if s.to >= asked.from && s.from <= asked.to {
					want = append(want, &spans[i])
				}
			}
			if got := slices.Collect(index.Between(asked.from, asked.to)); !slices.Equal(got, want) {
				t.Fatalf("%v in %v: found %d spans instead of %d", asked, spans, len(got), len(want))
			}
			for first := range index.Between(asked.from, asked.to) {
				if first != want[0] {
					t.Fatalf("%v in %v: %v came first", asked, spans, *first)
				}
				break
			}
		}
	}
}
