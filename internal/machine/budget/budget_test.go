package budget

import (
	"context"
	"errors"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// leased returns a budget with room for 200 files and 50 processes, and a lease of some of the files.
func leased(t *testing.T, files int) (*Budget, *Lease) {
	b := New(func() Limits {
		return Limits{Files: Limit{256, 56, "ulimit -n"}, Processes: Limit{60, 10, "pids.max"}}
	})
	b.Limits()
	l, err := b.Reserve(t.Context(), Amount{Files: files})
	if err != nil {
		t.Fatal(err)
	}
	return b, l
}

func TestALeaseGrowsUpToEachLimit(t *testing.T) {
	b, l := leased(t, 50)
	if !b.HasRoom() {
		t.Error("a quarter of the budget leaves no room")
	}
	if err := l.Extend(Amount{150, 50}); err != nil || b.HasRoom() {
		t.Fatalf("at the limits: error %v, room %t", err, b.HasRoom())
	}
	for more, want := range map[Amount]string{
		{Files: 1}:     "the run needs about 257 open files, but ulimit -n is 256",
		{Processes: 1}: "the run needs about 61 processes and threads, but pids.max is 60",
	} {
		if err := l.Extend(more); err == nil || err.Error() != want {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestARunWaitsForRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, first := leased(t, 150)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if _, err := b.Reserve(ctx, Amount{Files: 51}); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("beside the first run: %v", err)
		}
		time.AfterFunc(time.Second, first.Release)
		second, err := b.Reserve(t.Context(), Amount{Files: 51})
		if err != nil || second.Extend(Amount{Files: 149}) != nil {
			t.Errorf("the first run's files weren't released: %v", err)
		}
	})
}

func TestOnlyOurOwnShortagesCount(t *testing.T) {
	dial := func(ip string, err error) error {
		return &net.OpError{Op: "dial", Addr: &net.TCPAddr{IP: net.ParseIP(ip), Port: 1}, Err: err}
	}
	for err, want := range map[error]string{
		dial("127.0.0.1", syscall.EMFILE):                               "file descriptors",
		dial("127.0.0.1", syscall.ENFILE):                               "file table",
		dial("127.0.0.1", syscall.EADDRNOTAVAIL):                        "ephemeral ports",
		dial("::1", syscall.EADDRNOTAVAIL):                              "",
		dial("127.0.0.1", syscall.ECONNREFUSED):                         "",
		dial("127.0.0.1", syscall.EAGAIN):                               "",
		errors.New("ready.sh: 5: Cannot fork"):                          "another process",
		&os.PathError{Op: "fork/exec", Path: "sh", Err: syscall.EAGAIN}: "another process",
	} {
		b, l := leased(t, 1)
		_ = b.Observe(err)
		if got := l.Shortage(); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%v: got %q, want %q", err, got, want)
		}
		if later, _ := b.Reserve(t.Context(), Amount{}); later.Shortage() != "" {
			t.Errorf("%v reached a later run", err)
		}
	}
}

type counter int

func (c *counter) Reclaim() { *c++ }

func TestConnectionsAreOnlyReclaimedWithinTheMargin(t *testing.T) {
	for free, want := range map[int]counter{31: 1, 32: 0} {
		b, _ := leased(t, 1)
		var calls counter
		b.Register(&calls)
		b.reclaim(func(fd int) bool { return fd >= free })
		b.Unregister(&calls)
		b.reclaim(func(int) bool { return true })
		if calls != want {
			t.Errorf("%d free descriptors: %d calls, want %d", free, calls, want)
		}
	}
}

func TestOtherProgramsExhaustTheProcessLimit(t *testing.T) {
	limits := Limits{Processes: Limit{Max: 60, Used: 60, Setting: "ulimit -u"}}
	b := New(func() Limits { return limits })
	b.Limits()
	if _, err := b.Reserve(t.Context(), Amount{}); err != nil {
		t.Fatal(err)
	}
	if got := b.ExhaustedProcessLimit(); got != "" {
		t.Errorf("with room for a server, a crash would be blamed on %s", got)
	}
	limits.Processes.Used++
	if got := b.ExhaustedProcessLimit(); got != "ulimit -u" {
		t.Errorf("without room: got %q", got)
	}
}
