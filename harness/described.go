package harness

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/cluster/target"
	"github.com/whitewater-kv/whitewater/internal/described"
	"github.com/whitewater-kv/whitewater/internal/described/grpc"
)

// builtInClient returns the client that a target file describes. It takes the place of a client program.
func builtInClient(store *target.Store) (p clients.Program, err error) {
	api := store.Described
	p = clients.Program{Name: "api: " + api.Protocol, BuiltIn: &described.Clients{API: api}, Supports: api.Supports(), Concurrent: true}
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
