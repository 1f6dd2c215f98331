package target

import (
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/container"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
	"github.com/whitewater-kv/whitewater/internal/stores/compose"
)

// explainExits adds to the evidence about a service where running it without Docker may have made a difference.
func explainExits(s *compose.Service, e *history.Evidence) {
	isCrash := func(line string) bool { return !slices.Contains([]string{"", lastwords.Fatal}, lastwords.Class(line)) }
	for i := range e.Exits {
		exit := &e.Exits[i]
		exit.Status = container.ProgramStatus(exit.Status)
		exit.NeverRan = slices.ContainsFunc(exit.Tail, container.FailedToStart)
		staysDown := s.Restarts == "" || strings.HasPrefix(s.Restarts, "on-failure") && exit.Status == "exit status 0"
		isOrderly := procs.EndOf(exit.Status) == "stopped" && !slices.ContainsFunc(exit.Tail, isCrash)
		exit.Restartable = exit.Restartable || !staysDown && isOrderly && !exit.NeverRan
	}
	if s.HasOwnStopSignal && e.Hung != nil {
		e.Hung, e.Notes = nil, append(e.Notes, "it ignored SIGTERM, but Docker would have stopped it with another signal")
	}
}
