// Package durable decides what a power cut leaves of changes to files. It does no I/O, so every simulated disk can use it.
//
// A sync of a file saves its content and the names that lead to it. A sync of a folder saves the names in it, and those that lead to it.
// Anything else may survive or not, drawn from a seed. That is what POSIX promises, and what ext4, XFS, and btrfs add to it.
package durable

import (
	"math/rand/v2"
	"path"
	"slices"
	"strings"
)

// Change is a change of names, which survives as a whole or not at all. Paths are clean and have slashes.
type Change[T any] struct {
	Path string // what is created, removed, renamed, or linked
	To   string // its new name; "" = it gets none
	File uint64 // identifies the file that gets a name; 0 = none does
	How  T      // whatever the caller needs to repeat or undo it

	implied bool // SyncFile or SyncAll would have saved it; see SyncFileStrictly
}

// Names has the changes of names that aren't durable. The zero value has none. Its methods return changes oldest first.
//
// A change only survives with the earlier changes that it builds on: those of the same names, of the folders above them, and, for a folder,
// of the names below it. All others are independent, so the survivors can be repeated without the rest, and the rest can be undone.
type Names[T any] struct{ pending []Change[T] }

// maxPending is how many changes can wait. Older ones become durable, as when a file system's journal is full.
const maxPending = 256

// Add takes the next change, and returns those that become durable because too many wait.
func (n *Names[T]) Add(c Change[T]) []Change[T] {
	if n.pending = append(n.pending, c); len(n.pending) <= maxPending {
		return nil
	}
	return n.save(func(i int) bool { return i == 0 })
}

// Pending returns the changes that aren't durable. They may only be read, until the next call.
func (n *Names[T]) Pending() []Change[T] { return n.pending }

// SyncFile returns the changes that a sync of the file at this path makes durable.
func (n *Names[T]) SyncFile(name string, file uint64) []Change[T] {
	return n.save(func(i int) bool { return n.pending[i].names(name, file) })
}

// SyncFileStrictly is SyncFile, but a rename of the file stays pending, as POSIX allows until its folder is synced. That only holds for the
// last such file, because the caller has to keep whatever a pending rename has replaced.
func (n *Names[T]) SyncFileStrictly(name string, file uint64) (saved []Change[T]) {
	if slices.ContainsFunc(n.pending, func(c Change[T]) bool { return c.To != "" && !c.implied && c.names(name, file) }) {
		saved = n.SaveImplied()
	}
	for i := range n.pending {
		c := &n.pending[i]
		c.implied = c.implied || c.names(name, file)
	}
	return append(saved, n.save(func(i int) bool { return n.pending[i].names(name, file) && n.pending[i].To == "" })...)
}

// SyncAllStrictly is SyncAll, but the renames that SyncFileStrictly has left pending stay so, and with them the changes that build on them.
func (n *Names[T]) SyncAllStrictly() []Change[T] {
	for i := range n.pending {
		c := &n.pending[i]
		c.implied = c.implied || slices.ContainsFunc(n.pending[:i], func(earlier Change[T]) bool { return earlier.implied && earlier.related(*c) })
	}
	return n.save(func(i int) bool { return !n.pending[i].implied })
}

// SaveImplied returns the changes that strict syncs have left pending, and makes them durable.
func (n *Names[T]) SaveImplied() []Change[T] {
	return n.save(func(i int) bool { return n.pending[i].implied })
}

// SyncFolder returns the changes that a sync of the folder makes durable.
func (n *Names[T]) SyncFolder(name string) []Change[T] {
	return n.save(func(i int) bool {
		return n.pending[i].touches(func(p string) bool { return path.Dir(p) == name || leadsTo(p, name) })
	})
}

// SyncAll makes all changes durable, and returns them.
func (n *Names[T]) SyncAll() []Change[T] {
	all := n.pending
	n.pending = nil
	return all
}

// Cut draws what a power cut at this moment leaves, and changes nothing. Without rng, everything is lost. Otherwise, the changes up to
// some moment survive: all of them, as with a journal, or any of them.
func (n *Names[T]) Cut(rng *rand.Rand) (kept, lost []Change[T]) {
	if rng == nil || len(n.pending) == 0 {
		return nil, slices.Clone(n.pending)
	}
	first, inOrder := rng.IntN(len(n.pending)+1), rng.IntN(2) == 0
	return n.split(func(i int) bool { return i < first && (inOrder || rng.IntN(2) == 0) })
}

func (n *Names[T]) save(chosen func(i int) bool) (saved []Change[T]) {
	saved, n.pending = n.split(chosen)
	return saved
}

// split separates the chosen changes, with all that they build on, from the rest.
func (n *Names[T]) split(chosen func(i int) bool) (with, rest []Change[T]) {
	for i, c := range slices.Backward(n.pending) {
		if chosen(i) || slices.ContainsFunc(with, c.related) {
			with = append(with, c)
		} else {
			rest = append(rest, c)
		}
	}
	slices.Reverse(with)
	slices.Reverse(rest)
	return with, rest
}

// names reports whether the change is one of those that lead to the file at a path.
func (c Change[T]) names(name string, file uint64) bool {
	return file != 0 && c.File == file || c.touches(func(p string) bool { return leadsTo(p, name) })
}

// related reports whether the order of two changes matters.
func (c Change[T]) related(other Change[T]) bool {
	return c.touches(func(a string) bool {
		return other.touches(func(b string) bool { return leadsTo(a, b) || leadsTo(b, a) })
	})
}

func (c Change[T]) touches(is func(name string) bool) bool {
	return is(c.Path) || c.To != "" && is(c.To)
}

// leadsTo reports whether a is b, or a folder above it.
func leadsTo(a, b string) bool {
	rest, ok := strings.CutPrefix(b, a)
	return ok && (rest == "" || rest[0] == '/')
}
