package levers

import (
	"path"
	"regexp"
	"strings"
	"time"
)

// DiskFault is how a disk misbehaves. The zero value is a healthy disk.
type DiskFault struct {
	SyncDelay  time.Duration // each sync takes this much longer
	SyncJitter time.Duration // by how much that time varies to each side
	Stall      bool          // changes and syncs wait until the fault ends
	LoseSyncs  bool          // syncs report success and make nothing durable
	FailWrites bool          // changes and syncs fail with an I/O error
	FailReads  bool          // reads fail with an I/O error
	Full       bool          // new names, and writes that need space, fail because the disk is full; renaming, removing, and shortening work
	FlipBits   bool          // each read has one wrong bit
}

// PowerCut says when the power fails, and what survives. The zero value means at once, and nothing.
type PowerCut struct {
	// Before is the kind of operation before which the power fails: "write", "sync", or "name" (a file is created, renamed, or removed);
	// "" = at once. It is one at which something isn't synced, because otherwise nothing could be lost.
	Before string
	After  int    // as many operations of this kind take place before, at one of the members
	File   string // only operations on files whose names end with this count, where * stands for any characters; "" = all
	Torn   bool   // any changed sectors and names may survive
	Seed   uint64
	// Renames says that the last rename whose directory wasn't synced is lost even if its file was synced afterwards.
	Renames bool
	// Silent says that the caller has cut the member's links, and that a simulated machine must not tell others that its connections end.
	Silent bool
}

// Covers reports whether operations on a file count for the cut.
func (c *PowerCut) Covers(file string) bool {
	matches, _ := path.Match("*"+c.File, path.Base(file)) // a name that is no pattern can still be a suffix
	return matches || strings.HasSuffix(file, c.File)
}

// DiskEvents counts what a disk has done since its last fault began, and what the last power loss dropped.
type DiskEvents struct {
	Delayed int           // slow syncs
	Held    int           // changes and syncs that had to wait
	Longest time.Duration // the longest wait that has ended, or still lasts
	Lied    int           // syncs without effect
	Refused int           // operations that failed
	Flipped int           // reads with a wrong bit

	// At is the operation before which the power failed last: "write db"; "" = at any time.
	At string
	// When the power failed last: writes and changes of names that weren't synced, those of them that were lost, and the files.
	Unsynced, Lost, Files int
	// Cut names the first few files that lost a write or their name then: "vote.json, wal/0.log".
	Cut string
	// WrittenBack says that other changes weren't synced either, but were old enough to be on the disk.
	WrittenBack bool
	// MissesSyncs says that calls of sync and syncfs may not have reached the disk, so a power loss may drop what is durable on Linux.
	MissesSyncs bool
	// UnknownRanges says that a sync of a whole file may have been an msync of a part, so a power loss may keep what Linux would drop.
	UnknownRanges bool
}

// Trial is what happened to a file.
type Trial struct {
	Sync        time.Duration // how long the sync took
	Write, Read string        // why writing or syncing, and reading, failed; "" = they didn't
}

// Trap names one of a member's coming file operations: a write, a sync, or a change of a name.
type Trap struct {
	// File is the end of the name of a file, in which * stands for any characters. Operations are counted from the next one on such a file,
	// whichever files the later ones are about. "" = from the first operation of the member's next process.
	File  string
	After int // as many operations take place before
	// Naming says that the counting only begins when such a file is created, renamed, or removed.
	Naming bool
	// Only says that operations on other files never count.
	Only bool
	// Choice takes the place of the other fields, unless it is nil.
	Choice Choice
}

// Choice is shown each file operation of a member, one at a time, until it chooses one. The operation is "write", "sync", or "name".
type Choice interface {
	Chooses(operation, path string) bool
}

var numberInName = regexp.MustCompile(`\b[0-9a-f]*[0-9][0-9a-f]*\b|[0-9]+`)

// Pattern returns the name of a file with * in place of its numbers.
func Pattern(name string) string { return numberInName.ReplaceAllString(name, "*") }

// Covers reports whether the counting can begin with an operation on a file. With Naming or Only, File must match its whole name.
func (t Trap) Covers(file string) bool {
	if t.Naming || t.Only {
		matches, _ := path.Match(t.File, path.Base(file)) // a malformed pattern matches nothing
		return matches
	}
	return t.File != "" && (&PowerCut{File: t.File}).Covers(file)
}

// Caught is an operation that waits in a Trap. All other changes of its disk wait, too, until one of the functions is called.
type Caught struct {
	What string // "sync db"
	// Pass lets the other changes go on, and Fail also has the operation fail with an I/O error.
	Pass, Fail func()
	// Release lets everything go on that still waits. It must be called in the end.
	Release func()
}
