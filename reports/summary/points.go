package summary

import (
	"cmp"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// pointLimit bounds the points of each outcome: a chart of more is a smear, and the histograms have them all.
const pointLimit = 500

// Point is one operation worth a mark of its own: one that failed, one whose effect is unknown, or one of the slowest.
type Point struct {
	At      time.Duration // when it was due
	Latency time.Duration // from then on
	Outcome history.Outcome
}

// pointTally picks them. Of failed and unknown ones that exceed the limit, it keeps an even sample.
type pointTally struct {
	slowest         []Point
	slow            time.Duration // what isn't slower can't be among them
	full            bool
	failed, unknown evenSample
}

// add takes an operation of the load.
func (t *pointTally) add(op *history.Op) {
	switch p := (Point{op.Due, op.Return - op.Due, min(op.Result.Outcome, history.Fail)}); {
	case p.Outcome == history.Fail:
		t.failed.add(p)
	case p.Outcome == history.Unknown:
		t.unknown.add(p)
	case p.Latency > t.slow || !t.full:
		if t.slowest = append(t.slowest, p); len(t.slowest) == 4*pointLimit {
			t.trim()
			t.slow, t.full = t.slowest[pointLimit-1].Latency, true
		}
	}
}

func (t *pointTally) trim() {
	slices.SortFunc(t.slowest, func(a, b Point) int { return cmp.Or(cmp.Compare(b.Latency, a.Latency), cmp.Compare(a.At, b.At)) })
	t.slowest = t.slowest[:min(pointLimit, len(t.slowest))]
}

func (t *pointTally) points() []Point {
	t.trim()
	out := slices.Clone(t.slowest)
	for _, all := range [][]Point{t.failed.kept, t.unknown.kept} {
		for i := range min(pointLimit, len(all)) {
			out = append(out, all[i*len(all)/min(pointLimit, len(all))])
		}
	}
	slices.SortFunc(out, func(a, b Point) int { return cmp.Compare(a.At, b.At) })
	return slices.Clip(out)
}

// evenSample keeps every point, then every second one, and so on, so that it has fewer than sampleLimit.
type evenSample struct {
	kept     []Point
	seen     int
	halvings int
}

const sampleLimit = 64 * pointLimit

func (s *evenSample) add(p Point) {
	if s.seen%(1<<s.halvings) == 0 {
		s.kept = append(s.kept, p)
	}
	if s.seen++; len(s.kept) < sampleLimit {
		return
	}
	for i := range sampleLimit / 2 {
		s.kept[i] = s.kept[2*i]
	}
	s.kept = s.kept[:sampleLimit/2]
	s.halvings++
}
