//go:build !whitewater_portable

package disk

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/internal/machine/durable"
	"github.com/whitewater-kv/whitewater/internal/machine/refusals"
)

const (
	rare   = time.Second            // how long a power cut waits for a certain moment
	idle   = 8 * time.Second        // how long it waits for any sync: longer than an election
	behind = 200 * time.Millisecond // how much later the power fails than at others, at most
)

// Disk is the disk of one process, which may end and be started again. It is safe for concurrent use.
type Disk struct {
	Options
	began    time.Time
	readProc func(path string) ([]byte, error) // tests replace it, because root may read all of /proc

	missesSyncs   atomic.Bool // as in levers.DiskEvents
	unknownRanges atomic.Bool // likewise
	mappable      sync.Map    // the inode numbers of the files that are open for reading and writing on FUSE, by their handles

	mu       sync.Mutex // held while an operation takes effect
	undo     undo
	fault    levers.DiskFault
	events   levers.DiskEvents
	waiting  map[int]time.Time // since when operations are held
	serial   int
	changed  chan struct{}    // closed when the fault changes
	dead     chan struct{}    // closed when the process was killed
	cut      *levers.PowerCut // awaited
	dark     chan struct{}    // closed when the power has failed
	trap     *trap            // that waits for an operation, or holds all of them; nil = there is none
	trapped  int              // operations that traps hold
	spared   string           // what the next power loss leaves intact; see Direct.Spare
	recorded int              // operations that Record has got
	absorbed time.Time        // when all mapped files were last compared with their copies
	refusals refusals.Log     // by the number of starts
	starts   int              // of processes on FUSE
	waited   bool             // something has become durable without a sync, since the last power loss
}

// New returns the disk for a folder.
func New(o Options) *Disk {
	d := &Disk{Options: o, began: time.Now(), readProc: os.ReadFile, waiting: map[int]time.Time{},
		changed: make(chan struct{}), dead: make(chan struct{}), dark: make(chan struct{})}
	d.undo.folder, d.undo.files = o.Undo, map[uint64]*file{}
	d.undo.OpenRenames, d.undo.SavedName = true, d.undo.discard
	return d
}

// UseFileSystem chooses the rules of a durable.FileSystem, before the first process is started.
func (d *Disk) UseFileSystem(name string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.undo.FileSystem = durable.FileSystem(name)
}

// advance tells the model the time. A broken disk saves nothing by itself. d.mu is held.
func (d *Disk) advance() {
	broken := d.fault.Stall || d.fault.LoseSyncs || d.fault.FailWrites || closed(d.dark)
	if d.undo.Advance(time.Since(d.began), !broken) {
		d.waited = true
		d.undo.tidy()
	}
	if len(d.undo.mapped) > 0 && time.Since(d.absorbed) >= absorbInterval {
		d.absorbed = time.Now()
		_ = d.absorbAll() // the next sync or power loss reports an error
	}
}

// Break makes the disk misbehave from now on; the zero Fault heals it.
func (d *Disk) Break(f levers.DiskFault) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.advance()
	if f != (levers.DiskFault{}) {
		d.events = levers.DiskEvents{}
	}
	d.fault = f
	d.wake()
}

// wake has the operations that wait look again. d.mu is held.
func (d *Disk) wake() {
	close(d.changed)
	d.changed = make(chan struct{})
}

// Events returns what the disk has done.
func (d *Disk) Events() levers.DiskEvents {
	d.mu.Lock()
	defer d.mu.Unlock()
	e := d.events
	e.MissesSyncs, e.UnknownRanges = d.missesSyncs.Load(), d.unknownRanges.Load()
	for _, since := range d.waiting {
		e.Longest = max(e.Longest, time.Since(since))
	}
	return e
}

// Darken makes the power fail: from the cut's moment on, nothing that the process does takes effect, and it gets no answers. The process
// must be killed then. If the moment doesn't come soon, or if others is closed because the power has failed elsewhere, the next sync will
// do, and then any time.
func (d *Disk) Darken(ctx context.Context, c levers.PowerCut, others <-chan struct{}) {
	patience := rare
	if c.File != "" {
		patience = idle
	}
	if d.failsAt(ctx, c, others, patience) || d.failsAt(ctx, levers.PowerCut{Before: syncOp}, others, idle) || d.failsAt(ctx, levers.PowerCut{Before: syncOp}, nil, behind) {
		return
	}
	d.failsAt(ctx, levers.PowerCut{}, nil, 0)
}

// failsAt waits for the moment of a power cut, and reports whether it came.
func (d *Disk) failsAt(ctx context.Context, c levers.PowerCut, others <-chan struct{}, patience time.Duration) bool {
	d.mu.Lock()
	if !closed(d.dark) {
		d.cut, d.events.At = &c, ""
		if c.Before == "" {
			d.fail()
		}
	}
	dark := d.dark
	d.mu.Unlock()
	select {
	case <-dark:
		return true
	case <-others:
	case <-time.After(patience):
	case <-ctx.Done():
	}
	return false
}

// fail makes the power fail now.
func (d *Disk) fail() {
	if d.cut != nil {
		d.advance()
		d.cut = nil
		close(d.dark)
	}
}

// Lose drops what isn't synced. The process must have ended.
func (d *Disk) Lose(c levers.PowerCut) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	var rng *rand.Rand
	if c.Torn {
		rng = rand.New(rand.NewPCG(c.Seed, 0))
	}
	d.advance()
	unmapped := d.unmapAll()
	e, spared := &d.events, d.syncSpared()
	if !c.Renames {
		d.undo.CloseRenames()
	}
	l, err := d.undo.restore(rng)
	e.Unsynced, e.Lost, e.Files, e.Cut = l.unsynced+spared, l.lost, l.files, l.names(d.Folder)
	e.WrittenBack, d.waited = d.waited, false
	return errors.Join(unmapped, err)
}

// syncSpared syncs what is to survive a power loss, and returns how many changes that counts as. The power loss has still taken effect then.
func (d *Disk) syncSpared() (changes int) {
	var info syscall.Stat_t
	switch {
	case d.spared == "":
		return 0
	case d.spared == Everything:
		d.undo.settle(false)
	case syscall.Stat(d.spared, &info) == nil: // otherwise, it has been removed
		d.undo.sync(d.spared, &info)
	}
	return 1
}

// Settle makes everything durable that was written so far, as the kernel does within a minute.
func (d *Disk) Settle() { d.settle(false) }

// SettleStrictly is Settle, but a power cut that loses renames can still undo one whose directory wasn't synced.
func (d *Disk) SettleStrictly() { d.settle(true) }

func (d *Disk) settle(openRenames bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	_ = d.absorbAll() // the next sync or power loss reports an error
	d.undo.settle(openRenames)
}

// Close forgets what isn't synced. The process must have ended.
func (d *Disk) Close() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	for inode := range d.undo.files {
		d.undo.drop(inode)
	}
	return os.RemoveAll(d.Undo)
}

// killed answers everything that the process waits for, so that it can end.
func (d *Disk) killed() {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !closed(d.dead) {
		close(d.dead)
	}
}

// revive prepares for a new process, which no longer sees the data that failed syncs have dropped.
func (d *Disk) revive() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.dead, d.dark, d.cut, d.spared = make(chan struct{}), make(chan struct{}), nil, ""
	d.trap.restart()
	if len(d.undo.mapped) > 0 {
		d.advance() // their last changes must not look older than they are
	}
	return errors.Join(d.unmapAll(), d.undo.evict())
}

// begin waits until an operation on a file may take effect, and returns with d.mu locked; or it returns why the operation fails.
// A full disk is no such reason, because it still does some things, such as renaming and removing.
func (d *Disk) begin(kind string, path func() string) syscall.Errno {
	d.mu.Lock()
	errno, _ := d.await(kind, path)
	if errno != 0 {
		d.mu.Unlock()
	}
	return errno
}

// await waits until an operation may take effect, or returns why it fails. It also reports whether a trap has caught it. d.mu is held, except
// while it waits.
func (d *Disk) await(kind string, path func() string) (errno syscall.Errno, caught bool) {
	defer d.advance()
	if errno, caught = d.passTrap(kind, path); errno != 0 {
		return errno, caught
	}
	serial := 0
	for {
		if serial == 0 {
			d.approach(kind, path)
		}
		wait, errno := d.decide(kind, serial > 0)
		if wait == nil {
			delete(d.waiting, serial)
			return errno, caught
		}
		if serial == 0 {
			d.serial++
			serial = d.serial
			d.waiting[serial] = time.Now()
		}
		d.mu.Unlock()
		wait()
		d.mu.Lock()
		d.events.Longest = max(d.events.Longest, time.Since(d.waiting[serial]))
	}
}

// approach makes the power fail if this is the operation that the cut waits for.
func (d *Disk) approach(kind string, path func() string) {
	c := d.cut
	if c == nil || c.Before != kind || !d.undo.dirty() || c.File != "" && !c.Covers(path()) {
		return
	}
	if c.After--; c.After < 0 {
		d.events.At = kind + " " + filepath.Base(path())
		d.fail()
	}
}

// decide returns how to wait before an operation is looked at again, or else its error. late = it has waited already.
func (d *Disk) decide(kind string, late bool) (wait func(), errno syscall.Errno) {
	changed, dead, f := d.changed, d.dead, d.fault
	if closed(dead) {
		return nil, syscall.EIO
	}
	switch {
	case closed(d.dark):
		return func() { <-dead }, 0
	case f.Stall:
		if !late {
			d.events.Held++
		}
		return func() { either(changed, dead, nil) }, 0
	case f.SyncDelay > 0 && kind == syncOp && !late:
		d.events.Delayed++
		draw := rand.New(rand.NewPCG(uint64(d.events.Delayed), 0)) // so that a simulation is the same each time
		takes := f.SyncDelay - f.SyncJitter + time.Duration(draw.Int64N(2*int64(f.SyncJitter)+1))
		return func() { either(changed, dead, time.After(takes)) }, 0
	case f.FailWrites:
		d.events.Refused++
		return nil, syscall.EIO
	}
	return nil, 0
}

func closed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

func either(a, b <-chan struct{}, c <-chan time.Time) {
	select {
	case <-a:
	case <-b:
	case <-c:
	}
}
