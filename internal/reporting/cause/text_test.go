package cause

import (
	"fmt"
	"strings"
	"testing"
)

func TestATerminalOnlyGetsCodeThatAnExperimentPointsTo(t *testing.T) {
	stack := func(function string) Stack {
		return Stack{Member: "n1", Frames: []Frame{{Function: function, Line: 1}}, Source: []Line{{1, function + "()"}}}
	}
	c := &Cause{Claims: []Claim{
		{Kind: Crash, Says: "This is what n1 was doing.", Stacks: []Stack{stack("idle")}},
		{Kind: Window, Says: "A crash causes it.", Trials: []Trial{{6, 6, "runs"}}, Stacks: []Stack{stack("rename"), stack("idle")}},
	}}
	for _, text := range []string{c.Text(), fmt.Sprint(c.Rows(true)), fmt.Sprint(c.Rows(false))} {
		if strings.Contains(text, "idle") || !strings.Contains(text, "rename()") {
			t.Errorf("got\n%s", text)
		}
	}
}
