package html

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/internal/reporting/cause"
	"github.com/whitewater-kv/whitewater/internal/reporting/result"
	"github.com/whitewater-kv/whitewater/internal/reporting/story"
)

// causeView is a cause as the template sees it.
type causeView struct {
	Claims []causeClaim
	Plots  []likelihoodPlot // the whole curve, and perhaps the part around its jump
	Points []cause.Point
	Effort string
}

type causeClaim struct {
	Says     string
	Trials   []causeTrial
	Stacks   []causeStack
	Unsynced []string
	More     int // stacks and writes that are left out
}

type causeTrial struct{ Says, Width string }

type causeStack struct {
	Heading string
	Frames  []cause.Frame
	Source  []sourceLine
}

type sourceLine struct {
	cause.Line
	Accused bool
}

// The most that a page shows of one cause.
const (
	claimsShown   = 12
	stacksShown   = 8
	framesShown   = 16
	sourceShown   = 21
	unsyncedShown = 30
	pointsShown   = 200
)

func newCauseView(c *cause.Cause) *causeView {
	if c == nil {
		return nil
	}
	v := &causeView{}
	if c.Runs > 0 {
		v.Effort = fmt.Sprintf("The experiments took %s runs and %.0f s.", count(c.Runs), c.Seconds)
	}
	for _, claim := range first(c.Claims, claimsShown) {
		out := causeClaim{Says: claim.Labeled(), Unsynced: first(claim.Unsynced, unsyncedShown)}
		for _, t := range claim.Trials {
			out.Trials = append(out.Trials, causeTrial{fmt.Sprintf("%d of %d %s", t.Shown, t.Runs, t.Of), percent(float64(t.Shown) / float64(max(1, t.Runs)))})
		}
		for _, s := range first(claim.Stacks, stacksShown) {
			out.Stacks = append(out.Stacks, newCauseStack(s))
		}
		out.More = len(claim.Stacks) - len(out.Stacks) + len(claim.Unsynced) - len(out.Unsynced)
		v.Claims = append(v.Claims, out)
	}
	v.Points = first(slices.DeleteFunc(slices.Clone(c.Curve), func(p cause.Point) bool { return p.Runs <= 0 }), pointsShown)
	slices.SortStableFunc(v.Points, func(a, b cause.Point) int { return cmp.Compare(a.At, b.At) })
	v.Plots = likelihoodPlots(v.Points, c.Decided)
	return v
}

func first[T any](all []T, most int) []T { return all[:min(len(all), most)] }

func newCauseStack(s cause.Stack) causeStack {
	out := causeStack{Heading: "Source code", Frames: first(s.Frames, framesShown)}
	if s.Member != "" {
		out.Heading = fmt.Sprintf("%s at %s: %s", s.Member, story.When(s.At), s.Doing)
	}
	for _, l := range s.Source {
		if len(s.Frames) > 0 && max(l.Number-s.Frames[0].Line, s.Frames[0].Line-l.Number) <= sourceShown/2 {
			out.Source = append(out.Source, sourceLine{l, l.Number == s.Frames[0].Line})
		}
	}
	return out
}

// likelihoodPlot shows how likely the violation is over time. Horizontal positions are percentages, so that it fits any width without scaling
// its text.
type likelihoodPlot struct {
	Title       string
	Points      []likelihood
	Ticks       []tick
	Left, Width string // of the point of no return; "" = there is none
}

// likelihood is a point of the curve, with its confidence interval and the line to the next point.
type likelihood struct {
	X, NextX          string
	Y, NextY, Low, Up float64
	Title             string
}

// likelihoodPlots returns the plot of the whole curve. Experiments close in on the jump, so if the points around it can't be told apart there,
// they get a second plot.
func likelihoodPlots(points []cause.Point, decided *cause.Span) []likelihoodPlot {
	if len(points) < 2 {
		return nil
	}
	plots := []likelihoodPlot{newLikelihoodPlot("All experiments", points, decided)}
	if decided == nil {
		return plots
	}
	const neighbors = 2 // on each side, beyond the span's own ends
	before := len(slices.DeleteFunc(slices.Clone(points), func(p cause.Point) bool { return p.At >= decided.From }))
	until := len(slices.DeleteFunc(slices.Clone(points), func(p cause.Point) bool { return p.At > decided.To }))
	near := points[max(0, before-neighbors):max(before, min(len(points), until+neighbors))]
	width := func(points []cause.Point) time.Duration { return points[len(points)-1].At - points[0].At }
	for len(near) > 2 && width(near) > width(points)/20 { // leave out the end that is further away
		if decided.From-near[0].At > near[len(near)-1].At-decided.To {
			near = near[1:]
		} else {
			near = near[:len(near)-1]
		}
	}
	if len(near) >= 2 && width(near) > 0 && width(near) <= width(points)/4 {
		plots = append(plots, newLikelihoodPlot("Around the point of no return", near, decided))
	}
	return plots
}

func newLikelihoodPlot(title string, points []cause.Point, decided *cause.Span) likelihoodPlot {
	const top, height = 8, 120 // as in the template
	from, to := points[0].At, points[len(points)-1].At
	share := func(at time.Duration) float64 { return min(1, max(0, float64(at-from)/float64(max(1, to-from)))) }
	y := func(p float64) float64 { return math.Round(10*(top+height*(1-p))) / 10 }
	plot := likelihoodPlot{Title: title}
	for i, p := range points {
		next := points[min(i+1, len(points)-1)]
		low, up := wilson(p.Shown, p.Runs)
		plot.Points = append(plot.Points, likelihood{
			X: percent(share(p.At)), Y: y(float64(p.Shown) / float64(p.Runs)), NextX: percent(share(next.At)), NextY: y(float64(next.Shown) / float64(next.Runs)),
			Low: y(low), Up: y(up), Title: fmt.Sprintf("%s: %d of %s", story.When(p.At), p.Shown, result.Plural(p.Runs, "run")),
		})
	}
	if decided != nil {
		plot.Left, plot.Width = percent(share(decided.From)), percent(max(.004, share(decided.To)-share(decided.From)))
	}
	for i, anchor := range []string{"start", "middle", "end"} {
		plot.Ticks = append(plot.Ticks, tick{fmt.Sprintf("%d%%", 50*i), story.When(from + time.Duration(i)*(to-from)/2), anchor})
	}
	return plot
}

// wilson returns the 95 % confidence interval of a share. Unlike the normal approximation, it holds for few runs, and for none or all of them.
func wilson(shown, runs int) (low, up float64) {
	const z = 1.96
	n := float64(runs)
	p := min(1, max(0, float64(shown)/n))
	center, spread := p+z*z/(2*n), z*math.Sqrt(p*(1-p)/n+z*z/(4*n*n))
	return (center - spread) / (1 + z*z/n), (center + spread) / (1 + z*z/n)
}
