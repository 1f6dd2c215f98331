package known

import (
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

func TestFixedFor(t *testing.T) {
	bookmarks, _ := Find("15220")
	locks, _ := Find("etcd 11456")
	refused, _ := Find("18667")
	watches, _ := Find("GHSA-xg4h-6gfc-h4m8")
	open, _ := Find("22376")
	for _, c := range []struct {
		bug           *Bug
		version, want string
	}{
		{bookmarks, "3.4.3", "3.4.25"},
		{bookmarks, "3.4.25", ""},
		{bookmarks, "3.5.7", "3.5.8"},
		{bookmarks, "3.5.8", ""},
		{bookmarks, "3.5.0-rc.0", ""},
		{bookmarks, "3.6.0", ""},
		{bookmarks, "", ""},
		{locks, "3.4.44", "3.5.0"},
		{refused, "3.5.12", "3.7.0"},  // its specimen runs 3.7.4
		{watches, "3.4.44", "3.5.33"}, // and this one 3.6.17
		{watches, "3.6.9", "3.6.14"},
		{open, "3.5.16", ""},
	} {
		if got := c.bug.FixedFor(c.version); got != c.want {
			t.Errorf("%s in %q: fixed in %q, want %q", c.bug.Name(), c.version, got, c.want)
		}
	}
}

// A specimen must show its bug on one side and not on the other.
func TestSpecimens(t *testing.T) {
	for _, b := range Reported() {
		if !b.Affects(b.Specimen.Bad) {
			t.Errorf("%s: %s doesn't have the bug", b.Name(), b.Specimen.Bad)
		}
		if b.Open() != (b.Specimen.Good == "") || !b.Open() && b.Affects(b.Specimen.Good) {
			t.Errorf("%s: %s has the bug, too", b.Name(), b.Specimen.Good)
		}
		if found, ok := Find(b.Name()); !ok || found != b {
			t.Errorf("%s is not found by its name", b.Name())
		}
	}
}

func TestOpenBug(t *testing.T) {
	bug, _ := Find("22376")
	for version, want := range map[string]bool{
		"3.4.33": false, "3.4.34": true, "3.5.15": false, "3.5.16": true, "3.6.0": true, "3.10.1": true, "3.8.0-alpha.0": true, "": true,
	} {
		if got := bug.Affects(version); got != want {
			t.Errorf("%q: affected = %v", version, got)
		}
	}
	if got := bug.For("3.7.4").Status(); got != "not fixed in any release yet" {
		t.Errorf("status: %s", got)
	}
}

// recognized says what a finding at 5 s has to do with known bugs, in a history that is given as text.
func recognized(t *testing.T, text string, f verdict.Finding) string {
	t.Helper()
	h, err := history.ParseHistory(text)
	if err != nil {
		t.Fatal(err)
	}
	f.Node, f.At = "n1", 5*time.Second
	switch m := Recognize(h, &f); {
	case m.Is != nil:
		return "is " + m.Is.ID()
	case m.LooksLike != nil:
		return "looks like " + m.LooksLike.ID()
	default:
		var ids []string
		for _, bug := range m.Suspects {
			ids = append(ids, bug.ID())
		}
		return strings.Join(ids, " or ")
	}
}

// A bug is named only if the run had what it needs.
func TestRecognize(t *testing.T) {
	etcd := func(version string) string { return "meta target=etcd version=" + version + " nodes=(n1 n2 n3)\n" }
	fault := func(name, node, effects string) string {
		return "fault 0 [1s 1s 2s 2s] " + name + " one nodes=(" + node + ") effects=(" + effects + ") took-effect\n"
	}
	var (
		kill, pause, stall = fault("kill", "n1", "kills"), fault("pause", "n1", "freezes"), fault("disk", "n1", "stalls-disk")

		diverged  = verdict.Finding{Check: "linearizable", Kind: "stale"}
		overtaken = verdict.Finding{Check: "watch", Kind: "behind-bookmark"}
		revoked   = verdict.Finding{Check: "lease", Kind: "vanished-by-old-leader"}
		noStart   = verdict.Finding{Check: "crashes", Kind: "panic", Crash: &verdict.Crash{Message: "failed to find database snapshot file (snap: not found)"}}
		afterCut  = verdict.Finding{Check: "power-cuts", Kind: "no-start", Crash: noStart.Crash}
		lostSelf  = verdict.Finding{Check: "crashes", Kind: "panic", Crash: &verdict.Crash{Message: "failed to find local ID in cluster members"}}
		otherCut  = verdict.Finding{Check: "power-cuts", Kind: "no-start", Crash: &verdict.Crash{Message: "wal: crc mismatch"}}
	)
	for _, c := range []struct {
		story, history string
		finding        verdict.Finding
		want           string
	}{
		{"wrong data without faults", etcd("3.5.1"), diverged, ""},
		{"after a crash", etcd("3.5.1") + kill, diverged, "13766"},
		{"after a crash in a defragmentation", etcd("3.5.1") + fault("kill-defrag", "n1", "kills"), diverged, "13766 or 14685"},
		{"after a pause", etcd("3.5.1") + pause, diverged, "20418"},
		{"of a single member", "meta target=etcd version=3.5.4 nodes=(n1)\n" + kill, diverged, "14370"},
		{"in a release with the fixes", etcd("3.7.4") + kill, diverged, ""},

		{"an unmistakable symptom", etcd("3.5.7"), overtaken, "is 15220"},
		{"after its fix", etcd("3.5.8"), overtaken, ""},
		{"in a container", `meta target=mine version="image 0123456789ab" features=21 etcd=3.5.7`, overtaken, "is 15220"},
		{"in a mix of releases", `meta target=mine features=21 etcd="3.5.7 and 3.5.8"`, overtaken, ""},
		{"in a target file's store that wasn't asked", "meta target=etcd version=3.5.7 features=21 traits=(described)", overtaken, ""},
		{"in another store", "meta target=memkv version=3.5.7", overtaken, ""},

		{"a stalled leader revokes leases", etcd("3.5.12") + stall, revoked, "is 15247"},
		{"the fix", etcd("3.5.15") + pause, revoked, ""},
		{"the fix is undone for pauses", etcd("3.7.4") + pause, revoked, "is 12528"},
		{"but not for stalled disks", etcd("3.7.4") + stall, revoked, "looks like 12528"},
		{"another member was paused", etcd("3.7.4") + fault("pause", "n2", "freezes"), revoked, "looks like 12528"},

		{"no start after a power loss", etcd("3.5.3") + fault("power-loss", "n1", "kills"), noStart, "is 22340"},
		{"after a plain kill", etcd("3.5.3") + kill, noStart, "looks like 22340"},
		{"from the disk of a power cut", etcd("3.5.3") + kill, afterCut, "is 22340"},
		{"with other last words", etcd("3.5.3") + kill, otherCut, ""},

		{"a removed member crashes", etcd("3.7.4") + fault("remove", "n1", "removes"), lostSelf, "is 21966"},
		{"another member was removed", etcd("3.7.4") + fault("remove", "n2", "removes"), lostSelf, "looks like 21966"},
	} {
		if got := recognized(t, c.history, c.finding); got != c.want {
			t.Errorf("%s: got %q, want %q", c.story, got, c.want)
		}
	}
}

func TestAnAutomaticCompactionCounts(t *testing.T) {
	for setting, want := range map[string]bool{"--auto-compaction-retention=2s": true, "--auto-compaction-retention=0": false, "--pre-vote=true": false} {
		h := &history.History{Meta: history.Meta{Settings: []string{setting}}}
		if got := compaction.Had(h, nil); got != want {
			t.Errorf("%s: got %t", setting, got)
		}
	}
}
