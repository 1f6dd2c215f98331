package monitor

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/reporting/progress"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// earlyCheck is the observer that finds violations during a run: those of the certification, and members that end unexpectedly. It stops
// the load if the scenario asks for that.
type earlyCheck struct {
	scenario *scenarios.Scenario
	progress progress.Display
	online   *online // nil = the run is not certified while it goes on

	reported checker.Certified
	exited   map[history.NodeID]bool
	crashed  map[history.NodeID]bool // those of them that no fault explains
	breaking map[int]history.Fault   // the faults that may make processes end by themselves, by ID
	foundAt  time.Duration           // of the first violation; 0 = there is none
}

func newEarlyCheck(s *scenarios.Scenario, p progress.Display, o *online) *earlyCheck {
	return &earlyCheck{
		scenario: s, progress: p, online: o,
		exited: map[history.NodeID]bool{}, crashed: map[history.NodeID]bool{}, breaking: map[int]history.Fault{},
	}
}

func (e *earlyCheck) observe(b batch) error {
	e.online.offer(b.records, b.through)
	if checks := e.scenario.Checks; len(checks) == 0 || slices.Contains(checks, "crashes") {
		e.findCrashes(b)
	}
	return e.review(b)
}

// findCrashes reports members that ended without a fault that explains it. Whether the machine is to blame only shows after the run.
func (e *earlyCheck) findCrashes(b batch) {
	for _, r := range b.records {
		switch {
		case r.Fault != nil && (r.Fault.EndsProcesses() || r.Fault.Does(history.Writes)):
			e.breaking[r.Fault.ID] = *r.Fault
		case r.Status != nil && b.meta.FinalEnd > 0 && r.Status.At > b.meta.FinalEnd: // asking stuck members for their stacks may end them
		case r.Status != nil:
			node, exited := r.Status.Node, r.Status.State == "exited"
			if exited && !e.exited[node] && !e.explains(r.Status) {
				e.found(b, fmt.Sprintf("%s ended unexpectedly", node))
				if !b.meta.Simulated || !e.hadBrokenDisk(node) { // waiting in simulated time is cheap, so a doubtful crash gets its time
					e.crashed[node] = true
				}
			}
			if !exited {
				delete(e.crashed, node)
			}
			e.exited[node] = exited
		}
	}
}

// explains reports whether a fault may have made a member exit. In a storm, several such faults can be active at once.
func (e *earlyCheck) explains(exit *history.Status) bool {
	for _, f := range e.breaking {
		if f.Ends(exit.Node, exit.At) || f.Commands(exit.Node, exit.At) {
			return true
		}
	}
	return false
}

// hadBrokenDisk reports whether a fault has ever broken a member's disk, which may excuse a crash long afterwards.
func (e *earlyCheck) hadBrokenDisk(node history.NodeID) bool {
	for _, f := range e.breaking {
		if f.Does(history.BreaksDisk) && slices.Contains(f.Nodes, node) {
			return true
		}
	}
	return false
}

// review reports what the certification has found since the last time. It stops the load when the time to go on after a violation is over.
func (e *earlyCheck) review(b batch) error {
	if e.online != nil {
		was, c := e.reported, e.online.now()
		e.reported = c
		if c.Findings > 0 && was.Findings == 0 {
			e.found(b, "violation: "+c.First[0])
		}
		switch {
		case c.Stopped == "" || was.Stopped != "":
		case c.Revision > 1:
			e.progress.Event(b.now-b.meta.LoadStart, fmt.Sprintf("online checking stopped at revision %d: %s", c.Revision, c.Stopped))
		case was.Ops > 0 || e.scenario.Abort.On != "":
			e.progress.Event(b.now-b.meta.LoadStart, "online checking stopped: "+c.Stopped)
		}
	}
	if rule := e.scenario.Abort; rule.On == scenarios.Violation && e.foundAt > 0 && b.now >= e.foundAt+rule.Grace {
		return &abort{because: "the violation"}
	}
	if certain := e.reported.Findings > 0 || len(e.crashed) > 0; certain && e.inOvertime(b) {
		return &abort{because: "the violation"}
	}
	return nil
}

// inOvertime reports whether a load has gone on well beyond its planned end. That only serves to come to a verdict, and it can
// take minutes if faults wait for a member that has crashed.
func (e *earlyCheck) inOvertime(b batch) bool {
	const graceTempos = 3
	s, m := e.scenario, &b.meta
	mayGoOn := s.Faults.Overtime > 0 || s.Faults.HasStorm()
	if !mayGoOn || m.LoadStart == 0 || m.LoadEnd > 0 {
		return false
	}
	return b.now >= m.LoadStart+s.Load.Duration+graceTempos*history.Tempo(m.ElectionTimeout)
}

func (e *earlyCheck) found(b batch, finding string) {
	e.progress.Event(b.now-b.meta.LoadStart, verdict.ClipLine(finding, 300))
	e.foundAt = cmp.Or(e.foundAt, b.now)
}
