package html

import (
	"math"
	"strconv"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/plots"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// charts is the data of the page's charts. Numbers are rounded to what can be seen.
type charts struct {
	Step   int               `json:"step"` // seconds in a column
	Length float64           `json:"length"`
	OK     []float64         `json:"ok"` // per second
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
	P50  []*float64 `json:"p50"`
	P99  []*float64 `json:"p99"`
	Max  []*float64 `json:"max"`
	Heat []string   `json:"heat"` // for each column "row:levels", a base-36 digit for each row upward
}

type band struct {
	From   float64 `json:"from"`
	To     float64 `json:"to"`
	Name   string  `json:"name"`
	Label  string  `json:"label"`
	Colour string  `json:"colour"`
	Lane   int     `json:"lane,omitempty"`
}

// curves are the percentile curves of an operation: by "due quiet", "send faulty", …, in milliseconds.
type curves map[string][]*float64

func chartData(s *summary.Summary) charts {
	r := s.Latency
	c := charts{Step: plots.Step(r), Length: round(r.Length.Seconds()), Faces: map[string]face{}, Ops: map[string]curves{}, Order: r.Ops,
		Points: [][3]float64{}, Bands: []band{}}
	ok, fail, info := plots.Ended(r, c.Step)
	c.OK, c.Fail, c.Info = rounded(ok), rounded(fail), rounded(info)
	c.Due = nullable(plots.Averages(plots.Offered(r), c.Step))
	for _, f := range latency.Faces {
		lines := plots.PerSecond(r, f, .5, .99, 1)
		peaks := func(line int) []*float64 { return nullable(plots.Peaks(lines[line], c.Step)) }
		c.Faces[f.String()] = face{P50: peaks(0), P99: peaks(1), Max: peaks(2), Heat: heat(r, f, c.Step)}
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

// curves reads each operation's percentiles at the same, ever rarer, places, as far as there are operations so rare.
func (c *charts) curves(r *latency.Recording) {
	for i := 0; i <= 60; i++ {
		c.Axis = append(c.Axis, round(math.Pow(10, float64(i)/12)))
	}
	for _, op := range r.Ops {
		set := curves{}
		for _, phase := range []string{latency.Quiet, latency.Faulty} {
			for _, f := range latency.Faces {
				h := r.Latency(op, phase, f)
				if h.Count() == 0 {
					continue
				}
				line := make([]*float64, len(c.Axis))
				for i, x := range c.Axis {
					if x <= float64(h.Count()) {
						line[i] = new(round(h.Quantile(1-1/x).Seconds() * 1000))
					}
				}
				set[f.String()+" "+phase] = line
			}
		}
		c.Ops[op] = set
	}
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
