// Package disk puts a file layer below a process, which can lose power and have a broken disk.
//
// The process sees a folder through FUSE. Everything that it writes goes to the real folder at once, and the layer remembers how to undo
// whatever package durable doesn't count as certain. A power loss undoes that. The folder is mounted in the process's own mount namespace, so
// nobody else sees the mount, and it ends with the process. Syncs aren't passed on, because the machine itself doesn't lose its power.
package disk

import (
	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
)

// Kinds of operations before which the power can fail.
const (
	writeOp = "write"
	syncOp  = "sync"
	nameOp  = "name" // a file is created, renamed, or removed
)

// Options describe a disk.
type Options struct {
	Folder string // what the process sees; it is created if it doesn't exist
	Undo   string // for removed files that may come back, on the same file system; it is created when it is needed
	// Record is called for every change and every sync, in the order in which they take effect, before the process learns of it. Paths are
	// relative to Folder; time and node are missing. What a power loss restores isn't recorded. nil = not needed.
	Record func(writelog.Op)
}
