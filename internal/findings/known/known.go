package known

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
)

// Bug is a bug of released etcd versions. One without an issue or an advisory only has a Section and Forms.
type Bug struct {
	Issue    int    // number in etcd's issue tracker; 0 = there is none
	Advisory string // name of a security advisory: "GHSA-rfx7-8w68-q57q"
	Title    string // what goes wrong, in one sentence without a period
	Affected []Branch
	// Since is set for a bug that no release has fixed yet: the first branch that has it from its start, such as "3.5". Affected has older
	// branches that got it later.
	Since    string
	Findings []Finding // what shows the bug, beside a crash; any one of them is enough
	// Needs is what a run must have had for the bug to happen; nil = nothing special.
	Needs *Need
	// Unmistakable means that nothing else is known to cause these findings in affected releases. Ordinary scenarios run into
	// such a bug, so a hunt of such a release accepts it. Findings of other bugs are only compared with it.
	Unmistakable bool
	// Certain means the same, but a hunt only accepts its Forms, because only a scenario that aims at the bug runs into it.
	Certain bool
	// Logged is a part of the last words of a member that crashes because of the bug, or of its stack; "" = it doesn't crash.
	Logged string
	// Harmless are further findings of the bug that break no safety promise.
	Harmless []Finding
	// Repair is a release that repairs the members' data, so that an upgrade succeeds if it comes first; "" = the bug isn't one of upgrades.
	Repair   string
	Specimen Specimen
	// Section is the anchor of the bug's heading in docs/FOUND.md, and Forms are how hunts accept it. Both are only set if current releases
	// have the bug.
	Section string
	Forms   []Form
}

// Form is a way in which a bug shows in a hunt. Its fields are those of an accepted finding, which docs/FINDINGS.md explains. One without
// symptoms stands for the findings that Recognize attributes to the bug.
type Form struct {
	Title          string
	Since, FixedIn string
	Symptoms       []string
	Says           string
	Needs          []string
	Settings       []string
	FileSystems    []string
}

// Branch is the part of a release branch that has a bug.
type Branch struct {
	Minor string // "3.5"
	First int    // the first affected patch release
	Fixed int    // the first patch release with the fix; 0 = only later branches have it
}

// patch returns the patch number of a version, and whether that is a release of the branch from First on.
func (at Branch) patch(version string) (int, bool) {
	patch, err := strconv.Atoi(strings.TrimPrefix(version, at.Minor+"."))
	return patch, err == nil && patch >= at.First
}

// Finding is a check and one of its kinds of findings; an empty kind stands for all.
type Finding struct{ Check, Kind string }

// Specimen is how to see a bug: a scenario, a release that has the bug, and one that doesn't.
type Specimen struct {
	Scenario  string
	Checks    []string       // checks to run; none = all
	Mix       map[string]int // of the workload; nil = the scenario's
	PowerCuts bool           // the bug shows only in what a power cut would have left
	// SimulatedRate is the operations per second in simulated time, for a scenario that overloads the members. Simulated ones are never busy.
	SimulatedRate int
	Bad, Good     string // Good may be later than the fix, and is "" if the bug is still open
}

// ID is the number of the bug's issue, or the name of its advisory.
func (b *Bug) ID() string {
	if b.Issue == 0 {
		return b.Advisory
	}
	return strconv.Itoa(b.Issue)
}

// Name is how messages name the bug: "etcd 15220".
func (b *Bug) Name() string { return "etcd " + b.ID() }

// URL is the address of the bug's issue or advisory.
func (b *Bug) URL() string {
	if b.Issue == 0 {
		return "https://github.com/etcd-io/etcd/security/advisories/" + b.Advisory
	}
	return fmt.Sprintf("https://github.com/etcd-io/etcd/issues/%d", b.Issue)
}

// FixedFor returns the first release that fixes the bug for users of this version; "" if the version doesn't have the bug, or if the bug is
// open. People plan upgrades by it, so it is never the specimen's good release, which can be much later. Pre-releases belong to no branch.
func (b *Bug) FixedFor(version string) string {
	i := slices.IndexFunc(b.Affected, func(at Branch) bool {
		patch, ok := at.patch(version)
		return ok && (at.Fixed == 0 || patch < at.Fixed)
	})
	if i < 0 || b.Open() {
		return ""
	}
	for _, at := range b.Affected[i:] {
		if at.Fixed > 0 {
			return fmt.Sprintf("%s.%d", at.Minor, at.Fixed)
		}
	}
	next := branch(b.Affected[len(b.Affected)-1].Minor) + 1
	return fmt.Sprintf("%d.%d.0", next/1000, next%1000)
}

// Open reports whether no release has fixed the bug yet.
func (b *Bug) Open() bool { return b.Since != "" }

// Affects reports whether a release has the bug. An open bug is also assumed in a release whose version isn't known.
func (b *Bug) Affects(version string) bool {
	if !b.Open() {
		return b.FixedFor(version) != ""
	}
	return branch(version) == 0 || branch(version) >= branch(b.Since) || slices.ContainsFunc(b.Affected, func(at Branch) bool {
		_, has := at.patch(version)
		return has
	})
}

// branch numbers the branch of a version so that later ones are greater; 0 = not a version.
func branch(version string) int {
	var major, minor int
	if _, err := fmt.Sscanf(version, "%d.%d", &major, &minor); err != nil {
		return 0
	}
	return 1000*major + minor
}

// For describes the bug to users of a version.
func (b *Bug) For(version string) verdict.KnownBug {
	return verdict.KnownBug{Bug: b.Name(), Title: b.Title, URL: b.URL(), FixedIn: b.FixedFor(version)}
}

// Seen is For, with one finding.
func (b *Bug) Seen(version string) verdict.KnownBug {
	seen := b.For(version)
	seen.Findings = 1
	return seen
}

// Reported returns the bugs that have an issue or an advisory. Checks recognize them in any run, and each has a specimen.
func Reported() (bugs []*Bug) {
	for i := range All {
		if All[i].ID() != "" {
			bugs = append(bugs, &All[i])
		}
	}
	return bugs
}

// Of returns the known bugs of the system that a history is from.
func Of(m *history.Meta) []*Bug {
	if !m.HasTrait(traits.EtcdServer) && m.Etcd == "" {
		return nil
	}
	return slices.DeleteFunc(Reported(), func(b *Bug) bool { return !b.Affects(m.Release()) })
}

// MisordersProgress reports whether a request for a watch's progress provokes a known bug of the system that a history is from.
func MisordersProgress(m *history.Meta) bool {
	overtaken := &verdict.Finding{Check: "watch", Kind: broken.BehindBookmark}
	return slices.ContainsFunc(Of(m), func(b *Bug) bool { return among(b.Findings, overtaken) })
}

// Find returns the bug with this ID, with or without "etcd" before it.
func Find(id string) (*Bug, bool) {
	id = strings.TrimLeft(strings.TrimPrefix(strings.ToLower(strings.TrimSpace(id)), "etcd"), " -#")
	for _, b := range Reported() {
		if strings.EqualFold(b.ID(), id) {
			return b, true
		}
	}
	return nil, false
}
