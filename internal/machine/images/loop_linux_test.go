//go:build !whitewater_portable

package images

import (
	"cmp"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"unsafe"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
)

// realDisk is a real file system on a loop device. Only the goroutine that made it sees its mounts, and they end with that goroutine.
type realDisk struct {
	t                      *testing.T
	system, device, folder string
	memory                 string     // the tmpfs that has the device's file
	open                   []*os.File // closing a file can make a file system write it, so that waits until the power is cut
}

// memoryOption limits the tmpfs below a loop device. The device is larger, because XFS needs 300 MB.
const memoryOption = "size=160m"

func newRealDisk(t *testing.T, system string) *realDisk {
	tier.Slow(t, "it mounts file systems")
	mkfs := tier.NeedsProgram(t, "mkfs.ext4")
	options := []string{"-q", "-b", "4096", "-E", "lazy_itable_init=0,lazy_journal_init=0", "-m", "0"}
	if system == "xfs" {
		mkfs, options = tier.NeedsProgram(t, "mkfs.xfs"), []string{"-q"}
	}
	r := &realDisk{t: t, system: system, folder: t.TempDir(), memory: t.TempDir()}
	runtime.LockOSThread() // for good, so that no other goroutine gets the thread with its namespace
	tier.Needs(t, "the right to make a mount namespace", syscall.Unshare(syscall.CLONE_NEWNS))
	must(t, syscall.Mount("", "/", "", syscall.MS_REC|syscall.MS_PRIVATE, ""))
	tier.Needs(t, "the right to mount file systems", syscall.Mount("none", r.memory, "tmpfs", 0, memoryOption))
	t.Cleanup(func() { must(t, syscall.Unmount(r.memory, syscall.MNT_DETACH)) })

	backing := filepath.Join(r.memory, "device")
	must(t, errors.Join(os.WriteFile(backing, nil, 0o600), os.Truncate(backing, 320<<20)))
	_, err := output(mkfs, append(options, backing)...)
	must(t, err)
	r.device, err = output("losetup", "--find", "--show", backing)
	tier.Needs(t, "a loop device", err)
	held, err := os.Open(r.device)
	must(t, err)
	t.Cleanup(func() { held.Close() })
	_, err = output("losetup", "--detach", r.device) // it goes away when it is no longer open, even if the test is killed
	must(t, err)
	r.useStableWrites()
	tier.Needs(t, "a kernel with "+system, syscall.Mount(r.device, r.folder, system, 0, ""))
	t.Cleanup(func() {
		r.closeFiles()
		must(t, syscall.Unmount(r.folder, 0))
	})
	return r
}

// useStableWrites makes a write wait while the device reads its page. Otherwise, a sector may get any mix of old and new bytes, whereas the
// model's sectors are atomic. The setting takes effect with the next mount.
func (r *realDisk) useStableWrites() {
	setting := "/sys/block/" + filepath.Base(r.device) + "/queue/stable_writes"
	before, err := os.ReadFile(setting)
	tier.Needs(r.t, "a loop device with stable writes", cmp.Or(err, os.WriteFile(setting, []byte("1"), 0)))
	r.t.Cleanup(func() { must(r.t, os.WriteFile(setting, before, 0)) })
}

func output(program string, args ...string) (string, error) {
	out, err := exec.Command(program, args...).CombinedOutput()
	if err != nil {
		err = errors.Join(err, errors.New(string(out)))
	}
	return strings.TrimSpace(string(out)), err
}

// data is the directory that operations are about.
func (r *realDisk) data() string { return filepath.Join(r.folder, "data") }

// reset gives the directory the files of setup, and makes them durable.
func (r *realDisk) reset() {
	must(r.t, errors.Join(os.RemoveAll(r.data()), os.Mkdir(r.data(), 0o700)))
	for _, op := range setup {
		_, err := r.perform(op)
		must(r.t, err)
	}
	r.closeFiles()
	r.remount()
}

func (r *realDisk) perform(op writelog.Op) (written int, err error) {
	name, to := filepath.Join(r.data(), op.Path), filepath.Join(r.data(), op.To)
	switch op.Kind {
	case writelog.Mkdir:
		return 0, os.Mkdir(name, 0o700)
	case writelog.Rename:
		return 0, syscall.Rename(name, to)
	case writelog.Link:
		return 0, os.Link(name, to)
	case writelog.Unlink:
		return 0, os.Remove(name)
	}
	fd := r.descriptor(name, flagsFor(op))
	switch {
	case op.Kind == writelog.Write:
		written, err = syscall.Pwrite(fd, op.Data, op.Offset)
	case op.Kind == writelog.Truncate:
		err = syscall.Ftruncate(fd, op.Size)
	case op.Kind == writelog.Allocate:
		err = syscall.Fallocate(fd, 0, op.Offset, op.Size)
	case op.Kind == writelog.Sync && op.Size > 0:
		err = syncRange(fd, op.Offset, op.Size)
	case op.DataOnly:
		err = syscall.Fdatasync(fd)
	case op.Kind != writelog.Create:
		err = syscall.Fsync(fd)
	}
	return max(0, written), err
}

// syncRange uses msync, which is the only call that syncs a range without writing to it.
func syncRange(fd int, offset, length int64) error {
	mapped, err := syscall.Mmap(fd, offset, int(length), syscall.PROT_READ, syscall.MAP_SHARED)
	if err != nil {
		return err
	}
	if _, _, errno := syscall.Syscall(syscall.SYS_MSYNC, uintptr(unsafe.Pointer(&mapped[0])), uintptr(length), syscall.MS_SYNC); errno != 0 {
		return errno
	}
	return syscall.Munmap(mapped)
}

func (r *realDisk) descriptor(name string, flags int) int {
	f, err := os.OpenFile(name, flags, 0o600)
	must(r.t, err)
	r.open = append(r.open, f)
	return int(f.Fd())
}

// writeBack has the kernel write some pages of a file, as it would when memory is short. That promises nothing.
func (r *realDisk) writeBack(name string, offset, length int64) {
	const writeAndWait = 7
	must(r.t, syscall.SyncFileRange(r.descriptor(filepath.Join(r.data(), name), os.O_RDONLY), offset, length, writeAndWait))
}

// commit has the journal committed, as its timer or another program would.
func (r *realDisk) commit() {
	name := filepath.Join(r.folder, "other")
	must(r.t, errors.Join(os.RemoveAll(name), syscall.Fsync(r.descriptor(name, os.O_CREATE|os.O_RDWR))))
}

// cutPower has the file system stop writing to its device at once, without committing its journal, and mounts the device again.
func (r *realDisk) cutPower() {
	const shutDown, withoutJournal = 0x8004587d, 2 // EXT4_IOC_SHUTDOWN and XFS_IOC_GOINGDOWN, and their flag NOLOGFLUSH
	how := uint32(withoutJournal)
	_, _, errno := syscall.Syscall(syscall.SYS_IOCTL, uintptr(r.descriptor(r.folder, os.O_RDONLY)), shutDown, uintptr(unsafe.Pointer(&how)))
	must(r.t, errno)
	r.closeFiles()
	r.remount()
}

func (r *realDisk) remount() {
	must(r.t, syscall.Unmount(r.folder, 0))
	must(r.t, syscall.Mount(r.device, r.folder, r.system, 0, ""))
}

func (r *realDisk) closeFiles() {
	for _, f := range r.open {
		f.Close()
	}
	r.open = nil
}

// fill makes a file as long as its file system allows.
func (r *realDisk) fill(name string) {
	f, err := os.Create(name)
	must(r.t, err)
	defer f.Close()
	for end, size := int64(0), int64(1<<28); size >= page; {
		if syscall.Fallocate(int(f.Fd()), 0, end, size) == nil {
			end += size
		} else {
			size /= 2
		}
	}
}
