package ci

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// AnnotationsPerStep is how many error annotations GitHub keeps of one step; it drops the rest without a word.
const AnnotationsPerStep = 10

// WriteAnnotations writes what is wrong with runs as GitHub workflow commands, the worst first. What exceeds the limit
// is counted in the last one.
func WriteAnnotations(w io.Writer, runs ...*summary.Summary) error {
	var lines []string
	for _, collect := range []func(*summary.Summary) []string{violations, missed, undecided} {
		for _, s := range runs {
			lines = append(lines, collect(s)...)
		}
	}
	if over := len(lines) - AnnotationsPerStep; over > 0 {
		lines = append(lines[:AnnotationsPerStep-1], annotation("title=Whitewater", fmt.Sprintf("+%d more, see the step summary", over+1)))
	}
	if _, err := io.WriteString(w, strings.Join(lines, "")); err != nil {
		return err
	}
	return WriteRemarks(w, untestedRemarks(runs))
}

// UntestedRemark returns the warning for a gap.
func UntestedRemark(gap string) Remark { return Remark{Title: "not tested", Text: gap} }

// untestedRemarks returns a warning for each gap in any of the runs.
func untestedRemarks(runs []*summary.Summary) (remarks []Remark) {
	for _, s := range runs {
		for _, gap := range summary.BriefUntested(s) {
			if remark := UntestedRemark(gap); !slices.Contains(remarks, remark) {
				remarks = append(remarks, remark)
			}
		}
	}
	return remarks
}

// Remark is about some lines of a file, or about a whole job if it has no file.
type Remark struct {
	Error       bool // otherwise, it is a warning
	File        string
	Line, Last  int
	Title, Text string
}

// WriteRemarks writes the first remarks of each kind as GitHub workflow commands.
func WriteRemarks(w io.Writer, remarks []Remark) error {
	var b strings.Builder
	count := map[bool]int{}
	for _, r := range remarks {
		if count[r.Error]++; count[r.Error] > AnnotationsPerStep {
			continue
		}
		where := ""
		if r.File != "" {
			where = fmt.Sprintf("file=%s,line=%d,endLine=%d,", escape.Property(r.File), r.Line, r.Last)
		}
		line := annotation(where+"title="+escape.Property(r.Title), r.Text)
		if !r.Error {
			line = strings.Replace(line, "::error", "::warning", 1)
		}
		b.WriteString(line)
	}
	_, err := io.WriteString(w, b.String())
	return err
}

func violations(s *summary.Summary) (lines []string) {
	if s.Expect == "violation" {
		return nil
	}
	for _, r := range s.Checks {
		if r.Verdict == checker.Fail {
			lines = append(lines, annotation("title="+escape.Property(at("violation", s)), s.Titled(r)))
		}
	}
	return lines
}

func missed(s *summary.Summary) (lines []string) {
	for _, c := range s.Claims {
		if c.Verdict != claims.Missed {
			continue
		}
		line := claimAnnotation(c, "claim missed")
		if slices.Contains(s.Allowed, "claim") {
			line = strings.Replace(line, "::error", "::warning", 1)
		}
		lines = append(lines, line)
	}
	return lines
}

func undecided(s *summary.Summary) (lines []string) {
	for _, r := range s.Checks {
		if r.Verdict == checker.Unknown && s.Exit != summary.ExitPass {
			lines = append(lines, annotation("title="+escape.Property(at("unknown", s)), r.Checker+": "+r.Why))
		}
	}
	for _, c := range s.Claims {
		if c.Verdict == claims.Inconclusive && s.Exit != summary.ExitPass {
			lines = append(lines, claimAnnotation(c, "claim inconclusive"))
		}
	}
	if len(lines) == 0 && s.Exit != summary.ExitPass && s.Exit != summary.ExitViolation && s.Exit != summary.ExitClaim {
		lines = append(lines, annotation("title="+escape.Property(at(strings.ToLower(s.Verdict), s)), s.Explanation()))
	}
	return lines
}

// at is what was found, with the scenario in which it was found. The history of another tool has none.
func at(what string, s *summary.Summary) string {
	if s.Meta.Scenario == "" {
		return what
	}
	return what + " in " + s.Meta.Scenario
}

func claimAnnotation(c claims.Judged, what string) string {
	where := ""
	if c.File != "" {
		where = fmt.Sprintf("file=%s,line=%d,", escape.Property(c.File), c.Line)
	}
	text := fmt.Sprintf("%s: measured %s %s", c.Expr, c.ShowValue(), c.Interval())
	for _, more := range []string{c.Why, c.Advice()} {
		if more != "" {
			text = strings.TrimSpace(text) + "; " + more
		}
	}
	return annotation(where+"title="+escape.Property(what), text)
}

func annotation(properties, message string) string {
	return "::error " + properties + "::" + escape.Message(verdict.ClipLine(message, 500)) + "\n"
}

// WriteOutputs writes the step's outputs, for GITHUB_OUTPUT. A value never spans lines.
func WriteOutputs(w io.Writer, s *summary.Summary) error {
	_, err := fmt.Fprintf(w, "verdict=%s\nexit-code=%d\nreport=%s\n", strings.ToLower(s.Verdict), s.Exit, strings.Join(strings.Fields(s.Report), " "))
	return err
}
