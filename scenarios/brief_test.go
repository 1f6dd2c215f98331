package scenarios

import (
	"bytes"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

// Whatever fields are set, the brief form is the same scenario as the full one.
func TestBriefIsTheSameScenario(t *testing.T) {
	tier.Slow(t, "it varies every built-in scenario")
	rng := rand.New(rand.NewPCG(1, 2))
	values := []string{"", "0", "1", "3", "0s", "5s", "30s", "500/s", "4n", "true", "false", "l", "s", "poisson", "constant", "kill", "register", "1KiB", "null"}
	paths, valid := table(Default(), Names{}).paths(""), 0
	for _, name := range Builtin() {
		for round := range 3 {
			s, err := Find(name, Names{})
			if err != nil {
				t.Fatal(err)
			}
			for range 15 * round {
				changed := *s
				if changed.Set(paths[rng.IntN(len(paths))], values[rng.IntN(len(values))], Names{}) == nil && changed.Validate(Names{}) == nil {
					s = &changed
				}
			}
			full, err := Parse("x", s.YAML(), Names{})
			if err != nil {
				continue
			}
			valid++
			if brief, err := Parse("x", s.Brief(), Names{}); err != nil || !bytes.Equal(brief.YAML(), full.YAML()) {
				t.Fatalf("%v\n%s\nis not\n%s", err, s.Brief(), s.YAML())
			}
		}
	}
	if valid < 100 {
		t.Errorf("only %d scenarios were valid", valid)
	}
}

func TestBriefLeavesOutDefaults(t *testing.T) {
	s := Default()
	s.Load.Warmup, s.Checker.Evidence, s.Load.Requests = 0, false, []string{"p1 n1 put x 1"}
	if want := "version: 1\nload:\n  requests:\n    - p1 n1 put x 1\n  warmup: 0s\nchecker:\n  evidence: false\n"; string(s.Brief()) != want {
		t.Errorf("got\n%s", s.Brief())
	}
}

// Saved findings leave out defaults, so another default would turn them into other scenarios. Don't update the file: a new default needs a new
// Version, and Parse must keep the old defaults for the old one. A new field needs no line, if leaving it out does what happened without it.
func TestDefaultsArePartOfTheFormat(t *testing.T) {
	data, err := os.ReadFile("testdata/defaults-1.yaml")
	if err != nil {
		t.Fatal(err)
	}
	s, err := Parse("defaults", data, Names{})
	if want := "version: 1\nname: defaults\n"; err != nil || string(s.Brief()) != want {
		t.Errorf("these were the defaults of version 1, and aren't any more: %v\n%s", err, s.Brief())
	}
}

func TestBadRequests(t *testing.T) {
	for load, want := range map[string]string{
		"requests: [p1 n1 fetch x]":                      `requests: column 7: expected a request, found "fetch x"`,
		"requests: [p1 n4 get x]":                        `request 1 goes to the unknown member "n4"`,
		`requests: ["p1 n1 [1m] get x"]`:                 "request 1 is scheduled at 1m, and the load lasts only 30s",
		"requests: [p1 n1 get x], total: 5":              "can't be combined with load.total",
		"requests: [p1 n1 get x], keys: { prefix: abc }": "can't be combined with load.keys",
	} {
		if _, err := Parse("x", []byte("version: 1\nload: { "+load+" }\n"), Names{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", load, err, want)
		}
	}
}
