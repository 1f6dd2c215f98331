package fit

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// needs are the requests that a client program must support to send a scenario's load, and more, each once. They don't include the
// optional operations that UsualMix would leave out.
func needs(s *scenarios.Scenario, more ...history.Kind) ([]history.Kind, error) {
	lines, err := history.ParseLines(s.Load.Requests)
	if err != nil {
		return nil, fmt.Errorf("load.requests: %w", err)
	}
	more = append(more, KindsOf(lines)...)
	s, _ = UsualMix(s, nil)
	for _, name := range Running(s.Load) {
		w, err := workloads.Find(name)
		if err != nil {
			return nil, err
		}
		more = append(more, sendsOf(s, w)...)
	}
	slices.Sort(more)
	return slices.Compact(more), nil
}

// sendsOf returns the kinds of requests that one of a scenario's workloads sends.
func sendsOf(s *scenarios.Scenario, w workloads.Workload) []history.Kind {
	kinds := w.Sends(w.PartOf(s.Load.Mix))
	if ExistingKeys(s) == "" {
		kinds = append(kinds, w.Preload...)
	}
	for _, change := range MixChanges(s.Load, w) {
		kinds = append(kinds, w.Sends(change.Mix)...)
	}
	return kinds
}

// Running returns the workloads that generate requests. Beside a list, they only say where it came from.
func Running(l scenarios.Load) []string {
	if len(l.Requests)+len(l.Program) > 0 {
		return nil
	}
	return l.Workloads
}

// KindsOf returns the kind of each request of a list that goes to a client.
func KindsOf(lines []history.Line) (kinds []history.Kind) {
	for _, l := range lines {
		if l.Watch == nil && l.Request.Kind != history.Pause {
			kinds = append(kinds, l.Request.Kind)
		}
	}
	return kinds
}

// OpensWatch reports whether a line of a list opens a watch.
func OpensWatch(l history.Line) bool { return l.Watch != nil }

// ExistingKeys returns the prefix or the one key that a scenario reads instead of writing keys of its own, or "".
func ExistingKeys(s *scenarios.Scenario) string { return cmp.Or(s.Load.Keys.Prefix, s.Load.Keys.Key) }

// MixChanges returns the changes of the mix that concern a workload.
func MixChanges(l scenarios.Load, w workloads.Workload) (changes []workloads.MixChange) {
	for _, change := range l.Mixes {
		if part := w.PartOf(change.Mix); part != nil {
			changes = append(changes, workloads.MixChange{At: change.T, Mix: part})
		}
	}
	return changes
}
