package summary

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/machine/valuetrace"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// addFacts gives each counterexample what the trace of the run's values says about it.
func (s *Summary) addFacts(opts Options) {
	if len(s.Counterexamples) == 0 || opts.Values == nil {
		return
	}
	trace := opts.Values()
	if trace == nil {
		return
	}
	for i := range s.Counterexamples {
		c := &s.Counterexamples[i]
		answer, missed := c.missedWrite()
		if missed != nil && missed.value != "" {
			c.Facts = (&valueFacts{s, trace, missed, answer}).sentences()
		}
		exposed := Span{To: c.Finding.At} // a power loss can't drop what wasn't written yet
		if missed != nil {
			exposed.From = missed.Call
		} else if len(c.Ops) > 0 {
			exposed.From = c.Ops[0].Call
		}
		c.Facts = append(c.Facts, s.powerLossFacts(trace, exposed)...)
	}
}

// FactsAbout returns the facts of the counterexample that proves a symptom best. If that has none, as for a lost deletion, it introduces
// another counterexample of the symptom, and returns its facts.
func (s *Summary) FactsAbout(seen *symptom.Symptom) []string {
	sightings := seen.Sightings
	if seen.Lead != nil {
		sightings = slices.Insert(slices.Clone(sightings), 0, *seen.Lead)
	}
	for _, sighting := range sightings {
		for _, c := range s.Counterexamples {
			if c.Check != sighting.Check || c.Name != sighting.Name || len(c.Facts) == 0 {
				continue
			}
			if sighting.Why == sightings[0].Why {
				return c.Facts
			}
			return slices.Concat([]string{fmt.Sprintf("In another counterexample, %s.", sighting.Why)}, c.Facts)
		}
	}
	return nil
}

// write is an acknowledged operation with a value that it has written.
type write struct {
	*history.Op
	value string // as valuetrace.Name has it; "" = it can't be traced
}

// missedWrite returns the accused operation, and the last write of its key that it should have seen, or nil.
func (c *Counterexample) missedWrite() (answer *history.Op, missed *write) {
	i := slices.IndexFunc(c.Ops, c.Accused)
	if i < 0 {
		return nil, nil
	}
	answer = &c.Ops[i]
	for i := range c.Ops {
		op := &c.Ops[i]
		if op.Result.Outcome != history.OK || op.Return >= answer.Call || missed != nil && op.Call < missed.Call {
			continue
		}
		for req, res := range model.Done(&op.Request, &op.Result) {
			wrote := req.Kind.SetsValue() && (req.Kind != history.CAS || res.Succeeded)
			if (wrote || req.Kind == history.Delete) && slices.Contains(c.Finding.Keys, req.Key) {
				missed = &write{op, valuetrace.Name(req.Value)}
			}
		}
	}
	if missed == nil || missed.value != "" && saw(answer, missed.value) {
		return nil, nil
	}
	return answer, missed
}

// saw reports whether an answer has a value.
func saw(op *history.Op, value string) bool {
	for _, res := range model.Done(&op.Request, &op.Result) {
		if slices.ContainsFunc(res.KVs, func(kv history.KV) bool { return valuetrace.Name(kv.Value) == value }) {
			return true
		}
	}
	return false
}

// valueFacts says where the value of a write was, when it was acknowledged and when an answer lacked it.
type valueFacts struct {
	*Summary
	trace  *valuetrace.Trace
	missed *write
	answer *history.Op
}

func (f *valueFacts) sentences() (all []string) {
	t := f.trace
	switch {
	case t.Values[f.missed.value] == nil || t.Until > 0 && t.Until < f.answer.Return:
		return []string{"The run had too many values or too much traffic to trace this value."}
	case !t.Messages.Observed && !t.Files.Observed:
		return nil
	}
	if t.Messages.Readable || t.Files.Readable {
		var states []string
		for _, node := range f.Meta.Nodes {
			states = append(states, fmt.Sprintf("%s %s", node, f.stateOf(node, f.missed.Return)))
		}
		all = append(all, fmt.Sprintf("When op %d was acknowledged: %s.", f.missed.ID, strings.Join(states, "; ")))
		all = append(all, f.atAnswer()...)
	}
	for _, m := range []struct {
		valuetrace.Medium
		name string
	}{{t.Messages, "messages"}, {t.Files, "files"}} {
		if m.Observed && !m.Readable {
			all = append(all, fmt.Sprintf("The store's encoding hides values in its %s; they may be compressed or encrypted.", m.name))
		}
	}
	if !t.Files.Observed {
		all = append(all, "Writes and syncs are only observed in runs with a disk fault or a power loss.")
	}
	return all
}

// stateOf says how far the value had come at a member by some time.
func (f *valueFacts) stateOf(node history.NodeID, at time.Duration) string {
	seen := cmp.Or(f.trace.Values[f.missed.value][node], &valuetrace.Sighting{})
	by := func(when time.Duration) bool { return 0 < when && when <= at }
	had := by(seen.Received) || by(seen.Sent)
	switch {
	case by(seen.Synced):
		return "had synced its value"
	case by(seen.Written):
		return "had written its value, but not synced it"
	case (had || node == f.missed.Answerer()) && f.trace.Files.Readable:
		return "had received its value, but not written it"
	case had || node == f.missed.Answerer():
		return "had received its value"
	case f.trace.Messages.Readable:
		return "hadn't received its value"
	}
	return "hadn't written its value"
}

// atAnswer says whether the member that gave the wrong answer ever had the value.
func (f *valueFacts) atAnswer() []string {
	node := f.answer.Answerer()
	if !slices.Contains(f.Meta.Nodes, node) {
		return nil
	}
	seen := cmp.Or(f.trace.Values[f.missed.value][node], &valuetrace.Sighting{})
	times := slices.DeleteFunc([]time.Duration{seen.Sent, seen.Received, seen.Written}, func(at time.Duration) bool { return at == 0 })
	subject := fmt.Sprintf("Op %d was answered by %s", f.answer.ID, node)
	switch {
	case node == f.missed.Answerer():
		return []string{fmt.Sprintf("%s, which had acknowledged op %d itself.", subject, f.missed.ID)}
	case len(times) == 0:
		return []string{subject + ", where that value was never seen."}
	case slices.Min(times) > f.answer.Return:
		return []string{fmt.Sprintf("%s, where that value was only seen later, at %s.", subject, f.When(slices.Min(times)))}
	case 0 < seen.Synced && seen.Synced <= f.answer.Return:
		return []string{fmt.Sprintf("%s, which had synced that value at %s.", subject, f.When(seen.Synced))}
	}
	return []string{fmt.Sprintf("%s, which had received that value at %s.", subject, f.When(slices.Min(times)))}
}

// powerLossFacts names the files that each member's last power loss in a span has cut.
func (s *Summary) powerLossFacts(trace *valuetrace.Trace, span Span) (all []string) {
	for _, node := range s.Meta.Nodes {
		for _, loss := range slices.Backward(trace.PowerLosses) {
			if loss.Node == node && span.From <= loss.At && loss.At <= span.To {
				all = append(all, fmt.Sprintf("At %s, a power loss dropped unsynced changes of %s on %s.", s.When(loss.At), loss.Files, node))
				break
			}
		}
	}
	return all
}
