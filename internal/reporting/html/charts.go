package html

import (
	"math"
	"strconv"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/internal/reporting/plots"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// charts is the data of the page's charts. Numbers are rounded to what can be seen.
type charts struct {
	Step   int               `json:"step"` // seconds in a column
	Length float64           `json:"length"`
	Edges  []float64         `json:"edges"` // of the throughput's columns
	OK     []float64         `json:"ok"`    // per second
	Fail   []float64         `json:"fail"`
	Info   []float64         `json:"info"`
	Due    []*float64        `json:"due"`
	Faces  map[string]face   `json:"faces"`
	Points [][3]float64      `json:"points"` // seconds, latency in seconds, outcome (0 ok, 1 fail, 2 info)
	Bands  []band            `json:"bands"`
	Ops    map[string]curves `json:"ops"`
	Order  []string          `json:"order"`
	Axis   []float64         `json:"axis"` // 1/(1-q) of the curves' points
	Usage  []usageChart      `json:"usage,omitempty"`
	// Violation is when the first violation's operation returned; nil = there is none within the load.
	Violation *float64 `json:"violation,omitempty"`
}

// face is the latency over time from one reading, in seconds.
type face struct {
	P50  line     `json:"p50"`
	P99  line     `json:"p99"`
	Max  line     `json:"max"`
	Heat []string `json:"heat"` // for each column "row:levels", a base-36 digit for each row upward
}

// line is plots.Line with null for NaN.
type line struct {
	Exact   []*float64 `json:"exact"`
	AtLeast []*float64 `json:"atLeast"`
}

func lineOf(l plots.Line) line { return line{nullable(l.Exact), nullable(l.AtLeast)} }

type band struct {
	From   float64 `json:"from"`
	To     float64 `json:"to"`
	Name   string  `json:"name"`
	Label  string  `json:"label"`
	Colour string  `json:"colour"`
	Lane   int     `json:"lane,omitempty"`
}

// curves are the percentile curves of an operation: by "due quiet", "send faulty", …, in milliseconds.
type curves map[string]line

func chartData(s *summary.Summary) charts {
	r := s.Latency
	c := charts{Step: plots.Step(r), Length: round(r.Length.Seconds()), Faces: map[string]face{}, Ops: map[string]curves{}, Order: r.Ops,
		Points: [][3]float64{}, Bands: []band{}}
	t := plots.ThroughputOf(s)
	c.OK, c.Fail, c.Info, c.Due = rounded(t.OK), rounded(t.Fail), rounded(t.Unknown), nullable(t.Planned)
	for _, edge := range t.Edges {
		c.Edges = append(c.Edges, math.Round(edge*1e6)/1e6)
	}
	for _, f := range latency.Faces {
		lines := plots.PercentileLines(r, f, .5, .99, 1)
		c.Faces[f.String()] = face{P50: lineOf(lines[0]), P99: lineOf(lines[1]), Max: lineOf(lines[2]), Heat: heat(r, f, c.Step)}
	}
	for _, p := range s.Points {
		outcome := map[string]float64{"ok": 0, "fail": 1, "info": 2}[summary.OutcomeWord(p.Outcome)]
		c.Points = append(c.Points, [3]float64{round(s.Since(p.At).Seconds()), round(p.Latency.Seconds()), outcome})
	}
	for _, f := range s.Notable() {
		c.Bands = append(c.Bands, band{From: round(s.Since(f.Begin()).Seconds()), To: round(s.Since(f.End).Seconds()), Lane: f.Lane,
			Name: f.Name, Label: s.Describe(f.Fault), Colour: plots.Colour(&f.Fault)})
	}
	for _, check := range s.Checks {
		c.mark(s, check)
	}
	c.Violation, c.Usage = violationTime(s), usageCharts(s)
	c.curves(r)
	return c
}

func violationTime(s *summary.Summary) *float64 {
	if c := s.Headline(); c != nil {
		for _, op := range c.Ops {
			if at := round(s.Since(op.Return).Seconds()); c.Accused(op) && at >= 0 && at <= s.Latency.Length.Seconds() {
				return &at
			}
		}
	}
	return nil
}

// mark adds the times in which a check found something wrong. Spans that can't be told apart in a chart become one.
func (c *charts) mark(s *summary.Summary, check checker.Result) {
	end := -1.0
	for _, span := range check.Spans {
		from, to := s.Since(span.From).Seconds(), s.Since(span.To).Seconds()
		if end >= 0 && from <= end+c.Length/plots.Columns {
			end = max(end, to)
			c.Bands[len(c.Bands)-1].To = round(end)
			continue
		}
		end = to
		c.Bands = append(c.Bands, band{From: round(from), To: round(to), Name: check.Checker, Label: span.What, Colour: plots.Alarm})
	}
}

// curves reads each operation's percentiles at the same, ever rarer, places.
func (c *charts) curves(r *latency.Recording) {
	for i := 0; i <= 60; i++ {
		c.Axis = append(c.Axis, round(math.Pow(10, float64(i)/12)))
	}
	for _, op := range r.Ops {
		set := curves{}
		for _, phase := range []string{latency.Quiet, latency.Faulty} {
			for _, f := range latency.Faces {
				if h := r.Latency(op, phase, f); h.Supports(0) {
					set[f.String()+" "+phase] = curveOf(h, c.Axis)
				}
			}
		}
		c.Ops[op] = set
	}
}

// curveOf follows the rules of claims.ShowQuantile, so that it agrees with the tables.
func curveOf(h *latency.Histogram, axis []float64) line {
	l := line{make([]*float64, len(axis)), make([]*float64, len(axis))}
	for i, x := range axis {
		q := 1 - 1/x
		if !h.Supports(q) {
			break
		}
		value := h.Quantile(q)
		milliseconds := round(value.Seconds() * 1000)
		if h.Exact(q) {
			l.Exact[i] = &milliseconds
		} else if value >= claims.LeastBound {
			l.AtLeast[i] = &milliseconds
		}
	}
	return l
}

// heat packs the heat map's columns: where the first filled row is, and how full each is from there on.
func heat(r *latency.Recording, f latency.Face, step int) []string {
	out := make([]string, (len(r.Ended)+step-1)/step)
	rows := make([][]byte, len(out))
	base := make([]int, len(out))
	for _, cell := range plots.Heat(r, f, step) {
		if cell.Column >= len(out) {
			continue
		}
		if rows[cell.Column] == nil {
			base[cell.Column] = cell.Row
		}
		for len(rows[cell.Column]) < cell.Row-base[cell.Column] {
			rows[cell.Column] = append(rows[cell.Column], '0')
		}
		level := max(1, int(math.Round(35*cell.Share)))
		rows[cell.Column] = append(rows[cell.Column], strconv.FormatInt(int64(level), 36)[0])
	}
	for i := range out {
		if rows[i] != nil {
			out[i] = strconv.Itoa(base[i]) + ":" + string(rows[i])
		}
	}
	return out
}

// rounded rounds the values in place.
func rounded(values []float64) []float64 {
	for i, v := range values {
		values[i] = round(v)
	}
	return values
}

func nullable(values []float64) []*float64 {
	out := make([]*float64, len(values))
	for i, v := range rounded(values) {
		if !math.IsNaN(v) {
			out[i] = &values[i]
		}
	}
	return out
}

// round keeps four significant digits.
func round(v float64) float64 {
	if v == 0 || math.IsNaN(v) || math.IsInf(v, 0) {
		return v
	}
	scale := math.Pow(10, 3-math.Floor(math.Log10(math.Abs(v))))
	if math.IsInf(scale, 0) {
		return 0
	}
	return math.Round(v*scale) / scale
}
