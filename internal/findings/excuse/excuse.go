// Package excuse is the one table of reasons for which a broken rule doesn't count as a violation.
//
// A check reports every broken rule as a verdict.Finding, and never drops one itself. check.Findings then asks this table. An excuse applies
// if the finding is within its scope (store, release, and symptom), and its circumstances are given. If the history's outline shows these,
// the excuse decides by itself, with Covers. If only the check can know them, the check pleads: finding.Unless(condition, excuse.Name).
//
// A check only passes with an excuse whose reason the run proves. If the run merely suggests the reason, the excuse is a guess, and the check
// is unknown. Excuse.Passes is the only place that decides this.
//
// An excuse is not the same as a rule. That a new leader restarts all leases is part of what a lease promises, so it belongs in the check.
// That a disk which returns garbage may make a member vote twice is an excuse.
//
// Every excuse needs two cases in checker/testdata: one whose result says "excused: NAME", and one with "[not NAME]" in its title. The second
// is the nearest real bug that the excuse must not hide, and it must fail. TestEveryExcuseHasItsCases enforces that, and
// docs/reference/excuses.md has a list that is generated from All.
package excuse

import (
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// Excuse is a reason for which some findings aren't violations.
type Excuse struct {
	Name   string // "restarted-member"; results and hunts count by it, so it never changes
	Reason string // one sentence without a period
	// Guess says that the run doesn't prove the reason, so a real bug may look the same. The check is then unknown, or fails with --strict.
	Guess bool
	// Unknown says that the finding may be the store's fault even though the reason is proven, so the check can't pass either.
	Unknown bool

	// Etcd limits the excuse to etcd. For another server with etcd's API, it is a guess that the server has copied the quirk.
	Etcd     bool
	Releases []string // branches of the store, or ranges within one: "3.4", "3.5.0–3.5.6"; none = all
	// Symptoms are the kinds of findings, by check: "watch: filter, duplicate; lock". A check without kinds stands for all of them.
	Symptoms string
	// Covers reports whether the finding's member and time are within the scope; nil = the check pleads if they are.
	Covers func(*history.History, *verdict.Finding) bool
	// Proves reports whether the run proves the reason for a finding within the scope. If it doesn't, the excuse is a guess for that finding.
	// nil = being within the scope is the proof.
	Proves func(*history.History, *verdict.Finding) bool
}

// Passes reports whether a check can pass with the excuse.
func (e *Excuse) Passes() bool { return !e.Guess && !e.Unknown }

// All is the table. If several excuses fit a finding, the first one applies, but a guess gives way to a later one that passes.
var All = slices.Concat(ofAnswers, ofRaft, ofLeases, ofHealth, ofRuns)

// Find returns the excuse of a name; nil if there is none.
func Find(name string) *Excuse {
	for i := range All {
		if All[i].Name == name {
			return &All[i]
		}
	}
	return nil
}

// For returns the excuse for a finding, and what the check has said of this case; nil if it is a violation. The excuse's Guess field is about
// this finding, so it may differ from that in the table.
func For(h *history.History, f *verdict.Finding, lim verdict.Limits) (e *Excuse, why string) {
	for i := range All {
		next, pleaded := All[i].appliedTo(h, f, lim)
		switch {
		case next == nil:
		case next.Passes(), e == nil && !next.Guess:
			return next, pleaded
		case e == nil:
			e, why = next, pleaded
		}
	}
	return e, why
}

// appliedTo returns the excuse as it applies to a finding, and what the check has said of this case; nil if it doesn't apply.
func (e *Excuse) appliedTo(h *history.History, f *verdict.Finding, lim verdict.Limits) (*Excuse, string) {
	plea, pleaded := f.PleaFor(e.Name)
	if !pleaded && e.Covers == nil || !e.Available(&h.Meta, lim) || !e.fits(f) {
		return nil, ""
	}
	if !pleaded && !e.Covers(h, f) {
		return nil, ""
	}
	unproven := plea.Guess || e.Proves != nil && !e.Proves(h, f)
	mayLackQuirk := e.Etcd && !h.Meta.IsEtcd() && h.Meta.Features > 0 // unlike the store in memory, which is a model of etcd
	applied := *e
	applied.Guess = e.Guess || unproven || mayLackQuirk
	if applied.Guess && lim.Strict {
		return nil, ""
	}
	return &applied, plea.Why
}

// Available reports whether the excuse can apply to a run's store and release, within the limits of a check.
func (e *Excuse) Available(m *history.Meta, lim verdict.Limits) bool {
	switch {
	case len(e.Releases) > 0 && !slices.ContainsFunc(e.Releases, func(r string) bool { return includes(r, m.Release()) }):
		return false
	case e.Etcd && !m.IsEtcd():
		return m.ImitatesEtcd() && !lim.Strict
	}
	return !e.Guess || !lim.Strict
}

// includes reports whether a version is on a branch, or in a range of its releases.
func includes(releases, version string) bool {
	first, last, isRange := strings.Cut(releases, "–")
	if !isRange {
		return strings.HasPrefix(version+".", releases+".")
	}
	numbers := func(version string) []int {
		n := make([]int, 3)
		_, _ = fmt.Sscanf(version, "%d.%d.%d", &n[0], &n[1], &n[2]) // what can't be read is before every release
		return n
	}
	return slices.Compare(numbers(first), numbers(version)) <= 0 && slices.Compare(numbers(version), numbers(last)) <= 0
}

func (e *Excuse) fits(f *verdict.Finding) bool {
	if e.Symptoms == "" {
		return true
	}
	for group := range strings.SplitSeq(e.Symptoms, "; ") {
		if check, kinds, some := strings.Cut(group, ": "); check == f.Check {
			return !some || slices.Contains(strings.Split(kinds, ", "), f.Kind)
		}
	}
	return false
}

// Explain returns why a check is unknown because of a finding with this excuse, which doesn't pass. found is the finding's sentence.
func (e *Excuse) Explain(found string) string {
	if usual := Find(e.Name); usual.Passes() {
		return fmt.Sprintf("%s; the run doesn't prove the excuse %s: %s", found, e.Name, e.Reason)
	}
	return found + "; " + e.Reason
}

// Count adds to a result that the excuse was used for some findings.
func (e *Excuse) Count(r *verdict.Result, findings int) {
	r.Excused = verdict.AddExcused(r.Excused, verdict.Excused{Name: e.Name, Reason: e.Reason, Guess: e.Guess, Findings: findings})
}

// faultOn reports whether a fault that fits struck the finding's member while the events took place that led to the finding.
func faultOn(h *history.History, f *verdict.Finding, fits func(*history.Fault) bool) bool {
	return slices.ContainsFunc(h.Faults, func(fault history.Fault) bool {
		return verdict.Active(&fault, f.From, f.At) && slices.Contains(fault.Nodes, f.Node) && fits(&fault)
	})
}

// evidenceOf returns what was read from a member's files; nil if they weren't read.
func evidenceOf(h *history.History, node history.NodeID) *history.Evidence {
	for i := range h.Evidence {
		if h.Evidence[i].Node == node {
			return &h.Evidence[i]
		}
	}
	return nil
}
