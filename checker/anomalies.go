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
