package basebuild

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// prelude makes a repository with a store, and has functions for the scripts of the tests.
const prelude = `git() { command git -c user.name=a -c user.email=a@example.com "$@"; }
module() { mkdir -p $1; printf 'module example.com/%s\n\ngo 1.26\n' $2 >$1/go.mod; }
program() { mkdir -p $1; printf 'package main\n\nfunc main() {}\n' >$1/main.go; }
library() { module $1 lib; echo 'package lib' >$1/lib.go; echo 'package main; import _ "example.com/lib"' >server/lib.go; }
replace() { printf 'require example.com/lib v0.0.0\nreplace example.com/lib => %s\n' $1 >>go.mod; }
config() { echo safe >store.conf; echo 'env: { CONFIG: "{here}/store.conf" }' >>target.yaml; }
generated() { echo version.go >.gitignore; echo 'package main; import _ "embed"' >server/version.go; }
branch() { git add -A; git commit -qm base; git switch -qc change; }
edit() { echo 'var edited int' >>${1:-server/main.go}; }
git init -q -b main; module . store; program server; program client
printf '%s\n' 'version: 1' 'name: store' 'command: ["{here}/store", "{address}"]' 'simulate: { server: ./server, client: ./client }' >target.yaml
`

// enter runs a script in a new repository, and returns a scenario for its store.
func enter(t *testing.T, script string) *scenarios.Scenario {
	t.Helper()
	tier.NeedsProgram(t, "git")
	cache, _ := os.UserCacheDir() // Go keeps its own, or it would index the standard library again
	t.Setenv("GOCACHE", cmp.Or(os.Getenv("GOCACHE"), filepath.Join(cache, "go-build")))
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("GOPROXY", "off")
	t.Chdir(t.TempDir())
	if said, err := exec.Command("sh", "-ec", "mkdir repo; cd repo; "+prelude+script).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, said)
	}
	t.Chdir("repo")
	s := scenarios.Default()
	s.Target.Name = "target.yaml"
	return s
}

func TestWhatAChangeIs(t *testing.T) {
	tier.Slow(t, "it lists the packages of many builds")
	tier.Needs(t, "simulations", simulation.Check(scenarios.Default(), nil))
	for script, want := range map[string]string{
		"branch":                                   "UNKNOWN .*same commit",
		"branch; echo words >README.md":            "PASS .*same build",
		"config; branch; echo fast >store.conf":    "^store.conf$",
		"config; branch; echo fast >included.conf": "^included.conf$",
		`printf '//go:build cgo\n\npackage main\n' >server/fast.go; branch; edit server/fast.go`: "UNKNOWN .*server/fast.go",
		"generated; branch; edit":                                                                                "^server/main.go$",
		"generated; branch; echo 2 >api.proto":                                                                   "UNKNOWN .*api.proto",
		"library ../lib; replace ../lib; branch; edit":                                                           "^server/main.go$",
		"library lib; replace $PWD/lib; branch; edit lib/lib.go":                                                 "^lib/lib.go$",
		"library ../lib; (cd ..; go work init repo lib); branch; edit":                                           "^server/main.go$",
		"echo go.work >.gitignore; library lib; branch; module new new; go work init . lib new; edit lib/lib.go": "^lib/lib.go$",
		"mv target.yaml old.yaml; branch; git mv old.yaml target.yaml; echo 'nodes: 1' >>target.yaml":            "^target.yaml$",
		"mv target.yaml client ..; branch; mv ../target.yaml ../client .":                                        "PASS .*same build",
	} {
		t.Run("", func(t *testing.T) {
			pair, err := Find(t.Context(), &runner.Runner{Root: "runs", Simulated: true}, enter(t, script), "main")
			if err != nil {
				t.Fatal(script, err)
			}
			c, err := pair.FromSource(t.Context())
			if err != nil {
				t.Fatal(script, err)
			}
			got := ""
			for _, h := range c.Hunks {
				got += c.Checkout.Name(h.File)
			}
			if len(c.Hunks) == 0 {
				got = c.Same(t.Context(), false, 0).Text
			}
			if !regexp.MustCompile(want).MatchString(got) || c.Same(t.Context(), true, 0).Exit != reports.ExitPass {
				t.Errorf("%s: got %q, want %s", script, got, want)
			}
		})
	}
}

func TestAHuntOnMainHasTheBuildOfALaterBase(t *testing.T) {
	tier.Slow(t, "it calls Git and the go command many times")
	tier.Needs(t, "simulations", simulation.Check(scenarios.Default(), nil))
	r, s := &runner.Runner{Root: "runs", Simulated: true}, enter(t, "config; branch")
	nightly := Identify(t.Context(), r, s)
	if err := os.WriteFile("store.conf", []byte("fast"), 0o644); err != nil {
		t.Fatal(err)
	}
	pair, err := Find(t.Context(), r, s, "main")
	if err != nil {
		t.Fatal(err)
	}
	if c, err := pair.FromSource(t.Context()); err != nil || c.Base.Sum() != nightly || c.New.Sum() == nightly {
		t.Errorf("only the base must have the sum %s: %v", nightly, err)
	}
}

func TestSidesThatCantDifferAreRefused(t *testing.T) {
	tier.Slow(t, "it calls Git and the go command many times")
	r := &runner.Runner{Root: "runs"}
	s := enter(t, "sed 's|{here}/||' target.yaml >new; mv new target.yaml; go work init .; branch; edit")
	pair, err := Find(t.Context(), r, s, "main")
	if err != nil {
		t.Fatal(err)
	}
	if err := pair.Build(t.Context()); err == nil || !strings.Contains(err.Error(), "the same program, store;") {
		t.Errorf("with a server from PATH: got %v", err)
	}
	t.Setenv("GOWORK", pair.now.Workspace)
	if _, err := Find(t.Context(), r, s, "main"); err == nil || !strings.Contains(err.Error(), "unset it") {
		t.Errorf("with GOWORK: got %v", err)
	}
}

func TestTheBaseDoesWithoutWhatIsNew(t *testing.T) {
	old := &target.Store{Settings: []target.Setting{{Name: "log", Values: []string{"plain"}}, {Name: "size", Values: []string{"1"}}}}
	now := &target.Store{Settings: []target.Setting{{Name: "log", Values: []string{"plain", "packed"}}, old.Settings[1]}}
	if got := withoutNewSettings(map[string]string{"log": "packed", "mode": "fast", "size": "7"}, old, now); fmt.Sprint(got) != "map[size:7]" {
		t.Errorf("got the settings %v", got)
	}
	old.Supports = []string{history.Get.Function(), history.Put.Function()}
	load := scenarios.Load{Workloads: []string{"register", "bank"}, Mix: map[string]int{"write": 1, "cas": 1, "transfer": 1}}
	if fitLoad(&load, fit.Sendable(old, workloads.All)); fmt.Sprint(load.Workloads, load.Mix) != "[register] map[write:1]" {
		t.Errorf("got the load %v %v", load.Workloads, load.Mix)
	}
}

func TestAnIgnoredBuildIsNotComparedWithItself(t *testing.T) {
	tier.Slow(t, "it calls Git many times")
	const setup = `mkdir dist; echo dist >.gitignore; echo 1 >dist/%[1]s; echo 1 >server.ts
printf '%%s\n' 'version: 1' 'command: [node, "{here}/dist/%[1]s", "{address}"]' 'api: redis' >target.yaml
config; branch; echo 2 >%[2]s`
	for _, test := range []struct {
		ignored, changed string
		refused          bool
	}{{"server.js", "server.ts", true}, {"server.js", "store.conf", false}, {"key.pem", "server.ts", false}} {
		t.Run(test.ignored+" "+test.changed, func(t *testing.T) {
			pair, err := Find(t.Context(), &runner.Runner{Root: "runs"}, enter(t, fmt.Sprintf(setup, test.ignored, test.changed)), "main")
			if err != nil {
				t.Fatal(err)
			}
			if err := pair.checkDifferent(t.Context()); (err != nil) != test.refused {
				t.Errorf("got %v", err)
			}
		})
	}
}

func TestTheBaseKeepsWorkloadsThatHuntsDoNotDrawByDefault(t *testing.T) {
	old := &target.Store{Supports: []string{history.Get.Function(), history.Put.Function(), history.Append.Function()}}
	load := scenarios.Load{Workloads: []string{"register", "list-append"}, Mix: map[string]int{"write": 1, "append": 1}}
	if fitLoad(&load, fit.Sendable(old, workloads.All)); fmt.Sprint(load.Workloads, load.Mix) != "[register list-append] map[append:1 write:1]" {
		t.Errorf("got the load %v %v", load.Workloads, load.Mix)
	}
}

func TestABenchmarkDoesNotUseAStaleBinary(t *testing.T) {
	tier.Slow(t, "it compiles both builds")
	r, s := &runner.Runner{Root: "runs"}, enter(t, "echo /store >.gitignore; branch; go build -o store ./server; edit")
	pair, err := Find(t.Context(), r, s, "main")
	if err != nil {
		t.Fatal(err)
	}
	if err := pair.rebuild(t.Context(), pair.New, pair.now.Store); err != nil {
		t.Fatal(err)
	}
	if store, err := r.Store(pair.New.Target.Name); err != nil || store.Built.Server == "" {
		t.Errorf("runs would start the binary from before the edit: %v", err)
	}
}
