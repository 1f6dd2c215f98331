package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster/etcd"
	"github.com/whitewater-kv/whitewater/cluster/etcd/releases"
	"github.com/whitewater-kv/whitewater/cluster/target"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/revision"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// useCheckout has a scenario for the built-in etcd test the checkout of etcd that is the working directory, if it is one.
func useCheckout(t *scenarios.Target) {
	text, _ := os.ReadFile("go.mod") // without one, this isn't a checkout
	found := modulePath.FindSubmatch(text)
	if t.Name != etcd.Driver.Name || t.Binary != "" || t.Etcd != "" || found == nil {
		return
	}
	if module := string(found[1]); module == "go.etcd.io/etcd" || module == "go.etcd.io/etcd/v3" {
		t.Binary = "."
	}
}

// baseBuild is what --base names.
type baseBuild struct {
	revision.Base
	scenario *scenarios.Scenario // a copy of the new build's that tests the base
	title    string
	checkout string // a directory with the source of the new build; "" = that is a release
}

func baseOf(ctx context.Context, s *scenarios.Scenario, name string) (*baseBuild, error) {
	old, t := *s, &s.Target
	targetFile := scenarios.IsTargetFile(t.Name)
	if !targetFile && t.Name != etcd.Driver.Name {
		return nil, usagef("--base: %s has only one build; it works with etcd and with target files", t.Name)
	}
	checkout := ""
	switch {
	case isDirectory(t.Binary):
		checkout = t.Binary
	case targetFile:
		checkout = filepath.Dir(t.Name)
	case t.Binary != "":
		checkout = filepath.Dir(t.Binary)
	}
	base, err := revision.Resolve(ctx, name, checkout)
	switch {
	case errors.Is(err, revision.ErrUnknown) && checkout == "":
		return nil, usagef("--base %s: not a release or a directory; for a Git revision, run this in a checkout of etcd, or name one with --binary", name)
	case errors.Is(err, revision.ErrUnknown):
		return nil, usagef("--base %s: %w", name, err)
	case err != nil:
		return nil, environment(fmt.Errorf("--base %s: %w", name, err))
	case targetFile:
		err = chooseStore(&old.Target, base)
	default:
		err = chooseEtcd(&old.Target, base)
	}
	if err != nil {
		return nil, usagef("--base %s: %w", name, err)
	}
	if base.Commit != "" && !strings.HasPrefix(base.Commit, name) {
		name += fmt.Sprintf(" (%.10s)", base.Commit)
	}
	return &baseBuild{base, &old, name, checkout}, nil
}

func chooseEtcd(t *scenarios.Target, base revision.Base) error {
	if base.Release != "" {
		v, err := releases.Parse(base.Release)
		t.Binary, t.Etcd, t.Version = "", string(v), ""
		return err
	}
	if !isDirectory(t.Binary) { // a binary may be anywhere in its checkout
		base.Path = cmp.Or(base.Root, base.Path)
	}
	t.Binary, t.Etcd, t.Version = base.Path, "", ""
	if _, err := os.Stat(filepath.Join(base.Path, "go.mod")); err != nil && (base.Root != "" || isDirectory(base.Path)) {
		return errors.New("it has no go.mod, so it isn't a checkout of etcd")
	}
	return nil
}

// chooseStore takes the base's own target file, because its server may have other flags. If the server is a module of its own, as with
// --binary, the target file stays the same.
func chooseStore(t *scenarios.Target, base revision.Base) error {
	t.Version = ""
	if base.Release != "" || base.Root != "" && isDirectory(t.Binary) {
		t.Binary = cmp.Or(base.Release, base.Path)
		return nil
	}
	candidates := []string{filepath.Join(base.Path, filepath.Base(t.Name))}
	if base.Root == "" {
		candidates = append(candidates, base.Path, filepath.Join(base.Path, t.Name))
	}
	for _, path := range candidates {
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() && scenarios.IsTargetFile(path) {
			t.Name = path
			return nil
		}
	}
	if _, err := os.Stat(filepath.Join(base.Path, "go.mod")); err != nil || base.Root != "" {
		return fmt.Errorf("it has no %s; choose a base that has the target file", filepath.Base(t.Name))
	}
	t.Binary = base.Path
	return nil
}

func isDirectory(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// buildCheckout builds the server of a scenario for real time, if it names a checkout of etcd, and has the scenario use the binary.
func (a *app) buildCheckout(ctx context.Context, t *scenarios.Target, quiet bool) error {
	if t.Name != etcd.Driver.Name || !isDirectory(t.Binary) {
		return nil
	}
	dir, err := filepath.Abs(t.Binary)
	if err != nil {
		return err
	}
	if _, err := os.Stat(filepath.Join(dir, "server", "go.mod")); err == nil { // from 3.5 on
		dir = filepath.Join(dir, "server")
	}
	if !quiet {
		a.building("etcd in " + t.Binary + ": compiling (the first time takes minutes)")
	}
	// That is how the server of a target file is built, if its command doesn't exist.
	checkout := &target.Store{Folder: dir, Command: []string{"{here}/.unbuilt"}, Simulate: target.Packages{Server: "."}}
	if err := harness.Provide(ctx, checkout); err != nil {
		return environment(err)
	}
	t.Binary = checkout.Built.Server
	return nil
}
