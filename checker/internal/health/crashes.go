package health

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/crash"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
	"github.com/whitewater-kv/whitewater/internal/findings/shortage"
	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
)

// Crashes checks that no member crashed: that its log has no panic, fatal error, uncaught exception, report of a sanitizer, data race, or
// busy loop, and that it only exited when it was asked to.
func Crashes(_ context.Context, h *history.History, lim verdict.Limits) verdict.Result {
	f := check.NewFindings("crashes", h, lim)
	if lim.NoEvidence {
		return f.Done(0, "", "the members' logs are not used")
	}
	silent := slices.DeleteFunc(slices.Clone(h.Meta.Nodes), func(node history.NodeID) bool {
		return slices.ContainsFunc(h.Evidence, func(e history.Evidence) bool { return e.Node == node })
	})
	if len(silent) > 0 && len(h.Evidence) > 0 {
		f.Doubt("missing-logs", "no logs were read from %v", silent)
	}
	var crashes []string
	for i := range h.Evidence {
		e := &h.Evidence[i]
		for _, c := range crash.In(e) {
			if leftOnRequest := judgeCleanExit(f, e, &c); leftOnRequest {
				continue
			}
			why := describeCrash(h, e.Node, &c)
			fileCrash(f, e.Node, &c, why)
			crashes = append(crashes, why)
		}
		if e.LogIncomplete {
			f.Doubt("missing-logs", "the log of %s couldn't be searched completely for crashes", e.Node)
		}
		if e.Unwatched != "" {
			f.Doubt("unwatched-server", "a crash of %s could have gone unnoticed: %s; start the server directly, or with exec", e.Node, e.Unwatched)
		}
		for _, note := range e.Notes {
			f.Note("%s: %s", e.Node, note)
		}
	}
	logs := verdict.Count(len(h.Evidence), "member")
	if h.Meta.Front != "" {
		logs = fmt.Sprintf("%d members and their proxies", len(h.Meta.Nodes))
	}
	pass := "no crashes in the logs of " + logs
	if len(crashes) > 0 {
		pass = "only excused crashes in the logs of " + logs + ": " + verdict.FirstOf(crashes[0], len(crashes))
	}
	return f.Done(len(h.Evidence), pass, "no member's log was read")
}

// shutdownTime is how long after a command a member may still be carrying out its request to shut down.
const shutdownTime = 30 * time.Second

// judgeCleanExit reports whether an exit isn't a crash, because one of the user's commands asked for it or may have.
func judgeCleanExit(f *check.Findings, e *history.Evidence, c *crash.Crash) (leftOnRequest bool) {
	h := f.History
	if c.Kind != crash.Exit || !(history.Exit{Status: c.Status}).IsClean() {
		return false
	}
	if slices.ContainsFunc(h.Faults, func(fault history.Fault) bool { return fault.Commands(e.Node, c.At) }) {
		f.Note("%s exited cleanly at %s, during your command", e.Node, h.When(c.At))
		return true
	}
	for i := range h.Faults {
		fault := &h.Faults[i]
		isSlow := c.At > fault.End && c.At < fault.End+shutdownTime && fault.Commands(e.Node, fault.End)
		if leftBefore := c.At > fault.End && h.LeftDuring(fault, e.Node); isSlow || leftBefore { // it may refuse to come back
			f.Doubt("exit-after-command", "%s exited cleanly at %s, after your command had ended; make the command wait for the exits that it causes", e.Node, h.When(c.At))
			return true
		}
	}
	return false
}

func fileCrash(f *check.Findings, node history.NodeID, c *crash.Crash, why string) {
	h, found := f.History, c.Finding(c.Kind, node)
	if why := shortage.Behind(h, node, c); why != "" {
		found = found.Pleading(excuse.MachineRanOut, why)
	}
	title := "the log of " + string(node)
	if c.Line > 0 {
		title += fmt.Sprintf(", from line %d", c.Line)
	}
	f.Fail(found, why, nil).
		Show(check.LinesTable(title, c.Log[:min(len(c.Log), verdict.TableRows)])).During(h, c.From, c.From)
}

// describeCrash returns a sentence that begins with the member and its last words.
func describeCrash(h *history.History, node history.NodeID, c *crash.Crash) string {
	verb := "crashed with"
	switch c.Kind {
	case lastwords.Panic:
		verb = "panicked with"
	case lastwords.Race, lastwords.BusyLoop, lastwords.Sanitizer:
		verb = "reported"
	case lastwords.Exception:
		verb = "lost a thread to"
	case crash.Exit:
		verb = "exited with"
	}
	when := "at " + h.When(c.At)
	switch {
	case c.At == verdict.Forever && c.From == 0: // the log has no timestamp before it
		when = "at an unknown time"
	case c.At == verdict.Forever:
		when = "at or after " + h.When(c.From)
	}
	if c.Status != "" {
		when += " (" + c.Status + ")"
	}
	return fmt.Sprintf("%s %s %s %s", node, verb, c.Quote(), when)
}
