//go:build !whitewater_portable

package procs

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

// A process that can't log why it ends is still known to have had a full disk. The test runs again with mounts of its own, to make a small disk.
func TestFullDisk(t *testing.T) {
	const variable = "TEST_SMALL_DISK"
	folder := os.Getenv(variable)
	if folder == "" {
		p, err := Start(Command{Name: "test", Path: os.Args[0], Args: []string{"-test.v", "-test.run=^TestFullDisk$"}, Mounts: true,
			Env: append(os.Environ(), variable+"="+t.TempDir()), Log: filepath.Join(t.TempDir(), "log")})
		tier.Needs(t, "a mount namespace", err)
		<-p.Done()
		said := strings.Join(p.Tail(20), "\n")
		if exit, _ := p.Exit(); exit.Status != "exit status 0" || exit.Full != "" {
			t.Errorf("%+v\n%s", exit, said)
		} else if strings.Contains(said, "--- SKIP") {
			tier.Lacks(t, "a small file system of its own:\n"+said)
		}
		return
	}
	tier.Needs(t, "a mount namespace", syscall.Mount("", "/", "", syscall.MS_REC|syscall.MS_PRIVATE, ""))
	tier.Needs(t, "a mount namespace", syscall.Mount("tmpfs", folder, "tmpfs", 0, "size=256k"))
	p, err := Start(Command{Name: "sh", Path: "/bin/sh", Args: []string{"-c", "cat /dev/zero >filler"}, Env: os.Environ(), Dir: folder,
		Log: filepath.Join(folder, "log")})
	if err != nil {
		t.Fatal(err)
	}
	<-p.Done()
	exit, _ := p.Exit()
	if got := exit.Reason(p.Tail(5)); !slices.Equal(got, []string{"whitewater: the disk was full: no space left on device"}) {
		t.Errorf("%q", got)
	}
}
