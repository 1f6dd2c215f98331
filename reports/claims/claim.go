package claims

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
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
	Member history.NodeID // the only one that counts; "" = all
	// Workload is the name of the only one that counts; "" = all.
	Workload string
	Base     string // the phase that a Ratio is relative to

	HeldRate bool // see scenarios.Claim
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

// base is the unit in which files store such a value.
func (u Unit) base() units.Unit {
	switch u {
	case Duration:
		return units.Time
	case Rate:
		return units.PerSecond
	case Share:
		return units.Share
	case Bytes:
		return units.Bytes
	}
	return units.Number
}

// Quantity converts a value of a claim.
func (u Unit) Quantity(value float64) units.Quantity {
	if u == Duration {
		value /= float64(time.Second)
	}
	return units.Quantity{Unit: u.base(), Value: value}
}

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
	// noWindow refuses time windows and members.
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
	if m, known := find(withDefaults(text)); known {
		p.claim.Metric, p.claim.Unit = m, m.Unit
		if m.PerOp {
			p.claim.Op = latency.All
		}
		return nil
	}
	op, stat, dotted := strings.Cut(text, ".")
	if op == "checks" && stat != "" {
		p.claim.Metric, p.claim.Unit, p.claim.Op = Metrics[len(Metrics)-1], Truth, stat
		return nil
	}
	ops := slices.Concat(latency.Groups, latency.OpNames())
	if !slices.Contains(ops, cmp.Or(synonyms[op], op)) {
		known := specials()
		for _, op := range ops {
			known = append(known, strings.TrimSuffix(op+"."+stat, "."))
		}
		return &Error{At: at, Len: max(1, len(op)), Problem: fmt.Sprintf("unknown metric %q%s", op, spelling.Meant(text, known)),
			Allowed: strings.Join(specials(), ", ") + "; or an operation and a statistic: read.p99, all.rate"}
	}
	if !dotted && strings.HasSuffix(p.claim.Expr, "/s") { // reads >= 2k/s
		stat = "rate"
	}
	m, ok := find(cmp.Or(synonyms[stat], stat))
	if !ok || !m.PerOp {
		return &Error{At: at + len(op) + min(1, len(stat)), Len: len(stat), Problem: fmt.Sprintf("unknown statistic %q of %q%s", stat, op, spelling.Meant(stat, statistics())),
			Allowed: strings.Join(statistics(), ", ")}
	}
	p.claim.Metric, p.claim.Unit, p.claim.Op = m, m.Unit, cmp.Or(synonyms[op], op)
	return nil
}

// synonyms are the names that other tools have for operations and statistics.
var synonyms = map[string]string{
	"get": "read", "put": "write", "set": "write", "latency": latency.All,
	"throughput": "rate", "errors": "error_rate", "median": "p50", "med": "p50", "avg": "mean", "p999": "p99.9",
}

// withDefaults resolves a synonym at the end of a name, and completes "recovery" to "recovery.max", and "memory" to "members.memory.max".
func withDefaults(name string) string {
	for _, complete := range []string{name + ".max", "members." + name, "members." + name + ".max"} {
		if _, known := find(complete); known {
			return complete
		}
	}
	last := strings.LastIndexByte(name, '.') + 1
	return name[:last] + cmp.Or(synonyms[name[last:]], name[last:])
}

// phase reads what is in braces: a phase, a time window, a member, and a workload, as in {quiet, 10s..20s, n2, workload=reads}.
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
			return &Error{At: begin, Len: len(p.expr) - begin, Problem: "the phase has no closing brace"}
		}
		phases := []string{latency.Quiet, latency.Faulty, latency.Recovery, latency.All}
		switch {
		case memberPattern.MatchString(text):
			if err := p.member(text, at); err != nil {
				return err
			}
		case strings.HasPrefix(text, workloadPrefix):
			if err := p.workload(text, at); err != nil {
				return err
			}
		case strings.Contains(text, ".."):
			if err := p.window(text, at); err != nil {
				return err
			}
		case slices.Contains(phases, text):
			p.claim.Phase = text
		default:
			return &Error{At: at, Len: len(text), Problem: fmt.Sprintf("unknown phase %q%s", text, spelling.Meant(text, phases)),
				Allowed: strings.Join(phases, ", ") + map[bool]string{false: "; or a time, such as 10s..20s; or a member, such as n2"}[p.noWindow] +
					"; or workload=NAME"}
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
		return &Error{At: at, Len: len(text), Problem: "a difference between runs can't be limited to a time window", Allowed: "quiet, faulty, recovery, all"}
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
	if sign == "==" && p.claim.Unit != Number && !p.limitIsExtreme() {
		return &Error{At: begin, Len: len(sign), Problem: "== is not possible for measurements", Allowed: "<, <=, >, >="}
	}
	p.claim.Sign = sign
	return nil
}

// limitIsExtreme reports whether the rest of the claim means "none" or "all". Unlike other values, those can be measured exactly.
func (p *parser) limitIsExtreme() bool {
	unit := p.claim.Unit
	limit, err := unit.base().Parse(p.expr[p.at:])
	return err == nil && !p.noWindow && (p.claim.Metric.Name == "rate" && limit == 0 || unit == Share && (limit == 0 || limit == 1))
}

func (p *parser) limit() *Error {
	if p.claim.Unit == Truth {
		return nil
	}
	text, at := p.word("")
	if isRatio, err := p.ratio(text, at); isRatio {
		return err
	}
	noun, examples := p.claim.Unit.base().Describe()
	wrong := &Error{At: at, Len: len(text), Problem: fmt.Sprintf("%q is not a %s", text, noun), Allowed: examples}
	if count, ok := strings.CutSuffix(text, "elections"); ok && p.claim.Metric.Name == "leader_gap.max" {
		p.claim.Unit = Elections
		return p.number(count, 1, wrong)
	}
	// Released versions take "+1%" for 1 % in claims about these two.
	ignoresSign := p.claim.Metric.Name == "fail_rate" || p.claim.Metric.Name == "unknown_rate"
	if isSigned(text) && strings.HasSuffix(text, "%") && !ignoresSign {
		wrong.Problem = fmt.Sprintf("%q is a relative change, which needs a baseline: use the claim with compare or bench --base", text)
		return wrong
	}
	limit, err := p.claim.Unit.base().Parse(text)
	if err != nil {
		return wrong
	}
	if p.claim.Unit == Duration {
		limit = math.Round(limit * float64(time.Second))
	}
	p.claim.Limit = limit
	return nil
}

func isSigned(text string) bool { return strings.HasPrefix(text, "+") || strings.HasPrefix(text, "-") }

func (p *parser) number(text string, scale float64, wrong *Error) *Error {
	n, err := units.Number.Parse(text)
	if err != nil {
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
