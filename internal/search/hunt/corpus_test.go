package hunt

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/internal/simulation/coverage"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// huntWithCorpus carries out a hunt in a server that has some functions. Every run enters "serve", and a run with a fault enters the function
// with the fault's name.
func huntWithCorpus(t *testing.T, dir, binaryName string, functions []string, runs int) (ran []*scenarios.Scenario, text string) {
	t.Helper()
	var description strings.Builder
	for i, name := range functions {
		fmt.Fprintf(&description, `{"package":1,"number":%d,"file":"example.com/kv/kv.go","name":%q,"blocks":[[%d,1,%[3]d,9,1]]}`, i, name, i+1)
	}
	code, err := coverage.Parse(strings.NewReader(description.String()))
	if err != nil {
		t.Fatal(err)
	}
	sp, root := wholeSpace(), t.TempDir()
	sp.Corpus, sp.Base.Target.Binary, sp.Base.Target.Args = dir, binaryName, map[string]string{"log-outputs": binaryName + ".log"}
	h, err := Open(Options{Space: sp, Store: Store{Root: root}, Simulated: true, Code: code, Seed: uint64(runs), Runs: runs, Verbose: true})
	if err != nil {
		t.Fatal(err)
	}
	o, err := campaign.Campaign{Run: func(ctx context.Context, job campaign.Job) (*reports.Summary, error) {
		var counters []byte
		for i, name := range functions {
			if name == "serve" || has(job.Scenario, name) {
				counters, _ = binary.Append(counters, binary.LittleEndian, []uint32{1, 1, uint32(i), 1})
			}
		}
		ran = append(ran, job.Scenario)
		sum, err := runner(root, "3.7.3", noBugs)(ctx, job)
		return sum, errors.Join(err, os.WriteFile(filepath.Join(root, scenarioName, sum.Meta.Run, simulation.CountersFile), counters, 0o644))
	}}.Conduct(t.Context(), h)
	if err != nil || o.Problem != nil {
		t.Fatal(err, o.Problem)
	}
	return ran, o.Text
}

func TestAHuntRemembersWhatReachedRareCode(t *testing.T) {
	tier.Slow(t, "it carries out whole hunts")
	dir := t.TempDir()
	_, text := huntWithCorpus(t, dir, "/first/build", []string{"serve", "quota", "remove", "defrag"}, 80)
	files, _ := filepath.Glob(filepath.Join(dir, "*"))
	if len(files) == 0 || len(files) > 3 || !strings.Contains(text, dir+" has ") {
		t.Fatalf("the corpus has the files %v\n%s", files, text)
	}
	for _, file := range files {
		data, _ := os.ReadFile(file)
		if _, err := scenarios.Parse(file, data, harness.Names()); err != nil || strings.Contains(string(data), "first/build") || strings.Contains(string(data), " serve") {
			t.Errorf("%s isn't a scenario, or names the build or a common function: %v\n%s", file, err, data)
		}
	}
}

// A run that promises much code which the hunt hasn't reached comes first, and isn't repeated for ever if it doesn't keep that promise.
func TestAHuntStartsFromItsCorpus(t *testing.T) {
	tier.Slow(t, "it carries out whole hunts")
	dir, functions := t.TempDir(), []string{"serve"}
	for i := range 1000 {
		functions = append(functions, fmt.Sprint("rare", i))
	}
	writeFiles(t, dir, map[string]string{
		"kept-1.yaml": "version: 1\nseed: 77\nload: { duration: 3s, rate: 50/s }\nhunt: { reached: [example.com/kv " + strings.Join(functions[1:], " ") + "] }",
		"kept-2.yaml": "version: 1\nfield-of-a-later-release: true",
	})
	ran, _ := huntWithCorpus(t, dir, "", functions, 30)
	repeats := slices.DeleteFunc(slices.Clone(ran), func(s *scenarios.Scenario) bool { return s.Seed != 77 })
	if _, err := os.Stat(filepath.Join(dir, "kept-2.yaml")); ran[0].Seed != 77 || len(repeats) > 10 || err != nil {
		t.Errorf("the first run has the seed %d, and %d of 30 repeat that of the corpus; the file of a later release: %v", ran[0].Seed, len(repeats), err)
	}
}

func writeFiles(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func TestSeedsOfTheUser(t *testing.T) {
	tier.Slow(t, "it carries out whole hunts")
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{
		"mine.yaml": "\ufeffversion: 1\r\nhunt: { weight: 50 }\r\nload: { keys: { key-size: 77 } }\r\n" +
			"faults: { at: [{ t: 1s, do: kill | pause, target: &member n1 | n3, for: 1s }, { t: 3s, do: stop, target: *member, for: 1s }] }\r\n",
		"impossible.yaml": "version: 1\nhunt: { needs: [damage] }",
		"notes.txt":       "This isn't a seed.",
	})
	ran, text := huntWithCorpus(t, dir, "", []string{"serve"}, 25)
	var kinds []string
	for _, s := range ran {
		if steps := s.Faults.At; s.Load.Keys.KeySize == 77 && len(steps) == 2 && steps[1].Do == "stop" && steps[0].Target == steps[1].Target && steps[1].T >= 3*time.Second {
			kinds = union(kinds, []string{steps[0].Do + " " + steps[0].Target})
		}
	}
	if len(kinds) < 2 || !strings.Contains(text, "the seed file impossible never ran: it needs damage") {
		t.Errorf("the seed gave %q\n%s", kinds, text)
	}
}

func TestAWrongSeedIsRefused(t *testing.T) {
	for text, want := range map[string]string{
		"faults: { at: [{ t: 1s, do: kill | kil, for: 1s }] }":          `mine.yaml:2:29: unknown value "kil"`,
		"faults: { at: [{ t: 1s, do: kill, shape: gently, for: 1s }] }": `gently`,
		"faults: { at: [{ t: 1s, do: any, on: elections, for: 1s }] }":  `elections`,
		"hunt: { presets: [frequent-snapshot] }":                        `unknown name "frequent-snapshot"`,
		"hunt: { needs: [simulated] }":                                  `unknown name "simulated"`,
		"target: { nodes: 3 | 0 }":                                      "expected 1 to 9 members, got 0",
		"faults: { beside: [compact] }":                                 "faults.beside: a hunt can't use this field",
		"load: [":                                                       "mine.yaml:2",
	} {
		sp := wholeSpace()
		sp.Corpus = t.TempDir()
		writeFiles(t, sp.Corpus, map[string]string{"mine.yaml": "version: 1\n" + text})
		_, err := Open(Options{Space: sp, Store: Store{Root: t.TempDir()}})
		if e, is := errors.AsType[*campaign.Error](err); !is || e.Exit != reports.ExitUsage || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", text, err, want)
		}
	}
}

func TestASeedFileGetsTheSizeOfTheStore(t *testing.T) {
	x := newHunting(t)
	opts := x.options(1, 6)
	opts.Space.Nodes, opts.Space.Corpus = 1, t.TempDir()
	const seed = "version: 1\nseed: 1\nhunt: { weight: 100 }\nload: { workload: watch, rate: 50/s, duration: 3s }\n"
	writeFiles(t, opts.Space.Corpus, map[string]string{"any-size.yaml": seed, "three.yaml": seed + "target: { nodes: 3 }"})
	h, err := Open(opts)
	if err != nil {
		t.Fatal(err)
	}
	x.conduct(h, "3.7.0", noBugs)
	missing, _, _ := h.gaps()
	if text := fmt.Sprint(missing.rows()); strings.Contains(text, "any-size") || !strings.Contains(text, "three never ran: it has 3 members") {
		t.Error(text)
	}
}
