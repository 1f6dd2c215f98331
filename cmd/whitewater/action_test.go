package main

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay"
)

// The action's step passes on its inputs as words, and runs nothing that is in them.
func TestActionArguments(t *testing.T) {
	bash, gopath := tier.NeedsProgram(t, "bash"), t.TempDir()
	action, err := os.ReadFile("../../action.yml")
	program := filepath.Join(gopath, "bin", "whitewater")
	err = errors.Join(err, os.Mkdir(filepath.Dir(program), 0o755), os.WriteFile(program, []byte("#!/bin/sh\nprintf '%s|' \"$@\"\n"), 0o755))
	if err != nil {
		t.Fatal(err)
	}
	step := regexp.MustCompile(`(?s)id: run\n.*?run: \|\n(.*?)- name:`).FindSubmatch(action)[1]
	const usual = "--store|runs|--junit|whitewater-junit.xml|"
	for want, inputs := range map[string][]string{
		"run|register-chaos|" + usual:                                 nil,
		"hunt|--base|main|" + usual + "$(false)|*|":                   {"BASE=main", "ARGS=$(false)\n*"},
		"bench|--base|main|calm|" + usual + "--claim|read.p50 < +5%|": {"COMMAND=bench", "BASE=main", "SCENARIO=calm", "ARGS=--claim 'read.p50 < +5%'"},
		"": {"ARGS=--claim 'open"},
	} {
		cmd := exec.Command(bash, "-eo", "pipefail", "-c", `go() { echo "$GOPATH"; }`+"\n"+string(step))
		cmd.Env = append(inputs, "STORE=runs", "GOPATH="+gopath, "PATH="+os.Getenv("PATH"))
		if got, err := cmd.Output(); string(got) != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %s, %v", inputs, got, err)
		}
	}
}

func TestActionPinsAGoReleaseThatSimulates(t *testing.T) {
	action, err := os.ReadFile("../../action.yml")
	if err != nil {
		t.Fatal(err)
	}
	pinned := regexp.MustCompile(`go-version: "([\d.]+)"`).FindSubmatch(action)
	if pinned == nil || !slices.Contains(overlay.Toolchains, "go"+string(pinned[1])) {
		t.Errorf("action.yml has %q, and simulations support %v", pinned, overlay.Toolchains)
	}
}
