package symptom

import (
	"regexp"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
)

// formerTitles has the titles of wrong data in hunts that were stored without identities, with the IDs of their anomalies.
var formerTitles = map[string]string{
	"Stale read": "linearizable: stale", "Lost write": "linearizable: lost", "Lost update": "linearizable: lost-update",
	"Read from the future": "linearizable: future", "Value never written": "linearizable: never-written",
	"Failed write took effect": "linearizable: failed-write", "Dirty read": "linearizable: intermediate",
	"Contradicting answers": "linearizable: no-order", "Inconsistent snapshot": "linearizable: answer",
	"Revision went back": "linearizable: early", "Conflicting revisions": "revisions: two values",
	"Wrong compaction": "linearizable: compaction", "Write applied twice": "raft: twice-in-log",
	"Members disagree": "durable: members differ", "Two leaders": "leader-terms: two leaders", "Voted twice": "leader-terms: two votes",
	"Leader without a majority": "leader-terms: too few votes", "Commit without a majority": "leader-terms: committed too early",
	"Committed entry lost": "raft: leader-completeness", "Raft state went back": "leader-terms: term went back",
	"Dirty write": "transactions: G0", "Circular information flow": "transactions: G1c", "Read skew": "transactions: G-single",
	"Write skew": "transactions: G2-item", "Transaction contradicts itself": "transactions: internal",
	"Bank doesn't balance": "bank: accounts-vanished",
}

// formerCrash matches the sentences of crashes in those hunts.
var formerCrash = regexp.MustCompile(`logged at .*, line \d+: (.*)`)

// Upgrade gives circumstances and an identity to a symptom that was stored without them.
// Release 0.2.0 only stored words, so this is the one place that reads
// them, and it expects exactly the words of that release.
func (s *Symptom) Upgrade() {
	if s.Had == nil {
		for _, need := range s.Needs {
			s.Had = append(s.Had, wordFor(need))
		}
	}
	if s.Subject != "" {
		return
	}
	kind, _, _ := strings.Cut(s.First, ": ")
	seen := Sighting{Finding: verdict.Finding{Check: s.Check, Kind: kind}}
	switch {
	case s.Check == "crashes":
		words := lastwords.Of(s.Log)
		if logged := formerCrash.FindStringSubmatch(s.First); logged != nil && len(words.Frames) == 0 {
			words = lastwords.Of(logged[1:])
		}
		seen.Crash = &verdict.Crash{Signature: words.Signature()}
	case strings.HasSuffix(s.Title, "(a deletion)"):
		seen.Variant = verdict.OfDeletion
	case strings.HasSuffix(s.Title, "(only a bookmark came)"):
		seen.Variant = verdict.AfterProgress
	}
	if s.Identity = identityOf(&seen); s.Subject == aboutData && formerTitles[s.Title] != "" {
		s.Key = formerTitles[s.Title]
	}
}
