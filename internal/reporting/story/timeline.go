package story

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/reporting/pick"
)

// Timeline is the picture of a symptom. Its times count from the start of the load.
type Timeline struct {
	Whole Span // of the run
	View  Span // that is shown first
	// Decisive is the point of no return if Decided is set, and otherwise the moment of the first symptom.
	Decisive Span
	Decided  bool
	Lanes    []Lane // the members, and then the clients and the watch that the symptom is about
	Arrows   []Arrow
	Gaps     []string // sentences about what it doesn't show
}

// Span is the time between two moments.
type Span struct{ From, To time.Duration }

// Lane is the course of a member or of a client.
type Lane struct {
	Name   string
	Member bool
	Bars   []Bar // a member's roles, or a client's requests
	Faults []Bar
	Marks  []Mark
}

// Bar is something that lasts.
type Bar struct {
	Span
	// Kind is a role ("leader", "follower", "candidate", "no-leader", "running", "silent", "paused", "down"), "fault", "routine", "request",
	// or "accused".
	Kind  string
	Label string // a few words
	Says  string // a sentence; "" = the label says it all
	Quote string
}

// Mark is something that happens at a moment.
type Mark struct {
	At    time.Duration
	Kind  string // "log", "warning", "snapshot", or "cause"
	Says  string
	Quote string
}

// Draw returns the timeline of a symptom with its story.
func (r *Run) Draw(y Symptom, story Story) *Timeline {
	t := &Timeline{Whole: r.span(0, max(r.end, r.moment(&y.Finding))), Gaps: slices.Clone(r.gaps)}
	r.aim(t, &y)
	focus := newFocus(r.start, t, story)
	for _, node := range r.h.Meta.Nodes {
		lane := Lane{Name: string(node), Member: true, Bars: r.roles(node, focus), Faults: r.faultBars(node, focus)}
		lane.Marks = append(r.logMarks(node, focus), y.causeMarks(node)...)
		t.Lanes = append(t.Lanes, lane)
	}
	t.Arrows = r.arrows(focus)
	r.drawClients(t, &y)
	t.Gaps = append(t.Gaps, focus.gaps...)
	return t
}

// span turns times of the history into those of a timeline.
func (r *Run) span(from, to time.Duration) Span { return Span{from - r.start, to - r.start} }

// The first view is at least narrowest wide. It includes the operations of the proof, and the last restart of a member that the symptom is
// about. Other moments are only included if they are within reach of the decisive one.
const (
	narrowest = 20 * time.Millisecond
	reach     = 2 * time.Second
)

// aim chooses the decisive moment and the first view.
func (r *Run) aim(t *Timeline, y *Symptom) {
	shown, first := r.moment(&y.Finding), r.first(y)
	t.Decisive = r.span(first, first)
	if y.Cause != nil && y.Cause.Decided != nil {
		t.Decisive, t.Decided = Span(*y.Cause.Decided), true
	} else if first == r.end { // nothing says where to look
		t.View = t.Whole
		return
	}
	moments := []time.Duration{shown, y.Finding.From}
	var needed []time.Duration
	for _, op := range y.foremost(opsTold) {
		needed = append(needed, op.Call, op.Return)
	}
	if t.Decided && first < shown { // the proof is of a later occurrence than the one that was decided there
		moments, needed = nil, []time.Duration{first}
	}
	needed = append(needed, r.lastRestart(y.members(), first)...)
	for _, s := range y.stacks() {
		moments = append(moments, r.start+s.At)
	}
	view := t.Decisive
	for _, at := range needed {
		view = Span{min(view.From, at-r.start), max(view.To, at-r.start)}
	}
	for _, at := range moments {
		if at -= r.start; at >= t.Decisive.From-reach && at <= t.Decisive.To+reach {
			view = Span{min(view.From, at), max(view.To, at)}
		}
	}
	if view.From == view.To { // a single moment says nothing without what came before it
		view.From -= reach / 2
	}
	margin := max((view.To-view.From)/5, (narrowest-(view.To-view.From))/2)
	t.View = Span{view.From - margin, view.To + margin}
}

// lastRestart returns when the last fault that took one of some members down before a moment began, and when it was healed by then.
func (r *Run) lastRestart(members []history.NodeID, before time.Duration) []time.Duration {
	for _, f := range slices.Backward(r.faultsUntil(before)) {
		if f.Does(history.Kills) && slices.ContainsFunc(f.Nodes, func(n history.NodeID) bool { return slices.Contains(members, n) }) {
			return []time.Duration{verdict.FaultBegin(*f), min(before, verdict.FaultEnd(*f))}
		}
	}
	return nil
}

// focus decides what a timeline keeps if there is too much of something: that which is closest to the decisive moment or to a step.
type focus struct {
	moments []time.Duration // since the run's epoch; the decisive one comes first
	gaps    []string
}

func newFocus(start time.Duration, t *Timeline, story Story) *focus {
	f := &focus{moments: []time.Duration{start + t.Decisive.From + (t.Decisive.To-t.Decisive.From)/2}}
	for _, s := range story.Steps {
		f.moments = append(f.moments, start+s.At)
	}
	return f
}

// stepFactor is how much more is kept around the decisive moment than around a step.
const stepFactor = 4

func (f *focus) distance(s Span) time.Duration {
	from := func(at time.Duration) time.Duration { return max(0, s.From-at, at-s.To) }
	least := from(f.moments[0])
	for _, at := range f.moments[1:] {
		least = min(least, stepFactor*from(at))
	}
	return least
}

// nearest returns at most some of the items, in their order. If it leaves any out, it notes that. what names them.
func nearest[T any](f *focus, what string, items []T, most int, when func(*T) Span) []T {
	if len(items) <= most {
		return items
	}
	if gap := "The run has too many " + what + " to show all. Those closest to the steps are shown."; !slices.Contains(f.gaps, gap) {
		f.gaps = append(f.gaps, gap)
	}
	return pick.Lowest(items, most, func(i int) time.Duration { return f.distance(when(&items[i])) })
}

// Limits for all members' lanes together.
const (
	mostLines  = 900
	mostFaults = 300
	mostRoles  = 900
)

// share is a member's part of a limit.
func (r *Run) share(limit int) int { return limit / max(1, len(r.h.Meta.Nodes)) }

func (r *Run) logMarks(node history.NodeID, f *focus) (marks []Mark) {
	lines := nearest(f, "log lines", r.logs[node], r.share(mostLines), func(l *line) Span { return Span{l.at, l.at} })
	for _, l := range lines {
		m := Mark{At: l.at - r.start, Kind: "log", Quote: l.text()}
		if l.alarming() {
			m.Kind = "warning"
		} else if l.aboutSnapshot() {
			m.Kind = "snapshot"
		}
		marks = append(marks, m)
	}
	return marks
}

// mostStacks is how many stacks of a member are marked.
const mostStacks = 20

func (y *Symptom) causeMarks(node history.NodeID) (marks []Mark) {
	for _, s := range y.stacks() {
		if s.Member == string(node) && len(marks) < mostStacks {
			marks = append(marks, Mark{At: s.At, Kind: "cause", Says: s.sentence()})
		}
	}
	return marks
}

func (r *Run) faultBars(node history.NodeID, f *focus) (bars []Bar) {
	when := func(fault **history.Fault) Span {
		return Span{(*fault).Start, min(r.end, verdict.FaultEnd(**fault))}
	}
	own := slices.DeleteFunc(r.faultsUntil(r.end), func(fault *history.Fault) bool { return len(fault.Nodes) > 0 && !slices.Contains(fault.Nodes, node) })
	own = nearest(f, "faults", own, r.share(mostFaults), when)
	for _, fault := range own {
		s := when(&fault)
		bar := Bar{Span: r.span(s.From, s.To), Kind: "fault", Label: name(fault), Says: strike(fault), Quote: clip(fault.Step, quoteLength)}
		if fault.Beside {
			bar.Kind = "routine"
		}
		bars = append(bars, bar)
	}
	return bars
}

// opsDrawn is how many operations a timeline has.
const opsDrawn = 6

// drawClients adds a lane for each client that has sent one of the symptom's operations, and one for its watch.
func (r *Run) drawClients(t *Timeline, y *Symptom) {
	lane := func(name string) int {
		i := slices.IndexFunc(t.Lanes, func(l Lane) bool { return l.Name == name })
		if i < 0 {
			i, t.Lanes = len(t.Lanes), append(t.Lanes, Lane{Name: name})
		}
		return i
	}
	arrow := func(at time.Duration, from, to int, kind, label string) {
		if from >= 0 && to >= 0 {
			t.Arrows = append(t.Arrows, Arrow{Span: r.span(at, at), Source: from, Target: to, Kind: kind, Label: label})
		}
	}
	if w := r.watchOf(y); w != nil {
		i, member, label := lane(fmt.Sprint("watch ", w.ID)), slices.Index(r.h.Meta.Nodes, w.Node), fmt.Sprint("watch ", w.ID)
		t.Lanes[i].Bars = []Bar{{Span: r.span(w.Opened, cmp.Or(w.Closed, r.end)), Kind: "accused", Label: label, Says: opening(w), Quote: clip(request(w), quoteLength)}}
		arrow(w.Opened, i, member, "request", label)
		if y.Finding.At != verdict.Forever && slices.ContainsFunc(w.Responses, func(x history.WatchResponse) bool { return x.At == y.Finding.At }) {
			arrow(y.Finding.At, member, i, "accused", label)
		}
	}
	for _, op := range y.foremost(opsDrawn) {
		i, member, label := lane(fmt.Sprint("client ", op.Process)), slices.Index(r.h.Meta.Nodes, op.Answerer()), fmt.Sprint("op ", op.ID)
		kind := "request"
		if y.Finding.Accuses(&op.Op) {
			kind = "accused"
		}
		t.Lanes[i].Bars = append(t.Lanes[i].Bars, Bar{Span: r.span(op.Call, op.Return), Kind: kind, Label: label, Says: op.sentence(), Quote: op.quote()})
		arrow(op.Call, i, member, "request", label)
		if op.Result.Outcome == history.OK {
			arrow(op.Return, member, i, kind, label)
		}
	}
}
