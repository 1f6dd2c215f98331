package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// printed is a command or a file, as a page prints it.
type printed struct{ page, text string }

var (
	fenced      = regexp.MustCompile("(?s)```(\\w*)\n(.*?)```")
	commandLine = regexp.MustCompile(`(?m)^ *(?:\$ )?(whitewater [a-z-].*)$`)
	inlineCode  = regexp.MustCompile("`(whitewater [a-z][^`]*)`")
)

// examples returns the commands and the YAML files of all pages for users but the guides, which TestGuides follows.
func examples(t *testing.T) (commands, files []printed) {
	add := func(page, text string) {
		text = strings.Join(strings.Fields(strings.ReplaceAll(text, "\\\n", " ")), " ")
		if !slices.ContainsFunc(commands, func(e printed) bool { return e.text == text }) {
			commands = append(commands, printed{page, text})
		}
	}
	for _, path := range slices.DeleteFunc(userPages(t), isGuide) {
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		page := filepath.Base(path)
		for _, block := range fenced.FindAllStringSubmatch(string(data), -1) {
			if block[1] == "yaml" {
				files = append(files, printed{page, block[2]})
			}
			for _, m := range commandLine.FindAllStringSubmatch(strings.ReplaceAll(block[2], "\\\n", " "), -1) {
				add(page, m[1])
			}
		}
		for _, m := range inlineCode.FindAllStringSubmatch(fenced.ReplaceAllString(string(data), ""), -1) {
			add(page, m[1])
		}
	}
	return commands, files
}

var (
	// placeholder matches what a reader has to fill in.
	placeholder = regexp.MustCompile(`\b[A-Z]{3,}\b|…`)
	// needsMore matches commands that need what a test doesn't have: another machine, another release, a simulated run, the reader's files, or a reader.
	needsMore = regexp.MustCompile(`--simulate|--base |--endpoints|--hosts|--kube|--etcd|--binary|--target|--client |upgrades|baseline|base new|chaos\.yaml|` +
		`--maelstrom|--stop-at|stale\.txt|findings/| store/|compare \S+=|` +
		`^whitewater (bisect|doctor|hunt|specimens (run|table)|etcd|serve|cluster|selftest|matrix run|target validate)|--power-cuts|power-cuts|[|>] *[a-z]`)
	launches = regexp.MustCompile(`^whitewater (run|bench|claims|replay)\b`)
)

// Every command of the pages is run as it is printed, in a directory with one stored run. One that starts a cluster must get as far as
// the launch. Of one that needs more than this machine, the command, flags, and scenario must exist.
func TestCommandsOfThePages(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it calls the program for every command of the manual")
	commands, _ := examples(t)
	if len(commands) < 80 {
		t.Fatalf("only %d commands were found", len(commands))
	}
	dir := t.TempDir()
	for _, line := range []string{"whitewater run calm --target memkv --duration 2s --warmup 0s --rate 100 -q", "whitewater scenario init mine.yaml"} {
		if code, out := shell(t, dir, line, inVirtualTime(dir)); code != 0 {
			t.Fatalf("%s: exit code %d\n%s", line, code, out)
		}
	}
	for _, e := range commands {
		t.Run(e.page, func(t *testing.T) {
			if !accepted(t, e.text) || placeholder.MatchString(e.text) || needsMore.MatchString(e.text) {
				return
			}
			tier.Slow(t, "it runs a hundred commands")
			t.Parallel()
			here := t.TempDir()
			if !strings.Contains(e.text, "scenario init") {
				if err := exec.Command("cp", "-RP", dir+"/.", here).Run(); err != nil {
					t.Fatal(err)
				}
			}
			if launches.MatchString(e.text) {
				reachesLaunch(t, here, e.text)
				return
			}
			want := summary.ExitPass
			if strings.HasPrefix(e.text, "whitewater shrink") {
				want = summary.ExitUnknown // the stored run has no violation
			}
			if code, out := shell(t, here, e.text); code != want {
				t.Errorf("%s: exit code %d, want %d\n%s", e.text, code, want, out)
			}
		})
	}
}

// reachesLaunch checks that a command makes its plan and would start a cluster.
func reachesLaunch(t *testing.T, dir, line string) {
	t.Helper()
	code, out := shell(t, dir, line, noLaunch+"=1")
	if code != summary.ExitEnvironment || !strings.Contains(strings.Join(strings.Fields(out), " "), errLaunched.Error()) {
		t.Errorf("%s: exit code %d before its launch\n%s", line, code, out)
	}
}

// accepted checks the words of a command line without running it. It returns false if the line only names a command or a flag.
func accepted(t *testing.T, line string) (complete bool) {
	t.Helper()
	complete, err := parseCommand(line)
	if err != nil {
		t.Fatalf("%s: %v", line, err)
	}
	return complete
}

// shell runs a command line with further environment variables, and returns its exit code and what it printed.
func shell(t *testing.T, dir, line string, env ...string) (code int, output string) {
	gocommand.AvoidTestCache() // the command may build or run an example
	cmd := exec.CommandContext(t.Context(), "sh", "-c", "exec "+line)
	cmd.Dir, cmd.Env = dir, slices.Concat(os.Environ(), []string{"GITHUB_ACTIONS="}, env)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return cmd.ProcessState.ExitCode(), string(out)
}

// dirWith returns a new directory with one file.
func dirWith(t *testing.T, name, text string) (dir string) {
	dir = t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return dir
}

// The scenarios of the pages are valid, and the complete ones pass on etcd in simulated time. The seeds of hunts have tests of their own.
func TestScenariosOfThePages(t *testing.T) {
	t.Parallel()
	_, files := examples(t)
	files = slices.DeleteFunc(files, func(e printed) bool {
		return strings.Contains(e.text, "\nhunt:") || !regexp.MustCompile(`(?m)^(load|faults|scenarios):`).MatchString(e.text)
	})
	if len(files) < 4 {
		t.Fatalf("only %d scenarios were found", len(files))
	}
	for _, e := range files {
		t.Run(e.page, func(t *testing.T) {
			t.Parallel()
			dir, line := dirWith(t, "example.yaml", e.text), "whitewater run example.yaml --simulate --seed 1 -q --no-claims"
			switch {
			case strings.Contains(e.text, "scenarios:"):
				shell(t, dir, "whitewater scenario init mine.yaml")
				line = "whitewater matrix list example.yaml"
			case !strings.Contains(e.text, "version:"):
				dir, line = dirWith(t, "example.yaml", "version: 1\n"+withExamplesFound(t, e.text)), "whitewater scenario validate example.yaml"
			case e.page == "FOUND.md": // its scenarios are for other stores
				line = "whitewater scenario validate example.yaml"
			default:
				reachesLaunch(t, dir, "whitewater run example.yaml")
				simulates(t)
				dir = dirWith(t, "example.yaml", e.text+"timing: { calm: true }\n") // pauses could provoke the real races of etcd
			}
			if code, out := shell(t, dir, line); code != 0 {
				t.Errorf("%s: exit code %d\n%s\n%s", line, code, e.text, out)
			}
		})
	}
}
