package whitewater

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/source/gomod"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// amendment returns a function that gives a store the test's server and variables.
func (c Config) amendment(t *testing.T, r *runner.Runner) (amend func(*target.Store), err error) {
	var pkg, program string
	switch {
	case c.Build == "":
	case c.Simulate != 0:
		pkg, err = c.simulatedPackage(t, r)
	default:
		program, err = build(t, c.Build)
	}
	return func(store *target.Store) {
		c.addEnv(store)
		store.Simulate.Server = cmp.Or(pkg, store.Simulate.Server)
		store.Command = append([]string{cmp.Or(program, store.Command[0])}, store.Command[1:]...)
	}, err
}

// addEnv gives the members of any build the test's variables.
func (c Config) addEnv(store *target.Store) {
	env := map[string]string{}
	maps.Copy(env, store.Env)
	maps.Copy(env, c.Env)
	store.Env = env
}

// simulatedPackage returns the package that a simulation builds. If the test chooses a version, an import path stays as it is, because
// that version replaces a requirement of the target file's module.
func (c Config) simulatedPackage(t *testing.T, r *runner.Runner) (string, error) {
	if c.Build[0] != '.' && c.choosesVersion(r) {
		return c.Build, nil
	}
	return locate(t, c.Build)
}

// choosesVersion reports whether the target file or the scenario names a version of the server. Errors in either are reported later.
func (c Config) choosesVersion(r *runner.Runner) bool {
	if store, err := r.ReadStore(cmp.Or(c.Target, defaultTarget)); err == nil && store.Simulate.Version != "" {
		return true
	}
	s, err := r.Load(cmp.Or(c.Scenario, scenarios.DefaultName))
	if err != nil {
		return false
	}
	if c.Change != nil {
		c.Change(s)
	}
	return s.Target.Binary != ""
}

// build builds a program in its own module, and returns its path.
func build(t *testing.T, pkg string) (string, error) {
	located, err := locate(t, pkg)
	if err != nil {
		return "", err
	}
	program := filepath.Join(t.TempDir(), "member")
	home, name := gomod.Home(".", located)
	builder := gocommand.Builder{Dir: home}
	if _, err := builder.Run(t.Context(), "build", "-o", program, "--", name); err != nil {
		return "", fmt.Errorf("build %s: %w", pkg, err)
	}
	return program, nil
}

// locate returns the absolute path of a package, or else its import path.
func locate(t *testing.T, pkg string) (string, error) {
	dir, err := os.Getwd()
	if err != nil {
		return "", err
	}
	if path := gomod.Locate(t.Context(), dir, pkg); path != "" {
		return path, nil
	}
	t.Logf("%s gets the dependencies of the test's module, because that replaces one of them, or because its own module can't be built alone", pkg)
	return pkg, nil
}
