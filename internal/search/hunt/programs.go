package hunt

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/search/internal/answers"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/internal/search/study"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// This file compares the answers to a hunt's programs: with those of the base, and with those of their twins.

// programState is what a hunt has found out with programs.
type programState struct {
	Begun int `json:"begun"`
	Runs  int `json:"runs"`  // of those that came to an end
	Steps int `json:"steps"` // of those
	// These count the programs whose answers were compared.
	WithBase int `json:"compared_with_base,omitempty"`
	WithTwin int `json:"compared_with_twin,omitempty"`
	// Varying counts the programs whose answers differed, but not with every timing, by the kind of the first difference.
	Varying counts `json:"differed_by_chance,omitempty"`
	// Open counts the differences that there was no time to confirm, in this call.
	Open    int              `json:"unconfirmed,omitempty"`
	Kinds   counts           `json:"differences,omitempty"` // how many programs had each kind that is confirmed
	Changed []*changedAnswer `json:"changed_answers,omitempty"`
}

// comparison is the experiment that follows the first run of a program.
type comparison struct {
	*lab.Session
	job      *scenarios.Scenario // that is under way
	pursuing string              // the kind of difference that it is confirming or shrinking; "" = none
	news     []string
}

const (
	// A difference gets so many further timings on each side before it is shrunk, and so many afterwards.
	timingsBefore, timingsAfter = 2, 4
	// twinOneIn is how many programs of a hunt that judges a change come to one twin. The base shows nearly all that it would.
	twinOneIn = 5
	// longestShrinking limits that of one difference.
	longestShrinking = 3 * time.Minute
)

// nextComparison returns the next job of any comparison, or false if none has one now.
func (h *Hunt) nextComparison() (campaign.Job, bool) {
	for _, c := range h.comparisons {
		if h.opts.Gate != nil && h.state.violated() || h.opts.UntilFail && h.failed() && c.pursuing == "" {
			continue
		}
		if job, ok := c.NextIf(h.fits); ok {
			c.job = job.Scenario
			return job, true
		}
	}
	return campaign.Job{}, false
}

func (h *Hunt) comparisonOf(r campaign.Result) *comparison {
	if i := slices.IndexFunc(h.comparisons, func(c *comparison) bool { return c.job == r.Scenario }); i >= 0 {
		return h.comparisons[i]
	}
	return nil
}

func (h *Hunt) recordCompared(c *comparison, r campaign.Result) (news []string) {
	h.state.Searching += r.Took.Seconds()
	if c.Take(r); c.Done() {
		c.Close()
		h.comparisons = slices.DeleteFunc(h.comparisons, func(other *comparison) bool { return other == c })
	}
	news, c.news = c.news, nil
	return news
}

func (h *Hunt) stopComparisons() {
	for _, c := range h.comparisons {
		if c.Close(); c.pursuing != "" && h.state.Programs.Kinds[c.pursuing] == 0 {
			h.state.Programs.Open++
		}
	}
}

// compareAnswers starts the comparisons that follow the first run of a program.
func (h *Hunt) compareAnswers(r campaign.Result, own program.Transcript) {
	p := &h.state.Programs
	p.Runs, p.Steps = p.Runs+1, p.Steps+len(own)
	if r.Exit() == reports.ExitPass {
		h.answers.put(r.Scenario, h.opts.Build, own)
	}
	if r.Violated() {
		return
	}
	c, withTwin := &comparison{}, own.HasTwin() && (h.opts.Gate == nil || p.Runs%twinOneIn == 0)
	c.Session = lab.Start(func(l *lab.Lab) {
		if h.opts.Gate != nil {
			h.compareWithBase(c, l, r.Scenario, own)
		}
		if withTwin {
			sides := h.sides(l)
			if other, _ := sides.Other(r.Scenario); len(other) > 0 {
				p.WithTwin++
				h.pursue(c, sides, r.Scenario, own, other)
			}
		}
	})
	if !c.Done() {
		h.comparisons = append(h.comparisons, c)
	}
}

// sides returns those of a program and its twin.
func (h *Hunt) sides(l *lab.Lab) *answers.Sides {
	sides := &answers.Sides{Lab: l, Root: h.opts.Store.Root, Profile: h.storeProfile()}
	sides.Known = func(kind string) bool { return h.state.Programs.Kinds[kindOn(sides, kind)] > 0 }
	return sides
}

func kindOn(sides *answers.Sides, kind string) string {
	if sides.Base == nil {
		return "twin: " + kind
	}
	return "base: " + kind
}

func (h *Hunt) compareWithBase(c *comparison, l *lab.Lab, s *scenarios.Scenario, own program.Transcript) {
	g, sides := h.opts.Gate, h.sides(l)
	sides.Base = func(s *scenarios.Scenario) { g.OnBase(&s.Target) }
	fitted := new(*s)
	if g.Fit != nil {
		g.Fit(fitted)
	}
	other, refusal := unlessDifferent(sides, own, h.answers.get(s, h.state.Change.BaseBuild)), ""
	if other == nil && maps.Equal(fitted.Target.Args, s.Target.Args) {
		other, refusal = sides.Other(s)
	}
	if len(other) == 0 { // both sides do without the settings that the base lacks
		fitted.Target.Args = maps.Clone(fitted.Target.Args)
		maps.DeleteFunc(fitted.Target.Args, func(name, _ string) bool { return strings.Contains(refusal, name) })
		if len(fitted.Target.Args) == len(s.Target.Args) {
			return
		}
		s, own = fitted, sides.Own(fitted)
		other, _ = sides.Other(s)
	}
	if len(other) > 0 {
		h.state.Programs.WithBase++
		h.answers.put(s, h.state.Change.BaseBuild, other)
		h.pursue(c, sides, s, own, other)
	}
}

// unlessDifferent returns the stored answers of the base, or nil if they have a new difference. The base is asked again then, because
// another release of Whitewater may have written them down, and such a difference would hide all later ones in every hunt.
func unlessDifferent(sides *answers.Sides, own, stored program.Transcript) program.Transcript {
	if found, _ := sides.Differences(own, stored); len(found) > 0 {
		return nil
	}
	return stored
}

// pursue confirms, shrinks, and reports the first difference between two transcripts that the hunt doesn't have.
func (h *Hunt) pursue(c *comparison, sides *answers.Sides, s *scenarios.Scenario, own, other program.Transcript) {
	found, known := sides.Differences(own, other)
	for _, kind := range slices.Compact(slices.Sorted(slices.Values(known))) {
		h.state.Programs.Kinds[kindOn(sides, kind)]++
	}
	if len(found) == 0 || !h.claim(c, kindOn(sides, found[0].Kind())) {
		return
	}
	h.confirm(c, sides, s, found)
	c.pursuing = ""
}

func (h *Hunt) confirm(c *comparison, sides *answers.Sides, s *scenarios.Scenario, found []answers.Difference) {
	p, first := &h.state.Programs, found[0]
	if found = sides.Confirm(s, found, timingsBefore); len(found) == 0 {
		p.Varying.add(first.Kind())
		return
	}
	d := found[0]
	if sides.Known(d.Kind()) || !h.claim(c, kindOn(sides, d.Kind())) {
		return
	}
	if h.mayBeAccepted(d) && h.report(c, sides, s, d, nil) {
		return
	}
	left := h.share(.5, longestShrinking)
	more := func() bool { return left == nil || left() > 0 }
	small, inSmall := sides.Shrink(s, d, more)
	sure := more()
	if len(sides.Confirm(small, []answers.Difference{inSmall}, timingsAfter)) > 0 && h.report(c, sides, small, inSmall, &sure) {
		return
	}
	// Shrinking may have followed a difference that only came by chance.
	if len(sides.Confirm(s, found[:1], timingsAfter)) == 0 || !h.report(c, sides, s, d, new(false)) {
		p.Varying.add(d.Kind())
	}
}

// varyingNotes says which answers have differed by chance. They cost time, and may hide a later difference.
func (p *programState) varyingNotes() [][]string {
	kinds := slices.Sorted(maps.Keys(p.Varying))
	slices.SortStableFunc(kinds, func(a, b string) int { return p.Varying[b] - p.Varying[a] })
	var rows [][]string
	for _, kind := range kinds {
		rows = append(rows, []string{"by chance", fmt.Sprintf("%s, in %s", verdict.ClipLine(kind, 200), verdict.Count(p.Varying[kind], "program"))})
	}
	return rows
}

// claim makes a comparison the one that pursues a kind of difference, unless another one does.
func (h *Hunt) claim(c *comparison, kind string) bool {
	if slices.ContainsFunc(h.comparisons, func(other *comparison) bool { return other != c && other.pursuing == kind }) {
		return false
	}
	c.pursuing = kind
	return true
}

// report runs a program that expects the other side's answer, and files its symptom. Unless it has been shrunk, which
// sure says more about, it only does that if the symptom is accepted. It returns whether it has filed one.
func (h *Hunt) report(c *comparison, sides *answers.Sides, s *scenarios.Scenario, d answers.Difference, sure *bool) bool {
	r := sides.Prove(s, d)
	if r.Summary == nil {
		return false
	}
	i := slices.IndexFunc(r.Summary.Symptoms, func(seen symptom.Symptom) bool { return seen.Check == checker.Programs })
	if i < 0 {
		return false
	}
	seen, shown := r.Summary.Symptoms[i], study.Case{}
	if shown.Adopt(seen, r); sure == nil && h.acceptanceOf(&shown) == nil {
		return false
	}
	h.state.Programs.Kinds.add(c.pursuing)
	settle := func(to *study.Case) {
		if sure != nil {
			to.Settle(r, &sides.Profile, *sure, timingsBefore+timingsAfter)
		}
	}
	if sides.Base != nil {
		settle(&shown)
		h.fileChanged(c, sides.Lab, shown, d)
	} else if f := h.file(seen, r, ""); f != nil {
		settle(&f.Case)
		c.news = append(c.news, fmt.Sprintf("finding %d: %s", f.Number, f.Title))
	}
	return true
}

// programNotes says how much programs have tested.
func (h *Hunt) programNotes() [][]string {
	p := &h.state.Programs
	if p.Runs == 0 {
		return nil
	}
	text := fmt.Sprintf("%d ran, with %s; %d compared with a control run", p.Runs, verdict.Count(p.Steps, "step"), p.WithTwin)
	if h.state.Change != nil {
		text += fmt.Sprintf(", %d with the base", p.WithBase)
	}
	if p.Open > 0 {
		text += "; no time was left to confirm " + verdict.Count(p.Open, "difference")
	}
	return [][]string{{"programs", text}}
}
