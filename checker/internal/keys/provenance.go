package keys

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/history"
)

// provenance checks the rule that holds at every consistency level: a value that a read returns was written to that key, by a write that
// was called before the read returned, and that didn't definitely fail. It takes the reads that the check "linearizable" leaves out.
//
// A stale read may return a value of any age, but memory is bounded. So only recent writes and each key's last one before them are
// remembered. The values that these don't explain are looked up together, in another pass over the history.
type provenance struct {
	findings *check.Findings
	recent   [2]writeIndex           // the current generation and the previous one; nil until weak reads come, or are expected
	settled  map[uint64]settledWrite // by the hash of its key: the last write of the earlier generations
	pending  map[version]sighting
	size     int // values and list elements in pending
	maxSize  int // at which they are looked up
	reads    int // that returned a value
	untraced int // distinct values that couldn't be judged
}

// writeIndex has the call time of the first write of each version.
type writeIndex map[version]time.Duration

// settledWrite is the hash of a value, and when its write was called.
type settledWrite struct {
	value uint64
	call  time.Duration
}

// sighting is the read that first returned a value.
type sighting struct {
	read     int
	returned time.Duration
	elements []uint64 // their hashes, if the value may be a list
}

const (
	// memoryPerPending is how many bytes of the memory limit allow one pending value. It takes about a tenth of that.
	memoryPerPending = 2 << 10
	// generationPieces is the size of a generation of recent writes, in pieces of the history.
	generationPieces = 2
)

func newProvenance(w *check.Window, f *check.Findings) *provenance {
	return &provenance{findings: f, settled: map[uint64]settledWrite{}, pending: map[version]sighting{},
		maxSize: int(w.Limits.OrDefaults().MemoryBytes / memoryPerPending)}
}

// weak reports whether the operation has a response that needn't be linearizable.
func (p *provenance) weak(op *history.Op) bool {
	m := &p.findings.History.Meta
	answered := op.Result.Outcome == history.OK && certificate.OnKeys(op.Request.Kind)
	return answered && m.Judge != "linearizable" && (m.Lossy || op.Request.Local())
}

// expectsWeak reports whether the load's reads will be weak. Remembering the preload's writes then saves another pass.
func (p *provenance) expectsWeak() bool {
	m := &p.findings.History.Meta
	return m.Judge != "linearizable" && (m.Lossy || m.Consistency == "s")
}

func (p *provenance) step(ctx context.Context, w *check.Window) {
	switch {
	case p.recent[0] != nil:
		p.remember(w, w.Arrived)
	case p.expectsWeak() || slices.ContainsFunc(w.Due, p.weak):
		p.remember(w, w.Recent())
	default:
		return
	}
	for _, op := range w.Due {
		if p.weak(op) {
			p.read(w, op)
		}
		if p.size > p.maxSize {
			if err := p.resolve(ctx, w); err != nil {
				w.Fail(ctx, err)
				return
			}
		}
	}
}

func (p *provenance) remember(w *check.Window, ops []*history.Op) {
	if p.recent[0] == nil || len(p.recent[0]) > generationPieces*w.Stream.PieceSize() {
		p.settle(p.recent[1])
		p.recent = [2]writeIndex{{}, p.recent[0]}
	}
	for _, op := range ops {
		for req := range possibleWrites(op) {
			if v := versionWritten(req); !p.recent[0].has(v, op.Call) {
				p.recent[0][v] = op.Call
			}
		}
	}
}

// settle keeps each key's last write of a generation. Without it, most values of keys that are rarely written would become pending.
func (p *provenance) settle(writes writeIndex) {
	for v, call := range writes {
		last, known := p.settled[v.key]
		if known && call >= last.call || !known && len(p.settled) < p.maxSize {
			p.settled[v.key] = settledWrite{v.value, call}
		}
	}
}

// isSettled reports whether a version is its key's last write among the earlier generations, and was called by some time.
func (p *provenance) isSettled(v version, by time.Duration) bool {
	last, known := p.settled[v.key]
	return known && last.value == v.value && last.call <= by
}

// read keeps those values of a response that the remembered writes don't explain.
func (p *provenance) read(w *check.Window, op *history.Op) {
	judged := false
	for kv := range valuesRead(op) {
		if w.Rules.Exempt(kv.Key) {
			continue
		}
		judged = judged || !w.Rules.Outside(kv.Key)
		v, s := version{hashOf(kv.Key), hashOf(kv.Value)}, sighting{read: op.ID, returned: op.Return}
		for _, element := range elementsOf(kv.Value) {
			s.elements = append(s.elements, hashOfElement(element))
		}
		switch first, known := p.pending[v]; {
		case p.isSettled(v, s.returned), s.explained(v, p.recent[:]...):
		case !known:
			p.pending[v] = s
			p.size += 1 + len(s.elements)
		case s.returned < first.returned:
			p.pending[v] = s
		}
	}
	if judged {
		p.reads++
	}
}

// resolve looks for the writes of the pending values in the whole history, and reports the values that have none.
func (p *provenance) resolve(ctx context.Context, w *check.Window) error {
	if len(p.pending) == 0 {
		return nil
	}
	writes := writeIndex{}
	for v, s := range p.pending {
		writes[v] = history.Forever
		for _, element := range s.elements {
			writes[version{v.key, element}] = history.Forever
		}
	}
	err := w.Stream.EachOp(ctx, func(op *history.Op) {
		for req := range possibleWrites(op) {
			v := versionWritten(req)
			if first, wanted := writes[v]; wanted {
				writes[v] = min(first, op.Call)
			}
		}
	})
	if err != nil {
		return err
	}
	maps.DeleteFunc(p.pending, func(v version, s sighting) bool { return s.explained(v, writes) })
	if err := p.report(ctx, w, writes); err != nil {
		return err
	}
	p.pending, p.size = map[version]sighting{}, 0
	return nil
}

// explained reports whether the value, or each of its elements, had been written when the read returned.
func (s sighting) explained(v version, indexes ...writeIndex) bool {
	missing := func(value uint64) bool {
		return !slices.ContainsFunc(indexes, func(x writeIndex) bool { return x.has(version{v.key, value}, s.returned) })
	}
	return !missing(v.value) || len(s.elements) > 0 && !slices.ContainsFunc(s.elements, missing)
}

func (x writeIndex) has(v version, by time.Duration) bool {
	called, known := x[v]
	return known && called <= by
}
