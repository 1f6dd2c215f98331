package claims

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// Claim is one claim, parsed: metric{phase} op value.
type Claim struct {
	Expr   string
	File   string // the scenario it is from, and the line; for messages
	Line   int
	Metric Metric
	Op     string        // the operation measured: "read", "all"; the check's name for checks; "" if the metric has none
	Phase  string        // "quiet", "faulty", "recovery", "all"
	From   time.Duration // the part of the load that counts, from its start
	To     time.Duration // 0 = all of it
	Sign   string        // "<", "<=", ">", ">=", "=="; "" for checks
	Limit  float64
	Unit   Unit
	Base   string // the phase that a Ratio is relative to
}

// Unit is what a claim's numbers count.
type Unit uint8

// The units. Durations are held in nanoseconds, shares from 0 to 1.
const (
	Duration  Unit = iota // 25ms
	Elections             // 5 elections: in election timeouts of the target
	Rate                  // 2000/s
	Share                 // 0.5%
	Number                // 3
	Truth                 // a check: it passes or it does not
	Bytes                 // 2GB
	Ratio                 // 80% of quiet, 3x quiet
)

// Error says what is wrong with a claim and where.
type Error struct {
	Expr    string
	At      int // byte offset of the place, and its length
	Len     int
	Problem string
	Allowed string
}

func (e *Error) Error() string {
	text := fmt.Sprintf("claim %q, column %d: %s", e.Expr, e.At+1, e.Problem)
	if e.Allowed != "" {
		text += " (allowed: " + e.Allowed + ")"
	}
	return text
}

// Block shows the place under the claim, as scenario errors do.
func (e *Error) Block() string {
	text := fmt.Sprintf("   %s\n   %s%s\n   %s\n", e.Expr, strings.Repeat(" ", e.At), strings.Repeat("^", max(1, e.Len)), e.Problem)
	if e.Allowed != "" {
		text += "   allowed: " + e.Allowed + "\n"
	}
	return text
}

// Parse reads a claim. Its error is an *Error.
func Parse(expr string) (Claim, error) {
	return parse(expr, (*parser).metric, (*parser).phase, (*parser).sign, (*parser).limit)
}

// parse reads the parts of a claim one after the other.
func parse(expr string, parts ...func(*parser) *Error) (Claim, error) {
	p := parser{expr: expr, claim: Claim{Expr: strings.TrimSpace(expr), Phase: latency.All}}
	for _, part := range parts {
		if err := part(&p); err != nil {
			err.Expr = expr
			return Claim{}, err
		}
	}
	return p.claim, nil
}

type parser struct {
	expr  string
	at    int
	claim Claim
	// noWindow refuses time windows.
	noWindow bool
}

// word takes what comes next, up to one of the stops, with its place.
func (p *parser) word(stops string) (text string, at int) {
	for p.at < len(p.expr) && p.expr[p.at] == ' ' {
		p.at++
	}
	at = p.at
	for p.at < len(p.expr) && !strings.ContainsRune(stops, rune(p.expr[p.at])) {
		p.at++
	}
	return strings.TrimRight(p.expr[at:p.at], " "), at
}

func (p *parser) metric() *Error {
	text, at := p.word("{<>=! ")
	if strings.HasPrefix(text, work.Prefix) {
		return p.work(text, at)
	}
	for _, m := range Metrics {
		if !m.PerOp && m.Name == text {
			p.claim.Metric, p.claim.Unit = m, m.Unit
			return nil
		}
	}
	op, stat, dotted := strings.Cut(text, ".")
	if op == "checks" && stat != "" {
		p.claim.Metric, p.claim.Unit, p.claim.Op = Metrics[len(Metrics)-1], Truth, stat
		return nil
	}
	ops := append([]string{latency.All}, latency.OpNames()...)
	if !slices.Contains(ops, op) {
		known := specials()
		for _, op := range ops {
			known = append(known, strings.TrimSuffix(op+"."+stat, "."))
		}
		return &Error{At: at, Len: max(1, len(op)), Problem: fmt.Sprintf("unknown metric %q%s", op, spelling.Meant(text, known)),
			Allowed: strings.Join(specials(), ", ") + "; or an operation and a statistic: read.p99, all.rate"}
	}
	m, ok := statistic(stat)
	if !dotted || !ok {
		return &Error{At: at + len(op) + min(1, len(stat)), Len: len(stat), Problem: fmt.Sprintf("unknown statistic %q of %q%s", stat, op, spelling.Meant(stat, statistics())),
			Allowed: strings.Join(statistics(), ", ")}
	}
	p.claim.Metric, p.claim.Unit, p.claim.Op = m, m.Unit, op
	return nil
}

// statistic finds a per-operation metric. Any percentile of at least 1 and less than 100 is one.
func statistic(name string) (Metric, bool) {
	if digits, ok := strings.CutPrefix(name, "p"); ok {
		percent, err := strconv.ParseFloat(digits, 64)
		if err != nil || percent < 1 || percent >= 100 || strings.ContainsAny(digits, "eExX_+-") {
			return Metric{}, false
		}
		return Metric{Name: name, Unit: Duration, PerOp: true, Quantile: percent / 100}, true
	}
	for _, m := range Metrics {
		if m.PerOp && m.Name == name {
			return m, true
		}
	}
	return Metric{}, false
}

// phase reads what is in braces: a phase, a time window, or both, as in {quiet, 10s..20s}.
func (p *parser) phase() *Error {
	if p.at >= len(p.expr) || p.expr[p.at] != '{' {
		return nil
	}
	begin := p.at
	if p.claim.Metric.Counted {
		return &Error{At: begin, Len: 1, Problem: "work is counted over the whole load; remove the phase"}
	}
	for p.expr[p.at] != '}' {
		p.at++ // the brace or the comma
		text, at := p.word(",}")
		if p.at >= len(p.expr) {
			return &Error{At: begin, Len: len(p.expr) - begin, Problem: "the phase's brace is not closed"}
		}
		phases := []string{latency.Quiet, latency.Faulty, latency.Recovery, latency.All}
		switch {
		case strings.Contains(text, ".."):
			if err := p.window(text, at); err != nil {
				return err
			}
		case slices.Contains(phases, text):
			p.claim.Phase = text
		default:
			return &Error{At: at, Len: len(text), Problem: fmt.Sprintf("unknown phase %q%s", text, spelling.Meant(text, phases)),
				Allowed: strings.Join(phases, ", ") + map[bool]string{false: "; or a time, such as 10s..20s"}[p.noWindow]}
		}
	}
	p.at++
	return nil
}

func (p *parser) window(text string, at int) *Error {
	first, last, _ := strings.Cut(text, "..")
	from, err1 := units.ParseDuration(first)
	to, err2 := units.ParseDuration(last)
	switch {
	case err1 != nil || err2 != nil || from >= to:
		return &Error{At: at, Len: len(text), Problem: fmt.Sprintf("%q is not a time window", text), Allowed: "two times from the start of the measured load, such as 10s..20s"}
	case p.noWindow:
		return &Error{At: at, Len: len(text), Problem: "a difference between runs can't be limited to a time", Allowed: "quiet, faulty, recovery, all"}
	case !p.claim.Metric.PerOp && !p.claim.Metric.OfMembers:
		return &Error{At: at, Len: len(text), Problem: p.claim.Metric.Name + " is measured over the whole load", Allowed: "a time window for metrics of operations, such as read.p99{10s..20s}"}
	}
	p.claim.From, p.claim.To = from, to
	return nil
}

func (p *parser) sign() *Error {
	_, at := p.word("<>=!")
	if p.at >= len(p.expr) && p.claim.Unit == Truth && at == len(p.expr) {
		return nil
	}
	begin := p.at
	for p.at < len(p.expr) && strings.ContainsRune("<>=!", rune(p.expr[p.at])) {
		p.at++
	}
	sign := p.expr[begin:p.at]
	if at != begin || !slices.Contains([]string{"<", "<=", ">", ">=", "=="}, sign) {
		return &Error{At: at, Len: max(1, p.at-at), Problem: fmt.Sprintf("%q is not a comparison", p.expr[at:p.at]), Allowed: "<, <=, >, >=, =="}
	}
	if p.claim.Unit == Truth {
		return &Error{At: begin, Len: len(sign), Problem: "a check passes or fails; remove the comparison"}
	}
	if sign == "==" && p.claim.Unit != Number {
		return &Error{At: begin, Len: len(sign), Problem: "== is not possible for measurements", Allowed: "<, <=, >, >="}
	}
	p.claim.Sign = sign
	return nil
}

func (p *parser) limit() *Error {
	if p.claim.Unit == Truth {
		return nil
	}
	text, at := p.word("")
	if isRatio, err := p.ratio(text, at); isRatio {
		return err
	}
	wrong := &Error{At: at, Len: len(text)}
	switch p.claim.Unit {
	case Bytes:
		size, err := units.ParseSize(text)
		if err != nil {
			wrong.Problem, wrong.Allowed = fmt.Sprintf("%q is not a size", text), "2GB, 512MiB, 40kB"
			return wrong
		}
		p.claim.Limit = float64(size)
		return nil
	case Duration:
		wrong.Problem, wrong.Allowed = fmt.Sprintf("%q is not a duration", text), "25ms, 1.5s, 2m"
		if count, ok := strings.CutSuffix(text, "elections"); ok && p.claim.Metric.Name == "leader_gap.max" {
			p.claim.Unit = Elections
			return p.number(strings.TrimSpace(count), 1, wrong)
		}
		d, err := time.ParseDuration(text)
		if err != nil || d < 0 {
			return wrong
		}
		p.claim.Limit = float64(d)
		return nil
	case Rate:
		wrong.Problem, wrong.Allowed = fmt.Sprintf("%q is not a rate", text), "2000/s"
		count, ok := strings.CutSuffix(text, "/s")
		if !ok {
			return wrong
		}
		return p.number(count, 1, wrong)
	case Share:
		wrong.Problem, wrong.Allowed = fmt.Sprintf("%q is not a share", text), "0.5%"
		count, ok := strings.CutSuffix(text, "%")
		if !ok {
			return wrong
		}
		return p.number(count, .01, wrong)
	default:
		wrong.Problem, wrong.Allowed = fmt.Sprintf("%q is not a number", text), "3"
		return p.number(text, 1, wrong)
	}
}

func (p *parser) number(text string, scale float64, wrong *Error) *Error {
	n, err := strconv.ParseFloat(text, 64)
	if err != nil || !(n >= 0 && n < 1e15) {
		return wrong
	}
	p.claim.Limit = n * scale
	return nil
}

func specials() (names []string) {
	for _, m := range Metrics {
		if !m.PerOp && !m.Counted {
			names = append(names, m.Name)
		}
	}
	return append(names, work.Metric{Kind: work.Instructions}.Name())
}

func statistics() (names []string) {
	for _, m := range Metrics {
		if m.PerOp && m.Quantile == 0 {
			names = append(names, m.Name)
		}
	}
	return append(names, "p50, p90, p99, p99.9, p99.99")
}
