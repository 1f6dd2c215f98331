//go:build !whitewater_portable

package simulated

import (
	"context"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/internal/machine/disk"
	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
)

// ownDisk implements machine.Disk, with the disk of real runs. Its requests come from the process and not from the kernel.
type ownDisk struct {
	disk.Direct
	on      *Machine
	serving sync.WaitGroup
}

// Disk implements machine.Machine.
func (m *Machine) Disk(_ context.Context, member string, record func(writelog.Op)) (machine.Disk, error) {
	dir, err := m.Path(member)
	if err != nil {
		return nil, err
	}
	options := disk.Options{Folder: filepath.Join(dir, machine.Data), Undo: filepath.Join(dir, machine.Undo), Record: record}
	return &ownDisk{Direct: disk.Direct{Disk: disk.New(options)}, on: m}, nil
}

// Start implements machine.Disk.
func (d *ownDisk) Start(c machine.Command) (machine.Process, error) {
	if err := os.MkdirAll(d.Folder, 0o700); err != nil {
		return nil, err
	}
	if err := d.Attach(); err != nil {
		return nil, err
	}
	if err := filepath.WalkDir(d.Folder, stamp); err != nil {
		return nil, err
	}
	d.on.conductor.mu.Lock()
	d.on.host.dead = false
	d.on.conductor.mu.Unlock()
	return d.on.start(c, d, nil)
}

// stamp gives the present time to a file or directory that has none. That is one whose last change was made here, such as by a power loss, and not by a
// process.
func stamp(path string, entry fs.DirEntry, err error) error {
	if err != nil || !entry.Type().IsRegular() && !entry.IsDir() {
		return err
	}
	info, err := entry.Info()
	if err == nil && info.ModTime().Equal(time.Unix(wire.Epoch, 0)) {
		err = os.Chtimes(path, time.Now(), time.Now())
	}
	return err
}

// beginSync notes what a sync covers. Later writes of the same turn aren't among that.
func (p *Process) beginSync(f wire.Frame) {
	if p.syncs == nil {
		p.syncs = map[int64]*disk.Syncing{}
	}
	if f.A == 0 {
		p.syncs[f.ID] = p.disk.BeginSyncAll()
	} else {
		p.syncs[f.ID] = p.files[f.A].BeginSync(f.B, f.C)
	}
}

// writeAtOnce carries out a write in the middle of a turn, and reports whether that was possible.
func (p *Process) writeAtOnce(f wire.Frame, data []byte, answer *wire.Frame) bool {
	written, end, errno, done := p.files[f.A].WriteAtOnce(f.B, data)
	if done {
		*answer = wire.Frame{Kind: wire.Answer, ID: f.ID, A: int64(errno), B: end, C: written}
	}
	return done
}

// serveFile begins to carry out a request about a file. The disk may hold it for a long time.
func (p *Process) serveFile(f wire.Frame, data []byte) {
	file, syncing := p.files[f.A], p.syncs[f.A]
	switch f.Kind {
	case wire.Release:
		file.Close()
		delete(p.files, f.A)
		return
	case wire.Sync:
		delete(p.syncs, f.A)
	}
	p.disk.serving.Go(func() {
		answer := wire.Frame{Kind: wire.Answer, ID: f.ID}
		var opened *disk.File
		var content []byte
		switch f.Kind {
		case wire.Read, wire.Write, wire.Resize, wire.Allocate, wire.Map:
			var errno syscall.Errno
			content, errno = serveContent(file, f, data, &answer)
			answer.A = int64(errno)
		case wire.Sync:
			answer.A = int64(syncing.Finish(f.B != 0))
		default:
			opened, answer.A = p.disk.serveName(f, string(data))
		}
		p.conductor.mu.Lock()
		defer p.conductor.mu.Unlock()
		if opened != nil {
			answer.B = p.newID()
			p.files[answer.B] = opened
		}
		p.post(now(), answer, content)
	})
}

func serveContent(file *disk.File, f wire.Frame, data []byte, answer *wire.Frame) (content []byte, errno syscall.Errno) {
	switch f.Kind {
	case wire.Read:
		content, errno = file.Read(f.B, int(f.C))
	case wire.Write:
		answer.C, answer.B, errno = file.Write(f.B, data)
	case wire.Resize:
		errno = file.Resize(f.B)
	case wire.Allocate:
		errno = file.Allocate(uint32(data[0]), f.B, f.C)
	default:
		errno = file.Map()
	}
	return content, errno
}

// serveName returns the file if one was opened, and the field A of the answer.
func (d *ownDisk) serveName(f wire.Frame, paths string) (opened *disk.File, outcome int64) {
	path, to, two := strings.Cut(paths, "\x00")
	follow := f.Kind == wire.Open && f.A&(syscall.O_NOFOLLOW|syscall.O_EXCL) == 0
	path, to = d.resolve(path, follow), d.resolve(to, false)
	var errno syscall.Errno
	switch {
	case path == "" || two && to == "": // the kernel knows the error
		return nil, wire.Elsewhere
	case two && d.has(path) != d.has(to):
		errno = syscall.EXDEV
	case !d.has(path):
		return nil, wire.Elsewhere
	case f.Kind == wire.Open:
		opened, errno = d.Open(path, int(f.A), uint32(f.B))
	case f.Kind == wire.Mkdir:
		errno = d.Mkdir(path, uint32(f.B))
	case f.Kind == wire.Unlink:
		errno = d.Unlink(path)
	case f.Kind == wire.Rmdir:
		errno = d.Rmdir(path)
	case f.Kind == wire.Rename:
		errno = d.Rename(path, to)
	default:
		errno = d.Link(path, to)
	}
	return opened, int64(errno)
}

// resolve returns the path on the disk that another one leads to, or "" if it leads nowhere. follow says that the last name may be a link.
// Paths outside of the disk are only cleaned.
func (d *ownDisk) resolve(path string, follow bool) string {
	const mostLinks = 40
	for range mostLinks {
		if !d.has(filepath.Clean(path)) {
			return filepath.Clean(path)
		}
		dir, name := filepath.Split(strings.TrimRight(path, "/"))
		dir, err := filepath.EvalSymlinks(dir)
		if err != nil {
			return ""
		}
		path = filepath.Join(dir, name)
		target, err := os.Readlink(path)
		if !follow || err != nil {
			return path
		}
		if path = target; !filepath.IsAbs(target) {
			path = dir + "/" + target
		}
	}
	return ""
}

func (d *ownDisk) has(path string) bool { return strings.HasPrefix(path+"/", d.Folder+"/") }

// releaseFiles refuses what an ended process still waits for, and closes its files.
func (p *Process) releaseFiles() {
	if p.disk == nil {
		return
	}
	p.disk.Detach()
	p.disk.serving.Wait()
	for _, handle := range slices.Sorted(maps.Keys(p.files)) {
		p.files[handle].Close()
	}
}
