package main

import (
	"testing"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Among several runs, too, a missed claim comes before an inconclusive one, but not before a check that is unknown.
func TestSeriesWithMissedClaim(t *testing.T) {
	run := func(check checker.Verdict, claim string) part {
		stated, err := harness.ParseClaims([]scenarios.Claim{{Expr: claim}})
		if err != nil {
			t.Fatal(err)
		}
		h := &history.History{Statuses: []history.Status{{Node: "n1", Up: true, Leader: "n1", Term: 1}}, Meta: history.Meta{Nodes: []history.NodeID{"n1"}, LoadEnd: 1e9}}
		return part{sum: reports.Summarise(h, []checker.Result{{Checker: "linearizable", Verdict: check}}, reports.Options{Claims: stated})}
	}
	missed, open, unknown := run(checker.Pass, "leader_changes == 5"), run(checker.Pass, "read.p99 < 1s"), run(checker.Unknown, "read.p99 < 1s")
	for i, test := range []struct {
		parts []part
		want  int
	}{{[]part{open}, 4}, {[]part{open, missed}, 3}, {[]part{unknown, missed}, 4}} {
		if got := (&series{parts: test.parts}).code(); got != test.want {
			t.Errorf("series %d: exit %d, want %d", i, got, test.want)
		}
	}
}
