package latency

import (
	"slices"

	"github.com/whitewater-kv/whitewater/history"
)

// LowerBounds says which values of Quantiles aren't exact, because operations without a response reach them; see Histogram.Exact.
func (r *Recording) LowerBounds(face Face, quantiles ...float64) [][]bool {
	bounds := make([][]bool, len(quantiles))
	for i := range bounds {
		bounds[i] = make([]bool, len(r.Ended))
	}
	for rest := r.Slices; len(rest) > 0 && len(r.Ended) > 0; {
		first := rest[0].Second - rest[0].Second%r.Step
		n := 0
		for n < len(rest) && rest[n].Second < first+r.Step {
			n++
		}
		step := rest[:n]
		rest = rest[n:]
		if !slices.ContainsFunc(step, func(s Slice) bool { return s.Outcome == history.Unknown }) {
			continue
		}
		var waited []*Slice
		for i := range step {
			if step[i].Outcome != history.Fail {
				waited = append(waited, &step[i])
			}
		}
		h := histogramOf(waited, face)
		for i, q := range quantiles {
			inexact := !h.Exact(q)
			for second := first; second < min(first+r.Step, len(r.Ended)); second++ {
				bounds[i][second] = inexact
			}
		}
	}
	return bounds
}
