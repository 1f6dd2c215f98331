package html

import (
	"cmp"
	"fmt"
	"math"
	"path"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/search/figures"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
	"github.com/whitewater-kv/whitewater/internal/text/units"
)

// The plotting area of a chart along an axis, in the units of its view box, and how many labels and characters fit below it.
const (
	plotLeft, plotWidth        = 66, 286
	plotTop, plotHeight        = 10, 140
	plotLabels, plotCharacters = 8, 48
)

// axisPlots has a chart for each metric along one axis of a matrix. Each combination of the other axes is a series.
type axisPlots struct {
	Axis   string
	Key    chartKey
	Labels []curveTick
	Charts []axisChart

	values, otherAxes []string
	ordered           bool // the values are amounts, so lines connect their points
}

type axisChart struct {
	Metric string
	Ticks  []curveTick
	Lines  []curveLine
	Points []axisPoint
}

// axisPoint is a median with its range.
type axisPoint struct {
	Class, Title    string
	X, Y, Low, High float64
	Bound           bool
}

// plotAlongAxis plots metrics along the axis with the most values. It returns nil if there are not two groups to compare.
func plotAlongAxis(t figures.Table, metrics []string) *axisPlots {
	if len(t.Groups) < 2 || len(t.Axes) == 0 {
		return nil
	}
	p := &axisPlots{}
	for _, axis := range t.Axes {
		if values := t.Values(axis); len(values) >= len(p.values) {
			p.Axis, p.values = axis, values
		}
	}
	p.otherAxes = slices.DeleteFunc(slices.Clone(t.Axes), func(axis string) bool { return axis == p.Axis })
	var series []string
	for _, g := range t.Groups {
		series = distinct.Append(series, g.Label(p.otherAxes))
	}
	p.Key = newChartKey(series)
	labels := distinctParts(storeNames(p.values))
	p.ordered = !slices.ContainsFunc(labels, func(label string) bool { return strings.IndexAny(label, "0123456789") != 0 })
	stride := (len(labels) + plotLabels - 1) / plotLabels
	for i := 0; i < len(labels); i += stride {
		p.Labels = append(p.Labels, curveTick{p.x(i), verdict.ClipLine(cmp.Or(labels[i], "–"), plotCharacters*stride/len(labels))})
	}
	for _, metric := range metrics {
		if t.Has(metric) {
			p.Charts = append(p.Charts, p.chart(t, metric))
		}
	}
	return p
}

// x is the position of the nth value. Values are evenly spaced, because they needn't be numbers.
func (p *axisPlots) x(n int) float64 {
	return tenth(plotLeft + plotWidth*(float64(n)+.5)/float64(len(p.values)))
}

func (p *axisPlots) chart(t figures.Table, metric string) axisChart {
	var highest units.Quantity
	for _, g := range t.Groups {
		if spread := g.Spread(metric); spread.Measured > 0 && spread.Max.Value >= highest.Value {
			highest = spread.Max
		}
	}
	step, steps := linearScale(highest.Value)
	y := func(q units.Quantity) float64 { return tenth(plotTop + plotHeight*(1-q.Value/step/float64(steps))) }
	chart := axisChart{Metric: metric}
	for i := range steps + 1 {
		tick := units.Quantity{Unit: highest.Unit, Value: step * float64(i)}
		chart.Ticks = append(chart.Ticks, curveTick{y(tick), tick.String()})
	}
	chart.Ticks[0].Label = "0"
	for n, series := range p.Key.Names {
		offset := float64(4*n - 2*(len(p.Key.Names)-1)) // keeps equal values of different series visible
		line := make([]string, len(p.values))
		for _, g := range t.Groups {
			spread := g.Spread(metric)
			if g.Label(p.otherAxes) != series || spread.Measured == 0 {
				continue
			}
			at := slices.Index(p.values, g.Value(p.Axis))
			point := axisPoint{
				Class: seriesClass(n), Title: g.Name + ": " + spread.ShowMedian(), Bound: spread.Median.AtLeast || spread.Median.AtMost,
				X: tenth(p.x(at) + offset), Y: y(spread.Median), Low: y(spread.Min), High: y(spread.Max),
			}
			chart.Points = append(chart.Points, point)
			line[at] = fmt.Sprintf("%g,%g", point.X, point.Y)
		}
		if p.ordered {
			chart.Lines = append(chart.Lines, curveLine{seriesClass(n), strings.Join(line, " ")})
		}
	}
	return chart
}

// linearScale divides the range from zero to at least highest into at most five round steps.
func linearScale(highest float64) (step float64, steps int) {
	if highest <= 0 {
		return 1, 1
	}
	power := math.Pow(10, math.Floor(math.Log10(highest)))
	for _, factor := range []float64{.2, .5, 1, 2} {
		step = factor * power
		if highest <= 5*step {
			break
		}
	}
	return step, int(math.Ceil(highest / step))
}

// storeNames shortens the paths of target files to the names of their stores, unless that makes two of them equal.
func storeNames(values []string) (names []string) {
	for _, name := range values {
		if stem, isFile := strings.CutSuffix(name, ".yaml"); isFile {
			name = path.Base(strings.TrimSuffix(stem, "/target"))
		}
		if slices.Contains(names, name) {
			return values
		}
		names = append(names, name)
	}
	return names
}

// distinctParts shortens values by the leading and trailing words that they all share: "loss=10%" and "loss=20%" become "10%" and "20%".
func distinctParts(values []string) []string {
	values = slices.Clone(values)
	trim := func(affix string, cut func(text, affix string) (string, bool)) bool {
		var shorter []string
		for _, value := range values {
			rest, found := cut(value, affix)
			if !found || affix == "" || rest == "" {
				return false
			}
			shorter = append(shorter, rest)
		}
		values = shorter
		return true
	}
	for trimmed := true; trimmed; {
		first := values[0]
		prefix, suffix := first[:strings.IndexAny(first, ",=/")+1], first[max(0, strings.LastIndex(first, ",")):]
		trimmed = trim(prefix, strings.CutPrefix) || trim(suffix, strings.CutSuffix)
	}
	return values
}
