package scenarios

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
)

// Each file in testdata/targets has an invalid target file and its errors.
func TestTargetProblems(t *testing.T) {
	paths, _ := filepath.Glob("testdata/targets/*.txtar")
	if len(paths) == 0 {
		t.Fatal("no golden files")
	}
	for _, path := range paths {
		archive, err := txtar.ParseFile(path)
		if err != nil {
			t.Fatal(err)
		}
		s, err := ParseTarget(archive.Files[0].Name, archive.Files[0].Data, known)
		if err == nil {
			t.Errorf("%s: accepted as %+v", path, s)
			continue
		}
		got := err.Error() + "\n"
		if tier.Updating() {
			archive.Files = append(archive.Files[:1], txtar.File{Name: "want", Data: []byte(got)})
			if err := os.WriteFile(path, txtar.Format(archive), 0o644); err != nil {
				t.Fatal(err)
			}
			continue
		}
		if len(archive.Files) < 2 || got != string(archive.Files[1].Data) {
			t.Errorf("%s: got:\n%s", path, got)
		}
	}
}

// All fields of a target file arrive, and those that are missing have their defaults.
func TestTargetFields(t *testing.T) {
	s, err := ParseTarget("stores/my kv.yaml", []byte(`
version: 1
doc: a store
nodes: 3
command: [kv, "{address.raft}", "{peers}"]
env: { LEVEL: 2 }
files: { kv.conf: "id = {id}" }
ports: [client, raft]
peers: { each: "{peer.id}={peer.link.raft}", join: " ", self: true }
ready: { http: /health }
leader: { command: [kv, status, "{port}"], contains: leader }
client: "{here}/client"
levels:
  strong: {}
  fast: { reads: stale, writes: lossy }
faults: [kill, partition]
election-timeout: 4s
join-args: [--join, "{setting.log}"]
settings: { log: [wal, bolt], batch: [64] }
simulate: { server: ./kv, client: ./client, tags: [sdk, go1.26], version: v2.10.22 }
`), known)
	if err != nil {
		t.Fatal(err)
	}
	s.Source = nil
	folder, err := filepath.Abs("stores")
	if err != nil {
		t.Fatal(err)
	}
	want := &target.Store{Name: "my-kv", Doc: "a store", Folder: folder, Nodes: 3, Command: []string{"kv", "{address.raft}", "{peers}"},
		Env: map[string]string{"LEVEL": "2"}, Files: map[string]string{"kv.conf": "id = {id}"}, Ports: []string{"client", "raft"},
		Peers: target.Peers{Each: "{peer.id}={peer.link.raft}", Join: " ", Self: true}, Ready: target.Probe{HTTP: "/health"},
		Leader: target.Probe{Command: []string{"kv", "status", "{port}"}, Contains: "leader"}, Client: "{here}/client",
		Levels: []target.Level{{Name: "strong", Reads: "linearizable", Writes: "durable"}, {Name: "fast", Reads: "stale", Writes: "lossy"}},
		Faults: []string{"kill", "partition"}, Election: 4 * time.Second, JoinArgs: []string{"--join", "{setting.log}"},
		Settings: []target.Setting{{Name: "log", Values: []string{"wal", "bolt"}}, {Name: "batch", Values: []string{"64"}}},
		Simulate: target.Packages{Server: "./kv", Client: "./client", Tags: []string{"sdk", "go1.26"}, Version: "v2.10.22"}}
	if !reflect.DeepEqual(s, want) {
		t.Errorf("got  %+v\nwant %+v", s, want)
	}
	s, err = ParseTarget("kv.yaml", []byte("version: 1\ncommand: [kv]\nclient: c"), known)
	if err != nil || !slices.Equal(s.Ports, []string{"client"}) || s.Peers.Join != "," {
		t.Errorf("defaults: %+v, %v", s, err)
	}
}

// A scenario with a target file has no settings of etcd's members.
func TestScenarioWithTargetFile(t *testing.T) {
	s, err := Parse("s.yaml", []byte("version: 1\ntarget: { name: kv.yaml, election-timeout: 4s, vary: true }\nload: { level: fast }"), known)
	if err != nil || s.Target.Name != "kv.yaml" || s.Load.Level != "fast" {
		t.Errorf("%+v, %v", s, err)
	}
	for text, want := range map[string]string{
		"target: { name: kv.yaml, tls: true }":         "target.tls: can't be combined with a target file",
		"target: { name: kv.yaml, snapshot-count: 5 }": "target.snapshot-count: can't be combined with a target file",
		"target: { name: kv.yml2 }":                    `unknown value "kv.yml2" in name`,
	} {
		if _, err := Parse("s.yaml", []byte("version: 1\n"+text), known); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", text, err, want)
		}
	}
}

func TestAStoreDescribesItself(t *testing.T) {
	const head = "version: 1\ncommand: [kv]\nclient: ./client\nsettings: { entries: [8192, 20] }\n"
	store, err := ParseTarget("kv.yaml", []byte(head+`
presets:
  frequent-snapshots: [{ settings: { entries: 5 } }, { settings: { entries: 20 } }]
  small-segments: { variables: { wal.size: 4096 } }
snapshot-after: 9000
events: { catch-up: ["log:installed.snapshot"] }
promises: [posix]`), Names{})
	if err != nil {
		t.Fatal(err)
	}
	p := store.Profile("")
	got := fmt.Sprint(p.Choices("frequent-snapshots")[1].Args, p.Choices("small-segments")[0].Variables, p.Defaults.Args, p.SnapshotAfter, p.Events["catch-up"], p.FileSystems())
	if want := "map[entries:20] map[wal.size:4096] map[entries:8192] 9000 [log:installed.snapshot] [ext4 xfs posix]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	for text, want := range map[string]string{
		"presets: { tiny: { settings: { entry: 5 } } }": `presets.tiny: unknown setting "entry" of kv; allowed: entries`,
		"presets: { tiny: { entries: 5 } }":             `unknown field "entries"`,
		"presets: { tiny: [] }":                         "tiny must have fields",
		"events: { restart: [Snap] }":                   "expected log: and a regular expression",
		"events: { restart: ['log:('] }":                "missing closing )",
		"events: { later: ['log:x'] }":                  `unknown field "later"`,
		"promises: [speed]":                             `unknown promise "speed"`,
	} {
		if _, err := ParseTarget("kv.yaml", []byte(head+text), Names{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", text, err, want)
		}
	}
}
