package checker

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/internal/registers"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/doubt"
)

// onlineValues checks the registers of a run that is going on, with the same code as after the run.
type onlineValues struct {
	checker *registers.Checker
	waiting map[int]*history.Op // that have returned before an earlier call did, by their numbers
	added   int
	called  time.Duration // when the last one that was added was called
	stopped string
	suspect string // what precedes a finding if the store isn't the only suspect
}

func newOnlineValues(rules certificate.Rules) *onlineValues {
	return &onlineValues{checker: registers.New(rules), waiting: map[int]*history.Op{}}
}

// describe takes the run's newest description.
func (v *onlineValues) describe(m *history.Meta) {
	if why := unjudged(m); why != "" {
		v.stop(why)
	}
	if m.HasClientProgram() {
		v.suspect = doubt.BothSuspected
	}
}

func (v *onlineValues) stop(why string) {
	if v.stopped == "" {
		v.stopped, v.waiting = why, nil
	}
}

// add takes an operation that has returned. Its number is its place in the order of calls.
func (v *onlineValues) add(op *history.Op) {
	if v.stopped != "" {
		return
	}
	v.waiting[op.ID] = op
	for next := v.waiting[v.added]; next != nil; next = v.waiting[v.added] {
		if next.Call < v.called {
			v.stop("records are out of order")
			return
		}
		delete(v.waiting, v.added)
		v.added++
		v.called = next.Call
		v.checker.Add(next)
	}
}

func (v *onlineValues) advance(until time.Duration) {
	if v.stopped == "" {
		v.checker.Advance(until)
	}
}

// onlyRegisters is why a load of other requests isn't checked.
const onlyRegisters = "without revisions, appends, transactions, leases, and ranges are only checked after the run"

// certified only reports failures that are certain. The others are left to the checks after the run.
func (v *onlineValues) certified() Certified {
	c := Certified{Through: v.called, Ops: v.checker.Steps(), Stopped: v.stopped}
	failures, failed := v.checker.Failures()
	switch passed, all := v.checker.PassedKeys(); {
	case v.checker.TooHard():
		c.Stopped = cmp.Or(c.Stopped, "too many overlapping writes can't be told apart")
	case !all && passed+failed == 0:
		c.Stopped = cmp.Or(c.Stopped, onlyRegisters)
	}
	for _, f := range failures {
		if !f.Certain {
			continue
		}
		c.Findings++
		if len(c.First) < verdict.Examples {
			c.First = append(c.First, v.suspect+sentenceOf(f))
		}
	}
	return c
}

func sentenceOf(f registers.Failure) string {
	op := f.Suspects[0]
	text := fmt.Sprintf("key %s: no ordering of the operations explains the response to %s", f.Key, op.Name())
	shown := slices.Concat(op.Result.KVs, op.Result.Prev)
	switch {
	case op.Request.Kind == history.Get && len(shown) == 0:
		return text + ", which saw no value"
	case len(shown) == 1:
		return fmt.Sprintf("%s, which saw %q", text, verdict.ClipText(shown[0].Value, verdict.ValueShown))
	}
	return text
}
