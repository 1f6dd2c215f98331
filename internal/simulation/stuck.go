package simulation

import (
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/records/problems"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
)

const (
	// suspectEvery is how often the busiest process is looked for during a silence, and suspicious is the processor time that makes it a suspect.
	suspectEvery = 2 * time.Second
	suspicious   = 4 * time.Second
	// stacksBytes is how much of the end of its log is searched for its stacks.
	stacksBytes = 8 << 20
)

// suspect is the process that keeps simulated time from passing. The zero value means that none does.
type suspect struct {
	name, log string
	spent     time.Duration // during the silence
}

// busiest returns the process below the harness that has used the most processor time since an earlier look, if that is suspicious.
func busiest(harness int, since procs.Usage) (s suspect) {
	usage, _ := procs.ReadOwnUsage() // without it, there is no suspect
	for _, pid := range usage.Descendants(harness) {
		dir, err := os.Readlink(fmt.Sprintf("/proc/%d/cwd", pid))
		if spent := usage.Spent(since, pid); err == nil && pid != harness && spent >= max(suspicious, s.spent) {
			log, _ := os.Readlink(fmt.Sprintf("/proc/%d/fd/2", pid)) // without it, the place isn't known
			s = suspect{filepath.Base(dir), log, spent}
		}
	}
	return s
}

// stuck returns the error of a simulation that was ended after a silence. Its processes have written their stacks.
func (s suspect) stuck(silence time.Duration) error {
	if s.name == "" {
		return fmt.Errorf("simulated time stood still for %v: a process is in a busy loop, or is waiting for something outside of the "+
			"simulation; the logs end with the stacks of all goroutines", silence)
	}
	what := fmt.Sprintf("it ran on the CPU for %v while less than a simulated second passed", s.spent.Round(time.Second))
	if place := runningIn(endOf(s.log, stacksBytes)); place != "" {
		what += ", in " + place
	}
	return &cluster.EnvironmentError{Doing: "simulate " + s.name, Err: problems.SimulatorLimit(what),
		Hint: "a loop that never sleeps or blocks can't be simulated: make it sleep, even for a millisecond, or run in real time; the log ends with all stacks"}
}

// endOf returns the end of a file, or "" if it can't be read.
func endOf(name string, bytes int64) string {
	info, err := os.Stat(name)
	if err != nil || !info.Mode().IsRegular() {
		return ""
	}
	file, err := os.Open(name)
	if err != nil {
		return ""
	}
	defer file.Close()
	text, _ := io.ReadAll(io.NewSectionReader(file, max(0, info.Size()-bytes), bytes))
	return string(text)
}

var (
	goroutineState = regexp.MustCompile(`^goroutine \d+ .*\[(\w+)`)
	stackFrame     = regexp.MustCompile(`(?m)^(\S+)\(.*\)\n\t(\S+:\d+)`)
)

// runningIn returns the innermost place in the store's own code of the goroutine that was running when a process wrote its stacks, or else of
// one that was ready to: "main.loop (main.go:12)". It returns "" if there is none.
func runningIn(log string) string {
	goroutines := strings.Split(log[max(0, strings.LastIndex(log, "SIGQUIT: ")):], "\n\n")
	for _, wanted := range []string{"running", "runnable"} {
		for _, g := range goroutines {
			if state := goroutineState.FindStringSubmatch(g); state == nil || state[1] != wanted {
				continue
			}
			inTracer := strings.Contains(g, "/simulation/tracer/")
			for _, frame := range stackFrame.FindAllStringSubmatch(g, -1) {
				if strings.Contains(frame[1], ".") && wire.Own(frame[1]) && !inTracer { // the runtime's assembly has no package
					return fmt.Sprintf("%s (%s)", path.Base(frame[1]), path.Base(frame[2]))
				}
			}
		}
	}
	return ""
}
