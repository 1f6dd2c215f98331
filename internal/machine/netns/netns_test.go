//go:build linux && !whitewater_portable

package netns

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
)

const address = "127.0.0.1:4000"

// TestMain lets the test's own program be one that connects to the address.
func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == "connect" {
		conn, err := net.Dial("tcp", address)
		if err != nil {
			os.Exit(1)
		}
		_, _ = io.WriteString(conn, "hello")
		conn.Close()
		return
	}
	os.Exit(m.Run())
}

func open(t *testing.T) *Space {
	t.Helper()
	s, err := Open(t.Context(), procs.Command{Name: "network", Log: filepath.Join(t.TempDir(), "log")})
	tier.Needs(t, "network namespaces", err)
	t.Cleanup(func() { s.Close() })
	return s
}

// The same port can be used in two networks, and each program reaches the one of its own network.
func TestSeparate(t *testing.T) {
	here, there := open(t), open(t)
	l, err := here.Listen(address)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if _, err := there.Dial(t.Context(), address); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("from the other network: %v", err)
	}
	other, err := there.Listen(address)
	if err != nil {
		t.Fatal(err)
	}
	other.Close()
	words := append(here.Enter(), os.Args[0], "connect")
	program, args := words[0], words[1:]
	if out, err := exec.Command(program, args...).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	direct, err := here.Dial(t.Context(), address)
	if err != nil {
		t.Fatal(err)
	}
	defer direct.Close()
	conn, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	if text, err := io.ReadAll(conn); string(text) != "hello" || err != nil {
		t.Errorf("heard %q, %v", text, err)
	}
}

// A connection that isn't accepted in time ends with its context, and one to nowhere is refused with the reason.
func TestDial(t *testing.T) {
	s := open(t)
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := s.Dial(ended, address); err == nil {
		t.Error("connected to nothing")
	}
	for _, wrong := range []string{"localhost:1", "[::1]:1", "127.0.0.1"} {
		if _, err := s.Dial(t.Context(), wrong); err == nil {
			t.Errorf("connected to %s", wrong)
		}
	}
}

// When the keeper has ended, nothing waits for it.
func TestKeeperEnds(t *testing.T) {
	s := open(t)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Listen(address); err == nil {
		t.Error("listens in a network that has ended")
	}
}

// Without the programs that make networks, the error names the one that is missing.
func TestMissingProgram(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	_, err := Open(t.Context(), procs.Command{Name: "network", Log: filepath.Join(t.TempDir(), "log")})
	if want := "unshare isn't installed; it is part of util-linux"; err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}

// Without a free descriptor, a dial must not look as if the member had refused it.
func TestDialReportsOurOwnShortage(t *testing.T) {
	s := open(t)
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Max: limit.Max}); err != nil {
		t.Fatal(err)
	}
	defer syscall.Setrlimit(syscall.RLIMIT_NOFILE, &limit)
	if _, err := s.Dial(t.Context(), address); !errors.Is(err, syscall.EMFILE) {
		t.Errorf("got %v, want EMFILE", err)
	}
}
