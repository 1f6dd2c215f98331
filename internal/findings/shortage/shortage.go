// Package shortage recognizes runs in which the machine ran out of a resource.
package shortage

import (
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/crash"
	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
)

// Of says what the machine ran out of, if that ended a member or a client program and no fault caused it: disk space, memory, file
// handles, or threads. Otherwise it returns "". Such a run says nothing against the store.
func Of(h *history.History) string {
	for i := range h.Evidence {
		e := &h.Evidence[i]
		for _, c := range crash.In(e) {
			if why := Behind(h, e.Node, &c); why != "" {
				return why
			}
		}
	}
	for i := range h.Meta.ClientFaults {
		if why := OfClient(&h.Meta, i); why != "" {
			return why
		}
	}
	return ""
}

// Behind says what the machine ran out of, if that caused a member's crash; otherwise it returns "". After a fault has taken a resource
// from the member, or while one may end it, its complaints are about that fault: damaged data can ask for any amount of memory.
func Behind(h *history.History, node history.NodeID, c *crash.Crash) string {
	r := missing(strings.Join(c.Log, "\n"))
	byFault := func(f history.Fault) bool {
		return f.Ends(node, c.From) || f.Does(r.effect) && f.Start <= c.At && slices.Contains(f.Nodes, node)
	}
	switch {
	case lastwords.Latent(c.Kind):
		return ""
	case c.DiskFull:
		r = diskSpace
	case r == nil || slices.ContainsFunc(h.Faults, byFault):
		return ""
	}
	return fmt.Sprintf("the machine had no %s left for %s at %s", r.name, node, h.When(c.From))
}

// OfClient says what the machine lacked, if that is the reason for one of the ClientFaults; otherwise it returns "".
func OfClient(m *history.Meta, fault int) string {
	r := missing(m.ClientFaults[fault])
	if r == nil || m.ClientFaultKind(fault) != history.ClientGone {
		return ""
	}
	return fmt.Sprintf("the machine had no %s left for the client program", r.name)
}

// Mentioned reports whether a text says that any resource was missing.
func Mentioned(text string) bool { return missing(text) != nil }

// OfMemory reports whether a text says that memory was missing.
func OfMemory(text string) bool { return missing(text) == memory }

// missing returns the resource that a text says was missing, or nil.
func missing(text string) *resource {
	text = strings.ToLower(text)
	for _, r := range resources {
		if slices.ContainsFunc(r.errors, func(words string) bool { return strings.Contains(text, words) }) {
			return r
		}
	}
	return nil
}
