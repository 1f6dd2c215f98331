//go:build unix

package procs

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"
)

// parent starts a process that starts another one and ends. It returns the other one.
func parent(t *testing.T, role, folder string, env ...string) string {
	t.Helper()
	p, err := Start(Command{Name: role, Path: os.Args[0], Dir: folder, Env: append(env, "PROCS_TEST="+role, "GOCOVERDIR="+t.TempDir()), Log: filepath.Join(t.TempDir(), "log")})
	if err != nil {
		t.Fatal(err)
	}
	<-p.Done()
	pid, err := strconv.Atoi(p.Tail(1)[0])
	if err != nil {
		t.Fatal(err)
	}
	start, err := startTime(pid)
	if err != nil {
		return "" // it has ended
	}
	return strconv.Itoa(pid) + " " + start
}

// What a process started ends with it.
func TestGroupEndsWithItsProcess(t *testing.T) {
	if child := parent(t, "parent", ""); child != "" {
		until(t, "the child has ended", func() bool { return !Alive(child) })
	}
}

// A group of zombies has ended, although macOS answers EPERM for it. A real lack of permission remains an error.
func TestSignalToZombieGroup(t *testing.T) {
	for forLeader, want := range map[error]error{nil: nil, syscall.ESRCH: nil, syscall.EPERM: syscall.EPERM} {
		kill := func(pid int, _ syscall.Signal) error {
			if pid < 0 {
				return syscall.EPERM
			}
			return forLeader
		}
		if err := sendWith(kill, 100, sigKill); !errors.Is(err, want) {
			t.Errorf("with %v for the leader: got %v, want %v", forLeader, err, want)
		}
	}
}

// Cleanup also ends the children of a process that no harness waits for any more, even from a shell with another time zone.
func TestCleanupEndsChildren(t *testing.T) {
	token := "wrapper" + strconv.Itoa(os.Getpid())
	wrapper := exec.Command("/bin/sh", "-c", "sleep 100 & echo $!; wait")
	wrapper.Env = append(os.Environ(), FamilyVariable+"="+token)
	wrapper.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	out, err := wrapper.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := wrapper.Start(); err != nil {
		t.Fatal(err)
	}
	defer wrapper.Wait()
	defer send(wrapper.Process.Pid, sigKill)
	var pid int
	if _, err := fmt.Fscan(out, &pid); err != nil {
		t.Fatal(err)
	}
	started, err := startTime(wrapper.Process.Pid)
	if err != nil {
		t.Fatal(err)
	}
	leader := fmt.Sprintf("%d %s", wrapper.Process.Pid, started)
	t.Setenv("TZ", "JST-9")
	until(t, "the child has ended", func() bool {
		if _, err := Cleanup(bounded(t), []Owned{{"pid", leader}, {Family, token}}); err != nil {
			t.Fatal(err)
		}
		_, err := startTime(pid)
		return err != nil
	})
}
