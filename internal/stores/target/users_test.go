package target

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
)

func TestOnlyACommandThatSwitchesUsersOpensTheRun(t *testing.T) {
	for script, during := range map[string]os.FileMode{"exec runuser -u kv -- server": 0o711, "exec server --sum x": 0o700} {
		here, dir := t.TempDir(), filepath.Join(t.TempDir(), "run")
		if err := os.WriteFile(filepath.Join(here, "start.sh"), []byte(script), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.Mkdir(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		r := &system{Store: &Store{Folder: here, Command: []string{"sh", "{here}/start.sh"}}, spec: cluster.Spec{Dir: dir}}
		expect := func(err error, want os.FileMode) {
			t.Helper()
			if info, _ := os.Stat(dir); err != nil || info.Mode().Perm() != want {
				t.Errorf("%s: the run has the mode %v, want %v: %v", script, info.Mode().Perm(), want, err)
			}
		}
		expect(r.letUsersPass(), during)
		expect(r.restoreMode(), 0o700)
	}
}
