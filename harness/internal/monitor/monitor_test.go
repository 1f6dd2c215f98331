package monitor

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/room"
	"github.com/whitewater-kv/whitewater/internal/reporting/progress"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// from is an observer that gives a reason to stop from a second on.
func from(second time.Duration, reason error) observer {
	return func(b batch) error {
		if b.now < second*time.Second {
			return nil
		}
		return reason
	}
}

// The first reason ends the load, every problem is reported once, and observers get all records even so.
func TestLoadEndsWithOneCause(t *testing.T) {
	violation, full := &abort{because: "the violation"}, errors.New("the disk is full")
	tooLarge := memoryOf(room.Memory{Used: 4 * gib, Free: 3 * gib}, true)
	memory := watchRoom(func() error { return tooLarge })
	for name, test := range map[string]struct {
		observers      []observer
		loadEnd        time.Duration
		cause, problem error
	}{
		"no reason":                 {},
		"an abort":                  {observers: []observer{from(1, violation)}, cause: violation},
		"a problem after an abort":  {observers: []observer{from(2, full), from(1, violation)}, cause: violation, problem: full},
		"an abort after a problem":  {observers: []observer{from(1, full), from(2, violation)}, cause: full, problem: full},
		"a problem after the load":  {observers: []observer{from(1, full)}, loadEnd: 1, problem: full},
		"too large a history":       {observers: []observer{memory}, cause: tooLarge, problem: tooLarge},
		"no memory, after the load": {observers: []observer{memory}, loadEnd: 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			rec := history.NewRecorder(history.Meta{LoadEnd: test.loadEnd})
			statuses := 0
			count := func(b batch) error {
				for _, r := range b.records {
					if r.Status != nil {
						statuses++
					}
				}
				return nil
			}
			m := &monitor{rec: rec, progress: progress.None, observers: append(test.observers, count)}
			load, stop := context.WithCancelCause(t.Context())
			defer stop(nil)
			done := make(chan struct{})
			time.AfterFunc(13*monitorEvery/4, func() { rec.AddStatus(history.Status{Node: "n1"}) })
			time.AfterFunc(14*monitorEvery/4, func() { close(done) })
			err := m.run(load, stop, done)
			if !errors.Is(err, test.problem) || err != nil && err.Error() != test.problem.Error() {
				t.Errorf("%s: problems %q, want %v", name, err, test.problem)
			}
			if cause := context.Cause(load); cause != test.cause || statuses != 1 {
				t.Errorf("%s: cause %v, want %v; %d statuses observed", name, cause, test.cause, statuses)
			}
		})
	}
}

// A load doesn't go on in overtime for a member that has crashed and stays down. Its planned part isn't cut short.
func TestNoOvertimeAfterACrash(t *testing.T) {
	s := scenarios.Default()
	s.Load.Duration, s.Faults.Overtime = 10*time.Second, time.Minute
	for _, c := range []struct {
		name      string
		states    []string
		now       time.Duration
		simulated bool
		ends      bool
	}{
		{"in overtime", []string{"exited"}, 15 * time.Second, false, true},
		{"in the planned part", []string{"exited"}, 10 * time.Second, false, false},
		{"it runs again", []string{"exited", "running"}, 15 * time.Second, false, false},
		{"a fault has killed it", []string{"killed"}, 15 * time.Second, false, false},
		{"simulated", []string{"exited"}, 15 * time.Second, true, true},
	} {
		b := batch{now: c.now, meta: history.Meta{LoadStart: time.Second, Simulated: c.simulated}}
		for _, state := range c.states {
			b.records = append(b.records, history.Record{Status: &history.Status{Node: "n1", State: state}})
		}
		if err := newEarlyCheck(s, progress.None, nil).observe(b); (err != nil) != c.ends {
			t.Errorf("%s: %v", c.name, err)
		}
	}
}

// A run that is cut short can't pass, so a simulation goes on if the crash may still be excused.
func TestSimulatedOvertimeAfterADiskError(t *testing.T) {
	s := scenarios.Default()
	s.Load.Duration, s.Faults.Overtime = 10*time.Second, time.Minute
	broken := history.Fault{Nodes: []history.NodeID{"n1"}, End: 2 * time.Second, Effects: []history.Effect{history.BreaksDisk}}
	for node, ends := range map[history.NodeID]bool{"n1": false, "n2": true} {
		b := batch{now: 15 * time.Second, meta: history.Meta{LoadStart: time.Second, Simulated: true}}
		b.records = []history.Record{{Fault: &broken}, {Status: &history.Status{Node: node, At: 9 * time.Second, State: "exited"}}}
		if err := newEarlyCheck(s, progress.None, nil).observe(b); (err != nil) != ends {
			t.Errorf("after a crash of %s: %v", node, err)
		}
	}
}

func TestOverlappingRemovalsEachExplainAnExit(t *testing.T) {
	removal := func(id int, node history.NodeID) history.Record {
		return history.Record{Fault: &history.Fault{ID: id, Nodes: []history.NodeID{node}, Effects: []history.Effect{history.Removes}}}
	}
	for node, crashed := range map[history.NodeID]bool{"n1": false, "n2": false, "n3": true} {
		e := newEarlyCheck(scenarios.Default(), progress.None, nil)
		exit := history.Record{Status: &history.Status{Node: node, At: time.Second, State: "exited"}}
		e.findCrashes(batch{now: 2 * time.Second, records: []history.Record{removal(0, "n1"), removal(1, "n2"), exit}})
		if e.crashed[node] != crashed {
			t.Errorf("the exit of %s counts as a crash: %v, want %v", node, e.crashed[node], crashed)
		}
	}
}

// After the final reads, stuck members are asked for their stacks, which ends a Go program. That isn't a crash.
func TestExitAfterTheFinalReads(t *testing.T) {
	for at, crashed := range map[time.Duration]bool{9 * time.Second: true, 11 * time.Second: false} {
		e := newEarlyCheck(scenarios.Default(), progress.None, nil)
		exit := history.Record{Status: &history.Status{Node: "n1", At: at, State: "exited"}}
		e.findCrashes(batch{now: 12 * time.Second, meta: history.Meta{FinalEnd: 10 * time.Second}, records: []history.Record{exit}})
		if e.crashed["n1"] != crashed {
			t.Errorf("an exit at %v counts as a crash: %v, want %v", at, e.crashed["n1"], crashed)
		}
	}
}

// A certification that does not keep up ends by itself, says so, and holds up nobody.
func TestOnlineFallsBehind(t *testing.T) {
	var log bytes.Buffer
	o := &online{queue: make(chan drained, onlineQueue), found: make(chan struct{}, 1), log: slog.New(slog.NewTextHandler(&log, nil))}
	queue := o.queue
	for range onlineQueue + 2 {
		o.offer(nil, time.Second)
	}
	o.done.Go(func() { o.run(checker.NewOnline(history.Meta{}, nil), queue) })
	if c := o.finish(); c.Stopped != lateOnline || c.Findings > 0 || !strings.Contains(log.String(), "fell 16 s behind") {
		t.Errorf("%+v\n%s", c, &log)
	}
}
