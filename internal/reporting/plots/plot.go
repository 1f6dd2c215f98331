// Package plots draws runs as SVG files that stand alone: no script, no style sheet, no fonts of their own.
package plots

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// The size of every plot, and the room around its axes.
const (
	width, height            = 900, 400
	left, right, top, bottom = 64, 16, 44, 36
)

// bands are the colours of faults, Jepsen's where it has one: each by the name of a fault that does nothing else.
var bands = map[string]string{"kill": "#E9A4A0", "pause": "#A0B1E9", "partition": "#E9DCA0", "packet": "#D1E8A0", "delay": "#D1E8A0", "clock": "#A0E9E3"}

// Colour is a fault's colour, by what it does. Of several effects the gravest decides.
func Colour(f *history.Fault) string {
	for _, c := range []struct {
		effect history.Effect
		like   string
	}{
		{history.Kills, "kill"}, {history.Freezes, "pause"}, {history.StallsDisk, "pause"}, {history.CutsLinks, "partition"}, {history.Slows, "delay"}, {history.ShiftsClock, "clock"},
	} {
		if f.Does(c.effect) {
			return bands[c.like]
		}
	}
	return "#D5C3E8"
}

// Jepsen's colours of outcomes.
const (
	okColour, infoColour, failColour = "#2F7FC4", "#E08A00", "#D8157A"
	ink, faint, grid                 = "#1f2328", "#59636e", "#e4e7eb"
)

var outcomeColours = [...]string{history.OK: okColour, history.Fail: failColour, history.Unknown: infoColour}

// Alarm is the colour of times in which a check found something wrong.
const Alarm = failColour

// canvas is a plot being drawn. x counts seconds since the load's start.
type canvas struct {
	strings.Builder
	length   float64 // seconds
	step     int     // seconds in a column
	low, top float64
	log      bool
}

func newCanvas(title, about string, s *summary.Summary) *canvas {
	c := &canvas{length: cmp.Or(s.Latency.Length.Seconds(), 1), step: Step(s.Latency)}
	fmt.Fprintf(c, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" width="%d" height="%d" role="img" font-family="system-ui, -apple-system, Segoe UI, sans-serif" font-size="12">`,
		width, height, width, height)
	fmt.Fprintf(c, `<title>%s</title><desc>%s</desc><rect width="%d" height="%d" fill="#fff"/>`, escape.XML(title), escape.XML(about), width, height)
	fmt.Fprintf(c, `<text x="%d" y="18" font-size="14" font-weight="600" fill="%s">%s</text>`, left, ink, escape.XML(title))
	return c
}

func (c *canvas) x(seconds float64) float64 {
	return left + max(0, min(1, seconds/c.length))*(width-left-right)
}

func (c *canvas) y(v float64) float64 {
	share := (v - c.low) / (c.top - c.low)
	if c.log {
		share = math.Log(max(v, c.low)/c.low) / math.Log(c.top/c.low)
	}
	return height - bottom - max(0, min(1, share))*(height-top-bottom)
}

// faults shades when they were active, each in a band of colour with its name above. A band that overlaps an earlier one begins lower.
func (c *canvas) faults(s *summary.Summary) {
	const laneHeight, mostLanes = 16, 4
	var room [mostLanes]float64
	for _, f := range s.Notable() {
		from, to := c.x(s.Since(f.Begin()).Seconds()), c.x(s.Since(f.End).Seconds())
		lane := min(f.Lane, mostLanes-1)
		y := top + lane*laneHeight
		fmt.Fprintf(c, `<rect x="%.1f" y="%d" width="%.1f" height="%d" fill="%s" fill-opacity=".45"/>`, from, y, max(1, to-from), height-y-bottom, Colour(&f.Fault))
		if from > room[lane] {
			fmt.Fprintf(c, `<text x="%.1f" y="%d" font-size="11" fill="%s">%s</text>`, from, y-5, faint, escape.XML(f.Name))
			room[lane] = from + 7*float64(len(f.Name)) + 6
		}
	}
}

// axes draws a linear or logarithmic scale with its grid.
func (c *canvas) axes(unit func(float64) string) {
	for _, v := range c.ticks() {
		y := c.y(v)
		fmt.Fprintf(c, `<path d="M%d %.1fH%d" stroke="%s"/><text x="%d" y="%.1f" text-anchor="end" fill="%s">%s</text>`, left, y, width-right, grid, left-8, y+4,
			faint, escape.XML(unit(v)))
	}
	step := niceStep(c.length / 8)
	for at := 0.0; at <= c.length+step/1000; at += step {
		fmt.Fprintf(c, `<text x="%.1f" y="%d" text-anchor="middle" fill="%s">%.6g s</text>`, c.x(at), height-bottom+18, faint, at)
	}
	fmt.Fprintf(c, `<path d="M%d %dH%d" stroke="%s"/>`, left, height-bottom, width-right, faint)
}

func (c *canvas) ticks() (at []float64) {
	if c.log {
		for v := c.low; v <= c.top*1.001; v *= 10 {
			at = append(at, v)
		}
		return at
	}
	step := niceStep((c.top - c.low) / 5)
	for v := c.low; v <= c.top+step/1000; v += step {
		at = append(at, v)
	}
	return at
}

func niceStep(rough float64) float64 {
	if rough <= 0 {
		return 1
	}
	power := math.Pow(10, math.Floor(math.Log10(rough)))
	for _, m := range []float64{1, 2, 5, 10} {
		if m*power >= rough {
			return m * power
		}
	}
	return 10 * power
}

// line draws values at the middles of their columns; NaN breaks it.
func (c *canvas) line(values []float64, colour, dash string) {
	var path strings.Builder
	pen := "M"
	for i, v := range values {
		if math.IsNaN(v) {
			pen = "M"
			continue
		}
		fmt.Fprintf(&path, "%s%.1f %.1f", pen, c.x((float64(i)+.5)*float64(c.step)), c.y(v))
		pen = "L"
	}
	c.stroke(path.String(), colour, dash)
}

// steps draws each value across its column, unless they are NaN.
func (c *canvas) steps(edges, values []float64, colour, dash string) {
	if len(values) == 0 || math.IsNaN(values[0]) {
		return
	}
	var path strings.Builder
	fmt.Fprintf(&path, "M%.1f %.1f", c.x(edges[0]), c.y(values[0]))
	for i, v := range values {
		fmt.Fprintf(&path, "V%.1fH%.1f", c.y(v), c.x(edges[i+1]))
	}
	c.stroke(path.String(), colour, dash)
}

// triangles marks lower bounds at the middles of their columns. It skips NaN.
func (c *canvas) triangles(values []float64, colour string) {
	var path strings.Builder
	for i, v := range values {
		if !math.IsNaN(v) {
			fmt.Fprintf(&path, "M%.1f %.1fh6l-3 -6z", c.x((float64(i)+.5)*float64(c.step))-3, c.y(v))
		}
	}
	c.stroke(path.String(), colour, "")
}

func (c *canvas) stroke(path, colour, dash string) {
	if path != "" {
		fmt.Fprintf(c, `<path d="%s" fill="none" stroke="%s" stroke-width="1.6" stroke-linejoin="round" stroke-dasharray="%s"/>`, path, colour, dash)
	}
}

// legend names the lines, at the right above the plot.
func (c *canvas) legend(entries ...[3]string) {
	x := float64(width - right)
	for _, e := range slices.Backward(entries) {
		x -= 7*float64(len([]rune(e[0]))) + 6
		fmt.Fprintf(c, `<text x="%.1f" y="18" fill="%s">%s</text><path d="M%.1f 14h18" stroke="%s" stroke-width="2" stroke-dasharray="%s"/>`, x, ink, e[0], x-24, e[1], e[2])
		x -= 38
	}
}

func (c *canvas) end() string { return c.String() + "</svg>\n" }

func showSeconds(v float64) string {
	return claims.ShowDuration(time.Duration(v * float64(time.Second)))
}
