package history

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"time"
)

// StillOpen is the reason of operations that had no answer when the history ended.
const StillOpen = "no answer when the run ended"

// Log is one worker's record of its operations. Its mutex is only ever shared with Drain and held for nanoseconds, never
// while an operation is in flight.
type Log struct {
	recorder *Recorder
	workload WorkloadNumber
	process  Process // the last one used; -1 = none
	retired  bool    // that process had an unknown outcome
	open     bool    // an operation is in flight

	mu       sync.Mutex
	ops      []*Op // all that aren't forgotten
	returned int   // of these
	// What Drain has taken of them so far.
	drainedCalls, drainedReturns int
}

// SetWorkload says which of several workloads sends the log's further operations.
func (l *Log) SetWorkload(number WorkloadNumber) { l.workload = number }

// Invoke stamps the call and journals the operation, before it is sent. A negative due time means a closed loop: the
// operation is due when it is called. It panics if the log's last operation has not completed, or the process is another
// log's or had an unknown outcome.
func (l *Log) Invoke(p Process, node NodeID, stage Stage, due time.Duration, req Request) {
	if l.open {
		panic(fmt.Sprintf("history: Invoke by process %d before Complete of process %d: a log has one operation at a time", p, l.process))
	}
	if p != l.process || l.retired {
		l.recorder.claim(p, l)
		l.process, l.retired = p, false
	}
	l.open = true
	op := l.recorder.newOp()
	op.ID, op.Process, op.Node, op.Stage = l.recorder.number(&l.recorder.id), p, node, stage
	op.Workload, op.Request = l.workload, req
	if !l.recorder.passing {
		l.recorder.values.share(&op.Request.Value)
	}
	l.mu.Lock()
	op.Due, op.Call = due, l.recorder.Now()
	if due < 0 {
		op.Due = op.Call
	}
	l.ops = append(l.ops, op)
	l.mu.Unlock()
}

// Complete stamps the return, then files the operation with its result. It panics without an Invoke before.
func (l *Log) Complete(res Result) Op {
	now := l.recorder.Now()
	if !l.open {
		panic("history: Complete without Invoke: there is no operation to complete")
	}
	l.open = false
	if !l.recorder.passing {
		l.recorder.values.result(&res)
	}
	if res.Outcome == Unknown {
		l.recorder.retire(l.process)
		l.retired = true
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	op := l.ops[l.returned]
	op.Result = res
	op.Return = now
	l.returned++
	if l.recorder.passing {
		l.recorder.undrained.count(op)
	}
	return *op
}

// drain adds the calls and returns since the last time, each return before the next call: they may be of the same moment.
// A call's record is a copy, because its operation will change; a completed operation never does. A passing recorder saves that copy if the
// operation has returned, so there a call's record may show the result.
func (l *Log) drain(records []Record) []Record {
	l.mu.Lock()
	defer l.mu.Unlock()
	for {
		switch {
		case l.drainedReturns < l.drainedCalls && l.drainedReturns < l.returned:
			records = append(records, Record{Return: l.ops[l.drainedReturns]})
			l.drainedReturns++
		case l.drainedCalls < l.returned && l.recorder.passing:
			records = append(records, Record{Call: l.ops[l.drainedCalls]})
			l.drainedCalls++
		case l.drainedCalls < len(l.ops):
			call := *l.ops[l.drainedCalls]
			call.Result, call.Return = Result{}, 0
			records = append(records, Record{Call: &call})
			l.drainedCalls++
		default:
			if done := l.drainedReturns; l.recorder.passing {
				l.ops = slices.Delete(l.ops, 0, done)
				l.returned, l.drainedCalls, l.drainedReturns = l.returned-done, l.drainedCalls-done, 0
			}
			return records
		}
	}
}

// collect adds all operations; what is open returns now.
func (l *Log) collect(ops []Op, now time.Duration) []Op {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := range l.ops {
		op := *l.ops[i]
		if i >= l.returned {
			op.Result, op.Return = Result{Error: StillOpen}, now
		}
		ops = append(ops, op)
	}
	return ops
}

// WatchLog is the record of one watch, by the goroutine that receives its responses.
type WatchLog struct {
	recorder *Recorder

	mu      sync.Mutex
	watch   Watch
	drained int // responses that Drain has taken
	logged  struct{ opened, closed bool }
}

// ID is the watch's number in the history.
func (w *WatchLog) ID() int { return w.watch.ID }

// Append records a response and stamps its time.
func (w *WatchLog) Append(response WatchResponse) {
	response.At = w.recorder.Now()
	if w.recorder.passing {
		w.recorder.undrained.add(response.weight())
	} else {
		w.recorder.values.response(&response)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.watch.Responses = append(w.watch.Responses, response)
}

// Close records the watch's end: the revision below which the store has compacted, if that ended it, or the reason, if
// it was not by us. Only the first Close counts.
func (w *WatchLog) Close(compacted int64, reason string) {
	now := w.recorder.Now()
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.watch.Closed == 0 {
		now = max(now, 1) // zero means that it is open
		w.watch.Closed, w.watch.Compacted, w.watch.Error = now, compacted, reason
	}
}

func (w *WatchLog) drain(records []Record) []Record {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.logged.opened {
		w.logged.opened = true
		opened := w.watch
		opened.Closed, opened.Compacted, opened.Error, opened.Responses = 0, 0, "", nil
		records = append(records, Record{Watch: &opened})
	}
	for ; w.drained < len(w.watch.Responses); w.drained++ {
		records = append(records, Record{Response: &w.watch.Responses[w.drained], WatchID: w.watch.ID})
	}
	if w.recorder.passing {
		w.watch.Responses, w.drained = nil, 0
	}
	if w.watch.Closed > 0 && !w.logged.closed {
		w.logged.closed = true
		closed := w.watch
		closed.Responses = nil
		records = append(records, Record{Watch: &closed})
	}
	return records
}

// collect is the whole watch; one that is open ends now.
func (w *WatchLog) collect(now time.Duration) Watch {
	w.mu.Lock()
	defer w.mu.Unlock()
	whole := w.watch
	whole.Responses = slices.Clone(whole.Responses)
	whole.Closed = cmp.Or(whole.Closed, now)
	return whole
}
