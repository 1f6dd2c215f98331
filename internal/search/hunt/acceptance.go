package hunt

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/findings/accepted"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/machine/durable"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/lookalike"
	"github.com/whitewater-kv/whitewater/internal/search/settings"
	"github.com/whitewater-kv/whitewater/internal/search/study"
	"github.com/whitewater-kv/whitewater/store"
)

// Acceptance is what an entry for an accepted finding says about it.
type Acceptance struct {
	Title  string `json:"title"`
	Reason string `json:"reason"`
	Link   string `json:"link,omitempty"`
}

// acceptFile has an entry for each finding of a hunt that isn't accepted yet.
const acceptFile = "accept.yaml"

// entryFor returns the entry that covers the run of a case, or nil.
func (h *Hunt) entryFor(c *study.Case) *accepted.Entry {
	if len(h.opts.Accepted) == 0 {
		return nil
	}
	seen := accepted.Seen{Symptom: &c.Symptom, Store: h.state.Store, Version: h.state.Version}
	seen.Settings, seen.FileSystem = c.Setup(new(h.storeProfile()))
	seen.Described, seen.Etcd = h.state.hasTargetFile(), h.state.Etcd
	return accepted.Find(h.opts.Accepted, seen)
}

// knownBugsMet counts the distinct known bugs among the findings, accepted or not.
func (s *State) knownBugsMet() int {
	bugs := map[string]bool{}
	for _, f := range s.Findings {
		switch a := f.Accepted; {
		case f.Known != nil:
			bugs[f.Known.Bug] = true
		case a != nil && (accepted.Entry{Title: a.Title, Link: a.Link}).IsBuiltIn():
			bugs[a.Link] = true
		}
	}
	return len(bugs)
}

// acceptanceOf returns nil if no entry covers the run of a case.
func (h *Hunt) acceptanceOf(c *study.Case) *Acceptance {
	if e := h.entryFor(c); e != nil {
		return &Acceptance{e.Title, e.Reason, e.Link}
	}
	return nil
}

// resemblance returns the bug without an entry that a symptom and the logs of its run point to, or nil.
func (h *Hunt) resemblance(seen *symptom.Symptom, run string) *lookalike.Match {
	stored, err := store.Open(h.opts.Store.Root, h.opts.Store.fileOf(run, ""))
	if err != nil { // without its logs, there is no evidence
		return nil
	}
	return lookalike.Find(seen, stored)
}

// unrelated reports whether a symptom in the study of a finding is accepted, or resembles another bug than the finding does. In a gate, any
// other symptom may be a bug that the base has, too, and that must not take the finding's place in the comparison.
func (h *Hunt) unrelated(f *Finding, seen *symptom.Symptom, r campaign.Result) bool {
	if f.Blame != nil {
		return true
	}
	other := f.Case
	other.Symptom = *seen
	like := h.resemblance(seen, r.Summary.Meta.Run)
	return h.entryFor(&other) != nil || like != nil && (f.Resembles == nil || f.Resembles.Title != like.Title)
}

// acceptLate accepts a finding if its study has led to a run that an entry covers, as when a kill has taken the place of a power failure.
// For the rest of this call, the entry then also covers runs without that kill, if they had all that the run before had. Otherwise, the
// study would be repeated for each of them.
func (h *Hunt) acceptLate(f *Finding, before *study.Case) (news []string) {
	e := h.entryFor(&f.Case)
	if e == nil || f.Accepted != nil || f.Blame.Guilty() {
		return nil
	}
	like := *e
	like.Needs = union(before.Had, slices.DeleteFunc(slices.Clone(e.Needs), func(need string) bool { return need == symptom.Kill }))
	h.opts.Accepted = append(slices.Clip(h.opts.Accepted), like)
	f.Accepted = h.acceptanceOf(&f.Case)
	if f.stop(); f.Blame != nil {
		h.reopen(f)
	}
	return []string{fmt.Sprintf("finding %d is accepted: %s", f.Number, e.Title)}
}

// acceptances lists the findings and the changed answers that an entry covers.
func (s *State) acceptances() topic {
	t := topic{label: "accepted", noun: "finding"}
	add := func(a *Acceptance, seen string) {
		t.add(a.Title, fmt.Sprintf("%s; reason: %s", seen, strings.Join(strings.Fields(a.Reason+" "+a.Link), " ")))
	}
	for _, f := range s.Findings {
		if f.Accepted != nil && f.dismissed() {
			add(f.Accepted, f.seenAs(f.Accepted.Title))
		}
	}
	for _, a := range s.Programs.Changed {
		if a.Accepted != nil {
			add(a.Accepted, a.Accepted.Title)
		}
	}
	return t
}

func (s Store) acceptPath(h *State) string { return filepath.Join(s.folder(h), acceptFile) }

// proposals returns the text of the hunt's acceptFile.
func (s *State) proposals() string {
	text := "# To accept a finding, copy its entry into a file of yours, write down the reason, and hunt with --accepted FILE.\n"
	for _, f := range s.open() {
		if f.Trouble != nil || f.Accepted != nil {
			continue
		}
		comment := fmt.Sprintf("Finding %d requires: %s.", f.Number, f.TakesLine())
		if !f.Shrunk {
			comment = fmt.Sprintf("Finding %d isn't shrunk yet, so this entry may list unnecessary conditions, and fail to match some of its runs.", f.Number)
		}
		text += "\n" + f.proposal(s.Store).Text(comment)
	}
	for _, a := range s.changed() {
		text += "\n" + a.proposal(s.Store).Text(fmt.Sprintf("Changed response %d.", a.Number))
	}
	return text
}

// proposal returns an entry that covers the finding's run, without a reason.
func (f *Finding) proposal(store string) *accepted.Entry {
	e := &accepted.Entry{Title: f.Title, Store: store, Symptoms: []string{accepted.NameOf(&f.Symptom)}}
	for _, other := range f.OtherSymptoms {
		e.Symptoms = union(e.Symptoms, []string{accepted.NameOf(&other)})
	}
	if f.Known != nil { // it is only named if its run had what it needs
		e.Link = f.Known.URL
		return e
	}
	if e.Needs = f.Had; f.Takes == nil || !f.Takes.Sure {
		return e
	}
	for _, setting := range slices.Concat(f.Takes.Settings, f.Takes.Limits) {
		if name, _, _ := strings.Cut(setting, "="); name != settings.Varied {
			e.Settings = append(e.Settings, name)
		}
	}
	if len(f.Takes.NotOn) > 0 {
		e.FileSystems = union(f.Takes.On, []string{string(durable.POSIX)})
	}
	return e
}
