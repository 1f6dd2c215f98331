package spool

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// Journal holds the bulk of a history as the JSON lines that runs store: its operations, the responses of its watches, and the entries of
// its members' logs. These may come one kind after the other, as in an export. A stream would have to keep all operations until it
// reached the first response, so each kind is stored in parts, and those are read in the order of time.
type Journal struct {
	File
	ops, responses lane
	logs           map[*history.WAL]*lane
}

// lane is a sequence of lines whose order must be kept.
type lane struct {
	parts  []part
	buffer []byte        // the next part
	at     time.Duration // of that part
}

// part is some whole lines of the file.
type part struct {
	at           time.Duration // of its first record, but not before the previous part of its lane
	offset, size int64
}

const partBytes = 64 << 10

// NewJournal returns a journal that stays in memory up to a size.
func NewJournal(limitBytes int) *Journal {
	return &Journal{File: File{LimitBytes: limitBytes}, logs: map[*history.WAL]*lane{}}
}

// Op adds an operation.
func (j *Journal) Op(op *history.Op) { j.add(&j.ops, op.Call, history.Record{Return: op}) }

// Response adds the next response of a watch.
func (j *Journal) Response(watch int, r *history.WatchResponse) {
	j.add(&j.responses, r.At, history.Record{Response: r, WatchID: watch})
}

// Entries adds the next entries of a log. Those that the log itself has in the end follow them.
func (j *Journal) Entries(log *history.WAL, entries []history.Entry) {
	if j.logs[log] == nil {
		j.logs[log] = &lane{}
	}
	j.add(j.logs[log], 0, history.Record{Log: &history.Evidence{WAL: &history.WAL{Continued: true, Entries: entries}}})
}

func (j *Journal) add(l *lane, at time.Duration, r history.Record) {
	if len(l.buffer) == 0 {
		l.at = max(l.at, at)
	}
	l.buffer = history.AppendRecord(l.buffer, r)
	if len(l.buffer) >= partBytes {
		j.flush(l)
	}
}

// flush returns all parts of a lane, which may be nil.
func (j *Journal) flush(l *lane) []part {
	if l == nil {
		return nil
	}
	if len(l.buffer) > 0 {
		l.parts = append(l.parts, part{l.at, j.Size(), int64(len(l.buffer))})
		j.Write(l.buffer) // an error sticks
		l.buffer = l.buffer[:0]
	}
	return l.parts
}

// store writes some records, and returns where they are.
func (j *Journal) store(records ...history.Record) []part {
	var l lane
	for _, r := range records {
		j.add(&l, 0, r)
	}
	return j.flush(&l)
}

// Stream returns the history that consists of an outline and the journal. Like that of a run, it is in memory if it is short.
func (j *Journal) Stream(ctx context.Context, outline history.History) (*history.Stream, error) {
	if err := checkIDs(&outline); err != nil {
		return nil, err
	}
	evidence := outline.Evidence
	outline.Evidence = nil
	parts := slices.Concat(j.flush(&j.ops), j.flush(&j.responses))
	slices.SortStableFunc(parts, func(a, b part) int { return cmp.Compare(a.at, b.at) })
	parts = append(j.store(outline.Records()...), parts...)
	for _, e := range evidence {
		more, err := j.storeEvidence(e)
		if err != nil {
			return nil, err
		}
		parts = append(parts, more...)
	}
	return j.stream(ctx, parts)
}

// checkIDs rejects an outline in which two faults or two watches have the same ID. A reader of JSON lines would take the second one for
// an update of the first, so the checks would never see that the history is invalid.
func checkIDs(outline *history.History) error {
	faults, watches := map[int]bool{}, map[int]bool{}
	for _, f := range outline.Faults {
		if faults[f.ID] {
			return fmt.Errorf("fault %d appears twice; give each fault its own ID", f.ID)
		}
		faults[f.ID] = true
	}
	for _, w := range outline.Watches {
		if watches[w.ID] {
			return fmt.Errorf("watch %d appears twice; give each watch its own ID", w.ID)
		}
		watches[w.ID] = true
	}
	return nil
}

// storeEvidence puts a member's evidence around the entries of its last log. Earlier logs belong to the outline, so they get theirs back.
func (j *Journal) storeEvidence(e history.Evidence) ([]part, error) {
	for _, era := range e.Earlier {
		if err := j.restoreEntries(era.WAL); err != nil {
			return nil, err
		}
	}
	if j.logs[e.WAL] == nil {
		return j.store(history.Record{Evidence: &e}), nil
	}
	entries, begun := j.flush(j.logs[e.WAL]), *e.WAL
	last := history.Evidence{Node: e.Node, WAL: &history.WAL{Entries: begun.Entries}, Sent: e.Sent, Disk: e.Disk, Earlier: e.Earlier}
	begun.Entries, e.WAL, e.Sent, e.Disk, e.Earlier = nil, &begun, nil, nil, nil
	return slices.Concat(j.store(history.Record{Evidence: &e}), entries, j.store(history.Record{Log: &last})), nil
}

func (j *Journal) restoreEntries(log *history.WAL) error {
	parts := j.flush(j.logs[log])
	if len(parts) == 0 || j.Err != nil {
		return j.Err
	}
	var entries []history.Entry
	_, err := history.ReadLines(j.reader(parts, 0), func(r history.Record) error {
		entries = append(entries, r.Log.WAL.Entries...)
		return nil
	})
	log.Entries = append(entries, log.Entries...)
	delete(j.logs, log)
	return err
}

// stream returns the history in some parts of a file.
func (f *File) stream(ctx context.Context, parts []part) (*history.Stream, error) {
	if f.Err != nil {
		return nil, f.Err
	}
	if f.file == nil {
		h, err := history.ReadJSONL(f.reader(parts, 0))
		if err != nil {
			return nil, err
		}
		return h.Stream(), nil
	}
	open := func(offset int64) (io.ReadCloser, error) { return io.NopCloser(f.reader(parts, offset)), nil }
	return history.OpenStream(ctx, open, func(err error) error { return err })
}

// reader reads parts one after the other, without their first bytes.
func (f *File) reader(parts []part, skip int64) io.Reader {
	var sections []io.Reader
	for _, p := range parts {
		if skip < p.size {
			sections = append(sections, io.NewSectionReader(f, p.offset+skip, p.size-skip))
		}
		skip = max(0, skip-p.size)
	}
	return io.MultiReader(sections...)
}
