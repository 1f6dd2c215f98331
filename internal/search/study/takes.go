package study

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/reporting/cause"
	"github.com/whitewater-kv/whitewater/internal/search/internal/experiment"
	"github.com/whitewater-kv/whitewater/internal/search/internal/reduce"
	"github.com/whitewater-kv/whitewater/internal/search/settings"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports"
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

	// Rate is the failure rate with which the experiments began. With a higher one, they might become sure.
	Rate experiment.Rate `json:"rate,omitzero"`
	// Triggers has the evidence for each fault that is needed.
	Triggers []cause.Claim `json:"triggers,omitempty"`
	// WithoutCrashes says that the smallest run has crashes, but that the violation needs none.
	WithoutCrashes bool `json:"without_crashes,omitempty"`
}

// conditionsOf names what a test case has. sum is that of a run of it with the symptom, and may be nil.
func conditionsOf(c reduce.Case, seen *symptom.Symptom, sum *reports.Summary, p *profile.Profile) *Conditions {
	t := &Conditions{Requests: seen.UnusualRequests()}
	if sum != nil {
		t.Faults = faultsOf(sum, seen)
	} else { // the build has changed, or the run was in real time
		t.Faults = slices.DeleteFunc(seen.Brief(), func(word string) bool { return slices.Contains(t.Requests, word) })
	}
	for _, setting := range settings.Changed(c.Target, p) {
		if setting.Limit {
			t.Limits = append(t.Limits, setting.String())
		} else {
			t.Settings = append(t.Settings, setting.String())
		}
	}
	return t
}

// Settle completes a case that another search has shrunk, and takes its conditions from what is left of its run. sure says that this search
// has tried everything, and seeds is how many have confirmed the result.
func (c *Case) Settle(r campaign.Result, p *profile.Profile, sure bool, seeds int) {
	c.Shrunk, c.Measured, c.Shown, c.Seeds = true, true, seeds, seeds
	c.Takes = conditionsOf(reduce.CaseOf(r.Scenario), &c.Symptom, r.Summary, p)
	c.Takes.Sure, c.Takes.Rate = sure, c.Rate()
}

// Setup returns the names of the settings of the case's run that aren't the defaults, and its file system.
func (c *Case) Setup(p *profile.Profile) (names []string, fileSystem string) {
	s, err := c.Parse()
	if err != nil {
		return nil, ""
	}
	return settings.Setup(s, c.Chosen, p)
}

// phrases name the faults that have no phrase of their own, by the circumstances that they bring about.
var phrases = map[string]string{
	symptom.PowerFailure: "a power failure", "kill": "a kill", "restart": "a restart", "pause": "a paused process", "partition": "a partition",
	"defragmentation": "a defragmentation", "new leader": "a new leader", "wrong time": "a wrong clock", "new members": "a membership change",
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
		phrase := seen.InStoreTerms(cmp.Or(entry.Phrases[f.Shape], entry.Phrases[""], phrases[f.Name], phrases[words[0]], words[0]))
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
	if parts = append(parts, t.settingsPhrases()...); !t.Sure {
		parts = append(parts, "this may not be minimal, since there were too few runs to be sure")
	}
	return strings.Join(parts, "; ")
}

func (t *Conditions) fileSystems() string {
	names := strings.NewReplacer(reduce.XFS, "XFS")
	not := slices.DeleteFunc(slices.Clone(t.NotOn), func(name string) bool { return name == reduce.POSIX })
	var parts []string
	if slices.Contains(t.On, reduce.POSIX) {
		parts = []string{"on a file system that gives only POSIX's guarantees"}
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

func (t *Conditions) settingsPhrases() (parts []string) {
	switch n := len(t.Settings) + len(t.Limits); {
	case n == 0:
		return []string{"default settings"}
	case slices.Contains(t.Settings, settings.Varied+"=true"):
		return []string{"random settings"}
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
	if slices.Contains(t.NotOn, reduce.Ext4) && slices.Contains(t.NotOn, reduce.XFS) {
		elsewhere = 1
	}
	if len(t.On)+len(t.NotOn) > 0 { // a power failure is rarer than a kill
		disks = 1
	}
	return []int{elsewhere, min(1, len(t.Limits)), min(1, len(t.Settings)), len(t.Faults) + len(t.Requests) + disks}
}

// followsForcedElection reports whether a run's violations only showed after the final reads had forced an election.
func followsForcedElection(sum *reports.Summary) bool {
	first := slices.IndexFunc(sum.AfterLoad, func(f history.Fault) bool { return f.Purpose == history.ForcesElection })
	if first < 0 {
		return false
	}
	forced := sum.AfterLoad[first].Start
	for _, c := range sum.Counterexamples {
		accusedLater := slices.ContainsFunc(c.Ops, func(op history.Op) bool { return c.Accused(op) && op.Return > forced })
		crashedLater := c.Finding.Crash != nil && c.Finding.From > forced
		if !accusedLater && !crashedLater {
			return false
		}
	}
	return len(sum.Counterexamples) > 0
}
