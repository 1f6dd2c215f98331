package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/whitewater-kv/whitewater/cluster/etcd"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/stores/drivers"
)

// TestMain lets the test's own program be a load generator, a client program, and the whitewater that the stories call.
func TestMain(m *testing.M) {
	if harness.MaybeGenerate(drivers.All) {
		return
	}
	if ran, err := etcd.MaybeClient(); ran {
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
		}
		return
	}
	tier.MostlyWaiting()
	if strings.HasSuffix(os.Args[0], ".test") { // the commands of stories keep the program's own settings
		tier.CollectLess()
	}
	runner.SkipProbes = os.Getenv(noLaunch) != "" || os.Getenv(clockFile) != ""
	runner.BeforeLaunch = sweepInMemory
	testscript.Main(m, map[string]func(){"whitewater": testedMain, "etcdctl": etcdctl, "gotest": goTestMain, "gotests": goTestsMain, "imitator": imitator})
}

// The stories of testdata/script: what a person types, and what comes of it, exit codes included. Those whose name
// begins with "etcd" launch real members.
func TestStories(t *testing.T) {
	t.Parallel()
	gocommand.AvoidTestCache() // stories build and run the examples in subprocesses
	testscript.Run(t, testscript.Params{
		Dir:                 "testdata/script",
		UpdateScripts:       tier.Updating(),
		RequireExplicitExec: true,
		RequireUniqueNames:  true,
		Condition:           condition,
		Setup: func(env *testscript.Env) error {
			for _, pair := range os.Environ() { // the caller's own variables must not steer the stories
				if name, _, _ := strings.Cut(pair, "="); strings.HasPrefix(name, "WHITEWATER_") {
					env.Setenv(name, "")
				}
			}
			examples, err := filepath.Abs("../../examples/clients")
			if err != nil {
				return err
			}
			env.Setenv("EXAMPLES", examples)
			env.Setenv("PATIENT", filepath.Join(examples, "../../cmd/whitewater/testdata/patient.yaml"))
			env.Values[storyTest{}] = reflect.ValueOf(env.T()).FieldByName("T").Interface() // testscript only wraps it
			env.Setenv("GOGC", os.Getenv("GOGC"))
			env.Setenv("NO_COLOR", "1")
			env.Setenv("GITHUB_ACTIONS", "")
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){"exits": exits, "awaits": awaits, "guards": guards, "nowhere": nowhere,
			"endpoint": endpoint, "puts": puts, "keeps": keeps, "fills": fills, "gocaches": goCaches, "clock": setClock, "sshhost": sshHost,
			"passed": passed, "figure": figure, "slow": slow, "realetcdctl": realEtcdctl},
	})
}

// Each command has a story in the fast tier, apart from a few that can't have a short one.
func TestEveryCommandHasAFastStory(t *testing.T) {
	t.Parallel()
	without := map[string]string{
		"serve": "it never ends, and package serve has its tests", "etcd": "it builds releases", "bisect": "it builds releases",
	}
	files, err := filepath.Glob("testdata/script/*.txtar")
	if err != nil {
		t.Fatal(err)
	}
	var fast []byte
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if !bytes.Contains(text, []byte("\nslow ")) {
			fast = append(fast, text...)
		}
	}
	for _, cmd := range newRoot(&app{}).Commands() {
		called := regexp.MustCompile(`(?m)^(exec|exits [0-5]) whitewater ` + cmd.Name() + `\b`)
		if !cmd.IsAdditionalHelpTopicCommand() && !cmd.Hidden && without[cmd.Name()] == "" && !called.Match(fast) {
			t.Errorf("no story of the fast tier calls %s", cmd.Name())
		}
	}
}

// exits runs a program and wants its exit code: exits 64 whitewater run --bogus.
func exits(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: exits CODE PROGRAM ARG...")
	}
	err := ts.Exec(args[1], args[2:]...)
	code := "0"
	if err != nil {
		code = strings.TrimPrefix(err.Error(), "exit status ")
	}
	if code != args[0] {
		ts.Fatalf("exit code %s, want %s", code, args[0])
	}
}

// awaits waits until a file holds at least so many bytes: awaits runs/current/history.jsonl.zst 1000.
func awaits(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: awaits FILE BYTES")
	}
	want, err := strconv.ParseInt(args[1], 10, 64)
	ts.Check(err)
	for end := time.Now().Add(2 * time.Minute); ; time.Sleep(20 * time.Millisecond) {
		if info, err := os.Stat(ts.MkAbs(args[0])); err == nil && info.Size() >= want {
			return
		}
		if time.Now().After(end) {
			ts.Fatalf("%s did not come to %d bytes", args[0], want)
		}
	}
}
