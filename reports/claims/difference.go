package claims

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/reports/latency"
)

// ParseDifference reads a claim on how much a set of runs differs from another: the grammar of Parse with a change in
// place of the limit, "read.p99{quiet} < +5%", "all.rate > -2%". The limit is a share: .05 is 5 % more than before.
// Its error is an *Error.
func ParseDifference(expr string) (Claim, error) {
	return parse(expr, (*parser).comparable, (*parser).phase, (*parser).whole, (*parser).sign, (*parser).change)
}

// comparable is a metric of which runs keep enough to be compared by.
func (p *parser) comparable() *Error {
	if err := p.metric(); err != nil {
		return err
	}
	m := p.claim.Metric
	ofOperations := m.PerOp && (m.Quantile > 0 || m.Name == "rate" || m.Name == "mean")
	if !ofOperations && !m.OfMembers && !m.Counted {
		text := strings.TrimSpace(p.expr[:p.at])
		return &Error{At: len(p.expr[:p.at]) - len(strings.TrimLeft(p.expr[:p.at], " ")), Len: len(text),
			Problem: fmt.Sprintf("%q cannot be used in a claim about a difference", text),
			Allowed: "an operation and a percentile, mean, or rate, or a metric of the members: read.p99, all.rate, members.memory.max, work.instructions"}
	}
	p.claim.Unit = Share
	p.noWindow = true
	return nil
}

// whole refuses a phase for a metric of the members, of which runs only keep the value for the whole load.
func (p *parser) whole() *Error {
	if !p.claim.Metric.OfMembers || p.claim.Phase == latency.All {
		return nil
	}
	at := strings.IndexByte(p.expr, '{')
	return &Error{At: at, Len: p.at - at, Problem: "what members use is compared over the whole load; remove the phase"}
}

func (p *parser) change() *Error {
	text, at := p.word("")
	digits, ok := strings.CutSuffix(text, "%")
	percent, err := strconv.ParseFloat(digits, 64)
	if !ok || err != nil || !(percent > -100 && percent < 1e6) {
		return &Error{At: at, Len: len(text), Problem: fmt.Sprintf("%q is not a change", text), Allowed: "+5%, -2%, 0%"}
	}
	p.claim.Limit = percent / 100
	return nil
}
