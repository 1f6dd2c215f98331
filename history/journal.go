package history

import (
	"cmp"
	"slices"
	"time"
)

// Record is one line of the journal that a run writes as it goes: exactly one of the pointers is set.
type Record struct {
	Call     *Op    // an operation about to be sent. A passing recorder may show its result, if it has returned since
	Return   *Op    // an operation that has returned
	Watch    *Watch // a watch that was opened, or (with Closed) that ended; without its responses
	Response *WatchResponse
	WatchID  int // of Response
	Fault    *Fault
	Status   *Status
	Evidence *Evidence
	// Log continues the last Evidence, from somewhere in the middle of the member's write-ahead log.
	Log  *Evidence
	Meta *Meta
}

// at is the record's place in the order of time.
func (r Record) at() time.Duration {
	switch {
	case r.Call != nil:
		return r.Call.Call
	case r.Return != nil:
		return r.Return.Return
	case r.Response != nil:
		return r.Response.At
	case r.Watch != nil && r.Watch.Closed > 0:
		return r.Watch.Closed
	case r.Watch != nil:
		return r.Watch.Opened
	}
	return 0
}

// Journal puts a history together again from the records that a Recorder drained. Records may be cut off anywhere, as
// by the death of the harness: what was open then has an unknown outcome.
type Journal struct {
	h     History
	ops   []*Op              // those that have returned; not copied until the end, because there are many and they are large
	open  map[int]*Op        // those that have not, by ID
	watch map[int]int        // a watch's ID to its place in h.Watches
	fault map[int]int        // a fault's ID to its place in h.Faults
	sent  [][]*WatchResponse // to each of h.Watches; copied at the end, as ops
	last  time.Duration

	values values
}

// Add takes the next record. The journal keeps what it points to, and changes it: large values become those that it has.
func (j *Journal) Add(r Record) {
	if j.open == nil {
		j.open, j.watch, j.fault = map[int]*Op{}, map[int]int{}, map[int]int{}
	}
	j.last = max(j.last, r.at())
	switch {
	case r.Call != nil:
		j.open[r.Call.ID] = r.Call
	case r.Return != nil:
		delete(j.open, r.Return.ID)
		j.values.request(&r.Return.Request)
		j.values.result(&r.Return.Result)
		j.ops = append(j.ops, r.Return)
	case r.Watch != nil:
		j.addWatch(*r.Watch)
	case r.Response != nil:
		j.values.response(r.Response)
		place := j.addWatch(Watch{ID: r.WatchID, Resumes: -1})
		j.sent[place] = append(j.sent[place], r.Response)
	case r.Fault != nil:
		j.addFault(r.Fault)
	case r.Status != nil:
		j.h.Statuses = append(j.h.Statuses, *r.Status)
	case r.Evidence != nil:
		j.values.evidence(r.Evidence)
		j.h.Evidence = append(j.h.Evidence, *r.Evidence)
	case r.Log != nil:
		j.values.evidence(r.Log)
		j.addLog(r.Log)
	case r.Meta != nil:
		j.h.Meta = *r.Meta
	}
}

// addFault replaces any earlier record of the same fault.
func (j *Journal) addFault(f *Fault) {
	if place, known := j.fault[f.ID]; known {
		j.h.Faults[place] = *f
		return
	}
	j.fault[f.ID] = len(j.h.Faults)
	j.h.Faults = append(j.h.Faults, *f)
}

// addLog adds the rest of a member's evidence, or more of it.
func (j *Journal) addLog(more *Evidence) {
	if len(j.h.Evidence) == 0 || more.WAL == nil {
		return
	}
	e := &j.h.Evidence[len(j.h.Evidence)-1]
	if e.WAL != nil {
		e.WAL.Entries, e.WAL.Continued = append(e.WAL.Entries, more.WAL.Entries...), more.WAL.Continued
	}
	e.Exits, e.Notes, e.Snaps = append(e.Exits, more.Exits...), append(e.Notes, more.Notes...), append(e.Snaps, more.Snaps...)
	e.Sent, e.Disk, e.Earlier = more.Sent, more.Disk, more.Earlier // the last part has them
}

// addWatch is the place of the watch with this ID; if it is known, only its end is news.
func (j *Journal) addWatch(w Watch) (place int) {
	place, known := j.watch[w.ID]
	if !known {
		place = len(j.h.Watches)
		j.watch[w.ID] = place
		j.h.Watches, j.sent = append(j.h.Watches, w), append(j.sent, nil)
	} else if w.Closed > 0 {
		j.h.Watches[place] = w
	}
	return place
}

// End returns what was recorded: everything in order, and open operations and watches ended with the last record. It can only be called
// once, because the journal lets go of its operations as they are copied.
func (j *Journal) End() *History {
	ops := j.ops
	j.ops = nil
	h := j.h
	h.Evidence = withoutCutLogs(h.Evidence)
	for _, call := range j.open {
		op := *call
		op.Result, op.Return = Result{Error: StillOpen}, max(j.last, op.Call)
		ops = append(ops, &op)
	}
	slices.SortStableFunc(ops, func(a, b *Op) int { return compareOps(a, b) })
	if len(ops) > 0 {
		h.Ops = make([]Op, len(ops))
	}
	for i, op := range ops {
		h.Ops[i], ops[i] = *op, nil
	}
	h.Watches = slices.Clone(h.Watches)
	for i := range h.Watches {
		w := &h.Watches[i]
		w.Closed = cmp.Or(w.Closed, j.last)
		if len(j.sent[i]) > 0 {
			w.Responses = make([]WatchResponse, len(j.sent[i]))
		}
		for k, r := range j.sent[i] {
			w.Responses[k] = *r
		}
	}
	h.Sort()
	return &h
}
