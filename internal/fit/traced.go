package fit

import (
	"os"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Traced says which programs of a store a simulation runs as they are, under the tracer. It builds the others from their Go source.
type Traced struct {
	Server, Client bool
	// Commands are those for ready, leader, setup, and join, as far as they don't run the server's own program.
	Commands bool
	Upgrades bool // the server of a build that members are upgraded from or to
}

// TracedOf returns them for a scenario. store is that of its target file, or nil.
func TracedOf(s *scenarios.Scenario, store *target.Store) Traced {
	if store == nil {
		info, err := os.Stat(s.Target.Binary)
		isCheckout := err == nil && info.IsDir()
		return Traced{Server: traits.Of(s.Target.Name).Has(traits.EtcdServer) && s.Target.Binary != "" && !isCheckout}
	}
	hasClientProgram := store.Described == nil && store.API == ""
	return Traced{
		Server:   TracesServer(store.OwnBuild()),
		Client:   s.Target.Client != "" && store.API == "" || hasClientProgram && store.Simulate.Client == "",
		Commands: slices.ContainsFunc(store.EachBuild(), runsOtherPrograms),
		Upgrades: len(store.Builds) > 0 && slices.ContainsFunc(store.EachBuild(), TracesServer),
	}
}

// TracesServer reports whether a simulation traces the server of one build.
func TracesServer(store *target.Store) bool {
	return store.Simulate.Server == "" || store.Described.Is(described.Maelstrom) // its bridge starts a child process
}

// runsOtherPrograms reports whether a store has commands that don't start its server's program.
func runsOtherPrograms(store *target.Store) bool {
	return slices.ContainsFunc([][]string{store.Ready.Command, store.Leader.Command, store.Setup, store.Join.Command}, func(command []string) bool {
		return len(command) > 0 && len(store.Command) > 0 && command[0] != store.Command[0]
	})
}

// Any reports whether the simulation needs the tracer at all.
func (t Traced) Any() bool { return t != Traced{} }
