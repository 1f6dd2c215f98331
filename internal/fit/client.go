package fit

import (
	"cmp"
	"fmt"
	"path"
	"path/filepath"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/described/grpc"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// ShellClient is any program that follows the protocol of client programs.
func ShellClient(command string) clients.Program {
	return clients.Program{Name: command, Path: "/bin/sh", Args: []string{"-c", command}}
}

// ClientOf returns the client program for the store of a target file, or the one that the scenario names instead. Provide builds it if that is
// necessary.
func ClientOf(s *scenarios.Scenario, store *target.Store) (clients.Program, error) {
	command, err := store.ClientCommand()
	if err != nil {
		return clients.Program{}, err
	}
	best, err := store.Level("")
	p := ShellClient(cmp.Or(s.Target.Client, command))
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
	if p.BuiltIn.GRPC, err = grpc.Dialer(file); err != nil {
		return p, fmt.Errorf("%s: %w", api.Place("proto"), err)
	}
	return p, nil
}
