package hosts

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

// The test binary is also the agent, and a process on a host.
func TestMain(m *testing.M) {
	if MaybeServe() {
		return
	}
	if len(os.Args) == 2 && os.Args[1] == "member" {
		fmt.Println("started")
		for range time.Tick(time.Millisecond) { // which reads the clock
		}
	}
	os.Exit(m.Run())
}

// here is a program in place of ssh, for which this machine is the host. The tests of cluster/etcd use real SSH servers.
const here = `#!/bin/sh
for script; do :; done
SSH_CONNECTION="127.0.0.1 1 127.0.0.1 22" exec sh -c "$script"
`

func bounded(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	t.Cleanup(cancel)
	return ctx
}

// dial connects to a host whose files are in the returned folder.
func dial(t *testing.T, to cluster.Host) (*Host, string) {
	t.Helper()
	tier.Slow(t, "it uploads the test's program as an agent")
	bin, folder := t.TempDir(), t.TempDir()
	if err := os.WriteFile(filepath.Join(bin, "ssh"), []byte(here), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
	to.Address, to.Folder = "here", folder
	h, err := Dial(bounded(t), to, filepath.Join(bin, "log"), nil)
	if err != nil {
		t.Fatal(err)
	}
	h.Mirror = t.TempDir()
	t.Cleanup(func() { h.Close() })
	return h, folder
}

func start(t *testing.T, h *Host) *process {
	t.Helper()
	p, err := h.Start(memberCommand(t, h))
	if err != nil {
		t.Fatal(err)
	}
	return p.(*process)
}

// memberCommand runs the test's program, which is the agent's own on the host.
func memberCommand(t *testing.T, h *Host) machine.Command {
	program, err := h.Install(bounded(t), executable(t))
	if err != nil {
		t.Fatal(err)
	}
	return machine.Command{Name: "n1", Path: program, Args: []string{"member"}, Log: "member.log"}
}

func executable(t *testing.T) string {
	path, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// A process on a host has the same states as one here.
func TestProcess(t *testing.T) {
	h, _ := dial(t, cluster.Host{})
	p := start(t, h)
	for end := time.Now().Add(time.Minute); !slices.Equal(p.Tail(5), []string{"started"}) && time.Now().Before(end); time.Sleep(time.Millisecond) {
	}
	for _, step := range []struct {
		do   func(context.Context) error
		want string
	}{{p.Pause, "paused"}, {p.Resume, "running"}, {p.Stop, "stopped"}} {
		if err := step.do(bounded(t)); err != nil || p.State() != step.want {
			t.Errorf("%s, want %s: %v", p.State(), step.want, err)
		}
	}
	if exit, ended := p.Exit(); !ended || !exit.Asked {
		t.Errorf("ended %v: %+v", ended, exit)
	}
	p = start(t, h)
	if err := p.Kill(bounded(t)); err != nil || p.State() != "killed" {
		t.Errorf("%s, %v", p.State(), err)
	}
	if err := p.Pause(bounded(t)); err == nil || !strings.HasPrefix(err.Error(), "here: ") {
		t.Errorf("paused after its end: %v", err)
	}
}

// When the connection ends, so do the members, also paused ones, and their files. That isn't a crash.
func TestLostHost(t *testing.T) {
	h, folder := dial(t, cluster.Host{})
	p := start(t, h)
	if err := p.Pause(bounded(t)); err != nil {
		t.Fatal(err)
	}
	if err := h.Close(); err != nil {
		t.Error(err)
	}
	<-p.Done()
	if exit, _ := p.Exit(); !exit.Asked || p.State() != "killed" {
		t.Errorf("%s: %+v", p.State(), exit)
	}
	if left, err := os.ReadDir(folder); err != nil || len(left) > 0 {
		t.Errorf("left: %v, %v", left, err)
	}
	if _, err := h.Start(machine.Command{Name: "n1", Path: executable(t)}); err == nil || !strings.Contains(err.Error(), errLost.Error()) {
		t.Errorf("started on a lost host: %v", err)
	}
}

// The program stays on the host only if it should, and is used again.
func TestKeep(t *testing.T) {
	h, folder := dial(t, cluster.Host{Keep: true})
	if err := h.Close(); err != nil {
		t.Fatal(err)
	}
	left, err := os.ReadDir(folder)
	if err != nil || len(left) != 1 {
		t.Fatalf("left: %v, %v", left, err)
	}
	sum, size, err := fingerprint(executable(t))
	if info, wrong := left[0].Info(); wrong != nil || err != nil || info.Size() != size || left[0].Name() != "whitewater-"+sum {
		t.Errorf("%s, want %s with %d bytes: %v, %v", left[0].Name(), sum, size, wrong, err)
	}
}

// A host needs only a few tools. Without gzip, it gets the program as it is.
func TestFewTools(t *testing.T) {
	bin := t.TempDir()
	for _, tool := range []string{"sh", "mkdir", "head", "wc", "chmod", "mv", "rm"} {
		path, err := exec.LookPath(tool)
		if err == nil {
			err = os.Symlink(path, filepath.Join(bin, tool))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", bin)
	h, _ := dial(t, cluster.Host{})
	start(t, h)
}

// Files arrive as they were, with the zeros inside and at the end.
func TestFiles(t *testing.T) {
	h, _ := dial(t, cluster.Host{})
	content := slices.Concat(make([]byte, partBytes+5), []byte("middle"), make([]byte, partBytes), []byte("end"), make([]byte, 3*partBytes))
	log := filepath.Join(h.Mirror, "n1", "data", "log")
	for _, version := range [][]byte{append(content, "longer"...), content} {
		if err := errors.Join(os.MkdirAll(filepath.Dir(log), 0o700), os.WriteFile(log, version, 0o600), h.Send(bounded(t), "n1")); err != nil {
			t.Fatal(err)
		}
	}
	if err := errors.Join(os.Rename(log, log+".old"), h.Fetch(bounded(t), "n1")); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(log + ".old"); err == nil {
		t.Error("a file that the host doesn't have is still here")
	}
	if got, err := os.ReadFile(log); err != nil || !bytes.Equal(got, content) {
		t.Errorf("%d bytes, want %d: %v", len(got), len(content), err)
	}
	for _, outside := range []string{"../x", "/etc/passwd", "n1/../../x"} {
		if err := h.Fetch(bounded(t), outside); err == nil || !strings.Contains(err.Error(), "not in the machine's directory") {
			t.Errorf("fetched %s: %v", outside, err)
		}
	}
}

// A folder that never ends isn't copied.
func TestEndlessFolder(t *testing.T) {
	h, _ := dial(t, cluster.Host{})
	folder := t.TempDir()
	if err := os.Symlink(".", filepath.Join(folder, "again")); err != nil {
		t.Fatal(err)
	}
	if _, err := h.Install(bounded(t), folder); err == nil || !strings.HasPrefix(err.Error(), "copy "+folder+" to here: ") {
		t.Errorf("installed: %v", err)
	}
}

// A forwarded port accepts all connections, so the agent says whether a member listens behind it.
func TestForwardedPort(t *testing.T) {
	h, _ := dial(t, cluster.Host{})
	h.forward = func(_ context.Context, port string) (string, error) { return "127.0.0.1:" + port, nil }
	port, err := h.Reserve(bounded(t), "")
	if err != nil || port.Near == port.Addr {
		t.Fatalf("%+v, %v", port, err)
	}
	if err := port.Accepts(bounded(t)); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("before the member listens: %v", err)
	}
	l, err := net.Listen("tcp", port.Addr)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if err := port.Accepts(bounded(t)); err != nil {
		t.Error(err)
	}
}
