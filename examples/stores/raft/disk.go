package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"runtime"

	"go.etcd.io/raft/v3/raftpb"
)

// saved is a line of the log's file.
type saved struct {
	State    *raftpb.HardState
	Entries  []*raftpb.Entry
	Snapshot *raftpb.Snapshot `json:",omitempty"` // comes before the entries
}

// load reads the log, and leaves out a last line that wasn't written completely.
func (s *store) load(path string) (err error) {
	if s.file, err = os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o644); err != nil {
		return err
	}
	unfinished, _ := fs.Glob(os.DirFS(filepath.Dir(path)), "next*") // copies that a crash has left
	for _, name := range unfinished {
		_ = os.Remove(filepath.Join(filepath.Dir(path), name)) // the next start tries again
	}
	text, err := io.ReadAll(s.file) // an error of the disk must not look like an incomplete line
	if err != nil {
		return err
	}
	lines, end := json.NewDecoder(bytes.NewReader(text)), int64(0)
	for line := (saved{}); lines.Decode(&line) == nil; line = (saved{}) {
		if err := s.remember(line); err != nil {
			return err
		}
		end = lines.InputOffset()
	}
	if err := s.file.Truncate(end); err != nil {
		return err
	}
	if _, err := s.file.Seek(end, 0); err != nil {
		return err
	}
	return syncFolder(filepath.Dir(path))
}

// syncFolder makes the names in a folder durable. Windows neither needs nor allows that.
func syncFolder(path string) error {
	if runtime.GOOS == "windows" {
		return nil
	}
	folder, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(folder.Sync(), folder.Close())
}

func (s *store) remember(line saved) error {
	if line.Snapshot != nil {
		if err := errors.Join(s.log.ApplySnapshot(line.Snapshot), s.restoreWithSessions(line.Snapshot)); err != nil {
			return err
		}
	}
	if line.State != nil {
		if err := s.log.SetHardState(line.State); err != nil {
			return err
		}
		s.state = line.State
	}
	return s.log.Append(line.Entries)
}

func (s *store) save(line saved) error {
	if s.bug != "forget" && (line.State != nil || len(line.Entries) > 0 || line.Snapshot != nil) {
		text, err := json.Marshal(line)
		if err == nil {
			err = s.write(append(text, '\n'))
		}
		if err != nil {
			return err
		}
	}
	return s.remember(line)
}

// write adds a line to the log's file, and makes it durable.
func (s *store) write(line []byte) error {
	if s.bug == "no-folder-sync" {
		old, err := os.ReadFile(s.file.Name())
		if err != nil {
			return err
		}
		return replace(s.file.Name(), append(old, line...))
	}
	if _, err := s.file.Write(line); err != nil {
		return err
	}
	return s.file.Sync()
}

// replace replaces a file by a synced one. That is only durable if syncFolder follows.
func replace(path string, text []byte) error {
	next, err := os.CreateTemp(filepath.Dir(path), "next")
	if err != nil {
		return err
	}
	_, err = next.Write(text)
	if err := errors.Join(err, next.Sync(), next.Close()); err != nil {
		return err
	}
	return os.Rename(next.Name(), path)
}

// snapshot replaces the applied entries of the log by the changes that they have made.
func (s *store) snapshot() error {
	if s.applied == s.snapshotted {
		return nil
	}
	changes, err := json.Marshal(s.data.changes)
	if err != nil {
		return err
	}
	if changes, err = s.appendSessions(changes); err != nil {
		return err
	}
	line := saved{State: s.state} // s.log.InitialState takes no lock, so it would race with raft
	if line.Snapshot, err = s.log.CreateSnapshot(s.applied, s.members, changes); err != nil {
		return err
	}
	if last, _ := s.log.LastIndex(); last > s.applied {
		if line.Entries, err = s.log.Entries(s.applied+1, last+1, math.MaxUint64); err != nil {
			return err
		}
	}
	s.snapshotted = s.applied
	return errors.Join(s.rewrite(line), s.log.Compact(s.applied))
}

// oldLogs keeps the garbage collector from closing what the bug keeps-logs leaves open.
var oldLogs []*os.File

// rewrite replaces the log's file by one that has a single line.
func (s *store) rewrite(line saved) error {
	if s.bug == "forget" {
		return nil
	}
	text, err := json.Marshal(line)
	if err != nil {
		return err
	}
	path := s.file.Name()
	if s.bug == "keeps-logs" {
		oldLogs = append(oldLogs, s.file)
	} else if err := s.file.Close(); err != nil {
		return err
	}
	if err := replace(path, append(text, '\n')); err != nil {
		return err
	}
	if s.file, err = os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0); err != nil {
		return err
	}
	return syncFolder(filepath.Dir(path))
}
