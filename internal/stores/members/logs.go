package members

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// logLever implements cluster.Logs.
type logLever struct{ members Processes }

func (l logLever) Tail(id history.NodeID, lines int) []string {
	if m, ok := l.members[id]; ok {
		return m.Tail(lines)
	}
	return nil
}

const (
	// quitTimeout is how long a process has to write its stacks. Not every program ends after that.
	quitTimeout = 3 * time.Second
	// stackLines is how many lines of a log are searched for them.
	stackLines = 100_000
)

func (l logLever) Stacks(ctx context.Context, id history.NodeID) ([]string, error) {
	proc, err := l.members.newest(id)
	if err == nil {
		err = proc.Quit(ctx)
	}
	if err != nil {
		return nil, err
	}
	select {
	case <-proc.Done():
	case <-time.After(quitTimeout):
	case <-ctx.Done():
	}
	return summariseStacks(l.Tail(id, stackLines)), nil
}

var (
	goroutineLine = regexp.MustCompile(`^goroutine \d+ [^\[]*\[([^,\]]+).*\]:$`)
	// callLine matches calls of functions that aren't in the standard library, and finds their names from the package on.
	callLine = regexp.MustCompile(`^(?:[\w-]+\.[\w.-]+/(?:\S+/)?([\w-]+\.\S+)|(main\.\S+))\(.*\)$`)
)

// What a summary has room for.
const (
	stackCalls = 64
	stackKinds = 1000
)

// summariseStacks returns a line for each kind of goroutine in the output of a Go program: how many there are, what they wait for, and in
// which functions. Those that wait for a lock come first.
func summariseStacks(lines []string) []string {
	count := map[string]int{}
	state, calls := "", []string(nil)
	for _, line := range append(lines, "goroutine 0 [end]:") {
		if head := goroutineLine.FindStringSubmatch(line); head != nil {
			if len(calls) > 0 {
				count[state+" in "+strings.Join(calls, " < ")]++
			}
			state, calls = head[1], nil
		} else if call := callLine.FindStringSubmatch(line); call != nil && state != "" && len(calls) < stackCalls {
			calls = append(calls, call[1]+call[2])
		}
	}
	urgency := func(kind string) int {
		if strings.Contains(kind, "Lock in ") || strings.HasPrefix(kind, "semacquire") {
			return 0
		}
		return 1
	}
	kinds := slices.SortedFunc(maps.Keys(count), func(a, b string) int { return cmp.Or(urgency(a)-urgency(b), strings.Compare(a, b)) })
	kinds = kinds[:min(len(kinds), stackKinds)]
	for i, kind := range kinds {
		kinds[i] = fmt.Sprint(count[kind], " × ", kind)
	}
	return kinds
}
