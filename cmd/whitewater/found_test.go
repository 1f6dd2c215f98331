package main

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/reports/summary"
)

// foundBugs has, for each scenario of docs/FOUND.md, what the proof of its bug says.
var foundBugs = map[string]string{
	"gap.yaml":      `walpb: crc mismatch`,
	"silent.yaml":   `Lost (update|write)|Stale read|differ`,
	"rename.yaml":   `failed to recover v3 backend from snapshot`,
	"segment.yaml":  `Lost write`,
	"unsynced.yaml": `tocommit\(\d+\) is out of range`,
	"failed.yaml":   `walpb: crc mismatch`,
	"backup.yaml":   `failed to begin tx: database not open`,
	"name.yaml":     `key too large`,
	"address.yaml":  `failed NewURLs`,
	"hash.yaml":     `hash is 1084519789, but 1436260321`,
	"leases.yaml":   `wrong-remaining-time`,
}

// recipe matches a scenario, with the name of its file and the command that runs it.
var recipe = regexp.MustCompile("(?s)Save (?:this|it) as `([^`]+)`, and\\s+run\\s+`([^`]+)`:\n\n```yaml\n(.*?)```")

// Each scenario of docs/FOUND.md shows its own bug, with the command that the page gives.
func TestFoundScenarios(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../docs/FOUND.md")
	if err != nil {
		t.Fatal(err)
	}
	recipes := recipe.FindAllStringSubmatch(string(page), -1)
	if n := strings.Count(string(page), "```yaml"); len(recipes) != n || len(foundBugs) != n {
		t.Fatalf("the page has %d scenarios, %d of them with a command, and foundBugs has %d", n, len(recipes), len(foundBugs))
	}
	for _, m := range recipes {
		name, command, scenario := m[1], m[2], m[3]
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			proof, known := foundBugs[name]
			if !known {
				t.Fatal("foundBugs doesn't say what this scenario shows")
			}
			dir := dirWith(t, name, scenario)
			if code, out := shell(t, dir, "whitewater scenario validate "+name); code != 0 {
				t.Fatal(out)
			}
			simulates(t)
			code, out := shell(t, dir, command+" --seed 1 --quiet")
			_, failed := shell(t, dir, `sh -c 'cat $(grep -l ^VIOLATION runs/*/2*/summary.txt) </dev/null'`)
			if code != summary.ExitViolation || !regexp.MustCompile(proof).MatchString(strings.Join(strings.Fields(failed), " ")) {
				t.Errorf("%s: exit code %d, want a violation with %q\n%s\n%s", command, code, proof, out, failed)
			}
		})
	}
}
