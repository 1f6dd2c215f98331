package builds

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"

	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/source/revision"
	"github.com/whitewater-kv/whitewater/internal/stores/releases"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func chooseEtcd(t *scenarios.Target, base revision.Base) error {
	if base.Release != "" {
		v, err := releases.Parse(base.Release)
		t.Binary, t.Etcd, t.Version = "", string(v), ""
		return err
	}
	if !IsDirectory(t.Binary) { // a binary may be anywhere in its checkout
		base.Path = cmp.Or(base.Root, base.Path)
	}
	t.Binary, t.Etcd, t.Version = base.Path, "", ""
	if _, err := os.Stat(filepath.Join(base.Path, "go.mod")); err != nil && (base.Root != "" || IsDirectory(base.Path)) {
		return errors.New("it has no go.mod, so it isn't a checkout of etcd")
	}
	return nil
}

// etcdCheckout describes a checkout of etcd as a store whose server has yet to be built, or returns nil for another target.
func etcdCheckout(t scenarios.Target) *target.Store {
	if !traits.Of(t.Name).Has(traits.EtcdServer) || !IsDirectory(t.Binary) {
		return nil
	}
	dir, _ := filepath.Abs(t.Binary)                    // it was just found
	if exists(filepath.Join(dir, "server", "go.mod")) { // from 3.5 on
		dir = filepath.Join(dir, "server")
	}
	return &target.Store{Folder: dir, Command: []string{"{here}/.unbuilt"}, Simulate: target.Packages{Server: "."}}
}

// BuildCheckout builds a target for real time, if it is a checkout of etcd, and has it use the binary. say may be nil.
func BuildCheckout(ctx context.Context, t *scenarios.Target, say func(string)) error {
	checkout := etcdCheckout(*t)
	if checkout == nil {
		return nil
	}
	if say != nil {
		say("etcd in " + t.Binary + ": compiling (the first time takes minutes)")
	}
	if err := fit.Provide(ctx, checkout); err != nil {
		return failure.Environment(err)
	}
	t.Binary = checkout.Built.Server
	return nil
}
