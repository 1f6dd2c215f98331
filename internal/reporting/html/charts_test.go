package html

import (
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// A curve has a value where a table has one, and a lower bound where the table has a bound.
func TestCurvesAgreeWithTables(t *testing.T) {
	h := latency.NewHistogram()
	for range 980 {
		h.Record(time.Millisecond)
	}
	h.RecordUnanswered(5*time.Second, 20)
	axis := []float64{2, 10, 100, 1000}
	curve := curveOf(h, axis)
	for i, x := range axis {
		cell := claims.ShowQuantile(h, 1-1/x)
		bound := strings.HasPrefix(cell, "≥")
		exact := !bound && cell != claims.NoFigure
		if (curve.Exact[i] != nil) != exact || (curve.AtLeast[i] != nil) != bound {
			t.Errorf("for one in %v, the table has %s, and the curve has the value %v and the bound %v", x, cell, curve.Exact[i], curve.AtLeast[i])
		}
	}
}
