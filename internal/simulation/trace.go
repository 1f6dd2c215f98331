package simulation

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/reporting/cause"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
	"github.com/whitewater-kv/whitewater/store"
)

// notesFile has the notes of a traced run until they are made into its cause.TraceFile.
const notesFile = "notes"

// writeTrace makes the trace of a run from its notes.
func (p *prepared) writeTrace(run *store.Run, meta *history.Meta) error {
	t := newTraceBuilder(meta)
	if err := p.readNotes(run.File(notesFile), t.take); errors.Is(err, fs.ErrNotExist) { // no process was started
		return nil
	} else if err != nil {
		return fmt.Errorf("read the notes of the simulation: %w", err)
	}
	data, err := json.Marshal(t.finish())
	if err != nil {
		return err
	}
	return run.Write(cause.TraceFile, append(data, '\n'))
}

// traceBuilder makes a trace of notes.
type traceBuilder struct {
	cause.Trace
	zero, over time.Time // the start of the load, and the end of the final reads
	places     map[placeKey]int
	files      map[*process]descriptors
	dying      map[*process][]note
	// Goroutines wait for work at the places where many samples have found one.
	samples  map[sample]bool
	waitedAt map[cause.Frame]map[sample]bool
}

// sample is one look at all goroutines of a server.
type sample struct {
	of *process
	at int64
}

type placeKey struct {
	program string
	stack   [wire.StackDepth]uint64
}

func newTraceBuilder(meta *history.Meta) *traceBuilder {
	t := &traceBuilder{
		zero: meta.Epoch.Add(meta.LoadStart), places: map[placeKey]int{}, files: map[*process]descriptors{}, dying: map[*process][]note{},
		samples: map[sample]bool{}, waitedAt: map[cause.Frame]map[sample]bool{},
	}
	t.over = meta.Epoch.Add(cmp.Or(max(0, meta.FinalEnd), 1000*time.Hour))
	return t
}

func (t *traceBuilder) take(n *note) {
	switch occasion := wire.Occasion(n.A); {
	case n.Kind == wire.Paused:
		t.Pauses = append(t.Pauses, cause.Paused{Place: t.place(n), Member: n.by.name, At: t.since(n.At), For: time.Duration(n.A)})
	case n.Kind == wire.Conflict || !n.by.server || n.At >= t.over.UnixNano():
	case n.Kind != wire.Goroutine:
		t.file(n)
	case occasion == wire.AtKill:
		t.dying[n.by] = append(t.dying[n.by], *n)
	case occasion == wire.AtSample && n.At >= t.zero.UnixNano():
		t.sample(n)
	}
}

func (t *traceBuilder) sample(n *note) {
	s := sample{n.by, n.At}
	if t.samples[s] = true; n.text == runnable {
		return
	}
	if own := n.stack(t.zero, "").Frames; len(own) > 0 {
		if t.waitedAt[own[0]] == nil {
			t.waitedAt[own[0]] = map[sample]bool{}
		}
		t.waitedAt[own[0]][s] = true
	}
}

// idle reports whether goroutines wait for work at a place.
func (t *traceBuilder) idle(at cause.Frame) bool { return 3*len(t.waitedAt[at]) > len(t.samples) }

// since returns a moment of the conductor's clock as a time after the start of the load.
func (t *traceBuilder) since(at int64) time.Duration { return time.Unix(0, at).Sub(t.zero) }

// place returns the number of a note's stack.
func (t *traceBuilder) place(n *note) int {
	key := placeKey{n.by.program.Sum, n.Stack}
	place, known := t.places[key]
	if !known {
		place, t.places[key] = len(t.Places), len(t.Places)
		stack := n.by.program.withSource(n.stack(t.zero, ""))
		stack.Member, stack.At = "", 0
		t.Places = append(t.Places, stack)
	}
	return place
}

// file takes a note about a file. It leaves out what the store's own code hasn't called.
func (t *traceBuilder) file(n *note) {
	if t.files[n.by] == nil {
		t.files[n.by] = descriptors{}
	}
	op, happened := t.files[n.by].operation(n)
	if op.Process, op.Place, op.At = n.by.life(), t.place(n), t.since(n.At); happened && len(t.Places[op.Place].Frames) > 0 {
		t.Files = append(t.Files, op)
	}
}

func (t *traceBuilder) finish() *cause.Trace {
	for by, goroutines := range t.dying {
		d := cause.Death{Process: by.life(), Began: t.since(by.began), At: t.since(goroutines[0].At)}
		d.Busy, d.Waiting = t.busy(goroutines)
		t.Deaths = append(t.Deaths, d)
	}
	slices.SortStableFunc(t.Pauses, func(a, b cause.Paused) int { return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Member, b.Member)) })
	slices.SortFunc(t.Deaths, func(a, b cause.Death) int { return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Member, b.Member)) })
	slices.SortStableFunc(t.Files, func(a, b cause.FileOperation) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Member, b.Member))
	})
	return &t.Trace
}

// busy returns the stacks of the goroutines that weren't waiting for work, each once. blocked are those that wait for something else than a file.
func (t *traceBuilder) busy(goroutines []note) (working, blocked []cause.Stack) {
	var stacks []cause.Stack
	rank := func(n *note) int { _, rank := n.activity(); return rank }
	slices.SortStableFunc(goroutines, func(a, b note) int { return cmp.Or(cmp.Compare(rank(&a), rank(&b)), cmp.Compare(a.B, b.B)) })
	for _, n := range goroutines {
		doing, rank := n.activity()
		s := n.stack(t.zero, doing)
		repeated := slices.ContainsFunc(stacks, func(other cause.Stack) bool { return slices.Equal(other.Frames, s.Frames) })
		if len(s.Frames) > 0 && !repeated && (rank < waiting || !t.idle(s.Frames[0])) {
			if stacks = append(stacks, n.by.program.withSource(s)); rank < waiting {
				working = stacks
			}
		}
	}
	return working, stacks[len(working):]
}

// descriptors has the paths of the files that a process has opened.
type descriptors map[int64]string

// operation returns what a note about a file says, without its process, place, and time. It returns false for a write of nothing.
func (d descriptors) operation(n *note) (cause.FileOperation, bool) {
	first, second, _ := strings.Cut(n.text, "\x00")
	switch n.Kind {
	case wire.Opened:
		d[n.A] = cleanPath(first)
		return cause.FileOperation{Call: cause.Open, Path: d[n.A]}, true
	case wire.Wrote:
		return cause.FileOperation{Call: cause.Write, Path: d[n.A], Bytes: n.B}, n.B > 0
	case wire.Removed:
		return cause.FileOperation{Call: cause.Remove, Path: cleanPath(first)}, true
	case wire.Synced:
		return cause.FileOperation{Call: cause.Sync, Path: d[n.A], Took: time.Duration(n.At - n.B)}, true
	}
	from, to := cleanPath(first), cleanPath(second)
	for descriptor, name := range d {
		if rest, below := strings.CutPrefix(name+"/", from+"/"); below {
			d[descriptor] = path.Join(to, rest)
		}
	}
	return cause.FileOperation{Call: cause.Rename, From: from, Path: to}, true
}

func cleanPath(name string) string { return path.Clean(strings.TrimPrefix(name, wire.RootPath)) }
