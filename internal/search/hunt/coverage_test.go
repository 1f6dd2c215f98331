package hunt

import (
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Calm runs that pass don't make up for storms that never met a working store.
func TestCoverageOfRuns(t *testing.T) {
	empty := history.Coverage{Check: "activity", Fault: "storm", Name: "storm-writes", Needed: 5, Gap: "no writes"}
	served, optional := empty, empty
	served.Got, optional.Optional = 5, true
	ofCheck := history.Coverage{Check: "recovery", Name: history.CoversCatchUp, Needed: 1, Gap: "no writes"}
	for name, c := range map[string]struct {
		runs     []history.Coverage
		doubt    string
		untested bool
	}{
		"never":         {[]history.Coverage{empty, empty, empty}, "no writes", true},
		"by accident":   {[]history.Coverage{empty, empty}, "", true},
		"once":          {[]history.Coverage{empty, empty, empty, served}, "", false},
		"of a check":    {[]history.Coverage{ofCheck, ofCheck, ofCheck}, "no writes", true},
		"blocking once": {[]history.Coverage{optional, empty, optional}, "", true},
		"only optional": {[]history.Coverage{optional, optional, optional}, "", true},
	} {
		h := &Hunt{state: &State{Runs: 10, Passed: 6, WithFault: counts{"storm": len(c.runs)}}}
		h.opts.Space = &Space{Base: scenarios.Default()}
		for _, entry := range c.runs {
			h.state.countCoverage([]history.Coverage{entry, entry})
		}
		if got := slices.Contains(capability.Lines(gapsOf(h.coverage())), c.runs[0].Subject()+": no writes"); firstObstacle(h) != c.doubt || got != c.untested {
			t.Errorf("%s: the doubt is %q, and the record %+v", name, firstObstacle(h), h.coverage())
		}
	}
}

// firstObstacle returns why a hunt can't pass, or "".
func firstObstacle(h *Hunt) string {
	if gaps := h.blockingGaps(); len(gaps) > 0 {
		return gaps[0].Gap
	}
	return ""
}
