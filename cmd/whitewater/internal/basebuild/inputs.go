package basebuild

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/runner/builds"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/internal/source/change"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// largestRead is the size up to which the lines of a file that the server reads are compared.
const largestRead = 1 << 20

// addRead adds files that a server may read to its build.
func addRead(b *change.Build, store *target.Store, files ...string) error {
	for _, file := range files {
		name, _ := filepath.Rel(store.Folder, file) // it was made from that folder
		if err := addFile(b, "{here}/"+filepath.ToSlash(name), file); err != nil {
			return err
		}
	}
	return nil
}

// addFile adds a file to a build, if it exists. A large one gets its sum as its text, and no path.
func addFile(b *change.Build, name, file string) error {
	info, err := os.Stat(file)
	if err != nil || !info.Mode().IsRegular() {
		return nil // only the other side has it
	}
	read := change.File{Path: file}
	if info.Size() > largestRead {
		read = change.File{Text: []byte(builds.SumOf(file))}
	} else if read.Text, err = os.ReadFile(file); err != nil {
		return failure.Environment(err)
	}
	b.Files[name] = read
	return nil
}

// buildOf returns all that decides how the store of a scenario behaves in a simulation.
func buildOf(ctx context.Context, r *runner.Runner, s *scenarios.Scenario) (*change.Build, error) {
	calm := *s
	calm.Faults.Random, calm.Target.UpgradeFrom, calm.Target.Upgrades = nil, "", nil
	cfg, err := r.Simulation(&calm)
	if err != nil {
		return nil, err
	}
	store := cfg.Target
	if err := simulation.Check(&calm, store); err != nil {
		return nil, runner.WithCode(ctx, err)
	}
	b, err := r.Simulator.Files(ctx, cfg)
	if err != nil || store == nil {
		return b, runner.WithCode(ctx, err)
	}
	b.Files["the target file"] = change.File{Text: store.Source, Path: filepath.Join(store.Folder, filepath.Base(s.Target.Name))}
	named, err := r.NamedFiles(store)
	return b, errors.Join(err, addRead(b, store, named...))
}

// Identify returns the sum of a scenario's build, or "" if that can't become the base of a change.
func Identify(ctx context.Context, r *runner.Runner, s *scenarios.Scenario) string {
	if !scenarios.IsTargetFile(s.Target.Name) && !builds.IsDirectory(s.Target.Binary) {
		return ""
	}
	b, err := buildOf(ctx, r, s)
	if err != nil { // a hunt does without the sum, and a comparison would report this
		return ""
	}
	return b.Sum()
}
