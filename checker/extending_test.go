package checker

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// The example of docs/EXTENDING.md is the function below. It finds a node that changes its identity, and accepts one that was replaced.
func TestExampleChecker(t *testing.T) {
	runCases(t, "example/identity", checkExample)
	source, err := os.ReadFile("extending_test.go")
	if err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile("../docs/EXTENDING.md")
	if err != nil {
		t.Fatal(err)
	}
	// The function has another name here, so that readers can paste the example into this package.
	example := regexp.MustCompile(`(?s)// checkIdentity .*?\n}\n`).Find(page)
	if example == nil || !strings.HasSuffix(string(source), strings.ReplaceAll(string(example), "checkIdentity", "checkExample")) {
		t.Errorf("the example in docs/EXTENDING.md differs from checkExample:\n%s", example)
	}
}

// checkExample compares the member IDs in the answers of each node.
func checkExample(_ context.Context, h *history.History, lim Limits) Result {
	f := check.NewFindings("identity", h, lim)
	last := map[history.NodeID]history.Op{}
	checked := 0
	for _, op := range h.Ops {
		if op.Result.Header.Member == 0 {
			continue
		}
		checked++
		before, ok := last[op.Node]
		last[op.Node] = op
		if !ok || before.Result.Header.Member == op.Result.Header.Member {
			continue
		}
		if !h.MayHave(history.Replaces, op.Node, before.Call, max(before.Return, op.Return)) {
			f.Fail(verdict.OfOps("two-members", op.ID, before.ID), fmt.Sprintf("%s answered as two members", op.Node), []history.Op{before, op})
		}
	}
	return f.Done(checked, "every node answered as one member", "no answer names its member")
}
