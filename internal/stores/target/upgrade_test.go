package target

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/stores/compose"
)

// switchBuild restarts a member with another build, and waits until it answers.
func switchBuild(t *testing.T, c *cluster.Cluster, id history.NodeID, place int) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := errors.Join(c.Process.Kill(ctx, id), c.Releases.Use(id, place), c.Process.Start(ctx, id)); err != nil {
		t.Fatal(err)
	}
	if err := sleep.Until(ctx, time.Millisecond, func() bool { return c.Status(ctx, id).Up }); err != nil {
		t.Fatalf("%s didn't come back: %v", id, err)
	}
}

// A member takes the other build's environment, files, ports, and probes, and keeps its data and the run's settings.
func TestUpgrade(t *testing.T) {
	old, next := store(), store()
	old.Files = map[string]string{"kv.conf": "old {setting.size}", "gone.conf": "", "{data}/seed": "old"}
	old.Settings = []Setting{{"size", []string{"1", "2"}}}
	next.Files = map[string]string{"kv.conf": "new {setting.size} {setting.cache}", "{data}/seed": "new"}
	next.Settings = []Setting{{"size", []string{"3", "2"}}, {"cache", []string{"on", "off"}}}
	next.Env, next.Ports, next.Source = map[string]string{"MOOD": "calm", "ADMIN": "{port.admin}"}, []string{"client", "admin"}, []byte("version: 1 # next")
	next.Leader = Probe{HTTP: "/"}
	s := Across([]Build{{Name: "panic: old", Store: old}, {Name: "next", Store: next, Own: true}})
	c, dir := launch(t, s, cluster.Spec{Nodes: 3, Args: []string{"--size=2", "--cache=off"}})
	expect := func(id history.NodeID, build, answer string) {
		t.Helper()
		running, err := c.Releases.Running(t.Context(), id)
		if running != build || c.Releases.Names()[c.Releases.Current(id)] != build || err != nil {
			t.Errorf("%s runs %q, %v; want %q", id, running, err, build)
		}
		if got, err := ask(t.Context(), c.Endpoints[id], "/"); got != answer {
			t.Errorf("%s answers %q, %v; want %q", id, got, err, answer)
		}
	}
	if err := c.Releases.Use("n1", 1); err == nil {
		t.Error("the build of a running member was replaced")
	}
	switchBuild(t, c, "n1", 1)
	expect("n1", "next", "n1 calm new 2 off")
	expect("n3", "panic: old", "n3 3 of 3 old 2")
	member := filepath.Join(dir, "nodes", "n1")
	if seed, _ := os.ReadFile(filepath.Join(member, "data/seed")); string(seed) != "old" {
		t.Errorf("the data has become %q", seed)
	}
	if _, err := os.Stat(filepath.Join(member, "gone.conf")); err == nil {
		t.Error("a file of the old build is left")
	}
	if !c.Status(t.Context(), "n1").Up || !c.Releases.(upgrades).probes["n1"].leads.Load() {
		t.Error("n1 wasn't asked with the leader probe of its build")
	}

	switchBuild(t, c, "n1", 0)
	expect("n1", "panic: old", "n1 1 of 3 old 2")
	evidence, err := c.Collect(t.Context())
	if err != nil || len(evidence[0].Crashes) > 0 {
		t.Errorf("crashes: %+v, %v", evidence[0].Crashes, err)
	}
	log, _ := os.ReadFile(filepath.Join(member, logName))
	builds := regexp.MustCompile(`(?m)^whitewater: this member starts with the build `).Split(strings.TrimSpace(string(log)), -1)
	if got := strings.Fields(strings.Join(builds, " ")); !slices.Equal(got, []string{"panic:", "old", "next", "panic:", "old"}) {
		t.Errorf("the log has %q", log)
	}
	if err := c.Process.Kill(t.Context(), "n1"); err != nil {
		t.Fatal(err)
	}
	if running, err := c.Releases.Running(t.Context(), "n1"); err == nil {
		t.Errorf("a dead member runs %q", running)
	}
}

func TestAValueThatOnlyOneBuildListsIsNotGivenToTheOther(t *testing.T) {
	old, next := &Store{Settings: []Setting{{"codec", []string{"none", "gzip"}}}}, &Store{Settings: []Setting{{"codec", []string{"none", "zstd"}}}}
	for chosen, want := range map[string]string{"none": "none none", "gzip": "gzip none", "zstd": "none zstd", "lz4": "lz4 lz4"} {
		r := &system{Store: Across([]Build{{Store: old}, {Store: next, Own: true}}), addresses: addresses{settings: map[string]string{"codec": chosen}}}
		if got := r.settingsFor(old)["codec"] + " " + r.settingsFor(next)["codec"]; got != want {
			t.Errorf("%s: got %s, want %s", chosen, got, want)
		}
	}
}

func TestBuildsThatCannotMeet(t *testing.T) {
	for want, change := range map[string]func(*Store){
		"it has 5 members":             func(s *Store) { s.Nodes = 5 },
		`is named "http"`:              func(s *Store) { s.Ports = []string{"http"} },
		"different numbers":            func(s *Store) { s.PortNumbers = map[string]string{"client": "80"} },
		"{peer.link}":                  func(s *Store) { s.Peers.Each = "{peer.address}" },
		"different values of api":      func(s *Store) { s.API = EtcdAPI },
		"only one of the builds has a": func(s *Store) { s.Compose = &compose.Project{} },
	} {
		own, other := store(), store()
		own.Nodes = 3
		change(other)
		if err := own.CheckUpgrade(other); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

// The old build's requests have no sequence numbers, so a retry would be applied twice.
func TestANewPromiseDoesNotBindOldMembers(t *testing.T) {
	old, next := store(), store()
	old.Promises, next.Promises = []string{"posix"}, []string{"posix", history.ExactlyOnce, history.RollingUpgrades}
	s := Across([]Build{{Name: "old", Store: old}, {Name: "next", Store: next, Own: true}})
	if want := []string{"posix", history.RollingUpgrades}; !slices.Equal(s.Promises, want) {
		t.Errorf("the cluster promises %v, want %v", s.Promises, want)
	}
}

// Members would never get the new file, so their upgrade would say nothing about it.
func TestAChangedFileInTheDataDirectoryIsRefused(t *testing.T) {
	old, next := store(), store()
	old.Files, next.Files = map[string]string{"{data}/kv.conf": "old"}, map[string]string{"{data}/kv.conf": "new"}
	if err := next.CheckUpgrade(old); err == nil || !strings.Contains(err.Error(), "{data}/kv.conf") {
		t.Errorf("got %v", err)
	}
}
