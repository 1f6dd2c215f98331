package hunt

import (
	"testing"

	"github.com/whitewater-kv/whitewater/internal/search/blame"
	"github.com/whitewater-kv/whitewater/internal/search/gate"
)

func TestAFindingIsOnlyGoneFromAnotherBuild(t *testing.T) {
	hunt := func(build, version string, runs int) *State {
		return &State{Build: build, Version: version, Runs: runs}
	}
	for name, test := range map[string]struct {
		later []*State
		want  string
	}{
		"the same build":          {[]*State{hunt("a", "1.0", 500)}, statusUnsure},
		"an unknown build":        {[]*State{hunt("", "1.0", 500)}, statusUnsure},
		"another build":           {[]*State{hunt("b", "1.0", 500)}, statusGone},
		"another version":         {[]*State{hunt("", "1.1", 500)}, statusGone},
		"a reverted fix":          {[]*State{hunt("b", "1.0", 500), hunt("a", "1.0", 1)}, statusUnsure},
		"misses before the fix":   {[]*State{hunt("a", "1.0", 500), hunt("b", "1.0", 1)}, statusUnsure},
		"two hunts after the fix": {[]*State{hunt("b", "1.0", 500), hunt("c", "1.0", 1)}, statusGone},
	} {
		e := &entry{hunt: hunt("a", "1.0", 10), hunts: 1, shown: 5, runs: 10}
		if e.judge(test.later); e.status != test.want {
			t.Errorf("%s: got %s, want %s: %s", name, e.status, test.want, e.why)
		}
	}
}

func TestAFindingThatTheBaseHasIsNotNew(t *testing.T) {
	e := &entry{hunt: &State{}, hunts: 1, Finding: Finding{Blame: gate.NewBlame(blame.Facts{OnBase: blame.Count{Shown: 3, Runs: 3}})}}
	if e.judge(nil); e.status != statusThere {
		t.Error(e.status)
	}
}
