package hunt

import (
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/search/blame"
	"github.com/whitewater-kv/whitewater/internal/search/gate"
)

func TestExcusesAreNotCountedAsProblems(t *testing.T) {
	old := topic{label: "old", noun: "problem"}
	old.addOutcome(&Finding{})
	for _, kind := range []blame.Kind{blame.Excuse, blame.NoStart, blame.Excuse, blame.Doubt} {
		old.addOutcome(&Finding{Trouble: &gate.Trouble{Kind: kind}})
	}
	if got, want := old.line(80)[1], "2 problems, 2 excuses, 1 inconclusive outcome:"; !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want it to begin with %q", got, want)
	}
}
