//go:build !whitewater_portable

package disk

import (
	"context"
	"fmt"
	"math"
	"os"
	"strings"
	"syscall"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// msyncRange returns the part of a file that a thread is syncing with msync. The kernel sends that as an fdatasync without a range, so
// it comes from the arguments of the call in which the thread waits. The length is 0 if that is another call, or if it can't be read.
func (h *handle) msyncRange(ctx context.Context, thread int) (offset, length int64) {
	inode, isMappable := h.disk.mappable.Load(h)
	if !isMappable {
		return 0, 0
	}
	var number int
	var address, size int64
	if _, err := fmt.Sscanf(currentCall(ctx, thread), "%d %v %v", &number, &address, &size); err != nil || number != syscall.SYS_MSYNC {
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

// currentCall returns the system call in which a thread waits, as in proc_pid_syscall(5). A thread that has just sent its request may not
// be asleep yet.
func currentCall(ctx context.Context, thread int) (call string) {
	const pause, patience = 20 * time.Microsecond, time.Second
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), patience) // a signal to the thread doesn't end its sync
	defer cancel()
	_ = sleep.Until(ctx, pause, func() bool { // after that time, the call stays unknown
		text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/syscall", thread)) // it may have ended, or not be dumpable
		call = string(text)
		return !strings.HasPrefix(call, "running")
	})
	return call
}
