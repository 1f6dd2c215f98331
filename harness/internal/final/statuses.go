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

// statusPatience is how long the members get to report complete statuses once they have converged.
const statusPatience = 10 * time.Second

// accountForStatuses records whether the members reported each field that the target file names, or that any status has had.
func (f *reading) accountForStatuses(ctx context.Context, converged []history.Status) {
	last := f.awaitCompleteStatuses(ctx, converged)
	for _, field := range f.Polls.Expected() {
		entry := history.Coverage{Check: field.Check, Name: "status." + field.Name, Needed: len(last)}
		for _, s := range last {
			got, polls := f.Polls.Count(s.Node, field.Name)
			throughout := field.Name != "term" || 2*got >= polls // the other fields are judged by the final state
			if field.In(&s) && throughout {
				entry.Got++
				continue
			}
			gap := fmt.Sprintf("%s reported %s in %d of %d statuses", s.Node, entry.Name, got, polls)
			if s.Problem != "" {
				problems := strings.Split(s.Problem, "; ")
				own := slices.IndexFunc(problems, func(problem string) bool { return strings.HasPrefix(problem, entry.Name) })
				gap += " (" + problems[max(0, own)] + ")"
			}
			entry.Gap = cmp.Or(entry.Gap, gap)
		}
		f.Rec.AddCoverage(entry)
	}
	hasPosition := last[0].Applied > 0 || last[0].Revision > 0
	if hasPosition && (!f.Cluster.Leaderless || level(last)) { // converge only compares positions if there is a leader
		for _, s := range last {
			f.caughtUp[s.Node] = true
		}
	}
	if last[0].Hash != "" && (!level(last) || last[0].Applied == 0) {
		f.Rec.AddCoverage(history.Coverage{Check: "hashes", Name: "final-hashes", Needed: len(last), Optional: true,
			Gap: "the final hashes weren't compared, because the members reported no common applied index"})
	}
}

// awaitCompleteStatuses returns a final status of each member, if possible with all fields. Hashes are only compared if they are in the
// history, so it waits for the polls to record them.
func (f *reading) awaitCompleteStatuses(ctx context.Context, converged []history.Status) []history.Status {
	incomplete := func(s history.Status) bool {
		return slices.ContainsFunc(f.Polls.Expected(), func(field live.StatusField) bool { return !field.In(&s) })
	}
	if !slices.ContainsFunc(converged, incomplete) && converged[0].Hash == "" {
		return converged
	}
	last := slices.Clone(converged)
	for began := f.Rec.Now(); f.Rec.Now() < began+statusPatience && f.Until(ctx, f.Rec.Now()+live.StatusEvery/4) == nil; {
		recorded := 0
		for i := range last {
			if s := f.Polls.Last(last[i].Node); s.At >= began && !incomplete(s) {
				last[i] = s
				recorded++
			}
		}
		if recorded == len(last) && level(last) {
			break
		}
	}
	return last
}

// accountForUnreadable records and returns the members that only seem not to have recovered: their statuses can't be read, but they
// answer clients.
func (f *reading) accountForUnreadable(ctx context.Context) (answering []history.NodeID) {
	keys := f.Written.All()
	if f.DialMember == nil || len(keys) == 0 {
		return nil
	}
	for _, node := range f.Cluster.Nodes {
		s := f.Polls.Last(node)
		if !slices.Contains(s.Unreadable, "status") && !slices.Contains(s.Unreadable, "leader") {
			continue
		}
		result := f.askMember(ctx, node, history.Request{Kind: history.Get, Key: cmp.Or(f.PresentKey, keys[0])})
		serves := result.Outcome == history.OK && cmp.Or(result.By, node) == node
		// Many stores leave out a leader that they don't know, so a refusal doesn't contradict that.
		refuses := f.LeaderReads && result.Outcome == history.Fail && !history.NoConnection(result.Error) && !history.NotSent(result.Error) &&
			result.Error != history.DeadlineExceeded && !slices.Equal(s.Unreadable, []string{"leader"})
		if serves || refuses {
			f.Rec.AddCoverage(history.Coverage{Check: "recovery", Name: history.CoversStatus, Node: node, Needed: 1,
				Gap: fmt.Sprintf("the status of %s can't be read, although it responds to clients (%s)", node, s.Problem)})
			answering = append(answering, node)
		}
	}
	return answering
}
