package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// guideStep says what must come of one command of a guide.
type guideStep struct {
	flags string   // that are added to save time, and to make the result independent of the machine
	exit  int      // the exit code
	shows []string // patterns that both the guide's output and the real one must match
}

// guideSteps has one step for each command of a guide, in order. Speed depends on the machine, so the guides that make claims about
// it are followed with memkv in virtual time. The others are followed in simulated time.
var guideSteps = map[string][]guideStep{
	"compose.md": {},
	"throughput.md": {
		{"", 0, []string{`fsync +p50`, `✓  loopback`}},
		{"--target memkv --seed 1 --duration 10s --warmup 0s --key-space-size 100", 0, []string{`Porcupine confirms`, `claims +✓ read\.sustained >= 2000/s`}},
		{"", 0, []string{`claims +✓ read\.sustained >= 2000/s.*\n +. read\.p99 < 25ms`}},
		{"", 4, []string{`claims +\? read\.sustained >= 5000/s .*the offered read rate was only 2000/s`}},
	},
	"ci.md": {
		{"", 0, []string{`failover\.yaml is valid`}},
		{"--target memkv --seed 1", 0, []string{`1 fault, took effect`, `Porcupine confirms`, `claims +✓ recovery\.max < 8s`}},
		{"--target memkv --seed 1", 3, []string{`CLAIM MISSED`, `✗ leader_changes == 0`}},
		{"", 0, []string{`<failure type="claim" message="measured \d+"`}},
		{"", 0, []string{`^\S+ +failover +CLAIM MISSED`}},
		{"", 0, []string{`CLAIM MISSED`, `next +whitewater replay \S+ --repeat 5`}},
		{"--seed 1", 0, []string{`claims +✓ recovery\.max < 8s`}},
		{"--seed 2", 3, []string{`CLAIM MISSED`, `claims +✗ recovery\.max < 8s`}},
	},
	"fault.md": {
		{"--simulate --seed 1", 0, []string{`fault partition n\d \(leader\)`, `healed partition`, `1 fault, took effect`, `Porcupine confirms`}},
		{"--simulate --seed 1", 1, []string{`VIOLATION  Stale read`, `proof +key (r\d+|probe)`, `get (r\d+|probe) serializable .*✗`, `✗ linearizable +✓ durable`}},
	},
	"hunt.md": {
		{"", 0, nil},
		{"", 1, []string{`✗ 1  Lost write \[kill\]`, `takes +a kill`}},
		{"", 0, []string{`FIXED  Lost write`}},
		{"", 0, nil},
		{"", 1, []string{`✗ 1 `, `pauses for about\s+\d+\s+ms\s+in\s+main\.\(\*store\)\.put\s+\(mystore/store\.go:216\)`, `> +216 +s\.mu\.Lock\(\)`}},
		{"", 0, []string{`function: main\.\(\*store\)\.put, file: store\.go, line: 216`}},
		{"", 1, []string{`VIOLATION`, `proof `}},
		{"", 0, []string{`FIXED  `, `\d+ seeds didn't reproduce it`}},
	},
	"pull-request.md": {
		{"", 0, nil},
		{"", 0, nil},
		{"--budget 1h --parallel 1", 1, []string{ // a busy machine mustn't cut the finding's analysis short, and no search goes on beside it
			`new +\d+ of \d+ runs reproduce it with the change, and 0 of \d+ without`, `place +examples/stores/raft/disk\.go:21, in commit \w+\s+\(Shorten\s+a`,
			`\+ +Snapshot .*"Snap,omitempty"`, `needs +both builds`, `VIOLATION  the change from main \(\w+\) breaks raft-store`,
		}},
		{"", 0, []string{`FIXED  Member crashed`}},
		{"", 0, []string{
			`PASS  (\d of 3 changed lines never ran; )?the change from main \S+\s+broke\s+nothing\s+that\s+was\s+tested`, `change +\d of 3 changed lines ran`,
			`hunt +seed 1, 6 runs`, `upgrades +\d runs?; those that passed had`,
		}},
		{"", 6, []string{
			`CHANGED  the change from main \S+ changes \d responses? of`, `program +\w+ \w+ pk{40}`, `before +ok: true`,
			`now +error: true, reason: "the key is too long"`, `place +examples/stores/raft/http\.go:60-63`,
		}},
	},
}

// Each guide is followed as a reader would: its files are saved, its diffs are applied, and the commands of its console blocks are run.
// Of the commands that it only mentions, the flags and the scenario must exist.
func TestGuides(t *testing.T) {
	t.Parallel()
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
			switch name {
			case "hunt.md":
				tier.NeedsProgram(t, "python3")
				simulates(t)
				r.clone()
			case "pull-request.md":
				simulates(t)
				r.clone()
				r.commit()
			case "ci.md", "fault.md":
				simulates(t)
			case "throughput.md":
				tier.Slow(t, "it records 20,000 operations, and checks them three times")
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
	// A hunt's directory ends with its seed. These are the patterns for the last hunt in the guide, and for the one that replaced it.
	shownHunt, actualHunt string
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

// commit makes the reader's files the branch main of a Git repository.
func (r *guideReader) commit() {
	tier.NeedsProgram(r.t, "git")
	for _, command := range []string{"init -b main", "config user.name reader", "config user.email reader@example.com", "config commit.gpgSign false", "add .", "commit -m clone"} {
		r.mustRun("git " + command)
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

// etcdWatchRace matches the bug in docs/FOUND.md#events-without-their-previous-pairs. Rare seeds expose it in stock etcd, and any change
// to Whitewater changes which ones. If a second seed exposes it, too, something else is wrong.
var etcdWatchRace = regexp.MustCompile(`(?ms)^VIOLATION  Wrong watch event.*proof +no-previous: .*cluster +etcd `)

// run runs a command, and compares its result and the output that the guide shows with the next step.
func (r *guideReader) run(command, shown string) {
	if len(r.steps) == 0 {
		r.t.Fatalf("%s: guideSteps has no step for this command", command)
	}
	step := r.steps[0]
	r.steps = r.steps[1:]
	if missing := step.missing(shown); missing != "" {
		r.t.Errorf("%s: the guide doesn't show %s", command, missing)
	}
	var env []string
	if strings.Contains(step.flags, "memkv") {
		env = append(env, inVirtualTime(r.dir))
	}
	command = strings.ReplaceAll(command, r.shownHunt, r.actualHunt)
	var code int
	var out string
	if strings.HasPrefix(command, "whitewater hunt ") && step.exit != summary.ExitPass {
		code, out = r.huntWithSeveralSeeds(command, step)
	} else {
		code, out = shell(r.t, r.dir, command+" "+step.flags, env...)
	}
	if etcdWatchRace.MatchString(out) {
		r.t.Logf("this seed exposes a real bug of etcd, so another one replaces it:\n%s", out)
		code, out = shell(r.t, r.dir, command+" "+step.flags+" --seed 100", env...)
	}
	if missing := step.missing(out); missing != "" || code != step.exit {
		r.t.Fatalf("%s: exit code %d, want %d; missing pattern: %q\n%s", command, code, step.exit, missing, out)
	}
	r.t.Logf("$ %s %s\n%s", command, step.flags, out) // for updating the guide's samples
}

// huntWithSeveralSeeds repeats a hunt with the next seed until it has the finding that the guide shows. Any change to Whitewater changes
// what a seed does, so no single seed can be relied on. Commands that must pass are never repeated, because that would hide false alarms.
func (r *guideReader) huntWithSeveralSeeds(command string, step guideStep) (code int, out string) {
	const maxSeeds = 8
	flag := regexp.MustCompile(`--seed \d+`).FindString(command)
	first, err := strconv.Atoi(strings.TrimPrefix(flag, "--seed "))
	if err != nil {
		r.t.Fatalf("%s has no seed", command)
	}
	backup := "BACKUP=" + r.t.TempDir()
	r.mustRun(`sh -c 'mkdir -p runs && cp -RPp runs "$BACKUP"'`, backup)
	for seed := first; seed < first+maxSeeds; seed++ {
		r.shownHunt, r.actualHunt = fmt.Sprintf("hunts/*-%d/", first), fmt.Sprintf("hunts/*-%d/", seed)
		code, out = shell(r.t, r.dir, strings.Replace(command, flag, fmt.Sprint("--seed ", seed), 1)+" "+step.flags)
		unlucky := code == summary.ExitPass || code == step.exit && step.missing(out) != ""
		if !unlucky {
			break
		}
		r.t.Logf("seed %d didn't give the guide's finding:\n%s", seed, out)
		r.mustRun(`sh -c 'rm -r runs && cp -RPp "$BACKUP/runs" .'`, backup) // a hunt remembers the findings of earlier ones
	}
	return code, out
}

func (r *guideReader) mustRun(command string, env ...string) {
	if code, out := shell(r.t, r.dir, command, env...); code != 0 {
		r.t.Fatalf("%s: %s", command, out)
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
