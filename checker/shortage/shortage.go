// Package shortage recognizes runs in which the machine ran out of a resource.
package shortage

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// MissingResource returns the resource that a text says was missing, or nil.
func MissingResource(text string) *resource {
	text = strings.ToLower(text)
	for _, r := range resources {
		if slices.ContainsFunc(r.errors, func(words string) bool { return strings.Contains(text, words) }) {
			return r
		}
	}
	return nil
}

// RanOutOf returns the resource that the machine lacked, by the lines that a member logged at a time, or nil. After a fault has taken
// a resource from the member, or while one may end it, such lines are about that fault: damaged data can ask for any amount of memory.
func RanOutOf(h *history.History, node history.NodeID, at time.Duration, lines ...string) *resource {
	text := strings.Join(lines, "\n")
	if strings.Contains(text, diskWasFull) {
		return diskSpace
	}
	r := MissingResource(text)
	explains := func(f history.Fault) bool {
		return f.Ends(node, at) || f.Does(r.effect) && f.Start <= at && slices.Contains(f.Nodes, node)
	}
	if r == nil || slices.ContainsFunc(h.Faults, explains) {
		return nil
	}
	return r
}

// CrashedFor is ranOutOf for a line about a crash. The reason may only show at the end of the process that follows it.
func CrashedFor(h *history.History, e *history.Evidence, c history.LogLine) *resource {
	if c.Class == "race" {
		return nil
	}
	if r := RanOutOf(h, e.Node, c.At, c.Line); r != nil {
		return r
	}
	if i := slices.IndexFunc(e.Exits, func(x history.Exit) bool { return x.At >= c.At }); i >= 0 {
		return RanOutOf(h, e.Node, e.Exits[i].At, e.Exits[i].Tail...)
	}
	return nil
}

func (r *resource) LackedBy(h *history.History, node history.NodeID, at time.Duration) string {
	return fmt.Sprintf("the machine had no %s left for %s at %s", r.name, node, h.When(at))
}

// Of says what the machine ran out of, if that ended a member or a client program and no fault caused it: disk space, memory, file
// handles, or threads. Otherwise it returns "". Such a run says nothing against the store.
func Of(h *history.History) string {
	for i := range h.Evidence {
		e := &h.Evidence[i]
		for _, x := range e.Exits {
			if r := RanOutOf(h, e.Node, x.At, x.Tail...); r != nil {
				return r.LackedBy(h, e.Node, x.At)
			}
		}
		for _, c := range e.Crashes {
			if r := CrashedFor(h, e, c); r != nil {
				return r.LackedBy(h, e.Node, c.At)
			}
		}
	}
	for _, what := range h.Meta.ClientFaults {
		if why := ClientLacked(what); why != "" {
			return why
		}
	}
	return ""
}

// ClientLacked says what the machine lacked, if that is why a client program ended or couldn't be started; otherwise it returns "".
func ClientLacked(fault string) string {
	r := MissingResource(fault)
	if r == nil || !strings.Contains(fault, clientEnded) && !strings.Contains(fault, clientNotStarted) {
		return ""
	}
	return fmt.Sprintf("the machine had no %s left for the client program", r.name)
}
