package accepted

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
)

// Each story changes one thing about a known bug's run. That makes it the nearest other bug, which the entry must not cover.
func TestBuiltInEntriesAreNarrow(t *testing.T) {
	const (
		noDatabase = "failed to recover v3 backend from snapshot: failed to find database snapshot file (snap: snapshot file doesn't exist)"
		mismatch   = "discovery failed: walpb: crc mismatch: expected: … computed: …: in file … at position: …"
		tocommit   = "tocommit(…) is out of range [lastIndex(…)]. Was the raft log corrupted, truncated, or lost?"
		closed     = "runtime error: invalid memory address or nil pointer dereference in bbolt.(*Tx).Bucket"
		alarms     = "data race between etcdserver.(*EtcdServer).Alarms and etcdserver.(*EtcdServer).restoreAlarms"
		both       = "power failure just after a snapshot"
	)
	seen := func(subject, key string, had ...string) Seen {
		s := &symptom.Symptom{Identity: symptom.Identity{Subject: subject, Key: key}, Had: had}
		return Seen{Symptom: s, Store: "etcd", Version: "3.7.3", FileSystem: "posix"}
	}
	with := func(s Seen, change func(*Seen)) Seen {
		s.Symptom = new(*s.Symptom)
		change(&s)
		return s
	}
	differ := seen("data", "durable: members differ", "power failure", "snapshot", both)
	permission := with(seen("crash", closed, "snapshot"), func(s *Seen) { s.Log = []string{"auth.(*authStore).isOpPermitted(0x1)"} })
	for _, c := range []struct {
		story        string
		known, other Seen
	}{
		{"a kill is enough", seen("crash", noDatabase, "power failure", "snapshot", both), seen("crash", noDatabase, "kill", "snapshot")},
		{"no disk has failed", seen("crash", mismatch, "disk errors"), seen("crash", mismatch, "kill", "power failure")},
		{"one power failure is enough", seen("crash", tocommit, "kill", "power failure"), seen("crash", tocommit, "power failure")},
		{"another member lost power", differ, seen("data", "durable: members differ", "power failure", "snapshot")},
		{"it happens on XFS", differ, with(differ, func(s *Seen) { s.FileSystem = "xfs" })},
		{"it is another store", differ, with(differ, func(s *Seen) { s.Store = "kine" })},
		{"its version is unknown", differ, with(differ, func(s *Seen) { s.Version = "" })},
		{"it is a known bug that has a fix", differ, with(differ, func(s *Seen) { s.Known = &verdict.KnownBug{Bug: "etcd 13766"} })},
		{"it is back after its fix", seen("crash", alarms, "snapshot"), with(seen("crash", alarms, "snapshot"), func(s *Seen) { s.Version = "3.7.10" })},
		{"other code has crashed", permission, with(permission, func(s *Seen) { s.Log = []string{"lease.(*lessor).Grant(0x1)"} })},
		{"it is in a method of another type", permission, with(permission, func(s *Seen) { s.Key = strings.Replace(closed, "*Tx", "*readTx", 1) })},
	} {
		if Find(BuiltIn(), c.known) == nil {
			t.Errorf("%s: no entry covers the known bug", c.story)
		}
		if e := Find(BuiltIn(), c.other); e != nil {
			t.Errorf("%s: the new bug is taken for %q", c.story, e.Title)
		}
	}
}

func TestBuiltInEntriesLeadToTheirBugs(t *testing.T) {
	page, err := os.ReadFile("../../../docs/FOUND.md")
	if err != nil {
		t.Fatal(err)
	}
	anchors := map[string]bool{}
	for _, heading := range regexp.MustCompile(`(?m)^#+ (.*)`).FindAllStringSubmatch(strings.ToLower(string(page)), -1) {
		anchors[strings.ReplaceAll(regexp.MustCompile(`[^\w -]`).ReplaceAllString(heading[1], ""), " ", "-")] = true
	}
	for _, e := range BuiltIn() {
		if _, anchor, _ := strings.Cut(e.Link, "docs/FOUND.md#"); !anchors[anchor] || e.Store == "" {
			t.Errorf("%q needs a store, and a link to its heading in docs/FOUND.md; it has %q and %q", e.Title, e.Store, e.Link)
		}
	}
}

const valid = "- title: Lost write\n  reason: see the tracker\n  since: 3.10\n  symptoms: ['data: linearizable: lost']\n  needs: kill\n"

func TestFilesFromAnyEditor(t *testing.T) {
	wide := []byte{0xff, 0xfe}
	for _, unit := range utf16.Encode([]rune(valid)) {
		wide = append(wide, byte(unit), byte(unit>>8))
	}
	written, _ := Parse("f", []byte(valid))
	for _, text := range []string{valid, "\ufeff" + strings.ReplaceAll(valid, "\n", "\r\n"), string(wide), "---\n---\n" + valid, written[0].Text("a\ncomment")} {
		if entries, err := Parse("f", []byte(text)); err != nil || len(entries) != 1 || entries[0].Since != "3.10" || entries[0].Needs[0] != "kill" {
			t.Errorf("%q: got %+v, %v", text, entries, err)
		}
	}
	if entries, err := Parse("f", []byte("# none yet\n")); err != nil || entries != nil {
		t.Errorf("an empty file: %v, %v", entries, err)
	}
}

func TestBadFiles(t *testing.T) {
	changed := func(old, new string) string { return strings.Replace(valid, old, new, 1) }
	for text, want := range map[string]string{
		"title: x":                               "f:1: expected a list of findings",
		"- x":                                    "f:1: expected a finding",
		"- [":                                    "f: line 1: ",
		changed("see the tracker", `""`):         `f:1: "Lost write" needs a reason`,
		changed("needs", "need"):                 `f:5: unknown field "need"; allowed: title, `,
		changed("kill", "[kil]"):                 `f:5: needs: unknown value "kil"; allowed: `,
		changed("3.10", "latest"):                `f:3: since: "latest" is not a version`,
		changed("data: linearizable: lost", "*"): `f:4: symptoms: "*" is not a symptom`,
		changed("'data: linearizable: lost'", "crash: x"): "f:4: symptoms: expected a string; put it in quotes",
		changed("['data: linearizable: lost']", "[]"):     `f:1: "Lost write" needs symptoms`,
		valid + "  title: Another\n":                      "f:6: title is given twice",
	} {
		if _, err := Parse("f", []byte(text)); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}
