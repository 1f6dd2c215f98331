package compare

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/reporting/junit"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// WriteJUnit writes the comparison as JUnit XML, with a case for each metric or claim that decides it.
func WriteJUnit(w io.Writer, c *Comparison) error {
	suite := junit.Suite{Name: "compare", Time: "0", Properties: []junit.Property{
		{Name: "verdict", Value: c.Word()}, {Name: "exit_code", Value: fmt.Sprint(c.Exit)},
	}}
	add := func(class, name string, failure, problem *junit.Reason) {
		suite.Cases = append(suite.Cases, junit.Case{Class: class, Name: name, Time: "0", Failure: failure, Error: problem})
	}
	reason := func(kind string, words ...string) *junit.Reason {
		return &junit.Reason{Type: kind, Message: strings.Join(slices.DeleteFunc(words, func(word string) bool { return word == "" }), "; ")}
	}
	for _, r := range c.Rows {
		change := r.ShowFrom() + " before, " + r.ShowTo() + " now"
		switch {
		case r.outcome != "" && r.Verdict == "worse":
			add("compare.metrics", r.Metric, reason("violation", change), nil)
		case r.OfMembers || len(c.Claims) > 0 && r.outcome == "":
		case r.Verdict == "worse":
			add("compare.metrics", r.Metric, reason("claim", change, r.ShowInterval(), c.where(r.Metric)), nil)
		case r.Verdict == "same" || r.Verdict == "better":
			add("compare.metrics", r.Metric, nil, nil)
		default:
			add("compare.metrics", r.Metric, nil, reason("unknown", r.Verdict, change, r.ShowInterval(), r.doubt))
		}
	}
	for _, j := range c.Claims {
		switch j.Verdict {
		case claims.Met:
			add("compare.claims", j.Expr, nil, nil)
		case claims.Missed:
			add("compare.claims", j.Expr, reason("claim", "measured "+j.ShowChange(), j.ShowInterval(), j.Why, c.where(j.Metric.Name)), nil)
		default:
			add("compare.claims", j.Expr, nil, reason("unknown", j.Why))
		}
	}
	if failures, errors := suite.Count(); len(suite.Cases) == 0 || c.Exit != summary.ExitPass && failures+errors == 0 {
		add("compare", "runs", nil, reason("unknown", c.Reason))
	}
	suite.Excuse(c.Exit == summary.ExitPass, c.allowed)
	return junit.Write(w, suite)
}
