package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// CommandFault is the name of the fault that runs a step's Command. It isn't in All, because it can't be chosen at random.
const CommandFault = "run"

var userCommand = Fault{
	Name:    CommandFault,
	Target:  at("all"),
	Phrases: map[string]string{"": "a custom command"},
	Effects: does(history.Slows, history.Compacts, history.MovesLeader, history.Writes),
	Inject:  func(context.Context, *cluster.Cluster, Hit) (Heal, error) { return nothing, nil }, // see execute

	NotSimulated: "its command would run in real time",
}

// Execute runs the command of a step with this number until it ends, or ctx does. When it returns, nothing that the command started is left.
// It returns the end of the command's output, and an error unless the exit code was 0.
type Execute func(ctx context.Context, step int, command string, hit Hit) (output []string, err error)

// execute runs a step's command. The fault lasts as long as the command does, and the step's length is its time limit.
func (r *run) execute(ctx context.Context, step Step, hit Hit, f *history.Fault) {
	if r.Execute == nil {
		fail(f, history.FailedToStrike, errors.New("commands can't be run here"))
		return
	}
	limited, cancel := context.WithTimeout(ctx, step.For)
	defer cancel()
	before := r.exited(hit.Nodes)
	var err error
	f.Output, err = r.Execute(limited, f.ID, step.Command, hit)
	for _, n := range r.exited(hit.Nodes) {
		if !slices.Contains(before, n) {
			f.Evidence = append(f.Evidence, fmt.Sprintf("%s exited during the command", n))
		}
	}
	switch {
	case err == nil:
		f.TookEffect = true
		f.Evidence = append(f.Evidence, fmt.Sprintf("the command exited with code 0 after %v", (r.Now()-f.Active).Round(time.Millisecond)))
	case ctx.Err() != nil:
		fail(f, history.FailedToStrike, errors.New("the command was still running when the load ended, and was killed"))
	case errors.Is(limited.Err(), context.DeadlineExceeded):
		fail(f, history.FailedToStrike, fmt.Errorf("the command didn't finish within %v, and was killed", step.For))
	default:
		fail(f, history.FailedToStrike, fmt.Errorf("the command failed: %w", err))
	}
}

// exited returns those of some members whose processes have ended by themselves.
func (r *run) exited(nodes []history.NodeID) []history.NodeID {
	return slices.DeleteFunc(slices.Clone(nodes), func(n history.NodeID) bool { return r.c.Process == nil || r.c.Process.State(n) != "exited" })
}
