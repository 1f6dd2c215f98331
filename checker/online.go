package checker

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// Online certifies a run while it goes on, behind what is in flight, in memory that does not grow with the run. It decides
// nothing: the checks after the run do. It is for one goroutine.
type Online struct {
	feed      *certificate.Feed
	values    *onlineValues          // for a store without revisions
	revisions bool                   // false = a client program sends the load, and its retries would look like revisions that nobody asked for
	asked     [2]map[uint64]struct{} // hashes of what the latest operations asked to put, and those before them
	end       *Certified             // another client may have written to the load's keys: nothing is certified from there on
}

// Certified is how far a run is checked, and what was found until there. If its store has no revisions, the values decide, and Revision
// is 0.
type Certified struct {
	Revision int64         `json:"revision"`
	Through  time.Duration `json:"through_ns"` // whatever had returned by then is certified
	Ops      int           `json:"ops"`
	Findings int           `json:"findings"`
	First    []string      `json:"first,omitempty"`   // the first of them, as sentences
	Stopped  string        `json:"stopped,omitempty"` // why it went no further; "" = it did not stop
}

// NewOnline returns the certification of a run that is about to begin; nil if it is not judged by the order of its
// operations.
func NewOnline(meta history.Meta, checks []string) *Online {
	if len(checks) > 0 && !slices.Contains(checks, "linearizable") {
		return nil
	}
	feed := certificate.NewFeed(meta.Judge == "linearizable")
	o := &Online{feed: feed, values: newOnlineValues(feed.Rules()), revisions: !meta.HasClientProgram(), asked: [2]map[uint64]struct{}{{}, {}}}
	o.values.describe(&meta)
	feed.Each(o.values.add)
	return o
}

// askedKept is how many puts are remembered at least. A change that an older one asked for ends the certification without a finding.
const askedKept = 1 << 15

// Add takes what was recorded since the last time, until a moment.
func (o *Online) Add(records []history.Record, until time.Duration) Certified {
	if len(o.asked[0]) > askedKept {
		clear(o.asked[1])
		o.asked[0], o.asked[1] = o.asked[1], o.asked[0]
	}
	for _, r := range records {
		if r.Meta != nil {
			o.values.describe(r.Meta)
		}
		if r.Call != nil {
			verdict.EachPut(&r.Call.Request, func(p verdict.Pair) { o.asked[0][check.PairHash(p)] = struct{}{} })
		}
		if r.Return != nil && r.Return.Result.Ambiguous() { // only the cautious reading may accuse
			r.Return = new(*r.Return)
			r.Return.Assume(history.Unknown)
		}
		o.feed.Add(r)
	}
	outcome := o.feed.Now(until)
	o.values.advance(o.values.called)
	return o.combined(outcome)
}

// Finish certifies what is left when everything was added.
func (o *Online) Finish() Certified {
	outcome := o.feed.Finish()
	o.values.advance(history.Forever)
	return o.combined(outcome)
}

// combined only goes by the values if there are no revisions. Those also cover ranges and transactions, and if they stop deciding, another
// client may have written.
func (o *Online) combined(r certificate.Outcome) Certified {
	byValues := o.values.certified()
	if !o.revisions {
		return byValues
	}
	c := o.certified(r)
	hasRevisions := c.Revision > 1 || r.Gap || o.end != nil
	if c.Stopped != "" && c.Findings == 0 && !hasRevisions {
		return byValues
	}
	return c
}

// certified returns how far the run was checked. A change that no operation asked for was made by another client, or the store made it up.
// Only the members' logs can show which, after the run. So findings count only up to there.
func (o *Online) certified(r certificate.Outcome) Certified {
	if o.end != nil {
		return *o.end
	}
	c := Certified{Revision: r.Revision, Through: o.feed.Through(), Ops: r.Replayed, Findings: r.Total, Stopped: r.Undecided}
	for i, f := range r.Findings {
		if slices.ContainsFunc(f.Changes, o.strange) {
			c.Revision, c.Findings = f.Rev-1, i
			c.Stopped = "another client may have written to the load's keys: " + f.Why
			o.end = &c
			break
		}
		c.First = append(c.First, f.String())
	}
	return c
}

// strange reports whether no operation is known to have asked for such a change. A deletion doesn't show which request it was.
func (o *Online) strange(ch model.Change) bool {
	hash := check.PairHash(verdict.Pair{Key: ch.KV.Key, Value: ch.KV.Value})
	_, lately := o.asked[0][hash]
	_, earlier := o.asked[1][hash]
	return ch.Deleted || !lately && !earlier
}

// Agree compares what was found during a run with the results for its whole history. If both checks of the order pass although there were
// findings, that is a bug of Whitewater, which Agree adds to the result. Results that are Unknown don't contradict the findings.
func (c *Certified) Agree(ctx context.Context, s *history.Stream, results []Result, lim Limits) {
	i := slices.IndexFunc(results, func(r Result) bool { return r.Checker == "linearizable" && r.Verdict == Pass })
	if c.Findings == 0 || i < 0 || s.Outline.Meta.HasClientProgram() { // the program may be to blame, and the check "client" then says so
		return
	}
	if again, err := JudgeFrom(ctx, s, []string{"revisions"}, lim, nil); err != nil || again[0].Verdict != Pass && again[0].Verdict != Skipped {
		return
	}
	results[i].Verdict, results[i].Why = Unknown, "a violation that was found during the run was not found again afterwards"
	results[i].Bug = fmt.Sprintf("%s, and yet it passed: %s", verdict.Count(c.Findings, "finding"), c.First[0])
}
