package symptom

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// A circumstance is something that a run had, in words that need no knowledge of Whitewater. Titles and accepted findings are made of them,
// and people keep those in files, so a word must never change. These are the ones that aren't simply the name of a kind of faults.
const (
	Kill         = "kill"
	PowerFailure = "power failure"
	DiskErrors   = "disk errors"

	restart               = "restart"
	upgrade               = "upgrade"
	shortage              = "lack of resources"
	defragmentation       = "defragmentation"
	killInDefragmentation = "kill in a defragmentation"
	killInCompaction      = "kill in a compaction"
)

// requestWords has the circumstances for the operations that are usually off.
var requestWords = map[string]string{
	"delete":      "deletes",
	"divide":      "partly forbidden transactions",
	"edges":       "requests at the edges",
	"persist":     "clients that go on after an error",
	"exists":      "weakly fenced writes",
	"fatal":       "requests that crash etcd 3.7",
	"maintain":    "defragmentations and backups",
	"observe":     "observed elections",
	"operate":     "hash requests and member updates",
	"outlast":     "waiters whose leases expire",
	"probe":       "health probes",
	"txn-past":    "transactions that read the past",
	"txn-replace": "transactions that delete and put a key",

	"insert": "inserts", "scan": "scans", "read-modify-write": "updates after a read",
}

// includes has what else happens in a circumstance. A power failure doesn't include a kill, because a bug that needs the first is
// another one than a bug for which the second is enough.
var includes = map[string][]string{
	Kill: {restart}, PowerFailure: {restart}, shortage: {restart}, DiskErrors: {restart}, upgrade: {restart},
	killInDefragmentation: {Kill, restart, defragmentation}, killInCompaction: {Kill, restart},
	cutAfterSnapshot: {snapshotAndCut}, cutJustAfterSnapshot: {cutAfterSnapshot, snapshotAndCut},
	requestWords["maintain"]: {defragmentation},
	requestWords["edges"]:    {defragmentation, requestWords["txn-past"], requestWords["txn-replace"], requestWords["operate"]},
}

// Circumstances returns all that a run can have.
func Circumstances() []string {
	all := slices.Concat(slices.Collect(maps.Keys(includes)), slices.Collect(maps.Values(requestWords)), cutsAndSnapshots)
	for _, kind := range kinds[1:] {
		all = append(all, kind.name)
	}
	return sorted(append(all, restart, defragmentation, snapshot, slowness))
}

// Met reports whether the symptom's run had a circumstance.
func (s *Symptom) Met(circumstance string) bool {
	return slices.ContainsFunc(s.Had, func(had string) bool { return had == circumstance || slices.Contains(includes[had], circumstance) })
}

// UnusualRequests returns the circumstances of the symptom's run that are unusual requests.
func (s *Symptom) UnusualRequests() []string {
	return slices.DeleteFunc(slices.Clone(s.Had), func(word string) bool { return !isRequest(word) })
}

func isRequest(word string) bool {
	return slices.Contains(slices.Collect(maps.Values(requestWords)), word)
}

// mostRequests is how many kinds of unusual requests are named. A run that has more says little about what its bug needs.
const mostRequests = 2

// Brief returns the circumstances for a reader.
func (s *Symptom) Brief() []string {
	words := slices.DeleteFunc(slices.Clone(s.Had), func(word string) bool { return slices.Contains(cutsAndSnapshots, word) || isRequest(word) })
	for i, word := range words {
		words[i] = s.InStoreTerms(word)
	}
	if len(s.UnusualRequests()) > mostRequests {
		return append(words, "unusual requests")
	}
	return append(words, s.UnusualRequests()...)
}

// InStoreTerms rewords a circumstance, or a phrase about one, for readers whose store has no defragmentation.
func (s *Symptom) InStoreTerms(text string) string {
	if !s.OwnMaintenance {
		return text
	}
	return strings.Replace(text, defragmentation, "maintenance request", 1)
}

// circumstances returns those that may have caused a symptom, given its first finding and the one that names it. The first one alone can
// be too early: when a member loses a write, the finding about that may have the time of the write.
func circumstances(h *history.History, s, named *Sighting) (all []string) {
	for _, operation := range h.Meta.Unusual {
		all = append(all, wordFor(operation))
	}
	cutAnywhere := s.Check == "power-cuts"
	if cutAnywhere {
		all = append(all, PowerFailure)
	}
	until := max(relevantUntil(h, s), relevantUntil(h, named))
	if named.Check == "raft" && named.anomaly.ID() == checker.LostWrite { // logs are only read at the end
		until = verdict.Forever
	}
	faults := faultsUntil(h, until)
	for _, f := range faults {
		all = append(all, WordsFor(f)...)
	}
	for _, e := range h.Evidence {
		if e.Received == 0 {
			continue
		}
		if all = append(all, snapshot); cutAnywhere {
			all = append(all, cutJustAfterSnapshot)
		} else {
			all = append(all, closestCut(&e, faults)...)
		}
	}
	return sorted(all)
}

// wordFor returns the circumstance for a need, as far as the need alone says which one it was.
func wordFor(need string) string {
	others := map[string]string{crash: restart, crashInDefragmentation: killInDefragmentation, crashInCompaction: killInCompaction}
	return cmp.Or(others[need], requestWords[need], need)
}

// WordsFor returns the circumstances that a fault brings about.
func WordsFor(f *history.Fault) []string {
	words := kindsOf(f)
	others := slices.DeleteFunc(slices.Clone(words), func(word string) bool { return word == crash })
	switch {
	case len(f.Switches) > 0:
		return append(others, upgrade)
	case f.Does(history.Defragments) && f.Does(history.Finishes):
		return []string{defragmentation}
	case ownKind(f) != "":
		return []string{wordFor(ownKind(f))}
	case f.Does(history.CutsPower) && f.Does(history.Defragments):
		return append(others, PowerFailure, defragmentation)
	case f.Does(history.CutsPower):
		return append([]string{PowerFailure}, others...)
	case len(others) == len(words) || slices.Contains(others, DiskErrors):
		return others
	case f.Does(history.Crashes):
		return append([]string{Kill}, others...)
	case f.Does(history.Starves):
		return append([]string{shortage}, others...)
	}
	return append(others, restart)
}

// variants say in a title how a finding differs from others of its anomaly, by its variant or its kind.
var variants = map[string]string{
	verdict.OfDeletion: "a deletion", verdict.AfterProgress: "only a progress notification came",
	broken.NoAnswer: "a member doesn't answer", broken.NoLeader: "there is no leader", broken.Behind: "a member stays behind",
	broken.NoService: "a member serves no reads", broken.NotDurable: "not on a majority of the disks",
	broken.Skipped: "a part is left out", broken.Silent: "the watch went silent",
	broken.BehindBookmark: "after a later progress notification", broken.BookmarkWentBack: "a progress notification went back",
	broken.Filter: "it wasn't asked for", broken.BeforeStart: "from before the watch's start", broken.WrongVersion: "with a wrong version",
	broken.NoPrevious: "without its previous value", broken.WrongPrevious: "with a wrong previous value",
	"no-previous-later": "previous values stop coming", "no-previous-at-all": "no watch gets previous values",
	"before-given-start": "from before the revision that the watch asked for", broken.VanishedByOldLeader: "ended by a former leader",
	broken.EndedInParts: "its keys were deleted in several steps", broken.AllowedNested: "in a nested transaction",
	broken.AllowedPrevious: "through a previous value", broken.AllowedLease: "through a lease", broken.AllowedWatch: "through a watch",
}

// variant returns the words that tell a finding from others of its anomaly. The first kind of an anomaly needs none.
func (s *Sighting) variant() string {
	switch words := cmp.Or(variants[s.Variant], s.Variant, variants[s.Kind]); {
	case words != "":
		return words
	case s.anomaly.ID() == "": // the check is the user's own, and so are its words
		return s.Kind
	case strings.HasSuffix(s.anomaly.ID(), ": "+s.Kind):
		return ""
	}
	return strings.ReplaceAll(s.Kind, "-", " ")
}

func sorted(words []string) []string { return slices.Compact(slices.Sorted(slices.Values(words))) }
