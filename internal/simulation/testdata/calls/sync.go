package main

import (
	"fmt"
	"os"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// useSync replaces the durable content "old" of a file with "new", and syncs that in some way.
func useSync(way string) {
	const name = "synced"
	data := []byte("new")
	must(0, os.WriteFile(name, []byte("old"), 0o644))
	must(0, must(os.Open(name)).Sync())
	must(0, must(os.Open(".")).Sync())
	flags := map[string]int{"O_SYNC": unix.O_SYNC, "O_DSYNC": unix.O_DSYNC}[way]
	fd := must(unix.Open(name, unix.O_RDWR|flags, 0))
	must(unix.Write(fd, data))
	switch way {
	case "fsync":
		fmt.Println(unix.Fsync(fd))
	case "fdatasync":
		fmt.Println(unix.Fdatasync(fd))
	case "another-descriptor":
		fmt.Println(must(os.Open(name)).Sync())
	case "RWF_DSYNC":
		fmt.Println(unix.Pwritev2(fd, [][]byte{data}, 0, unix.RWF_DSYNC))
	case "sync":
		syscall.Sync()
	case "syncfs":
		fmt.Println(unix.Syncfs(fd))
	case "msync":
		fmt.Println(unix.Msync(must(unix.Mmap(fd, 0, len(data), unix.PROT_READ, unix.MAP_SHARED)), unix.MS_SYNC))
	case "msync-another-file":
		must(0, os.WriteFile("other", data, 0o644))
		other := must(unix.Open("other", unix.O_RDONLY, 0))
		fmt.Println(unix.Msync(must(unix.Mmap(other, 0, len(data), unix.PROT_READ, unix.MAP_SHARED)), unix.MS_SYNC))
	case "sync_file_range":
		fmt.Println(unix.SyncFileRange(fd, 0, 0, unix.SYNC_FILE_RANGE_WRITE))
	case "aio":
		syncAsynchronously(fd)
	case "another-range":
		must(unix.Pwrite(must(unix.Open(name, unix.O_RDWR|unix.O_DSYNC, 0)), data, 8192))
	case "mmap", "mmap-and-msync", "mmap-and-fsync", "mmap-after-fsync":
		mapped := must(unix.Mmap(fd, 0, len(data), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED))
		if way == "mmap-after-fsync" {
			fmt.Println(unix.Fsync(fd))
		}
		copy(mapped, "map")
		switch way {
		case "mmap-and-msync":
			fmt.Println(unix.Msync(mapped, unix.MS_SYNC))
		case "mmap-and-fsync":
			fmt.Println(unix.Fsync(fd))
		}
	}
	fmt.Println(string(must(os.ReadFile(name))[:len(data)]))
}

// syncAsynchronously uses Linux's native asynchronous I/O.
func syncAsynchronously(fd int) {
	const fdatasync = 3
	var context uintptr
	var event [4]int64
	request := &[8]int64{0: 42, 2: int64(fd)<<32 | fdatasync}
	_, _, created := unix.Syscall(unix.SYS_IO_SETUP, 1, uintptr(unsafe.Pointer(&context)), 0)
	submitted, _, _ := unix.Syscall(unix.SYS_IO_SUBMIT, context, 1, uintptr(unsafe.Pointer(&request)))
	for errno := unix.EINTR; errno == unix.EINTR; {
		_, _, errno = unix.Syscall6(unix.SYS_IO_GETEVENTS, context, 1, 1, uintptr(unsafe.Pointer(&event)), 0, 0)
	}
	fmt.Println(created, submitted, event[0], event[2])
}
