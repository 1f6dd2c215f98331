package store

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// archives are what zipping and unpacking can leave in the place of a link.
var archives = map[string]func(link, target string) error{
	"a copy": func(link, target string) error {
		return os.CopyFS(link, os.DirFS(filepath.Join(filepath.Dir(link), target)))
	},
	"the link's text": func(link, target string) error { return os.WriteFile(link, []byte(target), 0o644) },
	"nothing":         func(string, string) error { return nil },
}

// archived returns a store whose links have been through an archive. Its newest run has finished.
func archived(t *testing.T, archive func(link, target string) error) (root string, newest *Run) {
	root = t.TempDir()
	for day := range 2 {
		var err error
		if newest, err = Create(root, "calm", history.Meta{Epoch: time.Date(2026, 1, 1+day, 0, 0, 0, 0, time.UTC)}); err != nil {
			t.Fatal(err)
		}
		if newest.worked = true; newest.Finish() != nil {
			t.Fatal("the run can't be finished")
		}
	}
	for _, name := range []string{"latest", "current", "calm/latest", "calm/current"} {
		link := filepath.Join(root, name)
		target, err := os.Readlink(link)
		if err != nil || os.Remove(link) != nil || archive(link, target) != nil {
			t.Fatalf("%s can't be replaced: %v", name, err)
		}
	}
	return root, newest
}

func TestAStoreWorksAfterAnArchive(t *testing.T) {
	for name, archive := range archives {
		t.Run(name, func(t *testing.T) {
			root, newest := archived(t, archive)
			for _, ref := range []string{"latest", "current", "calm/latest", "calm/current"} {
				if r, err := Open(root, ref); err != nil || r.ID() != newest.ID() {
					t.Errorf("%s is %+v, %v; want %s", ref, r, err, newest.ID())
				}
			}
			next, err := Create(root, "calm", history.Meta{})
			if err != nil {
				t.Fatal(err)
			}
			if next.worked = true; next.Finish() != nil {
				t.Fatal("the next run can't be finished")
			}
			if r, err := Open(root, "latest"); err != nil || r.ID() != next.ID() {
				t.Errorf("latest is %+v, %v; want %s", r, err, next.ID())
			}
			if left, _ := os.ReadDir(filepath.Join(root, "calm")); len(left) != 5 {
				t.Errorf("expected three runs and two links: %v", left)
			}

			root, _ = archived(t, archive)
			if _, err := Prune(root, Keep{}, time.Now()); err != nil {
				t.Fatal(err)
			}
			if left, _ := os.ReadDir(root); len(left) != 1 {
				t.Errorf("pruning has left more than .gitignore: %v", left)
			}
		})
	}
}

func TestWhatIsNotAStandInIsKept(t *testing.T) {
	root, newest := archived(t, archives["a copy"])
	if err := os.RemoveAll(newest.Path()); err != nil {
		t.Fatal(err)
	}
	next, err := Create(root, "calm", history.Meta{})
	if err != nil {
		t.Fatal(err)
	}
	defer next.Finish()
	if kept, _ := filepath.Glob(filepath.Join(root, "current-copy-*", HistoryFile)); len(kept) != 1 {
		t.Error("the only copy of a run is gone")
	}

	root = t.TempDir()
	notes := filepath.Join(root, "current")
	if err := os.WriteFile(notes, []byte("my notes"), 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := Create(root, "calm", history.Meta{}); err == nil {
		t.Error("a file of the user's was replaced")
	}
}
