package accepted

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/known"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
)

// recorded is a line of testdata/runs.jsonl: what a hunt knew about a real run with one of the bugs. Its scenario is there
// for those who want to see it again.
type recorded struct {
	Name string
	Seen Seen
}

func had(circumstances ...string) func(*Seen) { return func(s *Seen) { s.Had = circumstances } }
func on(fileSystem string) func(*Seen)        { return func(s *Seen) { s.FileSystem = fileSystem } }
func in(version string) func(*Seen)           { return func(s *Seen) { s.Version = version } }
func withDefaults(s *Seen)                    { s.Settings = nil }
func unrecognized(s *Seen)                    { s.Known = nil }

func saying(old, other string) func(*Seen) {
	return func(s *Seen) { s.First, s.Log = strings.ReplaceAll(s.First, old, other), nil }
}

// watching gives a run the symptom that the check finds in a history.
func watching(t *testing.T, lines ...string) func(*Seen) {
	h, err := history.ParseHistory(strings.Join(lines, "\n") + "\nevidence n1 hash=(5 3 77)\n")
	if err != nil {
		t.Fatal(err)
	}
	found := symptom.Of(h, checker.Judge(t.Context(), h, []string{"watch"}, checker.Limits{}))
	if len(found) != 1 || !slices.Contains([]string{"no-previous", "before-start"}, found[0].Lead.Kind) {
		t.Fatalf("%q has the symptoms %+v", lines, found)
	}
	return func(s *Seen) { s.Symptom = &found[0] }
}

func TestEachEntryHasARealRunAndANearMiss(t *testing.T) {
	withoutPrevious := func(watch int) string {
		return fmt.Sprintf("watch %d n1 [1ms 20ms] load key=x start=5 prev-kv\nresponse %[1]d [3ms] rev=5 put (x 2 create=4 mod=5 version=2)", watch)
	}
	nearMisses := map[string]func(*Seen){
		"lost keys":                 had("kill", "power failure", "snapshot", "power failure after a snapshot"),           // when ext4 has long saved the name
		"keys lost much later":      had("kill", "power failure", "snapshot", "snapshot and power failure on one member"), // in the other order
		"a peer fails its check":    had("kill", "power failure", "snapshot"),
		"received database":         on("ext4"),
		"defragmented database":     in("3.7.5"),
		"gap in the log":            on("xfs"),
		"segment after a kill":      had("power failure"),
		"segment after an error":    had("disk errors"),
		"unsynced entries":          had("power failure"),
		"failed write":              had("kill", "power failure"),
		"no previous value":         watching(t, withoutPrevious(1), withoutPrevious(2), withoutPrevious(3)),
		"early event":               watching(t, "watch 1 n1 [1ms 20ms] load key=x start=5", "response 1 [2ms] rev=5 put (x 1 create=4 mod=4 version=1)"),
		"renewed leases":            had(),
		"old leader":                unrecognized,
		"early compaction":          withDefaults,
		"race on alarms":            in("3.7.4"),
		"race on the hash":          had("defragmentation"),
		"deleted and put":           unrecognized,
		"candidate":                 unrecognized,
		"removed member":            unrecognized,
		"cached read":               saying("may not read", "may not write"),
		"backup":                    saying("Snapshot", "Hash"),
		"unknown alarm":             had("full store"),
		"older snapshot saved last": had("kill"),
		"old record in a segment":   saying("position: 56", "position: 4096"),
		"permission check":          had("partition"),
		"race on permissions":       had("defragmentation"),
		"database ahead":            had("partition", "snapshot"),
		"read in a shutdown":        had("kill"),
		"long name":                 had("requests at the edges"),
		"idle observer":             saying("s3 read", "s1 read"),
		"invalid address":           had("new members"),
	}
	text, err := os.ReadFile("testdata/runs.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	entries, matched := BuiltIn(), map[*Entry]bool{}
	for line := range bytes.Lines(text) {
		var run recorded
		if err := json.Unmarshal(line, &run); err != nil || nearMisses[run.Name] == nil {
			t.Fatalf("the run %q can't be read, or has no near miss: %v", run.Name, err)
		}
		e := Find(entries, run.Seen)
		if matched[e] = true; e == nil {
			t.Errorf("no entry covers the run %q", run.Name)
		}
		if nearMisses[run.Name](&run.Seen); Find(entries, run.Seen) != nil {
			t.Errorf("an entry covers the near miss of %q", run.Name)
		}
	}
	for i, e := range entries {
		if !matched[&entries[i]] && !strings.HasSuffix(e.Link, "#known-bugs-of-etcd") { // those only name a bug that checks recognize
			t.Errorf("%q with the needs %q has no run", e.Title, e.Needs)
		}
	}
}

func TestKnownBugsGiveValidEntries(t *testing.T) {
	for _, bug := range known.Reported() {
		if bug.Open() && len(bug.Forms) == 0 {
			t.Errorf("the open bug %s has no form, so hunts would report it", bug.Name())
		}
	}
	for _, e := range BuiltIn() {
		if _, err := Parse(e.Title, []byte(e.Text(""))); err != nil {
			t.Error(err)
		}
	}
}
