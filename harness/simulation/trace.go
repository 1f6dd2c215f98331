package simulation

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/overlay/wire"
	"github.com/whitewater-kv/whitewater/reports/cause"
	"github.com/whitewater-kv/whitewater/store"
)

// notesFile has the notes of a traced run until they are made into its cause.TraceFile.
const notesFile = "notes"

// writeTrace makes the trace of a run from its notes.
func (p *prepared) writeTrace(run *store.Run, meta *history.Meta) error {
	t := newTracer(meta)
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

// tracer makes a trace of notes.
type tracer struct {
	cause.Trace
	zero, over time.Time // the start of the load, and the end of the final reads
	places     map[placeKey]int
	files      map[*process]*files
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

func newTracer(meta *history.Meta) *tracer {
	t := &tracer{
		zero: meta.Epoch.Add(meta.LoadStart), places: map[placeKey]int{}, files: map[*process]*files{}, dying: map[*process][]note{},
		samples: map[sample]bool{}, waitedAt: map[cause.Frame]map[sample]bool{},
	}
	t.over = meta.Epoch.Add(cmp.Or(max(0, meta.FinalEnd), 1000*time.Hour))
	return t
}

func (t *tracer) take(n *note) {
	switch occasion := wire.Occasion(n.A); {
	case n.Kind == wire.Paused:
		t.pause(n)
	case n.Kind != wire.Goroutine:
		if t.files[n.by] == nil {
			t.files[n.by] = &files{paths: map[int64]string{}, unsynced: map[string]change{}}
		}
		t.files[n.by].take(n)
	case !n.by.server || n.At >= t.over.UnixNano():
	case occasion == wire.AtKill:
		t.dying[n.by] = append(t.dying[n.by], *n)
	case occasion == wire.AtSample && n.At >= t.zero.UnixNano():
		t.sample(n)
	}
}

func (t *tracer) sample(n *note) {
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
func (t *tracer) idle(at cause.Frame) bool { return 3*len(t.waitedAt[at]) > len(t.samples) }

func (t *tracer) pause(n *note) {
	key := placeKey{n.by.program.Sum, n.Stack}
	place, known := t.places[key]
	if !known {
		place, t.places[key] = len(t.Places), len(t.Places)
		stack := n.by.program.withSource(n.stack(t.zero, "pausing"))
		stack.Member, stack.At = "", 0
		t.Places = append(t.Places, stack)
	}
	t.Pauses = append(t.Pauses, cause.Paused{Place: place, Member: n.by.name, At: time.Unix(0, n.At).Sub(t.zero), For: time.Duration(n.A)})
}

func (t *tracer) finish() *cause.Trace {
	for by, goroutines := range t.dying {
		d := cause.Death{Member: by.name, At: time.Unix(0, goroutines[0].At).Sub(t.zero)}
		d.Busy, d.Waiting = t.busy(goroutines)
		if f := t.files[by]; f != nil {
			d.Unsynced = f.list(t.zero)
		}
		t.Deaths = append(t.Deaths, d)
	}
	slices.SortStableFunc(t.Pauses, func(a, b cause.Paused) int { return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Member, b.Member)) })
	slices.SortFunc(t.Deaths, func(a, b cause.Death) int { return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Member, b.Member)) })
	return &t.Trace
}

// busy returns the stacks of the goroutines that weren't waiting for work, each once. blocked are those that wait for something else than a file.
func (t *tracer) busy(goroutines []note) (working, blocked []cause.Stack) {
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

// files follows what one process has written and synced.
type files struct {
	paths    map[int64]string  // by descriptor
	unsynced map[string]change // by the path of the file or directory that would have to be synced
}

// change is the last change of a file or directory.
type change struct {
	note
	bytes int64 // that were written since the last sync
}

func (f *files) take(n *note) {
	from, to, _ := strings.Cut(n.text, "\x00")
	from, to = cleanPath(from), cleanPath(to)
	switch file := f.paths[n.A]; n.Kind {
	case wire.Opened:
		f.paths[n.A] = from
	case wire.Wrote:
		if n.B > 0 {
			f.unsynced[file] = change{*n, f.unsynced[file].bytes + n.B}
		}
	case wire.Synced:
		maps.DeleteFunc(f.unsynced, func(name string, c change) bool { return (n.A < 0 || name == file) && c.At <= n.B })
	case wire.Renamed:
		delete(f.unsynced, to)
		if written, has := f.unsynced[from]; has {
			f.unsynced[to] = written
			delete(f.unsynced, from)
		}
		for descriptor, name := range f.paths {
			if rest, below := strings.CutPrefix(name+"/", from+"/"); below {
				f.paths[descriptor] = path.Join(to, rest)
			}
		}
		f.unsynced[path.Dir(to)] = change{note: *n}
	}
}

func cleanPath(name string) string { return path.Clean(strings.TrimPrefix(name, wire.RootPath)) }

// list returns what isn't synced, the latest change first.
func (f *files) list(zero time.Time) (stacks []cause.Stack) {
	for _, name := range slices.Sorted(maps.Keys(f.unsynced)) {
		c := f.unsynced[name]
		doing := fmt.Sprintf("wrote %d bytes to %s", c.bytes, path.Base(name))
		if from, to, _ := strings.Cut(c.text, "\x00"); c.Kind == wire.Renamed {
			doing = fmt.Sprintf("renamed %s to %s in the directory %s", path.Base(from), path.Base(to), path.Base(name))
		}
		if s := c.stack(zero, doing); len(s.Frames) > 0 {
			stacks = append(stacks, c.by.program.withSource(s))
		}
	}
	slices.SortStableFunc(stacks, func(a, b cause.Stack) int { return cmp.Compare(b.At, a.At) })
	return stacks
}
