//go:build !whitewater_portable

package procs_test

import (
	"net"
	"os"
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/machine/procs"
)

func TestListening(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	port := listener.Addr().(*net.TCPAddr).AddrPort().Port()
	if pids := procs.Listening(port); !slices.Contains(pids, os.Getpid()) || slices.Contains(pids, os.Getppid()) {
		t.Errorf("process %d listens, but these were found: %v", os.Getpid(), pids)
	}
	listener.Close()
	if pids := procs.Listening(port); slices.Contains(pids, os.Getpid()) {
		t.Error("a closed listener was found")
	}
}
