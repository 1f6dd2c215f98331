package claims

import (
	"fmt"
	"strconv"
	"strings"
)

// ParseDifference reads a claim on how much a set of runs differs from another: the grammar of Parse with a change in
// place of the limit, "read.p99{quiet} < +5%", "all.rate > -2%". The limit is a share: .05 is 5 % more than before.
// Its error is an *Error.
func ParseDifference(expr string) (Claim, error) {
	return parse(expr, (*parser).comparable, (*parser).phase, (*parser).sign, (*parser).change)
}

// comparable reads a metric that has a value.
func (p *parser) comparable() *Error {
	if err := p.metric(); err != nil {
		return err
	}
	if p.claim.Unit == Truth {
		text := strings.TrimSpace(p.expr[:p.at])
		return &Error{At: len(p.expr[:p.at]) - len(strings.TrimLeft(p.expr[:p.at], " ")), Len: len(text),
			Problem: fmt.Sprintf("%q cannot be used in a claim about a difference", text),
			Allowed: "any other metric; violations are always compared"}
	}
	p.claim.Unit = Share
	p.noWindow = true
	return nil
}

func (p *parser) change() *Error {
	text, at := p.word("")
	digits, ok := strings.CutSuffix(text, "%")
	percent, err := strconv.ParseFloat(strings.TrimSpace(digits), 64)
	if !ok || err != nil || !(percent > -100 && percent < 1e6) {
		return &Error{At: at, Len: len(text), Problem: fmt.Sprintf("%q is not a change", text), Allowed: "+5%, -2%, 0%"}
	}
	if p.claim.Metric.Unit == Share && !isSigned(text) {
		return &Error{At: at, Len: len(text), Problem: fmt.Sprintf("%q is ambiguous: write a relative change with a + or - sign", text), Allowed: "+5%, -2%, +0%"}
	}
	p.claim.Limit = percent / 100
	return nil
}
