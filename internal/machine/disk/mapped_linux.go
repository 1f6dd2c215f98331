//go:build !whitewater_portable

package disk

import (
	"bytes"
	"errors"
	"io"
	"maps"
	"math"
	"os"
	"sync"
	"syscall"
	"time"

	gofs "github.com/hanwen/go-fuse/v2/fs"

	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
)

// A simulated process that has mapped a file changes it without telling the disk. So the disk keeps a copy of such a file's pages, and compares
// the two before anything that depends on them: a sync, another change of the file, a power loss, and the passing of time.

// absorbInterval is how often other operations have all mapped files compared. The kernel's write-back takes several times as long.
const absorbInterval = 5 * time.Second

// Map tells the disk that the process can change the file through memory from now on.
func (f *File) Map() syscall.Errno {
	d := f.handle.disk
	d.mu.Lock()
	defer d.mu.Unlock()
	mapped, err := d.undo.prepare(f.handle.fd())
	if err != nil || mapped.seen != nil {
		return gofs.ToErrno(err)
	}
	mapped.seen, d.undo.mapped = map[int64][]byte{}, append(d.undo.mapped, mapped)
	return gofs.ToErrno(mapped.refresh(0, math.MaxInt64))
}

// absorb takes the pages in a part of a file that have changed through a mapping as writes. d.mu is held.
func (d *Disk) absorb(f *file, from, to int64) error {
	name := sync.OnceValue(func() string {
		path, _ := os.Readlink(f.ownPath()) // a file without a path isn't recorded
		return unlessRemoved(path)
	})
	return f.compare(from, to, func(offset int64, before, now []byte) {
		d.undo.Write(f.model, offset, int64(len(now)), earlier{{offset, before}})
		if d.Record != nil && name() != "" {
			d.record(writelog.Op{Kind: writelog.Write, Offset: offset, Data: now}, name())
		}
	})
}

func (d *Disk) absorbAll() (err error) {
	for _, f := range d.undo.mapped {
		err = errors.Join(err, d.absorb(f, 0, math.MaxInt64))
	}
	return err
}

// unmapAll is called when the process has ended.
func (d *Disk) unmapAll() error {
	err := d.absorbAll()
	for _, f := range d.undo.mapped {
		f.seen = nil
	}
	d.undo.mapped = nil
	return err
}

// refresh updates the copy of a part of the file that the disk has changed itself.
func (f *file) refresh(from, to int64) error {
	return f.compare(from, to, func(int64, []byte, []byte) {})
}

// compare calls changed for each page in a part of a mapped file that differs from its copy, and updates the copy.
func (f *file) compare(from, to int64, changed func(offset int64, before, now []byte)) error {
	if f.seen == nil {
		return nil
	}
	var page [pageBytes]byte
	for offset := from / pageBytes * pageBytes; offset < min(to, f.model.Size()); offset += pageBytes {
		n, err := f.own.ReadAt(page[:], offset)
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		clear(page[n:])
		before := f.seen[offset]
		if before == nil {
			before = zeros[:]
		}
		if !bytes.Equal(before, page[:]) {
			f.seen[offset] = bytes.Clone(page[:])
			changed(offset, before[:n], f.seen[offset][:n])
		}
	}
	return nil
}

// forgetBeyond drops the copy of what a mapped file has lost by being shortened.
func (f *file) forgetBeyond(size int64) error {
	maps.DeleteFunc(f.seen, func(offset int64, _ []byte) bool { return offset >= size })
	return f.refresh(size, size+1)
}
