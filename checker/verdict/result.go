package verdict

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// Result is a check's verdict, with the reason.
type Result struct {
	Checker        string           `json:"name"`
	Verdict        Verdict          `json:"result"`
	Why            string           `json:"why"` // one sentence
	Ops            int              `json:"ops"` // operations (or events, entries …) judged
	Keys           int              `json:"keys,omitempty"`
	Took           time.Duration    `json:"took_ns"`
	Details        []string         `json:"details,omitempty"` // further findings, a line each, at most Lines
	Counterexample []Counterexample `json:"counterexamples,omitempty"`
	// Extent says how much was examined, where the number of operations doesn't show it; "" = it does.
	Extent string `json:"extent,omitempty"`
	// Coverage has the evidence that the check needed, and what it got. A blocking gap makes it Unknown, unless it has found a violation.
	Coverage []history.Coverage `json:"coverage,omitempty"`
	// Porcupine is its opinion of the same history; nil = it wasn't asked.
	Porcupine *Opinion `json:"porcupine,omitempty"`
	// Goals are the server's own assertions that a test should reach.
	Goals []Goal `json:"goals,omitempty"`
	// OtherWriters says that the check is unknown, most likely because other clients wrote to the store.
	OtherWriters bool `json:"other_writers,omitempty"`
	// Spans are the times that the check's findings are about, for reports to mark; nil = none in particular.
	Spans []Span `json:"spans,omitempty"`
	// Known are bugs of the tested release that are among the check's findings.
	Known []KnownBug `json:"known,omitempty"`
	// Undecided is why a check that failed would be Unknown without its violations; "" = it would pass. It isn't stored.
	Undecided string `json:"-"`
	// Excused counts the broken rules that aren't violations, by their excuses.
	Excused []Excused `json:"excused,omitempty"`
	// Incidental says that the check was skipped because the run wasn't set up for it. That is only news to someone who has asked for the check.
	Incidental bool `json:"incidental,omitempty"`
	// LostWrites counts the acknowledged writes that the final reads prove lost, whether or not that is a violation.
	LostWrites int `json:"lost_writes,omitempty"`
	// LostWritesExact says that LostWrites is more than a lower bound: each key was written once, and all members agreed on it at the end.
	LostWritesExact bool `json:"lost_writes_exact,omitempty"`
	// CurrentReads says that the load had reads that must return the latest write, and so can reveal a loss before it is overwritten.
	CurrentReads bool `json:"current_reads,omitempty"`
	// Doubt names the first reason for which the verdict is Unknown, for counting: "too-few-operations". It may be empty.
	Doubt string `json:"doubt,omitempty"`
	// Explained is what went wrong because of a fault, and not by the store's own mistake: a sentence each.
	Explained []string `json:"explained,omitempty"`
	// Bug says that the checker itself misbehaved: it panicked, or evidence for its verdict did not hold when checked
	// again. The verdict is then Unknown, and says nothing of the store.
	Bug string `json:"bug,omitempty"`
}

// PassedWithExcuse reports whether the check passed although a rule was broken.
func (r *Result) PassedWithExcuse() bool { return r.Verdict == Pass && len(r.Excused) > 0 }

// Excuse takes back a violation. What was found stays in the details.
func (r *Result) Excuse(why string) {
	r.Details = Clip(append([]string{"it would have been a violation: " + r.Why}, r.Details...))
	r.Verdict, r.Counterexample, r.Why = Unknown, nil, why
}

// Excused is how often an excuse was used.
type Excused struct {
	Name     string `json:"name"`
	Reason   string `json:"reason"`
	Guess    bool   `json:"guess,omitempty"` // the run doesn't prove the reason for all of the findings
	Findings int    `json:"findings"`
}

// AddExcused adds to the count of an excuse, in a list that is sorted by name.
func AddExcused(all []Excused, more Excused) []Excused {
	i, found := slices.BinarySearchFunc(all, more, func(a, b Excused) int { return strings.Compare(a.Name, b.Name) })
	if !found {
		return slices.Insert(all, i, more)
	}
	all[i].Findings += more.Findings
	all[i].Guess = all[i].Guess || more.Guess
	return all
}

// Span is a time of the run, and what is wrong in it.
type Span struct {
	From time.Duration `json:"from"`
	To   time.Duration `json:"to"`
	What string        `json:"what"`
}

// KnownBug is a bug of the tested release that is known.
type KnownBug struct {
	Bug      string `json:"bug"` // "etcd 15220"
	Title    string `json:"title"`
	URL      string `json:"url"`
	FixedIn  string `json:"fixed_in"` // "" = no release has fixed it yet
	Findings int    `json:"findings"` // how often the check saw it
}

// AddKnown adds to the count of a bug's findings.
func AddKnown(all []KnownBug, more KnownBug) []KnownBug {
	i := slices.IndexFunc(all, func(b KnownBug) bool { return b.Bug == more.Bug })
	if i < 0 {
		return append(all, more)
	}
	all[i].Findings += more.Findings
	return all
}

// Status says whether the bug is fixed: "fixed in 3.5.8".
func (b KnownBug) Status() string {
	if b.FixedIn == "" {
		return "not fixed in any release yet"
	}
	return "fixed in " + b.FixedIn
}

// Lines bounds Result.Details; what is left out is counted in the last line.
const Lines = 50

// Counterexample is a small set of records that cannot be as the property says.
type Counterexample struct {
	Name  string       `json:"name"`           // names its folder: a key, an anomaly
	Kind  string       `json:"kind,omitempty"` // of the finding, among those of its check: "two-holders"
	Why   string       `json:"why"`            // one sentence
	Ops   []history.Op `json:"ops"`            // shrunk; in order of Call
	Notes []string     `json:"notes"`
	// Finding is the broken rule as a value, for programs.
	Finding Finding `json:"finding"`
	// Tables are evidence beside the operations.
	Tables []Table `json:"tables,omitempty"`
	// Context is what the cluster was doing at that time: leaders, terms, faults.
	Context []string          `json:"context,omitempty"`
	Of      int               `json:"of"` // number of operations before shrinking
	Files   map[string][]byte `json:"-"`  // "porcupine.html", "cycle.svg": written beside it
}

// FindingOf returns the counterexample's finding. If its check has set none, as one of a user's own may not, it is made from the kind.
func (c *Counterexample) FindingOf(check string) Finding {
	found := c.Finding
	if found.Kind == "" {
		found = Of(c.Kind)
	}
	found.Check = check
	found.Complete(c.Ops)
	return found
}

// ExamplesPerKind and examples bound the counterexamples of one check: a broken store breaks the same promise a
// thousand times, and the reader needs to see each kind once.
const (
	ExamplesPerKind = 2
	Examples        = 8
)

// Clip keeps the first Lines lines; the last one counts what was left out.
func Clip(lines []string) []string { return clip(lines, Lines, 0) }

// ClipCounting is Clip for more than Lines lines, after which some others were left out already.
func ClipCounting(lines []string, others int) []string { return clip(lines, Lines, others) }

func clip(lines []string, most, others int) []string {
	if len(lines) <= most {
		return lines
	}
	return append(lines[:most-1:most-1], fmt.Sprintf("… and %d more", len(lines)-most+1+others))
}

// FirstOf is the sentence of the first finding, with the number of others.
func FirstOf(why string, all int) string {
	if all > 1 {
		why += fmt.Sprintf(" (and %d more)", all-1)
	}
	return why
}

// During says what the cluster was doing between two moments, for a counterexample without operations.
func (c *Counterexample) During(h *history.History, from, to time.Duration) *Counterexample {
	if c != nil {
		c.Context = Meanwhile(h, from, to)
	}
	return c
}

// Show adds tables to a counterexample, if it is kept: they are made for those few alone.
func (c *Counterexample) Show(tables ...func() Table) *Counterexample {
	if c != nil {
		for _, table := range tables {
			if t := table(); len(t.Rows) > 0 {
				c.Tables = append(c.Tables, t)
			}
		}
	}
	return c
}
