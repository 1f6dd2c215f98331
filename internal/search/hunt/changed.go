package hunt

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/findings/accepted"
	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/search/blame"
	"github.com/whitewater-kv/whitewater/internal/search/gate"
	"github.com/whitewater-kv/whitewater/internal/search/internal/answers"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/internal/search/study"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
)

// changedAnswer is one that a change gives, and its base doesn't. That isn't a violation, because a fix changes answers, too.
// Its scenario expects the answer of the base.
type changedAnswer struct {
	Number int `json:"number"` // from 1
	study.Case
	Kind string `json:"kind"` // see programState.Kinds
	// Before and Now are the fields in which the two answers differ.
	Before   string      `json:"before"`
	Now      string      `json:"now"`
	Says     string      `json:"says"` // the part of First that an entry for --accepted needs
	FoundAt  float64     `json:"found_after"`
	Place    *gate.Place `json:"place,omitempty"`
	Accepted *Acceptance `json:"accepted,omitempty"`
}

// mostLocated is for how many changed answers the hunk is searched, which takes builds.
const mostLocated = 5

func (h *Hunt) fileChanged(c *comparison, l *lab.Lab, shown study.Case, d answers.Difference) {
	p := &h.state.Programs
	a := &changedAnswer{Number: len(p.Changed) + 1, Case: shown, Kind: c.pursuing, FoundAt: h.state.Processor}
	paths := d.Own.Answer().Differences(d.Other.Answer(), true)
	a.Before, a.Now = describeFields(d.Other.Answer(), paths), describeFields(d.Own.Answer(), paths)
	if d.Path == program.Error { // another error is another change
		a.Says = a.First[strings.LastIndex(a.First, ", "+program.Error+" is ")+2:]
	}
	if a.Accepted, p.Changed = h.acceptanceOf(&a.Case), append(p.Changed, a); a.Accepted != nil {
		return
	}
	c.news = append(c.news, fmt.Sprintf("changed response %d: %s", a.Number, a.Key))
	if s, err := a.Parse(); err == nil && len(h.state.changed()) <= mostLocated {
		always := &gate.Blame{Facts: blame.Facts{WithIt: blame.Count{Shown: a.Seeds, Runs: a.Seeds}}}
		defer func() { a.Place = always.Place }() // also if the time ends first
		h.opts.Gate.Locate(l, always, s, h.opts.Gate.About(a.Symptom), h.inTime(.75))
	}
}

// describeFields returns the first few of some fields that an answer has.
func describeFields(a program.Answer, paths []string) string {
	const most = 4
	var fields []string
	for _, path := range paths {
		if value := a.Value(path); value != program.Nothing {
			fields = append(fields, path+": "+value)
		}
	}
	if len(fields) > most {
		fields = append(fields[:most], "…")
	}
	return cmp.Or(strings.Join(fields, ", "), "no "+paths[0])
}

// mayBeAccepted reports whether an entry has the symptom of a difference. If it covers its run, too, that needs no shrinking.
func (h *Hunt) mayBeAccepted(d answers.Difference) bool {
	name := "answers: " + program.Topic(d.Own.Step, d.Path)
	return slices.ContainsFunc(h.opts.Accepted, func(e accepted.Entry) bool { return e.Names(name) })
}

// changed returns the changed answers that aren't accepted.
func (s *State) changed() []*changedAnswer {
	return slices.DeleteFunc(slices.Clone(s.Programs.Changed), func(a *changedAnswer) bool { return a.Accepted != nil })
}

func (s Store) changedPath(h *State, a *changedAnswer) string {
	return filepath.Join(s.folder(h), fmt.Sprintf("answer-%d.yaml", a.Number))
}

// changedFacts describes a changed answer, a label and a sentence each.
func (h *Hunt) changedFacts(a *changedAnswer) [][]string {
	rows := append(programRows(&a.Case), []string{"before", a.Before}, []string{"now", a.Now})
	if t := a.Takes; t != nil && len(t.Settings)+len(t.Limits) > 0 {
		rows = append(rows, []string{"with", strings.Join(slices.Concat(t.Settings, t.Limits), ", ")})
	}
	rows = append(rows, placeFacts(a.Place)...)
	path := h.opts.Store.changedPath(h.state, a)
	return append(rows, []string{"repeat", h.opts.Store.Program + " run " + escape.Shell(path) + h.opts.Store.Option + h.state.options()})
}

// programRows returns the steps of a case's program, without what they expect. Of a long one, it has the last few.
func programRows(c *study.Case) (rows [][]string) {
	const shown = 12
	s, err := c.Parse()
	if err != nil {
		return nil
	}
	steps, label := slices.DeleteFunc(answers.StepsOf(s), program.Step.Expects), "program"
	if more := len(steps) - shown; more > 0 {
		rows, steps, label = [][]string{{label, verdict.Count(more, "step") + ", and then:"}}, steps[more:], ""
	}
	for _, step := range steps {
		rows, label = append(rows, []string{label, verdict.ClipLine(step.String(), 300)}), ""
	}
	return rows
}

func (a *changedAnswer) proposal(store string) *accepted.Entry {
	return &accepted.Entry{Title: a.Title, Store: store, Symptoms: []string{accepted.NameOf(&a.Symptom)}, Says: a.Says}
}
