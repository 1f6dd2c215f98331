//go:build !whitewater_portable

package disk

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"syscall"

	"github.com/whitewater-kv/whitewater/internal/machine/durable"
)

// pageBytes is the unit in which earlier contents are remembered.
const pageBytes = durable.PageBytes

// undo remembers what is needed to take back the changes that the model doesn't count as certain.
type undo struct {
	durable.Disk[rename, earlier]
	folder  string           // for removed files, which may come back
	files   map[uint64]*file // by inode: all that were ever changed
	open    []*file          // those that have a descriptor
	mapped  []*file          // those that the process can change through memory
	renamed bool             // a name has changed since the last sync of anything
	serial  int
	moves   atomic.Int64 // how often a name has changed; it may be read without Disk.mu
}

// file is a file that has been changed.
type file struct {
	model *durable.File[earlier]
	own   *os.File         // nil = nothing of it has to be undone
	seen  map[int64][]byte // by offset: the pages of a mapped file that weren't all zeros at the last look; nil = it isn't mapped
}

func (f *file) ownPath() string { return fmt.Sprint("/proc/self/fd/", f.own.Fd()) }

// earlier is what a part of a file contained before it was changed, in order. The rest of that part was zeros.
type earlier []extent

type extent struct {
	offset int64
	data   []byte
}

// rename is a change of names: what was at from is now at to. from is "" if nothing was moved there.
type rename struct {
	from, to string
	replaced string      // where the file that was at to before is now; "" = there was none
	folder   fs.FileMode // of the directory that was at to before; 0 = there was none
}

// fileOf returns the file with an inode. One that was changed without this disk counts as new.
func (u *undo) fileOf(info *syscall.Stat_t) *file {
	f := u.files[info.Ino]
	if f == nil || f.model.Size() != info.Size {
		u.drop(info.Ino)
		f = &file{model: durable.NewFile[earlier](info.Ino, info.Size)}
		u.files[info.Ino] = f
	}
	return f
}

// prepare returns the file of a descriptor, which is about to change.
func (u *undo) prepare(fd int) (f *file, err error) {
	var info syscall.Stat_t
	if err := syscall.Fstat(fd, &info); err != nil {
		return nil, err
	}
	if f = u.fileOf(&info); f.own == nil {
		if f.own, err = reopen(fd, info.Mode); err != nil {
			return nil, err
		}
		u.open = append(u.open, f)
	}
	return f, nil
}

// reopen opens a file for reading and writing, which its descriptor may not allow. Neither may its mode, which is lifted for a moment then.
func reopen(fd int, mode uint32) (*os.File, error) {
	path := fmt.Sprintf("/proc/self/fd/%d", fd)
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if errors.Is(err, fs.ErrPermission) && syscall.Fchmod(fd, mode|0o600) == nil {
		file, err = os.OpenFile(path, os.O_RDWR, 0)
		err = errors.Join(err, syscall.Fchmod(fd, mode))
	}
	return file, err
}

// read returns what a part of the file contains.
func (f *file) read(from, to int64) (old earlier, err error) {
	var page [pageBytes]byte
	to = min(to, f.model.Size())
	for from < to {
		n, err := f.own.ReadAt(page[:min(pageBytes, to-from)], from)
		if err != nil && !errors.Is(err, io.EOF) {
			return nil, err
		}
		next := from + pageBytes
		if !bytes.Equal(page[:n], zeros[:n]) {
			old = append(old, extent{from, bytes.Clone(page[:n])})
		} else if next < to {
			next = f.nextData(next)
		}
		from = next
	}
	return old, nil
}

var zeros [pageBytes]byte

// nextData returns where data begins from an offset on. A new log is megabytes without any.
func (f *file) nextData(offset int64) int64 {
	const seekData = 3 // SEEK_DATA of lseek(2)
	next, err := syscall.Seek(int(f.own.Fd()), offset, seekData)
	switch {
	case errors.Is(err, syscall.ENXIO):
		return f.model.Size()
	case err != nil:
		return offset
	}
	return next
}

// dirty reports whether a power loss would drop anything recent. Most programs have some old name that they never sync.
func (u *undo) dirty() bool { return len(u.Changed()) > 0 || u.renamed }

// name remembers a change of names that has taken place. source is the name that a new link was made from; "" = it isn't a link.
func (u *undo) name(r rename, source string) {
	u.moves.Add(1)
	c := durable.Change[rename]{Path: r.to, Link: source != "", How: r}
	if from := cmp.Or(r.from, source); from != "" {
		c.Path, c.To = from, r.to
	}
	var info syscall.Stat_t
	if syscall.Lstat(r.to, &info) == nil {
		if c.File = info.Ino; c.To == "" {
			u.drop(info.Ino) // a removed file may have had this inode
		}
	}
	u.renamed = true
	u.Name(c)
}

// sync does what fsync does to a file or directory, at once.
func (u *undo) sync(path string, info *syscall.Stat_t) {
	if info.Mode&syscall.S_IFMT == syscall.S_IFDIR {
		u.SyncDirectory(path, u.Scope())
	} else {
		u.Sync(u.fileOf(info).model, path, false, u.Scope())
	}
	u.synced()
}

// synced is called after the model has made changes certain on request.
func (u *undo) synced() {
	u.renamed = false
	u.tidy()
}

// settle makes everything certain, as durable.Disk.Settle does.
func (u *undo) settle(openRenames bool) {
	u.Settle(openRenames)
	u.synced()
}

// tidy closes the files that have nothing to undo.
func (u *undo) tidy() {
	u.open = slices.DeleteFunc(u.open, func(f *file) bool {
		if !f.model.Pending() && !f.model.Dropped() && f.seen == nil {
			f.own.Close()
			f.own = nil
		}
		return f.own == nil
	})
}

// discard removes the file that a change of names has replaced, once that change is certain.
func (u *undo) discard(c durable.Change[rename]) {
	if c.How.replaced == "" {
		return
	}
	var info syscall.Stat_t
	if syscall.Lstat(c.How.replaced, &info) == nil && info.Nlink == 1 {
		u.drop(info.Ino)
	}
	os.Remove(c.How.replaced)
}

// drop forgets all about a file.
func (u *undo) drop(inode uint64) {
	if f := u.files[inode]; f != nil {
		u.Forget(f.model)
		f.model.Evict()
		f.seen, u.mapped = nil, slices.DeleteFunc(u.mapped, func(other *file) bool { return other == f })
		delete(u.files, inode)
		u.tidy()
	}
}

// spare returns an unused path in the undo directory.
func (u *undo) spare() (string, error) {
	u.serial++
	return filepath.Join(u.folder, fmt.Sprint(u.serial)), os.MkdirAll(u.folder, 0o700)
}
