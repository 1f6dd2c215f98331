package store

import (
	"errors"
	"fmt"
	"os"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/padding"
)

const (
	// frameBytes is the size of lines at which a frame ends.
	frameBytes = 1 << 20
	// unsavedBytes is how much is kept for a disk that refuses it. With the usual compression, that is half a million operations.
	unsavedBytes = 32 << 20
)

// Record appends to the history, as whole zstd frames that the operating system has when Record returns: the death of
// the harness loses nothing of it. What a full disk refuses is kept, and tried again with the next Record. If that becomes too much, the
// history ends there: later records are dropped, so that it has no gap.
func (r *Run) Record(records []history.Record) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.journal == nil {
		return fmt.Errorf("record to run %s: not open for writing", r.path)
	}
	for i := range records {
		if r.dropped > 0 || len(r.unsaved)+len(r.faults)+len(r.events) > unsavedBytes && r.save() != nil {
			r.dropped += len(records) - i
			break
		}
		r.add(&records[i])
		if len(r.lines) >= frameBytes {
			r.pack()
		}
	}
	r.pack()
	if err := r.save(); err != nil || r.dropped == 0 {
		return err
	}
	return fmt.Errorf("record to run %s: the last %d records were dropped, because too much data couldn't be written to disk", r.path, r.dropped)
}

// add adds a record's line to the next frame.
func (r *Run) add(record *history.Record) {
	if isAnsweredRead(record.Call) {
		r.notes.OmitCall()
		return
	}
	start := len(r.lines)
	r.lines = history.AppendRecord(r.lines, *record)
	line := r.lines[start:]
	r.notes.Add(*record, len(line))
	r.worked = r.worked || record.Return != nil
	switch {
	case record.Fault != nil:
		r.faults = append(r.faults, line...)
	case record.Status != nil, record.Meta != nil:
		r.events = append(r.events, line...)
	}
}

// isAnsweredRead reports whether a call needs no line, because that of its return follows, and repeats it. A write always gets one: if the
// file is cut off before its return, a read of its value would look like a violation. call may be nil.
func isAnsweredRead(call *history.Op) bool {
	return call != nil && call.Return > 0 && call.Result.Outcome == history.OK && call.Request.ReadOnly()
}

// pack ends the frame.
func (r *Run) pack() {
	if len(r.lines) == 0 {
		return
	}
	padding.Swap(r.lines)
	r.unsaved = r.encoder.EncodeAll(r.lines, r.unsaved)
	if r.lines = r.lines[:0]; cap(r.lines) > 8*frameBytes {
		r.lines = nil // the memory of a long line isn't kept for short ones
	}
}

// save writes what is unsaved.
func (r *Run) save() error {
	if len(r.unsaved) > 0 {
		if err := appendWhole(r.journal, r.whole, r.unsaved); err != nil {
			return fmt.Errorf("record to run %s: %w", r.path, err)
		}
		r.whole += int64(len(r.unsaved))
		r.unsaved = r.unsaved[:0]
	}
	return errors.Join(r.append(faultsFile, &r.faults), r.append(eventsFile, &r.events))
}

// Flush writes the records that a full disk has refused so far, if there are any. An error means that the history lacks records.
func (r *Run) Flush() error {
	if !r.behind() {
		return nil
	}
	if err := r.Record(nil); r.behind() {
		return err
	}
	return nil
}

// behind reports whether the history lacks records.
func (r *Run) behind() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.unsaved) > 0 || r.dropped > 0
}

// Recorded is the size of the history's file so far, for a run that is being written.
func (r *Run) Recorded() int64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.whole
}

// append moves whole lines to the end of a file of the folder. They stay where they are if it does not take them.
func (r *Run) append(name string, lines *[]byte) error {
	if len(*lines) == 0 {
		return nil
	}
	f, err := os.OpenFile(r.File(name), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	info, err := f.Stat()
	if err == nil {
		err = appendWhole(f, info.Size(), *lines)
	}
	if err == nil {
		*lines = (*lines)[:0]
	}
	return errors.Join(err, f.Close())
}

// appendWhole writes all of the data behind the size that the file has, or nothing: a part of a frame or of a line in the
// middle would spoil what follows.
func appendWhole(f *os.File, size int64, data []byte) error {
	if _, err := f.Write(data); err != nil {
		return errors.Join(err, f.Truncate(size))
	}
	return nil
}
