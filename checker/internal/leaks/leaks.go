package leaks

import (
	"context"
	"fmt"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/simulation/inventory"
)

// Check reports what has grown during a run, and was still there after a quiet time.
func Check(_ context.Context, h *history.History, lim verdict.Limits) verdict.Result {
	f := check.NewFindings("leaks", h, lim)
	for _, g := range h.Meta.Growth {
		if g == nil || !inventory.Leaks(g) {
			continue
		}
		found := verdict.OfMember(broken.Leak, g.Node, h.Meta.FinalEnd).Since(h.Meta.LoadStart)
		found.Variant, found.Log = describe(g), g.Stack
		why := fmt.Sprintf("%s still had %d %s long after its last client had gone, and at most %d are expected; they accumulated during the load: %s",
			g.Node, g.Counts[len(g.Counts)-1], found.Variant, g.Calm, strings.ReplaceAll(strings.Trim(fmt.Sprint(g.Counts), "[]"), " ", ", "))
		f.Fail(found, why, nil).Show(check.LinesTable("the stack of one of them", g.Stack))
	}
	return f.Done(h.Meta.Inventoried, "nothing has kept growing on "+verdict.Count(h.Meta.Inventoried, "member"), "the run didn't look for leaks (checker.leaks), or its load ended too early")
}

func describe(g *history.Growth) string {
	switch g.What {
	case inventory.Goroutines:
		return "goroutines in " + g.Name
	case inventory.OpenFiles:
		return "descriptors of " + g.Name
	case inventory.Files:
		return "files named " + g.Name
	case inventory.Memory:
		return "bytes from " + g.Name
	}
	return g.What
}
