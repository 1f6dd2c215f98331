package compare

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"strings"

	"golang.org/x/perf/benchmath"

	"github.com/whitewater-kv/whitewater/internal/seed"
)

// The tests' level, and the size of the bootstrap.
const (
	alpha      = .05
	resamples  = 1000
	confidence = .95
)

// estimate is the relative change between two samples, with its confidence interval.
type estimate struct {
	change, lo, hi float64
	// likelyLo and likelyHi are bounds that each hold with the probability likely.
	likelyLo, likelyHi float64
}

const likely = .8

// mirrored returns the estimate of the opposite change.
func (e estimate) mirrored() estimate {
	return estimate{-e.change, -e.hi, -e.lo, -e.likelyHi, -e.likelyLo}
}

// estimateChange returns the ratio of the medians, less one, and its bootstrap interval. For pairs, it is the median of their ratios, in
// which whatever slowed down both runs of a pair cancels out. The same figures always get the same interval, in any order.
func estimateChange(base, other []float64, paired bool) estimate {
	if paired {
		base, other = pairRatios(base, other)
	}
	base, other = slices.Sorted(slices.Values(base)), slices.Sorted(slices.Values(other))
	rng := seed.Seed(len(base)).Stream("compare", len(other))
	draws := make([]float64, resamples)
	counts := make([]int, max(len(base), len(other)))
	for i := range draws {
		before := resampledMedian(base, rng, counts)
		draws[i] = ratio(resampledMedian(other, rng, counts), before) - 1
	}
	slices.Sort(draws)
	tail, unlikely := int((1-confidence)/2*resamples), int((1-likely)*resamples)
	return estimate{ratio(middle(other), middle(base)) - 1, draws[tail], draws[resamples-1-tail], draws[unlikely], draws[resamples-1-unlikely]}
}

// resampledMedian returns the median of a sample that is drawn with replacement. counts is scratch space.
func resampledMedian(sorted []float64, rng *rand.Rand, counts []int) float64 {
	clear(counts)
	for range sorted {
		counts[rng.IntN(len(sorted))]++
	}
	atRank := func(rank int) float64 {
		i := 0
		for ; rank >= counts[i]; i++ {
			rank -= counts[i]
		}
		return sorted[i]
	}
	return (atRank((len(sorted)-1)/2) + atRank(len(sorted)/2)) / 2
}

// pairRatios scales each pair so that its base is 1.
func pairRatios(base, other []float64) (ones, ratios []float64) {
	for i := range base {
		ones, ratios = append(ones, 1), append(ratios, ratio(other[i], base[i]))
	}
	return ones, ratios
}

// ratio divides, and takes two zeros for no change.
func ratio(value, base float64) float64 {
	if value == base {
		return 1
	}
	return value / base
}

// pValue returns the smaller p-value of two tests. The Mann-Whitney test is robust to outliers, and the t-test of the logarithms makes use
// of pairs and of the size of a difference.
func pValue(base, other []float64, paired bool) float64 {
	byRank := benchmath.AssumeNothing.Compare(logSample(base), logSample(other)).P
	if paired {
		base, other = pairRatios(base, other)
	}
	if slices.Min(base) == slices.Max(base) && slices.Min(other) == slices.Max(other) && base[0] != other[0] && len(other) >= LeastRuns {
		return 0 // the t-test is undefined without variance
	}
	return min(byRank, benchmath.AssumeNormal.Compare(logSample(base), logSample(other)).P)
}

func logSample(values []float64) *benchmath.Sample {
	const finite = 1e18
	logarithms := make([]float64, len(values))
	for i, v := range values {
		logarithms[i] = math.Log(min(max(v, 1/finite), finite))
	}
	return benchmath.NewSample(logarithms, &benchmath.Thresholds{CompareAlpha: alpha})
}

func median(values []float64) float64 { return middle(slices.Sorted(slices.Values(values))) }

func middle(sorted []float64) float64 { return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2 }

// startTime returns the part of a run's name that says when it began.
func (r Run) startTime() string {
	start, _, _ := strings.Cut(r.Document.Run, "-")
	return start
}

func chronological(runs []Run) []Run {
	return slices.SortedStableFunc(slices.Values(runs), func(a, b Run) int { return cmp.Compare(a.startTime(), b.startTime()) })
}

// interleaved reports whether the sides took turns, in either order. Each must be in chronological order.
func interleaved(base, other []Run) bool {
	if len(base) != len(other) || len(base) < 2 || base[0].startTime() == base[len(base)-1].startTime() {
		return false
	}
	for i := 1; i < len(base); i++ {
		if max(base[i-1].startTime(), other[i-1].startTime()) > min(base[i].startTime(), other[i].startTime()) {
			return false
		}
	}
	return true
}

// samples returns a metric's values on both sides, and whether they form pairs.
func (m metric) samples(base, other []Run) (before, after []float64, paired bool) {
	base, other = chronological(base), chronological(other)
	before, after = m.values(base), m.values(other)
	return before, after, interleaved(base, other) && len(before) == len(base) && len(after) == len(other)
}
