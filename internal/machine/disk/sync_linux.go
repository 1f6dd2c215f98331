//go:build !whitewater_portable

package disk

import (
	"math"
	"syscall"

	gofs "github.com/hanwen/go-fuse/v2/fs"

	"github.com/whitewater-kv/whitewater/internal/machine/durable"
	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
)

// Syncing is a sync that has begun. It only covers what was written until then, however long it takes.
type Syncing struct {
	disk     *Disk
	op       writelog.Op   // its kind, and its part of the file
	file     *handle       // only of a writelog.Sync
	path     func() string // it may change during the sync
	scope    durable.Scope
	recorded int // operations before it
	err      error
}

// beginFileSync begins the sync of a part of a file. A length of 0 stands for all of it.
func (d *Disk) beginFileSync(h *handle, offset, length int64) *Syncing {
	return d.beginSync(&Syncing{op: writelog.Op{Kind: writelog.Sync, Offset: offset, Size: length}, file: h, path: h.path})
}

func (d *Disk) beginDirectorySync(path func() string) *Syncing {
	return d.beginSync(&Syncing{op: writelog.Op{Kind: writelog.SyncDir}, path: path})
}

// BeginSyncAll begins what sync and syncfs do.
func (d *Disk) BeginSyncAll() *Syncing {
	return d.beginSync(&Syncing{op: writelog.Op{Kind: writelog.SyncAll}, path: fixed(d.Folder)})
}

func (d *Disk) beginSync(s *Syncing) *Syncing {
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(d.undo.mapped) > 0 {
		s.err = d.absorbFor(s)
	}
	s.disk, s.scope, s.recorded = d, d.undo.Scope().Within(s.op.Offset, s.op.Size), d.recorded
	return s
}

// absorbFor takes the changes through mappings that a sync covers as writes. d.mu is held.
func (d *Disk) absorbFor(s *Syncing) error {
	d.advance() // they must not look older than they are
	var info syscall.Stat_t
	switch {
	case s.op.Kind == writelog.SyncAll:
		return d.absorbAll()
	case s.file == nil || syscall.Fstat(s.file.fd(), &info) != nil: // Finish reports that error
		return nil
	case s.op.Size == 0:
		return d.absorb(d.undo.fileOf(&info), 0, math.MaxInt64)
	}
	return d.absorb(d.undo.fileOf(&info), s.op.Offset, s.op.Offset+s.op.Size)
}

// Finish waits for as long as a fault delays the sync, and then makes it take effect. dataOnly stands for fdatasync.
func (s *Syncing) Finish(dataOnly bool) syscall.Errno {
	d, path, info := s.disk, s.path, syscall.Stat_t{}
	d.mu.Lock()
	defer d.mu.Unlock()
	errno, _ := d.await(syncOp, path)
	if s.file != nil && s.err == nil {
		s.err = syscall.Fstat(s.file.fd(), &info)
	}
	s.op.Overlapped = d.recorded - s.recorded
	switch {
	case s.err != nil:
		return gofs.ToErrno(s.err)
	case errno != 0 && s.file != nil && !closed(d.dead):
		d.undo.FailSync(d.undo.fileOf(&info).model)
	case errno != 0:
	case d.fault.LoseSyncs:
		d.events.Lied++
	case s.file != nil:
		d.undo.Sync(d.undo.fileOf(&info).model, path(), dataOnly, s.scope)
		d.undo.synced()
		s.op.DataOnly = dataOnly
		d.record(s.op, s.file.name())
	default:
		if s.op.Kind == writelog.SyncAll {
			d.undo.SyncAll(s.scope)
		} else {
			d.undo.SyncDirectory(path(), s.scope)
		}
		d.undo.synced()
		d.record(s.op, path())
	}
	return errno
}
