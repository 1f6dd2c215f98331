// Package storeclient makes the client of a target file's store. Only entry points import it, because it links gRPC and a Protocol Buffers
// compiler, which would add a second to the link time of every test that uses the harness.
package storeclient

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"path/filepath"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/program/play"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/described/grpc"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Of returns the client program for the store of a target file, or the one that the scenario names instead. fit.Provide builds it if that
// is necessary.
func Of(s *scenarios.Scenario, store *target.Store) (clients.Program, error) {
	command, err := store.ClientCommand()
	if err != nil {
		return clients.Program{}, err
	}
	best, err := store.Level("")
	p := fit.ShellClient(cmp.Or(s.Target.Client, command))
	if s.Target.Client == "" && store.Built.Client != "" {
		p = clients.Program{Name: path.Base(store.Simulate.Client), Path: store.Built.Client}
	}
	if s.Target.Client == "" && store.Described != nil {
		p, err = builtInClient(store)
	}
	p.Beside = store.Asks()
	p.Level, p.Best = cmp.Or(s.Load.Level, best.Name), best.Name
	return p, err
}

// builtInClient returns the client that a target file describes. It takes the place of a client program.
func builtInClient(store *target.Store) (p clients.Program, err error) {
	api := store.Described
	p = clients.Program{Name: "api: " + api.Protocol, BuiltIn: &described.Clients{API: api}, Concurrent: true}
	p.Supports = append(api.Supports(), store.Asks()...)
	if api.Protocol != described.GRPC {
		return p, nil
	}
	file := strings.TrimPrefix(api.Proto, "{here}/")
	if file != "" && !filepath.IsAbs(file) {
		file = filepath.Join(store.Folder, file)
	}
	p.Speak = speakGRPC
	if p.BuiltIn.GRPC, err = grpc.Dialer(file); err != nil {
		return p, fmt.Errorf("%s: %w", api.Place("proto"), err)
	}
	return p, nil
}

func speakGRPC(ctx context.Context, c *cluster.Cluster, client *clients.Program) (program.Speaker, func()) {
	return grpc.Speak(ctx, &play.Plain{Cluster: c, Dial: c.Dial, Supports: client.Supports}, client.BuiltIn)
}

// Greet starts a store's client program once, and sets store.Supports to what it offers. Package fit then says which faults,
// workloads, and checks the store has. The client is the scenario's, or else the file's; if runs are simulated, or if the file has no
// other, it is simulate.client, which is built for this machine. A store with the built-in client has nothing to ask.
func Greet(ctx context.Context, s *scenarios.Scenario, store *target.Store, simulated bool) error {
	if store.API != "" {
		return nil
	}
	asked := *store
	if s.Target.Client == "" {
		if err := fit.ProvideClient(ctx, &asked, simulated); err != nil {
			return err
		}
	}
	client, err := Of(s, &asked)
	if err != nil {
		return err
	}
	if err := client.Check(ctx, []history.Kind{history.Get, history.Put}); err != nil { // the faults' probes need these
		return fmt.Errorf("client %s: %w", client.Name, err)
	}
	store.Supports = client.Supports
	return nil
}

// GreetAnyClient is Greet for either kind of time. If no client starts, the store's requests stay unknown, and a run will say why.
func GreetAnyClient(ctx context.Context, s *scenarios.Scenario, store *target.Store) {
	if Greet(ctx, s, store, false) != nil {
		_ = Greet(ctx, s, store, true)
	}
}
