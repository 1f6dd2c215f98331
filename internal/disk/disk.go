// Package disk puts a file layer below a process, which can lose power and have a broken disk.
//
// The process sees a folder through FUSE. Everything that it writes goes to the real folder at once, and the layer remembers how files
// and names were when they were last synced. A power loss restores that. The folder is mounted in the process's own mount namespace, so
// nobody else sees the mount, and it ends with the process. Syncs aren't passed on, because the machine itself doesn't lose its power.
package disk

import (
	"time"

	"github.com/whitewater-kv/whitewater/internal/writelog"
)

// Env marks a process that should mount its folder and then become another program; its value is "1".
const Env = "WHITEWATER_DISK"

// Fault is how a disk misbehaves. The zero value is a healthy disk.
type Fault struct {
	SyncDelay  time.Duration // each sync takes this much longer
	Stall      bool          // changes and syncs wait until the fault ends
	LoseSyncs  bool          // syncs report success and make nothing durable
	FailWrites bool          // changes and syncs fail with an I/O error
	FailReads  bool          // reads fail with an I/O error
	Full       bool          // writes and new names fail because the disk is full; renaming, removing, and shortening work
	FlipBits   bool          // each read has one wrong bit
}

// Cut says when the power fails, and what survives. The zero value means at once, and nothing.
type Cut struct {
	// Before is the kind of operation before which the power fails: Write, Sync, or Name; "" = at once. It is one at which something
	// isn't synced, because otherwise nothing could be lost.
	Before string
	After  int    // as many operations of this kind take place before
	File   string // only operations on files whose names end with this count; "" = all
	Torn   bool   // any changed sectors and names may survive
	Seed   uint64
}

// Kinds of operations before which the power can fail.
const (
	Write = "write"
	Sync  = "sync"
	Name  = "name" // a file is created, renamed, or removed
)

// Events counts what a disk has done since its last fault began, and what the last power loss dropped.
type Events struct {
	Delayed int           // slow syncs
	Held    int           // changes and syncs that had to wait
	Longest time.Duration // the longest wait that has ended, or still lasts
	Lied    int           // syncs without effect
	Refused int           // operations that failed
	Flipped int           // reads with a wrong bit

	// At is the operation before which the power failed last: "write db".
	At string
	// When the power failed last: changed parts of files and names that weren't synced, those of them that were lost, and the files.
	Unsynced, Lost, Files int
}

// Options are a disk's folders.
type Options struct {
	Folder string // what the process sees; it is created if it doesn't exist
	Undo   string // for removed files that may come back, on the same file system; it is created when it is needed
	// Record is called for every change and every sync, in the order in which they take effect, before the process learns of it. Paths are
	// relative to Folder; time and node are missing. What a power loss restores isn't recorded. nil = not needed.
	Record func(writelog.Op)
}
