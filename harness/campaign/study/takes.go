package study

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/symptom"
	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/campaign/internal/lab"
	"github.com/whitewater-kv/whitewater/harness/campaign/probe"
	"github.com/whitewater-kv/whitewater/harness/campaign/settings"
	"github.com/whitewater-kv/whitewater/harness/campaign/shrink"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Conditions say what it takes for a violation to happen. One run has shown it with no more than these.
type Conditions struct {
	Faults   []string `json:"faults,omitempty"`   // in plain words, in their order
	Requests []string `json:"requests,omitempty"` // that are unusual
	Settings []string `json:"settings,omitempty"` // NAME=VALUE, for those that aren't the defaults
	Limits   []string `json:"limits,omitempty"`   // the same for variables in the server's code
	// On and NotOn are the file systems on which it showed, and those on which it didn't. Both are empty if no disk failed or lost power.
	On    []string `json:"on,omitempty"`
	NotOn []string `json:"not_on,omitempty"`
	// Sure says that the runs without one of the conditions were enough to miss the violation with a chance of at most 5 %.
	Sure bool `json:"sure"`
}

// The file systems.
const ext4, xfs, posix = "ext4", "xfs", "posix"

const (
	// unsureAbove is the highest chance of having missed a violation at which a condition counts as needed.
	unsureAbove = .05
	// mostTries is how many seeds a scenario without a condition gets at most.
	mostTries = 6
)

// tries returns how many runs without the violation show that it needs something, or false if that would take too many.
func (c *Case) tries() (n int, enough bool) {
	for n = 1; n <= mostTries; n++ {
		if (probe.Rate{Shown: c.Shown, Runs: c.Seeds}).ChanceOfMissing(n) <= unsureAbove {
			return n, true
		}
	}
	return huntAttempts, false
}

// conditionsOpen reports whether experiments could say more about the conditions than is known.
func conditionsOpen(s *study) bool {
	_, enough := s.tries()
	return s.Takes == nil || !s.Takes.Sure && enough
}

// spelledOut returns a scenario that names the settings which its seed has chosen, so that other seeds have them, too. Those that would be
// the same without being named are left out, because another release may have other names for them.
func spelledOut(s *scenarios.Scenario, chosen []string, p *profile.Profile) *scenarios.Scenario {
	if !s.Target.Vary || len(chosen) == 0 {
		return s
	}
	spelled, possible := settings.SpellOut(s, chosen)
	if possible {
		spelled.Target.Args = maps.Clone(spelled.Target.Args)
		maps.DeleteFunc(spelled.Target.Args, func(name, value string) bool { return cmp.Or(p.Own.Args[name], p.Defaults.Args[name]) == value })
	}
	return spelled
}

// withOwnSettings returns a scenario that also names the settings with which the driver departs from the store's defaults.
func withOwnSettings(s scenarios.Scenario, p *profile.Profile) scenarios.Scenario {
	if !s.Target.Vary && len(p.Own.Args) > 0 {
		args := maps.Clone(p.Own.Args)
		maps.Copy(args, s.Target.Args)
		s.Target.Args = args
	}
	return s
}

// Setup returns the names of the settings of the case's run that aren't the defaults, and its file system.
func (c *Case) Setup(p *profile.Profile) (names []string, fileSystem string) {
	s, err := c.Parse()
	if err != nil {
		return nil, ""
	}
	for _, setting := range shrink.SettingsOf(withOwnSettings(*spelledOut(s, c.Chosen, p), p).Target, p) {
		names = append(names, setting.Name)
	}
	return names, cmp.Or(s.Target.FileSystem, posix) // a disk of no particular kind can lose more than ext4 or XFS
}

// involvesDisks reports whether the file system can matter for a symptom. A kill leaves the same files on all of them.
func involvesDisks(s *symptom.Symptom) bool {
	return s.Met(symptom.PowerFailure) || s.Met(symptom.DiskErrors)
}

// makeOrdinary moves the case to the most ordinary conditions under which it still shows.
func (s *study) makeOrdinary(*lab.Lab) {
	s.search.Kills()
	if involvesDisks(&s.Symptom) {
		_ = s.search.On(ext4) || s.search.On(xfs)
	}
	s.search.Settings(&s.Profile, false)
	s.Shrunk = true
}

// findConditions tests each condition that is left, with as many seeds as the violation's rate asks for. It doesn't change the case's run.
func (s *study) findConditions(l *lab.Lab) {
	tries, sure := s.tries()
	seen, faults := &s.Symptom, []string(nil)
	search := shrink.Search{Lab: l, Scenario: *s.scenario, Steps: harness.ExactSchedule(s.scenario), Attempts: tries, More: s.inTime}
	search.Shows = func(r campaign.Result) bool {
		found := s.in(r).Symptom
		if found != nil {
			seen, faults = found, faultsOf(r.Summary, found)
		}
		return found != nil
	}
	if !search.Shows(l.Run(campaign.Job{Scenario: s.scenario, Fleeting: true})) { // the build has changed, or the run was in real time
		faults = slices.DeleteFunc(seen.Brief(), func(word string) bool { return slices.Contains(seen.UnusualRequests(), word) })
	}
	search.Scenario = withOwnSettings(*spelledOut(s.scenario, s.Chosen, &s.Profile), &s.Profile)
	if last := l.Runs + mostTries; !sure { // a run without the violation then says next to nothing
		search.More = func() bool { return l.Runs < last && s.inTime() }
	}
	search.Settings(&s.Profile, true)
	search.Kills()
	search.More = s.inTime
	takes := &Conditions{Faults: faults, Requests: seen.UnusualRequests()}
	for _, setting := range shrink.SettingsOf(search.Scenario.Target, &s.Profile) {
		if setting.Limit {
			takes.Limits = append(takes.Limits, setting.String())
		} else {
			takes.Settings = append(takes.Settings, setting.String())
		}
	}
	if involvesDisks(seen) {
		takes.tryFileSystems(search)
	}
	takes.Sure = sure && !s.cut
	s.Takes = takes
}

// tryFileSystems notes on which file systems the run of a search shows its bug.
func (t *Conditions) tryFileSystems(search shrink.Search) {
	for _, name := range []string{ext4, xfs, posix} {
		switch on := search; {
		case name == posix && len(t.On) > 0: // it allows all that the others do
		case on.On(name):
			t.On = append(t.On, name)
		case on.More():
			t.NotOn = append(t.NotOn, name)
		}
	}
}

// phrases name the faults that have no phrase of their own, by the circumstances that they bring about.
var phrases = map[string]string{
	symptom.PowerFailure: "a power failure", "kill": "a kill", "restart": "a restart", "pause": "a paused process", "partition": "a partition",
	"defragmentation": "a defragmentation", "new leader": "a new leader", "wrong time": "a wrong clock", "new members": "a change of the members",
	"full store": "a full store", "slowness": "a slow member", "lack of resources": "a lack of resources",
}

// faultsOf names the faults of a run with a symptom, in their order.
func faultsOf(sum *reports.Summary, seen *symptom.Symptom) (all []string) {
	count := map[string]int{}
	var faults []history.Fault
	for _, f := range sum.Faults {
		if !f.Repeated && !f.Does(history.Storms) {
			faults = append(faults, f.Fault)
		}
	}
	for _, f := range append(faults, sum.Storm...) {
		words := append(symptom.WordsFor(&f), "the fault "+f.Name)
		entry, _ := nemesis.Find(f.Name)
		phrase := cmp.Or(entry.Phrases[f.Shape], entry.Phrases[""], phrases[f.Name], phrases[words[0]], words[0])
		if f.Storm && f.Does(history.CutsPower) { // a few runs without the violation can't show that a storm needs more than a kill
			phrase = "a kill or a power failure"
		}
		if everyone := len(f.Nodes) > 1 && len(f.Nodes) == len(sum.Meta.Nodes); everyone && f.Does(history.Kills) && f.Shape != "each-call" {
			phrase += " on all members"
		}
		if count[phrase]++; count[phrase] == 1 {
			all = append(all, phrase)
		}
	}
	for i, phrase := range all {
		if count[phrase] > 1 {
			all[i] = fmt.Sprintf("%s (%d times)", phrase, count[phrase])
		}
	}
	if followsForcedElection(sum) {
		all = append(all, "a forced election")
	}
	if seen.Check == "power-cuts" {
		all = append(all, phrases[symptom.PowerFailure])
	}
	return all
}

// mostDoubtful is how many settings are named if it isn't known that they are needed.
const mostDoubtful = 3

// TakesLine says in one line what it takes for the violation to happen.
func (c *Case) TakesLine() string {
	t := c.Takes
	if t == nil {
		return "not known yet; its run had: " + cmp.Or(strings.Join(c.Brief(), ", "), "no fault")
	}
	parts := []string{cmp.Or(listOf(t.Faults), "no fault")}
	if len(t.Requests) > mostDoubtful && !t.Sure {
		parts = append(parts, "unusual requests")
	} else if len(t.Requests) > 0 {
		parts = append(parts, listOf(t.Requests))
	}
	if where := t.fileSystems(); where != "" {
		parts = append(parts, where)
	}
	if parts = append(parts, t.settings()...); !t.Sure {
		parts = append(parts, "less may be enough, since there were too few runs to be sure")
	}
	return strings.Join(parts, "; ")
}

func (t *Conditions) fileSystems() string {
	names := strings.NewReplacer(xfs, "XFS")
	not := slices.DeleteFunc(slices.Clone(t.NotOn), func(name string) bool { return name == posix })
	var parts []string
	if slices.Contains(t.On, posix) {
		parts = []string{"on a file system that keeps no more than POSIX promises"}
	} else if len(t.On) > 0 {
		parts = []string{"on " + listOf(t.On)}
	}
	if len(not) > 0 && t.Sure {
		parts = append(parts, "not on "+strings.Join(not, " or "))
	} else if len(not) > 0 {
		parts = append(parts, "not seen on "+strings.Join(not, " or "))
	}
	return names.Replace(strings.Join(parts, ", but "))
}

func (t *Conditions) settings() (parts []string) {
	switch n := len(t.Settings) + len(t.Limits); {
	case n == 0:
		return []string{"default settings"}
	case slices.Contains(t.Settings, shrink.Varied+"=true"):
		return []string{"settings that the seed chooses"}
	case n > mostDoubtful && !t.Sure:
		return []string{fmt.Sprintf("%d settings that aren't the defaults", n)}
	}
	if len(t.Settings) > 0 {
		parts = append(parts, "with "+listOf(t.Settings))
	}
	if len(t.Limits) > 0 {
		parts = append(parts, "with "+listOf(t.Limits)+" in the server's code")
	}
	return parts
}

// listOf joins words as a sentence does.
func listOf(words []string) string {
	if n := len(words); n > 2 {
		return strings.Join(words[:n-1], ", ") + ", and " + words[n-1]
	}
	return strings.Join(words, " and ")
}

// Rarity is greater for a violation that fewer users can meet. It is for comparing with slices.Compare.
func (c *Case) Rarity() []int {
	t := c.Takes
	if t == nil { // most turn out to need no unusual file system or limit
		return []int{0, 0, 1, len(c.Had)}
	}
	elsewhere, disks := 0, 0
	if slices.Contains(t.NotOn, ext4) && slices.Contains(t.NotOn, xfs) {
		elsewhere = 1
	}
	if len(t.On)+len(t.NotOn) > 0 { // a power failure is rarer than a kill
		disks = 1
	}
	return []int{elsewhere, min(1, len(t.Limits)), min(1, len(t.Settings)), len(t.Faults) + len(t.Requests) + disks}
}

// followsForcedElection reports whether a run's violations only showed after the final reads had forced an election.
func followsForcedElection(sum *reports.Summary) bool {
	if len(sum.AfterLoad) == 0 || sum.AfterLoad[0].Purpose != history.ForcesElection {
		return false
	}
	forced := sum.AfterLoad[0].Start
	for _, c := range sum.Counterexamples {
		accusedLater := slices.ContainsFunc(c.Ops, func(op history.Op) bool { return c.Accused(op) && op.Return > forced })
		crashedLater := c.Finding.Crash != nil && c.Finding.From > forced
		if !accusedLater && !crashedLater {
			return false
		}
	}
	return len(sum.Counterexamples) > 0
}
