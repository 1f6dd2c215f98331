package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// guideStep says what must come of one command of a guide.
type guideStep struct {
	shorter string   // flags that are added to save time
	exits   []int    // the exit codes that are right
	shows   []string // patterns that both the guide's output and the real one must match
}

var (
	succeeds = []int{0}
	anySpeed = []int{0, 3, 4} // a claim about speed may be met, missed, or inconclusive
)

// guideSteps has one step for each command of a guide, in order. No step depends on the speed of the machine.
var guideSteps = map[string][]guideStep{
	"throughput.md": {
		{"", []int{0, 5}, []string{`fsync +p50`, `✓  loopback`}},
		{"--rate 200/s --duration 2s --warmup 0s --key-space-size 100", anySpeed, []string{`✓ linearizable`, `claims +. read\.sustained >= 2000/s`}},
		{"", anySpeed, []string{`claims +. read\.sustained >= 2000/s.*\n +. read\.p99 < 25ms`}},
		{"", anySpeed, []string{`claims +. read\.sustained >= 5000/s`}},
	},
	"ci.md": {
		{"", succeeds, []string{`failover\.yaml is valid`}},
		{"--duration 6s --warmup 0s", anySpeed, []string{`1 fault, took effect`, `✓ linearizable +✓ durable`, `claims +. recovery\.max < 8s`}},
		{"--duration 6s --warmup 0s", []int{3}, []string{`CLAIM MISSED`, `✗ leader_changes == 0`}},
		{"", succeeds, []string{`<failure type="claim" message="measured \d+"`}},
		{"", succeeds, []string{`^\S+ +failover +CLAIM MISSED`}},
		{"", succeeds, []string{`CLAIM MISSED`, `next +whitewater replay \S+ --repeat 5`}},
	},
	"fault.md": {
		{"--duration 9s --warmup 0s", []int{0, 4}, []string{`fault partition n\d \(leader\)`, `healed partition`, `1 fault, took effect`, `✓ linearizable +✓ durable`}},
		{"--duration 9s --warmup 0s", []int{1}, []string{`VIOLATION  Stale read`, `proof +key (r\d+|probe)`, `get (r\d+|probe) serializable .*✗`, `✗ linearizable +✓ durable`}},
	},
	"hunt.md": {
		{"", succeeds, nil},
		{"", []int{1}, []string{`✗ 1 `, `pauses for about \d+ ms in main\.\(\*store\)\.put \(mystore/store\.go:214\)`, `> +214 +s\.mu\.Lock\(\)`}},
		{"", succeeds, []string{`function: main\.\(\*store\)\.put, file: store\.go, line: 214`}},
		{"", []int{1}, []string{`VIOLATION`, `proof `}},
		{"", succeeds, []string{`GONE: `, `didn't show it with \d+ seeds`}},
	},
}

// Each guide is followed as a reader would: its files are saved, its diffs are applied, and the commands of its console blocks are run.
// Of the commands that it only mentions, the flags and the scenario must exist.
func TestGuides(t *testing.T) {
	pages, err := filepath.Glob("../../docs/guides/*.md")
	if err != nil || len(pages) != len(guideSteps) {
		t.Fatalf("there are steps for %d guides, and the guides are %v: %v", len(guideSteps), pages, err)
	}
	for _, page := range pages {
		name := filepath.Base(page)
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			text, err := os.ReadFile(page)
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range inlineCode.FindAllStringSubmatch(fenced.ReplaceAllString(string(text), ""), -1) {
				accepted(t, m[1])
			}
			r := guideReader{t: t, dir: t.TempDir(), steps: guideSteps[name]}
			if name == "hunt.md" {
				if os.Getenv("WHITEWATER_SIMULATIONS") == "" {
					t.Skip("set WHITEWATER_SIMULATIONS=1 to build and run simulations")
				}
				r.clone()
			}
			r.follow(string(text))
		})
	}
}

// guideReader follows one guide in a directory of its own.
type guideReader struct {
	t     *testing.T
	dir   string
	steps []guideStep // that are still to come
}

// clone copies as much of the repository as it takes to build the example store.
func (r *guideReader) clone() {
	for _, dir := range []string{"examples/stores/raft", "cluster/clients/program"} {
		if err := os.CopyFS(filepath.Join(r.dir, dir), os.DirFS("../../"+dir)); err != nil {
			r.t.Fatal(err)
		}
	}
	for _, name := range []string{"go.mod", "go.sum"} {
		r.save(name, r.read("../../"+name))
	}
}

func (r *guideReader) follow(guide string) {
	for _, block := range fenced.FindAllStringSubmatch(guide, -1) {
		language, text := block[1], block[2]
		first, rest, _ := strings.Cut(text, "\n")
		switch {
		case language == "yaml" && strings.HasPrefix(first, "# "):
			r.save(strings.TrimPrefix(first, "# "), text)
		case language == "diff":
			r.patch(strings.TrimPrefix(first, "--- "), rest)
		case language == "console":
			for _, exchange := range strings.Split("\n"+strings.ReplaceAll(text, "\\\n", ""), "\n$ ")[1:] {
				command, shown, _ := strings.Cut(exchange, "\n")
				r.run(command, shown)
			}
		}
	}
	if len(r.steps) > 0 {
		r.t.Errorf("the guide has no commands for its last %d steps", len(r.steps))
	}
}

// run runs a command. On a busy machine, a fault may come too late to have its effect, so a run that has found nothing gets three tries.
func (r *guideReader) run(command, shown string) {
	if len(r.steps) == 0 {
		r.t.Fatalf("%s: guideSteps has no step for this command", command)
	}
	step := r.steps[0]
	r.steps = r.steps[1:]
	if missing := step.missing(shown); missing != "" {
		r.t.Errorf("%s: the guide doesn't show %s", command, missing)
	}
	for tries := 1; ; tries++ {
		code, out := shell(r.t, r.dir, command+" "+step.shorter, false)
		missing := step.missing(out)
		if missing == "" && slices.Contains(step.exits, code) {
			return
		}
		if tries == 3 || !strings.HasPrefix(command, "whitewater run ") || !slices.Contains(anySpeed, code) {
			r.t.Fatalf("%s: exit code %d, want one of %v; missing pattern: %q\n%s", command, code, step.exits, missing, out)
		}
	}
}

// missing returns the first pattern that the output doesn't match, or "" if it matches all.
func (s guideStep) missing(output string) string {
	for _, pattern := range s.shows {
		if !regexp.MustCompile(pattern).MatchString(output) {
			return pattern
		}
	}
	return ""
}

// patch applies a diff with one hunk and no line numbers.
func (r *guideReader) patch(name, diff string) {
	var before, after string
	for line := range strings.Lines(diff) {
		if line[0] != '+' {
			before += line[1:]
		}
		if line[0] != '-' {
			after += line[1:]
		}
	}
	text := r.read(filepath.Join(r.dir, name))
	if n := strings.Count(text, before); n != 1 {
		r.t.Fatalf("%s has these lines %d times:\n%s", name, n, before)
	}
	r.save(name, strings.Replace(text, before, after, 1))
}

func (r *guideReader) read(path string) string {
	text, err := os.ReadFile(path)
	if err != nil {
		r.t.Fatal(err)
	}
	return string(text)
}

func (r *guideReader) save(name, text string) {
	if err := os.WriteFile(filepath.Join(r.dir, name), []byte(text), 0o644); err != nil {
		r.t.Fatal(err)
	}
}
