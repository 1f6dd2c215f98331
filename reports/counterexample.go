package reports

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/reporting/html"
	"github.com/whitewater-kv/whitewater/internal/reporting/plots"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// renderCounterexamples makes a folder for each counterexample: its operations as event lines, the explanation, the
// timeline, and whatever its checker drew.
func renderCounterexamples(s *Summary) (out []Output, err error) {
	for _, c := range s.Counterexamples {
		out = append(out, Output{c.Folder + "/explain.md", []byte(explain(s, c))})
		if len(c.Ops) > 0 { // some are of watches, logs or members alone
			var lines []byte
			for i := range c.Ops {
				lines = history.AppendRecord(lines, history.Record{Return: &c.Ops[i]})
			}
			out = append(out, Output{c.Folder + "/ops.jsonl", lines}, Output{c.Folder + "/timeline.svg", []byte(plots.Timeline(s, c))})
		}
		for _, name := range slices.Sorted(maps.Keys(c.Files)) {
			data := c.Files[name]
			if name == verdict.PorcupinePage {
				if data, err = html.Porcupine(data, s, c); err != nil {
					return nil, err
				}
			}
			out = append(out, Output{c.Folder + "/" + path.Base(name), data})
		}
	}
	return out, nil
}

func explain(s *Summary, c summary.Counterexample) string {
	var b strings.Builder
	fmt.Fprintf(&b, "# %s: %s\n\n%s\n\nCheck: %s.", c.Title, escape.Markdown(c.Seen), escape.Markdown(c.Why), c.Check)
	if len(c.Ops) > 0 {
		fmt.Fprintf(&b, " %s of %d.", spelling.Count(len(c.Ops), "operation"), c.Of)
	}
	fmt.Fprintf(&b, " %s.\n\n", s.Clock())
	if len(c.Ops) > 0 {
		b.WriteString("```text\n")
		for _, op := range c.Ops {
			b.WriteString(escape.Fenced(s.LineOf(c, op)) + "\n")
		}
		b.WriteString("```\n\n")
	}
	for _, t := range c.Tables {
		title, rows, _ := strings.Cut(summary.TableText(t), "\n")
		fmt.Fprintf(&b, "%s\n\n```text\n%s```\n\n", escape.Markdown(title), rows)
	}
	fmt.Fprintf(&b, "**Why this is wrong:** %s\n\n", escape.Markdown(c.Rule))
	for _, note := range c.Notes {
		fmt.Fprintf(&b, "- %s\n", escape.Markdown(note))
	}
	if meanwhile := slices.Concat(c.Context, c.Facts); len(meanwhile) > 0 {
		b.WriteString("\nThe cluster at that time:\n\n")
		for _, note := range meanwhile {
			fmt.Fprintf(&b, "- %s\n", escape.Markdown(note))
		}
	}
	if again := s.Reproduce.Command; again != "" {
		fmt.Fprintf(&b, "\nRepeat: `%s`\n", again)
	}
	return b.String()
}

func renderOpinion(s *Summary) ([]Output, error) {
	o := summary.Opinion(s)
	switch {
	case o == nil || o.Picture == nil:
		return nil, nil
	case o.Wrong == "":
		return []Output{{verdict.PorcupinePage, o.Picture}}, nil
	}
	var refuted summary.Counterexample
	refuted.Title, refuted.Why = "Porcupine", summary.SayOpinion(o)
	page, err := html.Porcupine(o.Picture, s, refuted)
	return []Output{{verdict.PorcupinePage, page}}, err
}
