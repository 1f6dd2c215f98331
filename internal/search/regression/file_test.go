package regression

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/scenarios"
)

func create(t *testing.T, path string, text []byte) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, text, 0o644)); err != nil {
		t.Fatal(err)
	}
}

// A finding is written in one checkout, and run from another directory of another one.
func TestAFindingWorksInAnotherCheckout(t *testing.T) {
	first, second := t.TempDir(), t.TempDir()
	for _, top := range []string{first, second} {
		create(t, filepath.Join(top, ".git", "HEAD"), nil)
		create(t, filepath.Join(top, "test", "target.yaml"), nil)
	}
	t.Chdir(filepath.Join(first, "test"))
	s := testOf(6, 6).Scenario
	s.Target.Name = filepath.Join(first, "test", "target.yaml")
	const commit = "3aea6092f1c4b1d0e5a7f8c9d0e1f2a3b4c5d6e7"
	s.Target.UpgradeFrom, s.Target.Upgrades = commit, []string{filepath.Join(first, "test")}
	text, file := Encode(s), filepath.Join(second, "test", "findings", "stale.yaml")
	create(t, file, text)

	t.Chdir(t.TempDir())
	read, err := scenarios.Parse(file, text, scenarios.Names{})
	if err != nil {
		t.Fatal(err)
	}
	Locate(read, file)
	if read.Target.Name != filepath.Join(second, "test", "target.yaml") || !reflect.DeepEqual(read.Finding, s.Finding) {
		t.Errorf("it uses %s, and has %+v:\n%s", read.Target.Name, read.Finding, text)
	}
	if want := []string{commit, filepath.Join(second, "test")}; !slices.Equal(read.Target.OtherBuilds(), want) || s.Target.Upgrades[0] != filepath.Join(first, "test") {
		t.Errorf("its other builds are %q, and those of the original %q", read.Target.OtherBuilds(), s.Target.OtherBuilds())
	}
}

func TestFilesOfADirectory(t *testing.T) {
	dir := t.TempDir()
	create(t, filepath.Join(dir, "target.yaml"), []byte("version: 1\ncommand: [store]\n"))
	if _, _, err := Files(dir); err == nil {
		t.Error("a directory without findings would pass")
	}
	text := Encode(testOf(6, 6).Scenario)
	create(t, filepath.Join(dir, "a.yaml"), text)
	create(t, filepath.Join(dir, "b.YML"), append([]byte("\ufeff"), bytes.ReplaceAll(text, []byte("\n"), []byte("\r\n"))...))
	create(t, filepath.Join(dir, "broken.yaml"), []byte("version: 1\nfinding: [\n"))
	create(t, filepath.Join(dir, "a.md"), nil)
	findings, others, err := Files(dir)
	if err != nil || len(findings) != 3 || len(others) != 1 {
		t.Errorf("got %q, %q, and %v", findings, others, err)
	}
}

func TestFilesOfSubdirectories(t *testing.T) {
	dir, text := t.TempDir(), Encode(testOf(6, 6).Scenario)
	for _, name := range []string{"storage/wal/bug.yaml", ".old/bug.yaml", "runs/1/finding.yaml", "runs/1/verdict.json"} {
		create(t, filepath.Join(dir, name), text)
	}
	if err := os.Symlink(dir, filepath.Join(dir, "storage", "loop")); err != nil {
		t.Fatal(err)
	}
	findings, _, err := Files(dir)
	if err != nil || !slices.Equal(findings, []string{filepath.Join(dir, "storage", "wal", "bug.yaml")}) {
		t.Errorf("got %q and %v", findings, err)
	}
}

func TestAFindingDoesNotTestAnotherCheckout(t *testing.T) {
	first, second, unrelated := t.TempDir(), t.TempDir(), t.TempDir()
	s := testOf(6, 6).Scenario
	s.Target.Name = filepath.Join(first, "target.yaml")
	create(t, s.Target.Name, nil)
	create(t, filepath.Join(second, "target.yaml"), nil)
	for _, top := range []string{first, second, unrelated} {
		create(t, filepath.Join(top, ".git", "HEAD"), nil)
		if err := CheckCheckout(s, filepath.Join(top, "findings", "bug.yaml")); (err != nil) != (top == second) {
			t.Errorf("in %s: %v", top, err)
		}
	}
}
