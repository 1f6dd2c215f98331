//go:build !whitewater_portable

package target

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
)

// A service gets a new container from the other image, with the volumes of the old one.
func TestUpgradeOfAContainer(t *testing.T) {
	old := containers(t, `echo old >> /layer; cat /layer >> kv.conf`)
	next := containers(t, `echo new >> /layer; cat /layer >> kv.conf`)
	next.Compose.Files = []string{"next.yaml"}
	if err := next.CheckUpgrade(old); err != nil {
		t.Fatal(err)
	}
	c, _ := launch(t, Across([]Build{{Name: "old", Store: old}, {Name: "next", Store: next, Own: true}}), cluster.Spec{Nodes: 2, Net: true})
	switchBuild(t, c, "n2", 1)
	if answer, err := ask(t.Context(), c.Endpoints["n1"], "/ask"); !strings.Contains(answer, " seededold\nnew\n<nil>") {
		t.Errorf("n1 heard %q, %v, from n2", answer, err)
	}
	if running, err := c.Releases.Running(t.Context(), "n2"); running != "next" {
		t.Errorf("n2 runs %q, %v", running, err)
	}

	next.Compose.Members[0].Volumes = nil
	if err := next.Compose.CheckSameVolumes(old.Compose); err == nil {
		t.Error("a member may lose its volume")
	}
	next.Compose.Members[0].Name = "db"
	if err := next.CheckUpgrade(old); err == nil {
		t.Error("a member may become another service")
	}
}

// Two wrappers that start the same server are no upgrade, unless both stand for the same build.
func TestAnUpgradeToTheSameProgramIsNotProven(t *testing.T) {
	wrapped := func() *Store {
		s := store()
		s.Folder = t.TempDir()
		if err := os.WriteFile(filepath.Join(s.Folder, "start"), []byte("#!/bin/sh\nexec \"$@\""), 0o755); err != nil {
			t.Fatal(err)
		}
		s.Command = append([]string{"{here}/start"}, s.Command...)
		return s
	}
	old := wrapped()
	c, _ := launch(t, Across([]Build{{Name: "old", Store: old}, {Name: "same", Store: old, Own: true}, {Name: "other", Store: wrapped()}}), cluster.Spec{Nodes: 2})
	switchBuild(t, c, "n1", 1)
	if running, err := c.Releases.Running(t.Context(), "n1"); running != "same" {
		t.Errorf("n1 runs %q, %v", running, err)
	}
	switchBuild(t, c, "n1", 2)
	if _, err := c.Releases.Running(t.Context(), "n1"); err == nil || !strings.Contains(err.Error(), "runs the same program") {
		t.Errorf("got %v", err)
	}
}
