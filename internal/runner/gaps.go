package runner

import (
	"slices"
	"strings"
)

// Gaps lists what this machine can't test, grouped by the reason. As an error, it refuses a run that needs those things.
type Gaps []gap

type gap struct {
	names  []string
	reason string
}

// Add records that something can't be tested. It does nothing if the reason is nil.
func (g *Gaps) Add(name string, reason error) {
	if reason == nil {
		return
	}
	for i, known := range *g {
		if known.reason != reason.Error() {
			continue
		}
		if !slices.Contains(known.names, name) {
			(*g)[i].names = append(known.names, name)
		}
		return
	}
	*g = append(*g, gap{[]string{name}, reason.Error()})
}

// Lines returns a line for each reason, such as "power-loss, disk: CAUSE; REMEDY".
func (g Gaps) Lines() (lines []string) {
	for _, gap := range g {
		lines = append(lines, strings.Join(gap.names, ", ")+": "+gap.reason)
	}
	return lines
}

func (g Gaps) Error() string {
	return "this machine can't test " + strings.Join(g.Lines(), "\n   nor ")
}
