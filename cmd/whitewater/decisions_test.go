package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/diff"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/workloads"
)

// The tables in testdata/decisions say what each entry point makes of each fault and workload, for each kind of store, cluster size, and kind
// of time, on a machine that allows everything. No member is launched. Only change them on purpose.
func TestDecisions(t *testing.T) {
	if name := os.Getenv(decidedVariable); name != "" {
		decideFor(t, decidedStores[slices.IndexFunc(decidedStores, func(store decidedStore) bool { return store.name == name })])
		return
	}
	t.Parallel()
	for _, store := range decidedStores {
		t.Run(store.name, func(t *testing.T) {
			if store.name != fastStore {
				tier.Slow(t, "it calls six entry points for each fault and workload")
			}
			// Each store gets a process. Cobra never frees a command with completions, and the test changes the environment.
			cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestDecisions$")
			cmd.Env = append(os.Environ(), decidedVariable+"="+store.name)
			if !tier.SlowRuns(t) {
				cmd.Env = append(cmd.Env, abridgedVariable+"=1")
			}
			if out, err := cmd.CombinedOutput(); err != nil {
				t.Errorf("%v\n%s", err, out)
			}
		})
	}
}

const (
	decidedVariable  = "DECIDED_STORE"
	abridgedVariable = "DECIDED_ABRIDGED" // only three members in real time
	fastStore        = "requests"
)

func decideFor(t *testing.T, store decidedStore) {
	goTests, err := exec.LookPath("gotests") // TestMain provides it
	must(err)
	t.Setenv("PATH", "") // nothing is built
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	runner.SkipProbes = true
	for _, nodes := range []int{1, 2, 3} {
		for _, simulated := range []bool{false, true} {
			if (nodes != 3 || simulated) && os.Getenv(abridgedVariable) != "" {
				continue
			}
			c := &setting{store: store, nodes: nodes, simulated: simulated, goTests: goTests}
			t.Run(c.name(), func(t *testing.T) {
				c.prepare(t)
				cells := c.decideAll()
				c.compareWithTable(t, cells)
				for _, cell := range cells {
					cell.checkAgreement(t)
				}
			})
		}
	}
}

// decidedStore is a kind of store in those tables.
type decidedStore struct {
	name string
	file string // the text of its target file; "" = it is built in
}

const (
	linkedServer = "version: 1\nname: store\ncommand: [server, '{peers}']\npeers: { each: '{peer.link}' }\n"
	httpRequests = "api: http\nread: GET /{key}\nwrite: PUT /{key} {value}\n"
	// operatorOffer is the first line of a client program that has all requests that aren't etcd's own.
	operatorOffer = `{"type":"ready","version":1,"supports":["read","write","cas","delete","append","watch","status",` +
		`"transfer-leadership","remove-member","add-member","maintain:snapshot"]}` + "\n"
)

var decidedStores = []decidedStore{
	{name: "etcd"},
	{name: "memkv"},
	{"requests", linkedServer + httpRequests},
	{"unlinked", "version: 1\nname: store\ncommand: [server]\nfaults: [pause, partition, power-loss, limit]\n" + httpRequests},
	{"program", linkedServer + "client: read -r offer <{here}/offer; echo \"$offer\"\n"},
	{"etcd-api", linkedServer + "api: etcd\n"},
	{"maelstrom", "version: 1\nname: store\ncommand: [node]\napi: maelstrom\n"},
}

// cell has the outcome of each entry point for one fault or workload.
type cell struct {
	kind, name string // "fault" or "workload", and its name
	outcomes   map[string]string
}

// entryPoints are the keys of a cell's outcomes. The first four get a scenario file, and the others flags.
var entryPoints = []string{"run", "scenario validate", "matrix", "Test", "run by flag", "run all", "hunt", "target validate"}

// decideAll returns the cells of a setting. Small clusters only have those of the faults that need several members.
func (c *setting) decideAll() (cells []cell) {
	for _, f := range nemesis.All {
		if c.nodes == 3 || f.Least > 1 {
			cells = append(cells, cell{"fault", f.Name, map[string]string{}})
		}
	}
	for _, w := range workloads.All {
		if c.nodes == 3 {
			cells = append(cells, cell{"workload", w.Name, map[string]string{}})
		}
	}
	for _, cell := range cells {
		c.decide(cell)
	}
	c.decideAllFaults(cells)
	c.decideInGoTest(cells)
	c.decideInPreview(cells)
	return cells
}

// compareWithTable prints the cells with the same outcomes together.
func (c *setting) compareWithTable(t *testing.T, cells []cell) {
	var texts []string
	names := map[string][]string{}
	for _, cell := range cells {
		text := cell.String()
		if names[text] == nil {
			texts = append(texts, text)
		}
		names[text] = append(names[text], cell.name)
	}
	var table strings.Builder
	for _, text := range texts {
		kind, outcomes, _ := strings.Cut(text, "\n")
		fmt.Fprintf(&table, "%s %s\n%s", kind, strings.Join(names[text], ", "), outcomes)
	}
	path := filepath.Join("testdata", "decisions", c.store.name, c.name()+".txt")
	if tier.Updating() {
		must(os.MkdirAll(filepath.Dir(path), 0o755))
		must(os.WriteFile(path, []byte(table.String()), 0o644))
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if changes := diff.Diff(path, want, "now", []byte(table.String())); changes != nil {
		t.Errorf("%s", changes)
	}
}

// verdictPrefix matches what comes before the reason in an outcome.
var verdictPrefix = regexp.MustCompile(`^(exit code \d+|fails|untested): (left out: )?(\S+ \S+ isn't possible: |the \S+ fault )?`)

// checkAgreement fails unless all entry points accept the cell, or give the same reason as run.
func (c cell) checkAgreement(t *testing.T) {
	want := verdictPrefix.ReplaceAllString(c.outcomes["run"], "")
	for entry, outcome := range c.outcomes {
		got := verdictPrefix.ReplaceAllString(outcome, "")
		if got == dropped || got != want && !c.mayDiffer(entry, got) {
			t.Errorf("%s %s: %s says %q, but run says %q", c.kind, c.name, entry, got, want)
		}
	}
}

// mayDiffer reports whether an entry point was asked for something else than run, so that it has a reason of its own.
func (c cell) mayDiffer(entry, reason string) bool {
	isHunt := entry == "hunt" || entry == "target validate"
	switch {
	case strings.Contains(reason, "only gets this fault if"): // run has named it
		return true
	case isHunt && strings.Contains(reason, "hunt"): // hunts never draw it
		return true
	case isHunt && reason == wouldRun: // a hunt draws its own mix of operations, and its own releases
		return slices.Contains([]string{"kv", "set", "api", "watch", "upgrade", "downgrade"}, c.name)
	}
	return isHunt && c.name == "watch-many" // a hunt also needs its watches to share streams
}

// String returns the cell's kind, and a line for each different outcome, in which NAME stands for its name.
func (c cell) String() string {
	var outcomes []string
	entries := map[string][]string{}
	for _, entry := range entryPoints {
		outcome, asked := c.outcomes[entry]
		if !asked {
			continue
		}
		outcome = withoutName(outcome, c.name)
		if !slices.Contains(outcomes, outcome) {
			outcomes = append(outcomes, outcome)
		}
		entries[outcome] = append(entries[outcome], entry)
	}
	text := c.kind + "\n"
	for _, outcome := range outcomes {
		text += fmt.Sprintf("  %s: %s\n", strings.Join(entries[outcome], ", "), outcome)
	}
	return text
}

func withoutName(text, name string) string {
	words := strings.Fields(text)
	for i, word := range words {
		if strings.TrimRight(word, ":;") == name {
			words[i] = "NAME" + word[len(name):]
		}
	}
	return strings.Join(words, " ")
}
