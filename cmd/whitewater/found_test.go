package main

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/reports/summary"
)

// foundBugs has, for each scenario in docs/found, what the proof of its bug says.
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

// recipe matches the command that runs a scenario, and the name of its file.
var recipe = regexp.MustCompile(`(?m)^whitewater run docs/found/(\S+).*$`)

// Each scenario in docs/found shows its own bug, with the command that docs/FOUND.md gives.
func TestFoundScenarios(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../docs/FOUND.md")
	if err != nil {
		t.Fatal(err)
	}
	recipes := recipe.FindAllStringSubmatch(string(page), -1)
	files, err := os.ReadDir("../../docs/found")
	if err != nil || len(recipes) != len(files) || len(foundBugs) != len(files) {
		t.Fatalf("there are %d scenarios, the page has %d commands, and foundBugs has %d: %v", len(files), len(recipes), len(foundBugs), err)
	}
	for _, m := range recipes {
		name, command := m[1], strings.Replace(m[0], "docs/found/", "", 1)
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			proof, known := foundBugs[name]
			if !known {
				t.Fatal("foundBugs doesn't say what this scenario shows")
			}
			scenario, err := os.ReadFile("../../docs/found/" + name)
			if err != nil {
				t.Fatal(err)
			}
			dir := dirWith(t, name, string(scenario))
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
