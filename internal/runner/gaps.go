package runner

import (
	"errors"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/machine/capability"
)

// Gaps lists what this machine can't test, grouped by the reason. As an error, it refuses a run that needs those things.
type Gaps []gap

type gap struct {
	names  []string
	reason error
}

// Add records that something can't be tested. It does nothing if the reason is nil.
func (g *Gaps) Add(name string, reason error) {
	if reason == nil {
		return
	}
	for i, known := range *g {
		if known.reason.Error() != reason.Error() {
			continue
		}
		if !slices.Contains(known.names, name) {
			(*g)[i].names = append(known.names, name)
		}
		return
	}
	*g = append(*g, gap{[]string{name}, reason})
}

// Inconclusive reports whether a probe has failed without showing what the machine allows. That is no reason to test less.
func (g Gaps) Inconclusive() bool {
	return slices.ContainsFunc(g, func(one gap) bool {
		missing, ok := errors.AsType[*capability.Missing](one.reason)
		return ok && missing.Inconclusive
	})
}

// Lines returns a line for each reason, such as "power-loss, disk: CAUSE; REMEDY".
func (g Gaps) Lines() (lines []string) {
	for _, gap := range g {
		lines = append(lines, strings.Join(gap.names, ", ")+": "+gap.reason.Error())
	}
	return lines
}

func (g Gaps) Error() string {
	return "this machine can't test " + strings.Join(g.Lines(), "\n   nor ")
}
