// Package overlap finds the rare things that have overlapped on one member: faults, unusual requests, and the member's own work on files.
package overlap

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// File has the Observed of a simulated run with overtime.
const File = "observed.json"

// Observed is what a hunt learns from a run, beside its verdict.
type Observed struct {
	Met []string `json:"met,omitempty"` // see Pair
	// Timers has the longest timer that each function of the server has set.
	Timers map[string]time.Duration `json:"timers,omitempty"`
}

// The name of a thing begins with its kind.
const Activity, Fault, Request = "activity ", "fault ", "request "

// Span is a time in which something went on at a member.
type Span struct {
	Name     string
	Node     history.NodeID
	From, To time.Duration
}

// Pair names two things that meet, in either order.
func Pair(a, b string) string { return min(a, b) + " + " + max(a, b) }

// OfRequest returns the name of a request, or "" if it is an everyday one.
func OfRequest(r *history.Request) string {
	switch {
	case r.Kind.OnKeys(), r.Kind == history.Pause, r.Kind == history.Call:
		return ""
	case r.Kind == history.Inspect:
		what, _, _ := strings.Cut(r.Value, " ")
		return Request + what
	}
	return Request + r.Kind.String()
}

// In returns the pairs that have met in a run, in order. activities are the members' work on files.
func In(h *history.History, activities []Span) []string {
	all := slices.Clone(activities)
	for i := range h.Faults {
		for _, node := range h.Faults[i].Nodes {
			if f := &h.Faults[i]; f.TookEffect {
				all = append(all, Span{Fault + f.Name, node, f.Start, f.End})
			}
		}
	}
	for i := range h.Ops {
		if op := &h.Ops[i]; OfRequest(&op.Request) != "" && !history.NotSent(op.Result.Error) {
			all = append(all, Span{OfRequest(&op.Request), op.Node, op.Call, op.Return})
		}
	}
	slices.SortStableFunc(all, func(a, b Span) int { return int(a.From - b.From) })
	met := map[string]bool{}
	var going []Span
	for _, s := range all {
		going = slices.DeleteFunc(going, func(other Span) bool { return other.To < s.From })
		for _, other := range going {
			if other.Node == s.Node && other.Name != s.Name {
				met[Pair(s.Name, other.Name)] = true
			}
		}
		going = append(going, s)
	}
	return slices.Sorted(maps.Keys(met))
}
