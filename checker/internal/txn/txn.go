package txn

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
)

// Report is what was found.
type Report struct {
	Txns, Keys, Edges int
	Anomalies         []Anomaly      // at most PerName of each name, the gravest first
	Counts            map[string]int // all of them, by name
	Level             string         // the strongest isolation level that still holds
	Limits            []string       // what was not looked at, and why
}

// PerName bounds the anomalies kept of each name; the others are counted.
const PerName = 2

// Anomaly is something that no strictly serializable store can have shown.
type Anomaly struct {
	Name  string
	Why   string   // one sentence
	Ops   []int    // places in the history, each once
	Steps []string // of a cycle: its transactions, and why each comes before the next
	SVG   []byte   // of a cycle
}

// levelNames are the isolation levels, the strongest first.
var levelNames = []string{"strict-serializable", "strong-session-serializable", "serializable", "snapshot-isolation", "read-committed", "read-uncommitted", "none"}

// levels are the strongest isolation levels that allow each anomaly, as places in levelNames (Adya 1999, and Elle's hierarchy).
var levels = map[string]int{
	broken.G2Item:  3,
	broken.GSingle: 4, broken.GNonadjacent: 4, broken.LostUpdate: 4, broken.Internal: 4, broken.FutureRead: 4,
	broken.G1a: 5, broken.G1b: 5, broken.G1c: 5, broken.DuplicateElements: 5, broken.GarbageRead: 5,
	broken.G0: 6, broken.DirtyUpdate: 6, broken.IncompatibleOrder: 6,
}

func level(name string) int {
	switch {
	case strings.HasSuffix(name, "-realtime"):
		return 1
	case strings.HasSuffix(name, "-process"):
		return 2
	}
	return levels[name]
}

// CheckStream judges the transactions of a history: every operation on keys that begin with "append/" or "list/" (lists:
// elements with spaces between them, put as a whole or appended) or "wr/" (registers).
// The history needn't fit in memory: it keeps the values of the keys that are judged, and a few numbers for each of their transactions,
// reads, and writes. The time limit doesn't include reading.
func CheckStream(ctx context.Context, s *history.Stream, limit time.Duration) (Report, error) {
	c, err := read(ctx, s)
	if err != nil {
		return Report{}, err
	}
	ctx, cancel := verdict.WatchTime(ctx, limit)
	defer cancel()
	c.settle()
	c.direct()
	g := c.graph()
	c.cycles(ctx, g)
	if ctx.Err() != nil {
		c.limit(context.Cause(ctx).Error())
	}
	worst := 0
	for name := range c.report.Counts {
		worst = max(worst, level(name))
	}
	c.report.Keys, c.report.Edges, c.report.Level = len(c.keys), len(g.edges), levelNames[worst]
	slices.SortStableFunc(c.report.Anomalies, func(a, b Anomaly) int { return level(b.Name) - level(a.Name) })
	return c.report, nil
}

// limit says once that something was left out.
func (c *check) limit(why string) {
	c.report.Limits = distinct.Append(c.report.Limits, why)
}

// found records an anomaly.
func (c *check) found(a Anomaly) {
	c.report.Counts[a.Name]++
	if c.report.Counts[a.Name] <= PerName {
		for i, txn := range a.Ops {
			a.Ops[i] = c.txns[txn].place
		}
		c.report.Anomalies = append(c.report.Anomalies, a)
	}
}
