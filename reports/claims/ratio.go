package claims

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/reports/latency"
)

// ratio reads a limit that is relative to another phase: "80% of quiet", "3x quiet". It returns false if the text has another form.
func (p *parser) ratio(text string, at int) (isRatio bool, err *Error) {
	scale := .01
	count, base, ok := strings.Cut(strings.Replace(text, " %", "%", 1), "% of ")
	if !ok {
		scale = 1
		if count, base, ok = strings.Cut(text, "x "); !ok {
			return false, nil
		}
	}
	c, base := &p.claim, strings.TrimSpace(base)
	wrong := &Error{At: at, Len: len(text), Allowed: "write.rate{faulty} >= 80% of quiet, read.p99{faulty} < 3x quiet"}
	switch m := c.Metric; {
	case !m.OfMembers && !(m.PerOp && (m.Unit == Duration || m.Name == "rate")):
		wrong.Problem = m.Name + " can't be compared with another phase; only rates, latencies, and resource usage can"
	case !slices.Contains([]string{latency.Quiet, latency.Faulty, latency.Recovery}, base):
		wrong.Problem, wrong.Allowed = fmt.Sprintf("unknown phase %q", base), "quiet, faulty, recovery"
	case base == c.Phase && c.To == 0:
		wrong.Problem = fmt.Sprintf("it compares phase %s with itself", base)
	default:
		c.Unit, c.Base = Ratio, base
		wrong.Problem = fmt.Sprintf("%q is not a ratio", text)
		return true, p.number(strings.TrimSpace(count), scale, wrong)
	}
	return true, wrong
}

// ratio measures a metric in one part of the load against the same metric in a phase of the whole load.
func (j *Judged) ratio(f Facts) {
	own := j.Claim
	own.Unit, own.Base, own.Sign, own.Limit = own.Metric.Unit, "", ">=", 0 // any interval meets it
	other := own
	other.Phase, other.From, other.To = j.Base, 0, 0
	a, b := Judge(own, f), Judge(other, f)
	j.N, j.sides = a.N, []Judged{a, b}
	if b.Value > 0 {
		j.Value, j.AtLeast = a.Value/b.Value, a.AtLeast && !b.AtLeast
	}
	switch {
	case a.Verdict != Met || b.Verdict != Met:
		j.TooShort, j.TooFew = a.TooShort || b.TooShort, a.TooFew || b.TooFew
		j.Longer = max(a.Longer, b.Longer)
		if a.Verdict == Met {
			a = b
		}
		j.unknown("%s", a.Why)
		return
	case b.Value == 0:
		j.unknown("it is 0 in %s", other.place())
		return
	}
	j.Confidence = min(a.Confidence, b.Confidence)
	j.Lo, j.Hi = j.Value/together(a.Value/a.Lo, b.Hi/b.Value), j.Value*together(a.Hi/a.Value, b.Value/b.Lo)
	if a.Value == 0 {
		j.Lo, j.Hi = 0, cmp.Or(a.Hi, math.SmallestNonzeroFloat64)/b.Lo
	}
	if j.straddles() && a.Confidence == 1 && a.Lo > 0 && j.Limit > 0 && !math.IsInf(a.Hi, 1) {
		// Only the other phase is uncertain, so the claim is in effect a limit for that.
		other.Limit = a.Value / j.Limit
		other.Sign = "<" // which the planned rate never decides
		b = Judge(other, f)
		j.Lo, j.Hi = a.Lo/b.Hi, a.Hi/b.Lo
	}
	j.Why = fmt.Sprintf("%s against %s", a.ShowValue(), b.ShowValue())
	j.spread = j.Why + "; " + wideInterval
}

// together is the factor by which a ratio is uncertain if its two sides are by these factors. They are measured in different seconds, so
// their errors are independent, and add up as squares.
func together(x, y float64) float64 { return math.Exp(math.Hypot(math.Log(x), math.Log(y))) }
