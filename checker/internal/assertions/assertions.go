package assertions

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// Check checks that no assertion of a member has failed. It lists the goals that no member has reached, which says something about the test
// and nothing about the store.
func Check(_ context.Context, h *history.History, lim verdict.Limits) verdict.Result {
	f := check.NewFindings("assertions", h, lim)
	if lim.NoEvidence {
		return f.Done(0, "", "the members' logs are not used")
	}
	known := map[string]bool{}
	var extent, muted []string
	for _, e := range h.Evidence {
		for _, a := range e.Assertions {
			if a.Goal() || a.MustRun {
				f.Filed.Goals = verdict.AddGoal(f.Filed.Goals, verdict.Goal{Message: a.Message, Place: a.Place(), Reached: a.Held || a.Failed})
			}
			switch {
			case a.Kind == history.AssertUnread:
				f.Doubt("unread-assertions", "not all assertion reports from %s were read: %s", e.Node, a.Message)
				continue
			case a.Failed:
				counted := f.Failures
				if fileFailure(f, e.Node, a); f.Failures == counted {
					muted = append(muted, fmt.Sprintf("%q on %s", a.Message, e.Node))
				}
			}
			known[a.Message] = true
		}
	}
	if missed := verdict.MissedGoals(f.Filed.Goals); len(missed) > 0 {
		extent = append(extent, fmt.Sprintf("%d of %d goals were never reached: %s", len(missed), len(f.Filed.Goals), verdict.ClipText(strings.Join(missed, ", "), 400)))
		for _, goal := range missed {
			f.Note("never reached: %s", goal)
		}
	}
	if len(muted) > 0 { // the SDK only reports the first failure in each process
		unseen := "not checked from an excused failure until the member's next start: " + verdict.ClipText(strings.Join(slices.Compact(muted), ", "), 400)
		extent = append(extent, unseen)
		f.Note("%s", unseen)
	}
	f.Filed.Extent = strings.Join(extent, "; ")
	return f.Done(len(known), fmt.Sprintf("no failures among the server's %s", verdict.Count(len(known), "assertion")), "no member reported an assertion")
}

// fileFailure files a failure as the member's last words would be: its message identifies the bug, and anything that follows may be a
// consequence. The line isn't part of the signature, because it changes with every release.
func fileFailure(f *check.Findings, node history.NodeID, a history.Assertion) {
	h, found := f.History, verdict.OfMember(broken.Failed, node, a.At).Since(a.From)
	found.Crash = &verdict.Crash{Message: a.Message, Signature: fmt.Sprintf("%s (%s)", a.Message, path.Base(a.File))}
	if a.Function != "" {
		found.Crash.Frames = []string{a.Function}
	}
	found.Log = slices.DeleteFunc([]string{a.Kind + ": " + a.Message, fmt.Sprintf("%s:%d", a.File, a.Line), a.Details}, func(s string) bool { return s == "" })
	why := fmt.Sprintf("the assertion %q at %s failed on %s between %s and %s", a.Message, a.Place(), node, h.When(a.From), h.When(a.At))
	f.Fail(found, why, nil).Show(check.LinesTable("the report of "+string(node), found.Log)).During(h, a.From, a.At)
}
