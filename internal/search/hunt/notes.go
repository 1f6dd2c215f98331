package hunt

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/search/blame"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/generate"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// This file has the rows of a result that follow its causes. Each has a label and a sentence.

// notes returns what a reader needs to know what the verdict is worth. Unless they are wanted in full, each topic takes one line.
func (h *Hunt) notes(full bool) (rows [][]string) {
	if change := h.state.Change; change != nil {
		rows = change.Rows()
	}
	if !full {
		rows = slices.DeleteFunc(rows, func(row []string) bool { return row[0] == "ran" })
		for _, row := range rows {
			row[1] = verdict.ClipLine(row[1], 300) // the row "change" has the count of a long list
		}
	}
	missing, untested, untried := h.gaps()
	rows = slices.Concat(rows, h.upgradeNotes(), missing.rows(), h.programNotes())
	topics := append(h.state.otherOutcomes(), untested)
	if !full { // the notes of the search have that list
		topics = append(topics, untried)
	}
	for _, t := range topics {
		if full {
			rows = append(rows, t.rows()...)
		} else if len(t.items) > 0 {
			rows = append(rows, t.line(h.opts.Width))
		}
	}
	return rows
}

// details returns the notes for the report: all in full, and what the hunt has to say about its own search.
func (h *Hunt) details() (rows [][]string) {
	s := h.state
	for _, a := range s.changed() {
		rows = slices.Concat(rows, [][]string{{"changed", strings.TrimPrefix(a.First, "unexpected: ")}}, h.changedFacts(a))
	}
	rows = append(rows, h.notes(true)...)
	if len(s.Excused) > 0 {
		rows = append(rows, []string{"excused", summary.Excuses(s.Excused)})
	}
	return slices.Concat(rows, h.budgetNotes(), h.searchNotes())
}

// topic is a list that a result only counts, and that the report has in full.
type topic struct {
	label, noun string
	items       []item
}

// item is an entry of a topic. It may stand for several of what the topic counts.
type item struct {
	name, text string
	count      int
	noun       string // of what it counts; "" = the topic's
}

func (t *topic) add(name, text string) {
	t.items = append(t.items, item{name: name, text: text, count: 1})
}

// troubleNouns name the outcomes of a comparison that aren't known to be bugs, so that they aren't counted as problems.
var troubleNouns = map[blame.Kind]string{blame.Excuse: "excuse", blame.Doubt: "inconclusive outcome"}

// addOutcome adds a finding or a trouble.
func (t *topic) addOutcome(f *Finding) {
	t.add(f.Title, f.seenAs(f.Title))
	if f.Trouble != nil {
		t.items[len(t.items)-1].noun = troubleNouns[f.Trouble.Kind]
	}
}

func (t topic) rows() (rows [][]string) {
	for _, item := range t.items {
		rows = append(rows, []string{t.label, item.text})
	}
	return rows
}

// line returns the topic's counts, and as many of its names as fit on one line.
func (t topic) line(width int) []string {
	const labelColumns, narrowest = len("worth a look  "), 80
	var nouns, names, counts []string
	totals := map[string]int{}
	for _, item := range t.items {
		noun := cmp.Or(item.noun, t.noun)
		totals[noun] += item.count
		nouns, names = distinct.Append(nouns, noun), distinct.Append(names, item.name)
	}
	for _, noun := range nouns {
		counts = append(counts, verdict.Count(totals[noun], noun))
	}
	text := strings.Join(counts, ", ") + ": " + strings.Join(names, ", ")
	return []string{t.label, verdict.ClipLine(text, max(width, narrowest)-labelColumns)}
}

// otherOutcomes returns the bad outcomes that aren't violations, those that may be new bugs first.
func (s *State) otherOutcomes() []topic {
	leads := topic{label: "undecided", noun: "lead"}
	old, rare := topic{label: "old", noun: "problem"}, topic{label: "rare", noun: "problem"}
	for _, f := range s.outcomes() {
		switch b := f.Blame; {
		case b == nil, s.violates(f), f.Accepted != nil && f.dismissed():
		case !b.Passes():
			leads.add(f.Title, f.seenAs(f.Title))
		case b.Verdict == blame.Old:
			old.addOutcome(f)
		default:
			rare.addOutcome(f)
		}
	}
	return []topic{leads, s.suspicious(), old, rare, s.acceptances(), s.withoutVerdict()}
}

// seenAs names a finding, and says how often it has occurred, in the search and in a comparison.
func (f *Finding) seenAs(title string) string {
	text := fmt.Sprintf("%s, in %s", title, verdict.Count(f.Runs, "run"))
	if f.Blame != nil {
		text += ": " + f.Blame.Evidence()
	}
	return text
}

// gaps returns what the hunt was asked for and hasn't tested, what else it couldn't test, and what it didn't get to.
func (h *Hunt) gaps() (missing, untested, untried topic) {
	missing, untested, untried = topic{label: "missing"}, topic{label: "untested", noun: "gap"}, topic{label: "not tried", noun: "item"}
	requested := append([]string{"faults", "finished-runs", "cluster-size", "seed-files"}, h.opts.Space.Requested...) // every hunt is asked for these
	gaps := gapsOf(h.coverage())
	for i, line := range capability.Lines(gaps) {
		name := cmp.Or(gaps[i].Fault, gaps[i].Check, gaps[i].Gap)
		if inCommon(strings.Split(gaps[i].Subject(), ", "), requested) > 0 {
			missing.add(name, line)
		} else {
			untested.add(name, line)
		}
	}
	var unmet []string
	for _, name := range slices.DeleteFunc(h.search.Unreached(), generate.IsEvent) {
		if slices.Contains(requested, name) {
			unmet = append(unmet, name)
		} else {
			untried.add(name, name)
		}
	}
	if len(unmet) > 0 {
		missing.add("", strings.Join(unmet, ", ")+": not tested in any run")
	}
	return missing, untested, untried
}
