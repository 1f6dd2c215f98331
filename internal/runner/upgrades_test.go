package runner

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster/local"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// buildsIn writes a target file into each of some new directories, and returns their parent.
func buildsIn(t *testing.T, names ...string) string {
	top := t.TempDir()
	for _, name := range names {
		text := "version: 1\ncommand: [" + name + "]\napi: http\nread: GET /" + name + "/{key}\nwrite: PUT /{key} {value}\n"
		file := filepath.Join(top, name, "target.yaml")
		if err := errors.Join(os.Mkdir(filepath.Dir(file), 0o755), os.WriteFile(file, []byte(text), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	return top
}

func programsOf(store *target.Store) (programs []string) {
	for _, b := range store.EachBuild() {
		programs = append(programs, b.Command[0])
	}
	return programs
}

// A worker gets all builds with its order, although it couldn't find them by their names.
func TestAWorkerGetsAllBuilds(t *testing.T) {
	top, r, s := buildsIn(t, "old", "own", "next"), &Runner{}, scenarios.Default()
	s.Target.Name = filepath.Join(top, "own", "target.yaml")
	s.Target.UpgradeFrom, s.Target.Upgrades = filepath.Join(top, "old"), []string{filepath.Join(top, "next", "target.yaml")}
	store, err := r.storeOf(s.Target)
	if err != nil {
		t.Fatal(err)
	}
	if store.Command[0] != "old" || store.OwnBuild().Command[0] != "own" {
		t.Errorf("members start on %s, and the build under test is %s", store.Command, store.OwnBuild().Command)
	}
	ready := &Ready{Job: campaign.Job{Scenario: s}, runner: r, store: store, servers: s.Target}
	sent, err := ready.orderFor(t.Context(), local.New(t.TempDir(), nil))
	data, _ := json.Marshal(sent)
	var received order
	if err := errors.Join(err, json.Unmarshal(data, &received), os.RemoveAll(top)); err != nil {
		t.Fatal(err)
	}
	there, err := scenarios.Parse("order.yaml", received.Scenario, scenarios.Names{})
	if err != nil {
		t.Fatal(err)
	}
	worker := &Runner{}
	received.shareStores(worker, there.Target)
	if store, err = worker.storeOf(there.Target); err != nil || !slices.Equal(programsOf(store), []string{"old", "own", "next"}) {
		t.Errorf("the worker has %+v, %v", store, err)
	}
}

// An error names the field and the build.
func TestABuildThatDoesNotExist(t *testing.T) {
	own := scenarios.Target{Name: filepath.Join(buildsIn(t, "own"), "own", "target.yaml"), Upgrades: []string{"./nowhere"}}
	if _, err := new(Runner).storeOf(own); err == nil || !strings.HasPrefix(err.Error(), "target.upgrades ./nowhere: not a Git revision") {
		t.Errorf("got %v", err)
	}
}

// A copy of the target file is no other build, unless it refers to files beside it.
func TestAnUpgradeToTheSameProgramIsRefused(t *testing.T) {
	top := buildsIn(t, "own")
	if err := os.CopyFS(filepath.Join(top, "copy"), os.DirFS(filepath.Join(top, "own"))); err != nil {
		t.Fatal(err)
	}
	r := new(Runner)
	store, err := r.storeOf(scenarios.Target{Name: filepath.Join(top, "own", "target.yaml"), UpgradeFrom: filepath.Join(top, "copy")})
	if err != nil {
		t.Fatal(err)
	}
	if err := r.checkOtherBuilds(store); err == nil || !strings.Contains(err.Error(), "starts the same program") {
		t.Errorf("got %v", err)
	}
}

// Two releases of a server usually only differ in its binary.
func TestAnotherBinaryIsAnotherBuild(t *testing.T) {
	const text = "version: 1\ncommand: ['{here}/server']\napi: http\nread: GET /{key}\nwrite: PUT /{key} {value}\n"
	with := func(binary string) scenarios.Target {
		dir := t.TempDir()
		file := filepath.Join(dir, "target.yaml")
		if err := errors.Join(os.WriteFile(file, []byte(text), 0o644), os.WriteFile(filepath.Join(dir, "server"), []byte(binary), 0o755)); err != nil {
			t.Fatal(err)
		}
		return scenarios.Target{Name: file}
	}
	for binary, want := range map[string]bool{"one": true, "two": false} {
		if got := new(Runner).namesSameFiles(t.Context(), with("one"), with(binary)); got != want {
			t.Errorf("the binaries one and %s count as the same: %t", binary, got)
		}
	}
}
