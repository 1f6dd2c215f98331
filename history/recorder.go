package history

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Recorder keeps a run's only clock and everything that was recorded. Its methods may be called by any goroutine; a Log
// and a WatchLog belong to one goroutine each.
type Recorder struct {
	start     time.Time // with Go's monotonic reading: the clock
	process   atomic.Int64
	id        atomic.Int64
	values    values
	part      int       // of the run that this recorder has, from 0; see Divide
	parts     int       // of all recorders
	passing   bool      // forget what was drained
	undrained undrained // of what can wait for a Drain
	held      []Record  // not drained yet, because other processes' records of that time are missing
	spare     []Record  // room for those records; see Recycle
	spareOps  sync.Pool

	mu       sync.Mutex
	meta     Meta
	logs     []*Log
	received []*Received
	owners   map[Process]*Log // whose each process is; nil = retired
	watches  []*WatchLog
	opened   int // watches
	faults   []Fault
	statuses []Status
	evidence []Record
	pending  []Record // of meta, faults, statuses and evidence, since the last Drain
}

// NewRecorder starts the run's clock. Meta.Epoch is set to the present if it is zero.
func NewRecorder(meta Meta) *Recorder {
	now := time.Now()
	if meta.Epoch.IsZero() {
		meta.Epoch = now.Round(0).UTC()
	}
	r := &Recorder{start: now, meta: meta, owners: map[Process]*Log{}, parts: 1}
	r.pending = []Record{{Meta: r.metaCopy()}}
	return r
}

// NewPassingRecorder is NewRecorder for a run of any length. It forgets what was drained, except for the run's description and faults, so
// its History is not complete.
func NewPassingRecorder(meta Meta) *Recorder {
	r := NewRecorder(meta)
	r.passing, r.undrained.full, r.undrained.batch = true, make(chan struct{}, 1), batchOps()
	return r
}

// NewPartRecorder is the recorder of another process that carries out a part of a run, whose epoch was at start by this process's clock.
// It forgets what was drained, so its History is not complete.
func NewPartRecorder(start time.Time, part, parts int) *Recorder {
	r := &Recorder{start: start, owners: map[Process]*Log{}, passing: true}
	r.Divide(part, parts)
	return r
}

// Divide says that the run has several recorders, and which part this one has, from 0. Operations and processes then get numbers that no
// other part uses: process p belongs to part p mod parts. It is called before anything is recorded.
func (r *Recorder) Divide(part, parts int) { r.part, r.parts = part, parts }

// Now is the time since the run's epoch.
func (r *Recorder) Now() time.Duration { return time.Since(r.start) }

// Process is a fresh process number.
func (r *Recorder) Process() Process { return Process(r.number(&r.process)) }

// number is the next one that belongs to this recorder.
func (r *Recorder) number(of *atomic.Int64) int { return int(of.Add(1)-1)*r.parts + r.part }

// Log is a new log for one goroutine.
func (r *Recorder) Log() *Log {
	l := &Log{recorder: r, process: -1}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.logs = append(r.logs, l)
	return l
}

// OpenWatch begins the record of a watch. It sets the watch's ID and the time of opening.
func (r *Recorder) OpenWatch(w Watch) *WatchLog {
	r.mu.Lock()
	defer r.mu.Unlock()
	w.ID, w.Opened, w.Closed, w.Responses = r.opened, r.Now(), 0, nil
	r.opened++
	l := &WatchLog{recorder: r, watch: w}
	r.watches = append(r.watches, l)
	return l
}

// AddFault records a fault, or what became of it: one with the same ID is replaced.
func (r *Recorder) AddFault(f Fault) {
	f.Nodes, f.Evidence = slices.Clone(f.Nodes), slices.Clone(f.Evidence)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.pending = append(r.pending, Record{Fault: &f})
	r.faults = replaceFault(r.faults, f)
}

// Faults returns the faults that were recorded so far.
func (r *Recorder) Faults() []Fault {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.faults)
}

// replaceFault is the list with the fault in the place of the one with its ID, or at the end.
func replaceFault(faults []Fault, f Fault) []Fault {
	for i := range faults {
		if faults[i].ID == f.ID {
			faults[i] = f
			return faults
		}
	}
	return append(faults, f)
}

// AddStatus records what a member said of itself.
func (r *Recorder) AddStatus(s Status) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.pending = append(r.pending, Record{Status: &s})
	if !r.passing {
		r.statuses = append(r.statuses, s)
	}
}

// AddEvidence records what was read from a member's files after the run.
func (r *Recorder) AddEvidence(e Evidence) { r.addEvidence(Record{Evidence: &e}, &e) }

// AddLog records the next part of the last evidence; see Record.Log.
func (r *Recorder) AddLog(more Evidence) { r.addEvidence(Record{Log: &more}, &more) }

func (r *Recorder) addEvidence(record Record, e *Evidence) {
	if r.passing {
		r.undrained.add(e.weight())
	} else {
		r.values.evidence(e)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.pending = append(r.pending, record)
	if !r.passing {
		r.evidence = append(r.evidence, record)
	}
}

// UpdateMeta changes the description of the run.
func (r *Recorder) UpdateMeta(change func(*Meta)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change(&r.meta)
	r.pending = append(r.pending, Record{Meta: r.metaCopy()})
}

func (r *Recorder) metaCopy() *Meta {
	meta := r.meta
	meta.Nodes, meta.Unsent, meta.LostGenerators = slices.Clone(meta.Nodes), slices.Clone(meta.Unsent), slices.Clone(meta.LostGenerators)
	meta.UnsentReads, meta.UnsentWrites = slices.Clone(meta.UnsentReads), slices.Clone(meta.UnsentWrites)
	meta.Workloads = cloneWorkloads(meta.Workloads)
	return &meta
}

// claim gives the process to the log, or panics: a process is one thread, and ends with an unknown outcome.
func (r *Recorder) claim(p Process, l *Log) {
	r.mu.Lock()
	defer r.mu.Unlock()
	owner, used := r.owners[p]
	switch {
	case used && owner == nil, l.retired && p == l.process:
		panic(fmt.Sprintf("history: process %d is used after an unknown outcome: its operation may still take effect, so it must be retired", p))
	case used && owner != l:
		panic(fmt.Sprintf("history: process %d is used by two logs: a process has one operation at a time", p))
	}
	if r.passing && p != l.process {
		delete(r.owners, l.process) // a log may go through any number of processes
	}
	r.owners[p] = l
}

func (r *Recorder) retire(p Process) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.owners[p] = nil; r.passing {
		delete(r.owners, p) // its log still knows, until it has the next process
	}
}

// Drain is everything new since the last Drain, in the order of time. Operations come twice: when they were called and
// when they returned. It may be called while the run goes on, by one goroutine.
func (r *Recorder) Drain() []Record {
	through := r.Through()
	defer r.undrained.clear()
	r.mu.Lock()
	records, logs, watches, received := append(r.spare, r.pending...), slices.Clone(r.logs), slices.Clone(r.watches), slices.Clone(r.received)
	r.pending, r.spare = nil, nil
	r.mu.Unlock()
	settled := len(records)
	records = slices.Grow(records, 2*(int(r.undrained.ops.Load())+len(logs)))
	for _, l := range logs {
		records = l.drain(records)
	}
	for _, w := range watches {
		records = w.drain(records)
	}
	if r.passing {
		r.mu.Lock()
		r.watches = slices.DeleteFunc(r.watches, func(w *WatchLog) bool { return w.logged.closed })
		r.mu.Unlock()
	}
	if len(received) == 0 {
		inTime(records[settled:])
		return records
	}
	for _, f := range received {
		records = f.drain(records)
	}
	timed := inTime(append(r.held, records[settled:]...))
	return append(records[:settled:settled], r.hold(timed, through)...)
}

// Recycle takes back what the last Drain has returned, so that a passing recorder can use the memory again. The caller must not keep the
// list, or any operation that it points to. It is optional, and for the goroutine that drains.
func (r *Recorder) Recycle(records []Record) {
	r.mu.Lock()
	ownsAll := r.passing && len(r.received) == 0
	r.mu.Unlock()
	if !ownsAll {
		return
	}
	for i := range records {
		if op := records[i].Return; op != nil {
			*op = Op{}
			r.spareOps.Put(op)
		}
	}
	clear(records)
	r.spare = records[:0]
}

func (r *Recorder) newOp() *Op {
	if op, spare := r.spareOps.Get().(*Op); spare {
		return op
	}
	return new(Op)
}

// inTime puts the records in the order of time, those of one moment as they came, and returns the same list.
func inTime(records []Record) []Record {
	type place struct {
		at   time.Duration
		from int
	}
	places := make([]place, len(records))
	for i := range records {
		places[i] = place{records[i].at(), i}
	}
	slices.SortFunc(places, func(a, b place) int {
		if a.at != b.at {
			return cmp.Compare(a.at, b.at)
		}
		return a.from - b.from
	})
	for i := range places {
		first, at := records[i], i
		for places[at].from != i {
			records[at] = records[places[at].from]
			at, places[at].from = places[at].from, at
		}
		records[at], places[at].from = first, at
	}
	return records
}

// End is called when the workers have ended, so that the next Drain completes the journal. Operations that are still open have an unknown
// outcome and return now, and watches end now, as in History.
func (r *Recorder) End() {
	r.mu.Lock()
	logs, watches, received := slices.Clone(r.logs), slices.Clone(r.watches), slices.Clone(r.received)
	r.mu.Unlock()
	for _, l := range logs {
		if l.open {
			l.Complete(Result{Error: StillOpen})
		}
	}
	for _, w := range watches {
		w.Close(0, "")
	}
	for _, f := range received {
		f.End(StillOpen)
	}
}

// History is everything recorded. It is called when the workers have ended: operations still open have an unknown
// outcome and return now.
func (r *Recorder) History() *History {
	now := r.Now()
	r.mu.Lock()
	defer r.mu.Unlock()
	h := &History{Meta: *r.metaCopy(), Faults: slices.Clone(r.faults), Statuses: slices.Clone(r.statuses), Evidence: joined(r.evidence)}
	if !r.passing {
		h.Ops = make([]Op, 0, r.id.Load())
	}
	for _, l := range r.logs {
		h.Ops = l.collect(h.Ops, now)
	}
	for _, f := range r.received {
		h.Ops = f.collect(h.Ops, now)
	}
	for _, w := range r.watches {
		h.Watches = append(h.Watches, w.collect(now))
	}
	h.Sort()
	return h
}
