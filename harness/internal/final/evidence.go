package final

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
)

// collectTimeout is the least time for reading the members' files, which may have to be copied from other machines.
const collectTimeout = 30 * time.Minute

// Collect records what the members' files show, if the plan asks for evidence. Members that are stuck are also asked what they are doing.
func Collect(ctx context.Context, run *live.Run, stuck bool) error {
	accountForSyncs(run)
	if !run.Plan.Evidence {
		return nil
	}
	defer run.Waits.For("the members' logs and files")()
	ctx, cancel := run.WithTimeout(ctx, run.AfterLoad(collectTimeout)+run.Cluster.Data.Patience())
	defer cancel()
	all, err := collect(ctx, run)
	if err != nil {
		return fmt.Errorf("collect evidence: %w", err)
	}
	if !stuck { // otherwise, the check of the recovery says what is wrong
		accountForFiles(run, all)
	}
	if stuck && ctx.Err() == nil && run.Cluster.Logs != nil {
		recordStacks(ctx, run)
	}
	return nil
}

// collect records what the members' files show, and returns the first part of each. Long logs are read only as fast as they are recorded.
func collect(ctx context.Context, run *live.Run) (all []history.Evidence, err error) {
	if run.Cluster.CollectParts != nil {
		err = run.Cluster.CollectParts(ctx, func(r history.Record) error {
			if r.Evidence != nil {
				all = append(all, *r.Evidence)
				run.Rec.AddEvidence(*r.Evidence)
			} else {
				run.Rec.AddLog(*r.Log)
			}
			run.Rec.AwaitRoom(ctx)
			return context.Cause(ctx)
		})
		return all, err
	}
	if run.Cluster.Collect == nil {
		return nil, nil
	}
	if all, err = run.Cluster.Collect(ctx); err != nil {
		return nil, err
	}
	for _, e := range all {
		run.Rec.AddEvidence(e)
	}
	return all, nil
}

// recordStacks records what the members are doing. That may end them, so it comes last.
func recordStacks(ctx context.Context, run *live.Run) {
	running := slices.DeleteFunc(run.Statuses(ctx), func(s history.Status) bool { return s.State != "running" })
	stacks := make([][]string, len(running))
	for i, s := range running {
		var err error
		if stacks[i], err = run.Cluster.Logs.Stacks(ctx, s.Node); err != nil {
			run.Log.Warn("request stack traces", "node", s.Node, "err", err)
		}
	}
	for i, s := range running {
		s.At, s.Stacks = run.Rec.Now(), unusualFirst(stacks[i], stacks)
		if len(s.Stacks) > 0 {
			run.Rec.AddStatus(s)
		}
	}
}

// What is kept of a member's goroutines: so many kinds, and so many calls of a kind that every member has.
const stackKinds, usualCalls = 40, 4

// unusualFirst orders the kinds of a member's goroutines by how few of all members have them. A stuck member's goroutines that wait where
// those of a healthy one don't then come first, and only those keep their whole stacks. A kind is a line of cluster.Logs.Stacks, such as
// "2 × select in a.f < a.g".
func unusualFirst(own []string, all [][]string) []string {
	kindOf := func(line string) string { return line[max(0, strings.Index(line, "×")):] }
	members, answered := map[string]int{}, 0
	for _, lines := range all {
		for _, line := range lines {
			members[kindOf(line)]++
		}
		answered += min(1, len(lines))
	}
	lines := slices.Clone(own)
	slices.SortStableFunc(lines, func(a, b string) int { return cmp.Compare(members[kindOf(a)], members[kindOf(b)]) })
	lines = lines[:min(len(lines), stackKinds)]
	for i, line := range lines {
		if calls := strings.Split(line, " < "); answered > 1 && members[kindOf(line)] == answered {
			lines[i] = strings.Join(calls[:min(len(calls), usualCalls)], " < ")
		}
	}
	return lines
}
