package symptom

import (
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/findings/known"
)

// Identity is what went wrong, in terms that are stored and so never change between releases, as the words of a title may.
type Identity struct {
	Subject string `json:"subject"` // "data", "crash", "service", or a feature, such as "watches"
	// Key is the signature of a crash, the ID of an anomaly of the data, or else a kind of finding with its variant.
	Key string `json:"key"`
}

// The subjects beside the features.
const (
	aboutData    = "data"
	aboutCrash   = "crash"
	aboutService = "service"
)

// OfData reports whether the store's data is wrong.
func (id Identity) OfData() bool { return id.Subject == aboutData }

// ofService are the checks of whether members work, and not of what they answer.
var ofService = []string{"recovery", "availability", "activity", "crashes"}

func subjectOf(s *Sighting) string {
	switch {
	case s.Crash != nil:
		return aboutCrash
	case s.feature() != "":
		return s.feature()
	case slices.Contains(ofService, s.Check):
		return aboutService
	}
	return aboutData
}

func identityOf(s *Sighting) Identity {
	id := Identity{subjectOf(s), s.Kind}
	switch {
	case s.Crash != nil:
		id.Key = s.Crash.Signature
	case id.Subject == aboutData && s.anomaly.ID() != "":
		id.Key = s.anomaly.ID()
	case id.Subject == aboutData:
		id.Key = s.Check + ": " + s.Kind
	case s.Variant != "":
		id.Key = s.Variant
	}
	return id
}

// Same reports whether two symptoms are of one bug, as far as runs can show that.
func Same(a, b *Symptom) bool {
	switch {
	case a.Known != nil && b.Known != nil:
		return a.Known.Bug == b.Known.Bug
	case a.Known != nil:
		return b.isAlso(a)
	case b.Known != nil:
		return a.isAlso(b)
	case a.Identity == b.Identity:
		return a.namesItsCause() || b.namesItsCause() || needsAgree(a, b)
	}
	// Wrong data shows in many ways, so it is one bug if it has one rare cause.
	return a.Subject == aboutData && b.Subject == aboutData && (a.explainsData(b) || b.explainsData(a))
}

// isAlso reports whether a symptom without a name is another sign of a named bug. One that only looks like the bug never is.
func (s *Symptom) isAlso(named *Symptom) bool {
	bug, ok := known.Find(named.Known.Bug)
	if !ok || s.LooksLike != "" {
		return false
	}
	if s.Identity == named.Identity { // in a release that isn't known to have the bug, or without the replays that named it
		return s.namesItsCause() || bug.Certain || bug.Unmistakable || needsAgree(s, named)
	}
	return s.Subject == aboutData && slices.Contains(s.Suspects, bug.ID()) && (named.explainsData(s) || s.explainsData(named))
}

// namesItsCause reports whether the symptom is so specific that it doesn't matter what led to it. That of a feature also counts as
// such if it is too rare to learn what it needs.
func (s *Symptom) namesItsCause() bool {
	switch s.Subject {
	case aboutCrash, features["power-cuts"], features["leaks"], features["program"]:
		return true
	case aboutData, aboutService:
		return false
	}
	return s.Key == verdict.OfDeletion || s.Key == verdict.AfterProgress || s.Elusive || s.Shrunk && len(s.Needs) == 0
}

// needsAgree reports whether one cause can be behind two symptoms that look alike. Shrinking may leave a fault that isn't needed, so one
// need in common is enough, unless one of them is known to need something rare that the other lacked.
func needsAgree(a, b *Symptom) bool {
	if a.lackedBy(b) || b.lackedBy(a) {
		return false
	}
	if len(a.Needs) == 0 || len(b.Needs) == 0 {
		return !a.Shrunk || !b.Shrunk || len(a.Needs) == len(b.Needs)
	}
	return slices.ContainsFunc(a.Needs, b.has)
}

// lackedBy reports whether the symptom is known to need something rare, and another one had nothing of that.
func (s *Symptom) lackedBy(other *Symptom) bool {
	rare := s.provenRare()
	return len(rare) > 0 && !slices.ContainsFunc(rare, other.has)
}

// explainsData reports whether the symptom is known to need one rare thing, which another one had, too.
func (s *Symptom) explainsData(other *Symptom) bool {
	rare := s.provenRare()
	return len(rare) > 0 && !other.lackedBy(s) && !slices.ContainsFunc(rare, func(need string) bool { return !other.has(need) })
}

func (s *Symptom) provenRare() []string {
	if !s.Shrunk {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(s.Needs), common)
}

func (s *Symptom) has(need string) bool {
	return slices.ContainsFunc(s.Needs, func(own string) bool { return sameNeed(own, need) })
}

// HadAllOf reports whether the symptom's run had everything that another one needs.
func (s *Symptom) HadAllOf(other *Symptom) bool {
	return !slices.ContainsFunc(other.Needs, func(need string) bool { return !s.has(need) })
}

// Includes reports whether the symptom, or one of its consequences, has an identity.
func (s *Symptom) Includes(id Identity) bool {
	return s.Identity == id || slices.ContainsFunc(s.Sightings, func(other Sighting) bool { return identityOf(&other) == id })
}
