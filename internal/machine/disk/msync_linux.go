//go:build !whitewater_portable

package disk

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// msyncRange returns the part of a file that a thread is syncing with msync. The kernel sends that as an fdatasync without a range, so
// it comes from the arguments of the call in which the thread waits. The length is 0 if that is another call, or if it can't be read. The
// latter may hide a missing sync, so the disk's events report it.
func (h *handle) msyncRange(ctx context.Context, thread int) (offset, length int64) {
	inode, isMappable := h.disk.mappable.Load(h)
	if !isMappable {
		return 0, 0
	}
	call, err := h.disk.currentCall(ctx, thread)
	if errors.Is(err, fs.ErrPermission) && mayHaveMapped(thread, inode.(uint64)) {
		h.disk.unknownRanges.Store(true)
	}
	var number int
	var address, size int64
	if _, err := fmt.Sscanf(call, "%d %v %v", &number, &address, &size); err != nil || number != syscall.SYS_MSYNC {
		return 0, 0
	}
	page := int64(os.Getpagesize())
	end := address + (size+page-1)/page*page
	mappings, _ := mappingsOf(thread) // without any, the sync covers the whole file
	from, to := int64(math.MaxInt64), int64(0)
	for _, m := range mappings {
		if m.inode == inode && m.start < end && address < m.end {
			from = min(from, m.offset+max(address, m.start)-m.start)
			to = max(to, m.offset+min(end, m.end)-m.start)
		}
	}
	if from >= to {
		return 0, 0
	}
	return from, to - from
}

// mayHaveMapped reports whether a thread has a shared mapping of a file, or may have one that Whitewater isn't allowed to see.
func mayHaveMapped(thread int, inode uint64) bool {
	mappings, err := mappingsOf(thread)
	return errors.Is(err, fs.ErrPermission) || slices.ContainsFunc(mappings, func(m mapping) bool { return m.inode == inode })
}

// currentCall returns the system call in which a thread waits, as in proc_pid_syscall(5). A thread that has just sent its request may not
// be asleep yet.
func (d *Disk) currentCall(ctx context.Context, thread int) (call string, err error) {
	const pause, patience = 20 * time.Microsecond, time.Second
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), patience) // a signal to the thread doesn't end its sync
	defer cancel()
	_ = sleep.Until(ctx, pause, func() bool { // after that time, the call stays unknown
		var text []byte
		text, err = d.readProc(fmt.Sprintf("/proc/%d/syscall", thread))
		call = string(text)
		return !strings.HasPrefix(call, "running")
	})
	return call, err
}
