package main

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay"
)

// The action's step passes on its inputs as words, and runs nothing that is in them.
func TestActionArguments(t *testing.T) {
	bash, gopath := tier.NeedsProgram(t, "bash"), t.TempDir()
	program := filepath.Join(gopath, "bin", "whitewater")
	err := errors.Join(os.Mkdir(filepath.Dir(program), 0o755), os.WriteFile(program, []byte("#!/bin/sh\nprintf '%s|' \"$@\"\n"), 0o755))
	if err != nil {
		t.Fatal(err)
	}
	step := actionStep(t, "run")
	const usual = "--store|runs|--junit|whitewater-junit.xml|"
	for want, inputs := range map[string][]string{
		"run|register-chaos|" + usual:                                     nil,
		"hunt|--base|main|" + usual + "$(false)|*|":                       {"BASE=main", "ARGS=$(false)\n*"},
		"bench|--base|main|calm|" + usual + "--claim|read.p50 < +5%|":     {"COMMAND=bench", "BASE=main", "SCENARIO=calm", "ARGS=--claim 'read.p50 < +5%'"},
		"run|register-chaos|--store|runs|--junit|whitewater-junit-2.xml|": {"SUFFIX=-2"},
		"": {"ARGS=--claim 'open"},
	} {
		cmd := exec.Command(bash, "-eo", "pipefail", "-c", `go() { echo "$GOPATH"; }`+"\n"+step)
		cmd.Env = append(inputs, "STORE=runs", "GOPATH="+gopath, "PATH="+os.Getenv("PATH"))
		if got, err := cmd.Output(); string(got) != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %s, %v", inputs, got, err)
		}
	}
}

func TestActionRejectsAScenarioForAHunt(t *testing.T) {
	cmd := exec.Command(tier.NeedsProgram(t, "bash"), "-eo", "pipefail", "-c", actionStep(t, "run"))
	cmd.Env = []string{"BASE=main", "SCENARIO=calm"}
	if got, _ := cmd.CombinedOutput(); cmd.ProcessState.ExitCode() != 64 || !strings.HasPrefix(string(got), "scenario: a hunt generates its own") {
		t.Errorf("got exit code %d, and %s", cmd.ProcessState.ExitCode(), got)
	}
}

// Each use of the action in a job has its own artifact, and leaves the job's Go as it was.
func TestActionCanBeUsedTwiceInAJob(t *testing.T) {
	bash, temp := tier.NeedsProgram(t, "bash"), t.TempDir()
	for _, test := range []struct {
		step, goCommand string
		variables       []string
		want            string
	}{
		{"job", "echo /opt/go1.22", []string{"GOTOOLCHAIN=auto"}, "toolchain=auto\ngo=/opt/go1.22/bin\n"},
		{"job", "false", nil, "suffix=-2\ntoolchain=\n"},
		{"restore", "false", []string{"JOB_GO=/opt/go1.22/bin", "JOB_TOOLCHAIN=auto"}, "/opt/go1.22/bin\nGOTOOLCHAIN=auto\n"},
		{"restore", "false", nil, "GOTOOLCHAIN=\n"},
	} {
		output := filepath.Join(t.TempDir(), "output")
		cmd := exec.Command(bash, "-eo", "pipefail", "-c", "go() { "+test.goCommand+"; }\n"+actionStep(t, test.step)+`cat "$GITHUB_OUTPUT"`)
		cmd.Env = append(test.variables, "PATH="+os.Getenv("PATH"), "RUNNER_TEMP="+temp, "GITHUB_OUTPUT="+output, "GITHUB_PATH="+output, "GITHUB_ENV="+output)
		if got, err := cmd.Output(); string(got) != test.want || err != nil {
			t.Errorf("%+v: got %q, %v", test, got, err)
		}
	}
}

// actionStep returns the shell script of one of the action's steps.
func actionStep(t *testing.T, id string) string {
	t.Helper()
	action, err := os.ReadFile("../../action.yml")
	if err != nil {
		t.Fatal(err)
	}
	return string(regexp.MustCompile(`(?s)id: ` + id + `\n.*?run: \|\n(.*?)- name:`).FindSubmatch(action)[1])
}

// restrictedRunner stands in for Ubuntu 24.04 on which /dev/net/tun is missing, and only root can open /dev/fuse.
const restrictedRunner = `
sudo() { [ "$2" != "$REFUSED" ]; }
sysctl() { echo "${RESTRICTED-1}"; }
test() { [ "${RESTRICTED-1}" = 0 ] || [ "$*" = "-e /dev/fuse" ]; }
`

func TestActionPreparesTheRunner(t *testing.T) {
	bash, step := tier.NeedsProgram(t, "bash"), actionStep(t, "prepare")
	const (
		namespaces = "sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0"
		devices    = "Ran: sudo chmod 666 /dev/fuse\nRan: sudo modprobe tun\n"
		unchanged  = "The runner is unchanged: "
	)
	for variables, want := range map[string]string{
		"": "Ran: " + namespaces + "\n" + devices,
		"RUNNER_ENVIRONMENT=self-hosted PREPARE=true": "Ran: " + namespaces + "\n" + devices,
		"RUNNER_ENVIRONMENT=self-hosted":              unchanged + "it is self-hosted, and prepare isn't true.\n",
		"PREPARE=false":                               unchanged + "prepare is false.\n",
		"RUNNER_OS=macOS":                             unchanged + "it doesn't run Linux.\n",
		"REFUSED=true":                                unchanged + "sudo is missing, or needs a password.\n",
		"RESTRICTED=0":                                unchanged + "it already allows user namespaces, FUSE, and TUN.\n",
		"REFUSED=sysctl":                              "::warning::" + namespaces + " failed, so some faults may be unavailable\n" + devices,
		"PREPARE=yes":                                 "",
	} {
		cmd := exec.Command(bash, "-eo", "pipefail", "-c", restrictedRunner+step)
		// With an empty PATH, the script can't reach this machine's own sudo or sysctl.
		cmd.Env = append([]string{"PATH=" + t.TempDir(), "PREPARE=auto", "RUNNER_ENVIRONMENT=github-hosted", "RUNNER_OS=Linux"}, strings.Fields(variables)...)
		if got, err := cmd.Output(); string(got) != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %s, %v", variables, got, err)
		}
	}
}

// A cached program is only reused for the same source. Only jobs that learn something save a new cache every time.
func TestActionCacheKeys(t *testing.T) {
	bash, step, source := tier.NeedsProgram(t, "bash"), actionStep(t, "keys"), t.TempDir()
	keys := func(code string, variables ...string) string {
		output := filepath.Join(t.TempDir(), "output")
		if err := os.WriteFile(filepath.Join(source, "main.go"), []byte(code), 0o644); err != nil {
			t.Fatal(err)
		}
		cmd := exec.Command(bash, "-eo", "pipefail", "-c", `go() { echo "$*"; }`+"\n"+step+`cat "$GITHUB_OUTPUT"`)
		cmd.Env = append([]string{"PATH=" + os.Getenv("PATH"), "VERSION=latest", "GITHUB_ACTION_PATH=" + source, "GITHUB_OUTPUT=" + output}, variables...)
		got, err := cmd.Output()
		if err != nil || !regexp.MustCompile(`(?m)^build=[0-9a-f]{32}$`).Match(got) {
			t.Fatalf("%q: got %s, %v", variables, got, err)
		}
		return string(got)
	}
	for name, c := range map[string]struct {
		first, second string
		same          bool
	}{
		"another run":     {keys("a", "GITHUB_RUN_ID=1"), keys("a", "GITHUB_RUN_ID=2"), true},
		"another source":  {keys("a"), keys("b"), false},
		"another version": {keys("a", "VERSION=v0.4.0"), keys("a", "VERSION=v0.5.0"), false},
		"another hunt":    {keys("a", "BASE=main", "GITHUB_RUN_ID=1"), keys("a", "BASE=main", "GITHUB_RUN_ID=2"), false},
	} {
		if (c.first == c.second) != c.same {
			t.Errorf("%s: got\n%s\nand\n%s", name, c.first, c.second)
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
