//go:build !whitewater_portable

package disk

import (
	"context"
	"errors"
	"path/filepath"
	"syscall"

	"github.com/whitewater-kv/whitewater/cluster/levers"
)

// trap is a levers.Trap that has been set. Its fields are guarded by the disk's mutex.
type trap struct {
	levers.Trap
	counting           bool
	passed             int           // operations since the counting began
	caught             chan struct{} // closed when the operation waits
	what               string
	holdsOne, holdsAll bool
	errno              syscall.Errno // of that operation, once it goes on
}

// Catch returns when the process has reached the operation of a trap, or with the context's error.
func (d *Disk) Catch(ctx context.Context, where levers.Trap) (*levers.Caught, error) {
	t := &trap{Trap: where, caught: make(chan struct{})}
	d.mu.Lock()
	if d.trap != nil {
		d.mu.Unlock()
		return nil, errors.New("another fault is waiting for one of its file operations")
	}
	d.trap = t
	d.mu.Unlock()
	change := func(holdsOne bool, errno syscall.Errno) func() {
		return func() {
			d.mu.Lock()
			defer d.mu.Unlock()
			if d.trap == t {
				d.trap = nil // the next trap may be set while this one still holds its operation
			} else if !t.holdsOne {
				return
			}
			t.holdsOne, t.holdsAll, t.errno = holdsOne, false, errno
			if errno != 0 {
				d.events.Refused++
			}
			d.wake()
		}
	}
	select {
	case <-t.caught:
		return &levers.Caught{What: t.what, Pass: change(true, 0), Fail: change(false, syscall.EIO), Release: change(false, 0)}, nil
	case <-ctx.Done():
		change(false, 0)()
		return nil, ctx.Err()
	}
}

// Holds reports whether an operation waits in a trap.
func (d *Disk) Holds() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.trapped > 0
}

// restart tells a trap, which may be nil, that a new process begins.
func (t *trap) restart() {
	if t != nil {
		t.counting, t.passed = t.File == "", 0
	}
}

// catches counts an operation, and reports whether it is the one that the trap waits for.
func (t *trap) catches(kind string, path func() string) bool {
	if t.Choice != nil {
		return t.Choice.Chooses(kind, path())
	}
	if t.counting && !t.Only || (kind == nameOp || !t.Naming) && t.Covers(path()) {
		t.counting = true
		t.passed++
	}
	return t.passed > t.After
}

// passTrap waits for as long as a trap holds an operation. It returns the operation's error, and whether it is the one that was caught.
// d.mu is held, except while it waits.
func (d *Disk) passTrap(kind string, path func() string) (errno syscall.Errno, isCaught bool) {
	t := d.trap
	if t == nil {
		return 0, false
	}
	isCaught = !closed(t.caught) && t.catches(kind, path)
	if isCaught {
		t.what, t.holdsOne, t.holdsAll = kind+" "+filepath.Base(path()), true, true
		close(t.caught)
		d.trapped++
		defer func() { d.trapped-- }()
	}
	for (t.holdsAll || t.holdsOne && isCaught) && !closed(d.dead) {
		changed, dead := d.changed, d.dead
		d.mu.Unlock()
		either(changed, dead, nil)
		d.mu.Lock()
	}
	if isCaught {
		return t.errno, true
	}
	return 0, false
}
