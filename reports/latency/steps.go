package latency

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// step is what was due in the seconds that share their latencies, as files show it.
type step struct {
	second    int           // the first
	counts    []*countRow   // by second and series
	latencies []*latencyRow // by series
}

// series is one operation in one phase.
type series struct{ phase, op string }

func (s series) compare(other series) int {
	return cmp.Or(cmp.Compare(s.phase, other.phase), cmp.Compare(s.op, other.op))
}

type countRow struct {
	second int
	series
	ok, fail, unknown, unsent int64 // of what was due in the second
	answered                  int64 // successes that came in it
}

type latencyRow struct {
	series
	faces [2]packed // of all that has a latency
}

// steps gives those that aren't empty, in order; none, if the recording has no times.
func (r *Recording) steps(yield func(step) bool) {
	sent, left, sum := r.Slices, r.unsent, new(packer)
	for !r.Untimed && len(sent)+len(left) > 0 {
		first := math.MaxInt
		if len(sent) > 0 {
			first = sent[0].Second
		}
		if len(left) > 0 {
			first = min(first, left[0].second)
		}
		first -= first % r.Step
		var n, m int
		for n < len(sent) && sent[n].Second < first+r.Step {
			n++
		}
		for m < len(left) && left[m].second < first+r.Step {
			m++
		}
		if !yield(step{first, countRows(sent[:n], left[:m]), latencyRows(sent[:n], left[:m], sum)}) {
			return
		}
		sent, left = sent[n:], left[m:]
	}
}

func countRows(sent []Slice, left []unsent) []*countRow {
	rows := map[countRow]*countRow{}
	at := func(second int, phase, op string) *countRow {
		empty := countRow{second: second, series: series{phase, op}}
		if rows[empty] == nil {
			rows[empty] = new(empty)
		}
		return rows[empty]
	}
	for _, s := range sent {
		switch row := at(s.Second, s.Phase, s.Op); s.Outcome {
		case history.OK:
			row.ok += s.Count
		case history.Fail:
			row.fail = s.Count
		default:
			row.unknown = s.Count
		}
	}
	for _, u := range left {
		at(u.second, u.phase, u.op).unsent += u.count
	}
	return slices.SortedFunc(maps.Values(rows), func(a, b *countRow) int { return cmp.Or(cmp.Compare(a.second, b.second), a.compare(b.series)) })
}

func latencyRows(sent []Slice, left []unsent, sum *packer) (rows []*latencyRow) {
	var all []series
	for _, s := range sent {
		all = append(all, series{s.Phase, s.Op})
	}
	for _, u := range left {
		all = append(all, series{u.phase, u.op})
	}
	slices.SortFunc(all, series.compare)
	for _, of := range slices.Compact(all) {
		row := &latencyRow{series: of}
		for _, u := range left {
			if of == (series{u.phase, u.op}) {
				b, _ := bucketOf(u.waited)
				sum.add(b, u.count)
			}
		}
		for _, face := range Faces { // Due is the first, and has what was never sent
			for i := range sent {
				if s := &sent[i]; s.faces[face] != "" && s.Outcome != history.Fail && of == (series{s.Phase, s.Op}) {
					sum.merge(s.faces[face])
				}
			}
			row.faces[face] = sum.take()
		}
		rows = append(rows, row)
	}
	return rows
}

// Quantiles returns, for each of some rising quantiles, its value in each second of the load: of the operations of the second's step that were
// answered or given up. It is negative where there were none.
func (r *Recording) Quantiles(face Face, quantiles ...float64) [][]time.Duration {
	out := make([][]time.Duration, len(quantiles))
	for i := range out {
		out[i] = slices.Repeat([]time.Duration{-1}, len(r.Ended))
	}
	sum := new(packer)
	for i := 0; i < len(r.Slices) && len(r.Ended) > 0; {
		first := r.Slices[i].Second - r.Slices[i].Second%r.Step
		for ; i < len(r.Slices) && r.Slices[i].Second < first+r.Step; i++ {
			if r.Slices[i].Outcome != history.Fail {
				sum.merge(r.Slices[i].faces[face])
			}
		}
		h := sum.take()
		if h == "" {
			continue
		}
		for n, value := range h.quantiles(quantiles...) {
			for second := first; second < min(first+r.Step, len(r.Ended)); second++ {
				out[n][second] = value
			}
		}
	}
	return out
}
