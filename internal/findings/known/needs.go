package known

import (
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// Need is something that must have happened in a run for a bug to show.
type Need struct {
	Text string // completes "that bug needs"
	Had  func(*history.History, *verdict.Finding) bool
}

var (
	oneMember      = &Need{"a cluster of one member", func(h *history.History, _ *verdict.Finding) bool { return len(h.Meta.Nodes) == 1 }}
	severalMembers = &Need{"several members", func(h *history.History, _ *verdict.Finding) bool { return len(h.Meta.Nodes) > 1 }}

	crash           = faulted("a crash", does(history.Kills, history.BreaksDisk, history.Starves))
	slowMember      = faulted("a slow member", heldUp)
	defragmentation = &Need{"a defragmentation", func(h *history.History, _ *verdict.Finding) bool {
		return fault(h, func(f *history.Fault) bool { return f.Does(history.Defragments) }) ||
			request(h, func(r *history.Request) bool { return r.Kind == history.Inspect && r.Value == "defragment" })
	}}

	// A member that falls far behind gets a snapshot while it is running.
	leftBehind = &Need{"a member that falls behind", func(h *history.History, _ *verdict.Finding) bool {
		return len(h.Meta.Nodes) > 1 && (fault(h, heldUp) || fault(h, does(history.CutsLinks, history.Kills, history.Removes)))
	}}
	powerLoss = &Need{"a power loss", func(h *history.History, f *verdict.Finding) bool {
		return f.Check == "power-cuts" || struck(h, f, func(f *history.Fault) bool { return f.Does(history.CutsPower) })
	}}

	removal = &Need{"a member that was removed", func(h *history.History, f *verdict.Finding) bool { return struck(h, f, does(history.Removes)) }}

	// The member of these findings is the former leader. One whose disk has stalled notices that, and one that was suspended doesn't.
	stuckLeader  = &Need{"a leader that was held up", func(h *history.History, f *verdict.Finding) bool { return struck(h, f, heldUp) }}
	pausedLeader = &Need{"a leader that was paused", func(h *history.History, f *verdict.Finding) bool { return struck(h, f, suspends) }}

	compaction = &Need{"a compaction", func(h *history.History, _ *verdict.Finding) bool {
		return fault(h, does(history.Compacts)) || request(h, compacts) || slices.ContainsFunc(h.Meta.Settings, compactsByItself)
	}}
	users                    = requested("requests of users", byUser)
	transactionThatMayDivide = requested("a writing transaction with a read that a member can refuse", mayDivide)
	transactionThatReplaces  = requested("a transaction that deletes a key and puts it again", replaces)
)

func all(needs ...*Need) *Need {
	var texts []string
	for _, n := range needs {
		texts = append(texts, n.Text)
	}
	return &Need{strings.Join(texts, " and "), func(h *history.History, f *verdict.Finding) bool {
		return !slices.ContainsFunc(needs, func(n *Need) bool { return !n.Had(h, f) })
	}}
}

func faulted(text string, fits func(*history.Fault) bool) *Need {
	return &Need{text, func(h *history.History, _ *verdict.Finding) bool { return fault(h, fits) }}
}

func requested(text string, is func(*history.Request) bool) *Need {
	return &Need{text, func(h *history.History, _ *verdict.Finding) bool { return request(h, is) }}
}

func fault(h *history.History, fits func(*history.Fault) bool) bool {
	return slices.ContainsFunc(h.Faults, func(f history.Fault) bool { return fits(&f) })
}

// struck reports whether a fault that fits had struck the member of a finding by then.
func struck(h *history.History, found *verdict.Finding, fits func(*history.Fault) bool) bool {
	return fault(h, func(f *history.Fault) bool {
		return f.Start <= found.At && slices.Contains(f.Nodes, found.Node) && fits(f)
	})
}

func does(effects ...history.Effect) func(*history.Fault) bool {
	return func(f *history.Fault) bool { return f.MayDo(effects...) }
}

func heldUp(f *history.Fault) bool {
	return f.MayDo(history.Freezes, history.Slows, history.StallsDisk)
}

// compactsByItself reports whether a server's setting turns on automatic compactions.
func compactsByItself(setting string) bool {
	retention, is := strings.CutPrefix(setting, "--auto-compaction-retention=")
	return is && retention != "0"
}

// suspends reports whether a fault stops a whole process, for a long time or again and again.
func suspends(f *history.Fault) bool { return f.Does(history.Freezes, history.Stutters) }
