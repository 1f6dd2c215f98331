//go:build !whitewater_portable

package images

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"syscall"
	"time"
	"unsafe"
)

// This file waits for what the kernel does by itself. Nothing here makes it do that sooner, and nothing has a time limit.

// awaitCommit waits until the journal has all changes so far. The next commit that is counted may have begun before them, so that takes two.
func (r *realDisk) awaitCommit() {
	for before := r.commits(); r.commits() < before+2; time.Sleep(100 * time.Millisecond) {
		must(r.t, os.Chtimes(r.folder, time.Time{}, time.Now())) // a journal without changes isn't committed
	}
}

// commits returns how often the journal has been committed.
func (r *realDisk) commits() int {
	device := filepath.Base(r.device)
	if r.system == "xfs" {
		return r.numberIn("/sys/fs/xfs/"+device+"/stats/stats", `(?m)^log (\d+)`)
	}
	return r.numberIn("/proc/fs/jbd2/"+device+"-8/info", `^(\d+) transactions`) // 8 is the journal's inode
}

// commitInterval returns the time to which the kernel sets the journal's timer.
func (r *realDisk) commitInterval() time.Duration {
	if r.system == "xfs" {
		return time.Duration(r.numberIn("/proc/sys/fs/xfs/xfssyncd_centisecs", `(\d+)`)) * 10 * time.Millisecond
	}
	return time.Duration(r.numberIn("/proc/fs/ext4/"+filepath.Base(r.device)+"/options", `commit=(\d+)`)) * time.Second
}

func (r *realDisk) numberIn(file, pattern string) int {
	text, err := os.ReadFile(file)
	must(r.t, err)
	found := regexp.MustCompile(pattern).FindSubmatch(text)
	if found == nil {
		r.t.Fatalf("nothing in %s matches %s:\n%s", file, pattern, text)
	}
	n, err := strconv.Atoi(string(found[1]))
	must(r.t, err)
	return n
}

// awaitWriteBack waits until the kernel has written some data of a file to the device. All bytes of the data must be the same.
func (r *realDisk) awaitWriteBack(name string, data []byte) {
	for ; ; time.Sleep(5 * time.Second) {
		device, err := os.ReadFile(filepath.Join(r.memory, "device"))
		must(r.t, err)
		if bytes.Count(device, data[:page]) >= len(data)/page {
			break
		}
	}
	const onlyWait = 1 // SYNC_FILE_RANGE_WAIT_BEFORE: for the file system to note the writes that are under way
	must(r.t, syscall.SyncFileRange(r.descriptor(filepath.Join(r.data(), name), os.O_RDONLY), 0, 0, onlyWait))
}

// awaitNewStamp waits until the clock for the time stamps of files has passed the present. On a busy machine, it can lag by many ticks.
func (r *realDisk) awaitNewStamp() {
	const coarseClock = 5 // CLOCK_REALTIME_COARSE
	var stamp syscall.Timespec
	for present := time.Now().UnixNano(); stamp.Nano() <= present; time.Sleep(time.Millisecond) {
		_, _, errno := syscall.Syscall(syscall.SYS_CLOCK_GETTIME, coarseClock, uintptr(unsafe.Pointer(&stamp)), 0)
		must(r.t, errno)
	}
}
