package images

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/machine/durable"
)

// Write makes the folder dir as a power cut at this moment could have left the member's. With rng, a random part of what isn't
// durable survives; without, nothing of it. Paths limits the folder to files below these; none = all.
func (d *Disk) Write(dir string, rng *rand.Rand, paths ...string) error {
	cut := d.model.Cut(rng)
	names, links := d.namesAfter(cut), map[*file]string{}
	for _, name := range slices.Sorted(maps.Keys(names)) {
		f, to := names[name], image(dir, name)
		if len(paths) > 0 && !slices.ContainsFunc(paths, func(p string) bool { return name == p || strings.HasPrefix(name, p+"/") }) {
			continue
		}
		if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
			return fmt.Errorf("write a disk's image: %w", err)
		}
		var err error
		switch {
		case f.folder:
			err = os.MkdirAll(to, 0o700)
		case links[f] != "":
			err = os.Link(links[f], to)
		default:
			links[f] = to
			err = f.write(to, d.spool, cut.Of(f.model))
		}
		if err != nil {
			return fmt.Errorf("write a disk's image: %w", err)
		}
	}
	return nil
}

// namesAfter returns the names that a power cut leaves.
func (d *Disk) namesAfter(cut *durable.Cut[change, spooled]) tree {
	names := maps.Clone(d.sure)
	for _, c := range cut.Kept {
		names.apply(c.How)
	}
	return names
}

// write makes a file with the certain content and the writes that survive.
func (f *file) write(path string, spool io.ReaderAt, left durable.Remains[spooled]) error {
	out, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_RDWR, 0o600)
	if err != nil {
		return err
	}
	if f.end > 0 {
		_, err = io.Copy(out, io.NewSectionReader(f.data, 0, f.end))
	}
	copied := content{data: out, size: f.size, end: f.end}
	for _, p := range left.Parts {
		if p.Kept {
			err = errors.Join(err, copied.repeat(p, spool))
		}
	}
	return errors.Join(err, out.Truncate(left.Size), out.Close())
}

// Tail returns the content of a file from an offset on, and the file's size, as a power cut at this moment could leave it. It leaves out
// zeros at the end that were never written. rng is as for Write.
func (d *Disk) Tail(name string, from int64, rng *rand.Rand) (data []byte, size int64, err error) {
	f := d.sure[name]
	if f == nil || f.folder {
		return nil, 0, nil
	}
	left := d.model.Cut(rng).Of(f.model)
	if data, err = f.tail(from, d.spool, left); err != nil {
		return nil, 0, fmt.Errorf("read %s again: %w", name, err)
	}
	return data, left.Size, nil
}

func (f *file) tail(from int64, spool io.ReaderAt, left durable.Remains[spooled]) (data []byte, err error) {
	if f.end > from {
		data = make([]byte, f.end-from)
		if _, err := f.data.ReadAt(data, from); err != nil {
			return nil, err
		}
	}
	upTo := func(size int64) []byte { return data[:min(int64(len(data)), max(0, size-from))] }
	for _, p := range left.Parts {
		end := p.Offset + p.Length
		switch {
		case p.Kept && p.Of.Kind == durable.Resize:
			data = upTo(p.Of.After)
		case p.Kept && end > from:
			p.Offset = max(p.Offset, from)
			p.Length = end - p.Offset
			data = append(data, make([]byte, max(0, end-from-int64(len(data))))...)
			if _, err := io.ReadFull(dataOf(p, spool), data[p.Offset-from:end-from]); err != nil {
				return nil, err
			}
		}
	}
	return upTo(left.Size), nil
}

// Pending reports whether a file has writes that aren't certain.
func (d *Disk) Pending(name string) bool {
	f := d.now[name]
	return f != nil && !f.folder && f.model.Pending()
}
