package cause

import (
	"fmt"
	"path"
	"slices"
	"time"
)

// FileOperation is a call about a file that has succeeded.
type FileOperation struct {
	Process
	Place int           `json:"place"` // an index of Trace.Places
	At    time.Duration `json:"at"`    // when the call returned
	Call  Call          `json:"call"`
	Path  string        `json:"path"`            // as the process has named it; "" = a sync of all files
	From  string        `json:"from,omitempty"`  // the path before a rename
	Bytes int64         `json:"bytes,omitempty"` // of a write
	Took  time.Duration `json:"took,omitempty"`  // of a sync
}

// Call is a kind of file operation.
type Call string

// The calls that a trace has.
const (
	Open   Call = "open"
	Write  Call = "write"
	Sync   Call = "sync"
	Rename Call = "rename"
	Remove Call = "remove"
)

// String says what the operation did.
func (op FileOperation) String() string {
	switch name := path.Base(op.Path); {
	case op.Call == Write:
		return fmt.Sprintf("wrote %d bytes to %s", op.Bytes, name)
	case op.Call == Rename:
		return fmt.Sprintf("renamed %s to %s in the directory %s", path.Base(op.From), name, path.Base(path.Dir(op.Path)))
	case op.Call == Remove:
		return fmt.Sprintf("removed %s from the directory %s", name, path.Base(path.Dir(op.Path)))
	case op.Call == Open:
		return "opened " + name
	case op.Path == "":
		return "synced all files"
	default:
		return "synced " + name
	}
}

// ToSync returns the file or directory whose sync makes a change durable.
func (op FileOperation) ToSync() string {
	if op.Call == Rename || op.Call == Remove {
		return path.Dir(op.Path)
	}
	return op.Path
}

// StackOf returns the stack with which a file operation was called.
func (t *Trace) StackOf(op FileOperation) Stack {
	return t.StackAt(op.Place, op.Member, op.At, op.String())
}

// Unsynced returns the changes that a process had made by some time, and that no sync had followed: the last write to each file, and the last
// rename or removal that each place has made in each directory. The latest comes first. A write has the bytes of all writes since the file's
// last sync.
func (t *Trace) Unsynced(by Process, at time.Duration) (changes []FileOperation) {
	drop := func(fits func(FileOperation) bool) { changes = slices.DeleteFunc(changes, fits) }
	for _, op := range t.Files {
		if op.Process != by || op.At > at {
			continue
		}
		written := func(c FileOperation) bool { return c.Call == Write && c.Path == op.Path }
		switch op.Call {
		case Write:
			if i := slices.IndexFunc(changes, written); i >= 0 {
				op.Bytes += changes[i].Bytes
			}
			drop(written)
			changes = append(changes, op)
		case Sync:
			drop(func(c FileOperation) bool { return (op.Path == "" || c.ToSync() == op.Path) && c.At <= op.At-op.Took })
		case Rename, Remove:
			drop(func(c FileOperation) bool { return written(c) || c.Place == op.Place && c.ToSync() == op.ToSync() })
			if i := slices.IndexFunc(changes, func(c FileOperation) bool { return c.Call == Write && c.Path == op.From }); i >= 0 && op.Call == Rename {
				changes[i].Path = op.Path
			}
			changes = append(changes, op)
		}
	}
	slices.Reverse(changes)
	return changes
}
