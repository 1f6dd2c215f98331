package main

import (
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"syscall"
	"time"
	"unsafe"
)

// useHost makes the calls whose results depend on time, or on other goroutines, and prints what must hold for them.
func useHost() {
	useClocks()
	useTimes()
	useWaits()
	useNetwork()

	for i := range 700 {
		must(0, os.WriteFile(fmt.Sprint("a-rather-long-name-", i), nil, 0o444))
	}
	fmt.Println("names", len(must(must(os.Open(".")).Readdirnames(0))))
	const beyondAllPIDs = 1 << 23
	fmt.Println("kill", syscall.Kill(os.Getpid(), 0), syscall.Kill(beyondAllPIDs, 0))
	fmt.Println("executable", must(os.Stat(must(os.Executable()))).Mode().IsRegular())
	fmt.Println("above the root", os.SameFile(must(os.Stat("/../..")), must(os.Stat("/"))))
	fmt.Println(io.ReadFull(must(os.Open("/dev/urandom")), make([]byte, 8)))
}

func useClocks() {
	var day syscall.Timeval
	must(0, syscall.Gettimeofday(&day))
	fmt.Println("gettimeofday", time.Since(time.Unix(day.Unix())).Abs() < time.Minute)
	for _, clock := range []uintptr{0, 1, 7} {
		var before, after syscall.Timespec
		syscall.Syscall(syscall.SYS_CLOCK_GETTIME, clock, uintptr(unsafe.Pointer(&before)), 0)
		_ = syscall.Nanosleep(&syscall.Timespec{Nsec: 1e6}, nil) // a signal may end it early
		time.Sleep(20 * time.Millisecond)
		syscall.Syscall(syscall.SYS_CLOCK_GETTIME, clock, uintptr(unsafe.Pointer(&after)), 0)
		fmt.Println("clock", clock, after.Nano()-before.Nano() >= 20e6)
	}
}

func useTimes() {
	changed := func(name string) time.Time { return must(os.Stat(name)).ModTime() }
	later := func(what, name string, change func() error) {
		before := changed(name)
		time.Sleep(30 * time.Millisecond)
		must(0, change())
		fmt.Println(what, changed(name).After(before), time.Since(changed(name)).Abs() < time.Minute)
	}
	must(0, os.Mkdir("times", 0o755))
	later("create", "times", func() error { return os.WriteFile("times/a", nil, 0o644) })
	later("write", "times/a", func() error { return os.WriteFile("times/a", []byte("text"), 0o644) })
	later("truncate", "times/a", func() error { return os.Truncate("times/a", 1) })
	later("rename", "times", func() error { return os.Rename("times/a", "times/b") })
	later("remove", "times", func() error { return os.Remove("times/b") })
}

func useWaits() {
	r, w, err := os.Pipe()
	must(0, err)
	go func() {
		must(w.Write(make([]byte, 1<<20)))
		w.Close()
	}()
	fmt.Println(io.Copy(io.Discard, r))

	holder, waiter := must(os.Create("lock")), must(os.Open("lock"))
	must(0, syscall.Flock(int(holder.Fd()), syscall.LOCK_EX))
	time.AfterFunc(20*time.Millisecond, func() { holder.Close() })
	fmt.Println("flock", syscall.Flock(int(waiter.Fd()), syscall.LOCK_EX))
}

func useNetwork() {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	port := listener.Addr().(*net.TCPAddr).Port
	_, second := net.Listen("tcp", fmt.Sprint("127.0.0.2:", port))
	_, all := net.Listen("tcp", fmt.Sprint(":", port))
	fmt.Println("other addresses", second == nil, all == nil)
	conn := must(net.Dial("tcp", listener.Addr().String())).(*net.TCPConn)
	time.AfterFunc(20*time.Millisecond, func() { conn.CloseRead() })
	fmt.Println(conn.Read(make([]byte, 1)))

	closed := must(net.ListenPacket("udp", "127.0.0.1:0"))
	closed.Close()
	udp := must(net.Dial("udp", closed.LocalAddr().String()))
	must(udp.Write([]byte("anyone?")))
	_, err := udp.Read(make([]byte, 1))
	fmt.Println(err.(*net.OpError).Err)
	_, err = net.Dial("unixgram", "journal") // programs look for systemd in this way, which must not end a simulation
	fmt.Println("no journal", err != nil)
	fmt.Println("loopback", slices.ContainsFunc(must(net.InterfaceAddrs()), func(a net.Addr) bool { return a.String() == "127.0.0.1/8" }))
}
