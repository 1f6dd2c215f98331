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

	"github.com/whitewater-kv/whitewater/internal/durable"
	"github.com/whitewater-kv/whitewater/internal/writelog"
)

// Write makes the folder dir as a power cut at this moment could have left the member's. With rng, a random part of what isn't
// durable survives; without, nothing of it. Paths limits the folder to files below these; none = all.
func (d *Disk) Write(dir string, rng *rand.Rand, paths ...string) error {
	names := maps.Clone(d.sure)
	kept, _ := d.journal.Cut(rng)
	for _, c := range kept {
		names.apply(c.How)
	}
	links := map[*file]string{}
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
			err = f.write(to, d.spool, survivors(f.pending, rng))
		}
		if err != nil {
			return fmt.Errorf("write a disk's image: %w", err)
		}
	}
	return nil
}

// write makes a file with the durable content and the writes that survive.
func (f *file) write(path string, spool io.ReaderAt, survive []write) error {
	out, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_RDWR, 0o600)
	if err != nil {
		return err
	}
	if f.end > 0 {
		_, err = io.Copy(out, io.NewSectionReader(f.data, 0, f.end))
	}
	copied := &file{data: out, size: f.size, end: f.end}
	for _, w := range survive {
		err = errors.Join(err, copied.do(w, spool))
	}
	return errors.Join(err, out.Truncate(copied.size), out.Close())
}

// Tail returns the content of a file from an offset on, without the zeros at its end, and the file's size, as a power cut at this
// moment could leave it. rng is as for Write.
func (d *Disk) Tail(name string, from int64, rng *rand.Rand) (data []byte, size int64, err error) {
	f := d.sure[name]
	if f == nil {
		return nil, 0, nil
	}
	size = f.size
	if f.end > from {
		data = make([]byte, f.end-from)
		if _, err := f.data.ReadAt(data, from); err != nil {
			return nil, 0, fmt.Errorf("read %s again: %w", name, err)
		}
	}
	for _, w := range survivors(f.pending, rng) {
		switch w.kind {
		case writelog.Allocate:
			size = max(size, w.offset+w.size)
		case writelog.Truncate:
			size = w.size
			data = data[:min(int64(len(data)), max(0, size-from))]
		case writelog.Write:
			size = max(size, w.offset+w.size)
			skip := min(max(0, from-w.offset), w.size)
			w.offset, w.at, w.size = w.offset+skip-from, w.at+skip, w.size-skip
			if more := w.offset + w.size - int64(len(data)); more > 0 {
				data = append(data, make([]byte, more)...)
			}
			if _, err := d.spool.ReadAt(data[max(0, w.offset):max(0, w.offset+w.size)], w.at); err != nil {
				return nil, 0, fmt.Errorf("read %s again: %w", name, err)
			}
		}
	}
	return data, size, nil
}

// Pending reports whether a file has writes that aren't durable.
func (d *Disk) Pending(name string) bool { f := d.now[name]; return f != nil && len(f.pending) > 0 }

// survivors returns what of the pending writes a power cut could leave: each part of the file in any of its versions. Changes of the
// size survive in order.
func survivors(pending []write, rng *rand.Rand) []write {
	if rng == nil || len(pending) == 0 {
		return nil
	}
	tear := durable.NewTear(rng)
	unit := tear.UnitBytes
	versions, sizes := map[int64]int{}, 0
	for _, w := range pending {
		if w.kind != writelog.Write {
			sizes++
		}
		w.divide(unit, func(part write) { versions[part.offset/unit]++ })
	}
	sizes = tear.Keeps(sizes)
	left := map[int64]int{} // the versions of a unit that come before the one that survives, and this one
	var all []write
	for _, w := range pending {
		if w.kind != writelog.Write {
			if sizes--; sizes >= 0 {
				all = append(all, w)
			}
			continue
		}
		w.divide(unit, func(part write) {
			n := part.offset / unit
			if _, chosen := left[n]; !chosen {
				left[n] = tear.Keeps(versions[n])
			}
			if left[n]--; left[n] >= 0 {
				all = append(all, part)
			}
		})
	}
	return all
}

// divide divides a write at the multiples of unit.
func (w write) divide(unit int64, each func(write)) {
	if w.kind != writelog.Write {
		return
	}
	for end, at := w.offset+w.size, w.offset; at < end; {
		part := w
		part.offset, part.at, part.size = at, w.at+at-w.offset, min(end-at, unit-at%unit)
		each(part)
		at += part.size
	}
}
