package cause

import (
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
)

// framesShown is how many calls of a stack are written.
const framesShown = 6

// Text returns the claims for a terminal. Source code is user data, so control characters are made visible.
func (c *Cause) Text() string {
	var b strings.Builder
	for _, claim := range c.supported() {
		lines := []string{"- " + claim.Labeled()}
		if evidence := claim.Evidence(); evidence != "" {
			lines = append(lines, "  ("+evidence+")")
		}
		for _, line := range claim.details() {
			lines = append(lines, strings.TrimRight("    "+line, " "))
		}
		for _, line := range lines {
			b.WriteString(escape.Terminal(line) + "\n")
		}
	}
	return b.String()
}

// Labeled returns the claim's sentence, so that nobody takes a trigger for the cause.
func (c Claim) Labeled() string {
	if c.Label() == "trigger" {
		return "Trigger: " + c.Says
	}
	return c.Says
}

// supported returns the claims without the stacks that no experiment points to. What a member happened to be doing when it
// died is mostly waiting, so only reports have that.
func (c *Cause) supported() (claims []Claim) {
	for _, claim := range c.Claims {
		switch {
		case claim.Kind == Crash && len(claim.Stacks) > 0 && len(claim.Unsynced) == 0:
			continue
		case len(claim.Trials) == 0 && claim.Kind != Race:
			claim.Stacks = nil
		case claim.Kind == Window || claim.Kind == Harmless: // the first one is the step that matters
			claim.Stacks = claim.Stacks[:min(1, len(claim.Stacks))]
		}
		claims = append(claims, claim)
	}
	return claims
}

// Rows returns the claims for layout.Fields: all of them, or only the first, with a few lines of its source code.
func (c *Cause) Rows(all bool) (rows [][]string) {
	const above, below = 3, 1
	for _, claim := range c.supported() {
		text, lines := claim.Says, claim.details()
		if evidence := claim.Evidence(); evidence != "" {
			text += " (" + evidence + ")"
		}
		if !all && len(claim.Stacks) > 0 && len(claim.Stacks[0].Frames) > 0 {
			s := claim.Stacks[0]
			s.Source = slices.DeleteFunc(slices.Clone(s.Source), func(l Line) bool {
				return l.Number < s.Frames[0].Line-above || l.Number > s.Frames[0].Line+below
			})
			lines = s.listing()
		}
		rows = append(rows, []string{claim.Label(), text})
		for _, line := range lines {
			rows = append(rows, []string{layout.Verbatim, line})
		}
		if !all {
			break
		}
	}
	return rows
}

// Markdown returns the claims for an issue tracker.
func (c *Cause) Markdown() string {
	var b strings.Builder
	for _, claim := range c.Claims {
		b.WriteString("\n" + escape.Markdown(claim.Labeled()))
		if evidence := claim.Evidence(); evidence != "" {
			b.WriteString(" It showed in " + escape.Markdown(evidence) + ".")
		}
		if b.WriteString("\n"); len(claim.details()) == 0 {
			continue
		}
		b.WriteString("\n```\n")
		for _, line := range claim.details() {
			b.WriteString(escape.Fenced(line) + "\n")
		}
		b.WriteString("```\n")
	}
	return b.String()
}

// details returns the lines that show a claim's stacks, the first one with its source code, and what wasn't synced.
func (c Claim) details() (lines []string) {
	for i, s := range c.Stacks {
		if s.Member != "" { // otherwise, it is only a place, which the claim has named
			lines = append(lines, fmt.Sprintf("%s at %s: %s", s.Member, Moment(s.At), s.Doing))
			for _, f := range s.Frames[:min(len(s.Frames), framesShown)] {
				lines = append(lines, "    "+f.String())
			}
		}
		if i == 0 && len(s.Frames) > 0 {
			lines = append(lines, s.listing()...)
		}
	}
	for _, text := range c.Unsynced {
		lines = append(lines, "not synced: "+text)
	}
	return lines
}

// listing returns the source code of a stack without the indentation that all lines share. Its own line is marked.
func (s Stack) listing() (lines []string) {
	shared := -1
	for _, l := range s.Source {
		if code := strings.TrimLeft(l.Text, "\t"); code != "" && (shared < 0 || len(l.Text)-len(code) < shared) {
			shared = len(l.Text) - len(code)
		}
	}
	for _, l := range s.Source {
		mark := " "
		if l.Number == s.Frames[0].Line {
			mark = ">"
		}
		text := strings.ReplaceAll(l.Text[min(len(l.Text), max(0, shared)):], "\t", "    ")
		lines = append(lines, fmt.Sprintf("  %s %4d  %s", mark, l.Number, text))
	}
	return lines
}
