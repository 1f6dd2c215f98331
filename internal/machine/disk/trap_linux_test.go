//go:build !whitewater_portable

package disk

import (
	"bytes"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"testing/synctest"

	"github.com/whitewater-kv/whitewater/cluster/levers"
)

// trapped sets a trap on a new disk, and has a process create the files a, b, c, and d. Their errors arrive one after the other.
func trapped(t *testing.T, trap levers.Trap, restart bool) (d Direct, caught *levers.Caught, created chan syscall.Errno) {
	d, created = Direct{New(Options{Folder: t.TempDir(), Undo: t.TempDir()})}, make(chan syscall.Errno, 4)
	go func() {
		synctest.Wait()
		if restart {
			create(d, "before")
			d.Attach()
		}
		for _, name := range []string{"a", "b", "c", "d"} {
			created <- create(d, name)
		}
	}()
	caught, err := d.Catch(t.Context(), trap)
	if err != nil {
		t.Fatal(err)
	}
	return d, caught, created
}

func create(d Direct, name string) syscall.Errno {
	file, errno := d.Open(filepath.Join(d.Folder, name), syscall.O_CREAT|syscall.O_WRONLY, 0o600)
	if errno == 0 {
		file.Close()
	}
	return errno
}

// chosenFile chooses the change of a name.
type chosenFile string

func (name chosenFile) Chooses(operation, path string) bool {
	return operation == nameOp && filepath.Base(path) == string(name)
}

func TestATrapFailsOneOperation(t *testing.T) {
	for trap, want := range map[levers.Trap]string{
		{File: "b", After: 1}: "c", {After: 1}: "b", {File: "[bd]", After: 1, Only: true}: "d", {Choice: chosenFile("c")}: "c",
	} {
		synctest.Test(t, func(t *testing.T) {
			d, caught, created := trapped(t, trap, trap.File == "")
			caught.Fail()
			for _, name := range []string{"a", "b", "c", "d"} {
				if errno := <-created; (errno == syscall.EIO) != (name == want) {
					t.Errorf("%+v: creating %s: %v", trap, name, errno)
				}
			}
			if caught.What != "name "+want || d.Events().Refused != 1 {
				t.Errorf("%+v: caught %q, and %d operations failed", trap, caught.What, d.Events().Refused)
			}
		})
	}
}

func TestATrapCanWaitForANameToChange(t *testing.T) {
	for naming, want := range map[bool]string{false: "write db", true: "name db"} {
		synctest.Test(t, func(t *testing.T) {
			d := Direct{New(Options{Folder: t.TempDir(), Undo: t.TempDir()})}
			path := filepath.Join(d.Folder, "db")
			file, errno := d.Open(path, syscall.O_CREAT|syscall.O_WRONLY, 0o600)
			if errno != 0 {
				t.Fatal(errno)
			}
			done := make(chan struct{})
			go func() {
				defer close(done)
				synctest.Wait()
				if naming {
					create(d, "other.db")
				}
				file.Write(0, []byte("data"))
				file.Close()
				d.Unlink(path)
			}()
			caught, err := d.Catch(t.Context(), levers.Trap{File: "db", Naming: naming})
			if err != nil {
				t.Fatal(err)
			}
			caught.Release()
			if <-done; caught.What != want {
				t.Errorf("caught %q, want %q", caught.What, want)
			}
		})
	}
}

func TestATrapHoldsOneOperation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, caught, created := trapped(t, levers.Trap{File: "a"}, false)
		other := make(chan syscall.Errno, 1)
		go func() { other <- create(d, "other") }()
		if synctest.Wait(); len(other) > 0 {
			t.Fatal("another operation went on while one was caught")
		}
		caught.Pass()
		if synctest.Wait(); len(other) == 0 || len(created) > 0 || !d.Holds() {
			t.Fatalf("%d other operations went on, and %d caught ones; want only the other one", len(other), len(created))
		}
		caught.Release()
		if synctest.Wait(); len(created) != 4 || d.Holds() {
			t.Errorf("%d files were created in the end", len(created))
		}
	})
}

func TestAKilledProcessNeverMakesItsCaughtOperation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, caught, _ := trapped(t, levers.Trap{File: "b"}, false)
		d.Detach()
		caught.Release()
		synctest.Wait()
		if files, _ := os.ReadDir(d.Folder); len(files) != 1 {
			t.Errorf("got the files %v, want only a", files)
		}
	})
}

func TestAPowerLossSparesOneFile(t *testing.T) {
	d := Direct{New(Options{Folder: t.TempDir(), Undo: t.TempDir()})}
	create(d, "lost")
	create(d, "spared")
	d.Spare(filepath.Join(d.Folder, "spared"))
	err := d.Lose(levers.PowerCut{})
	if files, _ := os.ReadDir(d.Folder); err != nil || len(files) != 1 || files[0].Name() != "spared" {
		t.Errorf("got the files %v (%v)", files, err)
	}
}

// An experiment that spares a file must change nothing else.
func TestSparingAFileLeavesTheLuckOfOthers(t *testing.T) {
	left := func(spared string, seed uint64) string {
		d := Direct{New(Options{Folder: t.TempDir(), Undo: t.TempDir()})}
		names := []string{"first", "second"}
		for _, name := range names {
			create(d, name)
		}
		d.Settle()
		for _, name := range names {
			file, errno := d.Open(filepath.Join(d.Folder, name), os.O_RDWR, 0)
			if errno == 0 {
				_, _, errno = file.Write(0, bytes.Repeat([]byte{'x'}, 8192))
				file.Close()
			}
			if errno != 0 {
				t.Fatal(errno)
			}
		}
		d.Spare(filepath.Join(d.Folder, spared))
		if err := d.Lose(levers.PowerCut{Torn: true, Seed: seed}); err != nil {
			t.Fatal(err)
		}
		content, _ := os.ReadFile(filepath.Join(d.Folder, "second"))
		return string(content)
	}
	for seed := range uint64(8) {
		if left("first", seed) != left("none", seed) {
			t.Errorf("seed %d: sparing the first file has changed what is left of the second", seed)
		}
	}
}

func TestAnotherTrapCanBeSetWhileOneHoldsItsOperation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, first, created := trapped(t, levers.Trap{File: "a"}, false)
		first.Pass()
		go func() {
			synctest.Wait()
			create(d, "other")
		}()
		second, err := d.Catch(t.Context(), levers.Trap{File: "other"})
		if err != nil {
			t.Fatal(err)
		}
		second.Release()
		if synctest.Wait(); len(created) > 0 || !d.Holds() {
			t.Fatal("releasing the second trap has released the first one's operation")
		}
		d.Detach()
		if synctest.Wait(); d.Holds() {
			t.Error("the disk still holds an operation of a process that has ended")
		}
		first.Release()
	})
}
