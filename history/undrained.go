package history

import (
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"unsafe"
)

// undrainedBytes is about how much memory undrained records may take before a passing recorder asks to be drained.
const undrainedBytes = 4 << 20

// undrained measures what a passing recorder holds. Events, log entries, and long answers can come faster than they are
// written, because everything that a member has is read at the end of a run.
type undrained struct {
	full  chan struct{}
	batch int64 // see batchOps
	ops   atomic.Int64

	mu      sync.Mutex
	bytes   int
	drained chan struct{} // closed by the next Drain; nil = there is room
}

// Full gets a value when a passing recorder should be drained at once. For other recorders, it never does.
func (r *Recorder) Full() <-chan struct{} { return r.undrained.full }

// AwaitRoom waits for the next Drain if the recorder is full, or until ctx ends. It is for what isn't measured.
func (r *Recorder) AwaitRoom(ctx context.Context) {
	r.undrained.mu.Lock()
	drained := r.undrained.drained
	r.undrained.mu.Unlock()
	if drained == nil {
		return
	}
	select {
	case <-drained:
	case <-ctx.Done():
	}
}

func (b *undrained) add(bytes int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.bytes += bytes; b.bytes < undrainedBytes || b.drained != nil {
		return
	}
	b.drained = make(chan struct{})
	b.signal()
}

// batchOps returns after how many operations a passing recorder asks to be drained. Then they are still in the processor's cache, and the
// garbage collector has little to look through. On a single core, no request is sent while they are written, so that must take less time
// than a fast store needs for the requests that it already has. Otherwise, larger batches are cheaper, because each one has a line for
// every open request.
func batchOps() int64 {
	if runtime.GOMAXPROCS(0) == 1 {
		return largestBatch / 4
	}
	return largestBatch
}

const (
	largestBatch = 1024
	smallOp      = undrainedBytes / largestBatch // the weight up to which an operation is only counted
)

// count counts an operation that has returned. Those of the load never wait for a Drain.
func (b *undrained) count(op *Op) {
	if bytes := op.Request.weight() + op.Result.weight(); bytes > smallOp {
		b.add(bytes)
	}
	if b.ops.Add(1) == b.batch {
		b.signal()
	}
}

func (b *undrained) signal() {
	select {
	case b.full <- struct{}{}:
	default: // the last signal is still there
	}
}

func (b *undrained) clear() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.drained != nil {
		close(b.drained)
	}
	b.bytes, b.drained = 0, nil
	b.ops.Store(0)
}

// weight is about the memory that the response takes.
func (r *WatchResponse) weight() int {
	bytes := int(unsafe.Sizeof(*r))
	for i := range r.Events {
		e := &r.Events[i]
		bytes += int(unsafe.Sizeof(*e)) + len(e.KV.Key) + len(e.KV.Value)
		if e.Prev != nil {
			bytes += int(unsafe.Sizeof(*e.Prev)) + len(e.Prev.Key) + len(e.Prev.Value)
		}
	}
	return bytes
}

// weight is about the memory that the answer's pairs and words take.
func (r *Result) weight() (bytes int) {
	for _, list := range [2][]KV{r.KVs, r.Prev} {
		for i := range list {
			bytes += int(unsafe.Sizeof(list[i])) + len(list[i].Key) + len(list[i].Value)
		}
	}
	for i := range r.Responses {
		bytes += int(unsafe.Sizeof(*r)) + r.Responses[i].weight()
	}
	if said := r.Said; said != nil {
		bytes += int(unsafe.Sizeof(*said)) + len(said.Answer) + len(said.Earlier)*int(unsafe.Sizeof(Attempt{}))
		if a := said.Ambiguous; a != nil {
			bytes += int(unsafe.Sizeof(*a)) + len(a.Value) + len(a.IfServed) + len(a.IfError)
		}
	}
	return bytes
}

// weight is about the memory that the entries of the member's log take.
func (e *Evidence) weight() (bytes int) {
	for i := 0; e.WAL != nil && i < len(e.WAL.Entries); i++ {
		if r := e.WAL.Entries[i].Request; r != nil {
			bytes += r.weight()
		}
	}
	return bytes
}

func (r *Request) weight() int {
	bytes := int(unsafe.Sizeof(*r)) + len(r.Key) + len(r.Value) + len(r.Expect)
	for _, side := range [2][]Request{r.Then, r.Else} {
		for i := range side {
			bytes += side[i].weight()
		}
	}
	return bytes
}
