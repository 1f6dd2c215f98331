package checker

import "strings"

// Anomaly is a way in which a store goes wrong, in words that need no knowledge of the checks. Several kinds of findings, also of
// different checks, may show the same one.
type Anomaly struct {
	Title string // "Stale read"
	Seen  string // what a client saw, or what a member did: one sentence
	Rule  string // why a correct store can't do that
	kinds string // of findings, by check: "linearizable: stale; serializable: went-back"
}

// ID identifies the anomaly in stored results: it is the first of its kinds, so that one must stay first. The zero anomaly has none.
func (a Anomaly) ID() string {
	if end := strings.IndexAny(a.kinds, ",;"); end >= 0 {
		return a.kinds[:end]
	}
	return a.kinds
}

// The IDs of the anomalies that last after the answer in which a client first noticed them.
const (
	RetryAppliedTwice = "transactions: retry-applied-twice"
	MembersDisagree   = "durable: members differ"
	LostWrite         = "linearizable: lost"
)

// AnomalyOf returns the anomaly that a check's kind of finding shows. It is false if the kind is not known, as with a check of one's own.
func AnomalyOf(check, kind string) (Anomaly, bool) {
	kind = strings.TrimSuffix(strings.TrimSuffix(kind, "-realtime"), "-process") // what closes a cycle of transactions
	for _, a := range anomalies {
		for group := range strings.SplitSeq(a.kinds, "; ") {
			if of, kinds, _ := strings.Cut(group, ": "); of == check && strings.Contains(", "+kinds+",", ", "+kind+",") {
				return a, true
			}
		}
	}
	return Anomaly{}, false
}
