package gate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/search/bisect"
	"github.com/whitewater-kv/whitewater/internal/search/blame"
	"github.com/whitewater-kv/whitewater/internal/search/ddmin"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/internal/source/change"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Place is the part of a change with which a run has shown a finding, while all the rest was undone. So it can be too large, but not wrong.
type Place struct {
	Hunks        []Hunk `json:"hunks,omitempty"`
	Dependencies bool   `json:"dependencies,omitempty"` // it has the change's versions of other modules
	Parts        int    `json:"parts"`                  // of the whole change
	Unknown      string `json:"unknown,omitempty"`      // why there is no such part
}

// Hunk is a part of a change, for readers.
type Hunk struct {
	Range
	Diff   string `json:"diff"`
	Commit string `json:"commit,omitempty"`
}

// mostNamed is how many hunks a place may have and still be of use.
const mostNamed = 5

// String returns the place as a sentence without a period.
func (p *Place) String() string {
	var parts []string
	for _, h := range p.Hunks {
		parts = append(parts, strings.TrimSuffix(h.String()+", "+h.Commit, ", "))
	}
	if p.Dependencies {
		parts = append(parts, "the new versions of dependencies in go.mod")
	}
	switch n := len(parts); {
	case p.Unknown != "":
		return "not known, because " + p.Unknown
	case p.Parts == 1:
		return parts[0]
	case n == 1:
		return fmt.Sprintf("%s; it also reproduces with the rest of the change reverted (%s)", parts[0], verdict.Count(p.Parts-1, "hunk"))
	}
	return fmt.Sprintf("within these %d of the change's %d hunks: %s", len(parts), p.Parts, strings.Join(parts, "; "))
}

// Locate searches for the fewest hunks with which a guilty change still shows its finding. It updates the blame's place after each build.
func (g *Gate) Locate(l *lab.Lab, b *Blame, s *scenarios.Scenario, question Question, more func() bool) {
	if g.Checkout == nil {
		b.Place = &Place{Unknown: cmp.Or(g.NoPlace, "hunks can only be reverted in a checkout")}
		return
	}
	parts, s := g.parts(), g.fair(s)
	b.Place = g.placeOf(parts, len(parts))
	if len(parts) == 1 {
		return
	}
	ddmin.Sweep(parts, func(kept []*change.Hunk) (shows, goOn bool) {
		if len(kept) == 0 { // that is the base
			return false, true
		}
		undone := slices.DeleteFunc(slices.Clone(parts), func(h *change.Hunk) bool { return h == dependencies || slices.Contains(kept, h) })
		choose, err := g.Checkout.With(g.Without(undone), slices.Contains(parts, dependencies) && !slices.Contains(kept, dependencies))
		if err != nil {
			return false, more()
		}
		partly := g.moved(s, choose, func(p change.Place) int { return g.LineWithout(p, undone) })
		if shows = showsIn(l, partly, question, b.Reproduced(), more); shows {
			b.Place = g.placeOf(kept, len(parts))
		}
		return shows, more()
	})
}

// dependencies stands for all hunks outside of the checkout.
var dependencies = &change.Hunk{}

// parts returns those of the change that can be undone by themselves.
func (g *Gate) parts() (parts []*change.Hunk) {
	for _, h := range g.Hunks {
		switch {
		case g.Checkout.Name(h.File) == "":
			parts = distinct.Append(parts, dependencies)
		case !h.Imports:
			parts = append(parts, h)
		}
	}
	return parts
}

// missedBelow is the chance of missing a finding below which a build counts as free of it.
const missedBelow = .05

// showsIn reports whether a build shows a finding. It tries so many seeds that it would rarely miss one that shows at the given rate.
func showsIn(l *lab.Lab, s *scenarios.Scenario, shows Question, rate blame.Count, more func() bool) bool {
	const mostSeeds, mostUnjudged = 20, 3
	absent := 0
	for seed := 1; seed <= mostSeeds && more() && rate.ChanceOfMissing(absent) > missedBelow; seed++ {
		switch shows(try(l, s, seed), blame.Change) {
		case bisect.Present:
			return true
		case bisect.Absent:
			absent++
		}
		if absent == 0 && seed >= mostUnjudged { // it may not compile
			break
		}
	}
	return false
}

func (g *Gate) placeOf(kept []*change.Hunk, parts int) *Place {
	p := &Place{Parts: parts, Dependencies: slices.Contains(kept, dependencies)}
	switch {
	case len(kept) == 0:
		return &Place{Unknown: "the change only touches imports"}
	case len(kept) > mostNamed:
		return &Place{Parts: parts, Unknown: fmt.Sprintf("the search only narrowed it down to %d of the change's %d hunks", len(kept), parts)}
	}
	for _, h := range kept {
		if h != dependencies {
			commit := g.Checkout.Commit(h.File, func(text []byte) bool { return g.In(h, text) })
			p.Hunks = append(p.Hunks, Hunk{g.rangeOf(h), diffOf(h), commit})
		}
	}
	return p
}

// diffOf returns the beginning of a hunk, as Git shows it.
func diffOf(h *change.Hunk) string {
	const mostLines = 8
	var b strings.Builder
	for i, lines := range [][]string{h.Old, h.New} {
		sign := "-+"[i : i+1]
		for _, line := range lines[:min(len(lines), mostLines)] {
			b.WriteString(sign + verdict.ClipText(strings.ToValidUTF8(strings.TrimRight(line, "\r\n"), "?"), 200) + "\n")
		}
		if len(lines) > mostLines {
			b.WriteString(sign + "…\n")
		}
	}
	return b.String()
}
