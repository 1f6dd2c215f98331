package compare

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// Counted reports whether the comparison is about work that simulations have counted, and not about time.
func (c *Comparison) Counted() bool {
	return slices.ContainsFunc(slices.Concat(c.Base, c.New), func(r Run) bool { return r.Document.Work != nil })
}

// compareWork adds a row for each kind of work. The leader and the followers only get one if it shows a regression that the sum hides.
func (c *Comparison) compareWork() {
	for _, m := range work.Metrics() {
		row, measured := c.workRow(m)
		switch {
		case m.Role != work.All:
			if measured && row.Verdict == "worse" && !slices.Contains(c.named("worse"), work.Metric{Kind: m.Kind}.Name()) {
				c.Rows = append(c.Rows, row)
			}
		case measured:
			c.Rows = append(c.Rows, row)
		case len(row.Base)+len(row.New) > 0 && c.bothCounted():
			c.Warnings = append(c.Warnings, fmt.Sprintf("%s was measured on one side only", row.Metric))
		}
	}
}

// bothCounted reports whether each side has a run with counted work.
func (c *Comparison) bothCounted() bool {
	return len(having(c.Base, work.Metric{})) > 0 && len(having(c.New, work.Metric{})) > 0
}

// having returns the runs that have a metric, in the order of their seeds. Only the last run of a seed counts: a build always gives the same
// one, so any other is a repetition, or of an earlier build.
func having(runs []Run, m work.Metric) []Run {
	runs = slices.DeleteFunc(slices.Clone(runs), func(r Run) bool {
		_, known := r.Document.Work.Value(m)
		return !known
	})
	slices.Reverse(runs)
	slices.SortStableFunc(runs, func(a, b Run) int { return cmp.Compare(a.Document.Seed, b.Document.Seed) })
	return slices.CompactFunc(runs, func(a, b Run) bool { return sameSeed(a, b) && a.Document.Scenario == b.Document.Scenario })
}

func sameSeed(a, b Run) bool { return a.Document.Seed == b.Document.Seed }

// sides returns the runs by which a metric is compared. If enough seeds are on both sides, it only takes those, as pairs.
func (c *Comparison) sides(m work.Metric) (base, other []Run, paired bool) {
	base, other = having(c.Base, m), having(c.New, m)
	shared := func(runs, with []Run) []Run {
		return slices.DeleteFunc(slices.Clone(runs), func(r Run) bool {
			return !slices.ContainsFunc(with, func(w Run) bool { return sameSeed(r, w) })
		})
	}
	if a, b := shared(base, other), shared(other, base); slices.EqualFunc(a, b, sameSeed) && len(a) >= min(LeastRuns, max(len(base), len(other))) {
		return a, b, true
	}
	return base, other, false
}

// A change of less than this for each operation never counts. Otherwise, a single sync in the background would decide a load of reads.
const leastCount, leastBytes = .005, 8

func (c *Comparison) workRow(m work.Metric) (r Row, measured bool) {
	kind := work.Kinds[m.Kind]
	r = Row{Metric: m.Name(), Unit: "count", P: math.NaN(), Tolerance: c.Tolerance, counted: &m}
	least := leastCount
	if kind.Bytes {
		r.Unit, least = "bytes", leastBytes
	}
	if !c.strict {
		r.Tolerance = max(c.Tolerance, kind.Tolerance)
	}
	base, other, paired := c.sides(m)
	subject, _ := claims.ParseName(m.Name()) // all counted metrics are in the table
	values := claimedMetric(subject).values
	r.Base, r.New = values(base), values(other)
	if len(base) == 0 || len(other) == 0 {
		return r, false
	}
	r.From, r.To = work.Mean(r.Base).Mean, work.Mean(r.New).Mean
	change, limit := work.Change(r.Base, r.New, paired), max(r.Tolerance*r.From, least)
	lo, hi := change.Mean-change.Margin, change.Mean+change.Margin
	r.Change, r.Lo, r.Hi = shareOf(change.Mean, r.From), shareOf(lo, r.From), shareOf(hi, r.From)
	switch {
	case min(len(base), len(other)) < LeastRuns:
		r.Verdict = "too few runs"
	case lo > limit && c.releases != "":
		r.Verdict, r.doubt = "undecided", c.releases
	case lo > limit:
		r.Verdict = "worse"
	case hi < -limit:
		r.Verdict = "better"
	case hi <= limit:
		r.Verdict = "same"
	default:
		r.Verdict = "undecided"
	}
	return r, true
}

// concludeWork ends a comparison in which no work is worse.
func (c *Comparison) concludeWork(undecided []string) {
	few := slices.IndexFunc(c.Rows, func(r Row) bool { return r.Verdict == "too few runs" })
	c.Exit = summary.ExitUnknown
	switch {
	case few >= 0:
		c.Reason = fmt.Sprintf("each side needs %d runs with different seeds, and %s has %d and %d", LeastRuns, c.Rows[few].Metric, len(c.Rows[few].Base), len(c.Rows[few].New))
	case slices.ContainsFunc(c.Rows, func(r Row) bool { return r.doubt != "" }):
		c.Reason = fmt.Sprintf("undecided: %s, so the figures may say more about Go than about the code", c.releases)
	case len(undecided) > 0:
		c.Reason = fmt.Sprintf("undecided: %s may have grown by more than the tolerance: more runs would narrow the intervals", list(undecided))
	case !slices.ContainsFunc(c.Rows, func(r Row) bool { return r.counted != nil }):
		c.Reason = "nothing was measured on both sides"
	default:
		c.Exit, c.Reason = summary.ExitPass, "no kind of work has grown by more than its tolerance"
	}
}

// shareOf divides, and takes no change of nothing for 0.
func shareOf(change, of float64) float64 {
	if change == 0 {
		return 0
	}
	return change / of
}

// measureWork is measure for counted work.
func (c *Comparison) measureWork(j *Judged) (doubt string) {
	m, _ := work.Find(j.Metric.Name) // the parser has found it
	r, measured := c.workRow(m)
	if !measured {
		return notOnBothSides
	}
	j.From, j.To, j.Change, j.Lo, j.Hi = r.From, r.To, r.Change, r.Lo, r.Hi
	switch {
	case r.Verdict == "too few runs":
		return tooFewRuns(len(r.Base), len(r.New))
	case j.Holds(j.Lo) || j.Holds(j.Hi):
		return ""
	case c.releases == "":
		c.explain(r)
	}
	return c.releases
}

// otherReleases says which releases of Go have built the sides, or returns "" if that is the same one.
func otherReleases(base, other []Run) string {
	if a, b := ofWork(base, other, func(w *work.Counts) string { return w.Go }); a != nil {
		return fmt.Sprintf("the sides were built with different Go releases: %s vs. %s", list(a), list(b))
	}
	return ""
}

// ofWork returns the values that each side has of something, or nil if all runs that have counted work agree.
func ofWork(base, other []Run, pick func(*work.Counts) string) (a, b []string) {
	of := func(d summary.Document) string { return pick(d.Work) }
	a, b = valuesIn(having(base, work.Metric{}), of), valuesIn(having(other, work.Metric{}), of)
	if len(a) == 0 || len(b) == 0 || len(a) == 1 && slices.Equal(a, b) {
		return nil, nil
	}
	return a, b
}

// workWarnings says what makes counted runs hard to compare. Their machines and their times don't matter.
func (c *Comparison) workWarnings() (all []string) {
	if !c.bothCounted() {
		all = append(all, "only one side has counted work, which can't be compared with rates and latencies")
	}
	if c.releases != "" {
		all = append(all, c.releases)
	}
	if a, _ := ofWork(c.Base, c.New, func(w *work.Counts) string { return w.Method }); a != nil {
		all = append(all, "the sides were counted by different versions of Whitewater, which may count a little more or less")
	}
	for _, r := range slices.Concat(c.Base, c.New) {
		if r.Document.ExitCode == summary.ExitUnknown {
			return append(all, fmt.Sprintf("run %s is UNKNOWN: %s", r.Document.Run, r.Document.Reason))
		}
	}
	return all
}

// Explanation says which functions account for the change in a row.
type Explanation struct {
	Row Row
	work.Difference
}

// Title says what has changed: "work.instructions +4.1 %".
func (e Explanation) Title() string {
	return e.Row.Metric + " " + cmp.Or(e.Row.ShowChange(), "+"+e.Row.Show(e.Row.To))
}

// shownCauses is how many causes an explanation has at most, and leastShare the share of the smallest one.
const shownCauses, leastShare = 5, .03

// explain adds the explanation of a row, if both sides have profiles.
func (c *Comparison) explain(r Row) {
	base, other, paired := c.sides(*r.counted)
	before, after := profilesOf(base), profilesOf(other)
	if len(before) < len(base) || len(after) < len(other) || slices.ContainsFunc(c.Explanations, func(e Explanation) bool { return e.Row.Metric == r.Metric }) {
		return
	}
	if slices.ContainsFunc(slices.Concat(base, other), func(r Run) bool { return r.coarse }) { // what one side lacks would look new
		before, after = coarse(before), coarse(after)
	}
	e := Explanation{r, work.Explain(before, after, *r.counted, paired, r.To < r.From)}
	e.Causes = slices.DeleteFunc(e.Causes[:min(len(e.Causes), shownCauses)], func(c work.Cause) bool { return c.Share < leastShare })
	if len(e.Causes) == 0 {
		return
	}
	c.Explanations = append(c.Explanations, e)
	slices.SortStableFunc(c.Explanations, func(a, b Explanation) int {
		return cmp.Or(cmp.Compare(rank(a.Row), rank(b.Row)), cmp.Compare(math.Abs(b.Row.Change), math.Abs(a.Row.Change)))
	})
}

// rank orders the explanations. Regressions come first, and among those the waits and the syncs, which tend to bring other work with them.
func rank(r Row) int {
	switch kind := r.counted.Kind; {
	case r.To <= r.From:
		return 3
	case kind == work.SyncWaits || kind == work.RoundTrips:
		return 0
	case kind == work.Syncs:
		return 1
	}
	return 2
}

func profilesOf(runs []Run) (all []*work.Profile) {
	for _, r := range runs {
		if r.Profile != nil {
			all = append(all, r.Profile)
		}
	}
	return all
}

func coarse(profiles []*work.Profile) (all []*work.Profile) {
	for _, p := range profiles {
		all = append(all, p.Coarse())
	}
	return all
}

// Profiles returns the average work of each side, in the format of pprof; nil if a side has no profiles.
func (c *Comparison) Profiles() (base, other []byte) {
	a, b, _ := c.sides(work.Metric{})
	if before, after := profilesOf(a), profilesOf(b); len(before) > 0 && len(after) > 0 {
		return work.Average(before).Encode(), work.Average(after).Encode()
	}
	return nil, nil
}

// blame is the reason of a comparison in which some metrics are worse. It names the main cause of the first one that has an explanation.
func (c *Comparison) blame(worse []string) string {
	for _, e := range c.Explanations {
		if i := slices.Index(worse, e.Row.Metric); i >= 0 {
			text := fmt.Sprintf("worse: %s, most of all in %s", e.Title(), work.ShortName(e.Causes[0].Function))
			if rest := slices.Delete(slices.Clone(worse), i, i+1); len(rest) > 0 {
				text += "; also " + list(rest)
			}
			return text
		}
	}
	return "worse: " + list(worse)
}

// where lists the functions that account for the change of a metric, or returns "".
func (c *Comparison) where(metric string) string {
	var names []string
	for _, e := range c.Explanations {
		for _, cause := range e.Causes {
			if e.Row.Metric == metric {
				names = append(names, showShare(cause.Share)+" in "+work.ShortName(cause.Function))
			}
		}
	}
	return list(names)
}

// Describe says how a function accounts for a change: "in its calls of proto.Marshal; its code has changed".
func Describe(cause work.Cause) string {
	text := "in its own code"
	if cause.Callee != "" {
		text = "in its calls of " + work.ShortName(cause.Callee)
	}
	if cause.Changed {
		text += "; its code has changed"
	}
	return text
}

// Repeated is for a comparison that is made again after every pair of runs, until it is decided. One of so many 95 %
// intervals is bound to be wrong, so a regression then needs stronger evidence. It is called before Judge.
func (c *Comparison) Repeated() {
	for i, r := range c.Rows {
		if r.counted != nil && r.Verdict == "worse" && r.barelyWorse() {
			c.Rows[i].Verdict = "undecided"
		}
	}
	c.requireSignificance(alpha / repeatedLooks)
	c.conclude()
}

func (r Row) barelyWorse() bool {
	const wider = 1.7 // TestRepeatedLooks measures what that achieves
	return r.Change-wider*(r.Change-r.Lo) <= r.Tolerance
}
