package known

import (
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

func TestFixedFor(t *testing.T) {
	bookmarks, _ := Find("15220")
	locks, _ := Find("etcd 11456")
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
	} {
		if got := c.bug.FixedFor(c.version); got != c.want {
			t.Errorf("%s in %q: fixed in %q, want %q", c.bug.Name(), c.version, got, c.want)
		}
	}
}

// A specimen must show its bug on one side and not on the other.
func TestSpecimens(t *testing.T) {
	for i := range All {
		b := &All[i]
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

func TestUnmistakable(t *testing.T) {
	old := &history.Meta{Target: "etcd", Version: "3.5.7"}
	for name, c := range map[string]struct {
		meta *history.Meta
		kind string
		want bool
	}{
		"known":                    {old, "behind-bookmark", true},
		"another finding":          {old, "filter", false},
		"a bug that looks like it": {old, "unordered", false},
		"fixed":                    {&history.Meta{Target: "etcd", Version: "3.5.8"}, "behind-bookmark", false},
		"another store":            {&history.Meta{Target: "memkv", Version: "3.5.7"}, "behind-bookmark", false},
	} {
		if got := Unmistakable(c.meta, "watch")[c.kind]; (got != nil) != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

func TestShown(t *testing.T) {
	lock, _ := Find("11456")
	result := verdict.Result{Checker: "lock", Verdict: verdict.Fail, Why: "two holders", Details: []string{"granted-without-key: op 3"}}
	if text, ok := lock.Shown(&result); !ok || text != "granted-without-key: op 3" {
		t.Errorf("Shown = %q, %v", text, ok)
	}
	result.Verdict = verdict.Pass
	if _, ok := lock.Shown(&result); ok {
		t.Error("a passed check shows a bug")
	}
}

func TestOpenBug(t *testing.T) {
	bug, _ := Find("22376")
	for version, want := range map[string]bool{"3.4.25": false, "3.5.0": true, "3.10.1": true, "3.8.0-alpha.0": true, "": true} {
		if got := bug.Affects(version); got != want {
			t.Errorf("%q: affected = %v", version, got)
		}
	}
	if got := bug.For("3.7.4").Status(); got != "not fixed in any release yet" {
		t.Errorf("status: %s", got)
	}
}

// A bug is named only if the run had what it needs, and the first finding fits.
func TestSuspects(t *testing.T) {
	const (
		three = "meta target=etcd version=3.5.1 nodes=(n1 n2 n3)\n"
		kill  = "fault 0 [1s 1s 2s 2s] kill leader nodes=(n1) took-effect\n"
	)
	diverged := []verdict.Result{
		{Checker: "linearizable", Verdict: verdict.Fail, Why: "key x: op 3 saw no value"},
		{Checker: "watch", Verdict: verdict.Fail, Why: "unreliable: watch 1 did not deliver revision 5"},
	}
	for text, want := range map[string][]string{
		three:        nil,
		three + kill: {"13766"},
		three + kill + "fault 1 [3s 3s 4s 4s] compact leader nodes=(n1) took-effect": {"13766"},
		three + "fault 0 [1s 1s 2s 2s] kill-defrag leader nodes=(n1) took-effect":    {"13766", "14685"},
		three + "fault 0 [1s 1s 2s 2s] pause leader nodes=(n1) took-effect":          {"20418"},
		"meta target=etcd version=3.5.4 nodes=(n1)\n" + kill:                         {"14370"},
		"meta target=etcd version=3.7.4 nodes=(n1 n2 n3)\n" + kill:                   nil,
	} {
		h, err := history.ParseHistory(text)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, bug := range Suspects(h, diverged) {
			got = append(got, bug.ID())
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s\ngot %v, want %v", text, got, want)
		}
	}
}

// A bug that was fixed can come back.
func TestLeasesOfOldLeaders(t *testing.T) {
	for version, want := range map[string]int{"3.5.12": 15247, "3.5.15": 0, "3.5.16": 12528, "3.4.33": 0, "3.7.4": 12528} {
		got := 0
		if b := Causing(&history.Meta{Target: "etcd", Version: version}, "lease", "vanished-by-old-leader"); b != nil {
			got = b.Issue
		}
		if got != want {
			t.Errorf("%s: %d, want %d", version, got, want)
		}
	}
}
