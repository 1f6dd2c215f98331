package latency

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// OpName is a kind's name in reports: a Get is a read, a Put is a write.
func OpName(k history.Kind) string { return k.Label() }

// OpNames are all of them, sorted.
func OpNames() (all []string) {
	for kind := range history.Kinds {
		all = append(all, kind.Label())
	}
	slices.Sort(all)
	return all
}

// Measure reads the latencies of a history's load. Of a history without times it counts the operations, no more.
func Measure(h *history.History) *Recording {
	s := h.Stream()
	m := NewMeter(s)
	_ = s.Read(context.Background(), func(p *history.Piece) error { // it is in memory
		m.Add(p)
		return nil
	})
	return m.Recording(Window{})
}

// Window is a part of the load, counted from its start. It is measured as if the load had lasted only then: what was due earlier counts
// like the warm-up. The zero value is the whole load.
type Window struct {
	From, To time.Duration
	// Member limits it to the attempts that one member got; "" = all.
	Member history.NodeID
	// Workload limits it to the operations of the workload with this name; "" = all.
	Workload string

	paced bool // it is limited to the open loops
}

// Meter measures a load while its operations pass, in memory that grows with its seconds and not with its operations.
type Meter struct {
	phaser    *history.Phaser
	parts     map[Window]*part
	all       []*part          // the same
	members   []history.NodeID // that have a part each
	workloads []string         // the same
	waiting   []timing         // operations whose phases aren't known yet
	packer    *packer
	joiner    Joiner
	start     time.Duration
	running   bool // the end of the load isn't known
}

// timing is what a measurement needs of an operation.
type timing struct {
	due, call, ret time.Duration
	node           history.NodeID
	class          class
	outcome        history.Outcome
	stage          history.Stage
	workload       history.WorkloadNumber
	earlier        bool // it is an attempt before the operation's last one, and only counts for its member
}

// class is what a selector needs to know about an operation.
type class struct {
	kind       history.Kind
	conflicted bool
}

// NewMeter returns a meter for a history's whole load, and for some parts of it. It also measures each member's and each workload's share of the
// load, but only in total unless that is one of the windows.
func NewMeter(s *history.Stream, windows ...Window) *Meter {
	m := newMeter(s.Outline, s.Outline.End(), windows)
	for _, p := range m.all {
		p.fit(s.Ops)
	}
	m.members = measuredMembers(&s.Outline.Meta)
	for _, node := range m.members {
		m.addTotals(Window{Member: node})
	}
	m.addWorkloads(&s.Outline.Meta)
	return m
}

// addTotals measures a share of the whole load in total, unless it is measured already.
func (m *Meter) addTotals(w Window) {
	if m.parts[w] == nil {
		m.parts[w] = m.parts[Window{}].totalsOf(w)
		m.all = append(m.all, m.parts[w])
	}
}

// NewRunningMeter returns a meter for a load that has begun and still goes on. It is told of faults by SetFaults, and read by SoFar.
func NewRunningMeter(meta history.Meta, windows ...Window) *Meter {
	m := newMeter(&history.History{Meta: meta}, meta.LoadStart+time.Duration(highest), windows)
	m.running = true
	return m
}

func newMeter(h *history.History, end time.Duration, windows []Window) *Meter {
	m := &Meter{phaser: history.NewPhaser(h.Faults, h.Meta.LoadStart, end), parts: map[Window]*part{}, packer: new(packer), start: h.Start()}
	for _, w := range append([]Window{{}}, windows...) {
		if m.parts[w] == nil {
			m.parts[w] = newPart(&h.Meta, m.start, end, w, m.packer)
		}
		if paced := w.pacedPart(); isMixed(&h.Meta) && w.Workload == "" && m.parts[paced] == nil {
			m.parts[paced] = newPart(&h.Meta, m.start, end, paced, m.packer)
		}
	}
	m.all = slices.Collect(maps.Values(m.parts))
	return m
}

// SetFaults gives a running meter all faults so far. Call it before adding the operations that returned after they changed.
func (m *Meter) SetFaults(faults []history.Fault) { m.phaser.SetFaults(faults) }

// Add measures the next piece. The order of its operations only matters within each process.
func (m *Meter) Add(piece *history.Piece) {
	before := m.phaser.Known()
	for _, op := range piece.Ops {
		m.phaser.Add(op)
	}
	m.phaser.Reach(piece.Until)
	if m.phaser.Known() != before {
		m.waiting = slices.DeleteFunc(m.waiting, m.place)
	}
	for _, op := range piece.Ops {
		if op = m.joiner.Join(op); op == nil || op.Stage != history.Load && op.Stage != history.Warmup {
			continue
		}
		t := timing{
			due: op.Due, call: op.Call, ret: op.Return, node: waitedFor(op),
			class: class{op.Request.Kind, op.Conflicted()}, outcome: op.Result.Outcome, stage: op.Stage, workload: op.Workload,
		}
		for _, p := range m.all {
			p.pace(t, op.Process)
		}
		m.placeOrKeep(t)
		for _, node := range Refusers(op) {
			t.node, t.outcome, t.class.conflicted, t.earlier = node, history.Fail, false, true
			m.placeOrKeep(t)
		}
	}
	for i := 0; m.running && i < len(m.all); i++ {
		m.all[i].fitSoFar(piece.Until)
	}
}

func (m *Meter) placeOrKeep(t timing) {
	if !m.place(t) {
		m.waiting = append(m.waiting, t)
	}
}

// place counts an operation, and reports whether it could: its phases must be known.
func (m *Meter) place(t timing) bool {
	if known := m.phaser.Known(); max(t.ret, t.due) >= known && known != history.Forever {
		return false
	}
	for _, p := range m.all {
		p.add(t, m.phaser.Phases())
	}
	return true
}

// Phases returns the phases that are known so far, and the moment before which they are. The list is valid until the next call of Add.
func (m *Meter) Phases() (phases []history.Phase, known time.Duration) {
	return m.phaser.Phases(), m.phaser.Known()
}

// Recording returns one of the meter's windows, after all that was due in it has been added. It ends that measurement.
func (m *Meter) Recording(w Window) *Recording {
	p := m.parts[w]
	if p.done == nil {
		done := p.recording(p.end, m.phaser.Phases())
		if w == (Window{}) {
			for _, node := range m.members {
				done.Members = append(done.Members, memberOf(node, m.Recording(Window{Member: node})))
			}
			for _, name := range m.workloads {
				done.Workloads = append(done.Workloads, Workload{name, m.Recording(Window{Workload: name})})
			}
		}
		if paced := w.pacedPart(); !w.paced && m.parts[paced] != nil {
			done.paced = m.Recording(paced)
		}
		*p = part{done: done}
		m.all = slices.DeleteFunc(m.all, func(other *part) bool { return other == p })
	}
	return p.done
}

// SoFar returns the first seconds of a load that still goes on. How late operations were sent, and how many ended in each phase, is of all
// that were added.
func (m *Meter) SoFar(seconds int) *Recording {
	end := m.start + time.Duration(seconds)*time.Second
	r := m.parts[Window{}].recording(end, m.phaser.Phases())
	if paced := m.parts[Window{}.pacedPart()]; paced != nil {
		r.paced = paced.recording(end, m.phaser.Phases())
	}
	return r
}
