// Package symptom reduces the findings of a run to their causes, and decides whether two runs show the same bug.
//
// Same is the only answer to that question. Hunts, shrinking, replays, bisect, and specimens all use it.
package symptom

import (
	"cmp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/known"
	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
)

// Symptom is the first thing that went wrong in a run for one cause, with what followed from it.
type Symptom struct {
	// Title names the symptom and what it needs: "Members disagree [kill, snapshot]".
	Title string `json:"title"`
	Identity
	Check        string   `json:"check"`
	First        string   `json:"first"`                  // the check's sentence
	Rule         string   `json:"rule,omitempty"`         // that the store broke
	Consequences []string `json:"consequences,omitempty"` // titles of the other anomalies
	Log          []string `json:"log,omitempty"`          // the last lines of a member that crashed, or the goroutines of one that is stuck

	// Needs are the kinds of faults and the unusual operations that may have caused it: "crash", "outlast".
	Needs []string `json:"needs,omitempty"`
	// Had says the same in plain words, and more exactly: these are the Circumstances of its run.
	Had []string `json:"had,omitempty"`
	// OwnMaintenance says that the store has requests of its own, such as one for a snapshot, in place of etcd's defragmentation.
	OwnMaintenance bool `json:"own_maintenance,omitempty"`
	// Shrunk says that a search has left out what the symptom doesn't need. Elusive says that no other seed showed it, so that the search
	// may have failed to.
	Shrunk  bool `json:"shrunk"`
	Elusive bool `json:"elusive,omitempty"`

	// Known is the bug that it is, and Evidence says why. LooksLike and Suspects are the IDs of other bugs that fit; see known.Match.
	Known     *verdict.KnownBug `json:"known,omitempty"`
	Evidence  string            `json:"evidence,omitempty"`
	LooksLike string            `json:"looks_like,omitempty"`
	Suspects  []string          `json:"suspects,omitempty"`

	// Sightings are all findings that it explains, the earliest first. Lead is the one for a report to show. Neither is stored.
	Sightings []Sighting `json:"-"`
	Lead      *Sighting  `json:"-"`
	// Behind is the wrong data that has followed a crash or an outage; nil = there is none. It may well be another bug. It isn't stored either.
	Behind *Symptom `json:"-"`
}

// Sighting is one finding of a run.
type Sighting struct {
	verdict.Finding
	Name, Why string // of its counterexample
	// Fits are the known bugs that could have caused it in this run, whether or not the release has them.
	Fits []*known.Bug

	anomaly checker.Anomaly
	match   known.Match
}

// Of returns what went wrong in a run, once for each cause as far as one run can show that. Of the history, it needs the outline and what
// known.Requests keeps.
//
// Wrong data or a crash can cause anything, so all other findings are its consequences; only a wrong decision about a permission can cause
// those in turn. Otherwise, each feature has its own first symptom. A known bug with a symptom of its own stands apart, so that it hides nothing.
// So does each distinct crash.
func Of(h *history.History, results []verdict.Result) (causes []Symptom) {
	all := sightings(h, results)
	var groups [][]Sighting
	core := slices.IndexFunc(all, func(s Sighting) bool { return s.feature() == "" })
	if core >= 0 {
		if i := slices.IndexFunc(all[:core], func(s Sighting) bool { return s.Check == "auth" && s.apart() == nil }); i >= 0 {
			core = i
		}
		if i := slices.IndexFunc(all, all[core].mayFollowUndated); i >= 0 {
			core = i
		}
		groups = [][]Sighting{{all[core]}}
	}
	for i, s := range all {
		switch {
		case i == core:
		case s.isCrash() && !all[core].leadsTo(&s):
			groups = addTo(groups, s, func(lead *Sighting) bool { return lead.Crash != nil && lead.Crash.Signature == s.Crash.Signature })
		case core >= 0 && s.apart() == nil:
			groups[0] = append(groups[0], s)
		default:
			groups = addTo(groups, s, func(lead *Sighting) bool { return lead.explains(&s) })
		}
	}
	for _, g := range groups {
		s := describe(h, results, g)
		wrongData := slices.DeleteFunc(slices.Clone(g), func(seen Sighting) bool { return subjectOf(&seen) != aboutData })
		if len(wrongData) > 0 && (s.Subject == aboutCrash || s.Subject == aboutService) {
			s.Behind = new(describe(h, results, wrongData))
		}
		causes = append(causes, s)
	}
	// What is known comes last, because the first symptom names the run.
	slices.SortStableFunc(causes, func(a, b Symptom) int { return cmp.Compare(a.familiarity(), b.familiarity()) })
	return causes
}

// addTo adds a finding to the first group whose lead it fits, or as a new group.
func addTo(groups [][]Sighting, s Sighting, fits func(lead *Sighting) bool) [][]Sighting {
	at := slices.IndexFunc(groups, func(g []Sighting) bool { return fits(&g[0]) })
	if at < 0 {
		return append(groups, []Sighting{s})
	}
	groups[at] = append(groups[at], s)
	return groups
}

func (s *Sighting) isCrash() bool { return s.Check == "crashes" && s.Crash != nil }

// leadsTo reports whether the finding is a known bug that explains a later crash: it has damaged the data, or has ended that very member.
func (s *Sighting) leadsTo(crash *Sighting) bool {
	return s.match.Is != nil && crash.match.Is == nil && (s.Crash == nil || s.Node == crash.Node)
}

// mayFollowUndated reports whether the finding is an outage, and another one is a crash without a time that may have come before it.
// That is how a thread dies while its process lives on.
func (s *Sighting) mayFollowUndated(other Sighting) bool {
	undated := other.isCrash() && other.At == verdict.Forever && !lastwords.Latent(other.Kind)
	return undated && subjectOf(s) == aboutService && other.From <= s.At
}

func (s *Symptom) familiarity() int {
	if s.Lead.apart() != nil {
		return 1
	}
	return 0
}

// sightings returns everything that the checks found, in order of time.
func sightings(h *history.History, results []verdict.Result) (all []Sighting) {
	for _, r := range results {
		for _, c := range r.Counterexample {
			all = append(all, sighting(h, c.FindingOf(r.Checker), c.Name, c.Why))
		}
		if r.Verdict == verdict.Fail && len(r.Counterexample) == 0 {
			all = append(all, sighting(h, (&verdict.Counterexample{}).FindingOf(r.Checker), "", r.Why))
		}
	}
	slices.SortStableFunc(all, func(a, b Sighting) int { return cmp.Compare(a.At, b.At) })
	return all
}

func sighting(h *history.History, f verdict.Finding, name, why string) Sighting {
	s := Sighting{Finding: f, Name: name, Why: why, match: known.Recognize(h, &f)}
	var builtIn bool
	if s.anomaly, builtIn = checker.AnomalyOf(f.Check, f.Kind); !builtIn {
		s.anomaly.Title = "Violation of " + f.Check
	}
	for _, bug := range known.Reported() {
		if bug.Explains(h, &f) {
			s.Fits = append(s.Fits, bug)
		}
	}
	return s
}

// features has the checks of things that can go wrong while the store's data stays right, by the feature that they are about.
var features = map[string]string{
	"watch": "watches", "auth": "permissions", "lease": "leases", "discovery": "leases", "lock": "leases", "election": "leases",
	"lists": "lists", "program": "answers", "leaks": "leaks",
	"power-cuts": "disks", // nothing has gone wrong in the run itself
}

func (s *Sighting) feature() string { return features[s.Check] }

// apart returns the known bug that the finding is, unless it is a crash: that can cause anything, whether it is known or not.
func (s *Sighting) apart() *known.Bug {
	if s.Crash != nil {
		return nil
	}
	return s.match.Is
}

// explains reports whether a later finding of a feature may have followed from this one.
func (s *Sighting) explains(later *Sighting) bool {
	switch bug := s.apart(); {
	case later.apart() != nil:
		return later.apart() == bug
	case bug != nil:
		return bug.LeadsOn(&s.Finding) && later.Check == s.Check
	case s.Crash != nil || later.Crash != nil: // on the disks of power cuts, which don't affect each other
		return s.Crash != nil && later.Crash != nil && s.Crash.Signature == later.Crash.Signature
	}
	return s.feature() == later.feature()
}

// lasting are the anomalies that name a symptom if a run has them, the worse one first. Clients notice them in many ways.
var lasting = []string{checker.RetryAppliedTwice, checker.MembersDisagree, checker.LostWrite}

// refuses reports whether the finding is about members that refuse reads for good, with a reason of their own.
func (s Sighting) refuses() bool { return strings.HasPrefix(s.Variant, verdict.Refusing) }

// describe makes a symptom of a cause and its consequences.
func describe(h *history.History, results []verdict.Result, group []Sighting) Symptom {
	first, named := &group[0], &group[0]
	if i := slices.IndexFunc(group, Sighting.refuses); i >= 0 && (subjectOf(first) == aboutData || subjectOf(first) == aboutService) {
		named = &group[i] // that says more than the stall or the wrong answer with which it began
	}
	if subjectOf(first) == aboutData {
		for _, id := range slices.Backward(lasting) {
			if i := slices.IndexFunc(group, func(s Sighting) bool { return s.anomaly.ID() == id }); i >= 0 {
				named = &group[i]
			}
		}
	}
	lead := leadOf(results, group, named)
	s := Symptom{
		Identity: identityOf(named), Check: lead.Check, First: lead.Why, Rule: lead.anomaly.Rule, Log: lead.Log,
		Needs: needs(h, first), Had: circumstances(h, first, named), Sightings: group, Lead: lead,
		OwnMaintenance: h.Meta.HasTrait(traits.Described) && !h.Meta.IsEtcd() && !h.Meta.ImitatesEtcd(),
	}
	for _, other := range group {
		if title := other.anomaly.Title; title != named.anomaly.Title && !slices.Contains(s.Consequences, title) {
			s.Consequences = append(s.Consequences, title)
		}
	}
	s.recognize(h, first)
	s.Title = s.title(named, named.refuses() && allCrashed(h))
	return s
}

// leadOf returns the finding that proves a symptom best. Several checks may find wrong data, and those that come first explain it better.
func leadOf(results []verdict.Result, group []Sighting, named *Sighting) *Sighting {
	for _, r := range results {
		for _, c := range r.Counterexample {
			for i := range group {
				if s := &group[i]; s.Check == r.Checker && s.Name == c.Name && identityOf(s) == identityOf(named) {
					return s
				}
			}
		}
	}
	return named
}

// recognize notes what the symptom has to do with known bugs. Only its cause can name one.
func (s *Symptom) recognize(h *history.History, cause *Sighting) {
	if bug := cause.match.Is; bug != nil {
		s.Known, s.Evidence = new(bug.For(h.Meta.Release())), cause.match.Evidence
		return
	}
	if bug := cause.match.LooksLike; bug != nil {
		s.LooksLike = bug.ID()
	}
	for _, other := range s.Sightings {
		for _, bug := range other.match.Suspects {
			if subjectOf(&other) == subjectOf(cause) && !slices.Contains(s.Suspects, bug.ID()) {
				s.Suspects = append(s.Suspects, bug.ID())
			}
		}
	}
}

// title names the symptom, and its circumstances if they matter. all says that it should mention that a fault ended all members.
func (s *Symptom) title(named *Sighting, all bool) string {
	title := named.anomaly.Title
	switch bug := named.apart(); {
	case bug != nil:
		return strings.ToUpper(bug.Title[:1]) + bug.Title[1:]
	case named.Crash != nil:
		if rest, repeats := strings.CutPrefix(named.Crash.Signature, strings.ToLower(title)); repeats { // "Data race in …"
			title += rest
		} else {
			title += ": " + named.Crash.Signature
		}
		if s.Known != nil {
			title += " (" + s.Known.Bug + ")"
		}
		return title
	case s.Subject != aboutData && named.variant() != "":
		title += " (" + named.variant() + ")"
	}
	words := s.Brief()
	if len(words) == 0 || s.namesItsCause() {
		return title
	}
	if i := slices.IndexFunc(words, func(word string) bool { return word == Kill || word == PowerFailure || word == restart }); i >= 0 && all {
		words[i] += " of all members"
	}
	return title + " [" + strings.Join(words, ", ") + "]"
}

// Resemblance says which known bug the symptom only looks like, and what that bug needs; "" = there is none.
func (s *Symptom) Resemblance() string {
	bug, ok := known.Find(s.LooksLike)
	if !ok || s.Known != nil {
		return ""
	}
	return "looks like " + bug.Name() + ", but that bug needs " + bug.Needs.Text + ", so it counts as new"
}
