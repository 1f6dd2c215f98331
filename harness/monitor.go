package harness

import (
	"cmp"
	"errors"
	"fmt"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/reports/terminal"
)

// monitor empties the recorder once a second: what is new goes to the run's folder, and a snapshot of it to whoever
// looks on. It is the only reader of the recorder while the run goes on, and never touches the measuring path.
type monitor struct {
	rec      *history.Recorder
	keep     func([]history.Record) error
	progress terminal.Progress
	snap     terminal.Snapshot
	meta     history.Meta
	states   map[history.NodeID]history.Status
	leadless time.Duration // since when there has been no leader; 0 = there is one
	faults   map[int]string
	online   *online // nil = the run is not certified while it goes on
	reported checker.Certified
	claims   *claimWatch   // nil = a missed claim doesn't end the load
	stop     func()        // ends the load, for a missed claim
	halt     func()        // ends the load, for a reason that the run returns
	full     error         // that reason; nil = there is none
	room     func() error  // returns an error if there is too little memory for the history
	broken   history.Fault // the last one that may end processes by themselves
	crashes  bool          // a process that ends unexpectedly is a violation
	abort    func()        // ends the load, for a violation; nil = it goes on
	grace    time.Duration // for which it goes on all the same
	until    time.Duration // when abort is due; 0 = it is not
}

// monitorEvery is how often the recorder is emptied: a harness that is killed loses no more than this.
const monitorEvery = time.Second

// recentSeconds is how many seconds of throughput a snapshot shows.
const recentSeconds = 30

func newMonitor(rec *history.Recorder, plan Plan, keep func([]history.Record) error, p terminal.Progress) *monitor {
	m := &monitor{rec: rec, keep: keep, progress: p, states: map[history.NodeID]history.Status{}, faults: map[int]string{}, room: memoryLeft}
	m.snap.Length, m.snap.Offered = plan.Duration, plan.Meta.Rate
	for _, node := range plan.Meta.Nodes {
		m.snap.Nodes = append(m.snap.Nodes, terminal.Node{ID: node, Up: true})
	}
	return m
}

// run drains until done is closed, and once more then. If records can't be kept, it ends the load, but goes on draining: there may be room
// for them later.
func (m *monitor) run(done <-chan struct{}) error {
	var lost error
	tick := time.NewTicker(monitorEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			if err := m.drain(); err != nil && lost == nil {
				lost = err
				m.halt()
			}
			m.certified()
			m.endEarly()
			m.watchMemory()
		case <-m.online.news():
			m.certified()
			m.endEarly()
		case <-done:
			return errors.Join(m.full, cmp.Or(lost, m.drain()))
		}
	}
}

func (m *monitor) drain() error {
	until := m.rec.Through()
	records := m.rec.Drain()
	m.online.offer(records, until)
	m.digest(records)
	m.judgeClaims(records)
	m.progress.Show(m.snap)
	if err := m.keep(records); err != nil {
		return fmt.Errorf("write the history: %w", err)
	}
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	debug.SetGCPercent(gcPace(live[0].Value.Uint64()))
	return nil
}

// certified reports what the certification has found since the last time.
func (m *monitor) certified() {
	if m.online == nil {
		return
	}
	was, c := m.reported, m.online.now()
	m.reported = c
	if c.Findings > was.Findings && was.Findings == 0 {
		m.found("violation: " + c.First[0])
	}
	if c.Stopped != "" && was.Stopped == "" && c.Revision > 1 {
		m.progress.Event(m.rec.Now()-m.meta.LoadStart, fmt.Sprintf("certified to revision %d and no further: %s", c.Revision, c.Stopped))
	}
}

// found reports what was found during the run. The first one sets the time at which the load ends.
func (m *monitor) found(finding string) {
	now := m.rec.Now()
	m.progress.Event(now-m.meta.LoadStart, summary.Clip(finding, 300))
	if m.abort != nil && m.until == 0 {
		m.until = now + m.grace
	}
}

// endEarly ends the load if a violation was found and the time to go on after it is over.
func (m *monitor) endEarly() {
	if now := m.rec.Now(); m.until > 0 && now >= m.until {
		m.progress.Event(now-m.meta.LoadStart, "the load ends early, because of the violation")
		m.abort()
		m.abort, m.until = nil, 0
	}
}

// watchMemory ends the load when the history is about to become too large to be judged.
func (m *monitor) watchMemory() {
	if m.full != nil || m.meta.LoadEnd > 0 {
		return
	}
	if m.full = m.room(); m.full != nil {
		m.progress.Event(m.rec.Now()-m.meta.LoadStart, m.full.Error())
		m.halt()
	}
}

// judgeClaims ends the load when a claim is missed.
func (m *monitor) judgeClaims(records []history.Record) {
	if m.claims == nil || m.meta.LoadEnd > 0 {
		return
	}
	m.claims.add(records)
	now := m.rec.Now()
	if j := m.claims.missed(now); j != nil {
		m.progress.Event(now-m.meta.LoadStart, fmt.Sprintf("the load ends early, because of a missed claim: %s, measured: %s", j.Expr, j.ShowValue()))
		m.stop()
		m.claims = nil
	}
}

// digest makes the next snapshot of what has happened since the last one.
func (m *monitor) digest(records []history.Record) {
	var latencies []time.Duration
	m.snap.OK, m.snap.Fail, m.snap.Unknown = 0, 0, 0
	for _, r := range records {
		switch {
		case r.Meta != nil:
			m.meta = *r.Meta
		case r.Return != nil:
			if r.Return.Result.Outcome != history.Fail { // a refusal is not a fast answer
				latencies = append(latencies, r.Return.Return-r.Return.Due)
			}
			m.count(r.Return.Result.Outcome)
		case r.Status != nil:
			if r.Status.State == "exited" && m.states[r.Status.Node].State != "exited" && m.crashes && !m.broken.Ends(r.Status.Node, r.Status.At) {
				m.found(fmt.Sprintf("%s ended unexpectedly", r.Status.Node)) // whether the machine is to blame only shows after the run
			}
			m.states[r.Status.Node] = *r.Status
		case r.Fault != nil:
			m.fault(*r.Fault)
			if r.Fault.EndsProcesses() {
				m.broken = *r.Fault
			}
		}
	}
	m.snap.P50, m.snap.P99 = quantile(latencies, .5), quantile(latencies, .99)
	m.snap.Recent = append(m.snap.Recent, m.snap.OK)
	m.snap.Recent = m.snap.Recent[max(0, len(m.snap.Recent)-recentSeconds):]
	m.snap.At, m.snap.Stage = m.rec.Now()-m.meta.LoadStart, m.stage()
	m.members()
	if c := m.reported; c.Revision > 1 && c.Stopped == "" {
		m.snap.Certified, m.snap.Behind, m.snap.Violations = c.Revision, (m.rec.Now() - c.Through).Round(100*time.Millisecond), c.Findings
	} else {
		m.snap.Certified = 0
	}
}

func (m *monitor) count(outcome history.Outcome) {
	m.snap.Ops++
	switch outcome {
	case history.OK:
		m.snap.OK++
	case history.Fail:
		m.snap.Fail++
	default:
		m.snap.Unknown++
	}
}

// stage is the part of the run that has been reached.
func (m *monitor) stage() string {
	switch meta, now := m.meta, m.rec.Now(); {
	case meta.FinalEnd > 0:
		return "checking"
	case meta.FinalStart > 0:
		return "final reads"
	case meta.LoadEnd > 0:
		return "healing"
	case meta.LoadStart == 0:
		return "launch"
	case meta.LoadStart > now:
		return "warm-up"
	}
	return "load"
}

// fault tells of a fault's course: it is recorded when it begins, takes effect and ends.
func (m *monitor) fault(f history.Fault) {
	at := m.meta.LoadStart
	_, known := m.faults[f.ID]
	switch name := fmt.Sprintf("%s %s", f.Name, nodeList(f.Nodes)); {
	case f.End > 0:
		m.faults[f.ID] = ""
		what := "healed " + name
		if !f.TookEffect {
			what += ", which took no effect: " + f.Error
		} else if f.Error != "" {
			what = "fault " + name + ": " + f.Error
		}
		m.progress.Event(f.End-at, what)
	case !known:
		m.faults[f.ID] = fmt.Sprintf("%s (%s)", name, f.Target)
		m.progress.Event(f.Start-at, "fault "+m.faults[f.ID])
	}
	m.snap.Fault = ""
	for _, active := range m.faults {
		if active != "" {
			m.snap.Fault = active
		}
	}
}

// members puts together what the members said last: the leader is whom the highest term's members name.
func (m *monitor) members() {
	m.snap.Nodes = slices.Clone(m.snap.Nodes) // the last snapshot is still being drawn
	var leader history.NodeID
	var term uint64
	for i, node := range m.snap.Nodes {
		s, ok := m.states[node.ID]
		if !ok {
			continue
		}
		m.snap.Nodes[i].State, m.snap.Nodes[i].Up = s.State, s.Up
		if s.Up && s.Term > term {
			leader, term = s.Leader, s.Term
		} else if s.Up && s.Term == term && leader == "" {
			leader = s.Leader
		}
	}
	if leader != m.snap.Leader && leader != "" && m.snap.Leader != "" {
		m.progress.Event(m.snap.At, fmt.Sprintf("leader %s, term %d", leader, term))
	}
	now := m.rec.Now()
	switch {
	case leader != "":
		m.leadless, m.snap.Leaderless = 0, 0
	case m.leadless == 0:
		m.leadless = now
	default:
		m.snap.Leaderless = now - m.leadless
	}
	if leader != "" {
		m.snap.Leader, m.snap.Term = leader, term
	}
}

func nodeList(nodes []history.NodeID) string {
	text := ""
	for i, node := range slices.Sorted(slices.Values(nodes)) {
		if i > 0 {
			text += ","
		}
		text += string(node)
	}
	return text
}
