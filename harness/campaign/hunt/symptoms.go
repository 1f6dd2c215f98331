package hunt

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/known"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// Symptom is the first thing that went wrong in a run, with what followed from it.
type Symptom struct {
	// Title is the same in all runs that go wrong in the same way: "Missed watch event (unreliable)".
	Title        string   `json:"title"`
	Check        string   `json:"check"`
	First        string   `json:"first"`                  // the check's sentence
	Rule         string   `json:"rule,omitempty"`         // that the store broke
	Consequences []string `json:"consequences,omitempty"` // titles of the other anomalies
	Log          []string `json:"log,omitempty"`          // the last lines of a member that crashed, or the goroutines of one that is stuck
	// SetAside says that this is a known bug that doesn't count as a violation.
	SetAside bool `json:"set_aside,omitempty"`

	anomaly string
	at      time.Duration
	later   bool       // at is only the time of what the symptom is about, such as a change that a watch got wrong long afterwards
	bug     *known.Bug // that certainly causes it
	divides bool       // it is a wrong decision about a permission, after which the data went wrong
}

const (
	crashes   = "crashes"
	powerCuts = "power-cuts"
	// onlyDeletion ends the title of a missed event that is a deletion. Stores keep those in another way than values, and so lose them for
	// other reasons.
	onlyDeletion = " (a deletion)"
	// onlyBookmark is the title for a watch that ended just after a bookmark. It may still have delivered what it lacks, or was behind with.
	onlyBookmark = "Missed watch event (only a bookmark came)"
	// atTheEnd is the time of what only shows when members are compared after the load.
	atTheEnd = time.Duration(math.MaxInt64)
)

// features has the checks of things that can go wrong while the store's data stays right, by the feature that they are about.
var features = map[string]string{
	"watch": "watches", "auth": "permissions", "lease": "leases", "discovery": "leases", "lock": "leases", "election": "leases",
	powerCuts: "disks", // nothing has gone wrong in the run itself
}

// lasting are the anomalies that name a finding if a run has them, the worse one first. Clients notice them in many ways.
var lasting = []string{"Members disagree", "Lost write"}

// symptomsOf returns what went wrong in a run, once for each cause as far as one run can show that. Wrong data or a crash can cause
// anything, so all others are its consequences; only a wrong decision about a permission can cause those in turn. Otherwise, each feature has
// its own first symptom. A known bug with a symptom of its own stands apart, so that it hides nothing.
func symptomsOf(sum *reports.Summary, h *history.History) (causes []Symptom) {
	all := sightings(sum, h)
	core := slices.IndexFunc(all, func(s Symptom) bool { return features[s.Check] == "" })
	if core >= 0 {
		if i := slices.IndexFunc(all[:core], func(s Symptom) bool { return s.Check == "auth" && s.bug == nil }); i >= 0 {
			core, all[i].divides = i, true
		}
		causes = append(causes, all[core])
	}
	for _, s := range all {
		i := slices.IndexFunc(causes, func(c Symptom) bool { return c.explains(s) })
		switch {
		case i < 0:
			causes = append(causes, s)
		case s.anomaly != causes[i].anomaly && !slices.Contains(causes[i].Consequences, s.anomaly):
			causes[i].Consequences = append(causes[i].Consequences, s.anomaly)
		}
	}
	if core >= 0 && causes[0].Check != crashes && !causes[0].divides {
		causes[0].nameByLasting()
	}
	return causes
}

// explains reports whether another symptom may have followed from this one.
func (s Symptom) explains(later Symptom) bool {
	switch {
	case later.bug != nil:
		return later.bug == s.bug
	case s.bug != nil:
		return s.bug.Certain && !s.SetAside && later.Check == s.Check
	}
	return s.divides || features[s.Check] == "" || features[s.Check] == features[later.Check]
}

func (s *Symptom) nameByLasting() {
	for _, name := range lasting {
		if s.anomaly == name {
			return
		}
		if i := slices.Index(s.Consequences, name); i >= 0 {
			s.Title, s.Consequences = name, slices.Delete(s.Consequences, i, i+1)
			return
		}
	}
}

// sightings returns everything that the checks found, in order of time.
func sightings(sum *reports.Summary, h *history.History) (all []Symptom) {
	for _, c := range sum.Counterexamples {
		all = append(all, sighting(c, sum, h))
	}
	for _, r := range sum.Checks {
		if r.Verdict == checker.Fail && len(r.Counterexample) == 0 {
			title := "Violation of " + r.Checker
			all = append(all, Symptom{Title: title, Check: r.Checker, First: r.Why, anomaly: title, at: atTheEnd})
		}
		for _, aside := range r.Known {
			if bug, ok := known.Find(aside.Bug); ok && bug.Unmistakable {
				all = append(all, ofBug(Symptom{Check: r.Checker, First: bug.Title, at: atTheEnd}, bug))
			}
		}
	}
	slices.SortStableFunc(all, func(a, b Symptom) int { return cmp.Compare(a.at, b.at) })
	return all
}

func sighting(c summary.Counterexample, sum *reports.Summary, h *history.History) Symptom {
	s := Symptom{Title: c.Title, Check: c.Check, First: c.Why, Rule: c.Rule, anomaly: c.Title, at: timeOf(c)}
	s.later = c.Check == "watch" || c.Check != crashes && !slices.ContainsFunc(c.Ops, c.Accused)
	if bug := known.Causing(&sum.Meta, c.Check, c.Kind); bug != nil {
		return ofBug(s, bug)
	}
	switch {
	case c.Check == crashes:
		s.describeCrash(h)
	case c.Check == "recovery":
		if found := stuckMember.FindStringSubmatch(c.Why); found != nil {
			s.Log = h.Stacks(history.NodeID(found[1]))
		}
	case (c.Kind == "unreliable" || c.Kind == "wrongly-compacted") && endedAtBookmark(h, c.Why):
		s.Title = onlyBookmark
	case c.Kind == "unreliable" && strings.Contains(c.Why, " saw a delete at "):
		s.Title += onlyDeletion
	case features[c.Check] != "":
		s.Title += " (" + c.Kind + ")"
	}
	return s
}

// endedAtBookmark reports whether the watch of a sentence was ended within a second after a bookmark, and before any further event.
func endedAtBookmark(h *history.History, why string) bool {
	found := watchNumber.FindStringSubmatch(why)
	return found != nil && slices.ContainsFunc(h.Watches, func(w history.Watch) bool {
		if strconv.Itoa(w.ID) != found[1] || len(w.Responses) == 0 || w.Compacted == 0 && w.Error == "" {
			return false
		}
		last := w.Responses[len(w.Responses)-1]
		return last.Progress && w.Closed-last.At < time.Second
	})
}

func ofBug(s Symptom, bug *known.Bug) Symptom {
	s.Title, s.bug, s.SetAside = strings.ToUpper(bug.Title[:1])+bug.Title[1:], bug, bug.Unmistakable
	return s
}

// timeOf returns when a counterexample was complete: at the answer that it accuses, or else at its last one.
func timeOf(c summary.Counterexample) (at time.Duration) {
	if len(c.Ops) == 0 {
		return atTheEnd
	}
	for _, op := range c.Ops {
		if c.Accused(op) {
			return max(op.Call, op.Return)
		}
		at = max(at, op.Call, op.Return)
	}
	return at
}

var (
	crashed     = regexp.MustCompile(`(\S+) (?:logged|ended unexpectedly) at (−?[\d.]+) s(?:, line \d+)?: (.*)`)
	watchNumber = regexp.MustCompile(`\bwatch (\d+) on `)
	stuckMember = regexp.MustCompile(`healed, (\S+) `)
	message     = regexp.MustCompile(`"msg":"((?:[^"\\]|\\.)*)"`)
	// varying matches what differs between two crashes of one kind: numbers, IDs, addresses, and quoted data.
	varying = regexp.MustCompile(`\b(0x)?[0-9a-f]*[0-9][0-9a-f]*\b|\\?"[^"]*"`)
	frame   = regexp.MustCompile(`^(?:\S+/)?([\w-]+\.\S+)\(.*\)$`)
)

// describeCrash names a crash by its message. An error of the Go runtime says little, so the function in which it happened is added.
func (s *Symptom) describeCrash(h *history.History) {
	found := crashed.FindStringSubmatch(s.First)
	if found == nil {
		return
	}
	seconds, _ := strconv.ParseFloat(strings.Replace(found[2], "−", "-", 1), 64) // the pattern only matches numbers
	s.at = h.Start() + time.Duration(seconds*float64(time.Second))
	s.Log = lastLines(h, history.NodeID(found[1]), s.at-time.Millisecond)
	text := strings.TrimPrefix(found[3], "panic: ")
	if logged := message.FindStringSubmatch(text); logged != nil {
		text = logged[1]
	}
	s.Title += ": " + summary.Clip(varying.ReplaceAllString(text, "…"), 100)
	if !strings.Contains(text, "runtime error") {
		return
	}
	for _, line := range s.Log {
		if call := frame.FindStringSubmatch(line); call != nil && !strings.HasPrefix(call[1], "runtime.") {
			s.Title += " in " + call[1]
			return
		}
	}
}

// lastLines returns the end of a member's log at its first unexpected exit from a time on.
func lastLines(h *history.History, node history.NodeID, from time.Duration) []string {
	for _, e := range h.Evidence {
		for _, exit := range e.Exits {
			if e.Node == node && exit.At >= from {
				return exit.Tail
			}
		}
	}
	return nil
}
