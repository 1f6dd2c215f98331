//go:build !whitewater_portable

package sockets

import (
	"bytes"
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

func lockstepPair(t *testing.T) (net.Conn, *net.TCPConn) {
	t.Helper()
	ours, theirs := pair(t)
	if !Lockstep(ours) {
		t.Fatal("the kernel has refused TCP_INQ")
	}
	return ours, theirs
}

// awaitClose returns when the kernel has got the peer's FIN or RST, without reading anything.
func awaitClose(t *testing.T, conn net.Conn) {
	t.Helper()
	const established = 1
	for state := established; state == established; {
		err := conn.(*direct).raw.Control(func(fd uintptr) {
			first, _ := syscall.GetsockoptInet4Addr(int(fd), syscall.IPPROTO_TCP, syscall.TCP_INFO) // any four bytes will do
			state = int(first[0])
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

func TestLockstepEcho(t *testing.T) {
	ours, theirs := lockstepPair(t)
	go io.Copy(theirs, theirs)
	for size := 1; size < 1<<17; size += 1 + size/8 {
		request, response := bytes.Repeat([]byte{byte(size)}, size), make([]byte, size)
		if !Quiet(ours) {
			t.Fatalf("not quiet before %d bytes", size)
		}
		if n, err := WriteRequest(ours, request); n != size || err != nil {
			t.Fatalf("wrote %d of %d bytes: %v", n, size, err)
		}
		if _, err := io.ReadFull(ours, response); err != nil || !bytes.Equal(request, response) {
			t.Fatalf("the echo of %d bytes differs: %v", size, err)
		}
	}
}

func TestLockstepRequestLongerThanTheBuffers(t *testing.T) {
	const size = 32 << 20
	ours, theirs := lockstepPair(t)
	go func() {
		io.CopyN(io.Discard, theirs, size)
		io.WriteString(theirs, "+")
	}()
	Quiet(ours)
	if n, err := WriteRequest(ours, make([]byte, size)); n != size || err != nil {
		t.Fatalf("wrote %d bytes: %v", n, err)
	}
	if n, err := ours.Read(make([]byte, 2)); n != 1 {
		t.Errorf("no response: %v", err)
	}
}

// Virtual time stands still, so Quiet would rely on the read however slow the machine is.
func TestLockstepSeesWhatFollowsAResponse(t *testing.T) {
	for _, c := range []struct {
		name, sent                   string
		closesAtOnce, closesWhenIdle bool
	}{
		{name: "further data", sent: "ok!"},
		{name: "a close", sent: "ok", closesAtOnce: true},
		{name: "a close while idle", sent: "ok", closesWhenIdle: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			ours, theirs := lockstepPair(t)
			<-time.After(time.Second)
			io.WriteString(theirs, c.sent)
			if c.closesAtOnce {
				theirs.Close()
				awaitClose(t, ours)
			}
			if _, err := io.ReadFull(ours, make([]byte, len("ok"))); err != nil {
				t.Fatal(err)
			}
			if c.closesWhenIdle {
				theirs.Close()
				awaitClose(t, ours)
				<-time.After(quietFor)
			}
			if Quiet(ours) {
				t.Errorf("quiet after %s", c.name)
			}
		})
	}
}

func TestLockstepWritesNothingAfterAReset(t *testing.T) {
	ours, theirs := lockstepPair(t)
	Quiet(ours)
	theirs.SetLinger(0)
	theirs.Close()
	awaitClose(t, ours)
	if n, err := WriteRequest(ours, []byte("?")); n != 0 || !errors.Is(err, syscall.ECONNRESET) {
		t.Errorf("wrote %d bytes: %v", n, err)
	}
}

func TestLockstepWaitEndsAtTheDeadline(t *testing.T) {
	ours, theirs := lockstepPair(t)
	go func() {
		theirs.Read(make([]byte, 1))
		ours.SetDeadline(time.Unix(1, 0))
	}()
	Quiet(ours)
	if n, err := WriteRequest(ours, []byte("?")); n != 1 || err != nil {
		t.Errorf("wrote %d bytes: %v", n, err)
	}
	if _, err := ours.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("the read has returned %v", err)
	}
}
