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

	"github.com/whitewater-kv/whitewater/internal/durable"
)

// pageBytes is the unit in which earlier contents are remembered.
const pageBytes = durable.PageBytes

// undo remembers how files and names were when they were last synced.
type undo struct {
	folder  string     // for removed files, which may come back
	files   []*changed // in the order of their first changes
	touched uint64     // how many there have been
	names   durable.Names[rename]
	renamed bool // a name has changed since the last sync of anything
	serial  int
	moves   atomic.Int64 // how often a name has changed; it may be read without Disk.mu
}

// changed is a file with changes that aren't synced.
type changed struct {
	number uint64 // among those, from 1
	inode  uint64
	file   *os.File
	size   int64            // when it was last synced
	pages  map[int64][]byte // how the changed pages were then; nil = beyond the end
}

// rename is a change of names: what was at from is now at to. from is "" if nothing was moved there.
type rename struct {
	from, to string
	replaced string      // where the file that was at to before is now; "" = there was none
	folder   fs.FileMode // of the folder that was at to before; 0 = there was none
}

// touch remembers a part of a file before it changes. fd is any handle of the file.
func (u *undo) touch(fd int, offset, length int64) error {
	var info syscall.Stat_t
	if err := syscall.Fstat(fd, &info); err != nil {
		return err
	}
	i := u.find(info.Ino)
	if i < 0 {
		file, err := reopen(fd, info.Mode)
		if err != nil {
			return err
		}
		i = len(u.files)
		u.touched++
		u.files = append(u.files, &changed{number: u.touched, inode: info.Ino, file: file, size: info.Size, pages: map[int64][]byte{}})
	}
	c := u.files[i]
	data := int64(-1) // where the next data begins; everything before it is zeros
	for page := offset / pageBytes; page*pageBytes < offset+length; page++ {
		if _, known := c.pages[page]; known {
			continue
		}
		start := page * pageBytes
		if length > pageBytes && start >= data {
			data = c.nextData(start)
		}
		if start+pageBytes <= min(data, c.size) {
			c.pages[page] = zeros[:]
			continue
		}
		old, err := c.read(page)
		if err != nil {
			return err
		}
		c.pages[page] = old
	}
	return nil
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

// nextData returns where data begins from an offset on. A new log is megabytes without any.
func (c *changed) nextData(offset int64) int64 {
	const seekData = 3 // SEEK_DATA of lseek(2)
	next, err := syscall.Seek(int(c.file.Fd()), offset, seekData)
	switch {
	case errors.Is(err, syscall.ENXIO):
		return c.size
	case err != nil:
		return offset
	}
	return next
}

// read returns a page as far as it belongs to the synced file.
func (c *changed) read(page int64) ([]byte, error) {
	length := min(pageBytes, c.size-page*pageBytes)
	if length <= 0 {
		return nil, nil
	}
	content := make([]byte, length)
	if _, err := c.file.ReadAt(content, page*pageBytes); err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if bytes.Equal(content, zeros[:length]) {
		return zeros[:length], nil
	}
	return content, nil
}

var zeros [pageBytes]byte

// dirty reports whether a power loss would drop anything recent. Most programs have some old name that they never sync.
func (u *undo) dirty() bool {
	for _, c := range u.files {
		if len(c.pages) > 0 {
			return true
		}
	}
	return u.renamed
}

// name remembers a change of names that has taken place. source is the name that a new link was made from; "" = it isn't a link.
func (u *undo) name(r rename, source string) {
	u.moves.Add(1)
	c := durable.Change[rename]{Path: r.to, How: r}
	if from := cmp.Or(r.from, source); from != "" {
		c.Path, c.To = from, r.to
	}
	var info syscall.Stat_t
	if syscall.Lstat(r.to, &info) == nil {
		c.File = info.Ino
	}
	u.renamed = true
	u.keep(u.names.Add(c))
}

// syncFile makes a file durable, and the names that lead to it. Whether that includes a rename is decided when the power fails.
func (u *undo) syncFile(path string, inode uint64) {
	u.drop(inode)
	u.keep(u.names.SyncFileStrictly(path, inode))
	u.renamed = false
}

// syncFolder makes the names in a folder durable, and those that lead to it.
func (u *undo) syncFolder(path string) {
	u.keep(u.names.SyncFolder(path))
	u.renamed = false
}

// syncAll makes everything durable.
func (u *undo) syncAll() {
	u.keep(u.names.SyncAll())
	u.close()
}

// syncAllStrictly makes everything durable, except for the rename that syncFile has left open.
func (u *undo) syncAllStrictly() {
	u.keep(u.names.SyncAllStrictly())
	open := u.names
	u.close()
	u.names = open
}

// keep removes what was needed to undo changes of names that are durable now.
func (u *undo) keep(saved []durable.Change[rename]) {
	for _, c := range saved {
		if c.How.replaced != "" {
			u.forget(c.How.replaced)
		}
	}
}

// drop forgets the earlier content of a file.
func (u *undo) drop(inode uint64) {
	if i := u.find(inode); i >= 0 {
		u.files[i].file.Close()
		u.files = slices.Delete(u.files, i, i+1)
	}
}

// find returns the place of a file among the changed ones, or -1.
func (u *undo) find(inode uint64) int {
	return slices.IndexFunc(u.files, func(c *changed) bool { return c.inode == inode })
}

// close forgets everything.
func (u *undo) close() {
	for _, c := range u.files {
		c.file.Close()
	}
	u.files = nil
	u.names, u.renamed = durable.Names[rename]{}, false
}

// forget removes a file for good.
func (u *undo) forget(path string) {
	var info syscall.Stat_t
	if syscall.Lstat(path, &info) == nil && info.Nlink == 1 {
		u.drop(info.Ino)
	}
	os.Remove(path)
}

// spare returns an unused path in the undo folder.
func (u *undo) spare() (string, error) {
	u.serial++
	return filepath.Join(u.folder, fmt.Sprint(u.serial)), os.MkdirAll(u.folder, 0o700)
}
