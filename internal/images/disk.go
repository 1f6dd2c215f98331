// Package images rebuilds members' folders from a log of their file operations, as a power cut would have left them.
//
// Package durable decides what survives.
package images

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/durable"
	"github.com/whitewater-kv/whitewater/internal/writelog"
)

// Disk is the folder of one member. Contents are in scratch files, so memory doesn't grow with them.
type Disk struct {
	scratch string
	created uint64
	files   map[*file]bool // those whose content is still needed
	spool   *os.File       // data of writes that aren't durable
	spooled int64
	pending int // number of these writes

	now  tree // as the member sees it
	sure tree // what a power cut leaves at least
	// journal has the changes of names that aren't durable.
	journal durable.Names[change]
}

// file is a file's durable content, and what was done to it since. Folders have neither.
type file struct {
	folder  bool
	id      uint64
	data    *os.File
	size    int64
	end     int64 // there are only zeros from here on, which data doesn't have
	pending []write
}

// write is a write, or a new size, that isn't durable.
type write struct {
	kind         writelog.Kind
	offset, size int64
	at           int64 // where the spool has the data
}

// New returns an empty folder. It keeps its files in the folder scratch, which must exist.
func New(scratch string) (*Disk, error) {
	spool, err := os.CreateTemp(scratch, "disk-*")
	if err != nil {
		return nil, fmt.Errorf("rebuild a disk: %w", err)
	}
	root := &file{folder: true}
	return &Disk{scratch: scratch, spool: spool, files: map[*file]bool{}, now: tree{".": root}, sure: tree{".": root}}, nil
}

// Close removes the scratch files.
func (d *Disk) Close() error {
	errs := []error{remove(d.spool)}
	for f := range d.files {
		errs = append(errs, remove(f.data))
	}
	return errors.Join(errs...)
}

func remove(f *os.File) error { return errors.Join(f.Close(), os.Remove(f.Name())) }

// Apply does what the member did.
func (d *Disk) Apply(op writelog.Op) error {
	if err := d.apply(op); err != nil {
		return fmt.Errorf("rebuild the disk of %s: %s of %s: %w", op.Node, op.Kind, op.Path, err)
	}
	return nil
}

func (d *Disk) apply(op writelog.Op) (err error) {
	name := path.Clean(op.Path)
	f := d.now[name]
	switch op.Kind {
	case writelog.Create, writelog.Mkdir:
		if f != nil {
			f.pending = append(f.pending, write{kind: writelog.Truncate})
			return nil
		}
		if f, err = d.create(op.Kind == writelog.Mkdir); err != nil {
			return err
		}
		return d.change(change{kind: op.Kind, path: name, file: f})
	}
	if f == nil {
		return errors.New("it doesn't exist")
	}
	switch op.Kind {
	case writelog.Unlink:
		return d.change(change{kind: op.Kind, path: name, file: f})
	case writelog.Rename, writelog.Link:
		return d.change(change{kind: op.Kind, path: name, to: path.Clean(op.To), file: f})
	case writelog.Write:
		if _, err := d.spool.WriteAt(op.Data, d.spooled); err != nil {
			return err
		}
		f.pending = append(f.pending, write{kind: op.Kind, offset: op.Offset, size: int64(len(op.Data)), at: d.spooled})
		d.spooled += int64(len(op.Data))
		d.pending++
	case writelog.Truncate, writelog.Allocate:
		f.pending = append(f.pending, write{kind: op.Kind, offset: op.Offset, size: op.Size})
	case writelog.Sync, writelog.SyncDir:
		if f.folder {
			return d.commit(d.journal.SyncFolder(name))
		}
		return errors.Join(d.flush(f), d.commit(d.journal.SyncFile(name, f.id)))
	}
	return nil
}

func (d *Disk) create(folder bool) (*file, error) {
	if folder {
		return &file{folder: true}, nil
	}
	d.created++
	data, err := os.OpenFile(fmt.Sprintf("%s-%d", d.spool.Name(), d.created), os.O_CREATE|os.O_EXCL|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	f := &file{id: d.created, data: data}
	d.files[f] = true
	return f, nil
}

func (d *Disk) change(c change) error {
	d.now.apply(c)
	pending := durable.Change[change]{Path: c.path, To: c.to, How: c}
	if c.kind != writelog.Unlink {
		pending.File = c.file.id
	}
	return d.commit(d.journal.Add(pending))
}

// Settle makes everything durable. Disks do that by themselves within a minute.
func (d *Disk) Settle() error {
	var errs []error
	for f := range d.files {
		errs = append(errs, d.flush(f))
	}
	if err := errors.Join(append(errs, d.commit(d.journal.SyncAll()))...); err != nil {
		return fmt.Errorf("rebuild a disk: %w", err)
	}
	return nil
}

// flush makes a file's content durable.
func (d *Disk) flush(f *file) error {
	for _, w := range f.pending {
		if err := f.do(w, d.spool); err != nil {
			return err
		}
	}
	d.settle(f)
	return nil
}

// commit makes changes of names durable.
func (d *Disk) commit(saved []durable.Change[change]) error {
	gone := false
	for _, c := range saved {
		d.sure.apply(c.How)
		gone = gone || c.How.kind == writelog.Unlink || c.How.kind == writelog.Rename
	}
	if gone {
		return d.forget()
	}
	return nil
}

// settle drops the pending writes of a file.
func (d *Disk) settle(f *file) {
	for _, w := range f.pending {
		if w.kind == writelog.Write {
			d.pending--
		}
	}
	f.pending = f.pending[:0]
	if d.pending == 0 {
		d.spooled = 0
	}
}

// forget removes the contents of files that no power cut can leave a name for.
func (d *Disk) forget() error {
	named := map[*file]bool{}
	for _, f := range d.sure {
		named[f] = true
	}
	for _, c := range d.journal.Pending() {
		named[c.How.file] = true
	}
	var errs []error
	for f := range d.files {
		if !named[f] {
			d.settle(f)
			delete(d.files, f)
			errs = append(errs, remove(f.data))
		}
	}
	return errors.Join(errs...)
}

// do repeats a write on the durable content.
func (f *file) do(w write, spool io.ReaderAt) error {
	switch w.kind {
	case writelog.Write:
		f.end = max(f.end, w.offset+w.size)
		f.size = max(f.size, f.end)
		_, err := io.Copy(io.NewOffsetWriter(f.data, w.offset), io.NewSectionReader(spool, w.at, w.size))
		return err
	case writelog.Truncate:
		f.size, f.end = w.size, min(f.end, w.size)
		return f.data.Truncate(f.end)
	}
	f.size = max(f.size, w.offset+w.size)
	return nil
}

// Files returns the paths of the files in a folder that a power cut leaves in any case, in order.
func (d *Disk) Files(folder string) (paths []string) {
	for name, f := range d.sure {
		if !f.folder && path.Dir(name) == folder {
			paths = append(paths, name)
		}
	}
	slices.Sort(paths)
	return paths
}

// Parent returns the folder that has a folder of this name: "data/member" for "wal" if there is a folder data/member/wal; "" if none has.
func (d *Disk) Parent(folder string) string {
	for name, f := range d.now {
		if f.folder && strings.HasSuffix("/"+name, "/"+folder) {
			return path.Dir(name)
		}
	}
	return ""
}

// Certain returns what a power cut leaves of a file in any case. It may only be read until the next operation.
func (d *Disk) Certain(name string) (io.ReaderAt, error) {
	f := d.sure[name]
	if f == nil || f.folder {
		return nil, fmt.Errorf("read %s again: %w", name, fs.ErrNotExist)
	}
	if err := f.data.Truncate(f.size); err != nil {
		return nil, fmt.Errorf("read %s again: %w", name, err)
	}
	return f.data, nil
}

// image returns the file that a folder gets for a path of the member.
func image(folder, name string) string { return filepath.Join(folder, filepath.FromSlash(name)) }
