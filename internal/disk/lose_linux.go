package disk

import (
	"bytes"
	"errors"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/durable"
)

// restore drops what isn't synced. With rng, some of it survives. It returns the number of changed parts of files and of changed names,
// how many of them are lost, and the number of files with changed parts.
func (u *undo) restore(rng *rand.Rand) (unsynced, lost, files int, err error) {
	// Each file has its own luck, and so have the names. Otherwise, sparing one file would change what is left of everything else.
	luckOf := func(uint64) *rand.Rand { return nil }
	if rng != nil {
		seed := rng.Uint64()
		luckOf = func(number uint64) *rand.Rand { return rand.New(rand.NewPCG(seed, number)) }
	}
	var errs []error
	for _, file := range u.files {
		changed, dropped, err := file.restore(durable.NewTear(luckOf(file.number)))
		errs = append(errs, err)
		if changed > 0 {
			files++
		}
		unsynced, lost = unsynced+changed, lost+dropped
	}
	kept, dropped := u.names.Cut(luckOf(0))
	for _, c := range slices.Backward(dropped) {
		errs = append(errs, c.How.revert())
	}
	u.keep(kept)
	u.close()
	return unsynced + len(kept) + len(dropped), lost + len(dropped), files, errors.Join(errs...)
}

// restore returns the number of parts that differ from the synced ones, and how many of them are lost.
func (c *changed) restore(tear durable.Tear) (differ, lost int, err error) {
	info, err := c.file.Stat()
	if err != nil {
		return 0, 0, err
	}
	written, unit := info.Size(), tear.UnitBytes
	size := c.sizeAfter(tear, written)
	var old, now [pageBytes]byte
	for _, page := range slices.Sorted(maps.Keys(c.pages)) {
		clear(old[copy(old[:], c.pages[page]):])
		n, err := c.file.ReadAt(now[:], page*pageBytes)
		if err != nil && !errors.Is(err, io.EOF) {
			return differ, lost, err
		}
		clear(now[n:])
		for from := int64(0); from < pageBytes; from += unit {
			synced, at := old[from:from+unit], page*pageBytes+from
			if bytes.Equal(synced, now[from:from+unit]) {
				continue
			}
			differ++
			cutOff := at >= size && size < written
			comesBack := at+unit > written && size > written // with the length that the file had
			if !cutOff && !comesBack && (at >= size || tear.Keeps(1) == 1) {
				continue
			}
			lost++
			if _, err := c.file.WriteAt(synced, at); err != nil {
				return differ, lost, err
			}
		}
	}
	return differ, lost, c.file.Truncate(size)
}

// sizeAfter draws the size that a power loss leaves of a file that has this size now. A file grows unit by unit, and shrinks at once.
func (c *changed) sizeAfter(tear durable.Tear, written int64) int64 {
	if written <= c.size {
		if tear.Keeps(1) == 1 {
			return written
		}
		return c.size
	}
	first, last := c.size/tear.UnitBytes, (written-1)/tear.UnitBytes
	kept := int64(tear.Keeps(int(last - first + 1)))
	return max(c.size, min(written, (first+kept)*tear.UnitBytes))
}

// revert undoes a change of names.
func (r rename) revert() error {
	switch {
	case r.from != "":
		if err := os.Rename(r.to, r.from); err != nil {
			return err
		}
	case r.replaced == "" && r.folder == 0:
		return os.Remove(r.to)
	}
	switch {
	case r.folder != 0:
		return os.Mkdir(r.to, r.folder)
	case r.replaced != "":
		return os.Rename(r.replaced, r.to)
	}
	return nil
}
