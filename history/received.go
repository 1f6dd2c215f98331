package history

import (
	"cmp"
	"slices"
	"sync"
	"time"
)

// Received is the part of a run's history that another process records: a load generator. It is for one goroutine.
type Received struct {
	recorder *Recorder

	mu      sync.Mutex
	open    map[int]*Op // those that have not returned, by ID
	done    []*Op
	fresh   []Record      // since the last Drain
	through time.Duration // everything that happened before it has been received
	ended   bool
}

// Receive begins the record of another process's operations.
func (r *Recorder) Receive() *Received {
	f := &Received{recorder: r, open: map[int]*Op{}}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.received = append(r.received, f)
	return f
}

// Add takes calls and returns that the other process drained, and the moment up to which they are complete. It keeps what the
// records point to. An operation that returned soon may come without its call.
func (f *Received) Add(records []Record, through time.Duration) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, r := range records {
		switch {
		case r.Call != nil:
			f.open[r.Call.ID] = r.Call
			f.fresh = append(f.fresh, r)
		case r.Return != nil:
			f.keep(r.Return)
			if f.open[r.Return.ID] == nil {
				call := *r.Return
				call.Result, call.Return = Result{}, 0
				f.fresh = append(f.fresh, Record{Call: &call})
			}
			delete(f.open, r.Return.ID)
			f.fresh = append(f.fresh, r)
		}
	}
	f.through = max(f.through, through)
}

// keep keeps an operation that has returned for History, unless the recorder forgets.
func (f *Received) keep(op *Op) {
	if !f.recorder.passing {
		f.recorder.values.request(&op.Request)
		f.recorder.values.result(&op.Result)
		f.done = append(f.done, op)
		return
	}
	f.recorder.undrained.count(op)
}

// End says that nothing more will come. What is still open has an unknown outcome, for this reason.
func (f *Received) End(reason string) {
	now := f.recorder.Now()
	f.mu.Lock()
	defer f.mu.Unlock()
	f.ended = true
	for _, call := range f.open {
		op := *call
		op.Result, op.Return = Result{Error: reason}, max(now, op.Call)
		f.keep(&op)
		f.fresh = append(f.fresh, Record{Return: &op})
	}
	clear(f.open)
}

func (f *Received) drain(records []Record) []Record {
	f.mu.Lock()
	defer f.mu.Unlock()
	records = append(records, f.fresh...)
	f.fresh = nil
	return records
}

// collect adds all operations; what is open returns now.
func (f *Received) collect(ops []Op, now time.Duration) []Op {
	f.mu.Lock()
	defer f.mu.Unlock()
	ops = slices.Grow(ops, len(f.done)+len(f.open))
	for _, op := range f.done {
		ops = append(ops, *op)
	}
	for _, call := range f.open {
		op := *call
		op.Result, op.Return = Result{Error: StillOpen}, max(now, op.Call)
		ops = append(ops, op)
	}
	return ops
}

// Through is the moment up to which everything is recorded, also what other processes record. Drain gives nothing that happened later.
func (r *Recorder) Through() time.Duration {
	through := r.Now()
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, f := range r.received {
		f.mu.Lock()
		if !f.ended {
			through = min(through, f.through)
		}
		f.mu.Unlock()
	}
	return through
}

// hold keeps back what happened later than a moment, so that a journal stays in the order of time.
func (r *Recorder) hold(records []Record, through time.Duration) []Record {
	n, _ := slices.BinarySearchFunc(records, through+1, func(record Record, at time.Duration) int { return cmp.Compare(record.at(), at) })
	r.held = slices.Clone(records[n:])
	return records[:n:n]
}
